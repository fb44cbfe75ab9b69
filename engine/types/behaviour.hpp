// Switches between what RocketMQ does and what would be safe.
//
// Each hazardous default or quirk of RocketMQ that the engine models has a switch named
// `area.what-it-does`. `faithful` is what RocketMQ 5.3.3 does, `hardened` is the repaired variant.
// A preset sets all of them and names a release; single switches can be set on top.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "engine/types/release_rules.hpp"

namespace drydock {

// What each one does, and which test shows both of its sides: `describe`.
enum class BehaviourSwitch : std::uint16_t {
  flush_error_advances_position,
  queue_write_error_advances_position,
  queue_keeps_unit_of_zeros,
  queue_dropped_on_full_disk,  // Withdrawn; see `is_withdrawn`.
  queue_counts_filler,
  queue_gap_shifts_numbers,
  abort_not_synced,
  files_names_not_synced,
  recovery_skips_record_at_queue_end,
  recovery_counts_tail_as_flushed,
  recovery_trusts_clean_pages,
  recovery_leaves_old_records,
  checkpoint_ahead_of_queues,
  index_forgets_unfinished_file,
  config_rewritten_in_place,
  offsets_may_exceed_queue,
  internal_writes_not_awaited,
  registration_waits_for_files,
  topic_numbers_start_again,
  ha_sync_waits_for_nobody,
  ha_slave_acks_before_flush,
  ha_report_beyond_end_counts,
  ha_ships_nothing_deleted,
  ha_ships_unflushed,
  ha_empty_slave_skips_files,
  jvm_safepoint_coupling,
  jvm_crashes_on_mapped_error,
  ha_compares_lengths,
  route_last_master_wins,
  offsets_master_ignores_slaves,
  raft_acks_before_sync,
  raft_commits_earlier_terms,
  epoch_file_not_synced,
  epoch_history_has_gaps,
  controller_master_resumes_epoch,
  controller_proposal_never_ends,
  ha_follows_deposed_master,
  dledger_accepts_torn_entry,
  dledger_recovery_damages_queues,
  dledger_timeout_is_error,
  topic_slave_fails_on_attributes,
  count_,
};

enum class BehaviourValue : std::uint8_t { faithful, hardened };

// A switch in words.
struct BehaviourText {
  std::string_view name;      // "flush.error-advances-position" and so on.
  std::string_view faithful;  // What RocketMQ 5.3.3 does.
  std::string_view hardened;  // The repaired variant.
  // Tests that show both sides, with commas between: "Suite.Name" of GoogleTest, or the path of a
  // scenario.
  std::string_view shown_by;
  std::string_view source;  // The RocketMQ classes that behave so, and public issues about it.
};
const BehaviourText& describe(BehaviourSwitch which);
std::string_view name_of(BehaviourSwitch which);
std::optional<BehaviourSwitch> behaviour_switch_named(std::string_view name);

// Returns true for a switch that described a defect which RocketMQ does not have. Such a switch is
// still accepted, but has no effect. Its `faithful` text says what RocketMQ really does.
constexpr bool is_withdrawn(BehaviourSwitch which) {
  return which == BehaviourSwitch::queue_dropped_on_full_disk;
}

class Behaviour {
 public:
  // The preset "rocketmq-5.3.3": everything faithful.
  Behaviour() = default;

  explicit Behaviour(RocketMqRelease release) : release_(release) {}

  // Returns the preset "rocketmq-VERSION", "hardened-VERSION" or "hardened", which is based on the
  // default release. Returns none for any other name.
  static std::optional<Behaviour> preset(std::string_view name);
  static std::span<const std::string_view> preset_names();
  // Returns the name of the preset that has the switches of `preset` and is based on `release`.
  static std::string preset_on(std::string_view preset, RocketMqRelease release);

  void set(BehaviourSwitch which, BehaviourValue value) {
    hardened_.set(static_cast<std::size_t>(which), value == BehaviourValue::hardened);
  }
  bool hardened(BehaviourSwitch which) const {
    return hardened_.test(static_cast<std::size_t>(which));
  }
  bool faithful(BehaviourSwitch which) const { return !hardened(which); }
  // A faithful switch does what this release does. A hardened switch takes precedence over it.
  RocketMqRelease release() const { return release_; }
  bool has(ReleaseRule rule) const { return has_rule(release_, rule); }

  // With legacy timing, the engine waits, retries and saves exactly as in Drydock 0.1, even where
  // RocketMQ differs. It exists so that a stored drydock-repro-2 file replays as it was recorded.
  // For the same reason, this resets the switches from ha.compares-lengths on to faithful.
  void use_legacy_timing() {
    legacy_timing_ = true;
    for (auto i = static_cast<std::size_t>(BehaviourSwitch::ha_compares_lengths);
         i < hardened_.size(); ++i) {
      hardened_.reset(i);
    }
  }
  bool legacy_timing() const { return legacy_timing_; }

 private:
  std::bitset<static_cast<std::size_t>(BehaviourSwitch::count_)> hardened_;
  RocketMqRelease release_ = kDefaultRelease;
  bool legacy_timing_ = false;
};

}  // namespace drydock
