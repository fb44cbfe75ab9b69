#include "reports/rto/silences.hpp"

#include <algorithm>

namespace drydock::reports {
namespace {

constexpr std::int64_t kSteadySendsMin = 3;
constexpr std::int64_t kSilenceMinNs = 1'000'000'000;

// Returns the failed sends that stand for the silences of one topic.
std::vector<SendRecord> silences_in(const std::vector<SendRecord>& sends, const LoadSpan& load) {
  std::int64_t usual_ns = 0;
  std::int64_t count = 0;
  std::int64_t previous_ns = -1;
  for (const SendRecord& send : sends) {
    if (send.invoked_ns < load.warm_ns || send.invoked_ns > load.fault_ns) continue;
    if (++count > 1) usual_ns = std::max(usual_ns, send.invoked_ns - previous_ns);
    previous_ns = send.invoked_ns;
  }
  if (count < kSteadySendsMin) return {};
  usual_ns = std::max(usual_ns, load.fault_ns - previous_ns);
  std::vector<SendRecord> failed;
  const auto fail_at = [&](std::int64_t time_ns) {
    failed.push_back({.producer = sends.front().producer,
                      .invoked_ns = time_ns,
                      .completed_ns = time_ns,
                      .outcome = SendOutcome::failed});
  };
  const auto is_silent_until = [&](std::int64_t time_ns) {
    if (time_ns - previous_ns <= std::max(kSilenceMinNs, 2 * usual_ns)) return false;
    fail_at(std::max(previous_ns + usual_ns, load.fault_ns + 1));
    return true;
  };
  for (const SendRecord& send : sends) {
    if (send.invoked_ns <= load.fault_ns) continue;
    is_silent_until(send.invoked_ns);
    previous_ns = send.invoked_ns;
  }
  if (is_silent_until(load.end_ns)) fail_at(load.end_ns);
  return failed;
}

}  // namespace

History with_silences(const History& history, const LoadSpan& load) {
  std::map<std::string, std::vector<SendRecord>> by_topic;
  std::vector<SendRecord> all;
  for (const SendRecord& send : history.sends) {
    const ProducerRecord& producer = history.producers.at(send.producer);
    if (producer.one_way) continue;
    by_topic[producer.topic].push_back(send);
    all.push_back(send);
  }
  for (const auto& [topic, sends] : by_topic)
    std::ranges::move(silences_in(sends, load), std::back_inserter(all));
  std::ranges::stable_sort(all, {}, &SendRecord::invoked_ns);
  History timed{history.brokers, history.producers, history.consumers};
  for (SendRecord& send : all) {
    send.key = timed.sends.size() + 1;
    timed.sends.push_back(send);
  }
  return timed;
}

}  // namespace drydock::reports
