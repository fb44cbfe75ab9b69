// engine/controller is RocketMQ's controller with controllerType=DLedger. It assigns broker ids,
// keeps each group's SyncStateSet, and elects a new master when the old one is no longer alive.
//
//   protocol       requests and responses; brokers use it too
//   log_event      the entries of the Raft log
//   replica_table  the replicated state
//   liveness       the brokers' heartbeats, which each controller keeps for itself
//   decisions      the validation of requests, and the election policy
//
// It does not serve the requests that read and change its configuration, and it has no snapshots.
//
// This file: the server. The leader decides one request at a time, and waits for its commit before
// it decides the next. Source: ControllerManager and DLedgerController.
#include <bit>

#include "engine/controller/controller_configuration.hpp"
#include "engine/controller/decisions.hpp"
#include "engine/raft/raft_node.hpp"
#include "engine/runtime/poll_grid.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "engine/wire/request_connection.hpp"

namespace drydock {

namespace {

constexpr Duration kCommitTimeout = Duration::s(5);
constexpr Duration kNotifyTimeout = Duration::s(3);
constexpr Duration kFirstLivenessScan = Duration::s(2);
constexpr Duration kBarrierRetryPause = Duration::ms(100);
constexpr std::uint64_t kQueuedRequestsMax = 1024;

std::uint32_t broker_host_of(const std::string& address) {
  return parse_endpoint(address).value_or(Endpoint()).address;
}

RaftNodeOptions raft_options_of(const ControllerConfiguration& configuration) {
  RaftNodeOptions options{.group = configuration.group,
                          .self_id = configuration.self_id,
                          .directory = configuration.store_path,
                          .behaviour = configuration.behaviour};
  for (const ControllerPeer& peer : configuration.peers) {
    options.peers.push_back({peer.id, peer.endpoint});
  }
  return options;
}

class Controller final : private FrameServer::Handler, private RaftListener {
 public:
  Controller(Context& context, const ControllerConfiguration& configuration)
      : context_(context),
        configuration_(configuration),
        rules_{configuration.enable_elect_unclean_master, configuration.behaviour,
               configuration.bugs},
        raft_(context, raft_options_of(configuration), *this, *this),
        tasks_(context.scope) {}

  Task<Result<void>> start() {
    if (scans()) tasks_.spawn(scan_heartbeats());
    return raft_.start();
  }

  Task<void> stop() {
    tasks_.cancel();
    co_await raft_.stop();
    co_await tasks_.join();
    for (auto& broker : brokers_) co_await broker.second.close();
  }

 private:
  ControllerView view() const { return {table_, liveness_, rules_, context_.clock.now()}; }
  bool scans() const { return !rules_.bugs.has(SeededBug::controller_never_scans); }
  bool leads(RaftTerm term) const { return raft_.is_leader() && raft_.term() == term; }
  // A leader serves once it has applied every entry of earlier terms.
  bool serves() const { return leads(serving_term_); }

  void apply(RaftIndex index, const SharedBytes& body) override {
    if (body.empty()) return;
    const std::optional<ControllerEvent> event = decode_controller_event(body.span());
    if (!event) {
      context_.observer.log(LogLevel::warning, "entry " + std::to_string(index) +
                                                   " of the controller's log is not readable");
      return;
    }
    table_.apply(*event);
    const ReplicaGroup* const group = table_.find(event->broker_name);
    if (event->type == ControllerEvent::Type::elect_master && group != nullptr && serves()) {
      const ReplicaInfo& replicas = group->replicas;
      context_.observer.event(EventName::controller_master_elected, replicas.master_epoch,
                              broker_host_of(replicas.master_address));
      context_.observer.log(LogLevel::info,
                            group->broker_name + " has " +
                                (replicas.master_id ? "the master " + replicas.master_address
                                                    : std::string("no master")) +
                                " in epoch " + std::to_string(replicas.master_epoch));
    }
  }

  void role_changed(RaftRole role, RaftTerm term) override {
    if (role == RaftRole::leader) tasks_.spawn(lead(term, !has_known_leader_));
    if (role != RaftRole::candidate) has_known_leader_ = true;
  }

  void handle(std::shared_ptr<ServerConnection> connection, RemotingCommand command,
              Semaphore::Permit) override {
    ControllerRequest request;
    const HeaderFault fault = decode_controller_request(command, request);
    ControllerResponse response;
    if (fault.field == "code") {
      response.code = ResponseCode::request_code_not_supported;
      response.remark = "a controller does not serve this request";
    } else if (!fault.ok()) {
      response.code = ResponseCode::controller_invalid_request;
      response.remark = std::string(fault.field) + " is missing or invalid";
      count_refusal(*connection, response.remark);
    } else if (request.code == RequestCode::broker_heartbeat) {
      response = take_heartbeat(*connection, request);
    } else if (request.code == RequestCode::controller_get_metadata_info) {
      response.quorum = quorum();
    } else {
      tasks_.spawn(serve(std::move(connection), command.head, std::move(request)));
      return;
    }
    respond(*connection, command.head, request, response);
  }

