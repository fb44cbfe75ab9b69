// A server with large answers and with large requests, over the simulated network.
#include "engine/wire/frame_server.hpp"

#include <gtest/gtest.h>

#include "tests/support/net_world.hpp"

namespace drydock::test {
namespace {

constexpr std::size_t kAnswerBytes = 256 * 1024;
constexpr int kRequests = 100;

class LargeAnswers : public FrameServer::Handler {
 public:
  void handle(std::shared_ptr<ServerConnection> connection, RemotingCommand request,
              Semaphore::Permit) override {
    ++handled;
    connection->respond(encode_command(response_head(request.head, ResponseCode::success),
                                       NoFields(), {}, body_.span()));
  }
  int handled = 0;

 private:
  SharedBytes body_ = SharedBytes::zeros(kAnswerBytes);
};

Task<void> serve(Context& context, LargeAnswers& handler) {
  FrameServer server(context, handler);
  Result<void> listening = server.listen(NetWorld::kPort);
  ENSURE(listening.has_value());
  Result<void> told = co_await context.terminate.wait();
  if (!told) co_return;
  co_await server.stop();
}

SharedBytes requests() {
  const SharedBytes one =
      encode_command(request_head(RequestCode::get_all_topic_config, 1), NoFields(), {}, {});
  SharedBytes all = SharedBytes::allocate(one.size() * kRequests);
  BigEndianWriter writer(all.writable());
  for (int i = 0; i < kRequests; ++i) writer.bytes(one.span());
  return all;
}

// All requests arrive in one segment. What the network holds is beyond the server's reach.
TEST(WireFrameServer, RequestsWaitWhileTheClientTakesNoAnswers) {
  NetWorld world;
  LargeAnswers handler;
  sim::SimProcess& process = world.host(1).spawn("server");
  process.attach(world.network.attach(world.host(1), process), std::make_unique<NoFiles>());
  process.start([&](Context& context) { return serve(context, handler); });
  Actor& client = world.actor(0);
  const Pending<std::size_t> connected = client.connect(NetWorld::endpoint(1));
  world.run_for(Duration::s(1));
  ASSERT_TRUE(connected->ok());
  client.write(requests());
  world.run_for(Duration::s(1));
  EXPECT_GE(handler.handled, 5);  // 1 MiB
  EXPECT_LT(handler.handled, kRequests / 2);

  std::size_t received = 0;
  for (;;) {
    const Pending<ByteChain> read = client.read();
    world.run_for(Duration::s(1));
    if (!read->ok()) break;
    received += (*read->result)->size();
  }
  EXPECT_EQ(handler.handled, kRequests);
  EXPECT_GT(received, kRequests * kAnswerBytes);
}

constexpr std::size_t kMebibyte = std::size_t{1} << 20;

class LimitedNetwork : public NoNetwork {
 public:
  LimitedNetwork(Network& network, std::size_t limit) : network_(network), limit_(limit) {}
  Result<std::unique_ptr<Listener>> listen(std::uint16_t port) override {
    return network_.listen(port);
  }
  std::size_t unfinished_bytes_max() const override { return limit_; }

 private:
  Network& network_;
  std::size_t limit_;
};

Task<void> serve_within(Context& c, std::size_t limit, LargeAnswers& handler) {
  LimitedNetwork network(c.network, limit);
  Context limited{c.scope,   c.clock,   c.random, network,    c.files,
                  c.workers, c.compute, c.chaos,  c.observer, c.terminate};
  co_await serve(limited, handler);
}

// The server has 8 MiB for unfinished frames. Each request has a body of 1 MiB.
class WireUnfinishedFrames : public testing::Test {
 protected:
  WireUnfinishedFrames() {
    world.host(1).set_log_sink(
        [this](const std::string&, LogLevel, const std::string&) { ++warnings; });
    server.attach(world.network.attach(world.host(1), server), std::make_unique<NoFiles>());
    server.start(
        [this](Context& context) { return serve_within(context, 8 * kMebibyte, handler); });
    world.run_for(Duration::ms(10));
  }

