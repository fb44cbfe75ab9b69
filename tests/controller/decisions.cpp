// The rules of ReplicasInfoManager, DefaultElectPolicy and DefaultBrokerHeartbeatManager.
#include "engine/controller/decisions.hpp"

#include <gtest/gtest.h>

#include "engine/types/present.hpp"
#include "tests/controller/requests.hpp"

namespace drydock::test::controller_decisions_test {

using enum ResponseCode;
using Ids = std::set<std::int64_t>;

// Brokers 1, 2 and 3 are alive. Broker 1 is the master in epoch 1, and the set is {1, 2}.
class ControllerDecisions : public testing::Test {
 public:
  ControllerDecisions() {
    for (const std::int64_t id : {1, 2, 3}) {
      run(request_of(RequestCode::controller_apply_broker_id, id));
      beat(id);
    }
    elect(1);
    run(alteration(replicas(), {1, 2}));
  }

  ControllerView view() const { return {table, liveness, rules, now}; }
  ReplicaInfo replicas() const { return table.find("a")->replicas; }
  // The event takes the same way as in a controller, through its encoding.
  ResponseCode run(const ControllerRequest& request) {
    last = decide(view(), request);
    if (last.event) {
      table.apply(present(decode_controller_event(encode_controller_event(*last.event).span())));
    }
    return last.response.code;
  }
  ResponseCode elect(std::int64_t asker = kNoBrokerId, bool designated = false) {
    ControllerRequest request = request_of(RequestCode::controller_elect_master, asker);
    request.designated = designated;
    return run(request);
  }
  void beat(std::int64_t id, BrokerHeartbeat heartbeat = {}) {
    ControllerRequest request = request_of(RequestCode::broker_heartbeat, id);
    request.heartbeat = heartbeat;
    EXPECT_TRUE(liveness.heartbeat(request, static_cast<std::uint64_t>(id), now));
  }
  void lose(std::uint64_t id) { liveness.connection_ended(id); }

