// RaftNode on simulated hosts, each with a disk and a file system.
#include "engine/raft/raft_node.hpp"

#include <gtest/gtest.h>

#include "engine/raft/dledger_wire.hpp"
#include "engine/types/present.hpp"
#include "sim/fs/host_files.hpp"
#include "tests/support/file_world.hpp"
#include "tests/support/net_world.hpp"
#include "tests/support/raft_group.hpp"

namespace drydock::test::raft_node_test {

using Bodies = std::vector<std::string>;
constexpr std::uint16_t kRaftPort = 9878;

// One incarnation of a program that runs a node.
class Program : public RaftListener, public FrameServer::Handler {
 public:
  sim::SimProcess* process = nullptr;
  RaftNode* node = nullptr;  // It is null unless the node has started and still runs.
  std::optional<ErrorCode> start_error;
  Bodies applied;  // Empty bodies are left out.

  Task<void> run(Context& context, RaftNodeOptions options) {
    RaftNode own(context, std::move(options), *this, *this);
    Result<void> started = co_await own.start();
    if (!started) {
      start_error = started.error().code();
      co_return;
    }
    TaskScope tasks(context.scope);
    tasks_ = &tasks;
    node = &own;
    Result<void> asked = co_await context.terminate.wait();
    ENSURE(asked.has_value());
    co_await own.stop();
    co_await tasks.join();
    node = nullptr;
  }

  Asked<RaftIndex> append(std::string_view body, sim::Host& host) {
    auto asked = std::make_shared<Answer<RaftIndex>>();
    const Deadline deadline = host.clock().now() + Duration::s(5);
    tasks_->spawn(answer(node->append(SharedBytes::copy_of(body), deadline), asked, host.kernel()));
    return asked;
  }

 private:
  void apply(RaftIndex index, const SharedBytes& body) override {
    EXPECT_EQ(index, next_++);
    if (!body.empty()) applied.emplace_back(as_text(body.span()));
  }
  void role_changed(RaftRole, RaftTerm) override {}
  void handle(std::shared_ptr<ServerConnection> connection, RemotingCommand request,
              Semaphore::Permit) override {
    connection->respond(encode_answer(request.head, ResponseCode::system_busy));
  }

  RaftIndex next_ = 0;
  TaskScope* tasks_ = nullptr;
};

class Cluster {
 public:
  Cluster(std::size_t size, const Behaviour& behaviour, std::uint64_t seed = 1)
      : kernel({.seed = seed}), network(kernel, flat_network(Duration::us(100))) {
    options = {.group = "g", .directory = "/raft", .behaviour = behaviour};
    for (std::uint32_t i = 0; i < size; ++i) {
      const std::string id = "n" + std::to_string(i);
      options.peers.push_back({id, NetWorld::endpoint(i, kRaftPort)});
      disks_.emplace_back(kernel, DiskId(i),
                          sim::DiskOptions{.name = id, .capacity_bytes = 256 << 20});
      hosts.emplace_back(kernel, HostId(i),
                         sim::HostOptions{.name = id, .address = NetWorld::address(i)});
      network.add_host(hosts.back());
      files_.emplace_back(kernel, hosts.back(), disks_.back(), sim::FileSystemOptions());
    }
    current_.resize(size);
    for (std::size_t i = 0; i < size; ++i) start(i);
  }

  Program& at(std::size_t i) { return *current_[i]; }
  void run_for(Duration time) { kernel.run_until(kernel.now() + time.count_ns()); }
  bool run_until(const std::function<bool()>& done) {
    return kernel.run_while_not(done, kernel.now() + Duration::s(60).count_ns());
  }

  void start(std::size_t i) {
    Program& program = programs_.emplace_back();
    current_[i] = &program;
    sim::SimProcess& process = hosts[i].spawn("raft" + std::to_string(programs_.size()));
    program.process = &process;
    process.attach(network.attach(hosts[i], process), files_[i].attach(process));
    RaftNodeOptions own = options;
    own.self_id = "n" + std::to_string(i);
    process.start([&program, own](Context& context) { return program.run(context, own); });
  }
  void kill(std::size_t i) {
    at(i).node = nullptr;
    at(i).process->kill();
    run_for(Duration());
  }
  // All hosts lose power at this moment. They boot and start their nodes again.
  void power_cycle() {
    for (sim::Host& host : hosts) host.lose_power();
    run_for(Duration());
    for (sim::Host& host : hosts) host.restore_power();
    run_for(Duration::s(1));
    for (std::size_t i = 0; i < hosts.size(); ++i) start(i);
  }
  // Returns a process for the files of a host.
  FileActor& files_of(std::size_t i) {
    return file_actors_.emplace_back(files_[i], hosts[i],
                                     "f" + std::to_string(file_actors_.size()));
  }

