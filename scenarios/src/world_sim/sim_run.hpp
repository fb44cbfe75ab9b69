// One (drill, cell, seed) in the simulated world.
#pragma once

#include <limits>
#include <stdexcept>

#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/run/drill_run.hpp"
#include "scenarios/src/world_sim/sim_world.hpp"
#include "sim/kernel/verify.hpp"

namespace drydock::scenarios {

// The run is a function of its inputs; it can be advanced event by event beside another one.
class SimRun : public sim::Verifiable {
 public:
  // The experiment outlives the run. Provenance changes nothing in the run but what is kept of it.
  SimRun(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
         Provenance provenance = Provenance::latest)
      : servers_(made_by(experiment.servers, experiment, cell, seed, provenance)),
        programs_(made_by(experiment.programs, experiment, cell, seed, provenance)),
        world_(drill_of(experiment, cell), seed_of_beginning(experiment, cell, seed),
               experiment.perturb, servers_.get(), programs_.get()),
        run_(world_, experiment, cell, seed, provenance) {
    // The model must never answer for a drill whose notes were written for RocketMQ's servers.
    if (experiment.world().rocketmq && !servers_)
      throw std::logic_error("the drill was assembled for RocketMQ's servers, but has none");
    if (experiment.drill.has_programs() && !programs_)
      throw InputError("the drill has programs, which this command cannot run; use drydock run");
  }

  sim::Kernel& kernel() override { return world_.kernel(); }
  bool advance() override { return advance_within(std::numeric_limits<std::int64_t>::max()); }

  // See DrillRun.
  bool advance_within(std::int64_t limit_ns) {
    if (servers_) servers_->check();
    if (programs_) programs_->check();
    return run_.advance_within(limit_ns);
  }
  bool over() const { return run_.over(); }
  bool judging() const { return run_.judging(); }
  void prolong_phase(Duration extra) { run_.prolong_phase(extra); }
  void at_end_of_beginning(std::function<std::uint64_t()> branch) {
    run_.at_end_of_beginning(std::move(branch));
  }
  reports::RunResult result() {
    reports::RunResult run = run_.result();
    for (const auto& each : traced()) each->amend(run);
    return run;
  }
  void audit(reports::RunResult& result) {
    run_.audit(result);
    if (servers_) servers_->check();
  }
  void judge(reports::RunResult& result) const { run_.judge(result); }
  const faults::Plan& plan() const { return run_.plan(); }
  Cluster& cluster() { return run_.cluster(); }

  SimWorld& world() { return world_; }
  // Returns RocketMQ's servers and the user's programs, as far as the run has them.
  std::vector<std::shared_ptr<OtherServers>> traced() const {
    std::vector<std::shared_ptr<OtherServers>> all = {servers_, programs_};
    std::erase(all, nullptr);
    return all;
  }

 private:
  static std::shared_ptr<OtherServers> made_by(const decltype(Experiment::servers)& make,
                                               const Experiment& experiment, const Cell& cell,
                                               std::uint64_t seed, Provenance provenance) {
    return make ? make(experiment, cell, seed, provenance != Provenance::full) : nullptr;
  }

  std::shared_ptr<OtherServers> servers_;
  std::shared_ptr<OtherServers> programs_;
  SimWorld world_;
  DrillRun run_;
};

}  // namespace drydock::scenarios
