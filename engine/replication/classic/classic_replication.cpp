#include "engine/replication/classic/classic_replication.hpp"

#include "engine/runtime/join.hpp"

namespace drydock {

ClassicReplication::ClassicReplication(Context& context, HaConfiguration configuration,
                                       MessageStore& store)
    : context_(context), configuration_(std::move(configuration)), store_(store) {
  if (configuration_.role == BrokerRole::slave) {
    slave_ = std::make_unique<HaSlave>(context_, configuration_, store_);
  } else {
    master_ = std::make_unique<HaMaster>(context_, configuration_, store_);
  }
}

Result<void> ClassicReplication::start() {
  if (role() != BrokerRole::slave) return start_master();
  start_following();
  return {};
}

Task<void> ClassicReplication::stop() {
  co_await stop_following();
  if (master_ != nullptr) co_await master_->stop();
}

void ClassicReplication::set_master(Endpoint master) {
  if (slave_ != nullptr) slave_->set_master(master);
}

void ClassicReplication::redirect(std::optional<Endpoint> master, bool at_once) {
  if (slave_ == nullptr) return;
  slave_->set_master(master);
  if (at_once) slave_->wake();
}

bool ClassicReplication::is_connected_to(std::uint32_t host) const {
  return master_ != nullptr ? master_->is_connected_to(host) : slave_->is_connected_to(host);
}

void ClassicReplication::set_live_brokers(std::int32_t count) {
  live_brokers_ = count;
  review_replicas();
}

std::int32_t ClassicReplication::copies_needed(std::int32_t least) {
  const std::int32_t in_sync = review_replicas();
  if (!configuration_.lowers_copies() || role() != BrokerRole::sync_master) return least;
  return std::max(least, std::min(configuration_.in_sync_replicas, in_sync));
}

std::int32_t ClassicReplication::review_replicas() {
  if (!configuration_.has_acting_master() || master_ == nullptr) return 1;
  const std::int32_t in_sync = std::min(live_brokers_, master_->replicas_in_sync());
  store_.set_lacks_replicas(in_sync <
                            configuration_.copies_awaited(store_.configuration().behaviour));
  return in_sync;
}

void ClassicReplication::submit(ReplicaRequest& request) {
  if (master_ != nullptr) {
    master_->submit(request);
  } else {
    request.answer_with(ReplicaAnswer::timed_out);
  }
}

Task<Result<void>> ClassicReplication::change_role(BrokerRole role, Epoch /*epoch*/,
                                                   std::optional<Endpoint> master) {
  const bool was_slave = configuration_.role == BrokerRole::slave;
  // The follower's connection leads to the previous master, whatever the new role is.
  co_await stop_following();
  if (role == BrokerRole::slave) {
    if (!was_slave) {
      Result<void> demoted = co_await demote();
      if (!demoted) co_return demoted;
    }
    if (slave_ == nullptr) slave_ = std::make_unique<HaSlave>(context_, configuration_, store_);
    slave_->set_master(master);
    start_following();
  } else if (was_slave) {
    Result<void> promoted = co_await promote();
    if (!promoted) {
      start_following();
      co_return promoted;
    }
  }
  configuration_.role = role;
  co_return Result<void>();
}

// The listener starts after the cut, so that no slave receives a byte that is then removed.
Task<Result<void>> ClassicReplication::promote() {
  Result<void> whole = co_await store_.drop_partial_record();
  if (!whole) co_return whole;
  Result<void> begun = co_await store_.begin_epoch(store_.log_end());
  if (!begun) co_return begun;
  Result<void> listening = start_master();
  if (listening) store_.become_master();
  co_return listening;
}

Task<Result<void>> ClassicReplication::demote() {
  Result<void> closed = co_await store_.become_replica();
  if (!closed) co_return closed;
  co_await master_->hand_over();
  master_.reset();
  co_return Result<void>();
}

Result<void> ClassicReplication::start_master() {
  if (master_ == nullptr) master_ = std::make_unique<HaMaster>(context_, configuration_, store_);
  master_->on_links_changed([this] { review_replicas(); });
  review_replicas();
  Result<void> listening = master_->start();
  if (!listening) master_.reset();
  return listening;
}

void ClassicReplication::start_following() {
  following_.emplace(context_.scope).spawn(slave_->run());
}

Task<void> ClassicReplication::stop_following() {
  if (!following_) co_return;
  TaskScope& scope = *following_;
  scope.cancel();
  co_await scope.join();
  following_.reset();
}

}  // namespace drydock
