#include "reports/facts/progress.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// A line that comes this soon after a fault can be about work that was done before it.
constexpr std::int64_t kLateLineNs = 1'000'000'000;

// Returns the longest time between two new keys of which the later one came after `after_ns`.
std::int64_t longest_gap(const Fact& fact, std::int64_t after_ns, std::int64_t end_ns) {
  std::int64_t longest = 0;
  std::int64_t previous_ns = -1;
  for (const std::size_t index : fact.firsts()) {
    const std::int64_t at_ns = std::min(fact.lines()[index].at_ns, end_ns);
    if (previous_ns >= 0 && at_ns > after_ns) longest = std::max(longest, at_ns - previous_ns);
    previous_ns = at_ns;
  }
  return longest;
}

}  // namespace

std::int64_t FaultSpan::recovered_ns() const {
  return std::max(over_ns + kLateLineNs, load_ran ? heal_ns : 0);
}

void judge_progress(const std::string& name, const Fact& fact, const FaultSpan& span,
                    ApplicationReport& report) {
  if (fact.keys() == 0) return;  // The check says so.
  const auto doubt = [&](const std::string& text, const char* remedy) {
    report.doubts.push_back({.kind = DoubtKind::incomplete,
                             .text = text,
                             .remedy = remedy,
                             .expectation = "the progress of " + name});
  };
  const std::int64_t last_ns = fact.last_new_ns();
  if (fact.lines().front().at_ns > span.first_ns) {
    doubt(fmt::format("the first fault came before the first key of {}", name),
          "No key was at stake; lengthen phases/warm.");
  }
  if (last_ns > span.recovered_ns()) return;
  const std::string silence =
      fmt::format("the last new key of {} came at {}, and the faults ended at {}", name,
                  duration_text(last_ns), duration_text(span.over_ns));
  const std::int64_t usual_ns = std::max(kLateLineNs, 2 * longest_gap(fact, 0, last_ns));
  if (!span.load_ran) {
    doubt("no client ran long enough to show a recovery: " + silence,
          "Let a client run until it gets SIGTERM, and let it continue after errors. If a fault "
          "ends it, give it \"restart\": true, and put ${incarnation} into its keys.");
  } else if (fact.last_ns() > span.recovered_ns()) {
    doubt(fmt::format("{} has only repeated its earlier keys: {}", name, silence),
          "Give each request a key of its own, and capture the whole key.");
  } else if (last_ns + usual_ns < span.first_ns || last_ns > span.over_ns + kLateLineNs) {
    doubt("the load has stopped, but not during a fault: " + silence,
          "If the client has finished its work, let it exit. Otherwise read the output of --out.");
  } else if (span.load_end_ns - span.over_ns < kRecoveryPatienceNs) {
    doubt("the application had not recovered when the load ended: " + silence,
          "Lengthen phases/heal.");
  } else {
    report.stalls.push_back(fmt::format("the application did not recover within {}: {}",
                                        duration_text(span.load_end_ns - span.over_ns), silence));
  }
}

bool is_silent(const Fact& fact, std::int64_t calm_ns, std::int64_t now_ns) {
  return fact.keys() > 0 &&
         now_ns - fact.last_new_ns() > kLateLineNs + 2 * longest_gap(fact, 0, calm_ns);
}

std::optional<Doubt> doubt_of_late_keys(const FactCheck& check, const Facts& facts,
                                        const FaultSpan& span) {
  const Fact& one = facts.at(check.fact);
  const Fact& other = facts.at(check.in);
  if (one.of_verifier && other.of_verifier) return std::nullopt;
  const auto is_late = [&span](const Fact& fact, std::size_t index) {
    return !fact.of_verifier && fact.lines()[index].at_ns > span.recovered_ns();
  };
  for (const std::size_t index : one.firsts()) {
    const std::span<const std::size_t> found = other.find(one.lines()[index].key);
    if (!found.empty() && (is_late(one, index) || is_late(other, found.front())))
      return std::nullopt;
  }
  return Doubt{
      .kind = DoubtKind::incomplete,
      .text = fmt::format(
          "'{}' has no answer, because the two facts have no common key from after the faults",
          check.text()),
      .remedy =
          "The application may not have recovered. Add a check that every accepted key arrives, or "
          "lengthen phases/heal.",
      .expectation = check.text()};
}

FactSummary summary_of(const std::string& name, const Fact& fact,
                       const std::optional<FaultSpan>& span) {
  FactSummary summary{name, std::ssize(fact.lines()), fact.keys()};
  if (fact.keys() == 0) return summary;
  summary.first_ns = fact.lines().front().at_ns;
  summary.last_ns = fact.last_ns();
  if (!span || fact.of_verifier) return summary;
  summary.longest_gap_ns = longest_gap(fact, span->first_ns, span->load_end_ns);
  if (span->load_ran)
    summary.longest_gap_ns =
        std::max(summary.longest_gap_ns, span->load_end_ns - fact.last_new_ns());
  return summary;
}

}  // namespace drydock::reports