  static void respond(ServerConnection& connection, const CommandHead& head,
                      const ControllerRequest& request, const ControllerResponse& response) {
    if ((head.flag & kFlagOneWay) != 0) return;
    connection.respond(encode_controller_response(head, request, response));
  }

  // Only the 1st, 2nd, 4th, 8th refusal and so on is logged, because a peer repeats its request.
  void count_refusal(const ServerConnection& connection, const std::string& why) {
    context_.observer.event(EventName::peer_refused, connection.peer().address);
    if (!std::has_single_bit(++refusals_)) return;
    context_.observer.log(LogLevel::warning, "refused a request from " +
                                                 to_text(connection.peer()) + ": " + why + " (" +
                                                 std::to_string(refusals_) + " refused so far)");
  }

  ControllerResponse take_heartbeat(const ServerConnection& connection,
                                    const ControllerRequest& request) {
    if (liveness_.heartbeat(request, connection.id(), context_.clock.now())) {
      has_brokers_.set();
      return {};
    }
    const std::string why = "another live broker of " + request.broker_name + " has the id " +
                            std::to_string(request.broker_id) + ", or there are too many brokers";
    count_refusal(connection, why);
    return {.code = ResponseCode::controller_broker_id_invalid, .remark = why};
  }

  ControllerQuorum quorum() const {
    ControllerQuorum members{.group = configuration_.group, .is_leader = raft_.is_leader()};
    if (const RaftPeer* const leader = raft_.leader()) {
      members.leader_id = leader->id;
      members.leader_address = to_text(leader->endpoint);
    }
    for (const ControllerPeer& peer : configuration_.peers) {
      members.peers += peer.id + ":" + to_text(peer.endpoint) + ";";
    }
    return members;
  }

  Task<void> serve(std::shared_ptr<ServerConnection> connection, CommandHead head,
                   ControllerRequest request) {
    const ControllerDecision decision = co_await execute(request);
    if (decision.impossible) count_refusal(*connection, decision.response.remark);
    respond(*connection, head, request, decision.response);
  }

  static ControllerDecision failure(ResponseCode code, const char* remark) {
    return {.response = {.code = code, .remark = remark}};
  }

  // Decides a request in its turn and commits the result. `request` must outlive the task.
  Task<ControllerDecision> execute(const ControllerRequest& request) {
    const char* const not_leader = "this controller is not the leader";
    const char* const not_committed = "the controllers did not commit the request in time";
    if (!serves()) co_return failure(ResponseCode::controller_not_leader, not_leader);
    const Semaphore::Permit place = queue_.try_acquire();
    if (!place) co_return failure(ResponseCode::system_busy, "too many requests are waiting");
    const Result<Mutex::Permit> turn = co_await deciding_.lock();
    // An entry whose commit timed out may still be applied. RocketMQ decides without waiting for
    // it.
    if (turn && in_doubt_ && rules_.behaviour.hardened(BehaviourSwitch::raft_acks_before_sync)) {
      const bool settled = co_await commit(SharedBytes());
      if (!settled) co_return failure(ResponseCode::system_error, not_committed);
    }
    if (!turn || !serves()) co_return failure(ResponseCode::controller_not_leader, not_leader);
    ControllerDecision decision = decide(view(), request);
    if (decision.event || configuration_.process_read_event) {
      SharedBytes entry;
      if (decision.event) entry = encode_controller_event(*decision.event);
      const bool committed = co_await commit(std::move(entry));
      if (!committed) co_return failure(ResponseCode::system_error, not_committed);
    }
    if (request.code == RequestCode::controller_elect_master) announce(request, decision.response);
    co_return decision;
  }

  Task<bool> commit(SharedBytes entry) {
    const Deadline deadline = context_.clock.now() + kCommitTimeout;
    const Result<RaftIndex> appended = co_await raft_.append(std::move(entry), deadline);
    in_doubt_ = !appended;
    co_return !in_doubt_;
  }

  // Notifies the live members of a successful election, once. Brokers also poll for their roles.
  void announce(const ControllerRequest& request, const ControllerResponse& response) {
    const ReplicaGroup* const group = table_.find(request.broker_name);
    if (!configuration_.notify_broker_role_changed || group == nullptr) return;
    for (const auto& [id, address] : response.members) {
      const std::optional<Endpoint> broker = parse_endpoint(address);
      if (!broker || view().alive(*group, id) == nullptr) continue;
      const ControllerRequest news{.code = RequestCode::notify_broker_role_changed,
                                   .replicas = response.replicas};
      const auto entry =
          brokers_.try_emplace(*broker, context_, *broker, RequestConnectionOptions()).first;
      tasks_.spawn(notify(entry->second, encode_controller_request(news)));
    }
  }

