// What combinations of settings promise, and the lines that each sentence comes from.
#include "engine/config/promise.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "engine/config/configuration.hpp"

namespace drydock::test {
namespace {

std::vector<std::string> promises(std::string_view conf) {
  std::vector<std::string> lines;
  const ConfigurationResult result = parse_broker_configuration(conf);
  for (const Promise& promise : promises_of(Settings(result.settings))) {
    lines.push_back(describe(promise));
  }
  return lines;
}

// The one sentence with these words in it; a text that no test expects if there is another number.
std::string promise(std::string_view conf, std::string_view words) {
  std::string found;
  int count = 0;
  for (const std::string& line : promises(conf)) {
    if (line.find(words) == std::string::npos) continue;
    found = line;
    ++count;
  }
  return count == 1 ? found : std::to_string(count) + " sentences have: " + std::string(words);
}

bool says(std::string_view conf, std::string_view words) {
  for (const std::string& line : promises(conf)) {
    if (line.find(words) != std::string::npos) return true;
  }
  return false;
}

TEST(Settings, AnAbsentKeyHasRocketMqsDefaultAndNoLine) {
  const Settings settings({{"inSyncReplicas", "+2", 3}, {"slaveReadEnable", "TRUE", 4}});
  EXPECT_EQ(describe(settings.get("inSyncReplicas")), "inSyncReplicas=+2 (line 3)");
  EXPECT_EQ(describe(settings.get("brokerRole")), "brokerRole=ASYNC_MASTER (default)");
  EXPECT_EQ(settings.number("inSyncReplicas"), 2);
  EXPECT_EQ(settings.number("slaveTimeout"), 3000);
  EXPECT_TRUE(settings.is("slaveReadEnable", "true"));
  EXPECT_TRUE(settings.is_given("slaveReadEnable"));
  EXPECT_FALSE(settings.is_given("brokerRole"));
}

TEST(Settings, TheLineIsTheOneThatCounts) {
  const ConfigurationResult result =
      parse_broker_configuration("listenPort=1\nunknown=2\n\nlistenPort=3 \\\n\n");
  EXPECT_TRUE(result.has_errors());  // The blank before the backslash.
  const ConfigurationResult good = parse_broker_configuration("deleteWhen=1\n\ndeleteWhen=3 ");
  ASSERT_EQ(good.settings.size(), 1u);
  EXPECT_EQ(describe(good.settings[0]), "deleteWhen=3 (line 3)");
}

TEST(Promise, WithoutARoleThereIsNoReplica) {
  EXPECT_EQ(promise("", "does not wait for a slave"),
            "An ASYNC_MASTER does not wait for a slave. SEND_OK means one copy. If the master is "
            "permanently lost, so are the messages that it had not replicated yet. "
            "[brokerRole=ASYNC_MASTER (default)]");
  EXPECT_TRUE(
      says("\nbrokerRole=ASYNC_MASTER", "replicated yet. [brokerRole=ASYNC_MASTER (line 2)]"));
  EXPECT_FALSE(says("brokerRole=SYNC_MASTER", "does not wait for a slave"));
}

TEST(Promise, AnAsyncMasterIgnoresItsNumberOfReplicas) {
  EXPECT_EQ(promise("inSyncReplicas=2", "no effect on"),
            "inSyncReplicas has no effect on an ASYNC_MASTER. [brokerRole=ASYNC_MASTER (default), "
            "inSyncReplicas=2 (line 1)]");
  EXPECT_FALSE(says("inSyncReplicas=1", "no effect on"));
}

TEST(Promise, ASyncMasterWaitsForNobodyByDefault) {
  EXPECT_EQ(
      promise("brokerRole=SYNC_MASTER", "waits for no slave"),
      "This SYNC_MASTER waits for no slave, because inSyncReplicas counts the master. SEND_OK "
      "means one copy. If the master is permanently lost, so are the messages that it had not "
      "replicated yet. [brokerRole=SYNC_MASTER (line 1), inSyncReplicas=1 (default)]");
  EXPECT_TRUE(says("brokerRole=SYNC_MASTER\ninSyncReplicas=0", "waits for no slave"));
}

TEST(Promise, ASyncMasterWithTwoWaitsForOneSlavesMemory) {
  const std::string_view conf = "brokerRole=SYNC_MASTER\ninSyncReplicas=2\nslaveTimeout=1000";
  EXPECT_EQ(
      promise(conf, "2 brokers"),
      "SEND_OK means that 2 brokers, including the master, have the message in memory, but not "
      "that they have flushed it. If the copies take longer than 1000 ms, the send gets "
      "FLUSH_SLAVE_TIMEOUT. The master has the message, so a retry stores it twice. "
      "[brokerRole=SYNC_MASTER (line 1), inSyncReplicas=2 (line 2), slaveTimeout=1000 (line 3)]");
  EXPECT_TRUE(says(conf, "do not wait for a slave"));
  EXPECT_FALSE(says(conf, "one copy."));
}

TEST(Promise, KeysOfOtherModesAreIgnoredInClassicMode) {
  EXPECT_TRUE(says("minInSyncReplicas=2", "ignores minInSyncReplicas"));
  EXPECT_TRUE(says("enableAutoInSyncReplicas=true",
                   "ignores enableAutoInSyncReplicas without slave-acting"));
  EXPECT_TRUE(
      says("allAckInSyncStateSet=true", "ignores allAckInSyncStateSet without Controller mode"));
  EXPECT_FALSE(says("enableControllerMode=true\nminInSyncReplicas=2", "RocketMQ ignores"));
  EXPECT_FALSE(says("", "RocketMQ ignores"));
}

TEST(Promise, ClassicModeHasNoFailover) {
  EXPECT_TRUE(says("", "no automatic failover"));
  EXPECT_FALSE(says("enableControllerMode=true", "no automatic failover"));
  EXPECT_FALSE(says("enableDLegerCommitLog=true", "no automatic failover"));
}

TEST(Promise, ASlaveAcknowledgesNothing) {
  const std::string_view conf = "brokerRole=SLAVE\nbrokerId=1";
  EXPECT_TRUE(says(conf, "refuses every send"));
  EXPECT_TRUE(says(conf, "counts as replicated once it is in this slave's memory"));
  EXPECT_FALSE(says(conf, "SEND_OK"));
  EXPECT_FALSE(
      says("brokerRole=SLAVE\nbrokerId=1\nenableSlaveActingMaster=true", "refuses every send"));
}

TEST(Promise, AMasterHasIdZero) {
  EXPECT_TRUE(says("brokerId=3", "runs with brokerId 0"));
  EXPECT_FALSE(says("brokerId=3\nenableControllerMode=true", "runs with brokerId 0"));
}

TEST(Promise, ActingMasterModeRefusesOrLowersItsNumber) {
  const std::string mode = "enableSlaveActingMaster=true\nbrokerRole=SYNC_MASTER\n";
  EXPECT_TRUE(says(mode, "waits for no slave"));
  EXPECT_TRUE(says(mode + "inSyncReplicas=2", "sends are refused and nothing is stored"));
  const std::string lowered = mode + "inSyncReplicas=3\nenableAutoInSyncReplicas=true\n";
  EXPECT_TRUE(says(lowered,
                   "SEND_OK means that 3 brokers, including the master, have the message in "
                   "memory. While fewer are in sync, that number drops as low as 1."));
  EXPECT_TRUE(says(lowered, "may therefore mean one copy"));
  EXPECT_TRUE(says(lowered + "minInSyncReplicas=2", "as low as 2"));
  EXPECT_FALSE(says(lowered + "minInSyncReplicas=2", "may therefore mean one copy"));
}

TEST(Promise, ControllerModeDependsOnWhoseAcknowledgementsCount) {
  const std::string mode = "enableControllerMode=true\n";
  EXPECT_TRUE(says(mode, "SEND_OK waits for no other broker. A failover truncates"));
  EXPECT_TRUE(
      says(mode + "inSyncReplicas=2", "have the message in memory. They need not be members"));
  const std::string all = mode + "allAckInSyncStateSet=true\n";
  EXPECT_TRUE(says(all, "SEND_OK means that every member of the SyncStateSet"));
  EXPECT_FALSE(says(all, "A failover truncates"));
  EXPECT_FALSE(says(mode, "killing the process loses nothing"));
  EXPECT_TRUE(says(all, "may shrink to the master"));
  EXPECT_FALSE(says(all + "minInSyncReplicas=2", "may shrink to the master"));
  EXPECT_TRUE(says(all + "minInSyncReplicas=2", "fewer than 2 members. After each failover"));
}

TEST(Promise, DledgerWaitsForAMajorityAndForNoFlush) {
  const std::string_view conf = "enableDLegerCommitLog=true\nflushDiskType=SYNC_FLUSH";
  EXPECT_TRUE(says(conf, "SEND_OK means that a majority of the group has the message in memory"));
  EXPECT_FALSE(says(conf, "the message is flushed"));
}

TEST(Promise, DuplicationSendsNothing) {
  EXPECT_TRUE(says("duplicationEnable=true\nbrokerRole=SYNC_MASTER\ninSyncReplicas=2",
                   "Nothing is sent to a slave. SEND_OK means one copy"));
}

TEST(Promise, AsyncFlushLosesWhatNoFlushHasCovered) {
  EXPECT_EQ(
      promise("flushIntervalCommitLog=200", "SEND_OK does not wait for the disk"),
      "SEND_OK does not wait for the disk, so a power loss loses the messages that are not flushed "
      "yet. The flush thread runs every 200 ms and writes once 4 or more pages are dirty, or at "
      "the latest after 10000 ms. Recovery truncates the CommitLog at the first incomplete "
      "message. [flushDiskType=ASYNC_FLUSH (default), flushIntervalCommitLog=200 (line 1), "
      "flushCommitLogLeastPages=4 (default), flushCommitLogThoroughInterval=10000 (default)]");
  EXPECT_TRUE(says("flushCommitLogLeastPages=0", "every 500 ms and writes all dirty pages"));
  EXPECT_TRUE(says("flushCommitLogLeastPages=1", "once 1 or more pages are dirty"));
  EXPECT_TRUE(says("", "killing the process loses nothing"));
  EXPECT_FALSE(says("flushDiskType=SYNC_FLUSH", "does not wait for the disk"));
}

TEST(Promise, AWarmUpMovesAFullDiskFromSendsToFiles) {
  const std::string conf = "warmMapedFileEnable=true\n";
  EXPECT_TRUE(says(conf, "A full disk is detected when a CommitLog file is created"));
  EXPECT_TRUE(says("flushLeastPagesWhenWarmMapedFile=1", "no effect without the warm-up"));
  EXPECT_TRUE(says(conf + "flushLeastPagesWhenWarmMapedFile=1", "no effect without SYNC_FLUSH"));
  EXPECT_FALSE(says(conf + "flushLeastPagesWhenWarmMapedFile=1\nflushDiskType=SYNC_FLUSH",
                    "no effect without SYNC_FLUSH"));
}

TEST(Promise, AsyncFlushWithThePoolLosesByAKillToo) {
  const std::string_view conf = "transientStorePoolEnable=true\ncommitIntervalCommitLog=300";
  EXPECT_TRUE(says(conf, "up to 200 ms plus one commit interval of 300 ms"));
  EXPECT_FALSE(says(conf, "killing the process loses nothing"));
}

TEST(Promise, SyncFlushSurvivesAPowerLossButSomeMessagesDoNotWait) {
  const std::string_view conf = "flushDiskType=SYNC_FLUSH\nsyncFlushTimeout=7000";
  EXPECT_TRUE(says(conf, "still returns SEND_OK. [flushDiskType=SYNC_FLUSH (line 1)]"));
  EXPECT_TRUE(says(conf, "do not wait for the flush"));
  EXPECT_TRUE(says(conf,
                   "takes longer than 7000 ms, the send gets FLUSH_DISK_TIMEOUT. The message may "
                   "still be stored"));
  EXPECT_FALSE(says("", "FLUSH_DISK_TIMEOUT"));
}

TEST(Promise, SyncFlushWithThePoolIsAsSafeAndSlower) {
  const std::string conf = "flushDiskType=SYNC_FLUSH\ntransientStorePoolEnable=true\n";
  EXPECT_TRUE(says(conf, "just as safe, but a send waits up to 200 ms for the next commit"));
  EXPECT_FALSE(says(conf + "transientStorePoolEnable=false", "just as safe"));
}

TEST(Promise, APoolOfTwoBuffersTakesOneMessage) {
  const std::string conf = "transientStorePoolEnable=true\ntransientStorePoolSize=";
  EXPECT_TRUE(says(conf + "2", "every send is refused with SYSTEM_BUSY"));
  EXPECT_FALSE(says(conf + "3", "SYSTEM_BUSY"));
  EXPECT_FALSE(says("transientStorePoolSize=2", "SYSTEM_BUSY"));
}

TEST(Promise, KeysOfThePoolThatDoNothing) {
  EXPECT_EQ(promise("commitIntervalCommitLog=50", "no effect without"),
            "commitIntervalCommitLog has no effect without the transient store pool. "
            "[commitIntervalCommitLog=50 (line 1), transientStorePoolEnable=false (default)]");
  EXPECT_FALSE(says("commitIntervalCommitLog=200", "no effect without"));  // The default.
  const std::string pool = "transientStorePoolEnable=true\n";
  EXPECT_FALSE(says(pool + "commitIntervalCommitLog=50", "no effect"));
  EXPECT_TRUE(says(pool + "brokerRole=SLAVE\nbrokerId=1", "A slave has no transient store pool"));
  EXPECT_TRUE(says(pool + "wakeFlushWhenPutMessage=true", "wakes the commit thread instead"));
  EXPECT_TRUE(says(pool + "flushDiskType=SYNC_FLUSH\nwakeCommitWhenPutMessage=false",
                   "no send wakes the commit"));
}

TEST(Promise, WhatConsumersSee) {
  EXPECT_TRUE(says("flushDiskType=SYNC_FLUSH", "Consumers see flushed messages only"));
  EXPECT_TRUE(says("", "Consumers see messages before they are flushed"));
  EXPECT_TRUE(says("readUnCommitted=true", "neither flushed nor confirmed"));
  EXPECT_TRUE(says("transientStorePoolEnable=true", "only once it is committed"));
  EXPECT_FALSE(
      says("enableControllerMode=true\nflushDiskType=SYNC_FLUSH", "flushed messages only"));
}

TEST(Promise, WhatSlavesServe) {
  EXPECT_TRUE(says("", "Slaves refuse every pull"));
  EXPECT_TRUE(says("slaveReadEnable=true", "may be sent to a slave"));
  EXPECT_TRUE(says("flushConsumerOffsetInterval=100", "written every 100 ms and never synced"));
}

TEST(Promise, WhatRecoveryTakesForGood) {
  EXPECT_TRUE(says("checkCRCOnRecover=false", "accepts messages with a damaged body"));
  EXPECT_FALSE(says("", "damaged body"));
  EXPECT_TRUE(says(
      "", "only the checksum of the body. It accepts a message whose topic, properties or header"));
  EXPECT_FALSE(says("checkCRCOnRecover=false", "only the checksum of the body"));
  EXPECT_TRUE(says("forceVerifyPropCRC=true", "first message without a property CRC"));
  EXPECT_FALSE(says("", "property CRC"));
}

TEST(Promise, WhatThePropertyCrcIsGoodFor) {
  const std::string append = "enabledAppendPropCRC=true\n";
  const std::string verify = "forceVerifyPropCRC=true\n";
  EXPECT_TRUE(says(append, "the whole record, but recovery does not verify it"));
  EXPECT_FALSE(says(append + verify, "does not verify it"));
  EXPECT_FALSE(says(append + verify, "only the checksum of the body"));
  EXPECT_TRUE(says(append + verify, "such as one that was stored without"));
  EXPECT_FALSE(says(append + verify, "every restart loses"));
  EXPECT_TRUE(says(verify, "every restart loses acknowledged messages"));
  EXPECT_TRUE(says(append + verify + "checkCRCOnRecover=false", "verifies no checksum at all"));
}

TEST(Promise, RetentionWithItsLimits) {
  EXPECT_TRUE(says("fileReservedTime=48\ndeleteWhen=02",
                   "last written 48 h ago is deleted, even if it has not been consumed. This "
                   "happens during hour 02, or when the disk is more than 75 % full"));
  EXPECT_TRUE(says("", "more than 85 % full, the oldest files are deleted"));
  EXPECT_TRUE(says("cleanFileForciblyEnable=false", "No file is deleted before it expires"));
  // RocketMQ keeps the ratios within limits.
  EXPECT_TRUE(says("diskMaxUsedSpaceRatio=99", "more than 95 % full"));
  EXPECT_TRUE(says("diskSpaceCleanForciblyRatio=99", "more than 85 % full, the oldest"));
  EXPECT_TRUE(says("diskSpaceWarningLevelRatio=10", "more than 35 % full, sends are refused"));
}

}  // namespace
}  // namespace drydock::test
