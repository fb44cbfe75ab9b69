#include "engine/client/rebalancer.hpp"

#include <algorithm>

#include "engine/client/client_id.hpp"
#include "engine/runtime/join.hpp"

namespace drydock {
namespace {

constexpr Duration kRebalanceInterval = Duration::s(20);  // rocketmq.client.rebalance.waitInterval
constexpr Duration kRebalanceIntervalMin = Duration::s(1);  // rocketmq.client.rebalance.minInterval
constexpr Duration kMemberListTimeout = Duration::s(3);     // mqClientApiTimeout

}  // namespace

MessageQueues share_of_queues(MessageQueues queues, std::vector<std::string> members,
                              const std::string& self, const SeededBugs& bugs) {
  std::ranges::sort(queues);
  std::ranges::sort(members);
  const auto found = std::ranges::find(members, self);
  if (found == members.end()) return {};
  const std::ptrdiff_t each = std::ssize(queues) / std::ssize(members);
  const std::ptrdiff_t remainder =
      bugs.has(SeededBug::rebalance_drops_remainder) ? 0 : std::ssize(queues) % std::ssize(members);
  const auto first_of = [&](std::ptrdiff_t rank) {
    return queues.begin() + rank * each + std::min(rank, remainder);
  };
  const std::ptrdiff_t rank = found - members.begin();
  return {first_of(rank), first_of(rank + 1)};
}

Rebalancer::Rebalancer(Context& context, Routes& routes, QueueClient& client,
                       std::vector<std::string> topics, SeededBugs bugs, Apply apply)
    : context_(context),
      routes_(routes),
      client_(client),
      topics_(std::move(topics)),
      bugs_(bugs),
      apply_(std::move(apply)),
      random_(context.random.stream("rebalance-broker-choice")),
      tasks_(context.scope) {}

Task<void> Rebalancer::close() {
  tasks_.cancel();
  co_await tasks_.join();
}

// A broker identifies a member by its connection, so a new connection needs a new heartbeat.
void Rebalancer::on_connected(Endpoint broker) {
  if (!tasks_.cancelled()) tasks_.spawn(rejoin(broker));
}

Task<void> Rebalancer::rejoin(Endpoint broker) {
  co_await routes_.send_heartbeat(broker);
  due_.set();
}

void Rebalancer::on_request(Endpoint /*broker*/, const RemotingCommand& request) {
  if (request.is(RequestCode::notify_consumer_ids_changed)) due_.set();
}

Task<void> Rebalancer::run() {
  MonotonicTime last = context_.clock.now();
  Duration pause = context_.random.first_tick("rebalance", kRebalanceInterval, kRebalanceInterval);
  co_await routes_.send_heartbeats();
  while (!tasks_.cancelled()) {
    const MonotonicTime earliest = last + kRebalanceIntervalMin;
    Result<void> slept = co_await sleep_until(earliest);
    if (!slept) co_return;
    due_.reset();
    const bool complete = co_await rebalance();
    last = context_.clock.now();
    if (!complete) continue;
    [[maybe_unused]] Result<void> woken = co_await due_.wait(last + pause);
    pause = kRebalanceInterval;
  }
}

// A member that gets no list keeps its queues until the next round.
Task<bool> Rebalancer::rebalance() {
  const std::shared_ptr<const MessageQueues> queues = routes_.readable(topics_.front());
  const std::optional<Endpoint> broker = any_broker(*queues);
  if (!broker) co_return true;
  const Deadline deadline = context_.clock.now() + kMemberListTimeout;
  Result<std::vector<std::string>> members = co_await client_.members(*broker, deadline);
  if (!members) co_return true;
  bool complete = true;
  for (const std::string& topic : topics_) {
    const MessageQueues all = topic == topics_.front() ? *queues : *routes_.readable(topic);
    MessageQueues share = share_of_queues(all, *members, client_id_of(context_), bugs_);
    const Applied applied = co_await apply_(topic, std::move(share));
    if (applied.changed) co_await routes_.send_heartbeats();
    complete = complete && applied.complete;
  }
  co_return complete;
}

// Returns the master of a random broker group, or its first slave if the route has no master.
std::optional<Endpoint> Rebalancer::any_broker(const MessageQueues& queues) {
  std::vector<std::string_view> groups;
  for (const MessageQueue& queue : queues) {
    if (queue.queue_id == 0) groups.emplace_back(queue.broker_name);
  }
  if (groups.empty()) return std::nullopt;
  return routes_.broker_of(groups[random_.below(groups.size())], 0);
}

}  // namespace drydock
