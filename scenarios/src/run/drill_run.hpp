// scenarios/src/run takes one cell of a drill through its phases, in any world and any HA mode.
//
//   drill_run   the phases
//   heal_watch  whether the cluster has recovered
//   disk_meter  disk use during the phases
//   application_run  the user's own programs; application_report and ledger_report judge them,
//               with stopped_senders and program_takeovers
//   repair      brokers that do not start
//   read_back   what the stores hold at the end
//   result      the checkers and measurements
//   copy_audit  what every surviving copy is worth
#pragma once

#include "scenarios/src/cluster/preparation.hpp"
#include "scenarios/src/run/application_run.hpp"
#include "scenarios/src/run/disk_meter.hpp"
#include "scenarios/src/run/heal_watch.hpp"
#include "scenarios/src/run/read_back.hpp"
#include "scenarios/src/run/repair.hpp"

namespace drydock::scenarios {

class DrillRun {
 public:
  // Starts the servers. The world must have the hosts of the cell's drill, the seed of the run's
  // beginning, and no processes yet.
  // The world and the experiment outlive the run. Provenance changes only what is recorded.
  DrillRun(World& world, const Experiment& experiment, const Cell& cell, std::uint64_t seed,
           Provenance provenance);
  ~DrillRun();
  DrillRun(const DrillRun&) = delete;
  DrillRun& operator=(const DrillRun&) = delete;

  // Runs one event, or enters the next phase. Returns false if the run is over, or if nothing is
  // due by `limit_ns`.
  bool advance_within(std::int64_t limit_ns);
  bool over() const { return phase_ == Phase::over; }
  // Returns true when load and faults are over and everything is being read back.
  bool judging() const { return phase_ == Phase::judge; }
  // Postpones the end of the current phase.
  void prolong_phase(Duration extra) { phase_end_ns_ += extra.count_ns(); }

  // `branch` is called once, between two events, when the beginning is over. It can give the cell
  // and its drill another Continuation, and returns the seed for the rest of the run.
  void at_end_of_beginning(std::function<std::uint64_t()> branch) { branch_ = std::move(branch); }

  // Returns everything but the verdict. Call it once, when the run is over.
  reports::RunResult result();
  // Adds the audit of the copies to the result, and shuts the cluster down.
  void audit(reports::RunResult& result);
  // Gives the result its verdict.
  void judge(reports::RunResult& result) const;

  const faults::Plan& plan() const { return plan_; }
  Cluster& cluster() { return cluster_; }

 private:
  enum class Phase : std::uint8_t {
    start,
    prepare,
    programs,
    warm,
    inject,
    hold,
    heal,
    settle,
    verify,
    repair,
    judge,
    over
  };

  Phase next(Phase phase) const;
  bool has_phase(Phase phase) const;
  const PhaseSpec* spec_of(Phase phase) const;
  // Returns true if the phase ends before its time.
  bool ends_early();
  bool has_come(const PhaseSpec& phase) const;
  // Returns true if a send that began after the latest fault was acknowledged, by every group if
  // the phase asks for that.
  bool writes_resumed(const PhaseSpec& phase) const;
  // Does the same for the facts of the user's programs.
  bool application_resumed() const;
  // Extends the phase heal, once, if its time is up while a restart is in progress. Returns true if
  // it did.
  bool wait_for_restarts();
  // Extends the phase heal if the drill waits for every group, and a producer's route still lacks
  // one although all brokers serve. Returns true if it did.
  bool wait_for_routes();
  // Changes to the run's own seed. Returns true if that has extended the phase `warm`.
  bool leave_beginning();
  void enter(Phase phase);
  void close_application();

  World& world_;
  faults::Timeline& timeline_;
  faults::Plan plan_;
  std::function<std::uint64_t()> branch_;  // It is null after the beginning.
  Cluster cluster_;
  DiskMeter disks_;
  std::optional<reports::Traffic> traffic_before_load_;
  std::optional<Preparation> preparation_;
  std::optional<ApplicationRun> application_;
  std::optional<reports::ApplicationReport> application_report_;
  reports::Facts judged_facts_;
  std::optional<HealWatch> healing_;
  Repair repair_{cluster_};
  std::optional<ReadBack> read_back_;
  std::string preparation_note_;
  std::optional<reports::Stall> stall_;
  PhaseTimes times_;
  Phase phase_ = Phase::start;
  std::int64_t phase_end_ns_ = 0;
  bool ending_early_ = false;
  bool waiting_for_restarts_ = false;
  Duration waited_for_routes_;
  std::uint64_t events_before_phase_ = 0;  // Counts the event that ends the phase.
};

}  // namespace drydock::scenarios
