// Divides the queues of a topic among the members of a consumer group, as RocketMQ's clustering
// consumers do (RebalanceService, RebalanceImpl).
//
// There is no coordinator. Each member asks a broker for the list of members and computes its own
// share. Members whose lists or routes differ may read the same queue, or leave a queue unread,
// until their next round.
//
// A round runs every 20 s, when a broker reports a change of the group, and after each new
// connection to a broker. Rounds are at least 1 s apart.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engine/client/queue_client.hpp"
#include "engine/client/routes.hpp"
#include "engine/types/seeded_bugs.hpp"

namespace drydock {

// Returns the queues of the member `self` (AllocateMessageQueueAveragely). Queues and members are
// sorted, and each member gets one contiguous run. The first members get one queue more if the
// division leaves a remainder. The result is empty if `self` is not among `members`.
MessageQueues share_of_queues(MessageQueues queues, std::vector<std::string> members,
                              const std::string& self, const SeededBugs& bugs = {});

class Rebalancer final : public ConnectionListener {
 public:
  struct Applied {
    bool changed = false;  // The consumer has taken or released a queue.
    bool complete = true;  // False if a queue could not be locked or released yet.
  };
  // Makes the consumer read exactly the given queues of the topic.
  using Apply = std::function<Task<Applied>(std::string topic, MessageQueues share)>;

  // `routes` and `client` must outlive the rebalancer. `topics` has the subscribed topic first, and
  // then the group's retry topic if the consumer reads it.
  Rebalancer(Context& context, Routes& routes, QueueClient& client, std::vector<std::string> topics,
             SeededBugs bugs, Apply apply);

  // Joins the group and starts the rounds. The topic's route must be known.
  void start() { tasks_.spawn(run()); }
  // Asks for a round before its time.
  void wake() { due_.set(); }
  Task<void> close();

  void on_connected(Endpoint broker) override;
  void on_request(Endpoint broker, const RemotingCommand& request) override;

 private:
  Task<void> run();
  // Runs one round. Returns false if the next round should follow as soon as possible.
  Task<bool> rebalance();
  Task<void> rejoin(Endpoint broker);
  std::optional<Endpoint> any_broker(const MessageQueues& queues);

  Context& context_;
  Routes& routes_;
  QueueClient& client_;
  std::vector<std::string> topics_;
  SeededBugs bugs_;
  Apply apply_;
  RandomStream random_;
  Event due_;        // Set when a round should run before its time.
  TaskScope tasks_;  // It is last because its tasks use the other members.
};

}  // namespace drydock
