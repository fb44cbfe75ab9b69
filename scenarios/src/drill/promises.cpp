#include "scenarios/src/drill/promises.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/drill/units.hpp"

namespace drydock::scenarios {

namespace {

// Source: RocketMQ storage reference, sections 6.1, 7.2 and 7.3.
std::string promise_of_flush(const StoreConfiguration& store) {
  if (store.flush_disk_type == FlushDiskType::sync_flush) {
    return "flushDiskType=SYNC_FLUSH: SEND_OK means that the message is flushed, so it should "
           "survive a process kill and a power loss";
  }
  if (store.has_transient_pool()) {
    return "flushDiskType=ASYNC_FLUSH with transientStorePoolEnable=true: SEND_OK means that the "
           "message is in the broker's own memory, so a process kill can lose it until it is "
           "committed, and a power loss until it is flushed";
  }
  return "flushDiskType=ASYNC_FLUSH: SEND_OK means that the message is in the page cache, so it "
         "should survive a process kill; a power loss can lose it until it is flushed (every " +
         text_of(store.flush_interval_commit_log) + " if " +
         std::to_string(store.flush_commit_log_least_pages) +
         " pages are dirty, at the latest after " +
         text_of(store.flush_commit_log_thorough_interval) + ")";
}

}  // namespace

std::map<std::string, std::string> durability_settings(const BrokerConfiguration& configuration) {
  const StoreConfiguration& store = configuration.store;
  const bool sync = store.flush_disk_type == FlushDiskType::sync_flush;
  const bool waits = configuration.ha.role == BrokerRole::sync_master;
  std::map<std::string, std::string> settings = {
      {"brokerRole", waits ? "SYNC_MASTER" : "ASYNC_MASTER"},
      {"inSyncReplicas", std::to_string(configuration.ha.in_sync_replicas)},
      {"flushDiskType", sync ? "SYNC_FLUSH" : "ASYNC_FLUSH"},
      {"flushIntervalCommitLog", std::to_string(store.flush_interval_commit_log.count_ms())},
      {"flushCommitLogLeastPages", std::to_string(store.flush_commit_log_least_pages)},
      {"flushCommitLogThoroughInterval",
       std::to_string(store.flush_commit_log_thorough_interval.count_ms())},
      {"mappedFileSizeCommitLog", std::to_string(store.mapped_file_size_commit_log)},
      {"syncFlushTimeout", std::to_string(store.sync_flush_timeout.count_ms())}};
  if (has_rule(configuration.release(), ReleaseRule::sync_master_awaits_one_slave))
    settings.erase("inSyncReplicas");
  return settings;
}

std::vector<std::string> promises_of(const Drill& drill,
                                     const std::vector<BrokerConfiguration>& masters) {
  std::vector<std::string> promises;
  std::map<std::string, std::vector<std::string>> groups_by_promise;
  const auto add = [&](const std::string& promise, std::size_t group) {
    if (!groups_by_promise.contains(promise)) promises.push_back(promise);
    groups_by_promise[promise].push_back(drill.groups[group]);
  };
  for (std::size_t group = 0; group < masters.size(); ++group) {
    if (std::ranges::all_of(modes_of(drill), &HaRules::obeys_flush_type))
      add(promise_of_flush(masters[group].store), group);
    for (const HaRules* const mode : modes_of(drill)) {
      for (const std::string& promise : mode->guarantees(drill, masters[group]))
        add(promise, group);
    }
  }
  for (std::string& promise : promises) {
    const std::vector<std::string>& groups = groups_by_promise[promise];
    if (groups.size() < masters.size())
      promise = fmt::format("{}: {}", fmt::join(groups, ", "), promise);
  }
  return promises;
}

std::string promise_of(const WriterSpec& writer) {
  if (writer.acked == AckedWhen::synced) {
    std::string text = writer.name +
                       " counts a record as written once a sync has succeeded, so it " +
                       "should survive a process kill and a power loss";
    if (writer.after_error == AfterError::go_on) text += "; it retries a sync that fails";
    return text;
  }
  return writer.name +
         " counts a record as written once it is stored, so it should survive a process kill, but "
         "a power loss can lose it";
}

}  // namespace drydock::scenarios
