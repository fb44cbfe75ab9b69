// The outages of broker groups under a client that does not report its attempts.
#include <gtest/gtest.h>

#include <string_view>

#include "reports/groups/groups.hpp"

namespace drydock::reports::hidden_attempts_test {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

// Each letter is a second with one send to a topic that has two queues in each group. The groups a
// and b acknowledge it, and a capital letter means after 4 s. An x fails, a dot is no send, and a
// bar is a fault that hits no broker.
std::vector<GroupReport> groups_after(std::string_view sends, std::uint64_t sharding_keys = 0) {
  History history;
  history.producers.push_back({.name = "p",
                               .timeout_ns = 3 * kSecond,
                               .hides_attempts = true,
                               .sharding_keys = sharding_keys});
  history.brokers.resize(2);
  history.brokers[1].group = 1;
  RunResult run;
  run.replicas.resize(2);
  std::int64_t now_ns = 0;
  for (const char letter : sends) {
    if (letter == '|') {
      FaultFact& fault = run.faults.emplace_back();
      fault.target = "proxy";
      fault.began_ns = now_ns;
      continue;
    }
    now_ns += kSecond;
    if (letter == '.') continue;
    const bool late = letter == 'A' || letter == 'B';
    SendRecord send{.key = history.sends.size() + 1,
                    .attempts = {},
                    .invoked_ns = now_ns,
                    .completed_ns = now_ns + (late ? 4 * kSecond : 0)};
    if (letter != 'x') {
      send.outcome = SendOutcome::acked;
      send.attempts.push_back({.queue_id = static_cast<std::int32_t>(send.key % 2),
                               .outcome = SendOutcome::acked,
                               .broker = letter == 'a' || letter == 'A' ? 0 : 1});
    }
    history.sends.push_back(send);
  }
  return measure_groups({"a", "b"}, history, run, now_ns + kSecond);
}

TEST(HiddenAttempts, QuickRetriesElsewhereAreAnOutage) {
  const auto groups = groups_after("aabbaabb|aaaaaaaaaabbaabb");
  EXPECT_EQ(groups[0].outage_ns, 0);
  EXPECT_EQ(groups[1].outage_ns, 10 * kSecond);
  EXPECT_TRUE(groups[1].resumed);
  EXPECT_FALSE(groups_after("aabbaabb|aaaaaaaaaa")[1].resumed);
}

TEST(HiddenAttempts, ALateAnswerIsNotTheOutageOfItsOwnGroup) {
  const auto groups = groups_after("aabbaabb|aaA...A...bbaabb");
  EXPECT_EQ(groups[0].outage_ns, 0);
  EXPECT_EQ(groups[1].outage_ns, 8 * kSecond);
}

TEST(HiddenAttempts, ADeadProxyStopsEveryGroup) {
  const auto groups = groups_after("aabbaabb|xxxxxxxxaabb");
  EXPECT_EQ(groups[0].outage_ns, 8 * kSecond);
  EXPECT_EQ(groups[1].outage_ns, 10 * kSecond);
}

TEST(HiddenAttempts, AnIdleOrLateProducerShowsNoOutage) {
  for (const std::string_view sends : {"aabbaabb|aa..........bbaa..........", "|aabbaabbaa"}) {
    for (const GroupReport& group : groups_after(sends)) {
      EXPECT_EQ(group.outage_ns, 0) << sends;
      EXPECT_TRUE(group.resumed) << sends;
    }
  }
}

TEST(HiddenAttempts, AGroupThatOnlyStandsInForKeysHasNoOutage) {
  const auto groups = groups_after("aaaa|bbbbbbaaaaaaaaaaaaaaaa", 2);
  EXPECT_EQ(groups[0].outage_ns, 6 * kSecond);
  EXPECT_EQ(groups[1].outage_ns, 0);
}

}  // namespace
}  // namespace drydock::reports::hidden_attempts_test
