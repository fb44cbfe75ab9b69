// Timers that send a signal. Sources: timer_create(2), timer_settime(2).
#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

Word sys_timer_create(Call& call) {
  const int clock = call.integer(0);
  unsupported_if(clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME,
                 "on this clock");
  Process& process = call.process;
  const int id = process.signals.next_timer++;
  sigevent event{};
  event.sigev_signo = SIGALRM;
  event.sigev_value.sival_int = id;
  if (call[1] != 0) event = call.tracee.get<sigevent>(call[1]);
  const int kind = event.sigev_notify;
  const int signal = kind == SIGEV_NONE ? 0 : event.sigev_signo;
  const int thread_id = kind == SIGEV_THREAD_ID ? event._sigev_un._tid : 0;
  const auto value = reinterpret_cast<Word>(event.sigev_value.sival_ptr);
  check_sendable(signal);
  fail_if(kind != SIGEV_NONE && signal == 0, EINVAL);
  fail_if(kind == SIGEV_THREAD_ID && process.thread_of(thread_id) == nullptr, EINVAL);
  call.tracee.put(call[2], id);
  process.signals.timers.try_emplace(id, process.tree, clock, signal > SIGSYS,
                                     [=, &process](Word /*count*/) {
                                       Thread* const target = process.thread_of(thread_id);
                                       if (signal == 0 || (thread_id != 0 && target == nullptr))
                                         return;
                                       process.signals.send(target, signal, SI_TIMER, value);
                                     });
  return 0;
}

SignalTimer& named_timer(const Call& call) {
  const auto found = call.process.signals.timers.find(call.integer(0));
  fail_if(found == call.process.signals.timers.end(), EINVAL);
  return found->second;
}

itimerspec setting_of(const IntervalTimer& timer) {
  return {timespec_of(timer.interval_ns()), timespec_of(timer.left_ns())};
}

Word sys_timer_settime(Call& call) {
  auto& [clock, is_queued, timer] = named_timer(call);
  const auto wanted = call.tracee.get<itimerspec>(call[2]);
  Word delay_ns = ns_of(wanted.it_value);
  if ((call.integer(1) & TIMER_ABSTIME) != 0 && delay_ns != 0) {
    unsupported_if(clock == CLOCK_REALTIME, "for a time of the wall clock");
    delay_ns = std::max<Word>(delay_ns - call.process.clock.now(), 1);
  }
  // Linux queues only one signal for each timer, but here real-time signals would pile up.
  unsupported_if(is_queued && ns_of(wanted.it_interval) != 0, "to repeat a real-time signal");
  call.tracee.put_unless_null(call[3], setting_of(timer));
  timer.set(delay_ns, ns_of(wanted.it_interval));
  return 0;
}

Word sys_timer_gettime(Call& call) {
  call.tracee.put(call[1], setting_of(named_timer(call).timer));
  return 0;
}

Word sys_timer_delete(Call& call) {
  return call.process.signals.timers.erase(call.integer(0)) == 0 ? -EINVAL : 0;
}

}  // namespace

CallFamily timer_calls() {
  return {
      {SYS_timer_create, sys_timer_create},
      {SYS_timer_settime, sys_timer_settime},
      {SYS_timer_gettime, sys_timer_gettime},
      {SYS_timer_delete, sys_timer_delete},
  };
}

}  // namespace drydock::sim::traced
