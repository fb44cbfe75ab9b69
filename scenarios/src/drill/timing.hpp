// A timing profile: how long it takes to start and to stop RocketMQ's processes. The file format is
// described in docs/reference/timing.md.
#pragma once

#include <string>
#include <vector>

#include "engine/types/time.hpp"

namespace drydock::scenarios {

// Measured times, in ascending order. A run draws a quantile and interpolates between its two
// neighbours, so one sample is a constant and two are a uniform range. No sample means no time.
using TimeSamples = std::vector<Duration>;

struct TimingProfile {
  std::string source;  // Where the times come from, in one line for reports.
  // From the launch until the process accepts connections, with an almost empty store and without
  // heap pre-touch.
  TimeSamples broker_start;
  TimeSamples name_server_start;
  TimeSamples broker_stop;  // From SIGTERM until the process has exited.
  TimeSamples first_send;   // How long a newly elected master takes for its first send.
  // How fast a JVM with -XX:+AlwaysPreTouch touches its heap. If it is 0, that takes no time.
  std::int64_t pre_touch_bytes_per_second = 0;
  // How fast a full file system check covers the used space of a shared disk. If it is 0, a check
  // only replays the journal.
  std::int64_t full_check_bytes_per_second = 0;
  TimeSamples host_boot;       // From power-on until the host starts its programs.
  TimeSamples operator_delay;  // From a failure until an operator acts.
  // The percentage of seeds in which the first registration of a restarted broker is lost.
  std::int64_t first_registration_lost_percent = 0;
  // If set, the cluster has just been started, so its timers have their initial delays.
  bool fresh_timers = false;
  // Selects the timing of Drydock 0.1. The times above are then empty.
  bool legacy = false;
};

// Returns the time that this seed draws. Different names draw independently.
Duration draw_time(const TimeSamples& samples, std::uint64_t seed, const std::string& name);
// Returns the largest sample, or zero.
Duration longest(const TimeSamples& samples);
// Returns how long it takes to touch a heap of that size.
Duration pre_touch_time(const TimingProfile& profile, std::int64_t heap_bytes);
// Returns "4 s to 6.5 s", or "4 s" for a constant.
std::string range_text(const TimeSamples& samples);

// Returns the content of a profile file. Members without a value are left out, and so keep their
// defaults when the file is read.
std::string text_of(const TimingProfile& profile);

}  // namespace drydock::scenarios
