#include "engine/replication/autoswitch/switch_replication.hpp"

#include <fmt/format.h>

#include <utility>
#include "engine/types/known_losses.hpp"
#include "engine/types/present.hpp"

namespace drydock {

SwitchReplication::SwitchReplication(Context& context, HaConfiguration configuration,
                                     MessageStore& store)
    : context_(context),
      configuration_(std::move(configuration)),
      store_(store),
      worker_(context.workers.add("ReplicasManager_ExecutorService_1")),
      files_(context, configuration_.controlled, store.configuration()),
      slave_(context, configuration_, store, files_),
      link_workers_(context.workers),
      manager_(context, configuration_.controlled, store, files_, *this) {}

void SwitchReplication::manage_role(const BrokerNames& names, RoleChanger& changer) {
  manager_.start(names, changer);
}

bool SwitchReplication::take_request(const RemotingCommand& request) {
  if (!request.is(RequestCode::notify_broker_role_changed)) return false;
  manager_.notified(request);
  return true;
}

Task<void> SwitchReplication::stop() {
  co_await stop_following();
  co_await stop_leading();
  co_await manager_.stop();
}

void SwitchReplication::submit(ReplicaRequest& request) {
  if (master_ == nullptr) return request.answer_with(ReplicaAnswer::timed_out);
  master_->submit(request);
}

PhysicalOffset SwitchReplication::confirm_offset() const {
  return master_ == nullptr ? store_.dispatch().limit() : master_->confirm_offset();
}

Task<Result<void>> SwitchReplication::change_role(BrokerRole role, Epoch epoch,
                                                  std::optional<Endpoint> /*master*/) {
  const auto number = static_cast<std::int32_t>(epoch.value());
  if (number < last_epoch(files_.epochs())) {
    context_.observer.log(
        LogLevel::error,
        fmt::format("the controller announces epoch {}, but this log has epoch {}; if the "
                    "controller has lost its data, remove this broker's epoch file",
                    number, last_epoch(files_.epochs())));
    co_return ErrorCode::invalid_argument;
  }
  if (role != BrokerRole::slave) co_return co_await promote(number);
  if (configuration_.role != BrokerRole::slave) {
    Result<void> demoted = co_await demote();
    if (!demoted) co_return demoted;
  } else if (following_ && manager_.keeps_master()) {
    co_return Result<void>();
  }
  co_await stop_following();
  // The next registration at a name server brings the new master's HA address.
  slave_.set_master(std::nullopt);
  following_.emplace(context_.scope).spawn(slave_.run(manager_.id(), number));
  co_return Result<void>();
}

Task<Result<void>> SwitchReplication::promote(std::int32_t epoch) {
  const ReplicaInfo& elected = manager_.announced();
  const Behaviour& behaviour = store_.configuration().behaviour;
  if (master_ != nullptr && behaviour.faithful(BehaviourSwitch::epoch_history_has_gaps)) {
    // The slaves stay connected. Before 5.3.4, their frames keep the label of the previous epoch.
    master_->install(elected.sync_state_set, elected.sync_state_set_epoch);
    co_return co_await begin_epoch(epoch);
  }
  if (configuration_.role != BrokerRole::slave) {
    Result<void> demoted = co_await demote();
    if (!demoted) co_return demoted;
  }
  const Deadline stopped = context_.clock.now() + slave_.time_to_stop();
  co_await stop_following();
  Result<void> slept = co_await sleep_until(stopped);
  if (!slept) co_return slept;
  // Only a master that resumes its epoch has other members in its set.
  const bool holds_back = reuses_queue_offsets(behaviour) && elected.sync_state_set.size() > 1;
  const PhysicalOffset confirmed = store_.dispatch().limit();
  if (!holds_back) {
    Result<void> complete = co_await complete_log();
    if (!complete) co_return complete;
  }
  Result<void> begun = co_await begin_epoch(epoch);
  if (!begun) co_return begun;
  auto master = std::make_unique<SwitchMaster>(context_, configuration_, store_, files_,
                                               link_workers_, manager_.id());
  Result<void> listening = master->start();
  if (!listening) co_return listening;
  master_ = std::move(master);
  master_->install(elected.sync_state_set, elected.sync_state_set_epoch);
  if (holds_back) master_->resume_at(confirmed);
  manager_.lead(*master_, leading_.emplace(context_.scope));
  store_.become_master();
  configuration_.role = BrokerRole::sync_master;
  co_return Result<void>();
}

// Dispatches the whole log, and makes it end between two records.
Task<Result<void>> SwitchReplication::complete_log() {
  const PhysicalOffset end = store_.log_end();
  store_.confirm(std::nullopt);
  Result<void> whole = co_await store_.drop_partial_record();
  if (!whole) co_return whole;
  // The log may end inside the blank record at the end of a file.
  if (const std::int64_t rest = store_.dispatch().position() - store_.log_end(); rest > 0) {
    SharedBytes zeros = SharedBytes::zeros(static_cast<std::size_t>(rest));
    co_return co_await store_.append_raw(worker_, end, std::move(zeros));
  }
  if (store_.log_end() < end) {
    context_.observer.event(EventName::ha_log_truncated, store_.log_end().value(), end.value());
  }
  co_return Result<void>();
}

Task<Result<void>> SwitchReplication::begin_epoch(std::int32_t epoch) {
  if (store_.configuration().bugs.has(SeededBug::promotion_keeps_epoch) &&
      !files_.epochs().empty()) {
    Epochs renamed = files_.epochs();
    renamed.back().epoch = epoch;
    co_return co_await files_.save_epochs(std::move(renamed));
  }
  const EpochEntry entry{epoch, store_.log_end()};
  Epochs epochs = files_.epochs();
  // As in RocketMQ, a master that resumes its epoch moves the start of that epoch.
  std::erase_if(epochs, [epoch](const EpochEntry& each) { return each.epoch >= epoch; });
  if (store_.configuration().behaviour.faithful(BehaviourSwitch::epoch_history_has_gaps)) {
    append_if_later(epochs, entry);
  } else {
    truncate_epochs(epochs, entry.start + 1);
    epochs.push_back(entry);
  }
  co_return co_await files_.save_epochs(std::move(epochs));
}

Task<Result<void>> SwitchReplication::demote() {
  Result<void> closed = co_await store_.become_replica();
  if (!closed) co_return closed;
  store_.confirm(confirm_offset());
  co_await stop_leading();
  configuration_.role = BrokerRole::slave;
  co_return Result<void>();
}

Task<void> SwitchReplication::stop_following() {
  if (!following_) co_return;
  TaskScope& scope = *following_;
  scope.cancel();
  co_await scope.join();
  following_.reset();
}

Task<void> SwitchReplication::stop_leading() {
  if (master_ == nullptr) co_return;
  TaskScope& scope = present(leading_);
  scope.cancel();
  co_await scope.join();
  leading_.reset();
  manager_.resign();
  co_await master_->stop();
  master_.reset();
}

}  // namespace drydock