  // Opens `count` connections, and then sends the first `bytes` bytes of a request on each.
  void send(std::size_t count, std::size_t bytes) {
    for (std::size_t i = 0; i < count; ++i) client.connect(NetWorld::endpoint(1));
    world.run_for(Duration::ms(10));
    for (std::size_t i = 0; i < count; ++i) client.write(request.slice(0, bytes), connections++);
    world.run_for(Duration::ms(500));
  }

  std::vector<std::size_t> closed_connections() {
    std::vector<Pending<ByteChain>> reads;
    reads.reserve(connections);
    for (std::size_t i = 0; i < connections; ++i) {
      reads.push_back(client.read(i, 1, client.in(Duration::ms(1))));
    }
    world.run_for(Duration::ms(2));
    std::vector<std::size_t> closed;
    for (std::size_t i = 0; i < connections; ++i) {
      if (reads[i]->error() == ErrorCode::connection_reset) closed.push_back(i);
    }
    return closed;
  }

  const SharedBytes request = encode_command(request_head(RequestCode::get_all_topic_config, 1),
                                             NoFields(), {}, SharedBytes::zeros(kMebibyte).span());
  int warnings = 0;
  std::size_t connections = 0;
  LargeAnswers handler;
  NetWorld world;
  Actor& client = world.actor(0);
  sim::SimProcess& server = world.host(1).spawn("server");
};

TEST_F(WireUnfinishedFrames, ABurstOfFourTimesTheLimitIsServedInTurn) {
  send(32, request.size());
  EXPECT_EQ(handler.handled, 32);
  EXPECT_EQ(warnings, 0);
}

TEST_F(WireUnfinishedFrames, SlowClientsKeepTheirConnectionsBelowHalfOfTheLimit) {
  send(2, kMebibyte);
  world.run_for(Duration::s(60));
  send(1, request.size());
  for (const std::size_t i : {0U, 1U})
    client.write(request.slice(kMebibyte, request.size() - kMebibyte), i);
  world.run_for(Duration::s(1));
  EXPECT_EQ(handler.handled, 3);
}

TEST_F(WireUnfinishedFrames, StalledClientsDelayOnlyLargeRequestsAndOnlyForTwoSeconds) {
  send(5, kMebibyte);
  send(1, request.size());
  client.connect(NetWorld::endpoint(1));
  world.run_for(Duration::ms(10));
  const SharedBytes small = requests().slice(0, requests().size() / kRequests);
  client.write(small.slice(0, 10), 6);
  world.run_for(Duration::ms(10));
  client.write(small.slice(10, small.size() - 10), 6);
  world.run_for(Duration::ms(10));
  EXPECT_EQ(handler.handled, 1);
  world.run_for(Duration::ms(1600));
  EXPECT_EQ(handler.handled, 2);
  EXPECT_TRUE(closed_connections().empty());
}

TEST_F(WireUnfinishedFrames, StaleFramesMakeRoomAtOnceAndTheOldestGoesFirst) {
  for (int i = 0; i < 3; ++i) send(1, kMebibyte);
  send(1, kMebibyte / 2);
  world.run_for(Duration::s(3));
  send(1, request.size());
  EXPECT_EQ(handler.handled, 1);
  EXPECT_EQ(closed_connections(), std::vector<std::size_t>{0});
}

TEST_F(WireUnfinishedFrames, SmallFramesCountTooAndOneWarningCoversManyConnections) {
  send(100, kMebibyte / 20);
  send(100, kMebibyte / 20);
  const std::size_t open = connections - closed_connections().size();
  EXPECT_LE(open, 8U * 20);
  EXPECT_GE(open, 7U * 20);
  EXPECT_EQ(warnings, 1);
}

TEST_F(WireUnfinishedFrames, TheServerStopsWhileFramesWait) {
  send(10, kMebibyte);
  server.terminate();
  world.run_for(Duration::ms(10));
  EXPECT_FALSE(server.alive());
}

}  // namespace
}  // namespace drydock::test
