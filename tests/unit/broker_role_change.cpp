// Running brokers change their roles, as seen by clients, name servers and the files.
#include <gtest/gtest.h>

#include "engine/broker/deferred/transactions.hpp"
#include "engine/broker/role_control.hpp"
#include "engine/store/mapped_file_queue.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/big_endian.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "engine/wire/pull_message.hpp"
#include "engine/wire/send_message.hpp"
#include "tests/support/raw_client.hpp"
#include "tests/support/route_world.hpp"

namespace drydock::test::role_change_test {
namespace {

using enum BrokerRole;
using Outcome = std::shared_ptr<std::optional<Result<PhysicalOffset>>>;
using Bodies = std::vector<std::string>;

constexpr std::string_view kAfter30Seconds = "DELAY\0014\002";

struct Node {
  std::size_t host = 0;
  MemoryFiles files;
  std::shared_ptr<RoleControl> roles = std::make_shared<RoleControl>();
  sim::SimProcess* process = nullptr;

  Endpoint address() const { return BrokerWorld::endpoint(host, BrokerWorld::kBrokerPort); }
  Endpoint ha_address() const { return BrokerWorld::endpoint(host, BrokerWorld::kBrokerPort + 1); }
  MemoryFiles::Node& first_log_file() {
    return files.at("/store/commitlog/" + queue_file_name(PhysicalOffset()));
  }
  std::vector<Bytes> log_files() const {
    std::vector<Bytes> used;
    for (const auto& [path, node] : files.nodes) {
      if (path.starts_with("/store/commitlog/") && node->cached != Bytes(node->cached.size())) {
        used.push_back(node->cached);
      }
    }
    return used;
  }
};

// Broker a starts as the master and broker b as its slave. Clients are on host 0.
class RoleChange : public ::testing::Test {
 protected:
  RoleChange() {
    configuration.name_servers = {RouteWorld::name_server(0)};
    configuration.store.mapped_file_size_commit_log = 8 * 1024;
    configuration.slave_read_enable = true;
    configuration.ha.in_sync_replicas = 2;
    world.start_name_server(0);
    world.host(4).clock().set_wall_offset(1'700'000'000'000'000'000);
  }

  void start(Node& node, BrokerRole role) {
    BrokerConfiguration copy = configuration;
    copy.ha.role = role;
    copy.broker_id = 1;
    sim::Host& host = world.host(node.host);
    node.files.clock = &host.clock();
    node.process = &host.spawn("broker" + std::to_string(++started_));
    node.process->attach(world.network.attach(host, *node.process), node.files.attach());
    BrokerWatch watch;
    watch.roles = node.roles;
    node.process->start(
        [copy, watch](Context& context) { return run_broker(context, copy, watch); });
    world.run_for(Duration::ms(100));
  }
  void start_both(BrokerRole master_role) {
    start(a, master_role);
    start(b, slave);
    world.run_for(Duration::s(12));
    ASSERT_GT(world.count(EventName::ha_slave_acknowledged), 0u);
  }

