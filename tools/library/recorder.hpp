// Writes the log, the timeline and the events of a run into its record.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "scenarios/src/world_sim/sim_world.hpp"
#include "tools/library/run_record.hpp"

namespace drydock::library {

class Recorder {
 public:
  Recorder(RunRecord& record, scenarios::SimWorld& world);

  // Both calls make the content a part of the fingerprint.
  void log(const std::string& source, std::string text);
  void output(ProcessId writer, std::span<const std::byte> content);

  // Returns the number of a new lane of the timeline.
  std::size_t add_lane(const std::string& kind, const std::string& name);
  // Returns true if the state is a change.
  bool set_state(std::size_t lane, std::string_view state);

  // Records what the last event has done to faults and hosts.
  void after_event(const std::vector<faults::FaultStatus>& statuses);
  // Completes the record. Later calls have no effect on it.
  void finish();

 private:
  void keep(std::span<const sim::EventRecord> events);

  RunRecord& record_;
  scenarios::SimWorld& world_;
  sim::Kernel& kernel_;
  bool finished_ = false;
};

// Describes the first event in which two runs differ. Returns nothing if they are equal.
std::optional<std::string> first_difference(const RunRecord& first, const RunRecord& second);

// "1.250000 s"
std::string seconds_text(Duration time);

}  // namespace drydock::library
