// Source: futex(2).
#include <linux/futex.h>

#include <array>
#include <compare>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {
namespace {

Timeout futex_timeout(const Call& call) {
  if (call[3] == 0) return {};
  const Word ns = ns_of(call.tracee.get<timespec>(call[3]));
  if ((call.integer(1) & FUTEX_CMD_MASK) == FUTEX_WAIT) return call.process.clock.after(ns);
  return {ns, (call[1] & FUTEX_CLOCK_REALTIME) != 0 ? ClockKind::wall : ClockKind::monotonic};
}

bool is_shared(const Call& call) { return (call.integer(1) & FUTEX_PRIVATE_FLAG) == 0; }

void release(AddressSpace& memory, Thread& waiter, int waker) {
  ENSURE(waiter.futex != 0);
  waiter.futex = 0;
  waiter.woken_by = waker;
  waiter.wake.set();
  std::erase(memory.futex_waiters, &waiter);
}

struct RemoteWaiter {
  AddressSpace* memory;
  Thread* thread;
  std::uint64_t order;
};

// Returns the threads that wait for this futex in other memory, in the order of their arrival. Most
// shared waits are for private memory, as in pthread_join. So the caller's place is looked up last.
std::vector<RemoteWaiter> remote_waiters(const Call& call, Word address, std::uint32_t bits) {
  std::vector<RemoteWaiter> found;
  if (!is_shared(call)) return found;
  std::optional<SharedPlace> place;
  for (const auto& [id, other] : call.process.host.processes) {
    if (other->ended() || other->memory == call.process.memory) continue;
    for (Thread& thread : other->threads) {
      if (thread.futex == 0 || !thread.shared_wait || (thread.futex_bits & bits) == 0) continue;
      Thread::SharedWait& wait = *thread.shared_wait;
      if (!std::exchange(wait.is_resolved, true))
        wait.place = other->memory->shared_place(wait.address);
      if (!wait.place) continue;
      if (!place) place = call.process.memory->shared_place(address);
      if (!place) return found;
      if (place == wait.place) found.push_back({other->memory.get(), &thread, wait.order});
    }
  }
  std::ranges::sort(found, {}, &RemoteWaiter::order);
  return found;
}

// Wakes up to `most` waiters. Those of the caller's own process come first.
Word wake_everywhere(const Call& call, Word address, int most, std::uint32_t bits = UINT32_MAX) {
  Word woken = wake_futex(call.process, address, most, bits);
  for (const RemoteWaiter& waiter : remote_waiters(call, address, bits)) {
    if (woken == most) break;
    release(*waiter.memory, *waiter.thread, call.thread.id);
    ++woken;
  }
  return woken;
}

// The futex of a condition can have the same value, but no thread's id follows it.
bool may_wait_for_mutex(const Call& call) {
  if (call.integer(2) != kContended) return false;
  if ((call.integer(1) & FUTEX_CMD_MASK) == FUTEX_WAIT || in_window(call[0])) return true;
  pthread_mutex_t mutex = {};
  call.tracee.peek(call[0], std::as_writable_bytes(std::span(&mutex, 1)));
  return call[3] != 0 && call.process.thread_of(mutex.__data.__owner) != nullptr;
}

Task<Word> wait_for_futex(Call& call, std::uint32_t bits) {
  Process& process = call.process;
  Thread& thread = call.thread;
  const Timeout timeout = futex_timeout(call);
  const int expected = call.integer(2);
  if (in_window(call[0])) {
    const SharedBytes value = co_await call.mappings.load(thread.worker, call[0], sizeof expected);
    if (std::memcmp(value.data(), &expected, sizeof expected) != 0) co_return -EAGAIN;
  } else if (call.tracee.get<int>(call[0]) != expected) {
    co_return -EAGAIN;
  }
  const Word may_be_lock = may_wait_for_mutex(call) ? 1 : 0;
  call.tracee.lock_waiters() += may_be_lock;
  Word result = 0;
  thread.futex = call.mappings.futex_key(call[0]);
  thread.futex_bits = bits;
  thread.futex_times_out = call[3] != 0;
  if (is_shared(call)) thread.shared_wait = Thread::SharedWait{call[0], ++process.host.futex_waits};
  std::vector<Thread*>& waiters = process.memory->futex_waiters;
  waiters.push_back(&thread);
  while (thread.futex != 0) {
    const Word woken = co_await process.wait(thread, timeout);
    if (woken == 0 || thread.futex == 0) continue;
    thread.futex = 0;
    // A thread that polls is near the end.
    waiters.erase(std::find(waiters.rbegin(), waiters.rend(), &thread).base() - 1);
    result = woken == -EINTR && call[3] == 0 ? -kRestartable : woken;
  }
  thread.shared_wait.reset();
  call.tracee.lock_waiters() -= may_be_lock;
  co_return result;
}

Word requeue_futex(Call& call) {
  const Word from = call.mappings.futex_key(call[0]);
  const Word to = call.mappings.futex_key(call[4]);
  const Word woken = wake_everywhere(call, call[0], call.integer(2));
  unsupported_if(call.integer(3) > 0 && !remote_waiters(call, call[0], UINT32_MAX).empty(),
                 "to requeue a waiter of another process");
  ++call.tracee.lock_waiters();  // From now on, any waiter may be one for a mutex.
  int moved = 0;
  for (Thread* const waiter : call.process.memory->futex_waiters) {
    if (waiter->futex != from || moved == call.integer(3)) continue;
    waiter->futex = to;
    if (waiter->shared_wait)
      waiter->shared_wait = Thread::SharedWait{call[4], waiter->shared_wait->order};
    ++moved;
  }
  return woken + moved;
}

// Before version 2.25, glibc signals a condition in this way. It changes a second word, and wakes
// that word's waiters too if its old value passes a comparison.
Word change_and_wake(Call& call) {
  const auto code = static_cast<std::uint32_t>(call.integer(5));
  const auto signed_12_bits = [code](int at) { return static_cast<int>(code << (20 - at)) >> 20; };
  const std::uint32_t change = code >> 28 & 7;
  const std::uint32_t comparison = code >> 24 & 15;
  if (in_window(call[4])) throw Unsupported{"with FUTEX_WAKE_OP on a mapped file"};
  fail_if(call[4] % 4 != 0, EINVAL);
  fail_if(change > FUTEX_OP_XOR, ENOSYS);
  auto operand = static_cast<std::uint32_t>(signed_12_bits(12));
  if ((code >> 28 & FUTEX_OP_OPARG_SHIFT) != 0) operand = 1U << operand % 32;
  const auto bits = call.tracee.get<std::uint32_t>(call[4]);
  const std::array changed = {operand, bits + operand, bits | operand, bits & ~operand,
                              bits ^ operand};
  call.tracee.put(call[4], changed.at(change));
  fail_if(comparison > FUTEX_OP_CMP_GE, ENOSYS);
  const std::strong_ordering order = static_cast<int>(bits) <=> signed_12_bits(0);
  const std::array passes = {is_eq(order),   is_neq(order), is_lt(order),
                             is_lteq(order), is_gt(order),  is_gteq(order)};
  const Word woken = wake_everywhere(call, call[0], std::max(call.integer(2), 1));
  if (!passes.at(comparison)) return woken;
  return woken + wake_everywhere(call, call[4], std::max(call.integer(3), 1));
}

Task<Word> wake_waiters(Call& call, int operation, std::uint32_t bits) {
  Word woken = 0;
  if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET) {
    woken = wake_everywhere(call, call[0], std::max(call.integer(2), 1), bits);
  } else if (operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE) {
    fail_if(operation == FUTEX_CMP_REQUEUE && call.tracee.get<int>(call[0]) != call.integer(5),
            EAGAIN);
    woken = requeue_futex(call);
  } else if (operation == FUTEX_WAKE_OP) {
    woken = change_and_wake(call);
  } else {
    throw Unsupported{"with the operation " + std::to_string(operation)};
  }
  if (woken > 0) call.process.maybe_yield(call.thread);
  co_return woken;
}

Task<Word> sys_futex(Call& call) {
  const int operation = call.integer(1) & FUTEX_CMD_MASK;
  const bool has_bits = operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  const std::uint32_t bits = has_bits ? call.integer(5) : UINT32_MAX;
  fail_if(call[0] % 4 != 0 || bits == 0, EINVAL);
  if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) return wait_for_futex(call, bits);
  return wake_waiters(call, operation, bits);
}

}  // namespace

Word wake_futex(Process& process, Word address, int most, std::uint32_t bits) {
  AddressSpace& memory = *process.memory;
  const Word key = memory.mappings.futex_key(address);
  Word woken = 0;
  for (std::size_t index = 0; index < memory.futex_waiters.size() && woken < most;) {
    Thread& waiter = *memory.futex_waiters[index];
    if (waiter.futex == key && (waiter.futex_bits & bits) != 0) {
      release(memory, waiter, process.tree.running_thread);
      ++woken;
    } else {
      ++index;
    }
  }
  return woken;
}

CallFamily futex_calls() { return {{SYS_futex, sys_futex}}; }

}  // namespace drydock::sim::traced
