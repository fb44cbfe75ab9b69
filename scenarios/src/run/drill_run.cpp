#include "scenarios/src/run/drill_run.hpp"

#include <algorithm>

#include "reports/groups/missed_sends.hpp"
#include "reports/rto/rto.hpp"
#include "reports/verdict/run_verdict.hpp"
#include "scenarios/src/cluster/proxies.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/ledger/replay.hpp"
#include "scenarios/src/run/application_report.hpp"
#include "scenarios/src/run/copy_audit.hpp"
#include "scenarios/src/run/deferred_result.hpp"
#include "scenarios/src/run/ledger_report.hpp"
#include "scenarios/src/run/program_takeovers.hpp"
#include "scenarios/src/run/result.hpp"
#include "scenarios/src/run/stopped_senders.hpp"

namespace drydock::scenarios {
namespace {

// A broker that does not serve within this time after the world's start never will.
constexpr Duration kStartLimit = Duration::s(300);

constexpr Duration kBranchDelayMax = Duration::s(1);

// After a restart, a client may need its next route poll, and a slave its next attempt to connect.
constexpr Duration kAfterRestart = Duration::s(35);
// The load continues for this time when the cluster has recovered from a late restart.
constexpr Duration kLoadAfterRestart = Duration::s(1);
// The producers' routes are examined at this interval, because that reads the whole history.
constexpr Duration kRouteCheck = Duration::s(5);

// In these drills, consumers and slaves must follow each queue that is written after the healing.
// The first write to a queue can come after the cluster looked healed, and then they need time for
// it. So can an election.
bool finds_more_to_heal(const Drill& drill) {
  return has_several_groups(drill) || drill.ha->elects_masters() ||
         std::ranges::any_of(drill.consumers, &ConsumerSpec::rebalances);
}

// A proxy can pass on one send, and then refuse the next ones until its caches have expired.
bool proxy_fails_again(const Cluster& cluster, const PhaseTimes& times) {
  return cluster.drill.phases.heal.then > Duration() &&
         std::ranges::any_of(cluster.drill.producers, &ProducerSpec::through_proxy) &&
         !reports::client_outage(cluster.recorder.history(), times.inject_ns, std::nullopt)
              .length_ns;
}

// The phase `heal` is extended by at most this time for the recovery of aged stores.
constexpr Duration kAgedRecoveryMax = Duration::s(std::int64_t{6} * 3600);

// Returns true if a broker with an aged store is still recovering it, or has finished so recently
// that clients and slaves may not have noticed.
bool recovers_aged_store(const Cluster& cluster, std::int64_t now_ns) {
  if (cluster.drill.store == nullptr) return false;
  return std::ranges::any_of(cluster.events.way_back().lives, [&](const reports::BrokerLife& life) {
    if (life.exited_ns >= 0 || !cluster.nodes.broker(life.broker).alive()) return false;
    return life.serving_ns < 0 || now_ns < life.serving_ns + kAfterRestart.count_ns();
  });
}

}  // namespace

DrillRun::DrillRun(World& world, const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                   Provenance provenance)
    : world_(world),
      timeline_(world.timeline()),
      plan_(draw_plan(cell, seed)),
      branch_([seed] { return seed; }),
      cluster_(world, experiment, cell, seed_of_beginning(experiment, cell, seed), provenance,
               [](Cluster& cluster) { return outer_mode_of(cluster.drill).deploy(cluster); }),
      disks_(world) {
  enter(Phase::start);
}

// Programs refer to members that are destroyed before the cluster.
DrillRun::~DrillRun() { cluster_.shut_down(); }

const PhaseSpec* DrillRun::spec_of(Phase phase) const {
  const Phases& phases = cluster_.drill.phases;
  switch (phase) {
    case Phase::warm: return &phases.warm;
    case Phase::inject: return &phases.inject;
    case Phase::hold: return &phases.hold;
    case Phase::heal: return &phases.heal;
    case Phase::settle: return &phases.settle;
    case Phase::judge: return &phases.judge;
    case Phase::start:
    case Phase::prepare:
    case Phase::programs:
    case Phase::verify:
    case Phase::repair:
    case Phase::over: break;
  }
  return nullptr;
}

bool DrillRun::has_phase(Phase phase) const {
  if (phase == Phase::prepare) return preparation_limit(cluster_.drill, cluster_.cell).has_value();
  if (phase == Phase::programs || phase == Phase::verify) return cluster_.drill.has_programs();
  return phase != Phase::repair || cluster_.drill.phases.repair;
}

DrillRun::Phase DrillRun::next(Phase phase) const {
  const auto following = static_cast<Phase>(static_cast<int>(phase) + 1);
  return has_phase(following) ? following : next(following);
}

bool DrillRun::advance_within(std::int64_t limit_ns) {
  if (phase_ == Phase::over) return false;
  if (application_) application_->check();
  disks_.tick(timeline_.now_ns());
  cluster_.vitals.tick(timeline_.now_ns());
  cluster_.upgrades.tick(timeline_.now_ns());
  if (phase_ == Phase::heal) healing_->follow(phase_end_ns_);
  if (phase_ == Phase::heal && !ending_early_ && healing_->is_decided()) {
    enter(next(phase_));
    ENSURE(stall_.has_value());  // It makes the run fail.
    return true;
  }
  if (!ends_early() && world_.step(std::min(phase_end_ns_, limit_ns))) return true;
  if (!ends_early() && limit_ns < phase_end_ns_) return false;
  if (!ends_early()) world_.run_until(phase_end_ns_);
  if (phase_ == Phase::heal && ending_early_ &&
      ((finds_more_to_heal(cluster_.drill) && !healing_->healed()) ||
       proxy_fails_again(cluster_, times_) ||
       (application_ && application_->is_unsteady(times_.inject_ns)))) {
    const PhaseSpec& heal = cluster_.drill.phases.heal;
    const std::int64_t full_end_ns = times_.heal_ns + heal.at_most.count_ns();
    if (heal.until == PhaseEnd::writes_resume && phase_end_ns_ < full_end_ns) {
      ending_early_ = false;
      phase_end_ns_ = full_end_ns;
      return true;
    }
  }
  if (phase_ == Phase::heal && (wait_for_restarts() || wait_for_routes())) return true;
  if (phase_ == Phase::warm && branch_ && leave_beginning()) return true;
  enter(next(phase_));
  return phase_ != Phase::over;
}

// The delay lets each seed meet the servers' timers in another phase.
bool DrillRun::leave_beginning() {
  const std::uint64_t seed = std::exchange(branch_, nullptr)();
  plan_ = draw_plan(cluster_.cell, seed);
  if (seed == cluster_.seed) return false;
  cluster_.change_seed(seed);
  ending_early_ = true;
  phase_end_ns_ =
      timeline_.now_ns() + RandomStream(seed, "branch").between(1, kBranchDelayMax.count_ns());
  return true;
}

bool DrillRun::wait_for_restarts() {
  const std::int64_t now_ns = timeline_.now_ns();
  if (!ending_early_ && recovers_aged_store(cluster_, now_ns) &&
      now_ns < times_.heal_ns + kAgedRecoveryMax.count_ns() &&
      !(cluster_.brokers_serving() && healing_->healed())) {
    waiting_for_restarts_ = true;
    phase_end_ns_ = now_ns + kAfterRestart.count_ns();
    return true;
  }
  const std::optional<std::int64_t> started_ns = cluster_.supervisor.restarts_end_ns();
  if (ending_early_ || waiting_for_restarts_ || !started_ns) return false;
  const std::int64_t end_ns = *started_ns + kAfterRestart.count_ns();
  if (end_ns <= phase_end_ns_ || (cluster_.brokers_serving() && healing_->healed())) return false;
  waiting_for_restarts_ = true;
  phase_end_ns_ = end_ns;
  return true;
}

// A restarted broker serves before it registers. A client with an old route gets through, which
// ends the phase, and its next poll can then drop the group until the poll after that.
bool DrillRun::wait_for_routes() {
  const Drill& drill = cluster_.drill;
  if (!has_several_groups(drill) ||
      !(drill.phases.hold.every_group || drill.phases.heal.every_group))
    return false;
  if (waited_for_routes_ >= kAfterRestart || !cluster_.brokers_serving()) return false;
  const std::int64_t now_ns = timeline_.now_ns();
  if (!reports::leaves_out_a_group(cluster_.recorder.history(),
                                   static_cast<std::int32_t>(drill.groups.size()), times_.inject_ns,
                                   now_ns - kRouteCheck.count_ns()))
    return false;
  waited_for_routes_ += kRouteCheck;
  phase_end_ns_ = now_ns + kRouteCheck.count_ns();
  return true;
}

bool DrillRun::application_resumed() const {
  if (phase_ == Phase::warm) return application_->has_first_keys();
  reports::FaultSpan span{.first_ns = INT64_MAX,
                          .heal_ns = phase_ == Phase::heal ? times_.heal_ns : 0};
  for (std::size_t i = 0; const faults::FaultStatus& status : cluster_.faults.statuses()) {
    using State = faults::FaultStatus::State;
    const bool will_end = plan_.faults[i++].lasts && status.state == State::active;
    if (phase_ != Phase::heal && (status.state == State::armed || will_end)) return false;
    span.over_ns = std::max({span.over_ns, status.began_ns, status.ended_ns});
    if (status.began_ns >= 0) span.first_ns = std::min(span.first_ns, status.began_ns);
  }
  const auto may_resume = [](const StoppedSender& each) { return !each.program->has_left_load(); };
  if (phase_ == Phase::heal && std::ranges::any_of(stopped_senders(cluster_, span), may_resume))
    return false;
  // A client returns to a broker group only after its next route poll.
  if (phase_ == Phase::heal && cluster_.wire.keeper.latest_send_to_every_group_ns() <= span.over_ns)
    return false;
  return application_->has_resumed(span.recovered_ns());
}

bool DrillRun::writes_resumed(const PhaseSpec& phase) const {
  if (cluster_.upgrades.in_progress() || (application_ && !application_resumed())) return false;
  if (!cluster_.drill.has_own_load()) return phase_ != Phase::heal || cluster_.brokers_serving();
  const Recorder& recorder = cluster_.recorder;
  const std::int64_t acked_ns = phase.every_group ? recorder.latest_acked_in_every_group_ns()
                                                  : recorder.latest_acked_invocation_ns();
  // Without further sends, serving brokers are the only sign of recovery.
  const bool idle = all_messages_sent(cluster_) && cluster_.brokers_serving();
  if (phase_ == Phase::heal && idle) return true;
  if (phase_ == Phase::heal) return acked_ns > times_.heal_ns && healing_->healed();
  std::int64_t latest_fault = cluster_.deployment->delayed_stop_ns();
  for (const faults::FaultStatus& status : cluster_.faults.statuses()) {
    if (status.state == faults::FaultStatus::State::armed) return false;
    latest_fault = std::max(latest_fault, status.began_ns);
  }
  return idle || acked_ns > latest_fault;
}

bool DrillRun::has_come(const PhaseSpec& phase) const {
  switch (phase.until) {
    case PhaseEnd::time: return false;
    case PhaseEnd::writes_resume: return writes_resumed(phase);
    case PhaseEnd::brokers_serving: return cluster_.brokers_serving();
    case PhaseEnd::slaves_caught_up: return cluster_.slaves_caught_up();
    case PhaseEnd::event:
      return timeline_.occurrences(phase.event) - events_before_phase_ >= phase.occurrence;
  }
  return false;
}

bool DrillRun::ends_early() {
  // The phase `programs` waits for those that the HA mode starts, and says why one does not start.
  const bool moves_programs = !cluster_.drill.moving_programs.empty();
  if (phase_ == Phase::start && moves_programs) return true;
  if (phase_ == Phase::start)
    return cluster_.brokers_serving() && cluster_.shared_disks_mounted() && start_proxies(cluster_);
  if (phase_ == Phase::prepare) return preparation_->done();
  if (phase_ == Phase::programs) return application_->has_started();
  if (phase_ == Phase::settle)
    return !cluster_.producers_running() && cluster_.deployment->settled() &&
           cluster_.recorder.is_quiet(times_.settle_ns) &&
           (!application_ || application_->is_quiet());
  if (phase_ == Phase::verify) return application_->is_verified();
  if (phase_ == Phase::repair) return repair_.advance();
  if (phase_ == Phase::judge) return !read_back_->running();
  if (waiting_for_restarts_) {
    if (!ending_early_ && healing_->healed() && cluster_.brokers_serving()) {
      ending_early_ = true;
      phase_end_ns_ = timeline_.now_ns() + kLoadAfterRestart.count_ns();
    }
    return false;
  }
  const PhaseSpec* const spec = spec_of(phase_);
  if (spec->until == PhaseEnd::time || ending_early_ || !has_come(*spec)) return false;
  ending_early_ = true;  // Then its time is what is still left.
  phase_end_ns_ = std::min(phase_end_ns_, timeline_.now_ns() + spec->then.count_ns());
  return false;
}

void DrillRun::enter(Phase phase) {
  const std::int64_t now = timeline_.now_ns();
  phase_ = phase;
  ending_early_ = false;
  if (const PhaseSpec* const spec = spec_of(phase)) {
    phase_end_ns_ = now + spec->at_most.count_ns();
    if (spec->until == PhaseEnd::event) events_before_phase_ = timeline_.occurrences(spec->event);
  }
  switch (phase) {
    case Phase::start:
      phase_end_ns_ = now + kStartLimit.count_ns();
      cluster_.start();
      return;
    case Phase::prepare:
      phase_end_ns_ = now + preparation_limit(cluster_.drill, cluster_.cell)->count_ns();
      preparation_.emplace(cluster_);
      return;
    case Phase::programs:
      phase_end_ns_ = now + kDurationMax.count_ns();  // Each program has a limit of its own.
      application_.emplace(cluster_).start();
      return;
    case Phase::warm:
      if (preparation_) preparation_note_ = preparation_->note();
      if (application_) application_->start_clients();
      times_.warm_ns = now;
      if (cluster_.experiment.evidence) disks_.begin_seconds(now);
      traffic_before_load_ = world_.traffic();
      cluster_.supervisor.start_load();
      return;
    case Phase::inject:
      times_.inject_ns = now;
      if (const std::optional<std::string> refused = cluster_.faults.arm(plan_)) {
        throw InputError(cluster_.drill.source.at("/faults") + ": " + *refused);
      }
      return;
    case Phase::hold:
      times_.hold_ns = now;
      disks_.begin_hold();
      return;
    case Phase::heal:
      times_.heal_ns = now;
      healing_.emplace(cluster_, times_);
      disks_.end_hold();
      cluster_.faults.heal();
      return;
    case Phase::settle:
      times_.settle_ns = now;
      stall_ = healing_->stall();
      disks_.tick(now);
      disks_.end_seconds();
      cluster_.supervisor.stop_writing();
      if (application_) application_->stop_clients();
      return;
    case Phase::verify:
      phase_end_ns_ = now + 4 * kDurationMax.count_ns();  // It has limits of its own.
      application_->verify();
      return;
    case Phase::repair:
      phase_end_ns_ = now + present(cluster_.drill.phases.repair).count_ns();
      return;
    case Phase::judge:
      times_.judge_ns = now;
      if (application_) close_application();
      cluster_.supervisor.stop_reading();
      read_back_.emplace(cluster_);
      return;
    case Phase::over: read_back_->give_up_files(); return;
  }
}

// The programs keep running while the stores are read, but nothing that they do counts.
void DrillRun::close_application() {
  const ApplicationEnd& end = present(application_).end();
  times_.load_ended_early = !end.load_ran;
  cluster_.wire.stop();
  if (cluster_.drill.measures_programs())
    replay_ledger(cluster_.wire.keeper.ledger(), cluster_.recorder);
  judged_facts_ = cluster_.commands.facts;
  application_report_ = report_application(cluster_, end, times_);
}

namespace {

// Records the groups to which each producer should send, as far as the drill says that.
void note_groups_of_producers(const Drill& drill, reports::History& history) {
  for (reports::ProducerRecord& record : history.producers) {
    const auto spec = std::ranges::find(drill.producers, record.name, &ProducerSpec::name);
    if (spec == drill.producers.end()) continue;
    const auto topic = std::ranges::find(drill.topics, spec->topic, &TopicSpec::name);
    if (topic != drill.topics.end()) record.groups = topic->groups;
    for (const auto& broker : drill.brokers) {
      if (broker.name == spec->broker) record.groups = {broker.group};
    }
  }
}

}  // namespace

reports::RunResult DrillRun::result() {
  ENSURE(phase_ == Phase::over);
  note_groups_of_producers(cluster_.drill, cluster_.recorder.history());
  reports::RunResult run = assemble_result(cluster_, plan_, times_, *read_back_, preparation_note_);
  run.disks = disks_.in_hold();
  run.application = application_report_;
  if (run.application) add_ledger(cluster_, judged_facts_, *run.application);
  if (run.application && !cluster_.drill.moving_programs.empty()) {
    const auto& takeovers =
        run.application->takeovers.emplace(takeovers_of_programs(cluster_, run, times_.settle_ns));
    if (!takeovers.empty() && !run.fault_took_effect()) {
      run.application->doubts.push_back(
          {.kind = reports::DoubtKind::program,
           .text = takeovers.front().program + " was stopped and started again without any fault",
           .remedy = "Its readiness check has probably failed; read the output of --out.",
           .expectation = takeovers.front().program});
    }
  }
  // A fault can replace a disk, and with it the counters.
  if (const auto total = run.faults.empty() ? world_.traffic() : std::nullopt;
      total && traffic_before_load_) {
    run.traffic = {total->written_bytes - traffic_before_load_->written_bytes,
                   total->sent_bytes - traffic_before_load_->sent_bytes};
  }
  if (cluster_.experiment.evidence) {
    run.evidence = reports::Evidence{.seconds = disks_.seconds(), .lines = cluster_.broker_lines};
  }
  return run;
}

void DrillRun::audit(reports::RunResult& result) {
  result.copies = audit_copies(cluster_, present(read_back_));
  if (!cluster_.drill.phases.repair) return;
  for (const reports::Trouble& trouble : cluster_.vitals.health(times_.settle_ns).troubles) {
    using enum reports::TroubleKind;
    if (trouble.first_ns > result.virtual_ns &&
        (trouble.kind == repair || trouble.kind == failed_start))
      result.health.troubles.push_back(trouble);
  }
}

void DrillRun::judge(reports::RunResult& result) const {
  reports::judge_run(result, cluster_.cell.expectations, cluster_.drill.demands, stall_);
}

}  // namespace drydock::scenarios
