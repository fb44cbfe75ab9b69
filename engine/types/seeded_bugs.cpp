#include "engine/types/seeded_bugs.hpp"

#include <array>

namespace drydock {
namespace {

constexpr auto kBugTexts = std::to_array<SeededBugText>({
    {"ack-before-flush", "SYNC_FLUSH answers SEND_OK without waiting for the flush", ""},
    {"ack-before-copy", "a SYNC_MASTER answers SEND_OK without waiting for its slaves",
     "alibaba/rocketmq#421"},
    {"ack-before-append",
     "half of the sends are answered at once and stored up to half a second later", ""},
    {"recovery-keeps-torn-record",
     "recovery trusts a record's total size and ignores its checksum and field lengths", ""},
    {"dispatch-skips-tail", "recovery does not redispatch the end of the log",
     "apache/rocketmq#467"},
    {"promotion-keeps-half-message",
     "recovery truncates the log after a rejected record instead of before it", ""},
    {"recovery-starts-at-newest-file",
     "recovery begins at the newest file, whatever the checkpoint says", "apache/rocketmq#1434"},
    {"recovery-appends-behind-hole",
     "after a crash the next record starts on a new page and leaves a gap of zeros",
     "cloudamqp/lavinmq#384"},
    {"load-refuses-unfinished-file", "an empty last file of the log keeps the store from starting",
     "logcabin/logcabin#221"},
    {"replica-checkpoint-stays",
     "a slave never advances its checkpoint, so it scans its whole log after a crash",
     "apache/rocketmq#1456"},
    {"copy-wait-counts-wakeups",
     "the wait for a copy ends after five wake-ups, not at its deadline", "apache/rocketmq#1244"},
    {"slave-pulls-no-offsets", "a slave does not copy consumer offsets from its master",
     "alibaba/rocketmq#28"},
    {"disk-stays-full", "the broker keeps refusing sends after disk space is freed",
     "alibaba/rocketmq#331"},
    {"index-chain-loops",
     "entries of an index file link to each other in pairs, so their chain never ends",
     "apache/rocketmq#8018"},
    {"load-refuses-short-queue",
     "a queue that is shorter than its minimum keeps the store from starting",
     "apache/rocketmq#10108"},
    {"pull-answers-backwards", "a pull returns its messages in reverse order", ""},
    {"flush-covers-late-appends", "data appended during a flush counts as flushed", ""},
    {"flush-failure-answered-ok", "a send whose flush has failed or timed out gets SEND_OK",
     "apache/rocketmq#2706"},
    {"dispatch-before-flush",
     "with SYNC_FLUSH, consumers receive messages that are not yet flushed",
     "apache/rocketmq#8239"},
    {"copy-wait-ends-at-record-start",
     "a slave counts as having a record when its log reaches the record's start", ""},
    {"copy-timeout-told-as-refusal",
     "a send that is stored, but not copied in time, is reported as refused", ""},
    {"recovery-keeps-units-behind-log", "recovery truncates the log but not the ConsumeQueues", ""},
    {"crash-taken-for-orderly-stop", "the abort file is ignored", ""},
    {"queue-offsets-start-again", "after a restart the messages of each queue are numbered from 0",
     ""},
    {"slave-connects-once", "a slave never reconnects", ""},
    {"pull-skips-message",
     "a pull that finds several messages returns a next offset that skips one", ""},
    {"full-frame-loses-last-byte",
     "a slave replaces the last byte of a full haTransferBatchSize frame with zero", ""},
    {"back-off-never-ends", "once a flush has timed out, every later send first waits for a second",
     ""},
    {"contended-put-loses-properties",
     "a message that finds the put lock held is stored without its properties", ""},
    {"append-repeated-at-roll", "the first record of each new file is appended twice", ""},
    {"pulls-stay-closed-after-crash", "a store that has recovered from a crash returns no messages",
     ""},
    {"lazy-flush-syncs-nothing",
     "an asynchronous flush that is not a thorough one moves the flushed position without a sync",
     ""},
    {"rebalance-drops-remainder",
     "the queues that are left after an equal division are assigned to no consumer", ""},
    {"rebalance-ignores-offset",
     "a running consumer that takes over a queue starts at its end, not at the stored offset", ""},
    {"slave-trusts-lengths", "a slave keeps the records that its restarted master has lost",
     "apache/rocketmq#3015"},
    {"retention-ignores-age", "the deletion of expired files also deletes files that are new", ""},
    {"no-fence",
     "the shared disk is not reserved, and a master never checks that it is still the master",
     "rook/rook#1507"},
    {"lease-alone",
     "the shared disk is not reserved; a master steps down when it reads a newer lease",
     "tikv/tikv#964"},
    {"plain-preempt", "the claim does not abort or await what the old master has in flight", ""},
    {"no-first-purge", "the cache of the device is not purged before the claim", ""},
    {"no-second-purge", "the cache of the device is not purged after the claim", ""},
    {"no-processing-bit", "a shadow cannot see that its peer is recovering", ""},
    {"bit-in-lease-only",
     "only the lease, and not the reservation key, shows that its owner is recovering", ""},
    {"no-holder-check",
     "the claim preempts the current holder instead of the key that was found dead", ""},
    {"no-confirming-report", "a claim that succeeds is not confirmed by a reservation report",
     "linux-blktests/blktests#190"},
    {"mount-before-purge", "the second purge runs after the file system is mounted", ""},
    {"registrants-may-write",
     "the reservation is of type 3, under which a registered shadow may write", ""},
    {"shadow-may-not-read",
     "the reservation is of type 2, under which a shadow cannot read the lease", ""},
    {"trusts-listed-key",
     "a node recognises its registration by the key instead of the host identifier",
     "ClusterLabs/fence-agents#517"},
    {"lease-ignores-data-path",
     "the lease is renewed for as long as the broker answers on the network",
     "cloudamqp/lavinmq#2151"},
});
static_assert(kBugTexts.size() == static_cast<std::size_t>(SeededBug::count_));

}  // namespace

const SeededBugText& describe(SeededBug bug) { return kBugTexts.at(static_cast<std::size_t>(bug)); }

std::string_view name_of(SeededBug bug) { return describe(bug).name; }

std::optional<SeededBug> seeded_bug_named(std::string_view name) {
  for (std::uint16_t i = 0; i < static_cast<std::uint16_t>(SeededBug::count_); ++i) {
    const auto bug = static_cast<SeededBug>(i);
    if (name_of(bug) == name) return bug;
  }
  return std::nullopt;
}

}  // namespace drydock
