// Controllers on simulated hosts 0 to 4, with scripted brokers on the hosts after them.
#include <gtest/gtest.h>

#include <deque>

#include "engine/controller/controller_configuration.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/frame_server.hpp"
#include "engine/wire/request_connection.hpp"
#include "tests/controller/requests.hpp"
#include "tests/support/memory_files.hpp"
#include "tests/support/net_world.hpp"

namespace drydock::test::controller_quorum_test {

constexpr std::uint16_t kControllerPort = 9878;

// Sends a heartbeat to every controller each second, and keeps the last notification.
struct ScriptedBroker : FrameServer::Handler {
  void handle(std::shared_ptr<ServerConnection>, RemotingCommand command,
              Semaphore::Permit) override {
    ControllerRequest request;
    ENSURE(decode_controller_request(command, request).ok());
    notified = request.replicas;
  }
  Task<void> beat(Context& context, Endpoint controller) const {
    RequestConnection connection(context, controller, {});
    const ControllerRequest heartbeat = request_of(RequestCode::broker_heartbeat, id);
    for (;;) {
      const Deadline next = context.clock.now() + Duration::s(1);
      SharedBytes frame = encode_controller_request(heartbeat);
      [[maybe_unused]] const Result<void> sent = co_await connection.send_one_way(frame, next);
      const Result<void> slept = co_await sleep_until(next);
      if (!slept) co_return;
    }
  }
  Task<void> run(Context& context, std::vector<ControllerPeer> controllers) {
    FrameServer server(context, *this);
    ENSURE(server.listen(10'911).has_value());
    TaskScope beats(context.scope);
    for (const ControllerPeer& peer : controllers) beats.spawn(beat(context, peer.endpoint));
    co_await beats.join();
  }

  std::int64_t id = 0;
  sim::SimProcess* process = nullptr;
  ReplicaInfo notified;
};

Task<void> ask_once(Context& context, Endpoint controller, ControllerRequest request,
                    std::optional<ControllerResponse>& response) {
  RequestConnection connection(context, controller, {});
  const Deadline deadline = context.clock.now() + Duration::s(12);
  SharedBytes frame = encode_controller_request(request);
  const Result<RemotingCommand> answer = co_await connection.ask(std::move(frame), deadline);
  co_await connection.close();
  response.emplace().code = ResponseCode::service_not_available;
  if (answer) response = present(decode_controller_response(request.code, *answer));
}

// These outlive the processes of the world.
struct QuorumParts {
  std::deque<MemoryFiles> files{5};
  std::deque<ScriptedBroker> brokers{3};
};

// Broker 1 is the master, and brokers 1 and 2 are in the SyncStateSet.
class Quorum : public QuorumParts, public NetWorld {
 public:
  explicit Quorum(std::size_t size, ControllerConfiguration common = {})
      : configuration(std::move(common)), controllers(size), client_(actor(8)) {
    for (std::size_t i = 0; i < size; ++i) {
      configuration.peers.push_back({"n" + std::to_string(i), endpoint(i, kControllerPort)});
    }
    for (std::size_t i = 0; i < size; ++i) start_controller(i);
    run_for(Duration::s(10));
    for (const std::int64_t id : {1, 2}) {
      ask(request_of(RequestCode::controller_apply_broker_id, id));
      start_broker(id);
    }
    run_for(Duration::s(1));
    const ReplicaInfo first = ask(request_of(RequestCode::controller_elect_master, 1)).replicas;
    EXPECT_EQ(ask(alteration(first, {1, 2})).code, ResponseCode::success);
  }

  void start_controller(std::size_t index) {
    ControllerConfiguration own = configuration;
    own.self_id = own.peers[index].id;
    files[index].clock = &host(index).clock();
    controllers[index] = &spawn_on(index, files[index].attach());
    controllers[index]->start([own](Context& context) { return run_controller(context, own); });
  }
  void start_broker(std::int64_t id) {
    ScriptedBroker& broker = brokers[static_cast<std::size_t>(id)];
    broker.id = id;
    broker.process = &spawn_on(static_cast<std::size_t>(id) + 4, std::make_unique<NoFiles>());
    broker.process->start(
        [&broker, this](Context& context) { return broker.run(context, configuration.peers); });
  }

  ControllerResponse ask(std::size_t index, ControllerRequest request) {
    std::optional<ControllerResponse> response;
    client_.tasks().spawn(ask_once(client_.context(), endpoint(index, kControllerPort),
                                   std::move(request), response));
    while (!response) run_for(Duration::ms(5));
    return *response;
  }
  ControllerResponse ask(ControllerRequest request) { return ask(leader(), std::move(request)); }
  std::size_t leader() {
    for (std::size_t i = 0; i < controllers.size(); ++i) {
      if (ask(i, request_of(RequestCode::controller_get_metadata_info)).quorum.is_leader) return i;
    }
    ADD_FAILURE() << "there is no leader";
    return 0;
  }
  ReplicaInfo replicas() {
    return ask(request_of(RequestCode::controller_get_replica_info)).replicas;
  }
  std::uint64_t count(EventName name) { return kernel.triggers().occurrences(name); }

  ControllerConfiguration configuration;
  std::vector<sim::SimProcess*> controllers;

 private:
  sim::SimProcess& spawn_on(std::size_t index, std::unique_ptr<FileSystem> its_files) {
    sim::SimProcess& process = host(index).spawn("p" + std::to_string(processes_++));
    process.attach(network.attach(host(index), process), std::move(its_files));
    return process;
  }

  Actor& client_;
  int processes_ = 0;
};

TEST(ControllerQuorum, AClosedConnectionReplacesTheMasterAtOnce) {
  for (const std::size_t size : {1u, 3u, 5u}) {
    Quorum quorum(size);
    quorum.brokers[1].process->kill();
    quorum.run_for(Duration::ms(100));
    EXPECT_TRUE(quorum.brokers[2].notified == ReplicaInfo({2, address_of_broker(2), 2, {2}, 3}));
    EXPECT_EQ(quorum.count(EventName::controller_broker_inactive), size);
    EXPECT_EQ(quorum.count(EventName::controller_master_elected), 2u);
    EXPECT_EQ(quorum.count(EventName::peer_refused), 0u);
  }
}

// The last heartbeat is up to 1 s old and expires after 10 s. A scan comes within 5 s.
TEST(ControllerQuorum, ASilentMasterIsReplacedAfter9To15Seconds) {
  for (const bool bug : {false, true}) {
    ControllerConfiguration configuration;
    if (bug) configuration.bugs.plant(SeededBug::controller_never_scans);
    Quorum quorum(3, configuration);
    for (const std::size_t index : {0u, 1u, 2u}) quorum.cut(index, 5);
    quorum.run_for(Duration::ms(8'900));
    EXPECT_EQ(quorum.brokers[2].notified.master_id, 1);
    quorum.run_for(Duration::ms(6'200));
    EXPECT_EQ(quorum.brokers[2].notified.master_id, bug ? 1 : 2);
  }
}

TEST(ControllerQuorum, ThreeAttemptsWithoutACandidateRaiseTheEpochByThree) {
  Quorum quorum(3);
  quorum.brokers[2].process->kill();
  quorum.brokers[1].process->kill();
  quorum.run_for(Duration::s(30));
  EXPECT_TRUE(quorum.replicas() == ReplicaInfo({{}, "", 4, {1, 2}, 2}));
}

TEST(ControllerQuorum, ANewLeaderReplacesAMasterThatDiedWithTheOldLeader) {
  Quorum quorum(3);
  const std::size_t old_leader = quorum.leader();
  const ControllerRequest read = request_of(RequestCode::controller_get_replica_info);
  EXPECT_EQ(quorum.ask((old_leader + 1) % 3, read).code, ResponseCode::controller_not_leader);
  quorum.controllers[old_leader]->kill();
  quorum.brokers[1].process->kill();
  quorum.run_for(Duration::s(25));
  EXPECT_NE(quorum.leader(), old_leader);
  EXPECT_TRUE(quorum.brokers[2].notified == ReplicaInfo({2, address_of_broker(2), 2, {2}, 3}));
}

TEST(ControllerQuorum, TheStateSurvivesARestartOfEveryController) {
  Quorum quorum(3);
  const ReplicaInfo before = quorum.replicas();
  quorum.controllers[0]->kill();
  for (const std::size_t index : {1u, 2u}) quorum.controllers[index]->terminate();
  quorum.run_for(Duration::s(1));
  for (const std::size_t index : {0u, 1u, 2u}) {
    EXPECT_FALSE(quorum.controllers[index]->alive());
    quorum.start_controller(index);
  }
  quorum.run_for(Duration::s(20));
  EXPECT_TRUE(quorum.replicas() == before);
  EXPECT_EQ(quorum.count(EventName::controller_master_elected), 1u);
}

TEST(ControllerQuorum, ALeaderWithoutAMajorityConfirmsNoWriteAndAnswersStaleReadsOrNot) {
  for (const BehaviourValue value : {BehaviourValue::faithful, BehaviourValue::hardened}) {
    ControllerConfiguration configuration;
    configuration.behaviour.set(BehaviourSwitch::raft_acks_before_sync, value);
    Quorum quorum(3, configuration);
    const std::size_t leader = quorum.leader();
    const ReplicaInfo known = quorum.replicas();
    for (const std::size_t other : {leader + 1, leader + 2}) quorum.cut(leader, other % 3);
    EXPECT_NE(quorum.ask(leader, alteration(known, {1})).code, ResponseCode::success);
    const ControllerRequest read = request_of(RequestCode::controller_get_replica_info);
    EXPECT_EQ(quorum.ask(leader, read).code == ResponseCode::success,
              value == BehaviourValue::faithful);
  }
}

TEST(ControllerQuorum, ADuplicateIdentityIsRefusedAndCounted) {
  Quorum quorum(1);
  ControllerRequest twin = request_of(RequestCode::controller_register_broker, 1);
  twin.broker_address = "10.0.0.9:10911";
  EXPECT_EQ(quorum.ask(twin).code, ResponseCode::controller_broker_id_invalid);
  twin.broker_id = -5;
  EXPECT_EQ(quorum.ask(twin).code, ResponseCode::controller_invalid_request);
  EXPECT_EQ(quorum.count(EventName::peer_refused), 2u);
  EXPECT_EQ(quorum.replicas().master_address, address_of_broker(1));
}

TEST(ControllerQuorum, ASecondMasterIsRefusedAndCounted) {
  Quorum quorum(1);
  const ReplicaInfo before = quorum.replicas();
  ReplicaInfo claim = before;
  claim.master_id = 2;
  EXPECT_EQ(quorum.ask(alteration(claim, {2})).code, ResponseCode::controller_invalid_master);
  EXPECT_EQ(quorum.count(EventName::peer_refused), 1u);
  // A master of an earlier epoch has only not heard of the election yet.
  --claim.master_epoch;
  EXPECT_EQ(quorum.ask(alteration(claim, {2})).code, ResponseCode::controller_invalid_master);
  EXPECT_EQ(quorum.count(EventName::peer_refused), 1u);
  EXPECT_TRUE(quorum.replicas() == before);
}

}  // namespace drydock::test::controller_quorum_test
