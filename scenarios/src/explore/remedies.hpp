// Changes that might remove a loss or another symptom, and the search for the fewest of them that
// do.
#pragma once

#include <functional>
#include <span>

#include "reports/diagnosis/causes.hpp"
#include "scenarios/src/explore/trial.hpp"

namespace drydock::scenarios {

struct Remedy {
  enum class Of : std::uint8_t {
    broker_conf,
    producers,
    behaviour,
    slaves,  // One more in each group.
    jvms,    // The key is a member of each broker's "jvm".
    hosts,   // The key is a path in each broker's host.
  };
  Of of = Of::broker_conf;
  std::string key;
  std::string value;
  std::string cost = {};  // A drawback that the drill may not show, as a sentence.

  friend bool operator==(const Remedy&, const Remedy&) = default;
};
using Remedies = std::vector<Remedy>;

// "flushDiskType=SYNC_FLUSH + inSyncReplicas=2"
std::string text_of(const Remedies& remedies);
// The safer values that the cell does not have yet: what an operator can set first, then the
// switches, which take a changed broker. The drill has brokers.
Remedies remedies_for(const Drill& drill, const Cell& cell);
// Returns the changes that an operator could make against a cause, the most promising first.
std::vector<Remedies> remedies_against(reports::Cause cause, const Drill& drill, const Cell& cell);
Trial with_remedies(Trial trial, const Remedies& remedies);

// What the same runs come to under some remedies.
struct Effect {
  std::int64_t acked = 0;
  std::int64_t lost = 0;
  std::int64_t unread = 0;     // Runs whose loss is not known.
  std::int64_t unresumed = 0;  // Runs without a write after their fault.
  std::int64_t rto_ns = -1;    // Median; -1: never.
  std::int64_t p99_ns = 0;     // Median.
  std::string damage = {};  // The signature of a run that is unsafe in another way than by a loss.

  // A cluster that acknowledges nothing loses nothing, and is no remedy.
  bool loses_nothing() const { return lost == 0 && unread == 0 && acked > 0; }
};
Effect effect_of(std::span<const Outcome> outcomes);

// Remedies under which nothing is lost, and of which none can be left out; none if there are no
// such. Settings come before switches, and those that keep the cluster writable before others; then
// one remedy before several, and of single ones that with the lowest p99. `measure` may be asked
// for the same ones twice.
std::optional<Remedies> fewest_remedies(const Remedies& all,
                                        const std::function<Effect(const Remedies&)>& measure);

}  // namespace drydock::scenarios
