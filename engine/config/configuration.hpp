// engine/broker is the broker that users know: it reads broker.conf, registers with its name
// servers, serves requests and answers.
//
//   configuration        broker.conf as users write it, with notes on what has no effect
//   configuration_keys   which of RocketMQ's keys are honoured or refused, and old spellings
//   configuration_line   what RocketMQ does with one line of broker.conf, mistakes included
//   unsimulated_keys     settings that would change a drill's answer but are not simulated (pure)
//   redaction            which keys and values of broker.conf may appear in output
//   property_table       every property of RocketMQ with its type and default (generated)
//   property_value       which texts are values of a type, as Java reads them (pure)
//   properties_file      the syntax of Java's properties files
//   settings             the lines of one broker.conf on top of the defaults (pure)
//   promise              what a combination of settings promises (pure; its parts: promise_*)
//   utf8                 the encodings that such a file may have (pure)
//   worker_pool          a set of workers with a bounded queue, as RocketMQ's thread pools
//   topics               which topics exist and how many queues they have (pure); system_topics
//   registration         tells name servers of the broker and its topics
//   acting_master        pre-online steps and the group's members, with enableSlaveActingMaster
//   send_processor       the checks and the answer of one send, which waits for flush and copies;
//                        send_batch has the part for batches
//   pull_processor       the checks and the answer of one pull; pull_answer (pure)
//   held_pulls           pulls that wait for a message
//   cold_pulls           pulls by groups that read too much of what is not in memory; cold_reads
//                        (pure)
//   tiered_store         uploads messages to an object_store, and serves pulls from there
//   client_processor     heartbeats, and what clients ask of one another
//   consumer_groups      who is in a group and what it subscribes to; producer_groups (pure)
//   queue_locks          which member has a queue for itself alone (pure)
//   subscription_groups  what is configured of each group (pure)
//   internal_message     messages that the broker itself puts into the log (pure)
//   schedule_service     delivers what waits for its time; delay_offsets (pure)
//   send_back_processor  messages that come again, and dead letters; retry (pure)
//   end_transaction_processor, transaction_check, op_batch
//                        ends of transactions, questions about them; transactions (pure)
//   put_safety           the wait of a put for its flush and its copies
//   fast_failure         refuses what has waited for a worker for too long
//   runtime_info         what the broker tells of itself; traffic (pure)
//   metrics_endpoint     serves that to Prometheus; metrics_text (pure)
//   slave_metadata       a slave's copies of what is below its master's config/
//   query_processor      looks for messages by key, id and time
//   offset_processor     the ends of queues, and how far groups have come in them
//   consumer_offsets     how far each group has come (pure)
//   config_file          a file below config/: topics, consumer offsets; config_content (pure)
//   broker, role_switch  start, serve, orderly stop; role changes requested through role_control
//
// What it does not do yet: the timer wheel, pop.
//
// This file: the configuration of one broker and where it comes from.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/settings.hpp"
#include "engine/config/tiered_configuration.hpp"
#include "engine/replication/ha_configuration.hpp"
#include "engine/store/store_configuration.hpp"

