// Sources: DLedgerCommitLog, DLedgerRoleChangeHandler.
#include "engine/replication/dledger/dledger_replication.hpp"

#include <algorithm>

namespace drydock {

namespace {

constexpr Duration kCatchUpLook = Duration::ms(100);

RaftBug raft_bug_in(const SeededBugs& bugs) {
  if (bugs.has(SeededBug::raft_votes_for_stale_log)) return RaftBug::votes_for_stale_log;
  if (bugs.has(SeededBug::raft_compares_index_only)) return RaftBug::compares_index_only;
  return bugs.has(SeededBug::raft_sends_before_stored) ? RaftBug::sends_before_stored
                                                       : RaftBug::none;
}

RaftNodeOptions node_options_of(const DLedgerConfiguration& dledger,
                                const StoreConfiguration& store) {
  RaftNodeOptions options{.group = dledger.group,
                          .self_id = store.dledger_self_id,
                          .directory = store.store_path_root,
                          .behaviour = store.behaviour,
                          .bug = raft_bug_in(store.bugs),
                          .first_vote_delay = dledger.first_vote_delay};
  for (const DLedgerPeer& peer : dledger.peers) {
    options.peers.push_back({peer.id, peer.endpoint});
    if (dledger.prefers(peer.id)) options.preferred_leaders.push_back(peer.id);
  }
  return options;
}

}  // namespace

DLedgerReplication::DLedgerReplication(Context& context, const HaConfiguration& configuration,
                                       MessageStore& store)
    : context_(context),
      store_(store),
      options_(node_options_of(configuration.dledger, store.configuration())),
      names_(raft_names_of(options_)),
      log_(context, store, store.keep_log_in(*this), names_, [this] { committed(); }),
      node_(context, options_, *this, *this, &log_),
      tasks_(context.scope) {}

Task<Result<EntryExtent>> DLedgerReplication::recover(Worker& worker) {
  Result<RaftRecovered> recovered = co_await log_.recover(worker);
  if (!recovered) co_return recovered.error();
  recovered_ = *recovered;
  const EntryExtent extent{log_.committed_end(), log_.end()};
  co_return extent;
}

void DLedgerReplication::manage_role(const BrokerNames& /*names*/, RoleChanger& changer) {
  tasks_.spawn(follow_roles(changer));
}

Task<void> DLedgerReplication::stop() {
  leads_ = false;
  answer_up_to(log_.end(), ReplicaAnswer::timed_out);
  tasks_.cancel();
  co_await node_.stop();
  co_await tasks_.join();
}

Result<void> DLedgerReplication::propose(std::span<const SharedBytes> records) {
  for (const SharedBytes& record : records) {
    if (!log_.takes(static_cast<std::int64_t>(record.size()))) return ErrorCode::invalid_argument;
  }
  if (!leads_) return ErrorCode::read_only;
  const Result<RaftIndex> last = node_.propose(records);
  if (!last) return last.error();
  return {};
}

void DLedgerReplication::submit(ReplicaRequest& request) {
  if (!leads_) return request.answer_with(ReplicaAnswer::timed_out);
  if (request.end() <= log_.committed_end() || has_bug(SeededBug::leader_acks_alone)) {
    return request.answer_with(ReplicaAnswer::replicated);
  }
  waiting_.push_back(request);
}

void DLedgerReplication::committed() {
  const bool all = has_bug(SeededBug::uncommitted_entries_visible);
  store_.confirm(all ? store_.log_end() : log_.committed_end());
  answer_up_to(log_.committed_end(), ReplicaAnswer::replicated);
}

void DLedgerReplication::answer_up_to(PhysicalOffset end, ReplicaAnswer answer) {
  while (!waiting_.empty()) {
    auto& request = static_cast<ReplicaRequest&>(*waiting_.front());
    if (request.end() > end) return;
    request.answer_with(answer);
  }
}

void DLedgerReplication::role_changed(RaftRole role, RaftTerm /*term*/) {
  leads_ = false;
  answer_up_to(PhysicalOffset(INT64_MAX), has_bug(SeededBug::deposed_leader_acks)
                                              ? ReplicaAnswer::replicated
                                              : ReplicaAnswer::timed_out);
  role_changed_.set();
  if (role != RaftRole::leader) return;
  for (const RaftPeer& peer : options_.peers) {
    if (peer.id == options_.self_id) continue;
    context_.observer.event(EventName::ha_slave_connected, peer.endpoint.address);
  }
}

void DLedgerReplication::acknowledged(const RaftPeer& follower, RaftIndex index) {
  context_.observer.event(EventName::ha_slave_acknowledged, log_.end_of(index).value(),
                          follower.endpoint.address);
}

void DLedgerReplication::handle(std::shared_ptr<ServerConnection> connection,
                                RemotingCommand request, Semaphore::Permit /*slot*/) {
  if (request.is_one_way()) return;
  connection->respond(encode_answer(request.head, ResponseCode::request_code_not_supported,
                                    "this port serves only the members of a DLedger group"));
}

bool DLedgerReplication::may_serve() const {
  if (!node_.is_leader() || role_changed_.is_set() || store_.failed()) return false;
  if (has_bug(SeededBug::leader_serves_at_once)) return true;
  return log_.committed_end() == log_.end() && store_.dispatch().position() >= log_.end();
}

Task<void> DLedgerReplication::follow_roles(RoleChanger& changer) {
  const std::int64_t id = dledger_broker_id(options_.self_id).value_or(1);
  // A broker that is alone never becomes a slave in RocketMQ. It takes sends as soon as it leads,
  // without waiting for the next check.
  const Duration look = options_.peers.size() == 1 ? Duration::ms(1) : kCatchUpLook;
  for (;;) {
    Result<void> woken = co_await role_changed_.wait();
    if (!woken) co_return;
    role_changed_.reset();
    const Epoch epoch(node_.term() + 1);  // Terms start at 0, and epochs at 1.
    const bool was_master = role_ != BrokerRole::slave;
    const bool stays = was_master && has_bug(SeededBug::deposed_leader_stays_master);
    if (!stays && (was_master || node_.role() == RaftRole::follower)) {
      co_await changer.change_role(BrokerRole::slave, epoch, id);
    }
    while (node_.is_leader() && !leads_ && !role_changed_.is_set()) {
      if (may_serve()) co_await changer.change_role(BrokerRole::sync_master, epoch, id);
      if (leads_ || role_changed_.is_set()) break;
      Result<void> slept = co_await sleep_for(context_.clock, look);
      if (!slept) co_return;
    }
  }
}

Task<Result<void>> DLedgerReplication::change_role(BrokerRole role, Epoch /*epoch*/,
                                                   std::optional<Endpoint> /*master*/) {
  if (role == BrokerRole::slave) {
    role_ = role;
    co_return co_await store_.become_replica();
  }
  if (!may_serve()) co_return ErrorCode::busy;
  store_.become_master();
  role_ = role;
  leads_ = true;
  co_return Result<void>();
}

}  // namespace drydock
