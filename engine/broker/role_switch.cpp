#include "engine/broker/role_switch.hpp"

#include <fmt/format.h>

#include <utility>

#include "engine/runtime/join.hpp"

namespace drydock {

namespace {

std::string role_and_epoch(const RoleRequest& request) {
  const char* role = request.role == BrokerRole::sync_master ? "SYNC_MASTER" : "ASYNC_MASTER";
  if (request.role == BrokerRole::slave) role = "SLAVE";
  return fmt::format("{} at epoch {}", role, request.epoch.value());
}

}  // namespace

void RoleControl::request(const RoleRequest& request, Done done) {
  if (broker_ == nullptr) {
    done(ErrorCode::not_found);
  } else {
    broker_->requests_.spawn(broker_->serve(request, std::move(done)));
  }
}

RoleSwitch::RoleSwitch(Context& context, BrokerConfiguration& configuration,
                       Replication& replication, Topics& topics, Services& services,
                       std::shared_ptr<RoleControl> control)
    : context_(context),
      configuration_(configuration),
      replication_(replication),
      topics_(topics),
      services_(services),
      control_(std::move(control)),
      requests_(context.scope) {}

RoleSwitch::~RoleSwitch() { detach(); }

void RoleSwitch::start() {
  // After a restart, a controller announces the current epoch again.
  if (!configuration_.ha.controller_mode) epoch_ = topics_.epoch();
  if (control_ != nullptr) control_->broker_ = this;
}

Task<void> RoleSwitch::stop() {
  detach();
  requests_.cancel();
  co_await requests_.join();
  // A change that the replication mode has asked for may still be running.
  [[maybe_unused]] Result<Mutex::Permit> turn = co_await changing_.lock();
}

Task<bool> RoleSwitch::change_role(BrokerRole role, Epoch epoch, std::int64_t broker_id) {
  const RoleRequest request{.role = role, .epoch = epoch, .broker_id = broker_id};
  Result<PhysicalOffset> outcome = co_await change(request);
  co_return outcome.has_value();
}

void RoleSwitch::detach() {
  if (control_ != nullptr && control_->broker_ == this) control_->broker_ = nullptr;
}

Task<void> RoleSwitch::serve(RoleRequest request, RoleControl::Done done) {
  Result<PhysicalOffset> outcome = co_await change(request);
  done(outcome);
}

Task<Result<PhysicalOffset>> RoleSwitch::change(RoleRequest request) {
  Result<Mutex::Permit> turn = co_await changing_.lock();
  if (!turn || requests_.cancelled()) {
    co_return refuse(request, ErrorCode::cancelled, "the broker is shutting down");
  }
  // In DLedger mode, a role can change several times within a term.
  const bool dledger = configuration_.ha.dledger.enabled;
  if (request.epoch <= epoch_ && !dledger) {
    co_return refuse(request, ErrorCode::invalid_argument,
                     fmt::format("the epoch must be above {}", epoch_.value()));
  }
  if (request.role == BrokerRole::slave && request.broker_id <= 0) {
    co_return refuse(request, ErrorCode::invalid_argument, "a slave's brokerId must be above 0");
  }
  // Files that are written through the pool cannot take a master's bytes, and a slave has no pool.
  if (configuration_.store.has_pool_as_master()) {
    co_return refuse(request, ErrorCode::not_supported,
                     "transientStorePoolEnable is true; restart the broker in its new role");
  }

  const bool was_slave = configuration_.ha.role == BrokerRole::slave;
  Result<void> changed =
      co_await replication_.change_role(request.role, request.epoch, request.master);
  if (!changed) co_return refuse(request, changed.error(), name_of(changed.error().code()));
  const PhysicalOffset confirmed = replication_.confirm_offset();
  epoch_ = request.epoch;
  configuration_.ha.role = request.role;
  configuration_.ha.master_address = request.master;
  configuration_.broker_id = request.broker_id;
  // Name servers compare this epoch, so a master of an earlier epoch cannot take the route back.
  // RocketMQ leaves it at 0 in DLedger mode.
  if (!dledger ||
      (request.role != BrokerRole::slave &&
       configuration_.store.behaviour.hardened(BehaviourSwitch::route_last_master_wins))) {
    topics_.set_epoch(epoch_, context_.clock.wall_now().count_ms());
  }
  context_.observer.log(LogLevel::info, fmt::format("the role is now {}", role_and_epoch(request)));
  if (configuration_.ha.is_elected()) {
    context_.observer.event(EventName::broker_role_changed, epoch_.value(),
                            configuration_.effective_broker_id());
  }
  co_await services_.role_changed(was_slave);
  co_return confirmed;
}

Error RoleSwitch::refuse(const RoleRequest& request, Error error, std::string_view why) {
  context_.observer.log(LogLevel::warning,
                        fmt::format("cannot change to {}: {}", role_and_epoch(request), why));
  return error;
}

}  // namespace drydock
