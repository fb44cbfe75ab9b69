// Laws of Controller mode. The first group is about the pure rules, and the second runs the whole
// hardened cluster under generated kills, power losses and partitions, also in DLedger mode.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>

#include "engine/replication/autoswitch/epochs.hpp"
#include "engine/replication/autoswitch/sync_state_set.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/world_sim/runner.hpp"
#include "scenarios/world_sim/testbed.hpp"

namespace drydock::test::controller_laws_test {
namespace {

int below(int limit) { return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, limit)); }

// Each byte of a log is the epoch that wrote it, so equal bytes mean equal history.
struct Replica {
  std::vector<std::int32_t> log;
  Epochs epochs;

  PhysicalOffset end() const { return PhysicalOffset(std::ssize(log)); }
};

// Any replica can become the master, with any prefix of any earlier log.
RC_GTEST_PROP(ControllerLaws, TheConsistentPointIsTheLongestCommonPrefix, ()) {
  std::array<Replica, 3> replicas;
  for (std::int32_t epoch = 1; epoch <= 8; ++epoch) {
    Replica& master = replicas.at(static_cast<std::size_t>(below(3)));
    truncate_epochs(master.epochs, master.end() + 1);
    master.epochs.push_back({epoch, master.end()});
    master.log.insert(master.log.end(), static_cast<std::size_t>(below(4)), epoch);
    for (Replica& slave : replicas) {
      if (&slave == &master || below(3) == 0) continue;
      const auto common = std::ranges::mismatch(slave.log, master.log).in1 - slave.log.begin();
      const auto point = consistent_point(slave.epochs, slave.end(), master.epochs, master.end());
      RC_ASSERT(point.value_or(PhysicalOffset()).value() == common);
      const auto copied = common + below(static_cast<int>(std::ssize(master.log) - common) + 1);
      slave = {{master.log.begin(), master.log.begin() + copied}, master.epochs};
    }
  }
}

// A proposal can be delayed, refused, or accepted without the master hearing of it. Returns true if
// the controller could elect a replica for which the master does not wait.
bool has_unawaited_member(bool ends_proposals) {
  SyncStateSet master(ends_proposals);
  ReplicaIds controller = {1};
  std::int32_t epoch = 1;
  master.install(controller, epoch);
  std::vector<std::pair<ReplicaIds, std::int32_t>> in_flight;
  for (int step = 0; step < 40; ++step) {
    const int action = below(4);
    if (action == 0) master.propose_to_add(2 + below(2));
    if (action == 1) master.propose_to_remove(2 + below(2));
    if (action == 2) master.install(controller, epoch);
    if (const auto proposal = master.take_proposal())
      in_flight.emplace_back(*proposal, master.epoch());
    if (action == 3 && !in_flight.empty()) {
      const auto& [members, base] =
          in_flight.at(static_cast<std::size_t>(below(static_cast<int>(in_flight.size()))));
      if (base == epoch) {
        controller = members;
        ++epoch;
      }
    }
    if (!std::ranges::includes(master.awaited(), controller)) return true;
  }
  return false;
}

RC_GTEST_PROP(ControllerLaws, AMasterWaitsForEveryReplicaThatCanBeElected, ()) {
  RC_ASSERT(!has_unawaited_member(true));
}

TEST(ControllerLaws, AMasterThatRemembersOnlyItsLastProposalDoesNot) {
  bool seen = false;
  rc::check([&seen] { seen = has_unawaited_member(false) || seen; });
  EXPECT_TRUE(seen);
}

faults::Plan crashes_and_partitions(const char* other_role) {
  constexpr std::array kKinds = {faults::FaultKind::process_kill,
                                 faults::FaultKind::host_power_loss,
                                 faults::FaultKind::net_partition};
  const std::array targets = {"master", "master", "slave", other_role};
  faults::Plan plan;
  for (int count = 1 + below(6); count > 0; --count) {
    faults::Fault& fault = plan.faults.emplace_back();
    fault.kind = kKinds.at(static_cast<std::size_t>(below(kKinds.size())));
    fault.on = {faults::Selector::By::role,
                targets.at(static_cast<std::size_t>(below(targets.size())))};
    fault.when = faults::AtTime{Duration::ms(below(20'000))};
    fault.lasts = Duration::ms(1 + below(20'000));
  }
  return plan;
}

void check_one_master_and_equal_replicas(const scenarios::Campaign& campaign,
                                         const faults::Plan& plan) {
  const auto seed = static_cast<std::uint64_t>(below(1'000'000));
  const scenarios::Experiment experiment = scenarios::load_trial(campaign.with(plan, seed).trial);
  const reports::RunResult run =
      scenarios::run_one(experiment, experiment.cells.front(), seed, scenarios::Verification::none);
  RC_LOG() << "seed " << seed << ", plan " << run.plan << "\n" << run.note;
  RC_ASSERT(run.failover.has_value());
  RC_ASSERT(present(run.failover).shared_epochs == 0);
  RC_ASSERT(run.loss.replicas_unequal == 0);
  RC_ASSERT(run.verdict == reports::Verdict::pass);
}

RC_GTEST_PROP(ControllerLaws, AnEpochHasOneMasterAndReplicasAreEqual, ()) {
  static const scenarios::Campaign campaign =
      scenarios::campaign_of({scenarios::mode_named("controller")});
  check_one_master_and_equal_replicas(campaign, crashes_and_partitions("controller"));
}

RC_GTEST_PROP(DLedgerLaws, ATermHasOneLeaderAndReplicasAreEqual, ()) {
  static const scenarios::Campaign campaign =
      scenarios::campaign_of({scenarios::mode_named("dledger")});
  check_one_master_and_equal_replicas(campaign, crashes_and_partitions("slave"));
}

}  // namespace
}  // namespace drydock::test::controller_laws_test
