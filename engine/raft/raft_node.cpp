#include "engine/raft/raft_node.hpp"

#include <map>

#include "engine/raft/raft_file_log.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/request_connection.hpp"

namespace drydock {

namespace {

// The leader has at most 1000 appends in flight; the rest is for repeats and other requests.
constexpr std::uint64_t kCallsPerPeerMax = 4096;
// The id of an incoming request is the id of its connection, followed by its opaque.
constexpr int kOpaqueBits = 32;

// Returns what is wrong with the options, or an empty text.
std::string raft_options_problem(const RaftNodeOptions& options, const RaftNames& names) {
  if (names.self == kNoMember) return "add the id \"" + options.self_id + "\" to the list of peers";
  if (std::ssize(names.ids) > kRaftMembersMax) return "list at most 32 peers";
  for (RaftMember member = 0; member < std::ssize(names.ids); ++member) {
    const std::string_view id = names.id_of(member);
    if (id.empty() || id.find_first_of("/\n") != std::string_view::npos) {
      return "give each peer an id without a slash or a line break";
    }
    if (names.member_named(id) != member) return "list the id \"" + std::string(id) + "\" once";
  }
  for (const std::string& id : options.preferred_leaders) {
    if (names.member_named(id) != kNoMember) continue;
    return "add the preferred leader \"" + id + "\" to the list of peers";
  }
  if (!options.directory.starts_with('/')) return "give the directory as an absolute path";
  return {};
}

}  // namespace

RaftNames raft_names_of(const RaftNodeOptions& options) {
  RaftNames names{.group = options.group};
  for (const RaftPeer& peer : options.peers) names.ids.push_back(peer.id);
  names.self = names.member_named(options.self_id);
  return names;
}

class RaftNode::Driver : private FrameServer::Handler {
 public:
  Driver(Context& context, RaftNodeOptions options, RaftListener& listener,
         FrameServer::Handler& other_requests, RaftStorage* storage)
      : context_(context),
        options_(std::move(options)),
        names_(raft_names_of(options_)),
        listener_(listener),
        other_requests_(other_requests),
        own_log_(storage != nullptr
                     ? nullptr
                     : std::make_unique<RaftFileLog>(
                           context, options_.directory + "/dledger-" + options_.self_id, names_,
                           options_.behaviour)),
        log_(storage != nullptr ? *storage : *own_log_),
        server_(context, *this),
        tasks_(context.scope) {}

  Task<Result<void>> start() {
    const std::string problem = raft_options_problem(options_, names_);
    if (!problem.empty()) co_return fail(ErrorCode::invalid_argument, problem);
    Result<RaftRecovered> recovered = co_await own_log_->recover();
    if (!recovered) co_return fail(recovered.error(), "check the files in " + options_.directory);
    co_return start_with(*recovered);
  }

  Result<void> start_with(RaftRecovered recovered) {
    const std::string problem = raft_options_problem(options_, names_);
    if (!problem.empty()) return fail(ErrorCode::invalid_argument, problem);
    const std::uint16_t port = peer_at(names_.self).endpoint.port;
    Result<void> listening = server_.listen(port);
    if (!listening) {
      return fail(listening.error(), "check that port " + std::to_string(port) + " is free");
    }
    for (const RaftPeer& peer : options_.peers) links_.emplace_back(context_, peer.endpoint);
    core_.emplace(core_options(), log_, recovered, context_.random.stream("raft"), now());
    log_.start(tasks_, [this](RaftWrite write) {
      core_->stored(now(), write);
      act();
    });
    tasks_.spawn(run_timers());
    act();
    return listening;
  }

  Task<void> stop() {
    stopped_ = true;
    wake_appends();
    tasks_.cancel();
    co_await server_.stop();
    co_await tasks_.join();
    for (Link& link : links_) {
      co_await link.connection.close();
    }
    askers_.clear();
    if (!core_) co_return;
    co_await log_.close();
  }

  Task<Result<RaftIndex>> append(std::vector<SharedBytes> bodies, Deadline deadline) {
    if (role() != RaftRole::leader) co_return ErrorCode::read_only;
    if (bodies.empty()) co_return ErrorCode::invalid_argument;
    std::int64_t bytes = 0;
    for (const SharedBytes& body : bodies) {
      if (body.size() > kRaftBodyBytesMax) co_return ErrorCode::invalid_argument;
      bytes += kDLedgerHeaderBytes + static_cast<std::int64_t>(body.size());
    }
    if (!own_log_->has_room_for(bytes)) co_return ErrorCode::no_space;
    const std::int64_t role_changes = role_changes_;
    Result<RaftIndex> index = propose(bodies);
    if (!index) co_return index;
    while (!stopped_ && role_changes_ == role_changes) {
      if (present(core_).committed() >= *index) co_return index;
      Result<void> woken = co_await progress_.wait(deadline);
      if (!woken) break;
    }
    co_return ErrorCode::outcome_unknown;
  }

  Result<RaftIndex> propose(std::span<const SharedBytes> bodies) {
    if (role() != RaftRole::leader) return ErrorCode::read_only;
    Result<RaftIndex> index = present(core_).append(now(), bodies);
    if (index) act();
    return index;
  }

