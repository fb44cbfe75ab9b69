// The changes that the adviser can propose, and the problems that they are for.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "reports/loss/kinds.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

struct Remedy {
  enum class Of : std::uint8_t {
    broker_conf,  // A key for every broker.
    controllers,  // A key for every controller.
    producers,    // A member of every producer. The value is JSON, as for the next two.
    jvms,         // A member of each broker's "jvm".
    hosts,        // A path in each broker's host.
    behaviour,    // A switch, which needs a change in RocketMQ's code.
    slaves,       // The value is the number of slaves that every master has at least.
    name_server,  // One more name server, on a host of its own.
    own_hosts,    // No two processes share a machine.
    pod_volume,   // The value is as for --pod-volume.
    release,
    operator_step,  // The key is a kind of fault, which follows the first one on the same target.
    default_mode,   // The cluster leaves its HA mode, and is set up again without it.
  };
  Of of = Of::broker_conf;
  std::string key = {};
  std::string value = {};
  std::string cost = {};      // A drawback that a drill may not show, as a sentence.
  std::string words = {};     // Its name for the user, if that does not follow from the key.
  bool stops_writes = false;  // Its `cost` is an outage, which no entry of the catalogue reaches.
  std::string action = {};    // A clause that tells the user what to do, instead of a key's value.

  friend bool operator==(const Remedy&, const Remedy&) = default;
};
// These are tried together.
using Remedies = std::vector<Remedy>;

inline Remedy setting(std::string key, std::string value, std::string cost = "") {
  return {Remedy::Of::broker_conf, std::move(key), std::move(value), std::move(cost)};
}

// What went wrong in one cell, whose drill has brokers.
struct Problem {
  const Drill& drill;
  const Cell& cell;
  reports::LossKinds losses = {};
  bool stays_down = false;                             // Writes never resumed.
  std::optional<reports::Cause> cause = std::nullopt;  // The cause of another symptom.
  bool deletes_unread = false;  // A nearly full disk made a broker delete unread messages.

  bool has(reports::Cause kind) const { return losses.contains(kind); }
  // Returns true if another copy on another broker would have saved a lost message.
  bool lacks_copy() const {
    return has(reports::Cause::not_replicated) || has(reports::Cause::store_destroyed);
  }
  // Returns true if the configuration of any group's master satisfies `test`.
  bool any_master(const auto& test) const {
    for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
      if (test(master_of(drill, cell, group))) return true;
    }
    return false;
  }
  // Returns `remedies` with the slaves that some group lacks to have `count` of them.
  Remedies with_slaves(Remedies remedies, std::int64_t count) const {
    bool lacks = false;
    for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group)
      lacks = lacks || slaves_of(drill, group) < count;
    if (lacks) remedies.push_back({Remedy::Of::slaves, "", std::to_string(count)});
    return remedies;
  }
};

}  // namespace drydock::scenarios
