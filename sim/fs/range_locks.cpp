#include "sim/fs/range_locks.hpp"

#include <algorithm>

namespace drydock::sim {

const RangeLock* RangeLocks::conflict(const RangeLock& wanted) const {
  if (wanted.mode == RangeLock::Mode::unlocked) return nullptr;
  for (const RangeLock& held : locks_) {
    if (held.owner == wanted.owner || held.family != wanted.family) continue;
    if (held.end <= wanted.first || wanted.end <= held.first) continue;
    if (std::max(held.mode, wanted.mode) == RangeLock::Mode::exclusive) return &held;
  }
  return nullptr;
}

void RangeLocks::set(RangeLock lock) {
  ENSURE(conflict(lock) == nullptr);
  for (const RangeLock& held : std::exchange(locks_, {})) {
    const bool touches = held.first <= lock.end && lock.first <= held.end;
    if (held.owner != lock.owner || held.family != lock.family || !touches) {
      locks_.push_back(held);
    } else if (held.mode == lock.mode) {
      lock.first = std::min(lock.first, held.first);
      lock.end = std::max(lock.end, held.end);
    } else {
      if (held.first < lock.first) locks_.emplace_back(held).end = lock.first;
      if (held.end > lock.end) locks_.emplace_back(held).first = lock.end;
    }
  }
  if (lock.mode != RangeLock::Mode::unlocked) locks_.push_back(lock);
  changes_.wake_all();
}

void RangeLocks::release(const void* owner) {
  std::erase_if(locks_, [owner](const RangeLock& held) { return held.owner == owner; });
  changes_.wake_all();
}

void RangeLocks::release_of_process(std::uint32_t process) {
  std::erase_if(locks_, [process](const RangeLock& held) { return held.process == process; });
  changes_.wake_all();
}

}  // namespace drydock::sim
