#include "reports/rto/consumer_wait.hpp"

#include <algorithm>
#include <map>
#include <span>

#include "reports/delivery/owed.hpp"

namespace drydock::reports {
namespace {

// A message that arrives sooner is not late. `delivery.recovery` has the same limit.
constexpr std::int64_t kPromptDeliveryNs = 1'000'000'000;

struct LateMessage {
  std::int64_t available_ns = 0;
  std::int64_t delivered_ns = 0;
  std::int64_t physical_offset = 0;
};

// The late messages of one broker group for one consumer group.
struct LateMessages {
  std::vector<LateMessage> delivered;
  // By queue, the messages after the last delivered one. They wait until the end of the run.
  std::map<std::int32_t, std::vector<LateMessage>> pending;
};

// The key is the consumer group's first member and the broker group.
using LateMessagesByGroups = std::map<std::pair<std::uint32_t, std::int32_t>, LateMessages>;

LateMessagesByGroups late_messages(const History& history, const LossReport& loss,
                                   const ConsumerWaitFacts& facts) {
  LateMessagesByGroups all;
  for_each_owed_delivery(history, loss, facts.deliveries_of, [&](const OwedDelivery& owed) {
    if (owed.lost) return;
    LateMessages& late = all[{owed.consumer, owed.queue.broker_group}];
    const LateMessage message{
        std::max(owed.send.completed_ns, history.consumers[owed.consumer].started_ns),
        owed.first_ns.value_or(facts.end_ns), owed.send.physical_offset};
    if (!owed.first_ns) return late.pending[owed.queue.queue_id].push_back(message);
    late.pending.erase(owed.queue.queue_id);
    if (message.delivered_ns - message.available_ns > kPromptDeliveryNs)
      late.delivered.push_back(message);
  });
  return all;
}

}  // namespace

ConsumerWait longest_consumer_wait(const History& history, const LossReport& loss,
                                   const ConsumerWaitFacts& facts) {
  if (history.consumers.empty()) return {};
  ConsumerWait longest;
  for (auto& [groups, late] : late_messages(history, loss, facts)) {
    std::vector<LateMessage>& messages = late.delivered;
    for (const auto& [queue, pending] : late.pending)
      messages.insert(messages.end(), pending.begin(), pending.end());
    std::ranges::stable_sort(messages, {}, &LateMessage::delivered_ns);
    // Going backwards, `oldest` is the oldest message that had not arrived before message i.
    const LateMessage* oldest = nullptr;
    for (std::size_t i = messages.size(); i-- > 0;) {
      if (oldest == nullptr || messages[i].available_ns <= oldest->available_ns)
        oldest = &messages[i];
      const std::int64_t began_ns =
          std::max(oldest->available_ns, i == 0 ? 0 : messages[i - 1].delivered_ns);
      const std::int64_t length_ns = messages[i].delivered_ns - began_ns;
      if (length_ns <= std::max(longest.length_ns, kPromptDeliveryNs)) continue;
      const std::int64_t middle_ns = began_ns + length_ns / 2;
      const auto waits = [middle_ns](const LateMessage& message) {
        return message.available_ns <= middle_ns;
      };
      longest = {history.consumers[groups.first].name, began_ns, length_ns,
                 std::ranges::count_if(std::span(messages).subspan(i), waits),
                 facts.unreadable_slave(groups.second, oldest->physical_offset, middle_ns)};
    }
  }
  return longest;
}

}  // namespace drydock::reports
