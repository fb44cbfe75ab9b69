#include "reports/loss/kinds.hpp"

#include <algorithm>
#include <optional>

namespace drydock::reports {
namespace {

Cause kind_of_copy(CopyEnd end) {
  switch (end) {
    case CopyEnd::not_received: return Cause::not_replicated;
    case CopyEnd::page_cache_lost: return Cause::unflushed;
    case CopyEnd::destroyed: return Cause::store_destroyed;
    case CopyEnd::disk_cache_lost: return Cause::flush_lie;
    case CopyEnd::pool_lost: return Cause::in_pool;
    case CopyEnd::store_erased: return Cause::store_erased;
    case CopyEnd::kept:
    case CopyEnd::cut_by_recovery:
    case CopyEnd::file_system_lost:
    case CopyEnd::count_: break;
  }
  return Cause::log_damaged;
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

Cause kind_of_message(const LostMessage& message, const RunResult& run) {
  if (message.in_log_at >= 0) return Cause::not_in_queue;
  const auto read = std::ranges::find_if(run.replicas, [&message](const ReplicaFacts& replica) {
    return replica.read && replica.group == message.group;
  });
  const bool disk_is_gone = std::ranges::any_of(run.faults, [](const FaultFact& fault) {
    return fault.kind == "disk.destroy" && fault.began_ns >= 0;
  });
  if (read == run.replicas.end() || read->destroyed || disk_is_gone) return Cause::store_destroyed;
  const auto index = static_cast<std::size_t>(read - run.replicas.begin());
  return index < message.histories.size() ? kind_of_copy(deciding_end(message, run, index))
                                          : Cause::log_damaged;
}

bool is_unreleased(const LostMessage& message, const RunResult& run) {
  const std::int64_t stranded = run.deferred.delays.value_or(DelayReport()).stranded +
                                run.deferred.transactions.value_or(TransactionReport()).stranded;
  if (stranded == 0 || message.in_log_at >= 0) return false;
  if (stranded == std::ssize(run.loss.lost)) return true;
  for (std::size_t i = 0; i < message.histories.size() && i < run.replicas.size(); ++i) {
    if (message.histories[i].end == CopyEnd::kept && run.replicas[i].read) return true;
  }
  return false;
}

LossKinds loss_kinds_of(const RunResult& run) {
  LossKinds kinds;
  for (const LostMessage& message : run.loss.lost) kinds.insert(kind_of_message(message, run));
  return kinds;
}

}  // namespace drydock::reports
