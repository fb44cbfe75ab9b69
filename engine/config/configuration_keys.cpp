#include "engine/config/configuration_keys.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <ranges>
#include <vector>

#include "engine/config/dledger_peers.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/types/nearest_name.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock {

namespace {

using Configuration = BrokerConfiguration;

bool set_name(std::string& into, std::string_view value) {
  // Names become parts of topic names, which have at most 255 bytes in a request.
  constexpr std::size_t kNameBytesMax = 200;
  if (value.empty() || value.size() > kNameBytesMax) return false;
  into = value;
  return true;
}

template <class T>
bool set_integer(T& into, std::string_view value, std::int64_t low, std::int64_t high) {
  if (value.starts_with('+')) value.remove_prefix(1);
  const auto number = parse_decimal<std::int64_t>(value);
  if (!number || *number < low || *number > high) return false;
  into = static_cast<T>(*number);
  return true;
}

// RocketMQ's durations are bare milliseconds.
bool set_ms(Duration& into, std::string_view value) {
  std::int64_t ms = 0;
  if (!set_integer(ms, value, 1, std::numeric_limits<std::int32_t>::max())) return false;
  into = Duration::ms(ms);
  return true;
}

// A pause, which may be none.
bool set_pause(Duration& into, std::string_view value) {
  std::int64_t ms = 0;
  if (!set_integer(ms, value, 0, std::numeric_limits<std::int32_t>::max())) return false;
  into = Duration::ms(ms);
  return true;
}

bool set_bool(auto& into, std::string_view value) {
  into = equal_ignoring_case(value, "true");
  return into || equal_ignoring_case(value, "false");
}

bool set_flush_disk_type(Configuration& configuration, std::string_view value) {
  const bool sync = value == "SYNC_FLUSH";
  configuration.store.flush_disk_type =
      sync ? FlushDiskType::sync_flush : FlushDiskType::async_flush;
  return sync || value == "ASYNC_FLUSH";
}

bool set_address(std::uint32_t& into, std::string_view value) {
  const std::optional<std::uint32_t> address = parse_address(value);
  if (address) into = *address;
  return address.has_value();
}

bool set_endpoints(std::vector<Endpoint>& into, std::string_view value) {
  std::optional<std::vector<Endpoint>> endpoints =
      value.empty() ? std::vector<Endpoint>() : parse_endpoints(value);
  if (endpoints) into = std::move(*endpoints);
  return endpoints.has_value();
}

// BrokerController treats an haMasterAddress of fewer than six characters as not set.
bool set_endpoint(std::optional<Endpoint>& into, std::string_view value) {
  const std::optional<Endpoint> endpoint = parse_endpoint(value);
  if (!endpoint && value.size() >= 6) return false;
  into = endpoint;
  return true;
}

bool set_broker_role(Configuration& configuration, std::string_view value) {
  BrokerRole& role = configuration.ha.role;
  if (value == "ASYNC_MASTER") role = BrokerRole::async_master;
  if (value == "SYNC_MASTER") role = BrokerRole::sync_master;
  if (value == "SLAVE") role = BrokerRole::slave;
  return value == "ASYNC_MASTER" || value == "SYNC_MASTER" || value == "SLAVE";
}

// This accepts every plug-in. set_broker_property reports those that are not simulated.
bool set_plug_in(Configuration& configuration, std::string_view value) {
  configuration.tiered.enabled =
      value == "org.apache.rocketmq.tieredstore.TieredMessageStore" &&
      !has_rule(configuration.release(), ReleaseRule::lacks_current_tiered_store);
  return true;
}

bool set_tiered_level(Configuration& configuration, std::string_view value) {
  constexpr std::string_view kLevels[] = {"DISABLE", "NOT_IN_DISK", "NOT_IN_MEM", "FORCE"};
  const auto* const named = std::ranges::find(kLevels, value);
  if (named == std::end(kLevels)) return set_integer(configuration.tiered.level, value, 0, 3);
  configuration.tiered.level = static_cast<TieredLevel>(named - std::begin(kLevels));
  return true;
}

// The runtime's file system knows neither "." nor "..", so they are resolved here.
bool set_path(std::string& into, std::string_view value) {
  constexpr std::size_t kFileNameBytesMax = 255;
  if (!value.starts_with('/')) return false;
  std::string path;
  for (const auto part : std::views::split(value, '/')) {
    const std::string_view name(part.begin(), part.end());
    if (name.size() > kFileNameBytesMax) return false;
    if (name == "..") {
      path.resize(path.empty() ? 0 : path.rfind('/'));
    } else if (!name.empty() && name != ".") {
      path.append("/").append(name);
    }
  }
  into = path.empty() ? "/" : path;
  return true;
}

// RocketMQ takes a comma-separated list of paths; this version takes one.
bool set_single_path(std::string& into, std::string_view value) {
  return value.find(',') == std::string_view::npos && set_path(into, value);
}

// A path that is not absolute leaves the file at its default place.
bool set_optional_path(std::string& into, std::string_view value) {
  if (!set_path(into, value)) into.clear();
  return true;
}

bool set_dledger(Configuration& configuration, std::string_view value) {
  const bool valid = set_bool(configuration.ha.dledger.enabled, value);
  configuration.store.dledger = configuration.ha.dledger.enabled;
  return valid;
}

// A simulation chooses the members' addresses and ids itself, so these three accept every value.
// check_start reports those with which RocketMQ does not start.
bool set_dledger_peers(Configuration& configuration, std::string_view value) {
  configuration.ha.dledger.peers = parse_dledger_peers(value);
  return true;
}

bool set_dledger_self_id(Configuration& configuration, std::string_view value) {
  configuration.store.dledger_self_id = is_plain_word(value, "._") ? value : "";
  return true;
}

bool set_preferred_leaders(Configuration& configuration, std::string_view value) {
  std::vector<std::string>& ids = configuration.ha.dledger.preferred_leaders;
  ids.clear();
  for (const auto id : std::views::split(value, ';')) ids.emplace_back(id.begin(), id.end());
  return true;
}

// A simulation needs only the number of controllers, so host names are no error here.
bool set_controllers(ControlledConfiguration& into, std::string_view value) {
  into.controllers = parse_endpoints(value).value_or(std::vector<Endpoint>());
  into.controller_count = static_cast<std::int32_t>(std::ranges::count_if(
      std::views::split(value, ';'), [](const auto& part) { return !part.empty(); }));
  if (value.contains(',')) into.controller_count = 0;  // RocketMQ splits only at semicolons.
  return true;
}

bool set_delay_levels(Configuration& configuration, std::string_view value) {
  std::optional<DelayLevels> levels = DelayLevels::parse(value);
  if (levels) configuration.store.delay_levels = std::move(*levels);
  return levels.has_value();
}

bool set_clean_forcibly_ratio(Configuration& configuration, std::string_view value) {
  return set_integer(configuration.store.retention.levels.clean_forcibly, value, 0, 100);
}

// Reads "04" or "04;16". The word "never" stands for every text that is not a list of numbers.
bool set_hours(std::vector<std::int32_t>& into, std::string_view value) {
  if (value.empty()) return false;
  if (value == "never") value = {};
  std::vector<std::int32_t> hours;
  while (!value.empty()) {
    const std::size_t end = std::min(value.find(';'), value.size());
    std::int32_t hour = 0;
    if (!set_integer(hour, value.substr(0, end), 0, 23)) return false;
    hours.push_back(hour);
    value.remove_prefix(std::min(end + 1, value.size()));
  }
  into = hours;
  return true;
}

constexpr std::int32_t kHoursMax = 1'000'000;
bool set_hours_long(Duration& into, std::string_view value) {
  std::int64_t hours = 0;
  if (!set_integer(hours, value, 0, kHoursMax)) return false;
  into = Duration::s(hours * 3600);
  return true;
}

constexpr std::string_view kPause = "milliseconds, a whole number from 0 to 2147483647";
constexpr std::string_view kPercent = "percent, a whole number from 0 to 100";
constexpr std::string_view kMs = "milliseconds, a whole number from 1 to 2147483647";
constexpr std::string_view kBool = "true or false";
constexpr std::string_view kText = "a name of 1 to 200 bytes";
// Sums over periods stay within 63 bits.
constexpr std::int64_t kColdBytesMax = std::int64_t{1} << 50;
constexpr std::int64_t kInt32Max = std::numeric_limits<std::int32_t>::max();

constexpr std::array kHonoured =
    {
        HonouredKey{"accessMessageInMemoryHotRatio", "percent, a whole number from 1 to 100",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.access_message_in_memory_hot_ratio, v, 1, 100);
                    }},
        HonouredKey{"accessMessageInMemoryMaxRatio", "percent, a whole number from 0 to 100",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.access_message_in_memory_max_ratio, v, 0, 100);
                    }},
        HonouredKey{"allAckInSyncStateSet", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.ha.controlled.all_ack, v);
                    }},
        HonouredKey{"asyncLearner", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.ha.controlled.async_learner, v);
                    }},
        HonouredKey{"autoCreateSubscriptionGroup", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.auto_create_subscription_group, v);
                    }},
        HonouredKey{"autoCreateTopicEnable", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.auto_create_topic_enable, v);
                    }},
        HonouredKey{"autoMessageVersionOnTopicLen", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.store.auto_message_version_on_topic_len, v);
                    }},
        HonouredKey{"brokerClusterName", kText,
                    [](Configuration& c, std::string_view v) {
                      return set_name(c.broker_cluster_name, v);
                    }},
        HonouredKey{"brokerElectionPriority", "a whole number",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.controlled.election_priority, v, -kInt32Max - 1,
                                         kInt32Max);
                    }},
        HonouredKey{"brokerFastFailureEnable", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.broker_fast_failure_enable, v);
                    }},
        HonouredKey{"brokerHeartbeatInterval", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.ha.controlled.heartbeat_interval, v);
                    }},
        HonouredKey{
            "brokerIP1", "an IPv4 address such as 10.20.16.31",
            [](Configuration& c, std::string_view v) { return set_address(c.broker_ip1, v); }},
        HonouredKey{
            "brokerIP2", "an IPv4 address such as 10.20.16.31",
            [](Configuration& c, std::string_view v) { return set_address(c.broker_ip2, v); }},
        HonouredKey{"brokerId", "a whole number",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.broker_id, v, std::numeric_limits<std::int64_t>::min(),
                                         std::numeric_limits<std::int64_t>::max());
                    }},
        HonouredKey{
            "brokerName", kText,
            [](Configuration& c, std::string_view v) { return set_name(c.broker_name, v); }},
        HonouredKey{"brokerNotActiveTimeoutMillis", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.ha.acting.inactive_timeout, v);
                    }},
        HonouredKey{"brokerPermission", "a whole number",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.broker_permission, v, -kInt32Max - 1, kInt32Max);
                    }},
        HonouredKey{"brokerRole", "ASYNC_MASTER, SYNC_MASTER or SLAVE", &set_broker_role},
        HonouredKey{"cgColdReadThreshold", "bytes, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.cg_cold_read_threshold, v, 1, kColdBytesMax);
                    }},
        HonouredKey{"checkCRCOnRecover", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.store.check_crc_on_recover, v);
                    }},
        HonouredKey{"checkSyncStateSetPeriod", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.ha.controlled.check_period, v);
                    }},
        HonouredKey{"cleanFileForciblyEnable", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.store.retention.clean_file_forcibly_enable, v);
                    }},
        HonouredKey{"cleanResourceInterval", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.store.retention.clean_interval, v);
                    }},
        HonouredKey{"coldCtrStrategyEnable", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.cold_ctr_strategy_enable, v); }},
        HonouredKey{
            "coldDataFlowControlEnable", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.store.cold_data_flow_control_enable, v); }},
        HonouredKey{"coldDataScanEnable", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.cold_data_scan_enable, v); }},
        HonouredKey{"commitCommitLogLeastPages", "pages of 4096 bytes, a whole number from 0",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.commit_commit_log_least_pages, v, 0, kInt32Max);
                    }},
        HonouredKey{"commitCommitLogThoroughInterval", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.store.commit_commit_log_thorough_interval, v);
                    }},
        HonouredKey{
            "commitIntervalCommitLog", kMs,
            [](Configuration& c,
               std::string_view v) { return set_ms(c.store.commit_interval_commit_log, v); }},
        HonouredKey{"commitLogRecoverMaxNum", "a whole number; 0 or less means 10",
                    [](Configuration& c, std::string_view v) {
                      using Limits = std::numeric_limits<std::int32_t>;
                      return set_integer(c.store.commit_log_recover_max_num, v, Limits::min(),
                                         Limits::max());
                    }},
        HonouredKey{"compressedRegister", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.compressed_register, v); }},
        HonouredKey{"controllerAddr", "HOST:PORT, with semicolons between several",
                    [](Configuration& c, std::string_view v) {
                      return set_controllers(c.ha.controlled, v);
                    }},
        HonouredKey{"controllerHeartBeatTimeoutMills", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.ha.controlled.heartbeat_timeout, v);
                    }},
        HonouredKey{
            "dLegerGroup", "a name",
            [](Configuration& c, std::string_view v) { return set_name(c.ha.dledger.group, v); }},
        HonouredKey{"dLegerPeers", "ID-HOST:PORT, with semicolons between several",
                    &set_dledger_peers},
        HonouredKey{"dLegerSelfId", "an id of dLegerPeers, such as n0", &set_dledger_self_id},
        HonouredKey{"defaultQueryMaxNum", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.default_query_max_num, v, 1, kInt32Max);
                    }},
        HonouredKey{"defaultTopicQueueNums", "a whole number from 1 to 65535",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.default_topic_queue_nums, v, 1, 65'535);
                    }},
        HonouredKey{"deleteCommitLogFilesInterval", kPause,
                    [](Configuration& c, std::string_view v) {
                      return set_pause(c.store.retention.delete_commit_log_files_interval, v);
                    }},
        HonouredKey{"deleteConsumeQueueFilesInterval", kPause,
                    [](Configuration& c, std::string_view v) {
                      return set_pause(c.store.retention.delete_consume_queue_files_interval, v);
                    }},
        HonouredKey{"deleteFileBatchMax", "a whole number from 1 to 2147483647",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.retention.delete_file_batch_max, v, 1, kInt32Max);
                    }},
        HonouredKey{"deleteWhen", "hours from 00 to 23, separated by semicolons, or never",
                    [](Configuration& c, std::string_view v) {
                      return set_hours(c.store.retention.delete_when, v);
                    }},
        HonouredKey{"destroyMapedFileIntervalForcibly", kPause,
                    [](Configuration& c, std::string_view v) {
                      return set_pause(c.store.retention.destroy_maped_file_interval_forcibly, v);
                    }},
        HonouredKey{
            "diskMaxUsedSpaceRatio", kPercent,
            [](Configuration& c,
               std::string_view
                   v) { return set_integer(c.store.retention.levels.max_used, v, 0, 100); }},
        HonouredKey{"diskSpaceCleanForciblyRatio", kPercent, &set_clean_forcibly_ratio},
        HonouredKey{"diskSpaceWarningLevelRatio", kPercent,
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.retention.levels.warning_level, v, 0, 100);
                    }},
        HonouredKey{
            "enableAutoInSyncReplicas", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.ha.acting.auto_in_sync_replicas, v); }},
        HonouredKey{
            "enableControllerMode", kBool,
            [](Configuration& c, std::string_view v) { return set_bool(c.ha.controller_mode, v); }},
        HonouredKey{"enableDLegerCommitLog", kBool, &set_dledger},
        HonouredKey{
            "enableSlaveActingMaster", kBool,
            [](Configuration& c, std::string_view v) { return set_bool(c.ha.acting.enabled, v); }},
        HonouredKey{
            "enabledAppendPropCRC", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.store.enabled_append_prop_crc, v); }},
        HonouredKey{"fastFailIfNoBufferInStorePool", kBool,
                    [](Configuration& c, std::string_view v) {
                      return set_bool(c.store.fast_fail_if_no_buffer_in_store_pool, v);
                    }},
        HonouredKey{"fileReservedTime", "hours, a whole number from 0 to 1000000",
                    [](Configuration& c, std::string_view v) {
                      return set_hours_long(c.store.retention.file_reserved_time, v);
                    }},
        HonouredKey{"flushCommitLogLeastPages", "pages of 4096 bytes, a whole number from 0",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.flush_commit_log_least_pages, v, 0, kInt32Max);
                    }},
        HonouredKey{"flushCommitLogThoroughInterval", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.store.flush_commit_log_thorough_interval, v);
                    }},
        HonouredKey{"flushCommitLogTimed", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.flush_commit_log_timed, v); }},
        HonouredKey{"flushConsumeQueueLeastPages", "pages of 4096 bytes, a whole number from 0",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.flush_consume_queue_least_pages, v, 0, kInt32Max);
                    }},
        HonouredKey{"flushConsumeQueueThoroughInterval", kMs,
                    [](Configuration& c, std::string_view v) {
                      return set_ms(c.store.flush_consume_queue_thorough_interval, v);
                    }},
        HonouredKey{"flushConsumerOffsetInterval", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.flush_consumer_offset_interval, v); }},
        HonouredKey{"flushDelayOffsetInterval", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.flush_delay_offset_interval, v); }},
        HonouredKey{"flushDiskType", "ASYNC_FLUSH or SYNC_FLUSH", &set_flush_disk_type},
        HonouredKey{
            "flushIntervalCommitLog", kMs,
            [](Configuration& c,
               std::string_view v) { return set_ms(c.store.flush_interval_commit_log, v); }},
        HonouredKey{
            "flushIntervalConsumeQueue", kMs,
            [](Configuration& c,
               std::string_view v) { return set_ms(c.store.flush_interval_consume_queue, v); }},
        HonouredKey{
            "flushLeastPagesWhenWarmMapedFile", "pages of 4096 bytes, a whole number from 0",
            [](Configuration& c, std::string_view v) {
              return set_integer(c.store.flush_least_pages_when_warm_maped_file, v, 0, kInt32Max);
            }},
        HonouredKey{"forceVerifyPropCRC", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.force_verify_prop_crc, v); }},
        HonouredKey{"globalColdReadThreshold", "bytes, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.global_cold_read_threshold, v, 1, kColdBytesMax);
                    }},
        HonouredKey{"haHousekeepingInterval", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.ha.housekeeping_interval, v); }},
        HonouredKey{"haListenPort", "a port number from 1 to 65535, or 0 for listenPort + 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.listen_port, v, 0, 65'535);
                    }},
        HonouredKey{"haMasterAddress", "an IPv4 address and a port such as 10.20.16.31:10912",
                    [](Configuration& c, std::string_view v) {
                      return set_endpoint(c.ha.master_address, v);
                    }},
        HonouredKey{"haMaxGapNotInSync", "bytes, a whole number from 0",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.acting.in_sync_gap_bytes, v, 0, kInt32Max);
                    }},
        HonouredKey{"haMaxTimeSlaveNotCatchup", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.ha.controlled.lag_max, v); }},
        HonouredKey{"haSendHeartbeatInterval", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.ha.heartbeat_interval, v); }},
        HonouredKey{"haSlaveFallbehindMax", "bytes, a whole number from 0 to 2147483647",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.slave_fall_behind_max, v, 0,
                                         std::numeric_limits<std::int32_t>::max());
                    }},
        HonouredKey{"haTransferBatchSize", "bytes, a whole number from 1 to 4194292",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.transfer_batch_size, v, 1, 4'194'292);
                    }},
        HonouredKey{"inSyncReplicas", "a whole number from 0 to 127",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.in_sync_replicas, v, 0, 127);
                    }},
        HonouredKey{"listenPort", "a port number from 1 to 65535",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.listen_port, v, 1, 65'535);
                    }},
        HonouredKey{"longPollingEnable", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.long_polling_enable, v); }},
        HonouredKey{"mappedFileSizeCommitLog", "bytes, a whole number from 1 to 2147483647",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.mapped_file_size_commit_log, v, 1, kInt32Max);
                    }},
        HonouredKey{"mappedFileSizeConsumeQueue",
                    "bytes, a whole number from 1 to 2147483640, rounded up to a multiple of 20",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.mapped_file_size_consume_queue, v, 1,
                                         2'147'483'640);
                    }},
        HonouredKey{"maxFilterMessageSize", "bytes of a consume queue, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_filter_message_size, v, 1, kInt32Max);
                    }},
        HonouredKey{"maxHashSlotNum", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.index.slots, v, 1, kInt32Max);
                    }},
        HonouredKey{"maxIndexNum", "a whole number from 2",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.index.entries, v, 2, kInt32Max);
                    }},
        HonouredKey{"maxMessageSize", "bytes, a whole number from 10 to 16777216",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_message_size, v, 10, kFrameBytesMax);
                    }},
        HonouredKey{"maxMsgsNumBatch", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_msgs_num_batch, v, 1, kInt32Max);
                    }},
        HonouredKey{"maxTransferBytesOnMessageInDisk", "bytes, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_transfer_bytes_on_message_in_disk, v, 1,
                                         kInt32Max);
                    }},
        HonouredKey{"maxTransferBytesOnMessageInMemory", "bytes, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_transfer_bytes_on_message_in_memory, v, 1,
                                         kInt32Max);
                    }},
        HonouredKey{"maxTransferCountOnMessageInDisk", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_transfer_count_on_message_in_disk, v, 1,
                                         kInt32Max);
                    }},
        HonouredKey{"maxTransferCountOnMessageInMemory", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.max_transfer_count_on_message_in_memory, v, 1,
                                         kInt32Max);
                    }},
        HonouredKey{"messageDelayLevel",
                    "delays such as 1s 5s 10m 2h 1d, separated by single spaces",
                    &set_delay_levels},
        HonouredKey{"messageIndexEnable", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.message_index_enable, v); }},
        HonouredKey{"messageIndexSafe", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.message_index_safe, v); }},
        HonouredKey{"messageStorePlugIn",
                    "empty, or org.apache.rocketmq.tieredstore.TieredMessageStore", set_plug_in},
        HonouredKey{"minInSyncReplicas", "a whole number",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.controlled.members_min, v, -kInt32Max - 1, kInt32Max);
                    }},
        HonouredKey{
            "namesrvAddr",
            "IPv4 addresses and ports such as 10.20.16.31:9876, separated by semicolons",
            [](Configuration& c, std::string_view v) { return set_endpoints(c.name_servers, v); }},
        HonouredKey{"offsetCheckInSlave", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.offset_check_in_slave, v); }},
        HonouredKey{
            "osPageCacheBusyTimeOutMills", kMs,
            [](Configuration& c,
               std::string_view v) { return set_ms(c.store.os_page_cache_busy_timeout, v); }},
        HonouredKey{"preferredLeaderId", "ids of dLegerPeers, with semicolons between several",
                    &set_preferred_leaders},
        HonouredKey{"pullMessageThreadPoolNums", "a whole number from 1 to 1000",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.pull_message_thread_pool_nums, v, 1, 1000);
                    }},
        HonouredKey{"pullThreadPoolQueueCapacity", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.pull_thread_pool_queue_capacity, v, 1, kInt32Max);
                    }},
        HonouredKey{
            "readAheadCacheEnable", kBool,
            [](Configuration& c, std::string_view v) { return set_bool(c.tiered.read_ahead, v); }},
        HonouredKey{"readAheadCacheExpireDuration", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.tiered.read_ahead_expiry, v); }},
        HonouredKey{"readAheadMessageCountThreshold", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.tiered.read_ahead_count, v, 1, kInt32Max);
                    }},
        HonouredKey{"readAheadMessageSizeThreshold", "bytes, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.tiered.read_ahead_bytes, v, 1, kInt32Max);
                    }},
        HonouredKey{"readUnCommitted", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.read_uncommitted, v); }},
        HonouredKey{
            "recheckReputOffsetFromCq", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.store.recheck_reput_offset_from_cq, v); }},
        HonouredKey{"recoverConcurrently", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.recover_concurrently, v); }},
        HonouredKey{"recoverThreadPoolNums", "a whole number from 1 to 1000",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.recover_thread_pool_nums, v, 1, 1000);
                    }},
        HonouredKey{
            "redeleteHangedFileInterval", kPause,
            [](Configuration& c,
               std::string_view
                   v) { return set_pause(c.store.retention.redelete_hanged_file_interval, v); }},
        HonouredKey{"registerBrokerTimeoutMills", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.register_broker_timeout, v); }},
        HonouredKey{"registerNameServerPeriod", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.register_name_server_period, v); }},
        HonouredKey{"rejectTransactionMessage", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.reject_transaction_message, v); }},
        HonouredKey{"sendMessageThreadPoolNums", "a whole number from 1 to 1000",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.send_message_thread_pool_nums, v, 1, 1000);
                    }},
        HonouredKey{"sendThreadPoolQueueCapacity", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.send_thread_pool_queue_capacity, v, 1, kInt32Max);
                    }},
        HonouredKey{
            "shortPollingTimeMills", kMs,
            [](Configuration& c, std::string_view v) { return set_ms(c.short_polling_time, v); }},
        HonouredKey{"skipPreOnline", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.ha.acting.skip_pre_online, v); }},
        HonouredKey{
            "slaveReadEnable", kBool,
            [](Configuration& c, std::string_view v) { return set_bool(c.slave_read_enable, v); }},
        HonouredKey{
            "slaveTimeout", kMs,
            [](Configuration& c, std::string_view v) { return set_ms(c.ha.slave_timeout, v); }},
        HonouredKey{
            "storePathBrokerIdentity", "a path",
            [](Configuration& c,
               std::string_view v) { return set_optional_path(c.ha.controlled.identity_file, v); }},
        HonouredKey{"storePathCommitLog", "one absolute path",
                    [](Configuration& c, std::string_view v) {
                      return set_single_path(c.store.store_path_commit_log, v);
                    }},
        HonouredKey{"storePathDLedgerCommitLog", "one absolute path",
                    [](Configuration& c, std::string_view v) {
                      return set_single_path(c.store.store_path_dledger, v);
                    }},
        HonouredKey{
            "storePathEpochFile", "a path",
            [](Configuration& c,
               std::string_view v) { return set_optional_path(c.ha.controlled.epoch_file, v); }},
        HonouredKey{"storePathRootDir", "an absolute path",
                    [](Configuration& c, std::string_view v) {
                      return set_path(c.store.store_path_root, v);
                    }},
        HonouredKey{"syncBrokerMemberGroupPeriod", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.ha.acting.member_period, v); }},
        HonouredKey{"syncBrokerMetadataPeriod", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.ha.controlled.poll_period, v); }},
        HonouredKey{
            "syncControllerMetadataPeriod", kMs,
            [](Configuration& c,
               std::string_view v) { return set_ms(c.ha.controlled.leader_refresh_period, v); }},
        HonouredKey{"syncFlushTimeout", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.store.sync_flush_timeout, v); }},
        HonouredKey{
            "syncFromLastFile", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.ha.controlled.sync_from_last_file, v); }},
        HonouredKey{"tieredStorageLevel", "DISABLE, NOT_IN_DISK, NOT_IN_MEM or FORCE",
                    set_tiered_level},
        HonouredKey{"tieredStoreGroupCommit", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.tiered.group_commit, v); }},
        HonouredKey{"tieredStoreGroupCommitCount", "a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.tiered.group_commit_count, v, 1, kInt32Max);
                    }},
        HonouredKey{"tieredStoreGroupCommitSize", "bytes, a whole number from 1",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.tiered.group_commit_bytes, v, 1, kInt32Max);
                    }},
        HonouredKey{"tieredStoreGroupCommitTimeout", "milliseconds, a whole number from 0",
                    [](Configuration& c, std::string_view v) {
                      return set_pause(c.tiered.group_commit_timeout, v);
                    }},
        HonouredKey{"totalReplicas", "a whole number from 0 to 127",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.ha.total_replicas, v, 0, 127);
                    }},
        HonouredKey{"transactionCheckInterval", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.transaction_check_interval, v); }},
        HonouredKey{"transactionCheckMax", "a whole number from 0",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.transaction_check_max, v, 0, kInt32Max);
                    }},
        HonouredKey{
            "transactionTimeOut", kMs,
            [](Configuration& c, std::string_view v) { return set_ms(c.transaction_timeout, v); }},
        HonouredKey{
            "transientStorePoolEnable", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.store.transient_store_pool_enable, v); }},
        HonouredKey{"transientStorePoolSize", "buffers, a whole number from 1 to 1000",
                    [](Configuration& c, std::string_view v) {
                      return set_integer(c.store.transient_store_pool_size, v, 1, 1000);
                    }},
        HonouredKey{"usePIDColdCtrStrategy", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.use_pid_cold_ctr_strategy, v); }},
        HonouredKey{"waitTimeMillsInPullQueue", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.wait_time_in_pull_queue, v); }},
        HonouredKey{"waitTimeMillsInSendQueue", kMs,
                    [](Configuration& c,
                       std::string_view v) { return set_ms(c.wait_time_in_send_queue, v); }},
        HonouredKey{
            "wakeCommitWhenPutMessage", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.store.wake_commit_when_put_message, v); }},
        HonouredKey{
            "wakeFlushWhenPutMessage", kBool,
            [](Configuration& c,
               std::string_view v) { return set_bool(c.store.wake_flush_when_put_message, v); }},
        HonouredKey{"warmMapedFileEnable", kBool,
                    [](Configuration& c,
                       std::string_view v) { return set_bool(c.store.warm_maped_file_enable, v); }},
};

