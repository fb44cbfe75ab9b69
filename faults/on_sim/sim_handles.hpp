// The simulator's kernel and processes behind the interfaces of faults/schedule.
#pragma once

#include "faults/schedule/process_handle.hpp"
#include "faults/schedule/timeline.hpp"
#include "sim/host/host.hpp"

namespace drydock::faults {

class SimTimeline final : public Timeline {
 public:
  explicit SimTimeline(sim::Kernel& kernel) : kernel_(kernel) {}

  std::int64_t now_ns() const override { return kernel_.now(); }
  void post(Wakeup& wakeup) override { kernel_.post(wakeup); }
  void post_first(Wakeup& wakeup) override { kernel_.post_urgent(wakeup); }
  void after(Wakeup& wakeup, Duration delay) override { kernel_.after(wakeup, delay); }
  std::uint64_t occurrences(EventName name) const override {
    return kernel_.triggers().occurrences(name);
  }
  void at_event(EventName name, std::uint64_t occurrence, Wakeup& wakeup) override {
    kernel_.triggers().add(name, occurrence, wakeup);
  }

 private:
  sim::Kernel& kernel_;
};

class SimProcessHandle final : public ProcessHandle {
 public:
  explicit SimProcessHandle(sim::SimProcess& process) : process_(process) {}

  ProcessId id() const override { return process_.id(); }
  bool alive() const override { return process_.alive(); }
  bool ending() const override { return process_.ending(); }
  bool crashed() const override { return process_.crashed(); }
  bool killed() const override {
    return ending() && process_.end() != sim::ProcessEnd::exited && !crashed();
  }
  bool terminating() const override { return process_.context().terminate.is_set(); }
  bool running() const override { return process_.runs_past(StopCause::safepoint); }

  void terminate() override { process_.terminate(); }
  void kill() override { process_.kill(); }
  void pause() override { process_.stop(); }
  void resume() override { process_.proceed(); }
  void arm(const AtCrashPoint& at, Wakeup& wakeup) override {
    sim::Kernel& kernel = process_.host().kernel();
    const auto fire = [&kernel, &wakeup] { kernel.post_urgent(wakeup); };
    if (at.own_name.empty()) return process_.chaos().arm(at.point, at.occurrence, fire);
    process_.chaos().arm(at.own_name.text(), at.occurrence, fire);
  }

 private:
  sim::SimProcess& process_;
};

}  // namespace drydock::faults
