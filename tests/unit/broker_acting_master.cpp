// Slave-acting-master mode over the simulated network. Facts: BrokerController,
// BrokerPreOnlineService, CommitLog and RouteInfoManager of RocketMQ 5.3.3.
#include <gtest/gtest.h>

#include "engine/broker/tables/consumer_offsets.hpp"
#include "engine/broker/tables/delay_offsets.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/consumer_offset.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "engine/wire/register_broker.hpp"
#include "tests/support/raw_client.hpp"
#include "tests/support/route_world.hpp"

namespace drydock::test::broker_acting_master_test {
namespace {

using Addresses = std::map<std::int64_t, std::string>;

// The client's host is 0, the master's 1, the name server's 2, and those of the slaves 4 and 5.
class ActingGroup : public ::testing::Test {
 protected:
  ActingGroup() {
    world.configuration.name_servers = {RouteWorld::name_server(0)};
    world.configuration.ha.acting.enabled = true;
    world.configuration.ha.total_replicas = 2;
    world.start_name_server(0);
  }
  static Endpoint broker(std::size_t id) {
    return RouteWorld::endpoint(id == 0 ? 1 : 3 + id, RouteWorld::kBrokerPort);
  }
  sim::SimProcess& start_slave(std::size_t id) {
    BrokerConfiguration copy = world.configuration;
    copy.ha.role = BrokerRole::slave;
    copy.broker_id = static_cast<std::int64_t>(id);
    sim::Host& host = world.host(3 + id);
    MemoryFiles& files = slave_files.at(id - 1);
    files.clock = &host.clock();
    sim::SimProcess& process = host.spawn("slave");
    process.attach(world.network.attach(host, process), files.attach());
    process.start([copy](Context& context) { return run_broker(context, copy); });
    world.run_for(Duration::s(8));  // A slave tries to connect every 5 s.
    return process;
  }
  // Starts the master and one slave, and creates the topic. Returns the master.
  sim::SimProcess& start_group() {
    sim::SimProcess& master = world.start_broker();
    world.run_for(Duration::s(1));
    slave = &start_slave(1);
    EXPECT_EQ(send().status, SendStatus::acked);
    return master;
  }
  SendOutcome send(std::size_t id = 0) {
    clients.push_back(
        std::make_unique<Client>(world, ProducerOptions(), std::vector<Endpoint>(), broker(id)));
    return clients.back()->send_now(outgoing(clients.size()));
  }
  TopicRoute route(std::string_view topic = "orders") {
    return present(RouteAsker(world, RouteWorld::name_server(0)).route(topic));
  }
  Addresses members() { return route("rmq_sys_SYNC_BROKER_MEMBER_broker").brokers.at(0).addresses; }
  void commit(std::size_t id, std::int64_t offset) {
    const ConsumerOffsetHeader header{"G", {"orders", 0}, offset};
    const CommandHead head = request_head(RequestCode::update_consumer_offset, 1);
    ASSERT_EQ(RawClient(world, broker(id)).code_of(encode_command(head, header, {}, {})), 0);
  }
  std::optional<std::int64_t> masters_offset() {
    const CommandHead head = request_head(RequestCode::get_all_consumer_offset, 1);
    ConsumerOffsets offsets;
    EXPECT_TRUE(
        offsets.read(as_text(Asking(world)(encode_command(head, NoFields(), {}, {})).body.span())));
    return offsets.find({"G", "orders", 0});
  }
  void wait_for_two_copies() {
    world.configuration.ha.role = BrokerRole::sync_master;
    world.configuration.ha.in_sync_replicas = 2;
  }