namespace drydock {

// Defaults are those of RocketMQ 5.3.3's BrokerConfig; the comment names the key.
struct BrokerConfiguration {
  std::string broker_cluster_name = "DefaultCluster";     // brokerClusterName
  std::string broker_name = "broker";                     // brokerName
  std::int64_t broker_id = 0;                             // brokerId; see effective_broker_id
  std::uint32_t broker_ip1 = 0;                           // brokerIP1; 0: the host's own address
  std::uint32_t broker_ip2 = 0;                           // brokerIP2: for slaves; 0 as above
  std::uint16_t listen_port = 10911;                      // listenPort
  bool auto_create_topic_enable = true;                   // autoCreateTopicEnable
  std::int32_t default_topic_queue_nums = 8;              // defaultTopicQueueNums
  std::int32_t send_message_thread_pool_nums = 4;         // sendMessageThreadPoolNums; min(CPUs, 4)
  std::int32_t send_thread_pool_queue_capacity = 10'000;  // sendThreadPoolQueueCapacity
  std::int32_t pull_message_thread_pool_nums = 24;        // pullMessageThreadPoolNums; 16 + 2 CPUs
  std::int32_t pull_thread_pool_queue_capacity = 100'000;  // pullThreadPoolQueueCapacity
  bool broker_fast_failure_enable = true;                  // brokerFastFailureEnable
  Duration wait_time_in_send_queue = Duration::ms(200);    // waitTimeMillsInSendQueue
  Duration wait_time_in_pull_queue = Duration::ms(5'000);  // waitTimeMillsInPullQueue
  bool long_polling_enable = true;                         // longPollingEnable
  Duration short_polling_time = Duration::ms(1000);        // shortPollingTimeMills
  bool slave_read_enable = false;                          // slaveReadEnable
  std::int64_t cg_cold_read_threshold = 3'145'728;         // cgColdReadThreshold, bytes in 5 s
  std::int64_t global_cold_read_threshold = 104'857'600;   // globalColdReadThreshold, bytes in 5 s
  bool cold_ctr_strategy_enable = false;                   // coldCtrStrategyEnable
  bool use_pid_cold_ctr_strategy = true;                   // usePIDColdCtrStrategy
  Duration flush_consumer_offset_interval = Duration::s(5);     // flushConsumerOffsetInterval
  Duration flush_delay_offset_interval = Duration::s(10);       // flushDelayOffsetInterval
  bool auto_create_subscription_group = true;                   // autoCreateSubscriptionGroup
  Duration transaction_timeout = Duration::ms(6'000);           // transactionTimeOut
  Duration transaction_check_interval = Duration::ms(30'000);   // transactionCheckInterval
  bool reject_transaction_message = false;                      // rejectTransactionMessage
  std::int32_t transaction_check_max = 15;                      // transactionCheckMax
  std::vector<Endpoint> name_servers;                           // namesrvAddr; none: alone
  Duration register_name_server_period = Duration::ms(30'000);  // registerNameServerPeriod
  Duration register_broker_timeout = Duration::ms(24'000);      // registerBrokerTimeoutMills
  bool compressed_register = false;                             // compressedRegister
  // In a clean shutdown, how long replication continues after the client port has closed. No key of
  // broker.conf sets this; a drill takes it from its timing profile.
  Duration replication_at_stop;
  // RocketMQ 5 registers only with name servers that a background scan has connected to
  // (NettyRemotingClient.scanAvailableNameSrv). If the broker's start overtakes the first scan, its
  // first registration goes nowhere. A drill draws this from its timing profile.
  bool loses_first_registration = false;
  // How long a slave that was elected master takes for its first send, during which a JVM loads the
  // classes of the send path. A drill draws this from its timing profile.
  Duration first_send;
  // Whoever promotes a broker gives it a higher epoch than any earlier master of its group had. It
  // is used only if route.last-master-wins is hardened.
  Epoch master_epoch;
  StoreConfiguration store;
  HaConfiguration ha;
  TieredConfiguration tiered;
  std::int32_t broker_permission = 6;  // brokerPermission: 4 allows reads, and 2 allows writes.

  bool serves_pulls_as_slave() const {
    return slave_read_enable || store.behaviour.has(ReleaseRule::slave_always_serves_pulls);
  }
  RocketMqRelease release() const { return store.behaviour.release(); }

  // Returns true if the slave's brokerClusterName keeps it from finding this master.
  bool cluster_excludes(const BrokerConfiguration& slave) const {
    return slave.broker_cluster_name != broker_cluster_name &&
           !store.behaviour.has(ReleaseRule::name_server_ignores_cluster);
  }
  // A master is 0, whatever brokerId says.
  std::int64_t effective_broker_id() const { return ha.role == BrokerRole::slave ? broker_id : 0; }
  // Where a master listens for slaves: haListenPort, or the port behind listenPort.
  std::uint16_t ha_port() const {
    // In DLedger mode, a drill puts the port of the members there.
    const bool obeyed = ha.dledger.enabled || !store.behaviour.has(ReleaseRule::overwrites_ha_port);
    return obeyed && ha.listen_port != 0 ? ha.listen_port
                                         : static_cast<std::uint16_t>(listen_port + 1);
  }
};

// Returns the configuration of a broker of this release whose broker.conf is empty. The functions
// below accept the keys of the release that the configuration names.
BrokerConfiguration defaults_of(RocketMqRelease release);

// Something about one line of a broker.conf that its author should know.
struct ConfigurationNote {
  // From harmless to fatal. A simulation can run with every severity before `refused`.
  enum class Severity : std::uint8_t {
    replaced,     // The value is a host name or a path, and a simulation uses its own instead.
    warning,      // The line has no effect, or not the expected one.
    assumed,      // A simulation makes an assumption that the report has to state.
    absent,       // Another release has the key, but the simulated release ignores it.
    suspect,      // RocketMQ does not use the line: a placeholder, an empty value or a typo.
    unsimulated,  // RocketMQ uses the value, but it is outside the range that Drydock supports.
    ignored,      // The value is a mistake that RocketMQ does not report.
    no_start,     // RocketMQ cannot start or connect with the value, but a simulation can.
    refused,      // The line is valid, but selects a mode that is not supported.
    error,        // The value or the file cannot be used at all.
  };
  int line = 0;  // From 1; 0 if the value did not come from a file.
  std::string key;
  Severity severity = Severity::warning;
  std::string text;         // One sentence without the line, the key and the full stop.
  std::string remedy = {};  // What to do about it, in the same form. It may be empty.
  // True if a broker on real files and sockets must not start with this line.
  bool stops_real_broker = false;
  // Set on a warning about a key that only RocketMQ uses, or that no program of RocketMQ knows.
  enum class Reader : std::uint8_t { unspecified, only_rocketmq, nobody };
  Reader reader = Reader::unspecified;
  // True for an error whose value RocketMQ accepts, although it is outside Drydock's range.
  bool beyond_range = false;

  // Returns true if only Drydock's own broker cannot run with the line.
  bool is_limit_of_model() const {
    return beyond_range || severity == Severity::unsimulated || severity == Severity::refused;
  }
};

struct ConfigurationResult {
  BrokerConfiguration configuration;
  std::vector<ConfigurationNote> notes;  // In the order of the lines.
  // The values that take effect, with secrets redacted. A key whose line falls back to the default
  // is absent. Passing these to set_broker_property gives `configuration` again.
  std::vector<Setting> settings;
  // Returns true if a note stops a broker on real files and sockets.
  bool has_errors() const;
};

// Limits of a broker.conf. RocketMQ has fewer than 500 keys.
inline constexpr std::size_t kConfigurationBytesMax = std::size_t{1} << 20;
inline constexpr std::size_t kConfigurationEntriesMax = 2'000;

// The note on an unknown key needs a search for its nearest spelling, which is slow.
enum class UnknownKeys : std::uint8_t { note, skip };

// Reads a broker.conf as RocketMQ does, on top of `defaults`. If a key occurs twice, the last line
// wins. A value that RocketMQ ignores gets a note and the value that RocketMQ really uses. A file
// beyond the limits gives a single error with line 0.
ConfigurationResult parse_broker_configuration(std::string_view text,
                                               BrokerConfiguration defaults = {},
                                               UnknownKeys unknown_keys = UnknownKeys::note);

// Sets one key to a value from a scenario or the command line, and appends notes. Unlike in a file,
// an invalid value is an error. An error leaves the configuration unchanged.
void set_broker_property(BrokerConfiguration& configuration, std::string_view key,
                         std::string_view value, int line, std::vector<ConfigurationNote>& notes);

// Returns "line 6: flushDiskType: TEXT; REMEDY".
std::string describe(const ConfigurationNote& note);

}  // namespace drydock