// What decides which bytes are stored, or who has them when SEND_OK is given: to run it as if the
// key were not there would answer another question.
constexpr std::array kRefused = {
    RefusedKey{"duplicationEnable", "true", "Duplication mode"},
    RefusedKey{"enableConsumeQueueExt", "true", "The ConsumeQueue extension"},
    RefusedKey{"storeType", "defaultRocksDB", "The RocksDB store"},
};

constexpr std::array kOldSpellings = {
    OldSpelling{"mapedFileSizeCommitLog", "mappedFileSizeCommitLog", "1073741824"},
    OldSpelling{"mapedFileSizeConsumeQueue", "mappedFileSizeConsumeQueue", "6000000"},
};

template <class Keys, class Key>
const Key* find_key(const Keys& keys, std::string_view name, std::string_view Key::* member) {
  const auto found = std::ranges::find(keys, name, member);
  return found == std::ranges::end(keys) ? nullptr : &*found;
}

}  // namespace

std::span<const HonouredKey> honoured_keys() { return kHonoured; }
std::span<const RefusedKey> refused_keys() { return kRefused; }
std::span<const OldSpelling> old_spellings() { return kOldSpellings; }

const HonouredKey* find_honoured(std::string_view name) {
  if (const OldSpelling* const old = find_old_spelling(name)) name = old->name;
  return find_key(kHonoured, name, &HonouredKey::name);
}
const RefusedKey* find_refused(std::string_view name) {
  return find_key(kRefused, name, &RefusedKey::name);
}
const OldSpelling* find_old_spelling(std::string_view name) {
  return find_key(kOldSpellings, name, &OldSpelling::old_name);
}

