// The causes of harm. The main job has one row for each, and explorations use the same ones.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "reports/record/doubt.hpp"

namespace drydock::reports {

enum class HarmCause : std::uint8_t {
  // These are the values of LossKind. They apply if the run shows nothing more specific.
  store_destroyed,
  store_erased,
  not_replicated,
  unflushed,
  in_pool,
  flush_lie,
  log_damaged,
  not_in_queue,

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
  deleted_unread,
  state_files,
  failed_start,
  reused_offsets,
  new_queue,
  no_writes,
  torn_record,
  refused_but_stored,
  count_,
};

struct HarmCauseDef {
  std::string_view name;
  RiskKind harm;
  std::string_view why;              // A sentence.
  std::string_view prevention = {};  // Sentences on what helps, where the adviser offers nothing.
  std::string_view repair = {};      // A sentence on what to do afterwards.
};
const HarmCauseDef& definition_of(HarmCause cause);
std::optional<HarmCause> harm_cause_named(std::string_view name);

// When the harm reaches the cluster's users. The worst comes first.
enum class Onset : std::uint8_t { now, next_restart, next_switchover };
std::string_view name_of(Onset onset);

struct HarmSighting {
  Onset onset = Onset::now;
  std::int64_t amount = 0;  // Counts messages, or else brokers.
  std::uint64_t seed = 0;
};
// The worst sighting of each cause.
using HarmCauses = std::map<HarmCause, HarmSighting>;
void add_sighting(HarmCauses& causes, HarmCause cause, HarmSighting seen);

}  // namespace drydock::reports