  std::array<MemoryFiles, 2> slave_files;
  RouteWorld world;
  sim::SimProcess* slave = nullptr;
  std::vector<std::unique_ptr<Client>> clients;
};

TEST_F(ActingGroup, TheLowestSlaveReplacesASilentMasterInAReadOnlyRoute) {
  start_group();
  start_slave(2);
  world.run_for(Duration::s(60));
  EXPECT_EQ(world.count(EventName::route_broker_removed), 0u);
  world.host(1).lose_power();
  // The last heartbeat is at most 1 s old, the time-out is 10 s, and the scan runs every 5 s.
  world.run_for(Duration::ms(8'900));
  EXPECT_EQ(route().brokers.at(0).addresses.at(0), to_text(broker(0)));
  world.run_for(Duration::ms(6'200));
  EXPECT_EQ(route().brokers.at(0).addresses,
            (Addresses{{0, to_text(broker(1))}, {2, to_text(broker(2))}}));
  EXPECT_EQ(route().queues.at(0).permissions, permission::kRead);
  EXPECT_EQ(members(), (Addresses{{1, to_text(broker(1))}, {2, to_text(broker(2))}}));
  EXPECT_EQ(send(1).detail, SendDetail::service_not_available);
}

TEST_F(ActingGroup, AReturningMasterRegistersOnlyAfterItHasTheSlavesOffsets) {
  sim::SimProcess& master = start_group();
  world.run_for(Duration::s(60));  // The slave copies the topics.
  master.kill();
  commit(1, 1);
  world.start_broker();
  world.run_for(Duration::ms(500));
  EXPECT_FALSE(members().contains(0));
  world.run_for(Duration::s(7));
  EXPECT_EQ(route().brokers.at(0).addresses.at(0), to_text(broker(0)));
  EXPECT_EQ(route().queues.at(0).permissions, permission::kRead | permission::kWrite);
  EXPECT_EQ(masters_offset(), 1);
}

TEST_F(ActingGroup, WithOneTotalReplicaTheMasterRegistersAtOnceAndItsSlaveFollows) {
  world.configuration.ha.total_replicas = 1;
  sim::SimProcess& master = start_group();
  world.run_for(Duration::s(60));
  master.kill();
  commit(1, 1);
  const std::uint64_t connections = world.count(EventName::ha_slave_connected);
  world.start_broker();
  world.run_for(Duration::ms(1'200));
  EXPECT_TRUE(members().contains(0));
  EXPECT_EQ(world.count(EventName::ha_slave_connected), connections + 1);
  EXPECT_EQ(masters_offset(), std::nullopt);
}

TEST_F(ActingGroup, AMasterWaitsForADeadSlaveUntilTheNameServerRemovesIt) {
  start_group().kill();
  world.host(4).lose_power();
  world.run_for(Duration::ms(100));
  world.start_broker();
  world.run_for(Duration::s(8));
  EXPECT_FALSE(members().contains(0));
  world.run_for(Duration::s(12));
  EXPECT_EQ(members(), (Addresses{{0, to_text(broker(0))}}));
}

TEST_F(ActingGroup, AnIsolatedBrokerShutsDownCleanly) {
  world.configuration.name_servers = {RouteWorld::name_server(1)};  // Nobody listens there.
  sim::SimProcess& master = world.start_broker();
  world.run_for(Duration::s(5));
  master.context().terminate.set();
  world.run_for(Duration::s(30));
  EXPECT_EQ(master.end(), sim::ProcessEnd::exited);
}

TEST_F(ActingGroup, ASyncMasterWithoutItsSlaveStoresNothing) {
  wait_for_two_copies();
  start_group();
  slave->kill();
  world.run_for(Duration::ms(10));
  EXPECT_EQ(send().status, SendStatus::failed);
  EXPECT_EQ(world.stored_properties().size(), 1u);
}

TEST_F(ActingGroup, AutoInSyncReplicasWaitsOnlyForSlavesThatAreListed) {
  wait_for_two_copies();
  world.configuration.ha.acting.auto_in_sync_replicas = true;
  start_group();
  world.host(4).lose_power();
  EXPECT_EQ(send().status, SendStatus::unknown);
  EXPECT_EQ(send().status, SendStatus::acked);  // This is 20 s later.
}

TEST_F(ActingGroup, AnUnreadableMasterAddressIsRefused) {
  start_group();
  const CommandHead head = request_head(RequestCode::exchange_broker_ha_info, 1);
  const MasterHaInfo info{.ha_address = "10.0.0.1:99999"};
  EXPECT_EQ(RawClient(world, broker(1)).code_of(encode_command(head, info, {}, {})), 1);
}

TEST_F(ActingGroup, AOneWayVersionQueryCountsAsAHeartbeat) {
  start_group();
  world.host(1).lose_power();
  const std::string address = to_text(broker(0));
  const BrokerIdentity identity{"broker", address, "DefaultCluster", 0};
  CommandHead head = request_head(RequestCode::query_data_version, 1);
  head.flag = kFlagOneWay;
  RawClient client(world, RouteWorld::name_server(0));
  for (int i = 0; i < 20; ++i)
    EXPECT_TRUE(client.ask(encode_command(head, identity, {}, {})).empty());
  EXPECT_TRUE(members().contains(0));
}

TEST(ActingOffsets, ATableIsTakenBackUnlessItsVersionIsOlder) {
  const auto table = [](int counter, const std::string& offsets) {
    return R"({"dataVersion":{"counter":)" + std::to_string(counter) + R"(},"offsetTable":{)" +
           offsets + "}}";
  };
  ConsumerOffsets offsets;
  ASSERT_TRUE(offsets.read(table(3, R"("T@G":{0:50})")));
  offsets.follow_unless_older(table(2, R"("T@G":{0:90})"));
  EXPECT_EQ(offsets.find({"G", "T", 0}), 50);
  offsets.follow_unless_older(table(3, R"("T@G":{0:40})"));
  EXPECT_EQ(offsets.find({"G", "T", 0}), 40);

  DelayOffsets delays;
  ASSERT_TRUE(delays.read(table(3, "1:50")));
  delays.read_unless_older(table(2, "1:90"));
  EXPECT_EQ(delays.of(1), QueueOffset(50));
  delays.read_unless_older(table(3, "1:40"));
  EXPECT_EQ(delays.of(1), QueueOffset(40));
}

}  // namespace
}  // namespace drydock::test::broker_acting_master_test