  RaftRole role() const { return core_ && !stopped_ ? core_->role() : RaftRole::candidate; }
  RaftTerm term() const { return core_ ? core_->term() : 0; }
  const RaftPeer* leader() const {
    return role() == RaftRole::candidate ? nullptr : &peer_at(present(core_).leader());
  }
  std::int64_t refused() const { return malformed_ + (core_ ? core_->refused() : 0); }
  TaskScope& requests() { return server_.requests(); }

 private:
  struct Link {
    Link(Context& context, Endpoint peer) : connection(context, peer, {}) {}
    RequestConnection connection;
    Semaphore calls{kCallsPerPeerMax};
  };

  MonotonicTime now() const { return context_.clock.now(); }
  const RaftPeer& peer_at(RaftMember member) const {
    return options_.peers[static_cast<std::size_t>(member)];
  }

  Error fail(Error error, const std::string& remedy) {
    if (error.code() == ErrorCode::cancelled) return error;
    context_.observer.log(LogLevel::error, "cannot start the Raft group \"" + options_.group +
                                               "\" (" + std::string(name_of(error.code())) +
                                               "): " + remedy);
    return error;
  }

  RaftCoreOptions core_options() {
    RaftCoreOptions options{.members = static_cast<int>(names_.ids.size()),
                            .self = names_.self,
                            .behaviour = options_.behaviour,
                            .bug = options_.bug,
                            .first_vote_delay = options_.first_vote_delay};
    for (const std::string& id : options_.preferred_leaders) {
      options.preferred_leaders.push_back(names_.member_named(id));
    }
    options.first_preferred_leader_check = context_.random.first_tick(
        "dledger-preferred-leader", kRaftPreferredLeaderInterval, kRaftPreferredLeaderInterval);
    return options;
  }

  void handle(std::shared_ptr<ServerConnection> connection, RemotingCommand request,
              Semaphore::Permit slot) override {
    const std::int32_t code = request.head.code;
    RaftMessage refusal{.is_response = true, .code = RaftCode::unsupported};
    if (is_dledger_peer_request(code)) {
      auto message = decode_dledger_request(names_, code, as_text(request.body.span()));
      if (message) {
        message->id = static_cast<std::int64_t>(connection->id() << kOpaqueBits |
                                                static_cast<std::uint32_t>(request.head.opaque));
        askers_.try_emplace(connection->id(), connection);
        present(core_).receive(now(), std::move(*message));
        act();
        return;
      }
      ++malformed_;
      listener_.message_refused();
      refusal.code = RaftCode::unexpected_argument;
    } else if (!is_dledger_client_request(code)) {
      other_requests_.handle(std::move(connection), std::move(request), std::move(slot));
      return;
    }
    connection->respond(encode_dledger_message(names_, refusal, request.head.opaque));
  }

  void connection_ended(ServerConnection& connection) override {
    askers_.erase(connection.id());
    other_requests_.connection_ended(connection);
  }

  // Carries out what the core has decided. It is called after every input.
  void act() {
    RaftOutput output = present(core_).take_output();
    if (stopped_) return;
    for (RaftMessage& message : output.messages) {
      if (message.is_response) {
        respond(message);
      } else {
        if (own_log_ && carries_entry(message.call)) {
          message.entry = own_log_->at(message.entry.index);
        }
        tasks_.spawn(call(std::move(message)));
      }
    }
    while (own_log_ && applied_ < present(core_).committed()) {
      ++applied_;
      listener_.apply(applied_, own_log_->at(applied_).body);
    }
    for (const RaftOutput::RoleChange& change : output.role_changes) {
      ++role_changes_;
      context_.observer.event(EventName::raft_role_changed, static_cast<std::int64_t>(change.role),
                              change.term);
      listener_.role_changed(change.role, change.term);
    }
    // This follows the role changes, so a deposed leader cannot take its successor's commit for its
    // own.
    log_.note_committed(present(core_).committed());
    if (std::exchange(refused_, present(core_).refused()) != present(core_).refused())
      listener_.message_refused();
    const bool committed =
        std::exchange(reported_, present(core_).committed()) != present(core_).committed();
    if (committed || !output.role_changes.empty()) wake_appends();
    if (present(core_).next_tick() < sleeping_until_) earlier_tick_.set();
  }

  void wake_appends() {
    progress_.set();
    progress_.reset();
  }

  void respond(const RaftMessage& response) {
    const auto asker = askers_.find(static_cast<std::uint64_t>(response.id) >> kOpaqueBits);
    if (asker == askers_.end()) return;
    const auto opaque = static_cast<std::int32_t>(response.id);
    asker->second->respond(encode_dledger_message(names_, response, opaque));
  }