  static Outcome request(Node& node, const RoleRequest& change) {
    auto outcome = std::make_shared<Outcome::element_type>();
    node.roles->request(change, [outcome](Result<PhysicalOffset> result) { *outcome = result; });
    return outcome;
  }
  Result<PhysicalOffset> await(const Outcome& outcome) {
    for (int ms = 0; ms < 10'000 && !*outcome; ++ms) world.run_for(Duration::ms(1));
    return present(*outcome);
  }
  std::optional<ErrorCode> refusal(Node& node, const RoleRequest& change) {
    const Result<PhysicalOffset> result = await(request(node, change));
    return result ? std::nullopt : std::optional(result.error().code());
  }
  // Demotes `from`, promotes `to`, and waits until `from` has connected to it.
  void swap(Node& from, Node& to, BrokerRole role, std::uint32_t epoch) {
    const auto demoted = await(request(from, {slave, Epoch(epoch), 1, to.ha_address()}));
    const auto promoted = await(request(to, {role, Epoch(epoch)}));
    ASSERT_TRUE(demoted.has_value());
    ASSERT_TRUE(promoted.has_value());
    EXPECT_EQ(*demoted, *promoted);
    world.run_for(Duration::s(12));
  }

  static SharedBytes send_frame(std::string_view body, std::string_view properties = "",
                                std::string_view topic = "orders") {
    SendMessageHeader header;
    header.producer_group = "P";
    header.topic = topic;
    header.properties = properties;
    header.born_timestamp_ms = 1'700'000'000'000;
    return encode_command(request_head(RequestCode::send_message_v2, 1), header, {},
                          as_byte_span(body));
  }
  static ResponseCode only_code(const std::vector<RemotingCommand>& responses) {
    return static_cast<ResponseCode>(responses.size() == 1 ? responses[0].head.code : -1);
  }
  ResponseCode send(const Node& node, SharedBytes frame) {
    return only_code(RawClient(world, node.address()).ask(std::move(frame)));
  }
  // Pulls queue 0 to its end, and checks that the records are numbered without gaps or repeats.
  Bodies bodies(const Node& node, std::string_view topic = "orders") {
    RawClient client(world, node.address());
    Bodies all;
    for (std::int64_t before = -1; before < std::ssize(all);) {
      before = std::ssize(all);
      PullMessageHeader header;
      header.consumer_group = "reader";
      header.topic = topic;
      header.queue_offset = before;
      header.sys_flag = pull_flag::kSubscription;
      const auto responses =
          client.ask(encode_command(request_head(RequestCode::pull_message, 1), header, {}, {}));
      for_each_record(responses.at(0).body.span(), [&](auto, const RecordView& view) {
        EXPECT_EQ(view.queue_offset, std::ssize(all));
        all.emplace_back(as_text(view.body));
      });
    }
    return all;
  }
  // Returns the name server's addresses of the group, by brokerId.
  std::map<std::int64_t, std::string> route() {
    const auto addresses = present(RouteAsker(world, RouteWorld::name_server(0)).route("TBW102"))
                               .brokers.at(0)
                               .addresses;
    return {addresses.begin(), addresses.end()};
  }
  // Starts `count` sends, one every millisecond, and does not wait for their answers.
  void send_many(Client& client, int count) {
    for (int i = 0; i < count; ++i) {
      OutgoingMessage message = outgoing(sends.size());
      message.queue_id = 0;
      world.run_for(Duration::ms(1));
      sends.push_back(client.send(std::move(message)));
    }
  }
  std::int64_t sends_with(SendStatus status) const {
    return std::ranges::count(sends, std::optional(status), &Send::status);
  }
  // Expects exactly the acknowledged sends in the queue, each at the offset that its sender got.
  void expect_all_acked_on(const Node& node) {
    const Bodies stored = bodies(node);
    EXPECT_EQ(std::ssize(stored), sends_with(SendStatus::acked));
    for (std::size_t key = 0; key < sends.size(); ++key) {
      if (sends[key]->status() != SendStatus::acked) continue;
      const auto offset =
          static_cast<std::size_t>(present(present(sends[key]->outcome).queue_offset).value());
      EXPECT_EQ(stored.at(offset), "body of " + std::to_string(key));
    }
  }
  // Leaves b with one whole record and the beginning of a second one, and kills a.
  void leave_half_a_record_on_b() {
    configuration.ha.transfer_batch_size = 500;
    start_both(async_master);
    ASSERT_EQ(send(a, send_frame("first")), ResponseCode::success);
    RawClient client(world, a.address());
    b.files.block_stores = true;
    b.files.store_time = Duration::ms(400);
    ASSERT_EQ(only_code(client.ask(send_frame(std::string(5'000, 'x')))), ResponseCode::success);
    ASSERT_GE(std::ranges::count(b.first_log_file().cached, std::byte{'x'}), 500);
    a.process->kill();
  }

  Node a{.host = 1};
  Node b{.host = 4};
  Node c{.host = 5};
  RouteWorld world;
  BrokerConfiguration configuration = small_broker();
  std::vector<PendingSend> sends;

 private:
  int started_ = 0;
};

class RoleSwap : public RoleChange,
                 public ::testing::WithParamInterface<std::tuple<BrokerRole, FlushDiskType>> {};
INSTANTIATE_TEST_SUITE_P(Modes, RoleSwap,
                         ::testing::Combine(::testing::Values(async_master, sync_master),
                                            ::testing::Values(FlushDiskType::async_flush,
                                                              FlushDiskType::sync_flush)));

TEST_P(RoleSwap, ASwapUnderLoadLosesNothingAndReversesReplication) {
  const BrokerRole role = std::get<0>(GetParam());
  configuration.store.flush_disk_type = std::get<1>(GetParam());
  start_both(role);
  Node* master = &a;
  Node* follower = &b;
  for (std::uint32_t epoch = 1; epoch <= 3; ++epoch) {
    Client old_client(world, {}, {}, master->address());
    send_many(old_client, 30);
    const std::int64_t failed_before = sends_with(SendStatus::failed);
    swap(*master, *follower, role, epoch);
    std::swap(master, follower);
    // The sends that were on the wire at the demotion are refused; none is left in doubt.
    EXPECT_GT(sends_with(SendStatus::failed), failed_before);
    EXPECT_EQ(sends_with(SendStatus::unknown), 0);
    EXPECT_EQ(send(*follower, send_frame("refused")), ResponseCode::system_busy);

    const std::int64_t acked_before = sends_with(SendStatus::acked);
    Client new_client(world, {}, {}, master->address());
    send_many(new_client, 30);
    world.run_for(Duration::s(1));
    EXPECT_EQ(sends_with(SendStatus::acked), acked_before + 30);
    expect_all_acked_on(*master);
    EXPECT_GT(master->log_files().size(), 1u);
    EXPECT_TRUE(master->log_files() == follower->log_files());
    EXPECT_EQ(route(), (std::map<std::int64_t, std::string>{{0, to_text(master->address())},
                                                            {1, to_text(follower->address())}}));
    old_client.process().kill();
    new_client.process().kill();
  }
  // What the promoted broker wrote survives its own recovery.
  master->process->kill();
  world.run_for(Duration::s(1));
  start(*master, role);
  expect_all_acked_on(*master);
}

TEST_F(RoleChange, ASendWithoutACopyIsNotAcknowledgedAtADemotion) {
  start_both(sync_master);
  RawClient client(world, a.address());
  world.cut(a.host, b.host);
  ASSERT_TRUE(client.ask(send_frame("first")).empty());
  // The second append is still running when the demotion begins.
  a.files.block_stores = true;
  a.files.store_time = Duration::ms(50);
  client.send(send_frame("second"));
  world.run_for(Duration::ms(10));
  const Outcome demoted = request(a, {slave, Epoch(1), 2});
  const auto responses = client.responses_within(Duration::s(4));
  ASSERT_EQ(responses.size(), 2u);
  for (const RemotingCommand& response : responses) {
    EXPECT_TRUE(response.is(ResponseCode::flush_slave_timeout));
  }
  EXPECT_TRUE(await(demoted).has_value());
  EXPECT_TRUE(std::ranges::any_of(world.log, [](const std::string& line) {
    return line.starts_with("no slave has confirmed the end of this log");
  }));
}

TEST_F(RoleChange, AWaitForMoreCopiesThanThereAreSlavesEndsAtTheDemotion) {
  configuration.ha.in_sync_replicas = 3;
  start_both(sync_master);
  RawClient client(world, a.address());
  ASSERT_TRUE(client.ask(send_frame("first")).empty());
  request(a, {slave, Epoch(1), 2});
  EXPECT_EQ(only_code(client.responses_within(Duration::ms(10))),
            ResponseCode::flush_slave_timeout);
}

TEST_F(RoleChange, APromotionDropsHalfARecord) {
  leave_half_a_record_on_b();
  ASSERT_EQ(refusal(b, {async_master, Epoch(1)}), std::nullopt);
  b.files.block_stores = false;
  EXPECT_EQ(std::ranges::count(b.first_log_file().cached, std::byte{'x'}), 0);
  ASSERT_EQ(send(b, send_frame("second")), ResponseCode::success);
  b.process->kill();
  b.files.lose_power();
  world.run_for(Duration::s(1));
  start(b, async_master);
  ASSERT_EQ(send(b, send_frame("third")), ResponseCode::success);
  EXPECT_EQ(bodies(b), (Bodies{"first", "second", "third"}));
}

TEST_F(RoleChange, AFlushOfTheDroppedBytesDoesNotCoverTheirReplacement) {
  configuration.store.flush_disk_type = FlushDiskType::async_flush;
  configuration.store.flush_commit_log_least_pages = 0;
  configuration.store.flush_interval_commit_log = Duration::ms(10);
  leave_half_a_record_on_b();
  b.files.sync_time = Duration::s(3);
  world.run_for(Duration::ms(500));
  ASSERT_EQ(refusal(b, {async_master, Epoch(1)}), std::nullopt);
  b.files.block_stores = false;
  world.run_for(Duration::s(10));
  ASSERT_EQ(send(b, send_frame("second")), ResponseCode::success);
  world.run_for(Duration::s(10));
  EXPECT_TRUE(b.first_log_file().durable == b.first_log_file().cached);
}

TEST_F(RoleChange, OnlyTheCurrentMasterDeliversDelayedMessagesAndChecksTransactions) {
  start_both(sync_master);
  ASSERT_EQ(send(a, send_frame("late", kAfter30Seconds)), ResponseCode::success);
  ASSERT_EQ(send(a, send_frame("half", "TRAN_MSG\x01true\x02PGROUP\x01P\x02")),
            ResponseCode::success);
  swap(a, b, sync_master, 1);
  ASSERT_EQ(send(b, send_frame("first")), ResponseCode::success);
  world.run_for(configuration.transaction_check_interval);
  EXPECT_EQ(bodies(b), (Bodies{"first", "late"}));
  EXPECT_EQ(bodies(b, kHalfTopic), (Bodies{"half", "half"}));  // A check stores it again.
  EXPECT_TRUE(a.log_files() == b.log_files());

  // Once a has copied the delay offsets, it resumes its own services without repeating a delivery.
  world.run_for(Duration::s(100));
  ASSERT_EQ(send(b, send_frame("later", kAfter30Seconds)), ResponseCode::success);
  swap(b, a, sync_master, 2);
  const std::size_t checks = bodies(a, kHalfTopic).size();
  world.run_for(configuration.transaction_check_interval * 2);
  EXPECT_EQ(bodies(a), (Bodies{"first", "late", "later"}));
  EXPECT_GT(bodies(a, kHalfTopic).size(), checks);
  EXPECT_TRUE(a.log_files() == b.log_files());
}

TEST_F(RoleChange, ADemotedBrokerFindsItsMasterThroughTheNameServersAndCopiesItsTopics) {
  start_both(async_master);
  ASSERT_EQ(refusal(a, {slave, Epoch(1), 1}), std::nullopt);
  ASSERT_EQ(refusal(b, {async_master, Epoch(1)}), std::nullopt);
  ASSERT_EQ(send(b, send_frame("first", "", "fresh")), ResponseCode::success);
  world.run_for(Duration::s(70));
  EXPECT_EQ(world.count(EventName::slave_metadata_pulled), 1u);  // Broker b no longer asks.
  EXPECT_EQ(bodies(a, "fresh"), Bodies{"first"});
}

TEST_F(RoleChange, ASlaveCanBeSentToAnotherMasterUnderAnotherId) {
  start_both(async_master);
  start(c, slave);
  ASSERT_EQ(refusal(b, {async_master, Epoch(1)}), std::nullopt);
  ASSERT_EQ(refusal(c, {slave, Epoch(1), 7, b.ha_address()}), std::nullopt);
  ASSERT_EQ(send(b, send_frame("first")), ResponseCode::success);
  // Broker a still believes that it is the master, and registers again in this time.
  world.run_for(Duration::s(35));
  EXPECT_TRUE(c.log_files() == b.log_files());
  EXPECT_EQ(route(), (std::map<std::int64_t, std::string>{{0, to_text(b.address())},
                                                          {7, to_text(c.address())}}));
}

TEST_F(RoleChange, AStaleEpochIsRefusedAlsoAfterARestart) {
  start(a, async_master);
  EXPECT_EQ(refusal(a, {slave, Epoch(0), 1}), ErrorCode::invalid_argument);
  // Requests are served in order, so the second one is stale by the time that its turn comes.
  const Outcome newer = request(a, {async_master, Epoch(5)});
  const Outcome older = request(a, {slave, Epoch(4), 1});
  EXPECT_TRUE(await(newer).has_value());
  EXPECT_EQ(await(older).error().code(), ErrorCode::invalid_argument);
  EXPECT_EQ(world.log.back(), "cannot change to SLAVE at epoch 4: the epoch must be above 5");
  a.process->kill();
  world.run_for(Duration::s(1));
  EXPECT_EQ(refusal(a, {slave, Epoch(6), 1}), ErrorCode::not_found);
  start(a, async_master);
  EXPECT_EQ(refusal(a, {slave, Epoch(5), 1}), ErrorCode::invalid_argument);
  EXPECT_EQ(send(a, send_frame("first")), ResponseCode::success);
}

TEST_F(RoleChange, AMasterRefusesABadIdAndStaysMasterWhenAnAppendHangs) {
  start(a, async_master);
  EXPECT_EQ(refusal(a, {slave, Epoch(1), 0}), ErrorCode::invalid_argument);
  ASSERT_EQ(send(a, send_frame("first")), ResponseCode::success);
  a.files.block_stores = true;
  a.files.store_time = Duration::s(7);
  send(a, send_frame("slow"));
  a.files.block_stores = false;
  EXPECT_EQ(refusal(a, {slave, Epoch(1), 1}), ErrorCode::timed_out);
  world.run_for(Duration::s(2));
  EXPECT_EQ(send(a, send_frame("third")), ResponseCode::success);
  EXPECT_EQ(refusal(a, {slave, Epoch(1), 1}), std::nullopt);  // A refusal uses up no epoch.
}

TEST_F(RoleChange, TheTransientPoolPreventsAChange) {
  configuration.store.transient_store_pool_enable = true;
  start_both(async_master);
  EXPECT_EQ(refusal(a, {slave, Epoch(1), 2}), ErrorCode::not_supported);
  EXPECT_EQ(refusal(b, {async_master, Epoch(1)}), ErrorCode::not_supported);
  EXPECT_EQ(send(a, send_frame("first")), ResponseCode::success);
}

TEST_F(RoleChange, ASlaveWhoseHaPortIsTakenKeepsFollowing) {
  start_both(async_master);
  ASSERT_TRUE(world.actor(b.host).listen(b.ha_address().port).has_value());
  EXPECT_EQ(refusal(b, {async_master, Epoch(1)}), ErrorCode::busy);
  EXPECT_EQ(send(b, send_frame("refused")), ResponseCode::system_busy);
  ASSERT_EQ(send(a, send_frame("first")), ResponseCode::success);
  world.run_for(Duration::s(12));
  EXPECT_TRUE(a.log_files() == b.log_files());
}

// Dropping everything after the damage would lose the second message.
TEST_F(RoleChange, ASlaveWithADamagedLogIsNotPromoted) {
  start_both(async_master);
  ASSERT_EQ(send(a, send_frame("first")), ResponseCode::success);
  RawClient client(world, a.address());
  b.files.sync_time = Duration::s(3);  // With SYNC_FLUSH, dispatch waits for the flush.
  ASSERT_EQ(only_code(client.ask(send_frame(std::string(5'000, 'x')))), ResponseCode::success);
  ASSERT_EQ(only_code(client.ask(send_frame(std::string(5'000, 'y')))), ResponseCode::success);
  Bytes& log = b.first_log_file().cached;
  const auto first_bytes = read_big_endian<std::int32_t>(log.data());
  log.at(static_cast<std::size_t>(first_bytes) + 4) ^= std::byte{1};  // The next magic number.
  b.files.sync_time = Duration();
  world.run_for(Duration::s(5));
  EXPECT_EQ(refusal(b, {async_master, Epoch(1)}), ErrorCode::io_error);
  EXPECT_EQ(send(b, send_frame("refused")), ResponseCode::system_busy);
}

TEST_F(RoleChange, AShutdownCancelsQueuedChangesAndAKillEndsThemSilently) {
  start_both(async_master);
  ASSERT_EQ(send(a, send_frame("first")), ResponseCode::success);
  world.cut(a.host, b.host);
  ASSERT_EQ(send(a, send_frame("second")), ResponseCode::success);
  const Outcome running = request(a, {slave, Epoch(1), 2});  // It waits for the slave.
  const Outcome queued = request(a, {async_master, Epoch(2)});
  world.run_for(Duration::s(1));
  ASSERT_FALSE(running->has_value());
  a.process->terminate();
  world.run_for(Duration::s(10));
  EXPECT_TRUE(running->has_value());
  EXPECT_EQ(await(queued).error().code(), ErrorCode::cancelled);
  EXPECT_FALSE(a.files.exists("/store/abort"));

  b.files.sync_time = Duration::s(1);
  b.files.write_time = Duration::s(1);
  const Outcome killed = request(b, {async_master, Epoch(1)});
  world.run_for(Duration::ms(10));
  b.process->kill();
  world.run_for(Duration::s(10));
  EXPECT_FALSE(killed->has_value());
  EXPECT_EQ(refusal(b, {async_master, Epoch(2)}), ErrorCode::not_found);
}

}  // namespace
}  // namespace drydock::test::role_change_test