  ReplicaTable table;
  LivenessTable liveness;
  ControllerRules rules;
  MonotonicTime now;
  ControllerDecision last;
};

TEST_F(ControllerDecisions, AnElectionRaisesBothEpochsAndShrinksTheSetToTheMaster) {
  EXPECT_EQ(elect(), controller_master_still_exist);
  lose(1);
  EXPECT_EQ(groups_with_inactive_master(view()).size(), 1u);
  EXPECT_EQ(elect(), success);
  EXPECT_TRUE(replicas() == ReplicaInfo({2, address_of_broker(2), 2, {2}, 3}));
  EXPECT_TRUE(last.response.replicas == replicas());
}

TEST_F(ControllerDecisions, OnlyTheControllersOwnFailedElectionRaisesTheEpoch) {
  lose(1);
  lose(2);
  EXPECT_EQ(elect(3), controller_elect_master_failed);
  EXPECT_EQ(replicas().master_epoch, 1);
  EXPECT_EQ(elect(), controller_master_not_available);
  EXPECT_TRUE(replicas() == ReplicaInfo({{}, "", 2, {1, 2}, 2}));
  beat(2);
  rules.bugs.plant(SeededBug::controller_keeps_failed_master);
  EXPECT_EQ(elect(3), controller_elect_master_failed);
  rules.bugs = {};
  EXPECT_EQ(elect(3), success);
  EXPECT_EQ(replicas().master_id, 2);
}

TEST_F(ControllerDecisions, AnUncleanElectionIsTheLastResort) {
  rules.elect_unclean_master = true;
  beat(3, {.epoch = 1, .max_offset = 900});
  lose(1);
  elect();
  EXPECT_EQ(replicas().master_id, 2);
  lose(2);
  elect();
  EXPECT_EQ(replicas().master_id, 3);
}

TEST_F(ControllerDecisions, CandidatesAreRankedByEpochThenOffsetThenPriority) {
  run(alteration(replicas(), {1, 2, 3}));
  lose(1);
  const auto winner = [&](BrokerHeartbeat second, BrokerHeartbeat third) {
    liveness = {};
    beat(2, second);
    beat(3, third);
    const ControllerRequest request = request_of(RequestCode::controller_elect_master);
    return decide(view(), request).response.replicas.master_id;
  };
  EXPECT_EQ(winner({}, {}), 2);
  EXPECT_EQ(winner({.epoch = 1, .max_offset = 9}, {.epoch = 2, .max_offset = 1}), 3);
  EXPECT_EQ(winner({.max_offset = 1, .election_priority = 0}, {.max_offset = 2}), 3);
  EXPECT_EQ(winner({.election_priority = 2}, {.election_priority = 1}), 3);
  constexpr std::int64_t kGibibyte = 1 << 30;
  EXPECT_EQ(winner({.max_offset = 1}, {.max_offset = 3 * kGibibyte}), 2);
  EXPECT_EQ(winner({.max_offset = 1}, {.max_offset = 5 * kGibibyte}), 3);
  rules.behaviour = Behaviour(RocketMqRelease::v5_5_1);
  EXPECT_EQ(winner({.max_offset = 1}, {.max_offset = 3 * kGibibyte}), 3);
}

TEST_F(ControllerDecisions, ADesignatedBrokerReplacesALiveMasterIfItIsInTheSet) {
  EXPECT_EQ(elect(kNoBrokerId, true), controller_elect_master_failed);
  EXPECT_EQ(elect(3, true), controller_elect_master_failed);
  EXPECT_EQ(elect(2, true), success);
  EXPECT_EQ(replicas().master_id, 2);
}

TEST_F(ControllerDecisions, ARestartedMasterKeepsItsEpochOrNot) {
  EXPECT_EQ(elect(1), controller_master_still_exist);
  rules.behaviour.set(BehaviourSwitch::controller_master_resumes_epoch, BehaviourValue::hardened);
  EXPECT_EQ(elect(1), success);
  EXPECT_EQ(replicas().master_id, 2);
  EXPECT_EQ(elect(2), success);
  EXPECT_TRUE(replicas() == ReplicaInfo({2, address_of_broker(2), 3, {2}, 4}));
}

TEST_F(ControllerDecisions, OnlyTheMasterWithBothEpochsAltersTheSet) {
  EXPECT_EQ(run(alteration({1, "", 1, {}, 2}, {1, 2})), controller_alter_sync_state_set_failed);
  EXPECT_EQ(run(alteration({2, "", 1, {}, 2}, {2})), controller_invalid_master);
  EXPECT_EQ(run(alteration({1, "", 1, {}, 1}, {1})), controller_fenced_sync_state_set_epoch);
  EXPECT_FALSE(last.impossible);
  EXPECT_EQ(run(alteration({1, "", 7, {}, 2}, {1})), controller_fenced_master_epoch);
  EXPECT_TRUE(last.impossible);
  EXPECT_EQ(run(alteration(replicas(), {1, 9})), controller_invalid_replicas);
  EXPECT_EQ(run(alteration(replicas(), {2})), controller_alter_sync_state_set_failed);
  lose(3);
  EXPECT_EQ(run(alteration(replicas(), {1, 3})), controller_broker_not_alive);
  EXPECT_EQ(replicas().sync_state_set_epoch, 2);
  rules.behaviour.set(BehaviourSwitch::controller_proposal_never_ends, BehaviourValue::hardened);
  EXPECT_EQ(run(alteration(replicas(), {1, 2})), success);
  EXPECT_EQ(replicas().sync_state_set_epoch, 3);
}

TEST_F(ControllerDecisions, AnIdIsGivenOnceAndInOrder) {
  ControllerRequest request = request_of(RequestCode::controller_apply_broker_id, 3);
  EXPECT_EQ(run(request), success);
  EXPECT_EQ(table.find("a")->next_broker_id, 4);
  request.check_code = "elsewhere;2";
  EXPECT_EQ(run(request), controller_broker_id_invalid);
  request.broker_id = 5;
  EXPECT_EQ(run(request), controller_broker_id_invalid);
  EXPECT_TRUE(last.impossible);
}

TEST_F(ControllerDecisions, AnIdMovesToAnotherAddressOnlyAfterItsBrokerHasDied) {
  ControllerRequest twin = request_of(RequestCode::controller_register_broker, 1);
  twin.broker_address = "10.0.0.99:10911";
  EXPECT_EQ(run(twin), controller_broker_id_invalid);
  EXPECT_TRUE(last.impossible);
  EXPECT_FALSE(liveness.heartbeat(twin, 99, now));
  lose(1);
  EXPECT_EQ(run(twin), success);
  EXPECT_FALSE(last.response.replicas.master_id);  // A master that is not alive is not reported.
  EXPECT_EQ(replicas().master_address, twin.broker_address);
}

TEST_F(ControllerDecisions, CleaningRemovesDeadBrokersOnly) {
  ControllerRequest request = request_of(RequestCode::clean_broker_data);
  lose(2);
  for (const char* const refused : {"", "2;3", "two", ";"}) {
    request.ids_to_clean = refused;
    EXPECT_EQ(run(request), controller_invalid_clean_broker_metadata) << refused;
  }
  request.ids_to_clean = "2;";
  EXPECT_EQ(run(request), success);
  EXPECT_EQ(replicas().sync_state_set, Ids({1}));
  request.clean_living = true;
  EXPECT_EQ(run(request), success);
  EXPECT_EQ(table.find("a"), nullptr);
}

TEST_F(ControllerDecisions, ABrokerIsAliveForItsOwnTimeoutAndKeepsItsHighestOffset) {
  beat(1, {.epoch = 1, .max_offset = 500});
  beat(1, {.epoch = 1, .max_offset = 100, .timeout_ms = 3000});
  now = now + Duration::s(3);
  ASSERT_NE(liveness.alive("c", "a", 1, now), nullptr);
  EXPECT_EQ(liveness.alive("c", "a", 1, now)->heartbeat.max_offset, 500);
  EXPECT_TRUE(liveness.expire(now).empty());
  EXPECT_EQ(liveness.expire(now + Duration::ns(1)).size(), 1u);
}

}  // namespace drydock::test::controller_decisions_test
