// faults/schedule decides when the faults of a plan begin and end, and which targets they hit. It
// is the same in every world. It sends signals to processes itself, and offers every other fault
// first to the cluster (Targets::apply) and then to the world, which derives from Scheduler.
#pragma once

#include <map>
#include <memory>

#include "faults/plan/injector.hpp"
#include "faults/schedule/targets.hpp"
#include "faults/schedule/timeline.hpp"

namespace drydock::faults {

class Scheduler : public Injector {
 public:
  Scheduler(Timeline& timeline, Targets& targets) : timeline_(timeline), targets_(targets) {}

  std::optional<std::string> arm(const Plan& plan) override;
  void heal() override;
  const std::vector<FaultStatus>& statuses() const override { return statuses_; }
  // Returns when the latest fault took effect, or -1 if none has.
  std::int64_t latest_began_ns() const { return latest_began_ns_; }
  // Cancels the faults that have not fired. Active faults stay active.
  void disarm();
  // Arms the crash points of a new incarnation. Call it before the process takes its first step.
  void process_starting(const std::string& name, ProcessHandle& process);

 protected:
  // Returns why the world cannot apply the fault to one of these targets, or nothing.
  virtual std::optional<std::string> refuse_target(const Fault& /*fault*/,
                                                   const std::string& /*target*/) {
    return std::nullopt;
  }
  // Applies a fault to a host, a disk or a file system.
  virtual Undo begin_on(const Hit& hit) = 0;
  // Applies a network fault. `sides.here` is not empty.
  virtual Undo begin_on_links(const Fault& fault, const Sides& sides) = 0;
  // Returns false if an active fault cannot end now. The world may call `end` later.
  virtual bool can_end(std::size_t /*index*/) { return true; }

  // Reverts the fault with this position in the plan, if it is active and not permanent.
  void end(std::size_t index);
  // Counts what `meter` gains from now on as met by `fault`, which must be an element of plan().
  void measure(const Fault& fault, const char* noun, Meter meter);
  const Plan& plan() const { return plan_; }
  const std::vector<std::string>& targets_hit(std::size_t index) const {
    return armed_[index]->hit;
  }
  Targets& targets() { return targets_; }

 private:
  // One end of a fault as an event of its own.
  class Moment : public Wakeup {
   public:
    using Action = void (Scheduler::*)(std::size_t index);
    Moment(Scheduler& scheduler, std::size_t index, Action action)
        : Wakeup(&Moment::on_run, EventKind::fault, static_cast<std::uint32_t>(index)),
          scheduler_(scheduler),
          index_(index),
          action_(action) {}

   private:
    static void on_run(Wakeup& wakeup) {
      auto& self = static_cast<Moment&>(wakeup);
      (self.scheduler_.*self.action_)(self.index_);
    }
    Scheduler& scheduler_;
    std::size_t index_;
    Action action_;
  };
  struct Armed {
    Armed(Scheduler& scheduler, std::size_t index)
        : begin(scheduler, index, &Scheduler::on_begin),
          end(scheduler, index, &Scheduler::end),
          look(scheduler, index, &Scheduler::on_look) {}
    Moment begin;
    Moment end;
    Moment look;                   // Reads a gauge.
    std::vector<std::string> hit;  // Hosts or processes.
    std::vector<Undo> undo;
    std::vector<Meter> meters;       // Each returns its gain since the fault began.
    std::uint64_t incarnations = 0;  // How many have been offered its crash point.
  };

  std::vector<std::string> hosts_meant(const Selector& selector);
  std::vector<std::string> processes_meant(const Selector& selector);
  std::vector<std::string> meant_by(const Fault& fault);
  // Returns the targets of `meant_by`, and then the hosts that share their fate.
  std::vector<std::string> reached_by(const Fault& fault);
  std::optional<std::string> refuse(const Fault& fault, std::size_t index);
  void arm_trigger(std::size_t index);
  void arm_crash_point(std::size_t index, ProcessHandle& process);
  void on_begin(std::size_t index);
  void on_look(std::size_t index);
  void arm_followers(std::size_t index, AfterFault::Edge edge);
  void miss(std::size_t index);
  Undo begin_between(std::size_t index);
  Undo begin_on_target(std::size_t index, const std::string& target);
  Undo signal(FaultKind kind, const std::string& name);

  Timeline& timeline_;
  Targets& targets_;
  Plan plan_;
  bool disarmed_ = false;
  std::int64_t latest_began_ns_ = -1;
  std::vector<FaultStatus> statuses_;
  std::vector<std::unique_ptr<Armed>> armed_;
  std::map<ProcessId, int> pauses_;  // A process resumes when its last pause has ended.
};

}  // namespace drydock::faults
