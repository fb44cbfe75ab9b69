#include "engine/config/unsimulated_keys.hpp"
#include "engine/types/release_rules.hpp"

namespace drydock {

std::span<const UnsimulatedKey> unsimulated_keys() {
  using enum UnsimulatedKey::Affects;
  static constexpr UnsimulatedKey kKeys[] = {
      {"asyncSendEnable", "false", "a send occupies its thread until it is acknowledged",
       every_drill,
       [](const Settings& s) {
         return s.is("asyncSendEnable", "false") && !s.is("brokerRole", "SLAVE");
       }},
      {"checkCommitLogOffsetOnRecover", "true",
       "recovery stops at a record whose offset lies in another file", every_drill,
       [](const Settings& s) { return s.is("checkCommitLogOffsetOnRecover", "true"); }},
      {"configManagerVersion", "v2", "topics and offsets are kept in RocksDB", every_drill,
       [](const Settings& s) { return s.get("configManagerVersion").value == "v2"; }},
      {"connectTimeoutMillis", "above 3000",
       "an unreachable name server delays registration longer", every_drill,
       [](const Settings& s) { return s.number("connectTimeoutMillis") > 3'000; }},
      {"dataReadAheadEnable", "false", "recovery reads the CommitLog without read-ahead",
       every_drill, [](const Settings& s) { return s.is("dataReadAheadEnable", "false"); }},
      {"disableConsumeIfConsumerReadSlowly",
       "true, with a consumerFallbehindThreshold below the default",
       "groups that fall behind are disabled", consumers,
       [](const Settings& s) {
         constexpr std::string_view kThreshold = "consumerFallbehindThreshold";
         return s.is("disableConsumeIfConsumerReadSlowly", "true") &&
                s.number(kThreshold) < Settings({}).number(kThreshold);
       }},
      {"disappearTimeAfterStart", "above 0", "periodic registration starts later", every_drill,
       [](const Settings& s) { return s.number("disappearTimeAfterStart") > 0; }},
      {"enableAcceleratedRecovery", "true, since 5.5.0",
       "recovery does not check the records before the checkpoint", every_drill,
       [](const Settings& s) {
         // Earlier releases use the key only with the RocksDB store.
         return has_rule(s.release(), ReleaseRule::accelerates_file_recovery) &&
                s.is("enableAcceleratedRecovery", "true");
       }},
      {"enableBuildConsumeQueueConcurrently", "true", "several threads build the ConsumeQueues",
       every_drill,
       [](const Settings& s) { return s.is("enableBuildConsumeQueueConcurrently", "true"); }},
      {"enableRemoteEscape", "true, with enableSlaveActingMaster",
       "an acting master sends due delayed messages and open transactions to other groups", slaves,
       [](const Settings& s) {
         return s.is("enableRemoteEscape", "true") && s.is("enableSlaveActingMaster", "true");
       }},
      {"enableRunningFlagsInFlush", "true", "a failed flush can make the store refuse sends",
       every_drill, [](const Settings& s) { return s.is("enableRunningFlagsInFlush", "true"); }},
      {"enableShutdownGracefully", "true", "a clean shutdown takes shutdownWaitTimeSeconds longer",
       every_drill, [](const Settings& s) { return s.is("enableShutdownGracefully", "true"); }},
      {"haFlowControlEnable", "true", "replication is limited to maxHaTransferByteInSecond", slaves,
       [](const Settings& s) { return s.is("haFlowControlEnable", "true"); }},
      {"indexRocksDBEnable", "true", "recovery also waits for an index in RocksDB", every_drill,
       [](const Settings& s) { return s.is("indexRocksDBEnable", "true"); }},
      {"lockInStrictMode", "true, with totalReplicas above 1",
       "a queue lock needs a majority of the group", ordered_consumers,
       [](const Settings& s) {
         return s.is("lockInStrictMode", "true") && s.number("totalReplicas") > 1;
       }},
      {"notifyConsumerIdsChangedEnable", "false", "consumers rebalance later after a change",
       consumers,
       [](const Settings& s) { return s.is("notifyConsumerIdsChangedEnable", "false"); }},
      {"rejectPullConsumerEnable", "true", "pull consumers are refused", consumers,
       [](const Settings& s) { return s.is("rejectPullConsumerEnable", "true"); }},
      {"replicasPerDiskPartition", "above 1",
       "files are deleted once the broker exceeds its share of the disk", every_drill,
       [](const Settings& s) { return s.number("replicasPerDiskPartition") > 1; }},
      {"rocksdbCQDoubleWriteEnable", "true", "ConsumeQueues are also written to RocksDB",
       every_drill, [](const Settings& s) { return s.is("rocksdbCQDoubleWriteEnable", "true"); }},
      {"serverChannelMaxIdleTimeSeconds", "from 1 to 30",
       "connections close between client heartbeats", every_drill,
       [](const Settings& s) {
         const std::int64_t seconds = s.number("serverChannelMaxIdleTimeSeconds");
         return seconds > 0 && seconds <= 30;
       }},
      {"startAcceptSendRequestTimeStamp", "above 0", "sends are refused until that time",
       every_drill,
       [](const Settings& s) { return s.number("startAcceptSendRequestTimeStamp") > 0; }},
      {"writeWithoutMmap", "true",
       "the store writes through file channels and has no transient pool", every_drill,
       [](const Settings& s) { return s.is("writeWithoutMmap", "true"); }},
  };
  return kKeys;
}

}  // namespace drydock
