// Clocks, sleeps and the alarm timer.
#include <sys/times.h>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kTickNs = 10'000'000;  // The unit of times(2).

bool is_cpu_clock(int id) {
  return id < 0 || id == CLOCK_PROCESS_CPUTIME_ID || id == CLOCK_THREAD_CPUTIME_ID;
}

ClockKind clock_kind(int id) {
  fail_if(id > CLOCK_BOOTTIME && id != CLOCK_TAI, EINVAL);
  const bool wall = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
  return wall ? ClockKind::wall : ClockKind::monotonic;
}

Word sys_clock_gettime(Call& call) {
  const int id = call.integer(0);
  const Word ns =
      is_cpu_clock(id) ? call.process.cpu_time.count_ns() : call.process.clock.now(clock_kind(id));
  call.tracee.put(call[1], timespec_of(ns));
  return 0;
}

Word sys_clock_getres(Call& call) {
  clock_kind(call.integer(0));
  call.tracee.put_unless_null(call[1], timespec_of(1));
  return 0;
}

Word sys_gettimeofday(Call& call) {
  call.tracee.put_unless_null(call[0], timeval_of(call.process.clock.now(ClockKind::wall)));
  call.tracee.put_unless_null<struct timezone>(call[1], {});
  return 0;
}

Word sys_time(Call& call) {
  const Word seconds = call.process.clock.now(ClockKind::wall) / kSecondNs;
  call.tracee.put_unless_null(call[0], seconds);
  return seconds;
}

Word sys_times(Call& call) {
  call.tracee.put_unless_null(
      call[0], tms{.tms_utime = call.process.cpu_time.count_ns() / kTickNs,
                   .tms_cutime = call.process.cpu_time_of_children.count_ns() / kTickNs});
  return call.process.clock.now() / kTickNs;
}

Word sys_getrusage(Call& call) {
  rusage used{};
  const Process& process = call.process;
  used.ru_utime = timeval_of(
      (call.integer(0) == RUSAGE_CHILDREN ? process.cpu_time_of_children : process.cpu_time)
          .count_ns());
  call.tracee.put(call[1], used);
  return 0;
}

Task<Word> sleep_thread(Call& call, Timeout timeout, Word remainder) {
  for (;;) {
    const Word woken = co_await call.process.wait(call.thread, timeout);
    if (woken == -ETIMEDOUT) co_return 0;
    if (woken == 0) continue;
    const Word left_ns = std::max<Word>(timeout.at_ns - call.process.clock.now(), 0);
    call.tracee.put_unless_null(remainder, timespec_of(left_ns));
    co_return woken;
  }
}

Task<Word> sys_nanosleep(Call& call) {
  const Word ns = ns_of(call.tracee.get<timespec>(call[0]));
  return sleep_thread(call, call.process.clock.after(ns), call[1]);
}

Task<Word> sys_clock_nanosleep(Call& call) {
  unsupported_if(is_cpu_clock(call.integer(0)), "on a clock of CPU time");
  const ClockKind kind = clock_kind(call.integer(0));
  const Word ns = ns_of(call.tracee.get<timespec>(call[2]));
  if ((call[1] & TIMER_ABSTIME) != 0) return sleep_thread(call, {ns, kind}, 0);
  return sleep_thread(call, call.process.clock.after(ns), call[3]);
}

Task<Word> sys_pause(Call& call) { return sleep_thread(call, {}, 0); }

Word sys_getitimer(Call& call) {
  unsupported_if(call.integer(0) != ITIMER_REAL, "on a clock of CPU time");
  call.tracee.put(call[1], call.process.signals.alarm());
  return 0;
}

Word sys_setitimer(Call& call) {
  unsupported_if(call.integer(0) != ITIMER_REAL, "on a clock of CPU time");
  const itimerval before = call.process.signals.alarm();
  call.process.signals.set_alarm(call.tracee.get<itimerval>(call[1]));
  call.tracee.put_unless_null(call[2], before);
  return 0;
}

Word sys_alarm(Call& call) {
  const Word left_ns = ns_of(call.process.signals.alarm().it_value);
  call.process.signals.set_alarm({.it_value = {call[0] & UINT32_MAX, 0}});
  return left_ns == 0 ? 0 : std::max<Word>((left_ns + kSecondNs / 2) / kSecondNs, 1);
}

}  // namespace

CallFamily time_calls() {
  return {
      {SYS_clock_gettime, sys_clock_gettime},
      {SYS_clock_getres, sys_clock_getres},
      {SYS_gettimeofday, sys_gettimeofday},
      {SYS_time, sys_time},
      {SYS_times, sys_times},
      {SYS_getrusage, sys_getrusage},
      {SYS_nanosleep, sys_nanosleep},
      {SYS_clock_nanosleep, sys_clock_nanosleep},
      {SYS_pause, sys_pause},
      {SYS_getitimer, sys_getitimer},
      {SYS_setitimer, sys_setitimer},
      {SYS_alarm, sys_alarm},
  };
}

}  // namespace drydock::sim::traced
