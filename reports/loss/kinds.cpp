#include "reports/loss/kinds.hpp"

#include <algorithm>
#include <optional>

#include "reports/record/harm_cause.hpp"

namespace drydock::reports {
namespace {

LossKind kind_of_copy(CopyEnd end) {
  switch (end) {
    case CopyEnd::not_received: return LossKind::not_replicated;
    case CopyEnd::page_cache_lost: return LossKind::unflushed;
    case CopyEnd::destroyed: return LossKind::store_destroyed;
    case CopyEnd::disk_cache_lost: return LossKind::flush_lie;
    case CopyEnd::pool_lost: return LossKind::in_pool;
    case CopyEnd::store_erased: return LossKind::store_erased;
    case CopyEnd::kept:
    case CopyEnd::cut_by_recovery:
    case CopyEnd::file_system_lost:
    case CopyEnd::count_: break;
  }
  return LossKind::log_damaged;
}

// A broker truncates its log to follow a master that lacks the message. The cause of the loss is
// then that of the master, even if this broker leads later.
CopyEnd deciding_end(const LostMessage& message, const RunResult& run, std::size_t broker) {
  const CopyHistory& copy = message.histories.at(broker);
  if (copy.end != CopyEnd::cut_by_recovery) return copy.end;
  const std::size_t master = master_at(run, message.group, copy.ended_ns).value_or(broker);
  const CopyHistory& followed = message.histories.at(master);
  const bool lacked_it = followed.end != CopyEnd::kept && followed.end != CopyEnd::destroyed &&
                         followed.ended_ns < copy.ended_ns;
  return lacked_it ? deciding_end(message, run, master) : copy.end;
}

}  // namespace

std::optional<std::size_t> master_at(const RunResult& run, std::int32_t group,
                                     std::int64_t time_ns) {
  std::optional<std::size_t> master;
  std::int64_t since_ns = -1;
  for (std::size_t i = 0; i < run.replicas.size(); ++i) {
    if (run.replicas[i].group != group) continue;
    for (const MasterBegin& begin : run.replicas[i].master_begins) {
      if (begin.at_ns > time_ns || begin.at_ns < since_ns) continue;
      master = i;
      since_ns = begin.at_ns;
    }
  }
  return master;
}

LossKind kind_of_message(const LostMessage& message, const RunResult& run) {
  if (message.in_log_at >= 0) return LossKind::not_in_queue;
  const auto read = std::ranges::find_if(run.replicas, [&message](const ReplicaFacts& replica) {
    return replica.read && replica.group == message.group;
  });
  const bool disk_is_gone = std::ranges::any_of(run.faults, [](const FaultFact& fault) {
    return fault.kind == "disk.destroy" && fault.began_ns >= 0;
  });
  if (read == run.replicas.end() || read->destroyed || disk_is_gone)
    return LossKind::store_destroyed;
  const auto index = static_cast<std::size_t>(read - run.replicas.begin());
  return index < message.histories.size() ? kind_of_copy(deciding_end(message, run, index))
                                          : LossKind::log_damaged;
}

std::string_view name_of(LossKind kind) {
  static_assert(static_cast<HarmCause>(LossKind::count_) == HarmCause::failed_write);
  return definition_of(static_cast<HarmCause>(kind)).name;
}

LossKinds loss_kinds_of(const RunResult& run) {
  LossKinds kinds;
  for (const LostMessage& message : run.loss.lost) kinds.insert(kind_of_message(message, run));
  return kinds;
}

}  // namespace drydock::reports
