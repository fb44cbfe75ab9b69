// What a run looked like over time. Times are nanoseconds since the start of the run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace drydock::reports {

struct StateChange {
  std::int64_t at_ns = 0;
  std::string state;  // It lasts until the next change.
};

// The states of one part of the cluster.
struct TimelineLane {
  // "host", "broker", "process", "sync-state-set", "reservation", "routes" (of a name server) or
  // "destination" (of a producer's sends).
  std::string kind;
  std::string name;
  std::vector<StateChange> changes = {};
};

// One value for each step of the timeline. A step without a value has -1.
struct TimelineSeries {
  // "sends", "keys" or "waiting" (counts), "latency" (us), "dirty" (KiB), "queue" (thousandths), or
  // "lag" or "unflushed" (bytes).
  std::string kind;
  std::string name;
  std::vector<std::int64_t> values = {};
};

// A line that one of the user's programs has printed.
struct TimelineLine {
  std::int64_t at_ns = 0;
  std::string program;
  std::string text;
};

struct RunTimeline {
  std::int64_t step_ns = 0;
  std::int64_t load_ns = 0;  // The first send, or 0 if there was none.
  std::int64_t end_ns = 0;   // The load is over, and the stores are read back from here on.
  std::vector<TimelineLane> lanes;
  std::vector<TimelineSeries> series;
  std::vector<TimelineLine> output = {};
  std::int64_t omitted_lines = 0;
};

}  // namespace drydock::reports
