// Advisory locks. Source: fcntl(2) and flock(2).
#include <sys/file.h>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

using LockRequest = struct flock;
using LockMode = RangeLock::Mode;

// A pipe, a socket or a fixed text has locks only for those who share its description.
RangeLocks& locks_of(OpenFile& file) {
  if (file.locks() == nullptr) file.shared_locks = std::make_shared<RangeLocks>();
  return *file.locks();
}

Task<Word> take_lock(Call& call, RangeLocks& locks, RangeLock lock, bool waits) {
  const Process::Awaited holds_conflict = [&locks, &lock](const Process& other) {
    const RangeLock* const held = locks.conflict(lock);
    return held != nullptr &&
           (held->owner == &other.descriptors ||
            std::ranges::any_of(other.descriptors.entries(), [held](const auto& entry) {
              return held->owner == entry.second.file.get();
            }));
  };
  while (locks.conflict(lock) != nullptr) {
    if (!waits) co_return -EAGAIN;
    co_await call.process.wait_for(call.thread, locks.changes(), holds_conflict);
  }
  lock.process = call.process.owner.id().value();
  locks.set(lock);
  call.process.maybe_yield(call.thread);
  co_return 0;
}

RangeLock requested_lock(const LockRequest& request, const OpenFile& file) {
  static_assert(F_RDLCK == 0 && F_WRLCK == 1 && F_UNLCK == 2);
  constexpr std::array kModes = {LockMode::shared, LockMode::exclusive, LockMode::unlocked};
  const std::array<Word, 3> origins = {0, file.position, file.status().st_size};
  fail_if(request.l_type < 0 || request.l_type > F_UNLCK, EINVAL);
  fail_if(request.l_whence < 0 || request.l_whence > SEEK_END, EINVAL);
  RangeLock lock{.owner = &file, .mode = kModes[request.l_type]};
  fail_if(__builtin_add_overflow(origins[request.l_whence], request.l_start, &lock.first),
          EOVERFLOW);
  if (request.l_len != 0)
    fail_if(__builtin_add_overflow(lock.first, request.l_len, &lock.end), EOVERFLOW);
  if (request.l_len < 0) std::swap(lock.first, lock.end);
  fail_if(lock.first < 0, EINVAL);
  return lock;
}

void describe_lock(const RangeLock* held, LockRequest& request) {
  request.l_type = F_UNLCK;
  if (held == nullptr) return;
  request.l_type = held->mode == LockMode::shared ? F_RDLCK : F_WRLCK;
  request.l_whence = SEEK_SET;
  request.l_start = held->first;
  request.l_len = held->end == INT64_MAX ? 0 : held->end - held->first;
  request.l_pid = held->reported_pid;
}

Task<Word> sys_flock(Call& call) {
  const std::shared_ptr<OpenFile> file = call.file(0);
  const int operation = call.integer(1) & ~LOCK_NB;
  fail_if(operation != LOCK_SH && operation != LOCK_EX && operation != LOCK_UN, EINVAL);
  // A conversion gives up the old lock first.
  RangeLock lock{
      .owner = file.get(), .family = RangeLock::Family::flock, .mode = LockMode::unlocked};
  locks_of(*file).set(lock);
  if (operation != LOCK_UN)
    lock.mode = operation == LOCK_SH ? LockMode::shared : LockMode::exclusive;
  const bool waits = (call[1] & LOCK_NB) == 0;
  co_return co_await take_lock(call, locks_of(*file), lock, waits);
}

}  // namespace

Task<Word> record_lock(Call& call) {
  const std::shared_ptr<OpenFile> file = call.file(0);
  const int command = call.integer(1);
  auto request = call.tracee.get<LockRequest>(call[2]);
  RangeLock lock = requested_lock(request, *file);
  if (command < F_OFD_GETLK) {
    lock.owner = &call.process.descriptors;
    lock.reported_pid = call.process.id;
  }
  if (command == F_GETLK || command == F_OFD_GETLK) {
    describe_lock(locks_of(*file).conflict(lock), request);
    call.tracee.put(call[2], request);
    co_return 0;
  }
  fail_if(lock.mode == LockMode::shared && !file->readable(), EBADF);
  fail_if(lock.mode == LockMode::exclusive && !file->writable(), EBADF);
  const bool waits = command == F_SETLKW || command == F_OFD_SETLKW;
  co_return co_await take_lock(call, locks_of(*file), lock, waits);
}

CallFamily lock_calls() { return {{SYS_flock, sys_flock}}; }

}  // namespace drydock::sim::traced
