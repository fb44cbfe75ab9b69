// Taps the connections of the user's programs. It passes their dialogues with the brokers to the
// ledger, and delays the writes at which a fault aims.
#pragma once

#include "scenarios/src/cluster/aims.hpp"
#include "scenarios/src/cluster/nodes.hpp"
#include "scenarios/src/ledger/ledger_keeper.hpp"
#include "scenarios/src/ledger/message_watch.hpp"

namespace drydock::scenarios {

class Cluster;

class WireWatch final : NetworkTap {
 public:
  explicit WireWatch(Cluster& cluster);

  // Follows the nodes of this kind from their next connection on.
  void follow(NodeKind kind);
  // Ignores all further traffic.
  void stop() {
    kinds_.clear();
    conversations_.clear();
  }

  Aims aims;
  MessageWatch work;
  LedgerKeeper keeper;
  // For each program, the other programs to which it has sent something.
  std::map<std::string, std::set<std::string>> calls;

 private:
  bool delays(const TappedTransfer& write) override;
  void written(const TappedTransfer& transfer) override;
  void was_read(const TappedTransfer& transfer) override;
  void closed(std::uint32_t connection, bool was_broken) override;

  const Node* followed_node(ProcessId process) const;
  const Node* broker_at(Endpoint server) const;
  // Returns null unless a followed node has made the connection to a broker.
  Conversation* conversation_of(const TappedTransfer& transfer);
  bool reach(std::string_view message_point, const BrokerLink& link);
  bool delays_requests(const Conversation& conversation, const SharedBytes& bytes);
  bool delays_answers(const Conversation& conversation, const SharedBytes& bytes);
  std::int64_t now_ns() const;

  Cluster& cluster_;
  std::vector<NodeKind> kinds_;
  std::map<std::uint32_t, Conversation> conversations_;  // By connection.
  std::map<std::uint32_t, std::string> callers_;  // The programs that made the other connections.
};

}  // namespace drydock::scenarios
