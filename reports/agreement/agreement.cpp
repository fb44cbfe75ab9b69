#include "reports/agreement/agreement.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <functional>

#include "engine/types/time.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

using FigureKind = ComparedFigure::Kind;
using FigureValue = std::optional<std::int64_t>;

// The simulated range is widened by 10 % at each end, but at least by these margins. Without them,
// the scheduling delays of a real machine would decide about times that are nearly zero.
constexpr Duration kOutageMargin = Duration::ms(100);
constexpr Duration kStageMargin = Duration::s(1);
constexpr std::int64_t kRecoveryErrorPercentMax = 30;
// The range of the simulated losses is widened by this factor, and then by this many messages.
constexpr std::int64_t kLossFactor = 2;
constexpr std::int64_t kLossMargin = 5;

struct ResponseName {
  const char* status;  // A key of RunResult::statuses.
  const char* label;
};
constexpr auto kResponseNames = std::to_array<ResponseName>({
    {"acked", "SEND_OK"},
    {"flush-disk-timeout", "FLUSH_DISK_TIMEOUT"},
    {"flush-slave-timeout", "FLUSH_SLAVE_TIMEOUT"},
    {"slave-not-available", "SLAVE_NOT_AVAILABLE"},
    {"system-busy", "SYSTEM_BUSY"},
    {"system-error", "SYSTEM_ERROR"},
    {"message-illegal", "MESSAGE_ILLEGAL"},
    {"service-not-available", "SERVICE_NOT_AVAILABLE"},
    {"no-permission", "NO_PERMISSION"},
    {"topic-not-exist", "TOPIC_NOT_EXIST"},
    {"invalid-parameter", "INVALID_PARAMETER"},
    {"other-refusal", "Other refusals"},
});

std::int64_t sends_with_status(const RunResult& run, const char* status) {
  const auto found = run.statuses.find(status);
  return found == run.statuses.end() ? 0 : found->second;
}

// A race decides whether a send to a dying broker times out, loses its connection or cannot
// connect. These results therefore count as one.
std::int64_t sends_without_response(const RunResult& run) {
  std::int64_t sends = 0;
  for (const auto& [status, count] : run.statuses) sends += count;
  for (const ResponseName& response : kResponseNames)
    sends -= sends_with_status(run, response.status);
  return sends;
}

// A real cluster does not show where these stages begin, so each counts as a part of its neighbour.
DetailedStage compared_as(DetailedStage stage) {
  if (stage == DetailedStage::store_recovery) return DetailedStage::process_start;
  return stage == DetailedStage::registration ? DetailedStage::route_refresh : stage;
}

FigureValue time_in_stage(const RunResult& run, DetailedStage stage) {
  const auto& stages = run.rto.stages_of_longer_outage();
  if (!outage_ns_of(run) || !stages) return std::nullopt;
  std::int64_t time_ns = 0;
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    if (compared_as(static_cast<DetailedStage>(i)) == stage) time_ns += stages->at(i);
  }
  return time_ns;
}

bool simulator_explains(const ComparedFigure& figure, std::int64_t real) {
  if (figure.kind == FigureKind::loss && real > 0) {
    std::vector<std::int64_t> losses = figure.simulated;
    std::erase(losses, 0);
    if (losses.empty()) return false;
    const auto [low, high] = std::ranges::minmax(losses);
    return real >= low / kLossFactor - kLossMargin && real <= high * kLossFactor + kLossMargin;
  }
  if (!figure.is_time()) {
    return std::ranges::any_of(figure.simulated,
                               [&](std::int64_t value) { return (value > 0) == (real > 0); });
  }
  const std::int64_t margin =
      (figure.kind == FigureKind::outage ? kOutageMargin : kStageMargin).count_ns();
  const auto [low, high] = std::ranges::minmax(figure.simulated);
  return real >= low - std::max(low / 10, margin) && real <= high + std::max(high / 10, margin);
}

class FigureComparison {
 public:
  FigureComparison(std::span<const RunResult> real, std::span<const RunResult> simulated)
      : real_(real), simulated_(simulated) {}

