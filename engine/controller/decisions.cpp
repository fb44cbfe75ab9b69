#include "engine/controller/decisions.hpp"

#include <algorithm>

namespace drydock {

namespace {

using BrokerIds = std::set<std::int64_t>;

ControllerDecision rejection(ResponseCode code, std::string remark, bool impossible = false) {
  return {.response = {.code = code, .remark = std::move(remark)}, .impossible = impossible};
}

// The response shows the group as it will be after the event.
ControllerDecision change_of(ReplicaGroup group, ControllerEvent event) {
  group.apply(event);
  return {.response = {.replicas = group.replicas}, .event = std::move(event)};
}

ControllerDecision decide_alteration(const ControllerView& view, const ReplicaGroup& group,
                                     const ReplicaInfo& asked) {
  const ReplicaInfo& known = group.replicas;
  // A hardened master withdraws a proposal by asking for the present set, which raises its epoch.
  if (asked.sync_state_set == known.sync_state_set &&
      view.rules.behaviour.faithful(BehaviourSwitch::controller_proposal_never_ends)) {
    return rejection(ResponseCode::controller_alter_sync_state_set_failed,
                     "the SyncStateSet already has these members");
  }
  const bool impossible = asked.master_epoch > known.master_epoch ||
                          asked.sync_state_set_epoch > known.sync_state_set_epoch;
  if (!known.master_id || asked.master_id != known.master_id) {
    // A deposed master names an earlier epoch. Two masters of one epoch must not exist.
    const bool rival = known.master_id && asked.master_epoch == known.master_epoch;
    return rejection(ResponseCode::controller_invalid_master, "the sender is not the master",
                     impossible || rival);
  }
  if (asked.master_epoch != known.master_epoch) {
    return rejection(ResponseCode::controller_fenced_master_epoch,
                     "the master epoch is " + std::to_string(known.master_epoch), impossible);
  }
  if (asked.sync_state_set_epoch != known.sync_state_set_epoch) {
    return rejection(ResponseCode::controller_fenced_sync_state_set_epoch,
                     "the SyncStateSet's epoch is " + std::to_string(known.sync_state_set_epoch),
                     impossible);
  }
  for (const std::int64_t id : asked.sync_state_set) {
    if (!group.members.contains(id)) {
      return rejection(ResponseCode::controller_invalid_replicas,
                       "no broker has the id " + std::to_string(id), true);
    }
    if (view.alive(group, id) == nullptr) {
      return rejection(ResponseCode::controller_broker_not_alive,
                       "broker " + std::to_string(id) + " is not alive");
    }
  }
  if (!asked.sync_state_set.contains(*known.master_id)) {
    return rejection(ResponseCode::controller_alter_sync_state_set_failed,
                     "the SyncStateSet must contain the master");
  }
  return change_of(group, {.type = ControllerEvent::Type::alter_sync_state_set,
                           .broker_name = group.broker_name,
                           .ids = asked.sync_state_set});
}

// Prefers the higher epoch, then the higher offset, then the smaller priority.
bool is_better_candidate(const BrokerHeartbeat& a, const BrokerHeartbeat& b,
                         const Behaviour& behaviour) {
  if (a.epoch != b.epoch) return a.epoch > b.epoch;
  if (a.max_offset == b.max_offset) return a.election_priority < b.election_priority;
  if (!behaviour.has(ReleaseRule::election_narrows_offsets)) return a.max_offset > b.max_offset;
  const auto lag =
      static_cast<std::uint32_t>(b.max_offset) - static_cast<std::uint32_t>(a.max_offset);
  return static_cast<std::int32_t>(lag) < 0;
}

// Returns the best live broker, or 0 if none is alive. Among equal ones, the smallest id wins.
std::int64_t best_candidate(const ControllerView& view, const ReplicaGroup& group,
                            const BrokerIds& ids) {
  const LiveBroker* best = nullptr;
  for (const std::int64_t id : ids) {
    const LiveBroker* const broker = view.alive(group, id);
    if (broker == nullptr) continue;
    if (best == nullptr ||
        is_better_candidate(broker->heartbeat, best->heartbeat, view.rules.behaviour)) {
      best = broker;
    }
  }
  return best != nullptr ? best->id : 0;
}

// Returns the broker among `ids` that should be the master, or 0.
std::int64_t choose_among(const ControllerView& view, const ReplicaGroup& group,
                          const ControllerRequest& request, const BrokerIds& ids) {
  const std::int64_t preferred =
      request.designated ? request.broker_id : group.replicas.master_id.value_or(0);
  if (ids.contains(preferred) && view.alive(group, preferred) != nullptr) return preferred;
  return request.designated ? 0 : best_candidate(view, group, ids);
}

std::int64_t choose_master(const ControllerView& view, const ReplicaGroup& group,
                           const ControllerRequest& request) {
  const ReplicaInfo& known = group.replicas;
  const SeededBugs& bugs = view.rules.bugs;
  // The first broker that asks becomes the first master, even before its first heartbeat.
  if (known.master_epoch == 0 && request.broker_id != kNoBrokerId) return request.broker_id;
  if (!known.master_id && bugs.has(SeededBug::controller_keeps_failed_master)) return 0;
  const std::int64_t clean = choose_among(view, group, request, known.sync_state_set);
  if (clean != 0) return clean;
  if (!view.rules.elect_unclean_master && !bugs.has(SeededBug::controller_elects_outside_set)) {
    return 0;
  }
  BrokerIds everyone;
  for (const auto& [id, member] : group.members) everyone.insert(id);
  return choose_among(view, group, request, everyone);
}

ControllerDecision decide_election(const ControllerView& view, const ReplicaGroup& group,
                                   const ControllerRequest& request) {
  const ReplicaInfo& known = group.replicas;
  const bool names_broker = request.designated || request.broker_id != kNoBrokerId;
  if (names_broker && !group.members.contains(request.broker_id)) {
    return rejection(ResponseCode::controller_elect_master_failed,
                     "no broker has the id " + std::to_string(request.broker_id), true);
  }
  ControllerEvent event{.type = ControllerEvent::Type::elect_master,
                        .broker_name = group.broker_name};
  if (!request.designated && request.broker_id == known.master_id &&
      view.rules.behaviour.hardened(BehaviourSwitch::controller_master_resumes_epoch)) {
    // The master has restarted and may have lost the end of its log.
    BrokerIds others = known.sync_state_set;
    others.erase(request.broker_id);
    const std::int64_t other = best_candidate(view, group, others);
    event.broker_id = other != 0 ? other : request.broker_id;
  } else {
    event.broker_id = choose_master(view, group, request);
    if (event.broker_id == known.master_id) {
      return {.response = {.code = ResponseCode::controller_master_still_exist,
                           .remark = "the master is still alive",
                           .replicas = known}};
    }
  }
  if (event.broker_id != 0) {
    ControllerDecision decision = change_of(group, std::move(event));
    decision.response.members = group.addresses();
    return decision;
  }
  const char* const remark = "no eligible broker is alive";
  if (request.broker_id != kNoBrokerId) {
    return rejection(ResponseCode::controller_elect_master_failed, remark);
  }
  ControllerDecision decision = rejection(ResponseCode::controller_master_not_available, remark);
  decision.event = std::move(event);
  return decision;
}

ControllerDecision decide_id(const ControllerView& view, const ReplicaGroup* group,
                             const ControllerRequest& request) {
  const std::int64_t id = request.broker_id;
  const std::int64_t next = group != nullptr ? group->next_broker_id : 1;
  const bool taken = group != nullptr && group->members.contains(id);
  if (taken && group->members.at(id).check_code != request.check_code) {
    // Two brokers that start together are both offered the same id, so this is not impossible.
    return rejection(ResponseCode::controller_broker_id_invalid,
                     "another broker has the id " + std::to_string(id));
  }
  if (!taken && id > next) {
    return rejection(ResponseCode::controller_broker_id_invalid,
                     "the next free id is " + std::to_string(next), true);
  }
  if (!taken && (group != nullptr ? group->members.size() >= kGroupBrokersMax
                                  : view.table.groups().size() >= kBrokerGroupsMax)) {
    return rejection(ResponseCode::system_error, "this controller has no room for more brokers");
  }
  ControllerDecision decision;
  decision.event = {.type = ControllerEvent::Type::apply_broker_id,
                    .broker_name = request.broker_name,
                    .cluster_name = request.cluster_name,
                    .broker_id = id,
                    .address = request.check_code.substr(0, request.check_code.find(';')),
                    .check_code = request.check_code};
  return decision;
}

ControllerDecision decide_registration(const ControllerView& view, const ReplicaGroup& group,
                                       const ControllerRequest& request) {
  const std::string id = std::to_string(request.broker_id);
  const auto member = group.members.find(request.broker_id);
  if (member == group.members.end()) {
    return rejection(ResponseCode::controller_broker_need_to_be_registered,
                     "no broker has the id " + id, true);
  }
  ControllerDecision decision{.response = {.replicas = group.replicas}};
  if (member->second.address != request.broker_address) {
    // RocketMQ accepts this, and then has two brokers with one id.
    const LiveBroker* const holder = view.alive(group, request.broker_id);
    if (holder != nullptr && holder->address != request.broker_address) {
      return rejection(ResponseCode::controller_broker_id_invalid,
                       "the live broker at " + holder->address + " has the id " + id +
                           "; if this store is a copy, delete its brokerIdentity file",
                       true);
    }
    decision = change_of(group, {.type = ControllerEvent::Type::update_broker_address,
                                 .broker_name = group.broker_name,
                                 .cluster_name = group.cluster_name,
                                 .broker_id = request.broker_id,
                                 .address = request.broker_address});
  }
  ReplicaInfo& replicas = decision.response.replicas;
  if (view.alive(group, replicas.master_id.value_or(0)) == nullptr) {
    replicas.master_id.reset();
    replicas.master_address.clear();
    replicas.master_epoch = 0;
  }
  return decision;
}

ControllerDecision decide_cleaning(const ControllerView& view, const ReplicaGroup& group,
                                   const ControllerRequest& request) {
  constexpr ResponseCode kInvalid = ResponseCode::controller_invalid_clean_broker_metadata;
  ControllerEvent event{.type = ControllerEvent::Type::clean_broker_data,
                        .broker_name = group.broker_name};
  // As in RocketMQ, a request that may remove live brokers removes the whole group.
  if (request.clean_living) return {.event = std::move(event)};
  if (request.ids_to_clean.empty() && group.replicas.master_id) {
    return rejection(kInvalid, "the group still has a master");
  }
  for (std::string_view rest = request.ids_to_clean; !rest.empty();) {
    const std::string_view word = rest.substr(0, rest.find(';'));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    const std::int64_t id = parse_decimal<std::int64_t>(word).value_or(0);
    if (id < 1) return rejection(kInvalid, "write the ids with semicolons between them, as in 1;3");
    if (view.alive(group, id) != nullptr) {
      return rejection(kInvalid, "broker " + std::to_string(id) + " is still alive");
    }
    event.ids.insert(id);
  }
  return {.event = std::move(event)};
}

ControllerDecision describe_groups(const ControllerView& view, const ControllerRequest& request) {
  ControllerDecision decision;
  for (const std::string& name : request.broker_names) {
    const ReplicaGroup* const group = view.table.find(name);
    if (group == nullptr || decision.response.groups.contains(name)) continue;
    GroupStatus& status = decision.response.groups[name];
    status.replicas = group->replicas;
    status.members = group->addresses();
    for (const auto& [id, member] : group->members) {
      if (view.alive(*group, id) != nullptr) status.alive.insert(id);
    }
  }
  return decision;
}

}  // namespace

ControllerDecision decide(const ControllerView& view, const ControllerRequest& request) {
  const ReplicaGroup* const group = view.table.find(request.broker_name);
  const auto unknown_group = [&](ResponseCode code) {
    return rejection(code, "no broker named " + request.broker_name + " is registered");
  };
  switch (request.code) {
    case RequestCode::controller_alter_sync_state_set:
      if (!group) return unknown_group(ResponseCode::controller_alter_sync_state_set_failed);
      return decide_alteration(view, *group, request.replicas);
    case RequestCode::controller_elect_master:
      if (!group) return unknown_group(ResponseCode::controller_broker_need_to_be_registered);
      return decide_election(view, *group, request);
    case RequestCode::controller_register_broker:
      if (!group) return unknown_group(ResponseCode::controller_broker_need_to_be_registered);
      return decide_registration(view, *group, request);
    case RequestCode::controller_get_replica_info:
      if (!group) return unknown_group(ResponseCode::controller_broker_metadata_not_exist);
      return {.response = {.replicas = group->replicas}};
    case RequestCode::clean_broker_data:
      if (!group) return unknown_group(ResponseCode::controller_invalid_clean_broker_metadata);
      return decide_cleaning(view, *group, request);
    case RequestCode::controller_get_sync_state_data: return describe_groups(view, request);
    case RequestCode::controller_get_next_broker_id:
      return {.response = {.next_broker_id = group ? group->next_broker_id : 1}};
    case RequestCode::controller_apply_broker_id: return decide_id(view, group, request);
    default:
      return rejection(ResponseCode::request_code_not_supported,
                       "a controller does not serve this request");
  }
}

std::vector<std::string> groups_with_inactive_master(const ControllerView& view) {
  std::vector<std::string> names;
  for (const auto& entry : view.table.groups()) {
    const ReplicaGroup& group = entry.second;
    const std::optional<std::int64_t> master = group.replicas.master_id;
    const auto is_alive = [&](const auto& member) { return view.alive(group, member.first); };
    if (master && !view.alive(group, *master) && std::ranges::any_of(group.members, is_alive)) {
      names.push_back(group.broker_name);
    }
  }
  return names;
}

}  // namespace drydock
