// A broker's part in slave-acting-master mode (enableSlaveActingMaster). The name servers choose
// the acting master; that slave only serves pulls, offsets and locks, as every slave does.
//
// If totalReplicas is above 1, a starting broker is isolated: it listens, but does not register
// until it has passed its pre-online steps. Sources: BrokerPreOnlineService, and
// BrokerController.syncBrokerMemberGroup.
#pragma once

#include "engine/broker/registration.hpp"

namespace drydock {

class ActingMaster {
 public:
  ActingMaster(Context& context, const BrokerConfiguration& configuration,
               Registration& registration, Registration::Followers followers,
               SlaveMetadata::Tables tables, Worker& worker);

  // The mode has no effect without name servers.
  bool enabled() const {
    return configuration_.ha.has_acting_master() && !configuration_.name_servers.empty();
  }
  bool isolated() const { return isolated_; }

  // Repeats the pre-online steps every second until they succeed. Error: cancelled.
  Task<Result<void>> pre_online();
  // Follows the group's members as a name server lists them, until cancelled.
  Task<void> watch_group();
  // Answers EXCHANGE_BROKER_HA_INFO.
  SharedBytes exchange_ha_info(const RemotingCommand& request);

 private:
  using Members = Registration::Members;

  // The next five return false if the step has failed.
  Task<bool> prepare(Members members);
  Task<bool> take_over_from(Endpoint slave);
  Task<bool> follow(Endpoint master);
  Task<bool> await_connection(std::uint32_t host);
  Task<bool> take_back_offsets(Endpoint slave);
  // Returns the master's HA address, or nothing if it does not answer with one.
  Task<std::optional<Endpoint>> ha_address_of(Endpoint master);
  // Makes one request on a connection of its own. Returns nothing unless it succeeds.
  Task<std::optional<RemotingCommand>> ask(Endpoint broker, SharedBytes request);
  bool is_slave() const { return configuration_.ha.role == BrokerRole::slave; }

  Context& context_;
  const BrokerConfiguration& configuration_;
  Registration& registration_;
  Registration::Followers followers_;
  SlaveMetadata::Tables tables_;
  Worker& worker_;
  bool isolated_;
  bool group_has_master_ = true;  // What the last answer of a name server said.
};

}  // namespace drydock
