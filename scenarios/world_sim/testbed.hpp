// The simulation as a library: what `drydock explore` is made of, for tests of your own. This is
// the one header to include; docs/guide/library.md has two examples.
//
//   const Campaign campaign = campaign_of({mode_named("classic")});
//   const Outcome outcome = run_trial(campaign.draw(seed).trial);
//
// Everything runs in the calling thread. Wrong input throws InputError.
#pragma once

#include <functional>

#include "reports/expect/metrics.hpp"
#include "reports/liveness/liveness.hpp"
#include "reports/record/trace.hpp"
#include "scenarios/src/explore/campaign.hpp"
#include "scenarios/src/explore/shrink.hpp"
#include "scenarios/src/spec/cluster_options.hpp"

namespace drydock::scenarios {

// The modes of high availability, each a scenario of scenarios/modes that is part of the program.
std::vector<std::string> mode_names();
Experiment mode_named(const std::string& name);
// A scenario that names no further files. `name` is for messages.
Experiment load_scenario(const std::string& name, const std::string& text);
Experiment load_trial(const Trial& trial);

// These read your own cluster, as the commands do: load_cluster({.conf = {"broker.conf"}}). `job`
// can also be "main-job" or a name such as "quarterly/failover". They throw InputError if the
// answer would depend on something that cannot be read or simulated.
Experiment load_cluster(const ClusterOptions& cluster, const std::string& job = "explore");
Experiment load_on_cluster(const ClusterOptions& cluster, const std::string& name,
                           const std::string& text);

Campaign campaign_of(std::vector<Experiment> experiments, CampaignOptions options = {});

// The same past, another future: from the first event at or after `at` on, network, disks and a
// perturbed schedule draw other numbers.
struct Branch {
  Duration at;
  std::uint64_t number = 1;
};

// With every checker. An exception inside the simulator is the verdict `harness`; a failed ENSURE
// ends the process.
Outcome run_trial(const Trial& trial, const std::optional<Branch>& branch = std::nullopt);

// Returns what an exploration keeps of a judged run.
Outcome outcome_of(const reports::RunResult& result, std::vector<std::string> features);

// For `shrink`: runs by `run_trial`, without a limit.
ShrinkMeans shrink_means();

// Tells `event` of each named event and `fault` of each begin and end of a fault, in their order,
// until `event` returns false, the time `until` is over, or the run is. Returns how the brokers
// stand then.
struct Watcher {
  std::function<bool(const reports::TraceEvent&)> event;
  std::function<void(std::int64_t time_ns, const std::string& what)> fault;
  std::optional<Duration> until;
};
struct Standstill {
  std::int64_t time_ns = 0;
  bool over = false;
  reports::ClusterLook cluster;
};
Standstill watch_trial(const Trial& trial, const Watcher& watcher);

}  // namespace drydock::scenarios
