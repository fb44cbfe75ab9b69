#include "engine/types/behaviour.hpp"

#include <algorithm>
#include <array>

namespace drydock {

namespace {

// The default comes first: of names that are equally near to a mistyped one, it is suggested.
constexpr auto kPresets = std::to_array<std::string_view>(
    {"rocketmq-5.3.3", "rocketmq-5.5.1", "rocketmq-5.4.0", "rocketmq-5.3.4", "rocketmq-5.3.2",
     "rocketmq-5.3.1", "rocketmq-5.3.0", "rocketmq-5.2.0", "rocketmq-5.1.4", "rocketmq-4.9.8",
     "rocketmq-4.9.4", "rocketmq-4.8.0", "rocketmq-4.5.2", "rocketmq-5.3.4-snapshot", "hardened"});
constexpr std::string_view kFaithfulPrefix = "rocketmq-";
constexpr std::string_view kHardenedPrefix = "hardened-";

constexpr auto kSwitches = static_cast<std::size_t>(BehaviourSwitch::count_);

constexpr std::array<BehaviourText, kSwitches> kTexts = {{
    {"flush.error-advances-position",
     "a failed fsync is only logged: the flushed position advances, and waiting sends get SEND_OK",
     "the position stays, waiting sends get FLUSH_DISK_TIMEOUT (outcome unknown), and the store "
     "refuses further messages",
     "StoreOnDisk.AFlushThatTheDeviceRefusesLosesAnAcknowledgedMessageOfTheFaithfulStore",
     "DefaultMappedFile, CommitLog"},
    {"queue.write-error-advances-position",
     "a ConsumeQueue entry that could not be written counts as written and leaves a hole",
     "the write is retried 30 times, a second apart; then the store refuses further messages",
     "StoreConsumeQueue.AFailedWriteLeavesAHoleInTheFaithfulQueueAndIsTriedAgainByTheHardened",
     "ConsumeQueue, DefaultMappedFile"},
    {"queue.keeps-unit-of-zeros",
     "truncating a ConsumeQueue always keeps the first entry of a file, so a file that was never "
     "flushed keeps an entry of zeros, and the queue's first message gets index 1",
     "a file that begins with zeros is removed",
     "StoreBehaviour.AFileOfAQueueThatWasNeverFlushedKeepsAUnitOrNot", "ConsumeQueue"},
    {"queue.dropped-on-full-disk",
     "RocketMQ refuses sends while the ConsumeQueue disk is full, but keeps writing entries", "",
     "StoreRetention.AFullQueueDiskRefusesSendsButDispatchContinues",
     "DefaultMessageStore, RunningFlags"},
    {"queue.counts-filler",
     "after a restart, the filler entries of a queue that starts in the middle of a file count as "
     "messages that end at offset 2^31 - 1. Consumers that start there miss the queue's messages "
     "in the first CommitLog file. If a crash leaves only filler, no record before that offset "
     "gets an entry",
     "filler entries are ignored",
     "StoreBehaviour.FillerCountsAsMessagesOrNot, "
     "StoreBehaviour.FillerThatIsAllThatACrashLeftCountsAsDispatchedOrNot",
     "ConsumeQueue"},
    {"queue.gap-shifts-numbers",
     "a record gets the next entry of its queue, regardless of its queue offset. If CommitLog "
     "files are deleted before their entries are safely in the queues, every later message is at "
     "the wrong index. If no record of the queue is left, offsets are reused and consumers skip "
     "them",
     "the queues are flushed before a CommitLog file is deleted; a queue with no record left "
     "restarts at the next record's queue offset",
     "StoreBehaviour.AQueueThatIsShorterThanWhatIsDeletedShiftsItsNumbersOrNot, "
     "scenarios/found/deleted-before-queue-flush.json",
     "ConsumeQueue, apache/rocketmq#10108"},
    {"abort.not-synced",
     "the abort file is not synced. A power loss soon after the start loses it, so the next start "
     "assumes a clean shutdown and trusts the index and the queues",
     "the abort file is durable before the first message is accepted",
     "StoreOnDisk.APowerLossSoonAfterTheStartTakesTheAbortFileOrNot", "DefaultMessageStore"},
    {"files.names-not-synced",
     "the directory of a new file is never synced. If syncing a file does not also make its name "
     "durable, a power loss can lose a whole CommitLog file with acknowledged messages, or a "
     "ConsumeQueue file that the checkpoint counts as flushed",
     "the directory is synced before a CommitLog file is used, and before a ConsumeQueue or index "
     "file counts as flushed; a start syncs all existing names",
     "StoreOnDisk.AFileOfTheLogThatWasSyncedIsLostWithItsNameOrNot, "
     "StoreOnDisk.AFileOfAQueueThatWasFlushedIsLostWithItsNameOrNot, "
     "StoreOnDisk.AFileOfTheIndexThatWasFlushedIsLostWithItsNameOrNot, "
     "BrokerLaws.EverySwitchBreaksThem, "
     "scenarios/incidents/b014-unsynced-name.json",
     "DefaultMappedFile, fsync(2), ClickHouse/ClickHouse#116316"},
    {"recovery.skips-record-at-queue-end",
     "after a clean shutdown, recovery dispatches only records that start after the highest end "
     "offset in any ConsumeQueue, so a record that starts exactly there gets no entry",
     "that record is dispatched too",
     "StoreQueueRecovery.AfterAnOrderlyStopOneRecordOfAQueueBehindTheLogIsSkipped", "CommitLog"},
    {"recovery.counts-tail-as-flushed",
     "recovered data counts as flushed although it may be only in the page cache. This happens "
     "after a crash, and after a clean shutdown with SYNC_FLUSH, whose last flush covers one file. "
     "Consumers see that data, and later records are acknowledged after it",
     "recovery syncs that data after a crash, and a clean shutdown syncs every file",
     "StoreBehaviour.WhatRecoveryAcceptsIsDurableOrNot, "
     "StoreBehaviour.AnOrderlyStopSyncsOneFileOfTheLogOrAll, BrokerLaws.EverySwitchBreaksThem",
     "CommitLog, apache/rocketmq#8239"},
    {"recovery.trusts-clean-pages",
     "after a failed write, a restart without a reboot accepts pages that Linux marks clean but "
     "that never reached the disk. The next reboot leaves a hole, and the acknowledged messages "
     "after it are lost",
     "after a crash, the cached pages of the queues and of the recovered log are written again, "
     "which lengthens recovery",
     "scenarios/found/restart-after-failed-write.json", "CommitLog, apache/rocketmq#2706"},
    {"recovery.leaves-old-records",
     "recovery only moves positions. Old records stay after the end of the log, and a later "
     "recovery accepts them if the log ends where one of them starts. Old entries stay after the "
     "end of a queue, and the next start accepts them, so consumers find another queue's message "
     "there, or none",
     "after a crash the log continues in a new file, after a blank record, and stale queue entries "
     "are overwritten with zeros",
     "StoreBehaviour.OldRecordsBehindTheEndComeBackOrNot",
     "CommitLog, ConsumeQueue, apache/rocketmq#10666"},
    {"checkpoint.ahead-of-queues",
     "the checkpoint counts a message as dispatched when its queue entry is in the page cache, up "
     "to 60 s before it is flushed, so recovery after a power loss may start after lost entries. "
     "The same happens after the clock steps back. Recovery also reads only the last three files "
     "of a queue",
     "a message counts as dispatched when its entry is flushed; no CommitLog file starts with an "
     "earlier time than the record before it; recovery reads all files of a queue",
     "StoreBehaviour.UnitsThatNoFlushCoveredAreMadeAgainOrNot, BrokerLaws.EverySwitchBreaksThem",
     "ConsumeQueue, StoreCheckpoint, apache/rocketmq#1434, apache/rocketmq#7355"},
    {"index.forgets-unfinished-file",
     "after a crash, every index file that is not full and flushed is removed, and only the "
     "redispatched records are indexed again",
     "recovery starts before the first record of such a file, and no index file counts as covering "
     "data beyond the end of the log",
     "StoreBehaviour.KeysOfTheUnfinishedIndexFileAreForgottenOrNot, "
     "BrokerLaws.EverySwitchBreaksThem",
     "IndexService, apache/rocketmq#8007"},
    {"config.rewritten-in-place",
     "config/*.json is truncated and rewritten without a sync, just after its old content was "
     "written to X.bak in the same way. A failed write is only logged, so creating a topic still "
     "reports success. A damaged file is copied over its backup too",
     "the file and its backup are written from memory with a checksum, synced and renamed into "
     "place, and a damaged copy is repaired at the start; "
     "creating a topic that cannot be saved returns SYSTEM_ERROR",
     "BrokerConfigFile.HardenedNothingThatWasSavedIsLost, "
     "BrokerTopicAdmin.WhoAsksForATopicThatCannotBeSavedIsToldOrNot, "
     "BrokerConfigFile.FaithfulAPowerLossMayTakeWhatWasSaved, BrokerLaws.EverySwitchBreaksThem",
     "ConfigManager, MixAll"},
    {"offsets.may-exceed-queue",
     "a power loss can leave a consumer offset beyond the end of its queue. The group's first pull "
     "moves it back to the current end, so only messages that were stored before that pull are "
     "never consumed. If the queue has grown past the offset by then, all messages below it are "
     "skipped",
     "the broker lowers the offset to the end of the queue when it starts, and does not start "
     "unless that is saved",
     "BrokerBehaviour.AnOffsetBehindTheEndOfItsQueueStaysOrNot, BrokerLaws.EverySwitchBreaksThem",
     "ConsumerOffsetManager, DefaultMessageStore, tulios/kafkajs#818"},
    {"internal.writes-not-awaited",
     "a message that a consumer sends back, or whose delay has expired, is stored without waiting "
     "for a flush or a slave, regardless of flushDiskType and brokerRole",
     "both wait like a send, and a send-back returns the same statuses, such as FLUSH_DISK_TIMEOUT",
     "BrokerBehaviour.ASendBackIsAnsweredBeforeItsFlushOrAfterIt, BrokerLaws.EverySwitchBreaksThem",
     "AbstractSendMessageProcessor, ScheduleMessageService"},
    {"registration.waits-for-files",
     "one thread registers the broker, saves consumer offsets (every 5 s, even if there are none) "
     "and, on a slave, copies the master's "
     "metadata. If one of these hangs, the others stall, and name servers drop the broker after "
     "120 s",
     "each job runs independently",
     "scenarios/incidents/b055-hung-file-call.json, "
     "BrokerRegistration.AFileCallThatHangsStopsRegistrationsOrNot",
     "BrokerController, apache/rocketmq#9622"},
    {"topic.numbers-start-again",
     "the queues of a deleted and recreated topic restart at offset 0, while old records with the "
     "same offsets are still in the log. A recovery or a slave that dispatches the old records "
     "gives them the entries of the new ones, so all new ones but the first are in no queue",
     "the queues continue from their old offsets, which config/deletedTopics.json records; the "
     "store refuses messages for a topic while it is being deleted. A slave that discards its "
     "whole log also keeps its queues' offsets",
     "BrokerTopicDeletion.NumbersOfATopicThatIsMadeAgainStartAgainOrGoOn, "
     "BrokerTopicDeletion.NewMessagesOfATopicThatWasMadeAgainAreLostInARecoveryOrNot, "
     "BrokerTopicDeletion.WhatIsSentMeanwhileIsTakenOrRefused",
     "DefaultMessageStore, ConsumeQueue"},
    {"ha.sync-waits-for-nobody",
     "a SYNC_MASTER with the default inSyncReplicas=1 waits for no slave. Since 5.4.0, a master in "
     "Controller mode also stops waiting for a slave as soon as their connection closes",
     "it waits for at least one slave; in Controller mode, for the controller's SyncStateSet and "
     "for "
     "minInSyncReplicas copies",
     "HaBehaviour.ASyncMasterWaitsForNobodyByDefaultOrForOneSlave",
     "CommitLog, AutoSwitchHAService"},
    {"ha.slave-acks-before-flush", "a slave acknowledges data that is only in its page cache",
     "a slave acknowledges only flushed data; with ASYNC_FLUSH it flushes before each report",
     "HaBehaviour.ASlaveAcknowledgesBeforeItsFlushOrAfterIt, "
     "scenarios/incidents/b035-failing-slave-disk.json",
     "DefaultHAClient, CommitLog, alibaba/rocketmq#359"},
    {"ha.report-beyond-end-counts",
     "a slave's report of an offset beyond the end of the master's log counts as a copy, and "
     "releases every send up to that offset",
     "the master closes the connection and refuses that address until it restarts, because the "
     "slave's log has diverged",
     "scenarios/incidents/b046-slave-ahead.json",
     "DefaultHAConnection, GroupTransferService, apache/rocketmq#3015"},
    {"ha.ships-nothing-deleted",
     "a slave that needs data which its master has deleted receives only heartbeats forever. The "
     "connection stays up, and the master logs the warning 'Offset not matched' every 100 ms",
     "the master logs an error and closes the connection each time the slave connects",
     "HaBehaviour.ASlaveBehindWhatIsDeletedIsToldOfOrNot",
     "DefaultHAConnection, MappedFileQueue, apache/rocketmq#3388"},
    {"ha.ships-unflushed",
     "a master replicates data that is only in its page cache. After a power loss its slave has "
     "more data than the master, and the two logs never agree again",
     "with SYNC_FLUSH the master replicates only flushed data",
     "scenarios/found/slave-ahead-of-flush.json", "DefaultHAConnection, apache/rocketmq#3015"},
    {"ha.empty-slave-skips-files",
     "an empty slave receives only the last CommitLog file, but its report counts as a copy of "
     "everything before it. If its first append fails, its log starts with the next frame",
     "an empty slave receives the whole log, and reconnects after a failed append",
     "scenarios/found/empty-slave.json", "DefaultHAConnection, DefaultHAClient"},
    {"jvm.safepoint-coupling",
     "a JVM safepoint waits for a thread that is blocked reading or writing a mapped file, and "
     "every other thread stalls until that thread returns",
     "the safepoint does not wait, as if such accesses were native calls",
     "scenarios/storage/safepoint.json", "DefaultMappedFile, apache/rocketmq#2387"},
    {"jvm.crashes-on-mapped-error",
     "the JVM dies of SIGBUS when a record cannot be copied to or from a mapped CommitLog file, "
     "for example on a full disk or a read-only file system. This is how JDK 8 and 11 behave; JDK "
     "17 throws an InternalError some time after the copy",
     "the send, the pull or the slave's append fails, and the broker keeps running",
     "scenarios/storage/mapped-write-error.json",
     "CommitLog, DefaultMappedFile, DefaultPullMessageResultHandler, apache/rocketmq#3511, "
     "apache/rocketmq#9693"},
    {"ha.compares-lengths",
     "a slave continues at the end of its own log, whatever the master has before that offset. If "
     "the master has lost its tail and written other messages there, the two logs differ for good",
     "the brokers keep a list of epochs. A slave removes the records that its master lacks, starts "
     "again if the master has deleted what it needs, and refuses a master with a different log",
     "scenarios/found/diverged-slave.json", "DefaultHAClient, DefaultHAConnection"},
    {"route.last-master-wins",
     "a promotion does not change a broker's stateVersion, so an old master that returns takes the "
     "route back with every registration",
     "a promotion or a takeover raises the stateVersion, and a name server refuses masters with a "
     "lower one until it restarts",
     "scenarios/found/deposed-master.json", "RouteInfoManager"},
    {"offsets.master-ignores-slaves",
     "a master that returns serves its own consumer offsets, although consumers have committed "
     "higher ones to its slaves meanwhile",
     "a starting master first takes the higher offsets of the slaves that it can reach; a slave "
     "that cannot copy them for lack of an address tries again every 3 s",
     "scenarios/found/returning-master-offsets.json", "SlaveSynchronize, BrokerPreOnlineService"},
    {"raft.acks-before-sync",
     "DLedger answers votes and appends without an fsync, so a power loss can undo a vote or a "
     "committed entry",
     "the term, the vote and the entries are durable before a member answers",
     "RaftSwitches.AnEntryThatWasNotSyncedIsLostOrNot", "MemberState, DLedgerMmapFileStore"},
    {"raft.commits-earlier-terms",
     "a DLedger leader commits entries of earlier terms by counting their copies, so a later "
     "leader can replace a committed entry",
     "such entries are committed only together with an entry of the leader's own term",
     "RaftSwitches.AnEntryOfAnEarlierTermIsCommittedByCountingOrNot", "DLedgerEntryPusher"},
    {"epoch.file-not-synced",
     "the epoch file and the broker's identity are rewritten in place without an fsync, so a power "
     "loss can undo or empty them",
     "both files are replaced atomically and durably",
     "scenarios/controller/windows/epoch-file.json", "CheckpointFile, MetadataFile"},
    {"epoch.history-has-gaps",
     "the epoch file omits a term without messages, a slave can miss an epoch, and a slave without "
     "epochs is never truncated",
     "every term is recorded on the master and on its slaves, and a slave without epochs keeps no "
     "more than the part before the master's first epoch",
     "scenarios/controller/windows/epoch-gap.json",
     "EpochFileCache, AutoSwitchHAConnection, AutoSwitchHAClient"},
    {"controller.master-resumes-epoch",
     "a master that restarts before the controller replaces it continues in its old epoch, even if "
     "it has lost the end of its log. Its slaves then truncate acknowledged messages, or diverge",
     "a restarted master asks for a new election, in which the other members of the SyncStateSet "
     "are preferred",
     "scenarios/controller/windows/master-resumes.json", "ReplicasManager, ReplicasInfoManager"},
    {"controller.proposal-never-ends",
     "a master waits for a replica that it has proposed for the SyncStateSet until the set next "
     "changes, even if the controller never accepted the replica and the replica is dead",
     "the master repeats or withdraws its proposal until the controller has raised the set's epoch",
     "scenarios/controller/windows/stuck-proposal.json", "AutoSwitchHAService, ReplicasManager"},
    {"ha.follows-deposed-master",
     "a slave follows whichever master a name server names, and truncates its log to match, even "
     "if that master has been replaced",
     "a slave refuses a master whose epoch is older than the one that the controller has announced",
     "scenarios/controller/windows/deposed-master.json", "AutoSwitchHAClient, BrokerController"},
    {"dledger.accepts-torn-entry",
     "DLedger stores no checksum of an entry, so its recovery keeps an entry whose header has "
     "survived a power loss and whose body has not",
     "each entry has a checksum, and recovery ends the log before the first wrong one",
     "scenarios/dledger/windows/torn-entry.json", "DLedgerMmapFileStore"},
    {"dledger.recovery-damages-queues",
     "after a crash, recovery adds uncommitted entries to the ConsumeQueues, and then truncates "
     "the queues 48 bytes too early for each entry of the last file",
     "recovery dispatches only committed entries, and truncates the queues at the end of the log",
     "scenarios/dledger/windows/queues-cut-short.json, "
     "scenarios/dledger/windows/uncommitted-in-queue.json",
     "DLedgerCommitLog, apache/rocketmq#9084"},
    {"dledger.timeout-is-error",
     "a send without a majority after 2.5 s gets an error, although its entry may be committed "
     "later",
     "such a send gets FLUSH_SLAVE_TIMEOUT, which says that the message may be stored",
     "scenarios/dledger/windows/failed-but-stored.json", "DLedgerCommitLog"},
    {"topic.slave-fails-on-attributes",
     "in 5.3.2 and 5.3.3, a slave deletes its topics when it synchronises, and stops copying at "
     "the first one with an attribute. After a failover, the new master lacks topics",
     "a slave copies every topic, as in the other releases",
     "scenarios/controller/windows/lost-topics.json", "SlaveSynchronize, apache/rocketmq#9403"},
}};

}  // namespace

const BehaviourText& describe(BehaviourSwitch which) {
  return kTexts.at(static_cast<std::size_t>(which));
}

std::string_view name_of(BehaviourSwitch which) { return describe(which).name; }

std::optional<BehaviourSwitch> behaviour_switch_named(std::string_view name) {
  for (std::uint16_t i = 0; i < static_cast<std::uint16_t>(BehaviourSwitch::count_); ++i) {
    const auto which = static_cast<BehaviourSwitch>(i);
    if (name_of(which) == name) return which;
  }
  return std::nullopt;
}

std::optional<Behaviour> Behaviour::preset(std::string_view name) {
  const bool hardened = name == "hardened" || name.starts_with(kHardenedPrefix);
  if (!hardened && !name.starts_with(kFaithfulPrefix)) return std::nullopt;
  const std::optional<RocketMqRelease> release =
      name == "hardened" ? kDefaultRelease : release_named(name.substr(name.find('-') + 1));
  if (!release) return std::nullopt;
  Behaviour behaviour(*release);
  if (hardened) behaviour.hardened_.set();
  return behaviour;
}

std::string Behaviour::preset_on(std::string_view preset, RocketMqRelease release) {
  const bool hardened = !preset.starts_with(kFaithfulPrefix);
  if (hardened && release == kDefaultRelease) return "hardened";
  return std::string(hardened ? kHardenedPrefix : kFaithfulPrefix).append(version_of(release));
}

std::span<const std::string_view> Behaviour::preset_names() { return kPresets; }

}  // namespace drydock
