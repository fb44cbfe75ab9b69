// Commands on two hosts, under the faults of the network.
#include "tests/linux_traced/support.hpp"

namespace drydock::library_test {
namespace {

// The server runs on the host "h", and the client on "other". A fault begins after 1 s.
std::string conversation(const std::string& server, const std::string& client,
                         const std::string& fault = "") {
  const auto test = [&](Sim& sim) {
    sim.host("h");
    sim.host("other");
    sim.program("h", "p", command(subject(server + " idle")));
    sim.program("other", "q", command(subject("sleep=10 connect=h:7 " + client)));
    sim.run({.faults = Duration::s(100)});
    require(sim.elapsed() > Duration::s(100), "the run has ended early");
  };
  return said_in(replay(test, {1, fault.empty() ? "[]" : R"([{"when": "1s", )" + fault + "}]"}));
}

}  // namespace

TEST(CommandNetwork, AListenerOnLoopbackRefusesOtherHosts) {
  EXPECT_EQ(conversation("accept=h:7 receive=5", "send=5"), "0!sent 5 0!received 5 ");
  EXPECT_EQ(conversation("accept=localhost:7", ""), "0!Connection refused ");
  EXPECT_EQ(conversation("accept=other:7", ""),
            "0!Cannot assign requested address 0!Connection refused ");
}

// The send buffer has 4 MiB, and the window 3 MiB.
TEST(CommandNetwork, ASenderWaitsForASlowReader) {
  EXPECT_EQ(conversation("accept=h:7 sleep=5000 receive=3000000", "send=7000000 send=400000"),
            "0!sent 7000000 50!received 3000000 50!sent 400000 ");
}

// The retransmissions come 0.2, 0.6, 1.4 and 3 s after the send.
TEST(CommandNetwork, BytesArriveWithTheFirstRetransmissionAfterAPartition) {
  EXPECT_EQ(conversation("accept=h:7 receive=5", "sleep=2000 send=5 idle",
                         R"("do": "net.partition", "on": "h", "for": "3s")"),
            "20!sent 5 50!received 5 ");
}

TEST(CommandNetwork, AKillClosesAConnectionButAPowerLossIsSilent) {
  const std::string kill = R"("do": "process.kill", "on": "p", "for": "1s")";
  const std::string power = R"("do": "host.power-loss", "on": "h", "for": "1s")";
  EXPECT_EQ(conversation("accept=h:7", "receive=1", kill), "10!received 0 ");
  EXPECT_EQ(conversation("accept=h:7", "send=1 receive=1", kill),
            "0!sent 1 10!Connection reset by peer ");
  EXPECT_EQ(conversation("accept=h:7", "receive=1", power), "");
  EXPECT_EQ(conversation("accept=h:7", "sleep=9000 send=1 receive=1", power),
            "90!sent 1 90!Connection reset by peer ");
}

}  // namespace drydock::library_test
