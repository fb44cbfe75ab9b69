#include "scenarios/src/run/heal_watch.hpp"

#include <algorithm>

#include "reports/expect/expect.hpp"
#include "reports/latency/latency.hpp"
#include "reports/rto/rto.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/run/read_back.hpp"

namespace drydock::scenarios {
namespace {

// The end of a fault can start a broker through further events, such as the reset of its host.
constexpr Duration kDecidedTime = Duration::s(15);

// Returns true if a cluster that does not heal fails the run, whatever else happens; see
// find_stalls in run_verdict.cpp. Otherwise a later event can decide the verdict.
bool stall_fails_run(const Drill& drill, const Cell& cell) {
  const auto may_excuse_stall = [](const reports::Expectation& each) {
    using enum reports::Metric;
    return each.metric == failed_starts
               ? !holds_for(each, 0) || each.allowance
               : (each.metric == rto || each.metric == rto_fault) && holds_for(each, std::nullopt);
  };
  const auto may_end = [](const ProducerSpec& each) { return each.messages.has_value(); };
  return drill.phases.heal.until == PhaseEnd::writes_resume && !drill.phases.repair &&
         drill.demands != reports::Demands::safety && !drill.has_programs() &&
         !drill.producers.empty() && std::ranges::none_of(drill.producers, may_end) &&
         std::ranges::none_of(cell.expectations, may_excuse_stall);
}

bool has_fault_to_revert(const Cluster& cluster) {
  for (std::size_t i = 0; const faults::FaultStatus& status : cluster.faults.statuses()) {
    if (is_taken_back(cluster.cell.faults.at(i++).kind) &&
        status.state == faults::FaultStatus::State::active)
      return true;
  }
  return false;
}

}  // namespace

HealWatch::HealWatch(const Cluster& cluster, const PhaseTimes& times)
    : cluster_(cluster),
      began_ns_(times.heal_ns),
      healing_(
          cluster.recorder.history(),
          reports::measure_baseline(cluster.recorder.history(), times.warm_ns, times.inject_ns),
          times.inject_ns) {
  if (!has_fault_to_revert(cluster)) return;
  for (const Node* const broker : cluster.nodes.brokers())
    starts_under_faults_.push_back(broker->incarnations);
}

void HealWatch::follow(std::int64_t end_ns) {
  healing_.follow();
  if (middle_ || cluster_.world.timeline().now_ns() < (began_ns_ + end_ns) / 2) return;
  middle_ = cluster_.look();
  healing_.halfway();
}

bool HealWatch::writes_resumed() const {
  return cluster_.recorder.latest_acked_invocation_ns() > began_ns_;
}

std::optional<std::int64_t> HealWatch::offset_to_copy(std::int32_t group) const {
  if (!asks_for(cluster_.cell, reports::Metric::replicas_unequal)) return std::nullopt;
  return healing_.first_offset(group);
}

// The length of a log says nothing if it has diverged, or if its group has stored nothing new.
bool HealWatch::follows(const Node& slave) const {
  if (cluster_.drill.timing.legacy || !asks_for(cluster_.cell, reports::Metric::replicas_unequal)) {
    return true;
  }
  return cluster_.vitals.reported_by(slave) > offset_to_copy(slave.group).value_or(-1);
}

bool HealWatch::is_decided() {
  const std::int64_t now_ns = cluster_.world.timeline().now_ns();
  decided_since_ns_ =
      seems_decided() ? std::optional(decided_since_ns_.value_or(now_ns)) : std::nullopt;
  ends_early_ = now_ns - decided_since_ns_.value_or(now_ns) >= kDecidedTime.count_ns();
  return ends_early_;
}

bool HealWatch::seems_decided() const {
  const Drill& drill = cluster_.drill;
  if (!takes_shortcuts(cluster_.experiment, cluster_.cell) ||
      !stall_fails_run(drill, cluster_.cell))
    return false;
  bool has_lost_broker = false;
  bool may_write = false;
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->host.destroyed()) continue;
    if (broker->linked() || !broker->host.powered()) return false;  // It is going to start.
    may_write = may_write ||
                (cluster_.serving(*broker) && (broker->is_master() || drill.ha->elects_masters()));
    if (!cluster_.cannot_start(*broker)) continue;
    // A start that has failed during a fault says nothing about the time after it.
    if (!starts_under_faults_.empty() &&
        starts_under_faults_[broker->index] == broker->incarnations)
      return false;
    has_lost_broker = true;
  }
  if (!has_lost_broker || cluster_.upgrades.in_progress() ||
      !cluster_.startable_brokers_serving() || healed())
    return false;
  return !may_write || healed_with(&Cluster::startable_brokers_serving);
}

bool HealWatch::healed_with(bool (Cluster::*are_serving)() const) const {
  if (!cluster_.drill.has_own_load()) return (cluster_.*are_serving)();
  if (!writes_resumed()) return false;
  if (cluster_.drill.demands != reports::Demands::safety_and_progress) return true;
  if (!healing_.first_offset() || !healing_.as_before()) return false;
  if (healing_.starving_consumer() != nullptr || !(cluster_.*are_serving)()) return false;
  return std::ranges::all_of(cluster_.serving_slaves(), [this](const Node* slave) {
    return follows(*slave) &&
           cluster_.events.end_of_log(slave->index) > offset_to_copy(slave->group).value_or(-1);
  });
}

reports::ClusterLook HealWatch::part_of(reports::ClusterLook look, std::int32_t group) const {
  std::erase_if(look.brokers, [&](const reports::BrokerLook& broker) {
    return cluster_.nodes.named(broker.name)->group != group;
  });
  return look;
}

std::optional<reports::Stall> HealWatch::stall() const {
  std::optional<reports::Stall> stall = diagnose();
  if (stall && ends_early_)
    stall->detail += R"(; the run did not wait any longer, as it would with "shortcuts": false)";
  return stall;
}

std::optional<reports::Stall> HealWatch::diagnose() const {
  const Drill& drill = cluster_.drill;
  if (drill.phases.heal.until != PhaseEnd::writes_resume) return std::nullopt;
  if (drill.brokers.empty() || !drill.has_own_load() || healed()) return std::nullopt;
  const reports::ClusterLook end = cluster_.look();
  const reports::ClusterLook middle = middle_.value_or(end);
  if (!writes_resumed()) {  // No group takes writes, so the first one will do as an example.
    reports::Stall stall = reports::diagnose_stall(part_of(middle, 0), part_of(end, 0),
                                                   copies_awaited(drill, cluster_.cell));
    const std::string cause = cluster_.deployment->why_not_started();
    if (!cause.empty()) stall.detail += "; " + cause;
    return stall;
  }
  for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
    auto stall = reports::diagnose_slaves(part_of(middle, group), part_of(end, group),
                                          offset_to_copy(group));
    if (stall) return stall;
  }
  for (const Node* const slave : cluster_.serving_slaves()) {
    if (follows(*slave)) continue;
    return reports::Stall{"stuck", "copy", slave->name + " does not report to its master"};
  }
  if (auto stall = healing_.stall()) return stall;
  if (!cluster_.deployment->settled()) {
    return reports::Stall{"stuck", "master", cluster_.deployment->why_unsettled()};
  }
  if (!cluster_.brokers_serving()) {
    return reports::Stall{"stuck", "route",
                          "a broker is serving, but no name server has registered it"};
  }
  return std::nullopt;
}

}  // namespace drydock::scenarios
