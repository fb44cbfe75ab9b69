#include "tools/experiment/loss_measure.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "reports/loss/kinds.hpp"

namespace drydock::cli {
namespace {

using reports::RunResult;

// The messages that one group has lost to the faults of one kind.
struct Share {
  std::int64_t messages = 0;
  std::set<std::size_t> faults;
};
using Shares = std::map<std::pair<std::string, std::int32_t>, Share>;

// Sorts the lost messages by the fault that took their master's copy, or under "" if no fault did.
// Whether a slave still had a copy is a matter of chance.
Shares shares_of(const RunResult& run) {
  Shares shares;
  for (const reports::LostMessage& message : run.loss.lost) {
    const std::size_t master = master_at(run, message.group, message.acked_ns).value_or(SIZE_MAX);
    const auto fault =
        static_cast<std::size_t>(master < message.histories.size() ? message.histories[master].fault
                                                                   : message.last_copy_fault);
    const bool is_known = fault < run.faults.size();
    Share& share = shares[{is_known ? run.faults[fault].kind : "", message.group}];
    ++share.messages;
    share.faults.insert(is_known ? fault : SIZE_MAX);
  }
  return shares;
}

// Fewer faults can lose messages in another way, which does not explain this loss.
bool has_other_cause(const Shares& whole, const RunResult& fewer) {
  return std::ranges::none_of(shares_of(fewer),
                              [&whole](const auto& each) { return whole.contains(each.first); });
}

// A power loss takes what was sent since the last flush, which depends on the timing. A flush comes
// within a second, unless fewer than four pages are dirty.
std::int64_t chance_in(const RunResult& run) {
  constexpr std::int64_t kInFourPages = 16;
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  const std::int64_t window_ns = std::max(run.baseline.window_ns, kSecondNs);
  return std::max(run.baseline.window_acked * kSecondNs / window_ns, kInFourPages);
}

// The loss counts as whole if each fault still has a share, and if it shrinks only by chance.
std::int64_t percent_left(const Shares& whole, const RunResult& fewer) {
  constexpr std::int64_t kWhole = 100;
  constexpr std::int64_t kMuchLarger = 10 * kWhole;
  if (fewer.loss.lost.empty()) return 0;
  if (has_other_cause(whole, fewer)) return kWhole;
  Shares shares = shares_of(fewer);
  std::int64_t all = 0;
  std::int64_t left = 0;
  bool has_each_fault = true;
  for (const auto& [kind, share] : whole) {
    all += share.messages;
    left += shares[kind].messages;
    has_each_fault = has_each_fault && shares[kind].faults.size() >= share.faults.size();
  }
  if (has_each_fault && (left * 2 >= all || all - left <= chance_in(fewer)))
    return std::max(kWhole, left * kWhole / all);
  // The missing fault has taken messages, but as many are lost without it.
  if (std::ssize(fewer.loss.lost) >= all) return kMuchLarger;
  return std::min(left * kWhole / all, kWhole / 2);
}

}  // namespace

reports::FaultIndices faults_that_took_messages(const RunResult& run) {
  std::set<std::size_t> faults;
  for (const auto& [kind, share] : shares_of(run)) {
    if (!kind.first.empty()) faults.insert(share.faults.begin(), share.faults.end());
  }
  return {faults.begin(), faults.end()};
}

Measure measure_of_loss(const RunResult& whole) {
  const Shares shares = shares_of(whole);
  // The copies of a lost message show whether the only fault has removed them.
  const bool is_traced =
      std::ranges::none_of(shares, [](const auto& each) { return each.first.first.empty(); });
  return {std::bind_front(percent_left, shares), is_traced,
          std::bind_front(has_other_cause, shares), true};
}

}  // namespace drydock::cli
