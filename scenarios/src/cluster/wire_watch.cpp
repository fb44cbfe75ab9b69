#include "scenarios/src/cluster/wire_watch.hpp"

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::uint16_t kVipPortDistance = 2;  // MixAll.brokerVIPChannel
constexpr std::int64_t kWallOffsetMs = kWallOffsetNs / 1'000'000;

// Returns the protocol with which a connection begins, or an empty string for RocketMQ's own.
std::string foreign_protocol(const SharedBytes& first) {
  const std::string_view text = as_text(first.span());
  if (text.starts_with("\x16\x03")) return "TLS";  // The handshake record of RFC 8446, section 5.1.
  return text.starts_with("PRI * HTTP/2") ? "gRPC" : "";
}

}  // namespace

WireWatch::WireWatch(Cluster& cluster)
    : aims(cluster.world.timeline()),
      work(cluster.cell.brokers.empty() ? BrokerConfiguration() : cluster.cell.brokers.front(),
           kWallOffsetMs),
      keeper(kWallOffsetMs),
      cluster_(cluster) {
  if (cluster.drill.has_programs()) follow(NodeKind::command);
}

void WireWatch::follow(NodeKind kind) {
  kinds_.push_back(kind);
  cluster_.world.tap_network(*this);
}

std::int64_t WireWatch::now_ns() const { return cluster_.world.timeline().now_ns(); }

const Node* WireWatch::followed_node(ProcessId process) const {
  for (const NodeKind kind : kinds_) {
    for (const Node* const node : cluster_.nodes.of(kind)) {
      if (node->process != nullptr && node->process->id() == process) return node;
    }
  }
  return nullptr;
}

const Node* WireWatch::broker_at(Endpoint server) const {
  for (const Node* const broker : cluster_.nodes.brokers()) {
    const Endpoint usual{server.address, broker->conf().listen_port};
    if ((server.port == usual.port || server.port + kVipPortDistance == usual.port) &&
        cluster_.deployment->listens_at(*broker, usual))
      return broker;
  }
  return nullptr;
}

Conversation* WireWatch::conversation_of(const TappedTransfer& transfer) {
  if (const auto known = conversations_.find(transfer.connection); known != conversations_.end())
    return &known->second;
  const Node* const node = transfer.is_client ? followed_node(transfer.process) : nullptr;
  const Node* const broker = node == nullptr ? nullptr : broker_at(transfer.server);
  if (broker == nullptr) return nullptr;
  const BrokerLink link{node->name, node->incarnations, static_cast<std::int32_t>(broker->index),
                        broker->group, transfer.server.address};
  return &conversations_.emplace(transfer.connection, Conversation{link}).first->second;
}

bool WireWatch::reach(std::string_view message_point, const BrokerLink& link) {
  return aims.reach({faults::ProgramPoint::Kind::message, std::string(message_point)},
                    link.program);
}

bool WireWatch::delays(const TappedTransfer& write) {
  if (const Conversation* const conversation = conversation_of(write)) {
    return write.is_client ? delays_requests(*conversation, write.bytes)
                           : delays_answers(*conversation, write.bytes);
  }
  const Node* const node = followed_node(write.process);
  return node != nullptr && std::ranges::count(cluster_.name_servers, write.server) == 0 &&
         aims.reach_effect(node->name);
}

bool WireWatch::delays_requests(const Conversation& conversation, const SharedBytes& bytes) {
  const BrokerLink& link = conversation.link;
  FrameDecoder ahead = conversation.requests;
  bool is_due = false;
  for (const RemotingCommand& request : decode_more(ahead, bytes)) {
    if (request.is_response()) continue;
    const bool ends_transaction = request.is(RequestCode::end_transaction);
    if (ends_transaction) is_due |= reach(faults::kBeforeTransactionEnd, link);
    if (ends_transaction || is_send_request(request)) is_due |= aims.reach_effect(link.program);
    if (keeper.would_commit(link, request) && reach(faults::kBeforeOffsetCommit, link)) {
      work.was_committing(link);
      is_due = true;
    }
  }
  return is_due;
}

