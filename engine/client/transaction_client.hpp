// A producer's side of transactions: it ends them, and answers when a broker checks back
// (DefaultMQProducerImpl.endTransaction and checkTransactionState).
#pragma once

#include "engine/client/producer.hpp"
#include "engine/client/routes.hpp"

namespace drydock {

// Where a broker has stored a half message.
struct HalfMessage {
  Endpoint broker;
  QueueOffset queue_offset;
  PhysicalOffset physical_offset;
  std::string id;
  bool checked = false;  // The broker has asked about it.
};

class TransactionClient final : public ConnectionListener {
 public:
  // All arguments must outlive the client.
  TransactionClient(Context& context, const ProducerOptions& options, BrokerConnections& brokers,
                    Routes& routes)
      : context_(context),
        options_(options),
        brokers_(brokers),
        routes_(routes),
        tasks_(context.scope) {}

  // Sends a one-way request. If it is lost, the broker checks back later.
  Task<void> end(HalfMessage half, TransactionEnd state);
  Task<void> close();

  void on_connected(Endpoint broker) override;
  void on_request(Endpoint broker, const RemotingCommand& request) override;

 private:
  Context& context_;
  const ProducerOptions& options_;
  BrokerConnections& brokers_;
  Routes& routes_;
  TaskScope tasks_;  // It is last because its tasks use the other members.
};

}  // namespace drydock