std::string_view spelling_in(RocketMqRelease release, std::string_view name) {
  const OldSpelling* const old = find_key(kOldSpellings, name, &OldSpelling::name);
  return old != nullptr && has_key(release, old->old_name) ? old->old_name : name;
}

KeyState state_of(std::string_view name, RocketMqRelease release) {
  if (find_key_in(name, release) == nullptr)
    return find_key_anywhere(name) == nullptr || find_old_spelling(name) != nullptr
               ? KeyState::unknown
               : KeyState::of_other_release;
  if (find_honoured(name) != nullptr) return KeyState::honoured;
  return find_refused(name) != nullptr ? KeyState::refused : KeyState::accepted_without_effect;
}

bool is_access_control_key(std::string_view name) {
  return name == "aclEnable" || name == "authenticationEnabled" || name == "authorizationEnabled";
}

bool is_location_key(std::string_view name) {
  constexpr std::string_view kKeys[] = {"brokerClusterName",
                                        "brokerIP1",
                                        "brokerIP2",
                                        "brokerId",
                                        "brokerName",
                                        "haListenPort",
                                        "haMasterAddress",
                                        "listenPort",
                                        "namesrvAddr",
                                        "storePathCommitLog",
                                        "storePathRootDir",
                                        "controllerAddr",
                                        "storePathBrokerIdentity",
                                        "storePathEpochFile",
                                        "dLegerGroup",
                                        "dLegerPeers",
                                        "dLegerSelfId",
                                        "storePathDLedgerCommitLog"};
  return std::ranges::find(kKeys, name) != std::ranges::end(kKeys);
}

std::string_view default_of(std::string_view name, RocketMqRelease release) {
  if (name == "aclEnable") return "false";  // It has no getter, so the table cannot know.
  const ConfigurationProperty* const row = find_key_anywhere(name, release);
  std::string_view text = row == nullptr ? "" : row->default_text;
  constexpr std::string_view kDerived = "derived: ";
  if (text.starts_with(kDerived)) text.remove_prefix(kDerived.size());
  return text;
}

std::string_view nearest_key(std::string_view key) {
  NearestName nearest(key);
  for (const ConfigurationProperty& property : property_table()) {
    if (is_of_broker_conf(property.owner)) nearest.consider(property.name);
  }
  for (const PropertyDifference& difference : property_differences()) {
    if (difference.exists && find_old_spelling(difference.row.name) == nullptr)
      nearest.consider(difference.row.name);
  }
  return nearest.name();
}

}  // namespace drydock
