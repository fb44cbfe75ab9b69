#include "scenarios/src/drill/real_only.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/deferred.hpp"

namespace drydock::scenarios {

std::vector<std::string> real_only_workloads(const Drill& drill) {
  std::vector<std::string> lines;
  for (const ProducerSpec& producer : drill.producers) {
    if (!producer.delay) continue;
    lines.push_back(
        fmt::format("The timer wheel is not simulated, so {} sends without its delay.{}",
                    producer.name, kUseRocketMq));
  }
  for (const ConsumerSpec& consumer : drill.consumers) {
    if (!consumer.pop) continue;
    lines.push_back(fmt::format("Pop consumption is not simulated, so {} pulls instead.{}",
                                consumer.name, kUseRocketMq));
  }
  return lines;
}

Duration quiet_time_of(const Drill& drill) {
  constexpr Duration kLastRequests = Duration::s(5);
  Duration longest;
  for (const ProducerSpec& producer : drill.producers)
    longest = std::max(longest, producer.delay.value_or(Duration()));
  for (const ConsumerSpec& consumer : drill.consumers) {
    if (consumer.pop) longest = std::max(longest, consumer.pop->invisible);
  }
  if (longest == Duration()) return longest;
  return longest + Duration::ms(reports::kOverdueMs) + kLastRequests;
}

}  // namespace drydock::scenarios