  Task<void> notify(RequestConnection& broker, SharedBytes frame) {
    const Deadline deadline = context_.clock.now() + kNotifyTimeout;
    const Result<void> sent = co_await broker.send_one_way(std::move(frame), deadline);
    if (!sent) context_.observer.log(LogLevel::debug, "a broker was not notified of its role");
  }

  void connection_ended(ServerConnection& connection) override {
    note_inactive(liveness_.connection_ended(connection.id()), 1);
  }

  void note_inactive(const std::vector<LiveBroker>& brokers, std::int64_t cause) {
    for (const LiveBroker& broker : brokers) {
      context_.observer.event(EventName::controller_broker_inactive, broker_host_of(broker.address),
                              cause);
      if (serves()) tasks_.spawn(replace_if_master(broker.broker_name, broker.id));
    }
  }

  Task<void> replace_if_master(std::string broker_name, std::int64_t id) {
    const ControllerRequest request{.code = RequestCode::controller_get_replica_info,
                                    .broker_name = broker_name};
    const ControllerDecision known = co_await execute(request);
    if (known.response.replicas.master_id == id) co_await elect(broker_name);
  }

  // Each attempt that finds no candidate raises the master epoch.
  Task<void> elect(std::string broker_name) {
    const ControllerRequest request{.code = RequestCode::controller_elect_master,
                                    .broker_name = std::move(broker_name)};
    const int attempts = configuration_.behaviour.has(ReleaseRule::controller_elects_once)
                             ? 1
                             : configuration_.elect_master_max_retry_count;
    for (int attempt = 0; attempt < attempts; ++attempt) {
      const ControllerDecision decision = co_await execute(request);
      if (decision.response.code == ResponseCode::success) co_return;
    }
  }

  // Waits for the next scan that can find something. Returns false if it is cancelled.
  Task<bool> next_scan(const PollGrid& grid) {
    if (liveness_.empty()) {
      has_brokers_.reset();
      const Result<void> woken = co_await has_brokers_.wait();
      if (!woken) co_return false;
    }
    const Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    co_return static_cast<bool>(slept);
  }

  // RocketMQ also closes the connection of an expired broker. Here it stays open until it is idle.
  Task<void> scan_heartbeats() {
    const PollGrid grid(context_.clock, context_.random, "controller-liveness-scan",
                        kFirstLivenessScan, configuration_.scan_not_active_broker_interval);
    for (;;) {
      const bool due = co_await next_scan(grid);
      if (!due) co_return;
      note_inactive(liveness_.expire(context_.clock.now()), 0);
    }
  }

  // Runs for one term as the leader. The scan's timer starts with the term, so only the first
  // leader of a process that stands for a long-running one has a random phase.
  Task<void> lead(RaftTerm term, bool is_first_leader) {
    for (;;) {
      if (!leads(term)) co_return;
      const bool caught_up = co_await commit(SharedBytes());
      if (caught_up) break;
      const Result<void> slept = co_await sleep_for(context_.clock, kBarrierRetryPause);
      if (!slept) co_return;
    }
    if (!leads(term)) co_return;
    serving_term_ = term;
    context_.observer.log(LogLevel::info,
                          "this controller is the leader in term " + std::to_string(term));
    const Duration period = configuration_.scan_inactive_master_interval;
    const Duration first =
        is_first_leader ? context_.random.first_tick("controller-master-scan", period, period)
                        : period;
    const PollGrid grid(context_.clock, context_.clock.now() + first - period, period);
    while (scans()) {
      const bool due = co_await next_scan(grid);
      if (!due || !leads(term)) co_return;
      const std::vector<std::string> names = groups_with_inactive_master(view());
      for (const std::string& name : names) co_await elect(name);
    }
  }

  Context& context_;
  const ControllerConfiguration& configuration_;
  ControllerRules rules_;
  ReplicaTable table_;
  LivenessTable liveness_;
  Event has_brokers_;
  RaftTerm serving_term_ = -1;
  bool has_known_leader_ = false;
  bool in_doubt_ = false;  // The last append failed, and its entry may still be committed.
  std::uint64_t refusals_ = 0;
  Semaphore queue_{kQueuedRequestsMax};
  Mutex deciding_;
  std::map<Endpoint, RequestConnection> brokers_;  // For notifications.
  RaftNode raft_;
  TaskScope tasks_;  // It is last, because its tasks use all of the above.
};

}  // namespace

Task<void> run_controller(Context& context, ControllerConfiguration configuration) {
  Controller controller(context, configuration);
  const Result<void> started = co_await controller.start();
  if (!started) co_return;
  if (configuration.name_server) {
    // The name server emits serving_started for both.
    co_await run_name_server(context, *configuration.name_server);
  } else {
    context.observer.event(EventName::serving_started, context.scope.process().id().value());
    const Result<void> asked = co_await context.terminate.wait();
    if (!asked) co_return;
  }
  co_await controller.stop();
}

}  // namespace drydock
