#include "engine/controller/replica_table.hpp"

namespace drydock {

void ReplicaGroup::apply(const ControllerEvent& event) {
  switch (event.type) {
    case ControllerEvent::Type::alter_sync_state_set:
      replicas.sync_state_set = event.ids;
      ++replicas.sync_state_set_epoch;
      break;
    case ControllerEvent::Type::apply_broker_id:
      if (!members.contains(event.broker_id)) {
        members[event.broker_id] = {event.address, event.check_code};
        ++next_broker_id;
      }
      break;
    case ControllerEvent::Type::elect_master:
      ++replicas.master_epoch;
      replicas.master_id.reset();
      if (event.broker_id != 0) {
        replicas.master_id = event.broker_id;
        replicas.sync_state_set = {event.broker_id};
        ++replicas.sync_state_set_epoch;
      }
      break;
    case ControllerEvent::Type::clean_broker_data:
      for (const std::int64_t id : event.ids) {
        members.erase(id);
        replicas.sync_state_set.erase(id);
      }
      break;
    case ControllerEvent::Type::update_broker_address:
      if (members.contains(event.broker_id)) members[event.broker_id].address = event.address;
      break;
  }
  const auto master = members.find(replicas.master_id.value_or(0));
  replicas.master_address = master != members.end() ? master->second.address : "";
}

std::map<std::int64_t, std::string> ReplicaGroup::addresses() const {
  std::map<std::int64_t, std::string> by_id;
  for (const auto& [id, member] : members) by_id[id] = member.address;
  return by_id;
}

void ReplicaTable::apply(const ControllerEvent& event) {
  if (!groups_.contains(event.broker_name)) {
    if (event.type != ControllerEvent::Type::apply_broker_id) return;
    groups_[event.broker_name] = {event.cluster_name, event.broker_name};
  }
  ReplicaGroup& group = groups_[event.broker_name];
  group.apply(event);
  if (event.type == ControllerEvent::Type::clean_broker_data &&
      (event.ids.empty() || group.replicas.sync_state_set.empty())) {
    groups_.erase(event.broker_name);
  }
}

const ReplicaGroup* ReplicaTable::find(const std::string& broker_name) const {
  const auto found = groups_.find(broker_name);
  return found != groups_.end() ? &found->second : nullptr;
}

}  // namespace drydock
