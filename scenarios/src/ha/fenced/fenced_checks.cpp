// What a run has to say of its fenced brokers.
#include <algorithm>

#include "reports/fencing/attempts.hpp"
#include "reports/fencing/checkers.hpp"
#include "reports/fencing/handovers.hpp"
#include "reports/fencing/takeovers.hpp"
#include "scenarios/src/ha/fenced/fenced_deployment.hpp"

namespace drydock::scenarios {

void FencedDeployment::record(const PhaseTimes& times, reports::RunResult& run) const {
  std::int64_t calm_ns = times.inject_ns;
  for (const reports::FaultFact& fault : run.faults)
    calm_ns = std::max({calm_ns, fault.began_ns, fault.ended_ns});
  // The final power loss of after_power_loss is no fault of the drill.
  const std::optional<std::int64_t> power_lost_ns =
      cluster_.drill.moving_programs.empty() ? std::nullopt : cluster_.commands.power_lost_ns;
  const std::int64_t end_ns = power_lost_ns.value_or(times.judge_ns);
  for (const Fenced& fenced : fenced_) {
    reports::FenceHistory history = fenced.witness->history();
    std::erase_if(history.events, [&power_lost_ns](const reports::FenceEvent& event) {
      return power_lost_ns && event.time_ns >= *power_lost_ns;
    });
    reports::FencingReport& report = run.fencing ? *run.fencing : run.fencing.emplace();
    std::ranges::move(reports::takeovers_in(history, run.faults),
                      std::back_inserter(report.takeovers));
    std::ranges::move(reports::failed_attempts_in(history),
                      std::back_inserter(report.failed_attempts));
    report.needless_handovers += reports::count_needless_handovers(history, run.faults);
    report.health_checks = report.health_checks || fenced.spec->health;
    report.handovers += std::ranges::count(history.events, reports::FenceEvent::Kind::cut_off,
                                           &reports::FenceEvent::kind);
    report.isolated_ns =
        std::max(report.isolated_ns, reports::isolated_ns(history, run.faults, end_ns));
    report.masterless_ns =
        std::max(report.masterless_ns, reports::masterless_ns(history, calm_ns, end_ns));
    report.unreserved_ns = std::max(report.unreserved_ns, reports::unreserved_ns(history, end_ns));
    report.two_masters_ns =
        std::max(report.two_masters_ns, reports::two_masters_ns(history, end_ns));
  }
}

void FencedDeployment::check(reports::RunResult& run) const {
  for (const Fenced& fenced : fenced_) {
    const reports::FenceHistory& history = fenced.witness->history();
    reports::check_fencing(history, cluster_.recorder.history(), run.loss, *run.fencing);
  }

  for (const reports::LostMessage& lost : run.loss.lost) {
    const reports::SendRecord send = cluster_.recorder.history().sends[lost.key - 1];
    const reports::AttemptRecord* const attempt = reports::History::acked_attempt(send);
    if (attempt == nullptr || attempt->broker < 0) continue;
    run.fencing->lost_with_disk +=
        fenced_[static_cast<std::size_t>(attempt->broker)].disk->destroyed();
  }
}

void FencedDeployment::place(std::vector<reports::MasterLife>& lives) const {
  for (const Fenced& fenced : fenced_) {
    const reports::FenceHistory& history = fenced.witness->history();
    for (const reports::FenceEvent& event : history.events) {
      if (event.kind != reports::FenceEvent::Kind::broker_recovered) continue;
      for (reports::MasterLife& life : lives) {
        if (life.broker == history.broker_index && life.began_ns == event.time_ns)
          life.address = history.addresses[event.node];
      }
    }
  }
}

bool FencedDeployment::store_destroyed(const Node& broker) const {
  return fenced_[broker.index].disk->destroyed();
}

std::string FencedDeployment::destroyed_note(const std::string& group) const {
  return "outside the guarantee: the shared disk of " + group +
         " was destroyed, and fencing keeps no second copy";
}

void FencedDeployment::refine_stages(const reports::RunResult& run, std::int64_t fault_ns,
                                     std::int64_t served_ns, reports::StageTimes& ends) const {
  reports::put_stage_ends(*run.fencing, fault_ns, served_ns, ends);
}

std::optional<std::int64_t> FencedDeployment::failover_began_ns(const reports::RunResult& run,
                                                                const std::string& name,
                                                                std::int64_t serving_ns) const {
  for (const reports::FencedTakeover& each : run.fencing->takeovers) {
    if (each.broker == name && each.began_ns + reports::sum_of(each.stages_ns) == serving_ns)
      return each.began_ns;
  }
  return std::nullopt;
}

reports::StageTimeline FencedDeployment::failover_timeline(const reports::RunResult& run,
                                                           std::int64_t fault_ns,
                                                           std::int64_t served_ns) const {
  return reports::timeline_of_takeovers(*run.fencing, run.faults, fault_ns, served_ns);
}

}  // namespace drydock::scenarios
