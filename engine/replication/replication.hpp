// The interface through which a broker keeps copies of its CommitLog on other brokers.
//
// Each replication mode implements it in a folder of its own. Outside that folder, only
// registry.cpp names the implementation.
#pragma once

#include <memory>
#include <optional>

#include "engine/replication/ha_configuration.hpp"
#include "engine/replication/replica_request.hpp"
#include "engine/store/message_store.hpp"

namespace drydock {

struct BrokerNames {
  std::string cluster;
  std::string broker;
  Endpoint address;  // Clients and controllers reach the broker here.
};

// Changes the role of the whole broker, which includes a call of Replication::change_role.
class RoleChanger {
 public:
  virtual ~RoleChanger() = default;
  // Returns false if the broker keeps its old role. Its log then says why.
  virtual Task<bool> change_role(BrokerRole role, Epoch epoch, std::int64_t broker_id) = 0;
};

class Replication {
 public:
  virtual ~Replication() = default;

  // Reads the mode's own files, before `start`.
  virtual Task<Result<void>> load() { co_return Result<void>(); }
  // Lets a mode that elects masters choose the broker's role from now on. The broker must be
  // serving.
  virtual void manage_role(const BrokerNames& /*names*/, RoleChanger& /*changer*/) {}
  // Returns true if the request on the client port was one of this mode's own.
  virtual bool take_request(const RemotingCommand& /*request*/) { return false; }

  // Starts to replicate in the configured role. The store must have started. Fails if a master
  // cannot listen for its slaves.
  virtual Result<void> start() = 0;
  // Closes all connections and waits for its tasks. It may be called without a start.
  virtual Task<void> stop() = 0;

  virtual BrokerRole role() const = 0;
  // Takes `role` for `epoch` and switches the store to match: only a master's store accepts puts.
  // A slave follows the HA address `master`, or waits for set_master if there is none. When a
  // master has become a slave, every submitted request has been answered. After an error, the old
  // role remains in effect.
  //
  // The caller refuses stale epochs and makes one change at a time, between start and stop.
  virtual Task<Result<void>> change_role(BrokerRole role, Epoch epoch,
                                         std::optional<Endpoint> master) = 0;
  // Gives a slave the HA address that the name servers report. It is used for the next connection.
  virtual void set_master(Endpoint master) = 0;

  // Only slave-acting-master mode uses the next four calls.
  //
  // Gives a slave another master, or none. With `at_once`, it ends its pause between two connects.
  virtual void redirect(std::optional<Endpoint> /*master*/, bool /*at_once*/) {}
  // Returns true if a replication connection to this host is open.
  virtual bool is_connected_to(std::uint32_t /*host*/) const { return false; }
  // Tells a master how many brokers of its group a name server lists, including itself.
  virtual void set_live_brokers(std::int32_t /*count*/) {}
  // Returns the copies that a put has to wait for now, which are at least `least`.
  virtual std::int32_t copies_needed(std::int32_t least) { return least; }

  // Answers `request` when enough copies reach its end, or at its deadline. A slave answers
  // timed_out at once. The request must not be in a list.
  virtual void submit(ReplicaRequest& request) = 0;
  // Returns the offset up to which this mode considers the local CommitLog valid.
  virtual PhysicalOffset confirm_offset() const = 0;
};

// Returns the implementation for a configuration, whose listen_port must be above 0.
std::unique_ptr<Replication> make_replication(Context& context, HaConfiguration configuration,
                                              MessageStore& store);
// Returns the paths of the files that this implementation may leave unsynced.
std::vector<std::string> replication_files(const HaConfiguration& configuration,
                                           const StoreConfiguration& store);

}  // namespace drydock
