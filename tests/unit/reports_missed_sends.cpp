// The outages of broker groups under a client that does not report its attempts.
#include <gtest/gtest.h>

#include <string_view>

#include "reports/groups/groups.hpp"

namespace drydock::reports::missed_sends_test {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

// Each letter is a second with one send to a topic that has two queues in each group. The groups a
// and b acknowledge it, and a capital letter means after 4 s. An x fails, a dot is no send, and a
// bar is a fault that hits no broker. With `other_producer`, b also serves another one each second.
std::vector<GroupReport> groups_after(std::string_view sends, std::uint64_t sharding_keys = 0,
                                      bool other_producer = false) {
  History history;
  history.producers.push_back({.name = "p",
                               .timeout_ns = 3 * kSecond,
                               .hides_attempts = true,
                               .sharding_keys = sharding_keys});
  if (other_producer) history.producers.push_back({.name = "q", .timeout_ns = 3 * kSecond});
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
    if (other_producer) {
      SendRecord served{.key = history.sends.size() + 1,
                        .attempts = {},
                        .invoked_ns = now_ns,
                        .completed_ns = now_ns};
      served.producer = 1;
      served.outcome = SendOutcome::acked;
      served.attempts.push_back({.outcome = SendOutcome::acked, .broker = 1});
      history.sends.push_back(served);
    }
    if (letter == '.') continue;
    const bool late = letter == 'A' || letter == 'B';
    SendRecord send{.key = history.sends.size() + 1,
                    .attempts = {},
                    .invoked_ns = now_ns,
                    .completed_ns = now_ns + (late ? 4 * kSecond : 0)};
    if (letter != 'x') {
      send.outcome = SendOutcome::acked;
      send.attempts.push_back({.queue_id = static_cast<std::int32_t>(now_ns / kSecond % 2),
                               .outcome = SendOutcome::acked,
                               .broker = letter == 'a' || letter == 'A' ? 0 : 1});
    }
    history.sends.push_back(send);
  }
  return measure_groups({"a", "b"}, history, run, now_ns + kSecond);
}

TEST(MissedSends, QuickRetriesElsewhereAreAnOutage) {
  const auto groups = groups_after("aabbaabb|aaaaaaaaaabbaabb");
  EXPECT_EQ(groups[0].outage_ns, 0);
  EXPECT_EQ(groups[1].outage_ns, 10 * kSecond);
  EXPECT_TRUE(groups[1].resumed);
  EXPECT_FALSE(groups_after("aabbaabb|aaaaaaaaaa")[1].resumed);
}

TEST(MissedSends, ALateAnswerIsNotTheOutageOfItsOwnGroup) {
  const auto groups = groups_after("aabbaabb|aaA...A...bbaabb");
  EXPECT_EQ(groups[0].outage_ns, 0);
  EXPECT_EQ(groups[1].outage_ns, 8 * kSecond);
}

TEST(MissedSends, ADeadProxyStopsEveryGroup) {
  const auto groups = groups_after("aabbaabb|xxxxxxxxaabb");
  EXPECT_EQ(groups[0].outage_ns, 8 * kSecond);
  EXPECT_EQ(groups[1].outage_ns, 10 * kSecond);
}

TEST(MissedSends, AnIdleOrLateProducerShowsNoOutage) {
  for (const std::string_view sends : {"aabbaabb|aa..........bbaa..........", "|aabbaabbaa"}) {
    for (const GroupReport& group : groups_after(sends)) {
      EXPECT_EQ(group.outage_ns, 0) << sends;
      EXPECT_TRUE(group.resumed) << sends;
    }
  }
}

TEST(MissedSends, AnOutageWithinTheUsualSilenceIsNotRuledOut) {
  const GroupReport rare = groups_after("bbaaaaaaaabbaaaaaaaabb|xxxxxxxxxxxxbbaaaaaaaabb")[1];
  EXPECT_EQ(rare.outage_ns, 0);
  EXPECT_EQ(rare.unnoticed_ns, 12 * kSecond);
  EXPECT_EQ(groups_after("aabbaabb|xxxxxxxxaabb")[1].unnoticed_ns, 0);
  EXPECT_EQ(groups_after("bbaaaaaaaabb|aaaaaaaabb")[1].unnoticed_ns, 0);
}

TEST(MissedSends, AGroupThatOnlyStandsInForKeysHasNoOutage) {
  const auto groups = groups_after("aaaa|bbbbbbaaaaaaaaaaaaaaaa", 2);
  EXPECT_EQ(groups[0].outage_ns, 6 * kSecond);
  EXPECT_EQ(groups[1].outage_ns, 0);
}

TEST(MissedSends, AnotherProducerDoesNotEndAnOutage) {
  const GroupReport healed = groups_after("aabbaabb|aaaaaaaaaabbaabb", 0, true)[1];
  EXPECT_EQ(healed.outage_ns, 10 * kSecond);
  EXPECT_EQ(healed.unserved_producers, 0);
  const GroupReport open = groups_after("aabbaabb|aaaaaaaaaa", 0, true)[1];
  EXPECT_EQ(open.outage_ns, 9 * kSecond);
  EXPECT_EQ(open.unserved_producers, 1);
  const GroupReport stopped = groups_after("aabbaabb|aaaaaaaaaa..........", 0, true)[1];
  EXPECT_EQ(stopped.outage_ns, 9 * kSecond);
  EXPECT_EQ(stopped.unserved_producers, 1);
  EXPECT_EQ(groups_after("aabbaabb|aabbx..........", 0, true)[1].unserved_producers, 1);
}

TEST(MissedSends, AGroupThatNeverAnswersMayHaveFailedTheSends) {
  for (const bool other_producer : {false, true}) {
    EXPECT_EQ(groups_after("|aaxxaa", 0, other_producer)[1].unserved_producers, 1);
    EXPECT_EQ(groups_after("a|aaaaaa", 0, other_producer)[1].unserved_producers, 1);
    EXPECT_EQ(groups_after("|aaxxaa", 4, other_producer)[1].unserved_producers, 1);
  }
  EXPECT_TRUE(groups_after("|aaaaaa", 1)[1].is_unused());
  EXPECT_TRUE(groups_after("aa|xxaa", 1)[1].is_unused());
}

}  // namespace
}  // namespace drydock::reports::missed_sends_test
