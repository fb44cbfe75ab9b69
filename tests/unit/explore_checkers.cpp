// Stalls, healing, replicas, scans, coverage, properties and demands, on hand-made records.
#include <gtest/gtest.h>

#include "reports/coverage/coverage.hpp"
#include "reports/expect/expect.hpp"
#include "reports/liveness/healing.hpp"
#include "reports/liveness/liveness.hpp"
#include "reports/replicas/replicas.hpp"
#include "reports/rto/needless_scan.hpp"
#include "reports/verdict/run_verdict.hpp"

namespace drydock::reports::explore_checkers_test {
namespace {

class Liveness : public testing::Test {
 protected:
  std::string stall(int copies = 2) const {
    const Stall found = diagnose_stall(middle, end, copies);
    return found.manner + " without " + found.missing;
  }

  ClusterLook middle{{{"a", true, true, true, 1, 900}, {"b", false, true, true, 1, 100}}};
  ClusterLook end = middle;
};

TEST_F(Liveness, ASlaveThatLagsIsStuckLivelockedOrSlow) {
  EXPECT_EQ(stall(), "stuck without copy");
  end.slave_connections = 18;
  EXPECT_EQ(stall(), "livelocked without copy");
  end.brokers[1].end_of_log = 200;
  EXPECT_EQ(stall(), "slow without copy");
}

TEST_F(Liveness, AMasterThatDoesNotServeIsStuckSlowOrLivelocked) {
  end.brokers[0].serves = false;
  EXPECT_EQ(stall(), "stuck without master");
  end.brokers[0].disk_commands = 5;
  EXPECT_EQ(stall(), "slow without master");
  end.brokers[0].lives = 4;
  EXPECT_EQ(stall(), "livelocked without master");
}

TEST_F(Liveness, ASlaveIsBlamedOnlyIfSendsWaitForIt) {
  end.brokers[1].runs = end.brokers[1].serves = false;
  EXPECT_EQ(stall(2), "stuck without slave");
  EXPECT_EQ(stall(1), "stuck without answer");
}

TEST_F(Liveness, ASlaveThatNobodyWaitsForHasToServeAndToFollow) {
  EXPECT_FALSE(diagnose_slaves(middle, end, std::nullopt));
  EXPECT_FALSE(diagnose_slaves(middle, end, 0));
  EXPECT_EQ(diagnose_slaves(middle, end, 100).value().missing, "copy");
  end.brokers[1].serves = false;
  EXPECT_EQ(diagnose_slaves(middle, end, std::nullopt).value().missing, "slave");
  end.brokers[1].destroyed = true;
  EXPECT_FALSE(diagnose_slaves(middle, end, 100));
}

constexpr std::int64_t kMs = 1'000'000;

// Send k is invoked at k ms, and lies at 100 k.
void add_sends(History& history, int count, std::int64_t takes_ms,
               SendOutcome outcome = SendOutcome::acked) {
  for (int i = 0; i < count; ++i) {
    const std::int64_t key = std::ssize(history.sends) + 1;
    history.sends.push_back({.key = static_cast<std::uint64_t>(key),
                             .invoked_ns = key * kMs,
                             .completed_ns = (key + takes_ms) * kMs,
                             .outcome = outcome,
                             .physical_offset = key * 100});
  }
}

class Healed : public testing::Test {
 protected:
  Healed() {
    history.producers.push_back({"p"});
    add_sends(history, 10, 5);
  }
  Healing heal() const {
    return Healing(history, {.acked = 10, .latency_p99_ns = 5 * kMs}, 100 * kMs);
  }
  static std::string missing(Healing& healing) {
    healing.follow();
    return healing.stall().value_or(Stall()).missing;
  }