bool WireWatch::delays_answers(const Conversation& conversation, const SharedBytes& bytes) {
  if (aims.is_empty()) return false;
  FrameDecoder ahead = conversation.written_answers;
  bool is_due = false;
  for (const RemotingCommand& answer : decode_more(ahead, bytes)) {
    const auto request = conversation.unanswered.find(answer.head.opaque);
    if (answer.is_response() && confirms_storing(answer) &&
        request != conversation.unanswered.end() && !request->second.attempts.empty())
      is_due |= reach(faults::kBeforeAnswer, conversation.link);
  }
  return is_due;
}

void WireWatch::written(const TappedTransfer& transfer) {
  Conversation* const conversation = conversation_of(transfer);
  if (conversation == nullptr) {
    const Node* const node = transfer.is_client ? followed_node(transfer.process) : nullptr;
    if (node == nullptr || !callers_.emplace(transfer.connection, node->name).second) return;
    const std::string protocol = foreign_protocol(transfer.bytes);
    if (!protocol.empty() && std::ranges::count(cluster_.name_servers, transfer.server) > 0)
      keeper.cannot_decode(node->name, protocol);
    return;
  }
  if (!transfer.is_client) {
    decode_more(conversation->written_answers, transfer.bytes);
    return;
  }
  const BrokerLink& link = conversation->link;
  const std::string protocol =
      std::exchange(conversation->has_begun, true) ? "" : foreign_protocol(transfer.bytes);
  if (!protocol.empty()) keeper.cannot_decode(link.program, protocol);
  for (const RemotingCommand& command : decode_more(conversation->requests, transfer.bytes)) {
    if (command.is_response()) continue;  // The broker has asked.
    // A pull can carry an offset too, but that lags behind the delivery which has caused it.
    if (command.is(RequestCode::update_consumer_offset) || command.head.code == kAckMessageCode)
      reach(faults::kAfterOffsetCommit, link);
    OpenRequest request{command};
    work.take_request(link, command, now_ns());
    keeper.take_request(link, request, now_ns());
    request.command.body = {};
    if (!command.is_one_way()) conversation->unanswered[command.head.opaque] = std::move(request);
  }
  if (conversation->requests.fault() != FrameFault::none)
    keeper.cannot_decode(link.program, "an unknown protocol");
}

void WireWatch::was_read(const TappedTransfer& transfer) {
  if (!transfer.is_client) {
    const auto caller = callers_.find(transfer.connection);
    const Node* const node = caller == callers_.end() ? nullptr : followed_node(transfer.process);
    if (node != nullptr && node->name != caller->second) calls[caller->second].insert(node->name);
    return;
  }
  Conversation* const conversation = conversation_of(transfer);
  if (conversation == nullptr) return;
  const BrokerLink& link = conversation->link;
  for (const RemotingCommand& command : decode_more(conversation->answers, transfer.bytes)) {
    if (!command.is_response()) {
      keeper.take_question(link, command, now_ns());
    } else if (const auto request = conversation->unanswered.extract(command.head.opaque)) {
      work.take_response(link, request.mapped().command, command, now_ns());
      if (keeper.take_answer(link, request.mapped(), command, now_ns()))
        reach(faults::kAfterDelivery, link);
    }
  }
}

void WireWatch::closed(std::uint32_t connection, bool was_broken) {
  callers_.erase(connection);
  const auto conversation = conversations_.extract(connection);
  if (!conversation) return;
  using End = reports::WireAttempt::End;
  const Node& sender = *cluster_.nodes.named(conversation.mapped().link.program);
  const auto end = sender.process->ending() ? End::sender_died
                   : was_broken             ? End::broken
                                            : End::closed;
  for (const auto& [opaque, request] : conversation.mapped().unanswered)
    keeper.end_without_answer(request, end, now_ns());
}

}  // namespace drydock::scenarios