  std::size_t await_leader() {
    const auto leads = [](Program* it) { return it->node != nullptr && it->node->is_leader(); };
    ENSURE(run_until([&] { return std::ranges::any_of(current_, leads); }));
    return static_cast<std::size_t>(std::ranges::find_if(current_, leads) - current_.begin());
  }
  // Returns at the moment at which the append returns.
  Result<RaftIndex> append_at(std::size_t i, std::string_view body) {
    const Asked<RaftIndex> asked = at(i).append(body, hosts[i]);
    ENSURE(run_until([&] { return asked->done(); }));
    return present(asked->result);
  }
  Result<RaftIndex> append(std::string_view body) { return append_at(await_leader(), body); }

  RaftNodeOptions options;
  sim::Kernel kernel;
  sim::SimNetwork network;

 private:
  // These outlive the hosts, whose processes use them.
  std::deque<Program> programs_;
  std::deque<sim::SimDisk> disks_;

 public:
  std::deque<sim::Host> hosts;

 private:
  std::deque<sim::HostFiles> files_;
  std::deque<FileActor> file_actors_;
  std::vector<Program*> current_;
};

TEST(RaftNode, GroupsOfOneThreeAndFiveApplyTheSameEntries) {
  for (const std::size_t size : {1U, 3U, 5U}) {
    for (const Behaviour& behaviour : {Behaviour(), hardened_raft()}) {
      Cluster cluster(size, behaviour);
      const std::size_t leader = cluster.await_leader();
      for (const char* body : {"a", "b", "c"}) {
        ASSERT_TRUE(cluster.append(body));
        EXPECT_EQ(cluster.at(leader).applied.back(), body);
      }
      cluster.run_for(Duration::s(3));
      for (std::size_t i = 0; i < size; ++i) {
        EXPECT_EQ(cluster.at(i).applied, (Bodies{"a", "b", "c"}));
        EXPECT_EQ(cluster.at(i).node->leader()->id, "n" + std::to_string(leader));
        EXPECT_EQ(cluster.at(i).node->refused_messages(), 0);
      }
      EXPECT_EQ(cluster.kernel.triggers().occurrences(EventName::raft_role_changed), size);
    }
  }
}

TEST(RaftSwitches, AnEntryThatWasNotSyncedIsLostOrNot) {
  for (const BehaviourValue value : {BehaviourValue::faithful, BehaviourValue::hardened}) {
    Behaviour behaviour;
    behaviour.set(BehaviourSwitch::raft_acks_before_sync, value);
    Cluster cluster(3, behaviour);
    ASSERT_TRUE(cluster.append("old"));
    cluster.run_for(Duration::s(60));
    ASSERT_TRUE(cluster.append("acknowledged"));
    cluster.power_cycle();
    ASSERT_TRUE(cluster.append("new"));
    const Bodies expected = value == BehaviourValue::faithful
                                ? Bodies{"old", "new"}
                                : Bodies{"old", "acknowledged", "new"};
    EXPECT_EQ(cluster.at(cluster.await_leader()).applied, expected);
  }
}

TEST(RaftNode, AHardenedGroupKeepsItsEntriesAndTermsThroughPowerLossesInMidWrite) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    Cluster cluster(3, hardened_raft(), seed);
    Bodies acknowledged;
    RaftTerm term = 0;
    for (int round = 0; round < 10; ++round) {
      acknowledged.push_back(std::string(5000, static_cast<char>('a' + round)));
      ASSERT_TRUE(cluster.append(acknowledged.back()));
      const std::size_t leader = cluster.await_leader();
      Bodies applied = cluster.at(leader).applied;
      std::erase(applied, std::string(9000, '?'));
      ASSERT_EQ(applied, acknowledged);
      ASSERT_GE(cluster.at(leader).node->term(), term);
      term = cluster.at(leader).node->term();
      cluster.at(leader).append(std::string(9000, '?'), cluster.hosts[leader]);
      cluster.run_for(Duration::us(round * round * 40));
      cluster.power_cycle();
    }
  }
}

TEST(RaftNode, ADeposedLeaderDropsItsUncommittedEntryFromItsFiles) {
  Cluster cluster(3, hardened_raft());
  ASSERT_TRUE(cluster.append("a"));
  const std::size_t old_leader = cluster.await_leader();
  const std::size_t others[] = {(old_leader + 1) % 3, (old_leader + 2) % 3};
  EXPECT_EQ(cluster.append_at(others[0], "b").error(), ErrorCode::read_only);
  for (const std::size_t i : others) cluster.kill(i);
  EXPECT_EQ(cluster.append("never committed").error(), ErrorCode::outcome_unknown);
  cluster.kill(old_leader);
  for (const std::size_t i : others) cluster.start(i);
  ASSERT_TRUE(cluster.append("c"));
  cluster.start(old_leader);
  cluster.run_for(Duration::s(20));
  EXPECT_EQ(cluster.at(old_leader).applied, (Bodies{"a", "c"}));
  for (const std::string folder : {"data", "index"}) {
    const auto read = [&](std::size_t i) {
      return cluster.files_of(i).read("/raft/dledger-n" + std::to_string(i) + "/" + folder +
                                      "/00000000000000000000");
    };
    EXPECT_GT(read(old_leader).size(), 64U);
    EXPECT_EQ(read(old_leader), read(others[0]));
  }
}

