#include "scenarios/src/rocketmq/server_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "engine/raft/raft_types.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/rocketmq/log_text.hpp"
#include "scenarios/src/rocketmq/proxy_launch.hpp"

namespace drydock::scenarios {
namespace {

// Topics, consumer offsets, delay offsets and consumer groups.
constexpr int kSlaveTables = 4;

}  // namespace

SharedBytes configuration_request() {
  return encode_command(request_head(RequestCode::get_broker_config, 0), NoFields(), {}, {});
}

ServerEvents::ServerEvents(ServerGroup& all, const ProgramSpec& spec, std::uint32_t address,
                           const Clock& clock, ServerWatcher& watcher)
    : all_(all),
      spec_(spec),
      address_(address),
      clock_(clock),
      watcher_(watcher),
      controller_(std::get_if<ControllerConfiguration>(&spec_.program)) {
  if (spec_.name.ends_with("#1")) turn_ = all_.first_starts_queued++;
}

void ServerEvents::ended() {
  if (std::exchange(records_watch_, nullptr) == nullptr || !serving_) return;
  if (broker().ha.role != BrokerRole::slave) all_.records.master_ended({address_, port_});
}

// A proxy that starts while no master is registered exits, and its supervisor tries again.
bool ServerEvents::must_not_end() const {
  if (is_broker() || spec_.upgrade != nullptr) return false;
  return !spec_.proxy || (is_first() && !serving_);
}

ServerConf ServerEvents::start(const HostPlace& host) {
  const Drill& drill = drill_of(all_.experiment, all_.cell);
  const std::string proxy_conf = spec_.proxy ? proxy_conf_of(drill, spec_, host) : "";
  if (const auto* const broker = std::get_if<BrokerProgram>(&spec_.program)) {
    broker_ = *broker->configuration;
    unlogged_keys_ = all_.install.of(spec_).new_keys;
    awaits_master_ = turn_ && broker_->ha.role == BrokerRole::slave && !broker_->ha.is_elected() &&
                     !broker_->store.behaviour.has(ReleaseRule::slave_uses_master_address);
    port_ = broker_->listen_port;
    const DLedgerConfiguration& dledger = broker_->ha.dledger;
    const std::string& id = broker_->store.dledger_self_id;
    if (turn_ && dledger.enabled && dledger.first_vote_delay == Duration() &&
        (dledger.preferred_leaders.empty() || dledger.prefers(id)))
      all_.first_leaders[broker_->broker_name] = id;
    settings_ = settings_of(all_.experiment, all_.cell, spec_, host);
    for (const auto& [key, value] : unlogged_keys_)
      settings_.wanted[key] = settings_.given[key] = value;
    if (drill.proxies) records_watch_ = all_.records.watch([this] { follow_log(); });
    return {settings_.text(), proxy_conf};
  }
  if (spec_.proxy) {
    port_ = kProxyGrpcPort;
    return {"", proxy_conf};
  }
  if (controller_ != nullptr) {
    // An embedded name server listens before this port opens.
    port_ = std::ranges::find(controller_->peers, controller_->self_id, &ControllerPeer::id)
                ->endpoint.port;
  } else {
    port_ = std::get<NameServerConfiguration>(spec_.program).listen_port;
  }
  return {server_conf_of(drill, spec_, host), ""};
}

std::string ServerEvents::take_configuration(const RemotingCommand& answer) const {
  if (!answer.is(ResponseCode::success))
    return fmt::format("drydock: the broker has refused to show its settings, with code {}",
                       answer.head.code);
  const SettingsCheck check = check_settings(settings_, as_text(answer.body.span()));
  if (check.differences.empty())
    return fmt::format("drydock: the broker has confirmed {} settings", check.compared);
  throw std::runtime_error(fmt::format(
      "{} runs with {}. Unless your build changes that, Drydock has passed the setting on wrongly",
      spec_.node, fmt::join(check.differences, ", and ")));
}

void ServerEvents::take_traffic(const Traffic& traffic) {
  if (!broker_ || std::ranges::count(broker_->name_servers, traffic.peer) == 0) return;
  const Registrations::Progress progress = registrations_.take(traffic);
  if (progress.announced && broker_->ha.is_elected()) take_announced_role(*progress.announced);
  for (int i = 0; i < progress.completed; ++i) {
    add(EventName::broker_registered, 0, traffic.peer.address);
    if (!connect_attempts_) connect_attempts_ = 0;
  }
}

// A broker logs a new role even if it reaches no name server, and a request that is still on its
// way can have the old role. So a registration counts only until the log has shown such a change.
void ServerEvents::take_announced_role(AnnouncedRole role) {
  const bool is_master = role.broker_id == 0;
  if (role.broker_id < 0 || (is_master ? logs_master_role_ : logs_slave_role_) ||
      (role_ && (role_->broker_id == 0) == is_master))
    return;
  change_role(present(broker_).store.dledger ? term_ + 1 : role.epoch, role.broker_id);
}

void ServerEvents::change_role(std::int64_t epoch, std::int64_t broker_id) {
  if (role_ && role_->epoch == epoch && role_->broker_id == 0 && broker_id == 0) return;
  BrokerConfiguration& broker = present(broker_);
  if (broker_id == 0 && leads_too_early()) return;
  if (broker_id == 0) all_.first_leaders.erase(broker.broker_name);
  role_ = {broker_id, epoch};
  // DLedger's own role decides who writes its log. It is known if the log has shown a term.
  if (term_ == 0) {
    follow_log();  // The records so far were written in the old role.
    broker.ha.role = broker_id == 0 ? BrokerRole::sync_master : BrokerRole::slave;
    if (broker_id == 0 && follower_) follower_->accept_every_writer();
    last_append_at_ = clock_.now();
  }
  add(EventName::broker_role_changed, epoch, broker_id);
}

void ServerEvents::add(EventName name, std::int64_t a, std::int64_t b) {
  watcher_.happened(clock_.now(), {name, a, b});
}

void ServerEvents::end_turn() {
  if (turn_ == all_.first_starts_done) ++all_.first_starts_done;
}

std::optional<std::string> ServerEvents::unlogged_key() const {
  if (unlogged_keys_.empty()) return std::nullopt;
  return fmt::format(
      "--set {}={}: the broker has not logged this setting; check the key and its value",
      unlogged_keys_.front().first, unlogged_keys_.front().second);
}

bool ServerEvents::listens(std::int64_t port) {
  if (port != port_) return false;
  serving_ = true;
  if (!awaits_master_) report_serving();
  return true;
}

void ServerEvents::report_serving() {
  end_turn();
  add(EventName::serving_started);
}

// DefaultHAClient logs each attempt. The first one after the registration may still lack the
// master's address. If the second one fails too, the slave cannot reach a master.
void ServerEvents::await_master(std::string_view line) {
  if (!connect_attempts_ || !line.contains("HAClient connect to master ")) return;
  if (line.contains(" failed") && ++*connect_attempts_ < 2) return;
  awaits_master_ = false;
  report_serving();
}

void ServerEvents::take_line(std::string_view line) {
  crashed_ = crashed_ || line.starts_with("# A fatal error has been detected");
  // BrokerStartup logs every setting. It ignores an unknown key or a malformed value.
  std::erase_if(unlogged_keys_, [line](const auto& setting) {
    return line == fmt::format("INFO {}={} ", setting.first, setting.second);
  });
  if (controller_ != nullptr) {
    if (const auto event = all_.controller_lines.of_controller(line)) {
      add(event->name, event->a, event->b);
    }
  }
  if (!broker_) return;
  if (broker_->ha.controller_mode && follower_) take_role_line(line);
  if (entries_) take_dledger_line(line);
  if (awaits_master_) await_master(line);
  take_store_line(line);
  take_replication_line(line);
}

// DefaultMessageStore and the class of the mapped files log these lines.
void ServerEvents::take_store_line(std::string_view line) {
  const StoreConfiguration& store = present(broker_).store;
  if (line.starts_with("INFO last shutdown ") && drill_of(all_.experiment, all_.cell).store)
    add(EventName::broker_loading);
  if (const auto rest = text_after(line, "load over, and the max phy offset = ")) {
    last_append_at_ = clock_.now();
    const CommitLogFiles log{watcher_, watcher_.path_of(store.commit_log_path()),
                             store.mapped_file_size_commit_log};
    follower_.emplace(log, leading_number(*rest),
                      clock_error_of(drill_of(all_.experiment, all_.cell), all_.cell).count_ms());
    if (!store.dledger && !watcher_.files_may_block()) follower_->expect_leftovers();
    if (store.dledger)
      entries_.emplace(entries_after_recovery(log, leading_number(*rest), first_recovered_entry_,
                                              !watcher_.files_may_block()));
    add(EventName::store_recovery_finished, end_of_log());
  }
  if (line.starts_with("INFO Begin to recover data from "))
    first_recovered_entry_ = leading_number(line.substr(line.rfind('/') + 1));
  // The files that a recovery deletes are at the end of the log, and have not expired.
  if (!follower_ || !line.starts_with("INFO delete file[")) return;
  if (const auto name = text_after(line, watcher_.path_of(store.commit_log_path()) + "/")) {
    const std::int64_t offset = leading_number(*name);
    if (offset >= end_of_log()) return;  // A replica has truncated its log.
    add(EventName::store_file_deleted, offset, offset + store.mapped_file_size_commit_log);
  }
}

// The HA service, its connections and SlaveSynchronize log these lines.
void ServerEvents::take_replication_line(std::string_view line) {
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

void ServerEvents::take_role_line(std::string_view line) {
  if (const auto rest = text_after(line, "INFO truncate dirty files to ")) {
    follow_log();
    const std::int64_t end = leading_number(*rest);
    if (end >= present(follower_).end()) return;
    add(EventName::ha_log_truncated, end, present(follower_).end());
    present(follower_).truncate(end, address_);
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
  if (event->name != EventName::broker_role_changed) return add(event->name, event->a, event->b);
  (event->b == 0 ? logs_master_role_ : logs_slave_role_) = true;
  change_role(event->a, event->b);
}

bool ServerEvents::leads_too_early() const {
  const BrokerConfiguration& broker = present(broker_);
  const auto wanted = all_.first_leaders.find(broker.broker_name);
  return wanted != all_.first_leaders.end() && wanted->second != broker.store.dledger_self_id &&
         term_ > 0 && broker.ha.role != BrokerRole::slave;
}

std::optional<TransferRequest> ServerEvents::due_transfer() {
  if (!entries_ || !leads_too_early() || clock_.now() < next_transfer_) return std::nullopt;
  next_transfer_ = clock_.now() + Duration::s(2);
  return leadership_transfer(broker(), term_, all_.first_leaders[broker().broker_name]);
}

// DLedgerRoleChangeHandler logs these lines.
void ServerEvents::take_dledger_line(std::string_view line) {
  if (const auto rest = text_after(line, "Begin handling broker role change term=")) {
    follow_log();
    term_ = leading_number(*rest);
    RaftRole role = rest->contains(" role=FOLLOWER") ? RaftRole::follower : RaftRole::candidate;
    if (rest->contains(" role=LEADER")) role = RaftRole::leader;
    add(EventName::raft_role_changed, static_cast<std::int64_t>(role), term_);
    present(broker_).ha.role =
        role == RaftRole::leader ? BrokerRole::sync_master : BrokerRole::slave;
    last_append_at_ = clock_.now();
  }
  if (line.contains("Finish to change to master ")) {
    logs_master_role_ = true;
    change_role(term_ + 1, 0);
  }
  if (line.contains("Begin to change to slave ")) {
    logs_slave_role_ = true;
    change_role(term_ + 1, dledger_broker_id(present(broker_).store.dledger_self_id).value_or(1));
  }
}

std::int64_t ServerEvents::end_of_log() const {
  if (entries_) return entries_->end();
  return follower_ ? follower_->end() : 0;
}

// A master's append gets the time in its record, so it is always before the slave's copy of it.
void ServerEvents::follow_log() {
  if (!follower_ || watcher_.files_may_block()) return;
  if (const std::int64_t before = end_of_log(); follower_->drop_overwritten_records())
    add(EventName::ha_log_truncated, end_of_log(), before);
  auto& slave_ends = all_.slave_ends[present(broker_).broker_name];
  while (const std::optional<LogFollower::Record> record =
             entries_ ? entries_->next() : present(follower_).next()) {
    MonotonicTime time = clock_.now();
    if (present(broker_).ha.role != BrokerRole::slave) {
      const Duration age = Duration::ms(clock_.wall_now().count_ms() - record->store_ms);
      time = std::clamp(time - age, last_append_at_, time);
      last_append_at_ = time;
      if (drill_of(all_.experiment, all_.cell).proxies)
        all_.records.appended({address_, port_}, record->message);
    } else {
      slave_ends[address_] = record->offset + record->bytes;
    }
    watcher_.happened(time, {EventName::store_appended, record->offset, record->bytes});
  }
  if (present(broker_).ha.role == BrokerRole::slave) return;
  for (const auto& [address, end] : std::exchange(slave_ends, {})) {
    if (serving_ && address != address_) add(EventName::ha_slave_acknowledged, end, address);
  }
}

}  // namespace drydock::scenarios
