#include "engine/replication/autoswitch/replicas_manager.hpp"

#include <fmt/format.h>

#include "engine/runtime/poll_grid.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/endpoint_text.hpp"

namespace drydock {
namespace {

// A broker enrols in rounds of several attempts. Source: ReplicasManager.startBasicService.
constexpr int kLeaderLookups = 3;
constexpr int kEnrolmentAttempts = 5;
constexpr Duration kEnrolmentAttemptPause = Duration::s(1);
constexpr Duration kEnrolmentRoundPause = Duration::s(5);
constexpr Duration kFirstPoll = Duration::s(3);

bool succeeded(const std::optional<ControllerResponse>& response) {
  return response && response->code == ResponseCode::success;
}

}  // namespace

ReplicasManager::ReplicasManager(Context& context, const ControlledConfiguration& configuration,
                                 const MessageStore& store, ReplicaFiles& files,
                                 const Replication& replication)
    : context_(context),
      configuration_(configuration),
      store_(store),
      files_(files),
      replication_(replication),
      controllers_(context, configuration),
      tasks_(context.scope) {}

void ReplicasManager::start(BrokerNames names, RoleChanger& changer) {
  names_ = std::move(names);
  changer_ = &changer;
  tasks_.spawn(run());
}

Task<void> ReplicasManager::stop() {
  tasks_.cancel();
  co_await tasks_.join();
  co_await controllers_.close();
}

ControllerRequest ReplicasManager::request(RequestCode code) const {
  return {.code = code,
          .cluster_name = names_.cluster,
          .broker_name = names_.broker,
          .broker_id = id_,
          .broker_address = to_text(names_.address)};
}

ControllerRequest ReplicasManager::heartbeat() const {
  ControllerRequest beat = request(RequestCode::broker_heartbeat);
  // A hardened slave also lists the epochs that its log has not reached yet.
  const std::optional<std::size_t> reached = entry_at(files_.epochs(), store_.log_end());
  beat.heartbeat = {.epoch = reached ? files_.epochs()[*reached].epoch : -1,
                    .max_offset = store_.log_end().value(),
                    .confirm_offset = replication_.confirm_offset().value(),
                    .timeout_ms = configuration_.heartbeat_timeout.count_ms(),
                    .election_priority = configuration_.election_priority};
  return beat;
}

Task<void> ReplicasManager::run() {
  const bool found = co_await await_leader();
  if (!found) co_return;
  tasks_.spawn(controllers_.follow_leader());
  RandomStream pauses = context_.random.stream("enrolment");
  for (std::int64_t attempt = 1;; ++attempt) {
    const bool enrolled = co_await enrol();
    if (enrolled) break;
    Duration pause = Duration::ms(pauses.between(0, kEnrolmentAttemptPause.count_ms() - 1));
    if (attempt % kEnrolmentAttempts == 0) pause += kEnrolmentRoundPause;
    Result<void> slept = co_await sleep_for(context_.clock, pause);
    if (!slept) co_return;
  }
  for (const Endpoint controller : configuration_.controllers) {
    tasks_.spawn(controllers_.send_heartbeats(controller, [this] { return heartbeat(); }));
  }
  if (!current_.master_id) co_await request_election();
  const PollGrid grid(context_.clock, context_.random, "replica-info", kFirstPoll,
                      configuration_.poll_period);
  for (;;) {
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
    co_await poll();
  }
}

Task<bool> ReplicasManager::await_leader() {
  for (std::int64_t attempt = 1;; ++attempt) {
    const bool found = co_await controllers_.find_leader();
    if (found) co_return true;
    Duration pause = kEnrolmentAttemptPause;
    if (attempt % kLeaderLookups == 0) pause += kEnrolmentRoundPause;
    Result<void> slept = co_await sleep_for(context_.clock, pause);
    if (!slept) co_return false;
  }
}

Task<bool> ReplicasManager::enrol() {
  if (id_ == 0) {
    const bool claimed = co_await claim_id();
    if (!claimed) co_return false;
    context_.observer.event(EventName::broker_identified, id_);
  }
  co_return co_await register_broker();
}

// The application is saved first, so that a broker that crashes meanwhile gets the same id.
Task<bool> ReplicasManager::claim_id() {
  Result<std::optional<ReplicaIdentity>> saved = co_await files_.load_identity();
  if (!saved) co_return false;
  ReplicaIdentity identity = saved->value_or(ReplicaIdentity{names_.cluster, names_.broker});
  if (identity.cluster_name != names_.cluster || identity.broker_name != names_.broker) {
    context_.observer.log(LogLevel::error,
                          "the file brokerIdentity belongs to another brokerClusterName or "
                          "brokerName; correct broker.conf, or clear this store");
    co_return false;
  }
  if (identity.id == 0) {
    const std::optional<ControllerResponse> next =
        co_await controllers_.ask(request(RequestCode::controller_get_next_broker_id));
    if (!succeeded(next)) co_return false;
    identity.id = present(next).next_broker_id;
    identity.check_code =
        fmt::format("{};{}", to_text(names_.address), context_.clock.wall_now().count_ms());
    Result<void> written = co_await files_.save_identity(identity);
    if (!written) co_return false;
  }
  if (!identity.check_code.empty()) {
    ControllerRequest application = request(RequestCode::controller_apply_broker_id);
    application.broker_id = identity.id;
    application.check_code = std::exchange(identity.check_code, "");
    const std::optional<ControllerResponse> answer = co_await controllers_.ask(application);
    if (answer && answer->code == ResponseCode::controller_broker_id_invalid) {
      co_await files_.forget_application();
    }
    if (!succeeded(answer)) co_return false;
    Result<void> written = co_await files_.save_identity(identity);
    if (!written) co_return false;
  }
  id_ = identity.id;
  co_return true;
}

Task<bool> ReplicasManager::register_broker() {
  const std::optional<ControllerResponse> answer =
      co_await controllers_.ask(request(RequestCode::controller_register_broker));
  if (!succeeded(answer)) {
    if (answer) {
      context_.observer.log(LogLevel::error,
                            "the controller has refused this broker: " + answer->remark);
    }
    co_return false;
  }
  if (!resumes_epoch(present(answer).replicas)) co_await take(present(answer).replicas);
  co_return true;
}

bool ReplicasManager::resumes_epoch(const ReplicaInfo& info) const {
  const Behaviour& behaviour = store_.configuration().behaviour;
  return behaviour.hardened(BehaviourSwitch::controller_master_resumes_epoch) &&
         info.master_id == id_ && info.master_epoch > current_.master_epoch &&
         info.master_epoch <= last_epoch(files_.epochs());
}

// A hardened controller takes this request from the current master as the news of its restart.
Task<void> ReplicasManager::request_election() {
  const std::optional<ControllerResponse> answer =
      co_await controllers_.ask(request(RequestCode::controller_elect_master));
  if (answer) co_await take(answer->replicas);
}

Task<void> ReplicasManager::poll() {
  const std::optional<ControllerResponse> answer =
      co_await controllers_.ask(request(RequestCode::controller_get_replica_info));
  if (answer && answer->code == ResponseCode::controller_broker_metadata_not_exist) {
    [[maybe_unused]] const bool registered = co_await register_broker();
  }
  if (!succeeded(answer)) co_return;
  const ReplicaInfo& info = present(answer).replicas;
  const bool vacant =
      !info.master_id && (info.master_epoch > current_.master_epoch || !current_.master_id);
  if (vacant || resumes_epoch(info)) {
    co_await request_election();
  } else {
    co_await take(info);
  }
}

void ReplicasManager::notified(const RemotingCommand& command) {
  ControllerRequest notification;
  if (!decode_controller_request(command, notification).ok()) {
    context_.observer.event(EventName::peer_refused, 0);
  } else if (id_ != 0 && !resumes_epoch(notification.replicas)) {
    tasks_.spawn(take(notification.replicas));
  }
}

bool ReplicasManager::keeps_master() const {
  return announced_.master_id == current_.master_id &&
         store_.configuration().behaviour.faithful(BehaviourSwitch::epoch_history_has_gaps);
}

Task<void> ReplicasManager::take(ReplicaInfo info) {
  Result<Mutex::Permit> turn = co_await changing_.lock();
  if (!turn || !info.master_id || info.master_epoch < current_.master_epoch) co_return;
  if (info.master_epoch == current_.master_epoch) {
    if (master_ != nullptr) master_->install(info.sync_state_set, info.sync_state_set_epoch);
    co_return;
  }
  const bool elected = info.master_id == id_;
  if (master_ != nullptr && !elected &&
      store_.configuration().bugs.has(SeededBug::deposed_master_stays)) {
    co_return;
  }
  announced_ = info;
  const BrokerRole role = elected ? BrokerRole::sync_master : BrokerRole::slave;
  const Epoch epoch(static_cast<std::uint32_t>(info.master_epoch));
  // After a failure, the next poll tries again.
  const bool changed = co_await changer_->change_role(role, epoch, id_);
  if (changed) current_ = std::move(info);
}

void ReplicasManager::lead(SwitchMaster& master, TaskScope& scope) {
  master_ = &master;
  scope.spawn(check_members(master));
  scope.spawn(report_proposals(master));
}

Task<void> ReplicasManager::check_members(SwitchMaster& master) {
  const PollGrid grid(context_.clock, context_.random, "sync-state-set", kFirstPoll,
                      configuration_.check_period);
  for (;;) {
    master.check_members();
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
  }
}

Task<void> ReplicasManager::report_proposals(SwitchMaster& master) {
  for (;;) {
    Result<void> woken = co_await master.proposed().wait();
    if (!woken) co_return;
    master.proposed().reset();
    const std::optional<ReplicaIds> proposal = master.take_proposal();
    if (!proposal) continue;
    ControllerRequest change = request(RequestCode::controller_alter_sync_state_set);
    change.replicas = {.master_id = id_,
                       .master_epoch = announced_.master_id == id_ ? announced_.master_epoch : 0,
                       .sync_state_set = *proposal,
                       .sync_state_set_epoch = master.set().epoch()};
    const std::optional<ControllerResponse> answer = co_await controllers_.ask(change);
    if (!succeeded(answer)) continue;
    master.install(present(answer).replicas.sync_state_set,
                   present(answer).replicas.sync_state_set_epoch);
  }
}

}  // namespace drydock