  void add(FigureKind kind, std::string_view name, std::string_view label,
           const std::function<FigureValue(const RunResult&)>& value_in) {
    const auto values_in = [&](std::span<const RunResult> runs) {
      std::vector<std::int64_t> values;
      for (const RunResult& run : runs) {
        if (why_no_answer(run)) continue;
        if (const FigureValue value = value_in(run)) values.push_back(*value);
      }
      return values;
    };
    ComparedFigure figure{kind, std::string(name), std::string(label), values_in(real_),
                          values_in(simulated_)};
    if (!figure.real.empty() && !figure.simulated.empty()) {
      const bool agrees = std::ranges::all_of(
          figure.real, [&](std::int64_t value) { return simulator_explains(figure, value); });
      figure.agreement = agrees ? Agreement::agree : Agreement::disagree;
      Agreement& verdict = figure.is_time() ? cell_.times : cell_.outcomes;
      if (verdict != Agreement::disagree) verdict = figure.agreement;
    }
    cell_.figures.push_back(std::move(figure));
  }

  const CellAgreement& cell() const { return cell_; }

 private:
  std::span<const RunResult> real_;
  std::span<const RunResult> simulated_;
  CellAgreement cell_;
};

}  // namespace

std::string_view name_of(Agreement agreement) {
  if (agreement == Agreement::not_compared) return "not compared";
  return agreement == Agreement::agree ? "agree" : "disagree";
}

std::optional<std::string> why_no_answer(const RunResult& run) {
  const bool answered = run.verdict != Verdict::harness && run.loss.read &&
                        run.signature != "inconclusive/fault-missed";
  return answered ? std::nullopt : std::optional(run.note);
}

std::optional<std::int64_t> outage_ns_of(const RunResult& run) {
  if (!run.fault_took_effect() || !run.rto.fault_ns || !run.rto.client_ns) return std::nullopt;
  return std::max(*run.rto.fault_ns, *run.rto.client_ns);
}

CellAgreement compare_recoveries(std::span<const std::int64_t> real_ns,
                                 std::span<const RunResult> simulated) {
  ComparedFigure figure{
      FigureKind::outage, "store_recovery", "Store recovery", {real_ns.begin(), real_ns.end()}};
  for (const RunResult& run : simulated) {
    const auto& stages = run.rto.stages_of_longer_outage();
    if (why_no_answer(run) || !outage_ns_of(run) || !stages) continue;
    figure.simulated.push_back(stages->at(static_cast<std::size_t>(DetailedStage::store_recovery)));
  }
  if (!figure.real.empty() && !figure.simulated.empty()) {
    const std::int64_t real = quantile(figure.real, 50);
    const bool close =
        std::abs(quantile(figure.simulated, 50) - real) * 100 <= real * kRecoveryErrorPercentMax;
    figure.agreement = close ? Agreement::agree : Agreement::disagree;
  }
  return {.figures = {figure}, .times = figure.agreement};
}

CellAgreement compare_runs(std::span<const RunResult> real, std::span<const RunResult> simulated) {
  using enum FigureKind;
  FigureComparison figures(real, simulated);
  figures.add(loss, "acked_loss", "Acked messages lost",
              [](const RunResult& run) { return std::ssize(run.loss.lost) + run.loss.excused; });
  figures.add(count, "duplicates", "Duplicates",
              [](const RunResult& run) { return run.loss.duplicates; });
  figures.add(count, "damaged", "Corrupt or phantom messages",
              [](const RunResult& run) { return run.loss.corrupt + run.loss.phantoms; });
  figures.add(count, "order_violations", "Order violations",
              [](const RunResult& run) { return run.order.violations; });
  figures.add(count, "delivery_skipped", "Skipped by a consumer",
              [](const RunResult& run) { return run.deliveries.skipped; });
  for (const ResponseName& response : kResponseNames) {
    figures.add(count, response.status, response.label,
                [&](const RunResult& run) { return sends_with_status(run, response.status); });
  }
  figures.add(count, "no-response", "Sends without a response", sends_without_response);
  figures.add(yes_no, "writes_resume", "Writes resume", [](const RunResult& run) {
    return run.fault_took_effect() ? FigureValue(outage_ns_of(run).has_value()) : std::nullopt;
  });
  figures.add(outage, "outage", "Writes down", outage_ns_of);
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    const auto each = static_cast<DetailedStage>(i);
    if (compared_as(each) != each) continue;
    figures.add(stage, name_of(each),
                each == DetailedStage::process_start ? "JVM start and recovery" : words_for(each),
                [&](const RunResult& run) { return time_in_stage(run, each); });
  }
  return figures.cell();
}

}  // namespace drydock::reports
