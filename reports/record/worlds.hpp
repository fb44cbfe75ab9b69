// The table of worlds. A world says whose servers run, and on which machines. Other code reads the
// columns of a row, and does not ask which row it has. tools/worlds adds each world's functions.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace drydock::reports {

struct WorldRow {
  std::string_view name;   // The value of --world, and of "world" in a result.
  std::string_view words;  // They describe a run in a report.
  // The servers are RocketMQ's own programs. Otherwise they are Drydock's.
  bool rocketmq = false;
  // The machines are simulated, so a seed repeats a run. Otherwise they are real.
  bool virtual_time = false;
  // The simulator sees the servers' system calls, but not their memory or their computation. A run
  // takes seconds to minutes.
  bool traced = false;
  // A run takes milliseconds, and any setting or behaviour can be varied. So the main job can
  // afford its whole catalogue and a search for fixes.
  bool cheap = false;

  // The rest are defaults.
  std::uint64_t main_job_seeds = 0;  // 0 keeps the seeds of the job.
  // The kinds of message in the main job. If this is empty, --kinds does not apply.
  std::string_view main_job_kinds = {};
  int timelines = 0;             // The cells whose timeline --out records.
  std::int64_t search_runs = 0;  // --runs of `explore`. With 0, the world cannot be explored.
  std::uint64_t why_seeds = 0;
  std::string_view trial_budget = {};  // The CPU time for shrinking, and for traced remedies.
};

// Any change moves a fault against the messages, so `why` needs several seeds. The budget of the
// jars pays for about a hundred short runs of one broker.
inline constexpr std::array kWorlds = {
    WorldRow{.name = "sim",
             .words = "simulated",
             .virtual_time = true,
             .cheap = true,
             .timelines = 24,
             .search_runs = 1'000,
             .why_seeds = 10,
             .trial_budget = "60 s"},
    WorldRow{.name = "sim-rocketmq",
             .words = "RocketMQ's jars on simulated machines",
             .rocketmq = true,
             .virtual_time = true,
             .traced = true,
             .main_job_seeds = 2,
             .main_job_kinds = "all",
             .search_runs = 40,
             .why_seeds = 4,
             .trial_budget = "15 min"},
    WorldRow{.name = "linux", .words = "on Linux"},
    WorldRow{.name = "rocketmq", .words = "on real RocketMQ", .rocketmq = true, .search_runs = 20},
};

inline constexpr const WorldRow& kModelWorld = kWorlds[0];
inline constexpr const WorldRow& kJarWorld = kWorlds[1];
inline constexpr const WorldRow& kLinuxWorld = kWorlds[2];
inline constexpr const WorldRow& kRocketMqWorld = kWorlds[3];

// Throws std::runtime_error if there is no such world.
const WorldRow& world_named(std::string_view name);
// Does the same for the member "world" of a result. The first release has left it empty.
const WorldRow& world_of_result(std::string_view name);

// Return the world that has the same machines, with RocketMQ's servers or with Drydock's.
const WorldRow& with_rocketmq(const WorldRow& world);
const WorldRow& with_own_broker(const WorldRow& world);

}  // namespace drydock::reports