  Task<void> call(RaftMessage request) {
    RaftMessage response = response_to(request, RaftCode::network_error);
    Result<SharedBytes> body = co_await exchange(request);
    if (tasks_.cancelled()) co_return;
    // RocketMQ 5 reports a failed connection to a callback that DLedger does not implement
    // (NettyRemotingClient.invokeAsync). A candidate therefore waits for a killed peer's vote.
    if (!body && request.call == RaftCall::vote &&
        body.error().code() != ErrorCode::connection_reset &&
        !options_.behaviour.has(ReleaseRule::refused_vote_fails_at_once)) {
      co_return;
    }
    // In DLedger 0.1, only a refused connection completes a failed vote.
    if (!body && request.call == RaftCall::vote &&
        body.error().code() != ErrorCode::connection_refused &&
        options_.behaviour.has(ReleaseRule::dledger_elects_slowly))
      co_return;
    if (body) {
      std::optional<RaftMessage> decoded = decode_dledger_response(request, as_text(body->span()));
      if (decoded) {
        response = std::move(*decoded);
      } else {
        ++malformed_;
      }
    }
    const bool acknowledges = carries_entry(request.call) && response.code == RaftCode::success;
    present(core_).receive(now(), std::move(response));
    act();
    const RaftIndex matched = acknowledges ? present(core_).matched(request.peer) : -1;
    if (matched >= 0) listener_.acknowledged(peer_at(request.peer), matched);
  }

  // Returns the body of the response. RequestConnection::ask cannot send a JSON header.
  Task<Result<SharedBytes>> exchange(RaftMessage& request) {
    const Deadline deadline = now() + kRaftCallTimeout;
    Link& link = links_[static_cast<std::size_t>(request.peer)];
    const Semaphore::Permit slot = link.calls.try_acquire();
    if (!slot) co_return ErrorCode::busy;
    Result<void> connected = co_await link.connection.ready(deadline);
    if (!connected) co_return connected.error();
    if (!own_log_ && carries_entry(request.call)) {
      Result<RaftEntry> entry = co_await log_.read(request.entry.index);
      if (!entry) co_return entry.error();
      // A deposed leader may have replaced the entry meanwhile.
      if (role() != RaftRole::leader || term() != request.term) co_return ErrorCode::read_only;
      request.entry = std::move(*entry);
      Result<void> still = co_await link.connection.ready(deadline);
      if (!still) co_return still.error();
    }
    RequestConnection::Call call(link.connection);
    link.connection.send(call, encode_dledger_message(names_, request, call.opaque()));
    Result<void> done = co_await call.done().wait(deadline);
    if (!done) co_return done.error();
    if (call.state() == RequestConnection::Call::State::lost) co_return ErrorCode::connection_reset;
    co_return call.response().body;
  }

  Task<void> run_timers() {
    for (;;) {
      sleeping_until_ = present(core_).next_tick();
      earlier_tick_.reset();
      Result<void> woken = co_await earlier_tick_.wait(sleeping_until_);
      if (tasks_.cancelled()) co_return;
      if (woken) continue;
      present(core_).tick(now());
      act();
    }
  }

  Context& context_;
  RaftNodeOptions options_;
  RaftNames names_;
  RaftListener& listener_;
  FrameServer::Handler& other_requests_;
  std::unique_ptr<RaftFileLog> own_log_;  // Null if the node was given its storage.
  RaftStorage& log_;
  std::optional<RaftCore> core_;  // It exists once the log is recovered.
  std::deque<Link> links_;        // One per member.
  // The connections on which peers have sent requests, by their ids.
  std::map<std::uint64_t, std::shared_ptr<ServerConnection>> askers_;

  // As in DLedger, an index is applied only once, even if the group later replaces its entry.
  RaftIndex applied_ = -1;
  RaftIndex reported_ = -1;  // The committed index at which the waiting appends were last woken.
  std::int64_t role_changes_ = 0;
  std::int64_t malformed_ = 0;
  std::int64_t refused_ = 0;  // The core's count when the listener was last called.
  bool stopped_ = false;
  Event progress_;
  Event earlier_tick_;
  Deadline sleeping_until_ = kNever;

  // These come last, because their tasks use all of the above.
  FrameServer server_;
  TaskScope tasks_;
};

RaftNode::RaftNode(Context& context, RaftNodeOptions options, RaftListener& listener,
                   FrameServer::Handler& other_requests, RaftStorage* storage)
    : driver_(std::make_unique<Driver>(context, std::move(options), listener, other_requests,
                                       storage)) {}

RaftNode::~RaftNode() = default;

Task<Result<void>> RaftNode::start() { return driver_->start(); }
Result<void> RaftNode::start_with(RaftRecovered recovered) {
  return driver_->start_with(recovered);
}
Task<void> RaftNode::stop() { return driver_->stop(); }

Task<Result<RaftIndex>> RaftNode::append(SharedBytes body, Deadline deadline) {
  return driver_->append({std::move(body)}, deadline);
}

Result<RaftIndex> RaftNode::propose(std::span<const SharedBytes> bodies) {
  return driver_->propose(bodies);
}

RaftRole RaftNode::role() const { return driver_->role(); }
RaftTerm RaftNode::term() const { return driver_->term(); }
const RaftPeer* RaftNode::leader() const { return driver_->leader(); }
std::int64_t RaftNode::refused_messages() const { return driver_->refused(); }
TaskScope& RaftNode::requests() { return driver_->requests(); }

}  // namespace drydock
