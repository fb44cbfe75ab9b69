// The changes that an operator can make against each root cause of reports/diagnosis.
#include <fmt/core.h>

#include <algorithm>

#include "scenarios/src/explore/remedies.hpp"

namespace drydock::scenarios {
namespace {

using reports::Cause;

Remedy conf_remedy(const char* key, const std::string& value, const char* cost = "") {
  return {Remedy::Of::broker_conf, key, value, cost};
}

std::vector<Remedies> against_full_disk(const Retention& rules) {
  const Retention defaults;
  Remedies faster;
  if (!rules.clean_file_forcibly_enable) {
    faster.push_back(conf_remedy("cleanFileForciblyEnable", "true",
                                 "Files are then deleted even if consumers have not read them."));
  }
  if (rules.delete_commit_log_files_interval > defaults.delete_commit_log_files_interval) {
    faster.push_back(conf_remedy("deleteCommitLogFilesInterval", "100"));
  }
  std::vector<Remedies> all;
  if (!faster.empty()) all.push_back(faster);
  faster.push_back(conf_remedy("deleteFileBatchMax", "100"));
  all.push_back(faster);
  return all;
}

std::vector<Remedies> against_missing_copy(const Drill& drill) {
  const Remedies alone = {conf_remedy("brokerRole", "ASYNC_MASTER",
                                      "Messages can then be lost with the master's host.")};
  if (slaves_of(drill, 0) == 0) return {alone};
  return {{{Remedy::Of::slaves, "", ""}}, alone};
}

std::vector<Remedies> against_slow_disk(const StoreConfiguration& store) {
  const Remedy patient{Remedy::Of::producers, "timeout", R"("30 s")", "Sends then wait instead."};
  std::vector<Remedies> all = {{conf_remedy("syncFlushTimeout", "30000"),
                                conf_remedy("waitTimeMillsInSendQueue", "30000"),
                                conf_remedy("osPageCacheBusyTimeOutMills", "30000"), patient}};
  if (store.flush_disk_type == FlushDiskType::sync_flush) {
    all.push_back({conf_remedy("flushDiskType", "ASYNC_FLUSH",
                               "A power loss can then lose acknowledged messages.")});
  } else if (!store.transient_store_pool_enable) {
    all.push_back({conf_remedy("transientStorePoolEnable", "true",
                               "A crash of the broker can then lose acknowledged messages.")});
  }
  return all;
}

std::vector<Remedies> against_large_messages(const Drill& drill) {
  std::int64_t largest = 0;
  for (const ProducerSpec& producer : drill.producers) {
    largest = std::max(largest, producer.body_bytes);
  }
  return {{conf_remedy("maxMessageSize", std::to_string(largest),
                       "Producers have a limit of the same name.")}};
}

}  // namespace

std::vector<Remedies> remedies_against(Cause cause, const Drill& drill, const Cell& cell) {
  const StoreConfiguration& store = master_of(drill, cell).store;
  const Remedies keep_files = {conf_remedy("cleanFileForciblyEnable", "false",
                                           "Sends are refused if the disk gets over 90% full.")};
  switch (cause) {
    case Cause::disk_full: return against_full_disk(store.retention);
    case Cause::forced_deletion:
    case Cause::stranded_slave: return {keep_files};
    case Cause::expiry: {
      const std::int64_t hours = store.retention.file_reserved_time.count_ms() / 3'600'000;
      return {
          {conf_remedy("fileReservedTime", std::to_string(std::max<std::int64_t>(hours * 2, 72)),
                       "The log then needs more disk space.")}};
    }
    case Cause::message_too_large: return against_large_messages(drill);
    case Cause::missing_copy:
    case Cause::slow_slave: return against_missing_copy(drill);
    case Cause::slow_disk:
    case Cause::broker_busy: return against_slow_disk(store);
    case Cause::missing_topic: return {{conf_remedy("autoCreateTopicEnable", "true")}};
    case Cause::out_of_files: return {{{Remedy::Of::hosts, "open_files", "65536"}}};
    case Cause::retries:
      return {{{Remedy::Of::producers, "retries", "0",
                "The application must then handle failed sends; idempotent consumers are safer."}}};
    case Cause::stale_offsets: return {{conf_remedy("flushConsumerOffsetInterval", "1000")}};
    case Cause::reused_offsets: return {{conf_remedy("flushDiskType", "SYNC_FLUSH")}};
    case Cause::slow_start:
      return {{{Remedy::Of::jvms, "pre_touch", "false",
                "Without -XX:+AlwaysPreTouch, the first use of the heap is slower."}}};
    default: return {};
  }
}

}  // namespace drydock::scenarios