  History history;
};

TEST_F(Healed, SlownessThatOutlivesTheFaultsIsMetastable) {
  Healing healing = heal();
  add_sends(history, 32, 111);
  EXPECT_EQ(missing(healing), "speed");
  EXPECT_EQ(healing.first_offset(), 1'100);
  add_sends(history, 12, 110);
  EXPECT_EQ(missing(healing), "");
}

TEST_F(Healed, SoAreRefusalsUnlessThereWereAsManyBefore) {
  const auto refuse_half = [this] {
    add_sends(history, 8, 5);
    add_sends(history, 8, 5, SendOutcome::failed);
  };
  Healing after_calm = heal();
  refuse_half();
  EXPECT_EQ(missing(after_calm), "speed");
  Healing after_overload = heal();
  refuse_half();
  EXPECT_EQ(missing(after_overload), "");
}

TEST_F(Healed, AProducerThatWasNeverServedWellStillNeedsOneGoodSend) {
  for (SendRecord& send : history.sends.unpacked()) send.outcome = SendOutcome::failed;
  Healing healing = heal();
  add_sends(history, 16, 5, SendOutcome::failed);
  EXPECT_EQ(missing(healing), "speed");
  add_sends(history, 1, 5);
  EXPECT_EQ(missing(healing), "");
}

TEST_F(Healed, AConsumerStarvesUntilItHasANewMessage) {
  history.consumers.push_back({.name = "c", .newest_key = 10});
  Healing healing = heal();
  add_sends(history, 16, 5);
  EXPECT_EQ(missing(healing), "delivery");
  history.consumers[0].newest_key = 11;
  EXPECT_EQ(missing(healing), "");
}

TEST_F(Healed, AConsumerThatWorksOffABacklogDoesNotStarve) {
  history.consumers.push_back({.name = "c", .newest_key = 3});
  Healing healing = heal();
  add_sends(history, 16, 5);
  healing.halfway();
  EXPECT_EQ(missing(healing), "delivery");
  history.consumers[0].newest_key = 4;
  EXPECT_EQ(missing(healing), "");
}

TEST_F(Healed, OneProducerThatIsServedDoesNotSpeakForAnother) {
  history.producers.push_back({"q"});
  Healing healing = heal();
  add_sends(history, 16, 5);
  EXPECT_EQ(missing(healing), "answer");
  add_sends(history, 1, 5);
  history.sends.unpacked().back().producer = 1;
  EXPECT_EQ(missing(healing), "");
}

TEST(NeedlessScan, IsWhatLiesInFrontOfTheFileWithTheOldestMessageThatMayBeNeeded) {
  History history;
  add_sends(history, 100, 0);
  // 79 is the newest settled one; 15 further back is 64, at 6,400, in the file of 6,000.
  const ScanAllowance allowance{80 * kMs, 15, 1'000};
  EXPECT_EQ(needless_scan_bytes(history, 0, 9'000, allowance), 0);
  EXPECT_EQ(needless_scan_bytes(history, 0, 6'000, allowance), 0);
  EXPECT_EQ(needless_scan_bytes(history, 0, 2'000, allowance), 4'000);
  EXPECT_EQ(needless_scan_bytes(history, 0, 0, {10 * kMs, 15, 1'000}), 0) << "a young log";
}

// Five records of 100 bytes on both.
class Replicas : public testing::Test {
 protected:
  Replicas() {
    master.read = true;
    for (std::uint64_t key = 1; key <= 5; ++key, master.end_offset += 100) {
      master.copies.push_back({.key = key,
                               .intact = true,
                               .physical_offset = master.end_offset,
                               .record_bytes = 100,
                               .in_queue = true});
    }
    slave = master;
  }
  std::string first() const { return compare_replica(master, slave).first; }

  FinalStore master;
  FinalStore slave;
};

TEST_F(Replicas, MayBeginAndEndElsewhere) {
  master.copies.unpacked().erase(master.copies.unpacked().begin());
  master.begin_offset = 100;
  slave.copies.unpacked().resize(3);
  slave.end_offset = 399;
  EXPECT_EQ(compare_replica(master, slave).records, 0);
  slave.end_offset = 400;
  EXPECT_EQ(first(), "lacks the record at 300");
}

TEST_F(Replicas, DifferInRecordsBytesOrQueues) {
  slave.copies.unpacked()[4].key = 9;
  EXPECT_EQ(first(), "has a different record at 400");
  slave.copies.unpacked()[3].intact = false;
  EXPECT_EQ(first(), "has different bytes in the record at 300");
  slave.copies.unpacked()[2].in_queue = false;
  EXPECT_EQ(first(), "has no ConsumeQueue entry for the record at 200");
  master.copies.unpacked().erase(master.copies.unpacked().begin() + 1);
  EXPECT_EQ(first(), "has an extra record at 100");
  EXPECT_EQ(compare_replica(master, slave).records, 4);
}

std::string signature_of(RunResult run, Demands demands, const std::optional<Stall>& stall = {}) {
  judge_run(run, {}, demands, stall);
  return run.signature;
}

TEST(Demands, DecideWhetherAMissedFaultAndAStallCount) {
  RunResult run;
  run.faults.emplace_back();
  const Stall stall{"slow", "copy", ""};
  EXPECT_EQ(signature_of(run, Demands::all), "inconclusive/fault-missed");
  EXPECT_EQ(signature_of(run, Demands::safety_and_progress), "");
  EXPECT_EQ(signature_of(run, Demands::safety_and_progress, stall), "liveness/slow-without-copy");
  EXPECT_EQ(signature_of(run, Demands::safety, stall), "");
  run.loss.lost.emplace_back();
  EXPECT_EQ(signature_of(run, Demands::safety, stall), "safety/acked-loss");
}

TEST(Properties, OnlyAnAlwaysThatWasFalseFailsARun) {
  RunResult run;
  run.properties[static_cast<std::size_t>(RunProperty::flush_wait_fails)] = {9, 0};
  PropertyCount& always =
      run.properties[static_cast<std::size_t>(RunProperty::copy_wait_lasts_to_deadline)];
  always = {9, 9};
  EXPECT_EQ(signature_of(run, Demands::all), "");
  always.held = 8;
  EXPECT_EQ(signature_of(run, Demands::all), "safety/copy.wait-lasts-to-deadline");
}

TEST(Coverage, AFaultMeetsThePhaseOfItsOwnBroker) {
  CoverageWatch watch;
  watch.add_broker("a", "host-a");
  watch.add_broker("b", "host-b");
  watch.event({0, "host-a", "a", EventName::process_started});
  watch.fault("1", "a");
  watch.event({0, "host-a", "a", EventName::serving_started});
  watch.fault("2", "host-b from host-a");
  watch.event({0, "host-a", "a", EventName::store_appended, 0, 100});
  watch.fault("3", "host-a");
  watch.fault("4", "host-a, host-b");
  watch.fault("5", "consumer");
  watch.event({0, "host-a", "a", EventName::store_flushed, 100});
  watch.event({0, "host-a", "", EventName::host_power_lost});
  const std::vector<std::string> expected = {"fault 1 recovering",
                                             "fault 2 down",
                                             "fault 3 unflushed",
                                             "fault 4 down",
                                             "fault 4 unflushed",
                                             "fault 5(elsewhere) unflushed",
                                             "state down down",
                                             "state recovering down",
                                             "state unflushed down",
                                             "state unequal down",
                                             "state idle down",
                                             "pair process.started serving.started",
                                             "pair serving.started host.power-lost"};
  EXPECT_EQ(watch.features(), expected);
}

}  // namespace
}  // namespace drydock::reports::explore_checkers_test
