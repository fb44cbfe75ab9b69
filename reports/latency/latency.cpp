#include "reports/latency/latency.hpp"

#include <algorithm>
#include <span>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

struct Sample {
  SendsReport report;
  std::vector<std::int64_t> times;
};

void add(const SendRecord& send, std::int64_t took_ns, Sample& sample) {
  sample.times.push_back(took_ns);
  ++sample.report.sends;
  sample.report.longest_ns = std::max(sample.report.longest_ns, took_ns);
  sample.report.acked += send.outcome == SendOutcome::acked;
  sample.report.busy += std::ranges::count_if(send.attempts, &AttemptRecord::busy);
}

// Returns SendsReport::failed_last for each producer.
std::vector<std::int64_t> last_failures(const History& history) {
  constexpr std::int64_t kStaysDownNs = 5'000'000'000;
  struct Tail {
    std::int64_t failed = 0;
    std::int64_t first_ns = 0;
    std::int64_t last_ns = 0;
    bool has_worked = false;
  };
  std::vector<Tail> tails(history.producers.size());
  std::size_t open = tails.size();
  SendTimes buffer;
  for (std::size_t next = history.sends.size(); next > 0 && open > 0; --next) {
    const SendTimes& send = history.sends.get(next - 1, buffer);
    Tail& tail = tails.at(send.producer);
    if (tail.has_worked || send.completed_ns < 0) continue;
    tail.has_worked = send.outcome == SendOutcome::acked;
    if (tail.has_worked) {
      --open;
      continue;
    }
    if (tail.failed++ == 0) tail.last_ns = send.invoked_ns;
    tail.first_ns = send.invoked_ns;
  }
  std::vector<std::int64_t> counts;
  for (std::size_t i = 0; i < tails.size(); ++i) {
    const ProducerRecord& producer = history.producers[i];
    const bool stays_down =
        !producer.has_finished() && tails[i].last_ns - tails[i].first_ns >= kStaysDownNs;
    counts.push_back(!producer.one_way && (stays_down || !tails[i].has_worked) ? tails[i].failed
                                                                               : 0);
  }
  return counts;
}

}  // namespace

std::vector<SendsReport> measure_sends(const History& history, std::int64_t begin_ns,
                                       std::int64_t end_ns) {
  if (history.producers.empty()) return {};
  // A program of the user has a record for each topic and kind of message.
  std::vector<Sample> samples(1);
  std::vector<std::size_t> sample_of;
  for (const ProducerRecord& producer : history.producers) {
    const auto own = std::ranges::find(samples.begin() + 1, samples.end(), producer.name,
                                       [](const Sample& each) { return each.report.producer; });
    sample_of.push_back(static_cast<std::size_t>(own - samples.begin()));
    if (own == samples.end()) samples.emplace_back().report.producer = producer.name;
  }
  for (const SendRecord& send : history.sends.unsettled_at(begin_ns)) {
    if (send.invoked_ns < begin_ns || send.invoked_ns >= end_ns) continue;
    const std::int64_t ended_ns = send.ended_ns(end_ns);
    add(send, ended_ns - send.invoked_ns, samples.front());
    add(send, ended_ns - send.invoked_ns, samples[sample_of.at(send.producer)]);
  }
  for (std::size_t i = 0; const std::int64_t failed : last_failures(history))
    samples[sample_of[i++]].report.failed_last += failed;
  std::vector<SendsReport> reports;
  for (Sample& sample : samples) {
    sample.report.p50_ns = quantile_in_place(sample.times, 50);
    sample.report.p99_ns = quantile_in_place(sample.times, 99);
    reports.push_back(std::move(sample.report));
  }
  return reports;
}

void count_by_broker(const History& history, std::int64_t begin_ns, std::int64_t end_ns,
                     std::vector<BrokerCounts>& counts) {
  for (const SendRecord& send : history.sends.unsettled_at(begin_ns)) {
    if (send.invoked_ns < begin_ns || send.invoked_ns >= end_ns) continue;
    for (const AttemptRecord& attempt : send.attempts) {
      if (attempt.broker < 0) continue;
      BrokerCounts& broker = counts.at(static_cast<std::size_t>(attempt.broker));
      broker.sends_busy += attempt.busy ? 1 : 0;
      broker.sends_acked += attempt.outcome == SendOutcome::acked ? 1 : 0;
    }
  }
}

SendsReport sends_of(const RunResult& run, const std::string& producer) {
  const auto found = std::ranges::find(run.sends, producer, &SendsReport::producer);
  return found == run.sends.end() ? SendsReport() : *found;
}

}  // namespace drydock::reports
