#include "reports/record/drill_result.hpp"
#include "reports/record/final_store.hpp"
#include "reports/record/numbers.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

std::string_view name_of(CopyFate fate) {
  switch (fate) {
    case CopyFate::not_received: return "not-received";
    case CopyFate::destroyed: return "destroyed";
    case CopyFate::behind_last_flush: return "behind-last-flush";
    case CopyFate::flushed: return "flushed";
    case CopyFate::in_pool: return "in-pool";
    case CopyFate::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(CopyEnd end) {
  switch (end) {
    case CopyEnd::not_received: return "not-received";
    case CopyEnd::kept: return "kept";
    case CopyEnd::page_cache_lost: return "page-cache-lost";
    case CopyEnd::destroyed: return "destroyed";
    case CopyEnd::cut_by_recovery: return "cut-by-recovery";
    case CopyEnd::disk_cache_lost: return "disk-cache-lost";
    case CopyEnd::file_system_lost: return "file-system-lost";
    case CopyEnd::pool_lost: return "pool-lost";
    case CopyEnd::store_erased: return "store-erased";
    case CopyEnd::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(Stage stage) {
  switch (stage) {
    case Stage::detect: return "detect";
    case Stage::decide: return "decide";
    case Stage::fence: return "fence";
    case Stage::attach: return "attach";
    case Stage::check: return "check";
    case Stage::mount: return "mount";
    case Stage::recover: return "recover";
    case Stage::resync: return "resync";
    case Stage::route: return "route";
    case Stage::client: return "client";
    case Stage::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(TakeoverStep step) {
  switch (step) {
    case TakeoverStep::purge_before: return "purge_before";
    case TakeoverStep::claim: return "claim";
    case TakeoverStep::purge_after: return "purge_after";
    case TakeoverStep::check: return "check";
    case TakeoverStep::mount: return "mount";
    case TakeoverStep::read_back: return "read_back";
    case TakeoverStep::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(Steady steady) {
  switch (steady) {
    case Steady::reached: return "reached";
    case Steady::no_baseline: return "no baseline";
    case Steady::load_too_short: return "the load ended too early";
    case Steady::not_reached: return "not reached before the load ended";
    case Steady::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(FileSystemEnd end) {
  switch (end) {
    case FileSystemEnd::journal_aborted: return "journal-aborted";
    case FileSystemEnd::remounted_read_only: return "remounted-read-only";
    case FileSystemEnd::host_panicked: return "host-panicked";
    case FileSystemEnd::shut_down: return "shut-down";
    case FileSystemEnd::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::pass: return "pass";
    case Verdict::safety: return "safety";
    case Verdict::slo: return "slo";
    case Verdict::liveness: return "liveness";
    case Verdict::inconclusive: return "inconclusive";
    case Verdict::harness: return "harness";
  }
  return "unnamed";
}

std::string_view name_of(Probe probe) {
  switch (probe) {
    case Probe::kernel_waits: return "kernel-waits";
    case Probe::disk_counters: return "disk-counters";
    case Probe::file_counters: return "file-counters";
    case Probe::disk_ownership: return "disk-ownership";
    case Probe::broker_counters: return "broker-counters";
    case Probe::engine_events: return "engine-events";
    case Probe::count_: break;
  }
  return "unnamed";
}

std::string why_not_checked(Probe missing) {
  return "not checked, because only --world sim has the probe " + std::string(name_of(missing));
}

std::string_view name_of(Comparison comparison) {
  switch (comparison) {
    case Comparison::equal: return "=";
    case Comparison::less_equal: return "<=";
    case Comparison::less: return "<";
    case Comparison::greater_equal: return ">=";
    case Comparison::greater: return ">";
  }
  return "unnamed";
}

std::string_view name_of(Over over) {
  switch (over) {
    case Over::every_run: return "every_run";
    case Over::total: return "total";
    case Over::p50: return "p50";
    case Over::p90: return "p90";
    case Over::p99: return "p99";
  }
  return "unnamed";
}

std::optional<std::int64_t> percent_of(Over over) {
  switch (over) {
    case Over::every_run:
    case Over::total: return std::nullopt;
    case Over::p50: return 50;
    case Over::p90: return 90;
    case Over::p99: return 99;
  }
  return std::nullopt;
}

std::string text_of(const StoredQueue& queue) {
  const std::string text = queue.topic + "/" + std::to_string(queue.queue_id);
  return queue.broker.empty() ? text : text + " of " + queue.broker;
}

std::string text_of_unread(const LostMessage& message) {
  return "message " + std::to_string(message.key) + " is in the log at " +
         std::to_string(message.in_log_at) + ", not in " + message.queue + " at " +
         std::to_string(message.queue_offset);
}

std::string text_of(const CellId& cell) {
  std::string text;
  for (const auto& [key, value] : cell) {
    if (!text.empty()) text += ",";
    text += key + "=" + value;
  }
  return text;
}

std::string why_open(const ExpectationResult& result) {
  if (result.missing_probe) return why_not_checked(*result.missing_probe);
  if (!result.doubt.empty()) return result.doubt;
  if (result.runs == 0) return "no run gave an answer";
  if (result.needs_more_seeds) {
    return "not seen in " + counted(result.runs, "run") + "; the drill is written for " +
           counted(result.expectation.seeds_of_drill, "seed");
  }
  return "needs " + std::to_string(result.expectation.seeds_at_least) +
         " runs that give an answer, and " + std::to_string(result.runs) + " did";
}

}  // namespace drydock::reports
