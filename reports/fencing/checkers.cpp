#include "reports/fencing/checkers.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace drydock::reports {
namespace {

using enum FenceEvent::Kind;

}  // namespace

std::int64_t count_interrupted_recoveries(const FenceHistory& history) {
  std::array<std::int64_t, 2> lease_ns = {};
  std::array<bool, 2> recovers_alive = {};
  std::int64_t count = 0;
  for (const FenceEvent& event : history.events) {
    for (std::size_t node = 0; node < 2; ++node) {
      if (event.time_ns - lease_ns[node] >= history.recovery_window_ns * 2 / 3)
        recovers_alive[node] = false;
    }
    if (event.kind == lease_written) lease_ns[event.node] = event.time_ns;
    if (event.kind == marked) recovers_alive[event.node] = true;
    if (leaves_state(event) || event.kind == broker_serves) recovers_alive[event.node] = false;
    if (event.kind == holds) count += std::exchange(recovers_alive[1 - event.node], false);
  }
  return count;
}

std::int64_t count_dual_writers(const FenceHistory& history) {
  std::array<bool, 2> runs = {};
  std::array<bool, 2> permitted = {true, true};
  bool both = false;
  std::int64_t count = 0;
  for (const FenceEvent& event : history.events) {
    if (event.kind == broker_started || event.kind == broker_ended)
      runs[event.node] = event.kind == broker_started;
    if (event.kind == may_write || event.kind == may_not_write)
      permitted[event.node] = event.kind == may_write;
    const bool before = std::exchange(both, runs[0] && runs[1] && permitted[0] && permitted[1]);
    if (both && !before) ++count;
  }
  return count;
}

std::int64_t count_unfenced_takeovers(const FenceHistory& history) {
  std::array<bool, 2> holding = {};
  std::array<bool, 2> has_held = {};
  std::array<bool, 2> was_last = {};
  std::int64_t count = 0;
  for (const FenceEvent& event : history.events) {
    const std::size_t node = event.node;
    if (event.kind == holds) holding[node] = has_held[node] = true;
    if (event.kind == holds_no_more) holding[node] = false;
    if (event.kind == promoting) has_held[node] = holding[node];
    if (event.kind != marked) continue;
    if (std::exchange(was_last[1 - node], false) && !has_held[node]) ++count;
    was_last[node] = true;
  }
  return count;
}

std::int64_t count_blind_renewals(const FenceHistory& history) {
  std::array<bool, 2> is_master = {};
  std::array<bool, 2> was_blind = {};
  std::int64_t count = 0;
  for (const FenceEvent& event : history.events) {
    if (leaves_state(event)) is_master[event.node] = event.kind == master;
    if (event.kind != lease_written) continue;
    const bool blind = is_master[event.node] && event.stuck_ns >= history.window_ns;
    if (std::exchange(was_blind[event.node], blind) && blind) ++count;
  }
  return count;
}

std::vector<std::uint64_t> ghost_acks(const FenceHistory& history, const History& sends) {
  std::map<std::int64_t, const FenceEvent*> holder_since;
  for (const FenceEvent& event : history.events) {
    if (event.kind == holds) holder_since[event.time_ns] = &event;
  }
  std::vector<std::uint64_t> keys;
  for (const SendRecord& send : sends.sends) {
    const AttemptRecord* const attempt = History::acked_attempt(send);
    if (attempt == nullptr || attempt->broker != history.broker_index) continue;
    const auto later = holder_since.upper_bound(send.completed_ns);
    if (later == holder_since.begin()) continue;
    const FenceEvent& taken = *std::prev(later)->second;
    if (history.addresses[taken.node] == attempt->address) continue;
    if (send.physical_offset < 0 || send.physical_offset >= taken.answerable_to)
      keys.push_back(send.key);
  }
  return keys;
}

void check_fencing(const FenceHistory& history, const History& sends, const LossReport& loss,
                   FencingReport& report) {
  report.interrupted_recoveries += count_interrupted_recoveries(history);
  report.dual_writers += count_dual_writers(history);
  report.unfenced_takeovers += count_unfenced_takeovers(history);
  report.blind_renewals += count_blind_renewals(history);
  const std::vector<std::uint64_t> ghosts = ghost_acks(history, sends);
  report.ghost_acks += std::ssize(ghosts);
  for (const LostMessage& lost : loss.lost)
    report.ghost_acks_lost += std::ranges::binary_search(ghosts, lost.key);
}

}  // namespace drydock::reports
