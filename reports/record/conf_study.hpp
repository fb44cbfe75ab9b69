// What the main job, `drydock run --conf FILE`, knows beyond the runs that decide its verdict.
#pragma once

#include <string>
#include <vector>

#include "reports/record/cause.hpp"
#include "reports/record/drill_result.hpp"
#include "reports/record/hazard.hpp"

namespace drydock::reports {

enum class FaultTier : std::uint8_t {
  basic,    // One of the three faults that decide the verdict by default.
  single,   // Another single fault.
  window,   // A known way to lose messages. Its outage means nothing.
  crossed,  // A fault, a role and a state. Its outage matters only if it never ends.
};

// One entry of the catalogue, bound to one broker group.
struct StudiedFault {
  std::string cell;  // Its value on the axis "fault".
  std::string name;  // Its name for --faults.
  FaultTier tier = FaultTier::basic;
  int needs = 1;               // The number of things that must go wrong.
  std::string label = {};      // Its row in the summary: "Master loses power".
  std::string condition = {};  // The words that follow "if": "the power fails".
  // A sentence on why the settings allow a loss. It is empty if they guarantee that there is none.
  std::string gap = {};
  std::string defect = {};  // A sentence on how RocketMQ can lose messages here in spite of that.
  std::string precaution = {};  // Completes "avoid it by ...", if an operator's care is enough.
  // A sentence on why writes cannot resume. It is empty if nothing in the settings prevents that.
  std::string obstacle = {};
  std::string group = {};     // The group whose master it hits; empty if the cluster has one group.
  std::string mode = {};      // The group's HA mode, or "single" for one broker without failover.
  std::string gap_name = {};  // The catalogue's name for `gap`, such as "power-gap".
  bool seen_on_rocketmq = false;
  bool variant = false;   // If true, it is another form of a fault that every cluster has.
  std::string when = {};  // It is `condition` without the name of the group.
  Cause gap_cause = Cause::unflushed;  // What `gap` allows.
  int tries = 0;  // Until it shows its harm, the entry gets up to this many more seeds.
  Hazard hazard = {};
};

// A cause of harm in runs with generated faults.
struct FoundCause {
  Cause cause = Cause::count_;
  std::int64_t runs = 0;
  // The main job's entry that shows it. It is empty if the cause is new, or if it needs only one
  // fault here and several there.
  std::string known_from = {};
  // The rest describes a saved example.
  std::vector<std::string> faults = {};  // The kinds of the faults that are left after shrinking.
  std::int64_t lost = 0;
  std::vector<std::string> loss_kinds = {};
  std::string replay = {};

  bool is_new() const { return known_from.empty(); }
};

struct JarCheck;

struct ConfStudy {
  std::string cluster;               // "1 master, 1 slave, SYNC_FLUSH, ASYNC_MASTER"
  std::string assumed;               // The assumed parameters that drive the answer.
  std::vector<StudiedFault> faults;  // Those of DrillResult::cells and of `ungated`.
  // The cells that were run for information. They do not affect the exit status.
  std::vector<CellResult> ungated = {};
  std::vector<std::string> selected = {};  // The names that were asked for, applicable or not.
  std::string untried = {};                // A sentence, if the ungated faults could not be run.
  std::string replay = {};                 // The command, without --faults.
  std::int64_t searched_runs = 0;
  std::vector<FoundCause> found = {};
  std::vector<std::string> message_kinds = {};     // Those of the gated and the ungated faults.
  std::shared_ptr<const JarCheck> jar_check = {};  // Set with --confirm.
  bool assumes_release = false;                    // If true, the user has named no release.
  std::string assumed_disk = {};  // The name of the disk's profile, unless the user has chosen it.
  std::string command = {};       // It repeats the whole job, with its faults and seeds.

  const StudiedFault& fault_of(const CellResult& cell) const {
    return *std::ranges::find(faults, cell.id.at("fault"), &StudiedFault::cell);
  }
};

}  // namespace drydock::reports
