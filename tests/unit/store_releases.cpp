// Where the stores of RocketMQ's releases differ (storage reference, 0): each case under each
// preset. What becomes of the properties of a batch is in store_batch.cpp.
#include <gtest/gtest.h>

#include "tests/support/store_world.hpp"

namespace drydock::test::store_releases_test {
namespace {

constexpr std::size_t kBodyBytes = 100;
constexpr std::int64_t kRecord = record_of(kBodyBytes);
constexpr std::int64_t kInBody = 90;

class StoreReleases : public ::testing::TestWithParam<std::string> {
 protected:
  StoreReleases() { world.configuration.behaviour = *Behaviour::preset(GetParam()); }
  static bool early() { return GetParam() < "rocketmq-5.3.2"; }
  static bool later() { return GetParam() >= "rocketmq-5.3.4"; }
  static bool four() { return GetParam() < "rocketmq-5"; }

  // Files of one record each, all dispatched.
  void build_files(int count) {
    for (int i = 0; i < count; ++i) {
      if (i > 0) log.blank();
      log.add_unit(log.add(kBodyBytes, i), i, kRecord);
    }
  }

  StoreWorld world;
  LogBuilder log{world.files};
};

INSTANTIATE_TEST_SUITE_P(Presets, StoreReleases,
                         ::testing::Values("rocketmq-4.9.4", "rocketmq-5.3.0", "rocketmq-5.3.1",
                                           "rocketmq-5.3.2", "rocketmq-5.3.3",
                                           "rocketmq-5.3.4-snapshot", "rocketmq-5.3.4",
                                           "rocketmq-5.4.0", "rocketmq-5.5.1"));

TEST_P(StoreReleases, EarlyOnesReadTheLastThreeFilesAfterAnOrderlyStop) {
  build_files(5);
  log.damage(kFileBytes + kInBody);
  log.damage(2 * kFileBytes + kInBody);
  StoreProcess broker(world);
  EXPECT_EQ(broker.end(), early() ? 2 * kFileBytes : log.end());
}

TEST_P(StoreReleases, EarlyOnesDispatchNothingAfterAnOrderlyStop) {
  log.add(kBodyBytes);
  StoreProcess broker(world);
  EXPECT_EQ(broker.end(), kRecord);
  EXPECT_EQ(broker.units().size(), early() && !four() ? 0u : 1u);
}

TEST_P(StoreReleases, AllDispatchAfterAnOrderlyStopIfThatIsHardened) {
  world.configuration.behaviour.set(BehaviourSwitch::recovery_skips_record_at_queue_end,
                                    BehaviourValue::hardened);
  log.add(kBodyBytes);
  StoreProcess broker(world);
  EXPECT_EQ(broker.units().size(), 1u);
}

TEST_P(StoreReleases, RecoveryGoesBackTenFilesAtMostSince540) {
  build_files(13);
  log.damage(kFileBytes + kInBody);
  log.crashed(0);
  StoreProcess broker(world);
  EXPECT_EQ(broker.end(), GetParam() >= "rocketmq-5.4.0" ? log.end() : kFileBytes);
}

TEST_P(StoreReleases, OnlyFourDispatchesTheRecordAtTheEndOfTheQueues) {
  build_files(1);
  log.add(kBodyBytes, 1);
  StoreProcess broker(world);
  EXPECT_EQ(broker.units().size(), four() ? 2u : 1u);
}

TEST_P(StoreReleases, AllDispatchAfterACrash) {
  log.add(kBodyBytes);
  log.crashed(0);
  StoreProcess broker(world);
  EXPECT_EQ(broker.units().size(), 1u);
}

TEST_P(StoreReleases, LaterOnesGoBackToAFileThatBeginsWithAGoodRecord) {
  build_files(7);
  for (const int file : {1, 3, 4, 5, 6}) log.damage(file * kFileBytes + kInBody);
  StoreProcess broker(world);
  const int first_bad_one_read = later() ? 3 : early() ? 4 : 6;
  EXPECT_EQ(broker.end(), first_bad_one_read * kFileBytes);
}

TEST_P(StoreReleases, EarlyOnesPassABlankRecordThatIsLongerThanItsFile) {
  build_files(2);
  log.damage(kRecord);
  log.crashed(0);
  StoreProcess broker(world);
  EXPECT_EQ(broker.end(), early() ? log.end() : kRecord);
}

TEST_P(StoreReleases, NonePassesAMessageThatIsLongerThanItsFile) {
  build_files(3);
  log.damage(kFileBytes);
  log.crashed(0);
  StoreProcess broker(world);
  EXPECT_EQ(broker.end(), kFileBytes);
}

TEST_P(StoreReleases, LaterOnesTryAFailedFlushOfTheLogAgain) {
  StoreProcess broker(world);
  world.files.failing_path = "commitlog";
  world.files.sync_failures = 3;
  EXPECT_EQ(broker.put_now(message_of(10)).status, PutStatus::put_ok);
  EXPECT_EQ(world.count(EventName::store_flush_failed), later() ? 3u : 1u);
  EXPECT_TRUE(broker.store().writable());
}

TEST_P(StoreReleases, LaterOnesKeepThePositionOfAQueueWhoseFlushFailed) {
  world.files.failing_path = "consumequeue";
  world.files.sync_failures = 1;
  StoreProcess broker(world);
  broker.put(message_of(10));
  world.run_for(Duration::ms(1100));
  EXPECT_EQ(world.count(EventName::store_queue_flush_failed), 1u);
  EXPECT_EQ(broker.queue()->has_unflushed(), later());
  EXPECT_TRUE(broker.store().writable());
}

TEST_P(StoreReleases, LaterOnesTryAFailedWriteOfAUnitAgain) {
  StoreProcess broker(world);
  broker.put_now(message_of(10));
  world.files.failing_path = "consumequeue";
  world.files.store_failures = 1;
  broker.put_now(message_of(10));
  world.run_for(Duration::s(2));
  ASSERT_EQ(broker.units().size(), 2u);
  EXPECT_EQ(broker.units()[1].valid(), later());
}

TEST_P(StoreReleases, InEarlyOnesEveryPutWakesTheFlush) {
  world.configuration.flush_disk_type = FlushDiskType::async_flush;
  world.configuration.flush_commit_log_timed = false;
  world.configuration.flush_commit_log_least_pages = 0;
  StoreProcess broker(world);
  broker.put(message_of(kBodyBytes));
  world.run_for(Duration::ms(1));
  EXPECT_EQ(broker.store().commit_log().flushed_to().value(), early() ? kRecord : 0);
}

TEST_P(StoreReleases, InEarlyOnesEveryPutWakesTheCommit) {
  world.configuration.flush_disk_type = FlushDiskType::async_flush;
  world.configuration.transient_store_pool_enable = true;
  world.configuration.wake_commit_when_put_message = false;
  world.configuration.commit_commit_log_least_pages = 0;
  StoreProcess broker(world);
  world.run_for(Duration::ms(50));
  broker.put(message_of(kBodyBytes));
  world.run_for(Duration::ms(1));
  EXPECT_EQ(broker.store().commit_log().committed_to().value(), early() ? kRecord : 0);
}

}  // namespace
}  // namespace drydock::test::store_releases_test
