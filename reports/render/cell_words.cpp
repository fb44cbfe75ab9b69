#include "reports/render/cell_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <vector>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/diagnosis.hpp"
#include "reports/fencing/takeovers.hpp"
#include "reports/record/advice.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/cell_failure.hpp"

namespace drydock::reports {
namespace {

struct UsualStage {
  DetailedStage stage;
  std::int64_t time_ns;
  RunList::Iterator run;
};

// Returns the stage that is the longest in most runs, with the median one of those runs. Among
// equally frequent stages, it takes the one that lasted longer.
std::optional<UsualStage> usual_longest_stage(const CellResult& cell) {
  std::map<DetailedStage, std::vector<UsualStage>> runs_by_stage;
  for (auto run = cell.runs.begin(); run != cell.runs.end(); ++run) {
    const std::optional<DetailedStageTimes>& times = run->rto.stages_of_longer_outage();
    if (!times || !run->has_figures() || !run->fault_took_effect()) continue;
    const auto* const longest = std::ranges::max_element(*times);
    const auto stage = static_cast<DetailedStage>(longest - times->begin());
    if (*longest > 0) runs_by_stage[stage].push_back({stage, *longest, run});
  }
  std::optional<UsualStage> usual;
  std::pair<std::size_t, std::int64_t> best;
  for (auto& [stage, runs] : runs_by_stage) {
    std::ranges::stable_sort(runs, {}, &UsualStage::time_ns);
    const UsualStage& median = runs[(runs.size() - 1) / 2];
    if (std::pair(runs.size(), median.time_ns) <= best) continue;
    best = {runs.size(), median.time_ns};
    usual = median;
  }
  return usual;
}

}  // namespace

std::string loss_in_words(const CellSummary& summary) {
  if (summary.runs == summary.unread_runs) return "unknown";
  if (summary.acked == 0) return "nothing was acked";
  if (summary.lost == 0) return summary.unread_runs == 0 ? "none" : "unknown";
  if (summary.lost == summary.acked_read()) return "all " + count_text(summary.lost);
  return fmt::format("{} of {}", count_text(summary.lost), count_text(summary.acked_read()));
}

std::string outage_in_words(const CellSummary& summary) {
  if (summary.runs_with_fault() == 0) return "-";
  if (summary.rto_unseen == summary.runs_with_fault()) return "no sends left";
  const std::int64_t never = runs_never_resumed(summary);
  if (never == summary.runs_with_fault()) return "never resumed";
  if (never > 0) {
    return fmt::format("{} in {}", never == summary.rto_unseen ? "no sends left" : "never resumed",
                       counted(never, "run"));
  }
  const Spread down = writes_down(summary);
  return fmt::format("{}, {}", duration_text(down.median), duration_text(down.max));
}

std::string outage_with_wait_in_words(const CellResult& cell) {
  std::string text = outage_in_words(summarise(cell));
  if (!text.starts_with("never")) return text;
  std::int64_t waited_ns = kEndlessOutage;
  for (const RunResult& run : cell.runs) {
    if (run.has_figures() && amount_of(Symptom::outage, run) == kEndlessOutage)
      waited_ns = std::min(waited_ns, time_waited_ns(run));
  }
  if (waited_ns == 0 || waited_ns == kEndlessOutage) return text;
  return fmt::format("{} (waited {})", text, duration_text(waited_ns));
}

std::string verdict_in_words(const CellResult& cell) {
  if (cell.verdict == Verdict::pass || cell.verdict == Verdict::inconclusive)
    return std::string(name_of(cell.verdict));
  const bool is_safe = (cell.verdict == Verdict::safety || cell.verdict == Verdict::slo) &&
                       only_lacks_expected_harm(cell);
  return fmt::format("FAIL ({})", is_safe ? "expected more" : name_of(cell.verdict));
}

std::string first_delivery_in_words(const CellResult& cell) {
  constexpr std::int64_t kNoDelivery = std::numeric_limits<std::int64_t>::max();
  std::vector<std::int64_t> times;
  for (const RunResult& run : cell.runs) {
    if (run.consumers.empty()) continue;
    std::int64_t& slowest_ns = times.emplace_back(0);
    for (const ConsumerFacts& consumer : run.consumers)
      slowest_ns = std::max(slowest_ns, consumer.first_ns.value_or(kNoDelivery));
  }
  if (times.empty()) return "-";
  const std::int64_t median_ns = quantile(std::move(times), 50);
  return median_ns == kNoDelivery ? "never" : duration_text(median_ns);
}

std::string longest_stage_in_words(const CellResult& cell) {
  static constexpr std::int64_t kFeltWaitNs = 200'000'000;
  const CellSummary summary = summarise(cell);
  const std::optional<UsualStage> usual = usual_longest_stage(cell);
  if (!usual) return "";
  const auto& [stage, time_ns, run] = *usual;
  // The stages include the time in which no producer sent.
  if (run->health.idle_ns > writes_down(summary).median) return "";
  // If an outage began long after its fault and nothing restarted, its cause is not known.
  const bool felt_later = writes_down(summary).median > 2 * summary.rto_fault.median;
  if (stage == DetailedStage::unknown || (stage == DetailedStage::client_retry && felt_later))
    return "";
  // If no send has failed or waited, the remainder is only the time until the next one began.
  const bool was_felt = std::ranges::any_of(cell.runs, [&usual](const RunResult& each) {
    return each.rto.client_ns != 0 ||
           each.rto.longest_stall_ns > std::max(usual->time_ns / 2, kFeltWaitNs);
  });
  const bool is_short =
      writes_down(summary).median < 1'000'000'000 && run->health.sends_failed() == 0;
  if (stage == DetailedStage::client_retry && (!was_felt || is_short)) return "";
  // These stages also get the time in which a producer stops and starts.
  const bool hit_producer = hits_producer(*run->fault(), *run);
  if (hit_producer &&
      (stage == DetailedStage::route_refresh || stage == DetailedStage::client_retry))
    return "";
  if (stage == DetailedStage::fault_duration) {
    if (hit_producer) return "the producer's own stop, in which it sent nothing";
    const std::string& kind = run->fault()->kind;
    if (kind == "host.power-loss") return "power off (assumed)";
    if (kind == "operator.restart" || kind == "operator.reconfigure")
      return "planned downtime (assumed)";
  }
  return std::string(words_for(stage));
}

std::string handovers_in_words(const CellResult& cell) {
  bool checked = false;
  bool moved = false;
  std::int64_t kept_ns = 0;
  for (const RunResult& run : cell.runs) {
    if (!run.fencing) continue;
    checked = run.fencing->health_checks;
    moved = moved || run.fencing->handovers > 0;
    const FencedTakeover* const takeover = longest_takeover(*run.fencing);
    const std::int64_t usual_ns = takeover == nullptr
                                      ? 0
                                      : sum_of(takeover->stages_ns) - takeover->stages_ns.front() +
                                            2 * takeover->predicted_ns.front();
    if (run.fencing->isolated_ns > usual_ns) kept_ns = std::max(kept_ns, run.fencing->isolated_ns);
  }
  if (kept_ns == 0)
    return moved ? "the master reached no name server, and gave the disk to its shadow" : "";
  return fmt::format(
      "the disk stayed on a host without a network for up to {}. {}", duration_text(kept_ns),
      checked
          ? "The shadow could not take over, or its own link had not been stable for long enough"
          : "The health checks are off; they need fencing/health, and a name server on a third "
            "host");
}

std::string failed_attempts_in_words(const CellResult& cell) {
  std::map<std::string, std::int64_t> counts;
  for (const RunResult& run : cell.runs) {
    if (!run.fencing) continue;
    for (const FailedAttempt& attempt : run.fencing->failed_attempts) {
      const char* const how = attempt.outcome == "time-out"     ? "exceeded step_timeout"
                              : attempt.outcome == "agent-lost" ? "lost its node agent"
                              : attempt.outcome == "denied"     ? "was refused"
                                                                : "was interrupted";
      ++counts[fmt::format("the step '{}' {}", attempt.step, how)];
    }
  }
  std::vector<std::string> parts;
  for (const auto& [cause, count] : counts) {
    parts.push_back(fmt::format("{} in {}", cause, counted(count, "takeover attempt")));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace drydock::reports
