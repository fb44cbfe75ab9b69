#include "reports/rto/unstorable.hpp"

#include <algorithm>
#include <utility>

namespace drydock::reports {
namespace {

bool ran_during(const BrokerLife& life, const StoppedFileSystem& stop) {
  return life.host == stop.host && life.device == stop.device && life.started_ns <= stop.time_ns &&
         (life.exited_ns < 0 || life.exited_ns > stop.time_ns);
}

// `successor` is the broker's next incarnation that served, or null.
void fail_unstorable(const History& history, std::size_t broker, std::int64_t stop_ns,
                     const BrokerLife* successor, UnstorableSends& found) {
  for (const SendRecord& send : history.sends.unsettled_at(stop_ns)) {
    if (send.outcome != SendOutcome::acked || send.invoked_ns <= stop_ns) continue;
    if (successor != nullptr && send.completed_ns >= successor->serving_ns) continue;
    const AttemptRecord* const attempt = History::acked_attempt(send);
    if (attempt == nullptr || std::cmp_not_equal(attempt->broker, broker)) continue;
    History& copy = found.history ? *found.history : found.history.emplace(history);
    copy.sends.update(send.key - 1, [](SendRecord& row) { row.outcome = SendOutcome::failed; });
    if (successor == nullptr) found.brokers.insert(broker);
  }
}

}  // namespace

UnstorableSends find_unstorable_sends(const History& history, const std::vector<BrokerLife>& lives,
                                      const std::vector<StoppedFileSystem>& stops) {
  UnstorableSends found;
  for (const StoppedFileSystem& stop : stops) {
    for (auto life = lives.begin(); life != lives.end(); ++life) {
      if (!ran_during(*life, stop)) continue;
      const auto next = std::find_if(life + 1, lives.end(), [&](const BrokerLife& later) {
        return later.broker == life->broker && later.serving_ns >= 0;
      });
      fail_unstorable(history, life->broker, stop.time_ns, next == lives.end() ? nullptr : &*next,
                      found);
    }
  }
  return found;
}

}  // namespace drydock::reports
