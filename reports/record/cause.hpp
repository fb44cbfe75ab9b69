// The one table of causes. Losses, diagnoses, the main job and the search of the jars all name
// theirs from it. docs/reference/diagnosis.md describes each for users.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "reports/record/doubt.hpp"

namespace drydock::reports {

struct RunResult;

enum class Cause : std::uint8_t {
  // These are the kinds of loss. They apply if the run shows nothing more specific.
  store_destroyed,
  store_erased,
  not_replicated,
  unflushed,
  in_pool,
  flush_lie,
  log_damaged,
  not_in_queue,

  // The main job has a row for each of these too.
  failed_write,
  queues_truncated,
  slave_memory,
  diverged_slave,
  empty_master,
  empty_slave,
  stalled_slave,
  stray_client,
  recreated_topic,
  unwritten_records,
  not_released,
  deleted_unread,
  state_files,
  failed_start,
  reused_offsets,
  new_queue,
  no_writes,
  torn_record,
  refused_but_stored,
  unknown,

  // These explain only the symptoms of reports/diagnosis.
  bare_fault,  // Nothing more specific than a fault of the drill is known.
  disk_full,
  expiry,
  message_too_large,
  missing_copy,
  cold_start,
  stranded_slave,
  slow_disk,
  broker_busy,
  missing_topic,
  no_permission,
  process_death,
  out_of_memory,
  out_of_files,
  second_master,
  retries,
  stale_offsets,
  slow_start,
  slow_slave,
  forced_detach,
  slave_not_readable,
  volume_wait,
  silent_broker,
  stopped_schedule,
  cold_reads,
  no_electable_replica,
  count_,
};

struct CauseDefinition {
  std::string_view name;
  // Returns true if the run has recorded the facts without which this cause is never named.
  bool (*has_facts)(const RunResult& run) = nullptr;
  // The next four members are for the causes of the main job.
  RiskKind harm = RiskKind::loss;
  std::string_view why = {};         // A sentence.
  std::string_view prevention = {};  // Sentences on what helps, where the adviser offers nothing.
  std::string_view repair = {};      // A sentence on what to do afterwards.
  // Released outputs use these names instead of `name`, unless they are empty.
  std::string_view name_in_diagnosis = {};
  std::string_view name_in_search = {};
};
const CauseDefinition& definition_of(Cause cause);
std::optional<Cause> cause_named(std::string_view name);
std::string_view name_of(Cause cause);
std::string_view diagnosis_name_of(Cause cause);
std::string_view search_name_of(Cause cause);

// Returns `cause` if the run has the facts that it needs, and otherwise Cause::unknown.
Cause supported(Cause cause, const RunResult& run);

// When the harm reaches the cluster's users. The worst comes first.
enum class Onset : std::uint8_t { now, next_restart, next_switchover };
std::string_view name_of(Onset onset);

struct HarmSighting {
  Onset onset = Onset::now;
  std::int64_t amount = 0;  // Counts messages, or else brokers.
  std::uint64_t seed = 0;
};
// The worst sighting of each cause.
using HarmCauses = std::map<Cause, HarmSighting>;
void add_sighting(HarmCauses& causes, Cause cause, HarmSighting seen);

}  // namespace drydock::reports
