// Descriptors that hold a number. Sources: eventfd(2), timerfd_create(2).
#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

constexpr int kCounterFlags = O_NONBLOCK | O_CLOEXEC;

class CounterFile : public PolledFile {
 public:
  CounterFile(int its_flags, std::uint64_t count)
      : PolledFile(O_RDWR | (its_flags & kCounterFlags)),
        count_(count),
        semaphore_((its_flags & EFD_SEMAPHORE) != 0) {}

  int readiness() const override { return count_ > 0 ? POLLIN : 0; }
  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    fail_if(std::cmp_less(length, sizeof count_), EINVAL);
    while (count_ == 0) co_await call.await_change(*this);
    const std::uint64_t taken = semaphore_ ? 1 : count_;
    count_ -= taken;
    co_return SharedBytes::copy_of(std::as_bytes(std::span(&taken, 1)));
  }

 protected:
  void add(std::uint64_t count) {
    count_ += count;
    changes_.wake_all();
  }

  std::uint64_t count_;

 private:
  bool semaphore_;
};

class EventFile final : public CounterFile {
 public:
  using CounterFile::CounterFile;

  int readiness() const override { return CounterFile::readiness() | POLLOUT; }
  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    std::uint64_t count = 0;
    fail_if(bytes.size() < sizeof count, EINVAL);
    std::memcpy(&count, bytes.data(), sizeof count);
    unsupported_if(count >= UINT64_MAX - 1 - count_, "to fill an eventfd");
    add(count);
    call.process.maybe_yield(call.thread);
    co_return sizeof count;
  }
};

class TimerFile final : public CounterFile {
 public:
  TimerFile(ProcessTree& tree, int its_clock, int its_flags)
      : CounterFile(its_flags, 0),
        clock(its_clock),
        timer_(tree, [this](Word count) { add(count); }) {}

  itimerspec setting() const {
    return {timespec_of(timer_.interval_ns()), timespec_of(timer_.left_ns())};
  }
  void set(Word delay_ns, Word interval_ns) {
    count_ = 0;
    timer_.set(delay_ns, interval_ns);
  }

  const int clock;

 private:
  IntervalTimer timer_;
};

Word sys_eventfd2(Call& call) {
  const int flags = call.number == SYS_eventfd ? 0 : call.integer(1);
  fail_if((flags & ~(kCounterFlags | EFD_SEMAPHORE)) != 0, EINVAL);
  return call.process.descriptors.add(std::make_shared<EventFile>(flags, call[0] & UINT32_MAX),
                                      flags);
}

Word sys_timerfd_create(Call& call) {
  const int clock = call.integer(0);
  const int flags = call.integer(1);
  fail_if(clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME, EINVAL);
  fail_if((flags & ~kCounterFlags) != 0, EINVAL);
  return call.process.descriptors.add(std::make_shared<TimerFile>(call.process.tree, clock, flags),
                                      flags);
}

TimerFile& timer_of(const Call& call) {
  if (auto* const timer = dynamic_cast<TimerFile*>(call.file(0).get())) return *timer;
  throw CallError{EINVAL};
}

Word sys_timerfd_settime(Call& call) {
  TimerFile& timer = timer_of(call);
  const auto wanted = call.tracee.get<itimerspec>(call[2]);
  Word delay_ns = ns_of(wanted.it_value);
  if ((call.integer(1) & TFD_TIMER_ABSTIME) != 0 && delay_ns != 0) {
    unsupported_if(timer.clock == CLOCK_REALTIME, "for a time of the wall clock");
    delay_ns = std::max<Word>(delay_ns - call.process.clock.now(), 1);
  }
  call.tracee.put_unless_null(call[3], timer.setting());
  timer.set(delay_ns, ns_of(wanted.it_interval));
  return 0;
}

Word sys_timerfd_gettime(Call& call) {
  call.tracee.put(call[1], timer_of(call).setting());
  return 0;
}

}  // namespace

CallFamily counter_calls() {
  return {
      {SYS_eventfd, sys_eventfd2},
      {SYS_eventfd2, sys_eventfd2},
      {SYS_timerfd_create, sys_timerfd_create},
      {SYS_timerfd_settime, sys_timerfd_settime},
      {SYS_timerfd_gettime, sys_timerfd_gettime},
  };
}

}  // namespace drydock::sim::traced
