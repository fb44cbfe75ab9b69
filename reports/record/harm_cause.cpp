#include "reports/record/harm_cause.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace drydock::reports {
namespace {

constexpr auto kHarmCauses = std::to_array<HarmCauseDef>({
    {"store-destroyed", RiskKind::loss, "The only copy was on a disk that is gone."},
    {"store-erased", RiskKind::loss, "The store is on no persistent volume."},
    {"not-replicated", RiskKind::loss, "The broker that took over never had the messages."},
    {"unflushed", RiskKind::loss, "The messages were only in the page cache."},
    {"in-pool", RiskKind::loss, "The messages were only in the transient store pool."},
    {"flush-lie", RiskKind::loss, "A disk confirmed a flush without doing it."},
    {"log-damaged", RiskKind::loss, "The CommitLog was truncated, or a part of it cannot be read."},
    {"not-in-queue", RiskKind::loss,
     "Recovery after a power loss does not restore all ConsumeQueue entries."},
    {"failed-write", RiskKind::loss, "A failed fsync counts as a flush."},
    {"queues-truncated", RiskKind::loss,
     "After a restart, the broker has no ConsumeQueue entry for some messages."},
    {"slave-memory", RiskKind::loss,
     "A replica acknowledges messages that are only in its page cache."},
    {"diverged-slave", RiskKind::loss,
     "A slave keeps records that its master has lost, so their logs diverge.", "",
     "After a master's host has crashed, give each slave a copy of its store."},
    {"empty-master", RiskKind::loss,
     "An empty master takes writes and fetches nothing from a slave.", "Promote a slave instead."},
    {"empty-slave", RiskKind::loss, "An empty slave gets only the last CommitLog file.",
     "Give it a copy of the master's store."},
    {"stalled-slave", RiskKind::loss, "A replica runs, but does not copy its master's log."},
    {"stray-client", RiskKind::loss,
     "The master takes any bytes on its HA port for a slave's offset."},
    {"recreated-topic", RiskKind::loss,
     "A slave keeps the old ConsumeQueues of a deleted topic, and leaves the new messages out of "
     "them."},
    {"unwritten-records", RiskKind::loss,
     "On a full disk, a write to a mapped file fails and leaves a record incomplete."},
    {"deleted-unread", RiskKind::deleted_unread, "A nearly full disk loses unread files.",
     "cleanFileForciblyEnable=false prevents it."},
    {"state-files", RiskKind::broker_down, "A crash can zero a file in config/ and its .bak.",
     "XFS or 5.3.4 prevents this outage, and so does dioread_lock on a healthy disk.",
     "To start the broker, restore or remove both files. Removal loses their offsets or topics."},
    {"failed-start", RiskKind::broker_down, "A broker does not start on its store.", "",
     "'drydock store verify' names the files to restore or remove."},
    {"reused-offsets", RiskKind::skipped,
     "A consumer read messages that the master then lost, and new ones got their queue offsets."},
    {"new-queue", RiskKind::skipped,
     "A group starts at the end of a new queue whose first message is no longer in memory "
     "(apache/rocketmq#9307).",
     "CONSUME_FROM_FIRST_OFFSET prevents it."},
    {"no-writes", RiskKind::stays_down, "Writes never resumed."},
    {"torn-record", RiskKind::torn,
     "Recovery kept a partly written record that was never acknowledged."},
    {"refused-but-stored", RiskKind::torn, "A send was refused, but its message was stored."},
});
static_assert(kHarmCauses.size() == static_cast<std::size_t>(HarmCause::count_));

}  // namespace

const HarmCauseDef& definition_of(HarmCause cause) {
  return kHarmCauses.at(static_cast<std::size_t>(cause));
}

std::optional<HarmCause> harm_cause_named(std::string_view name) {
  const auto* const found = std::ranges::find(kHarmCauses, name, &HarmCauseDef::name);
  if (found == kHarmCauses.end()) return std::nullopt;
  return static_cast<HarmCause>(found - kHarmCauses.begin());
}

std::string_view name_of(Onset onset) {
  constexpr std::array kOnsetNames = {"now", "restart", "switchover"};
  return kOnsetNames.at(static_cast<std::size_t>(onset));
}

void add_sighting(HarmCauses& causes, HarmCause cause, HarmSighting seen) {
  HarmSighting& known = causes.try_emplace(cause, seen).first->second;
  if (std::pair(seen.onset, -seen.amount) < std::pair(known.onset, -known.amount)) known = seen;
}

}  // namespace drydock::reports
