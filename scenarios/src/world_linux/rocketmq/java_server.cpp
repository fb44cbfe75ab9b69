#include "scenarios/src/world_linux/rocketmq/java_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <stdexcept>

#include "engine/linux/file_system.hpp"
#include "engine/raft/raft_types.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/world_linux/rocketmq/first_leader.hpp"
#include "scenarios/src/world_linux/rocketmq/log_text.hpp"
#include "scenarios/src/world_linux/server_launch.hpp"

namespace drydock::scenarios {
namespace {

// Topics, consumer offsets, delay offsets and consumer groups.
constexpr int kSlaveTables = 4;

}  // namespace

JavaServer::JavaServer(JavaServers& all, const LinuxHost& host, ProgramSpec spec)
    : all_(all),
      host_(host),
      spec_(std::move(spec)),
      controller_(std::get_if<ControllerConfiguration>(&spec_.program)) {
  if (spec_.name.ends_with("#1")) turn_ = all_.first_starts_queued++;
}

// The options are those of RocketMQ's runbroker.sh, without the garbage collector's log.
std::vector<std::string> JavaServer::broker_arguments(const std::string& file) const {
  std::string conf = rocketmq_conf_of(all_.experiment, all_.cell, spec_.node, present(broker_),
                                      {host_.address(), host_.root()});
  for (const auto& [key, value] : all_.environment.install.new_keys)
    conf += fmt::format("{}={}\n", key, value);
  write_whole_file(file, conf);
  const JvmSpec& jvm = *spec_.jvm;
  return {fmt::format("-Xms{}", jvm.heap_bytes),
          fmt::format("-Xmx{}", jvm.heap_bytes),
          fmt::format("-XX:{}AlwaysPreTouch", jvm.pre_touch ? '+' : '-'),
          fmt::format("-XX:MaxDirectMemorySize={}", jvm.direct_bytes),
          "-XX:+UseG1GC",
          "-XX:G1HeapRegionSize=16m",
          "-XX:G1ReservePercent=25",
          "-XX:InitiatingHeapOccupancyPercent=30",
          "-XX:SoftRefLRUPolicyMSPerMB=0",
          "-XX:-OmitStackTraceInFastThrow",
          fmt::format("-Drmq.logback.configurationFile={}/conf/logback_broker.xml",
                      all_.environment.directory),
          "org.apache.rocketmq.broker.BrokerStartup"};
}

std::vector<std::string> JavaServer::name_server_arguments(const std::string& file) const {
  write_whole_file(file, fmt::format("listenPort={}\nsupportActingMaster=true\n", port_));
  return {"-Xmx256m", "-XX:+UseSerialGC",
          fmt::format("-Drmq.logback.configurationFile={}/conf/logback_namesrv.xml",
                      all_.environment.directory),
          "org.apache.rocketmq.namesrv.NamesrvStartup"};
}

// A controller's events are in its INFO lines, so it logs as a broker does.
std::vector<std::string> JavaServer::controller_arguments(const std::string& file) const {
  write_whole_file(file, controller_conf_of(*controller_, host_.root()));
  return {"-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
          fmt::format("-Drmq.logback.configurationFile={}/conf/logback_broker.xml",
                      all_.environment.directory),
          controller_->name_server ? "org.apache.rocketmq.namesrv.NamesrvStartup"
                                   : "org.apache.rocketmq.controller.ControllerStartup"};
}

pid_t JavaServer::start() {
  if (const auto* const broker = std::get_if<BrokerProgram>(&spec_.program)) {
    broker_ = *broker->configuration;
    unlogged_keys_ = all_.environment.install.new_keys;
    awaits_master_ = turn_ && broker_->ha.role == BrokerRole::slave && !broker_->ha.is_elected() &&
                     !broker_->store.behaviour.has(ReleaseRule::slave_uses_master_address);
    port_ = broker_->listen_port;
    const DLedgerConfiguration& dledger = broker_->ha.dledger;
    const std::string& id = broker_->store.dledger_self_id;
    if (turn_ && dledger.enabled && dledger.first_vote_delay == Duration() &&
        (dledger.preferred_leaders.empty() || dledger.prefers(id)))
      all_.first_leaders[broker_->broker_name] = id;
  } else if (controller_ != nullptr) {
    port_ = port_of(*controller_);  // An embedded name server listens before this port opens.
  } else {
    port_ = std::get<NameServerConfiguration>(spec_.program).listen_port;
  }
  const std::string file =
      fmt::format("{}/server-{}-{}.conf", all_.environment.directory, host_.number(), port_);
  std::vector<std::string> words = broker_       ? broker_arguments(file)
                                   : controller_ ? controller_arguments(file)
                                                 : name_server_arguments(file);
  words.insert(words.begin(), {"-cp", all_.environment.install.class_path});
  words.insert(words.end(), {"-c", file});
  starting_since_ = all_.clock.now();
  jvm_ = std::make_unique<Jvm>(all_.environment, host_, words);
  return jvm_->release();
}

void JavaServer::add(EventName name, std::int64_t a, std::int64_t b) {
  records_.push_back(event_record(all_.clock.now(), name, a, b));
}

void JavaServer::note_time(ProcessTime::Step step, std::optional<MonotonicTime> since) {
  if (since) all_.times.push_back({step, turn_.has_value(), all_.clock.now() - *since});
}

std::vector<ChannelRecord> JavaServer::read() {
  for (const std::string& line : jvm_->read_lines()) {
    jvm_->remember(line);
    take_line(line);
  }
  if (follower_) follow_log();
  if (entries_) yield_first_leadership();
  return std::exchange(records_, {});
}

void JavaServer::report_serving() {
  if (turn_) ++all_.first_starts_done;
  add(EventName::serving_started);
}

// DefaultHAClient logs each attempt. The first one after the registration may still lack the
// master's address. If the second one fails too, the slave cannot reach a master.
void JavaServer::await_master(std::string_view line) {
  if (!connect_attempts_ || !line.contains("HAClient connect to master ")) return;
  if (line.contains(" failed") && ++*connect_attempts_ < 2) return;
  awaits_master_ = false;
  report_serving();
}

void JavaServer::take_line(std::string_view line) {
  crashed_ = crashed_ || line.starts_with("# A fatal error has been detected");
  const auto port = text_after(line, "drydock: listening on port ");
  // BrokerStartup logs every setting. It ignores an unknown key or a malformed value.
  std::erase_if(unlogged_keys_, [line](const auto& setting) {
    return line == fmt::format("INFO {}={} ", setting.first, setting.second);
  });
  if (port && leading_number(*port) == port_) {
    if (!unlogged_keys_.empty()) {
      throw std::runtime_error(fmt::format(
          "--set {}={}: the broker has not logged this setting; check the key and its value",
          unlogged_keys_.front().first, unlogged_keys_.front().second));
    }
    serving_ = true;
    using Step = ProcessTime::Step;
    if (controller_ == nullptr)
      note_time(broker_ ? Step::broker_start : Step::name_server_start, starting_since_);
    if (!awaits_master_) report_serving();
  }
  if (controller_ != nullptr) {
    if (const auto event = all_.controller_lines.of_controller(line)) {
      add(event->name, event->a, event->b);
    }
  }
  if (!broker_) return;
  if (broker_->ha.controller_mode && follower_) take_role_line(line);
  if (entries_) take_dledger_line(line);
  // BrokerOuterAPI logs the first text in release 5, and the second in 4.9.
  for (const std::string_view mark : {"name server completed. TargetHost=", "]to name server "}) {
    if (const auto rest = text_after(line, mark)) {
      add(EventName::broker_registered, 0, leading_address(*rest));
      if (!connect_attempts_) connect_attempts_ = 0;
    }
  }
  if (awaits_master_) await_master(line);
  take_store_line(line);
  take_replication_line(line);
}

// DefaultMessageStore and the class of the mapped files log these lines.
void JavaServer::take_store_line(std::string_view line) {
  const StoreConfiguration& store = present(broker_).store;
  const auto directory = [&] {
    return on_linux::path_in_root(host_.root(), store.commit_log_path());
  };
  if (line.starts_with("INFO last shutdown ") && drill_of(all_.experiment, all_.cell).store)
    add(EventName::broker_loading);
  if (const auto rest = text_after(line, "load over, and the max phy offset = ")) {
    add(EventName::store_recovery_finished, leading_number(*rest));
    last_append_at_ = all_.clock.now();
    follower_.emplace(directory(), store.mapped_file_size_commit_log, leading_number(*rest));
    if (store.dledger)
      entries_.emplace(directory(), store.mapped_file_size_commit_log, leading_number(*rest));
  }
  // The files that a recovery deletes are at the end of the log, and have not expired.
  if (!follower_ || !line.starts_with("INFO delete file[")) return;
  if (const auto name = text_after(line, directory() + "/")) {
    const std::int64_t offset = leading_number(*name);
    add(EventName::store_file_deleted, offset, offset + store.mapped_file_size_commit_log);
  }
}

// The HA service, its connections and SlaveSynchronize log these lines.
void JavaServer::take_replication_line(std::string_view line) {
  if (const auto rest = text_after(line, "HAService receive new connection, ")) {
    add(EventName::ha_slave_connected, leading_address(*rest));
  }
  const auto slave = text_after(line, "INFO slave[");
  if (const auto offset = slave ? text_after(*slave, "] request offset ") : std::nullopt) {
    add(EventName::ha_slave_acknowledged, leading_number(*offset), leading_address(*slave));
  }
  if (line.starts_with("ERROR SyncTopicConfig ") || line.starts_with("ERROR SyncConsumerOffset ")) {
    ++failed_tables_;
  }
  if (line.starts_with("ERROR SyncDelayOffset ")) failed_tables_ = 0;
  // Every round logs this line. The consumer groups follow it, and are logged only if they changed.
  if (line.starts_with("INFO Update slave delay offset from master")) {
    add(EventName::slave_metadata_pulled, kSlaveTables - std::exchange(failed_tables_, 0));
  }
}

// The records so far are reported first, because they were written in the old role.
void JavaServer::take_role_line(std::string_view line) {
  if (const auto rest = text_after(line, "INFO truncate dirty files to ")) {
    follow_log();
    const std::int64_t end = leading_number(*rest);
    if (end >= present(follower_).end()) return;
    add(EventName::ha_log_truncated, end, present(follower_).end());
    present(follower_).truncate(end, host_.address());
  }
  // AutoSwitchHAService logs where a new master continues.
  if (const auto rest = text_after(line, ", maxPhyOffset is ")) {
    const std::int64_t before = present(follower_).end();
    if (line.contains("TruncateOffset is ") &&
        present(follower_).drop_stale_records(leading_number(*rest)))
      add(EventName::ha_log_truncated, leading_number(*rest), before);
  }
  const std::optional<LoggedEvent> event = all_.controller_lines.of_broker(line);
  if (!event) return;
  if (event->name == EventName::broker_role_changed) {
    follow_log();
    present(broker_).ha.role = event->b == 0 ? BrokerRole::sync_master : BrokerRole::slave;
    if (event->b == 0) present(follower_).accept_every_writer();
    last_append_at_ = all_.clock.now();
  }
  add(event->name, event->a, event->b);
}

bool JavaServer::leads_too_early() const {
  const BrokerConfiguration& broker = present(broker_);
  const auto wanted = all_.first_leaders.find(broker.broker_name);
  return wanted != all_.first_leaders.end() && wanted->second != broker.store.dledger_self_id &&
         term_ > 0 && broker.ha.role != BrokerRole::slave;
}

void JavaServer::yield_first_leadership() {
  if (!leads_too_early() || all_.clock.now() < next_transfer_) return;
  next_transfer_ = all_.clock.now() + Duration::s(2);
  request_leadership_transfer(present(broker_), term_,
                              all_.first_leaders[present(broker_).broker_name]);
}

// DLedgerRoleChangeHandler logs these lines.
void JavaServer::take_dledger_line(std::string_view line) {
  if (const auto rest = text_after(line, "Begin handling broker role change term=")) {
    follow_log();
    term_ = leading_number(*rest);
    RaftRole role = rest->contains(" role=FOLLOWER") ? RaftRole::follower : RaftRole::candidate;
    if (rest->contains(" role=LEADER")) role = RaftRole::leader;
    add(EventName::raft_role_changed, static_cast<std::int64_t>(role), term_);
    present(broker_).ha.role =
        role == RaftRole::leader ? BrokerRole::sync_master : BrokerRole::slave;
    last_append_at_ = all_.clock.now();
  }
  if (line.contains("Finish to change to master ") && !leads_too_early()) {
    all_.first_leaders.erase(present(broker_).broker_name);
    add(EventName::broker_role_changed, term_ + 1, 0);
  }
  if (line.contains("Begin to change to slave ")) {
    add(EventName::broker_role_changed, term_ + 1,
        dledger_broker_id(present(broker_).store.dledger_self_id).value_or(1));
  }
}

// A master's append gets the time in its record, so it is always before the slave's copy of it.
void JavaServer::follow_log() {
  if (host_.files_may_block()) return;
  auto& slave_ends = all_.slave_ends[present(broker_).broker_name];
  while (const std::optional<LogFollower::Record> record =
             entries_ ? entries_->next() : present(follower_).next()) {
    MonotonicTime time = all_.clock.now();
    if (present(broker_).ha.role != BrokerRole::slave) {
      const Duration age = Duration::ms(all_.clock.wall_now().count_ms() - record->store_ms);
      time = std::clamp(time - age, last_append_at_, time);
      last_append_at_ = time;
    } else {
      slave_ends[host_.address()] = record->offset + record->bytes;
    }
    records_.push_back(
        event_record(time, EventName::store_appended, record->offset, record->bytes));
  }
  if (present(broker_).ha.role == BrokerRole::slave) return;
  for (const auto& [address, end] : std::exchange(slave_ends, {})) {
    if (serving_ && address != host_.address()) add(EventName::ha_slave_acknowledged, end, address);
  }
}

void JavaServer::signalled(int number) {
  starting_since_.reset();
  stopping_since_.reset();
  if (number == SIGTERM && serving_) stopping_since_ = all_.clock.now();
  told_to_end_ = told_to_end_ || number == SIGTERM || number == SIGKILL;
}

std::string JavaServer::ended(int status) {
  const std::string how =
      fmt::format("{} with {}: {}", serving_ ? "ended" : "did not start; it ended",
                  text_of_wait_status(status), jvm_->failure());
  jvm_.reset();
  follower_.reset();
  entries_.reset();
  if (broker_) note_time(ProcessTime::Step::broker_stop, stopping_since_);
  if (told_to_end_) return "";
  if (broker_ && (serving_ || !turn_)) return "RocketMQ " + how;
  throw std::runtime_error(
      fmt::format("{} (RocketMQ {}) {}", spec_.node, all_.environment.install.version, how));
}

}  // namespace drydock::scenarios
