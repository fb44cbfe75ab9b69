// The settings of RocketMQ's remoting producer that move sends away from a group that is in
// trouble.
#include <fmt/core.h>

#include <algorithm>

#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/drill/load_options.hpp"

namespace drydock::scenarios {
namespace {

Remedy producer_setting(const char* key, std::string json, const std::string& in_java,
                        std::string cost = "") {
  return {Remedy::Of::producers, key, std::move(json), std::move(cost), "producer " + in_java};
}

}  // namespace

std::vector<Remedies> client_proposals_for(const Problem& problem) {
  using enum reports::Cause;
  const bool not_stored = problem.cause == missing_copy || problem.cause == slow_disk;
  if (!has_several_groups(problem.drill) || problem.drill.producers.empty() ||
      std::ranges::any_of(problem.drill.producers, is_grpc, &ProducerSpec::client) ||
      !(not_stored || problem.cause == silent_broker || problem.cause == slow_slave ||
        problem.cause == broker_busy || problem.cause == disk_full))
    return {};
  const ProducerSpec& producer = problem.drill.producers.front();
  // Each proposal adds one setting to the one before it, so those without a cost come first.
  std::vector<Remedies> all;
  const auto add = [&all](bool lacks, Remedy remedy) {
    if (!lacks) return;
    all.push_back(all.empty() ? Remedies() : all.back());
    all.back().push_back(std::move(remedy));
  };
  add(producer.retries == 0, producer_setting("retries", "2", "retryTimesWhenSendFailed=2"));
  add(!producer.latency_fault_tolerance,
      producer_setting("latency_fault_tolerance", "true", "sendLatencyFaultEnable=true"));
  add(not_stored && !producer.retry_not_stored,
      producer_setting("retry_not_stored", "true", "retryAnotherBrokerWhenNotStoreOK=true",
                       "Both groups then store such a message, so consumers must be idempotent."));
  const std::int64_t attempt_ms = producer.timeout.count_ms() / 6;
  add(!producer.attempt_timeout && attempt_ms > 0,
      producer_setting("attempt_timeout", fmt::format(R"("{} ms")", attempt_ms),
                       fmt::format("sendMsgMaxTimeoutPerRequest={}", attempt_ms),
                       "The time-out needs a client of 5.3.3 or later, and can cause duplicates."));
  return all;
}

}  // namespace drydock::scenarios
