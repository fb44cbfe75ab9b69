// Changes the role of a running broker: checks the request, lets the replication mode switch the
// store and the connections, then updates the rest of the broker.
#pragma once

#include <memory>
#include <string_view>

#include "engine/broker/role_control.hpp"
#include "engine/broker/tables/topics.hpp"
#include "engine/config/configuration.hpp"
#include "engine/replication/replication.hpp"

namespace drydock {

class RoleSwitch final : public RoleChanger {
 public:
  // The broker's part of a change.
  class Services {
   public:
    virtual ~Services() = default;
    // Makes the services and the registration follow the role that the configuration now has.
    virtual Task<void> role_changed(bool was_slave) = 0;
  };

  // A change updates the role, brokerId and haMasterAddress in `configuration`, which the request
  // processors read for every request. `control` may be null.
  RoleSwitch(Context& context, BrokerConfiguration& configuration, Replication& replication,
             Topics& topics, Services& services, std::shared_ptr<RoleControl> control);
  ~RoleSwitch() override;
  RoleSwitch(const RoleSwitch&) = delete;
  RoleSwitch& operator=(const RoleSwitch&) = delete;

  // Starts to accept requests from the handle. The topics must be loaded: they hold the last epoch.
  void start();
  // Stops accepting requests, cancels the pending ones and waits for them.
  Task<void> stop();
  Task<bool> change_role(BrokerRole role, Epoch epoch, std::int64_t broker_id) override;

 private:
  friend class RoleControl;

  void detach();
  Task<void> serve(RoleRequest request, RoleControl::Done done);
  Task<Result<PhysicalOffset>> change(RoleRequest request);
  Error refuse(const RoleRequest& request, Error error, std::string_view why);

  Context& context_;
  BrokerConfiguration& configuration_;
  Replication& replication_;
  Topics& topics_;
  Services& services_;
  std::shared_ptr<RoleControl> control_;
  Epoch epoch_;  // The epoch of the last change.
  Mutex changing_;
  TaskScope requests_;
};

}  // namespace drydock
