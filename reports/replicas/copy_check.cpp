#include "reports/replicas/copy_check.hpp"

#include <fmt/format.h>

#include <string>

namespace drydock::reports {
namespace {

KeySet intact_keys(const History& history, const FinalStore& store, const auto& counts) {
  KeySet keys(history.sends.size() + 1);
  if (!store.read) return keys;
  for (const StoredCopy& copy : store.copies) {
    if (copy.key_known && copy.intact && history.has(copy.key) && counts(copy))
      keys[copy.key] = true;
  }
  return keys;
}

const char* why_not_in_log(std::int64_t offset, const FinalStore& store, bool leads) {
  if (offset < store.begin_offset) return "its CommitLog begins after";
  if (offset >= store.end_offset) return "it has not copied";
  return leads ? "its disk is damaged at or before" : "its CommitLog differs from the master's at";
}

}  // namespace

KeySet served_keys(const History& history, const FinalStore& store) {
  return intact_keys(history, store, [](const StoredCopy& copy) { return copy.in_queue; });
}

void check_copy(const History& history, const CopyDuty& duty, const FinalStore& store,
                CopyAudit& audit) {
  const KeySet queued = served_keys(history, store);
  const KeySet logged = intact_keys(history, store, [&duty](const StoredCopy& copy) {
    return copy.physical_offset < duty.recovered_to;
  });
  for (const SendRecord& send : history.sends) {
    if (send.outcome != SendOutcome::acked || !duty.served[send.key] ||
        history.group_of(send) != duty.group || !duty.range.holds(send.physical_offset))
      continue;
    ++audit.compared;
    if (queued[send.key] && logged[send.key]) continue;
    audit.unqueued += logged[send.key] ? 1 : 0;
    audit.uncopied += send.physical_offset >= store.end_offset ? 1 : 0;
    if (++audit.missing > 1) continue;
    audit.state = CopyState::damaged;
    audit.detail =
        fmt::format("{} offset {}",
                    logged[send.key] ? "it has no ConsumeQueue entry for"
                                     : why_not_in_log(send.physical_offset, store, audit.leads),
                    send.physical_offset);
  }
}

}  // namespace drydock::reports