TEST(RaftNode, RecoveryDropsATornTail) {
  Cluster cluster(1, Behaviour());
  for (const char* body : {"a", "torn"}) ASSERT_TRUE(cluster.append(body));
  cluster.run_for(Duration::s(5));
  cluster.kill(0);
  const std::string data = "/raft/dledger-n0/data/00000000000000000000";
  ASSERT_TRUE(cluster.files_of(0).write(data, 49 + 48, "?"));
  cluster.start(0);
  EXPECT_EQ(cluster.append("b").value(), 1);
  EXPECT_EQ(cluster.at(0).applied, (Bodies{"a", "b"}));
  EXPECT_EQ(cluster.files_of(0).read(data).size(), 2U * 49);
}

TEST(RaftNode, ACleanShutdownSavesTheCommittedIndex) {
  Cluster cluster(3, Behaviour());
  ASSERT_TRUE(cluster.append("a"));
  const std::size_t leader = cluster.await_leader();
  for (const std::size_t i : {(leader + 1) % 3, (leader + 2) % 3}) cluster.kill(i);
  const Asked<RaftIndex> waiting = cluster.at(leader).append("b", cluster.hosts[leader]);
  cluster.run_for(Duration::ms(1));
  cluster.at(leader).process->context().terminate.set();
  cluster.run_for(Duration::s(1));
  ASSERT_EQ(cluster.at(leader).node, nullptr);
  EXPECT_EQ(present(waiting->result).error(), ErrorCode::outcome_unknown);
  cluster.start(leader);
  cluster.run_for(Duration::s(1));
  EXPECT_EQ(cluster.at(leader).applied, Bodies{"a"});
}

TEST(RaftNode, ADamagedTermFileOrListOfPeersPreventsTheStart) {
  Cluster cluster(1, hardened_raft());
  ASSERT_TRUE(cluster.append("a"));
  cluster.kill(0);
  ASSERT_TRUE(cluster.files_of(0).write("/raft/dledger-n0/currterm", 0, "????"));
  std::string lines;
  cluster.hosts[0].set_log_sink(
      [&](const std::string&, LogLevel, const std::string& line) { lines += line; });
  for (const char* expected : {"/raft/dledger-n0/currterm is damaged", "list the id \"n0\" once"}) {
    cluster.start(0);
    cluster.run_for(Duration::s(1));
    EXPECT_EQ(cluster.at(0).start_error, ErrorCode::invalid_argument);
    EXPECT_TRUE(lines.contains(expected)) << lines;
    cluster.options.peers.push_back(cluster.options.peers.front());
  }
}

TEST(RaftNode, ItsPortRefusesBadPeersAndServesOtherRequests) {
  Cluster cluster(3, Behaviour());
  ASSERT_TRUE(cluster.append("a"));
  Actor client(cluster.network, cluster.hosts[1], "client");
  cluster.run_for(Duration());
  client.connect(cluster.options.peers[0].endpoint);
  cluster.run_for(Duration::ms(10));
  const auto ask = [&](SharedBytes frame) {
    client.write(std::move(frame));
    const Pending<ByteChain> read = client.read();
    cluster.run_for(Duration::ms(10));
    FrameDecoder decoder;
    decoder.feed(read->result.value().value());
    RemotingCommand response;
    EXPECT_EQ(decoder.next(response), FrameDecoder::Step::command);
    return response;
  };
  const RaftMessage heartbeat{.peer = 0, .term = 9};
  for (const RaftNames& names :
       {RaftNames{"other", {"n0", "n1"}, 1}, RaftNames{"g", {"n0", "n7"}, 1}}) {
    const RemotingCommand response = ask(encode_dledger_message(names, heartbeat, 1));
    EXPECT_EQ(present(decode_dledger_response(heartbeat, as_text(response.body.span()))).code,
              RaftCode::unexpected_argument);
  }
  EXPECT_EQ(cluster.at(0).node->refused_messages(), 2);
  EXPECT_LT(cluster.at(0).node->term(), 9);
  const CommandHead other = request_head(RequestCode::broker_heartbeat, 2);
  EXPECT_TRUE(ask(encode_command(other, NoFields(), {}, {})).is(ResponseCode::system_busy));
}

}  // namespace drydock::test::raft_node_test
