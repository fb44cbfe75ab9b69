// Mistakes that are planted on purpose, to show that a checker finds them.
//
// A checker that has never failed proves nothing. Each of these is a mistake that somebody could
// make in this engine; a test plants it, runs a drill, and demands that the drill fails. None is
// ever there unless a scenario asks for it by name (`behaviour.bugs`), and the report says so.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>

namespace drydock {

// What each one does: `describe`.
enum class SeededBug : std::uint16_t {
  ack_before_flush,
  ack_before_copy,
  ack_before_append,
  recovery_keeps_torn_record,
  dispatch_skips_tail,
  promotion_keeps_half_message,
  recovery_starts_at_newest_file,
  recovery_appends_behind_hole,
  load_refuses_unfinished_file,
  replica_checkpoint_stays,
  copy_wait_counts_wakeups,
  slave_pulls_no_offsets,
  disk_stays_full,
  index_chain_loops,
  load_refuses_short_queue,
  pull_answers_backwards,
  flush_covers_late_appends,
  flush_failure_answered_ok,
  dispatch_before_flush,
  copy_wait_ends_at_record_start,
  copy_timeout_told_as_refusal,
  recovery_keeps_units_behind_log,
  crash_taken_for_orderly_stop,
  queue_offsets_start_again,
  slave_connects_once,
  pull_skips_message,
  full_frame_loses_last_byte,
  back_off_never_ends,
  contended_put_loses_properties,
  append_repeated_at_roll,
  pulls_stay_closed_after_crash,
  lazy_flush_syncs_nothing,
  rebalance_drops_remainder,
  rebalance_ignores_offset,
  slave_trusts_lengths,
  retention_ignores_age,
  // The negative controls of fencing.
  no_fence,
  lease_alone,
  plain_preempt,
  no_first_purge,
  no_second_purge,
  no_processing_bit,
  bit_in_lease_only,
  no_holder_check,
  no_confirming_report,
  mount_before_purge,
  registrants_may_write,
  shadow_may_not_read,
  trusts_listed_key,
  yields_without_offer,
  offers_while_cut_off,
  yields_at_first_miss,
  lease_ignores_data_path,
  // The bugs of Controller mode.
  controller_elects_outside_set,
  controller_never_scans,
  controller_keeps_failed_master,
  shrink_without_controller,
  expand_before_catching_up,
  all_ack_needs_one_slave,
  confirm_ignores_slaves,
  slave_skips_truncation,
  promotion_keeps_epoch,
  deposed_master_stays,
  // The bugs of DLedger mode.
  raft_votes_for_stale_log,
  raft_compares_index_only,
  raft_sends_before_stored,
  leader_acks_alone,
  deposed_leader_acks,
  leader_serves_at_once,
  uncommitted_entries_visible,
  follower_never_starts_over,
  deposed_leader_stays_master,
  // The bugs of the Kubernetes model.
  detach_keeps_access,
  attach_never_retried,
  kubelet_keeps_dead_mount,
  orphan_stays_in_use,
  // The bugs of the model of a shared file system.
  expiry_keeps_access,
  restart_forgets_lock,
  lease_never_expires,
  lost_lock_ignored,
  // The bug of tiered storage.
  tiered_reads_other_queue,
  count_,
};

// Returns true for the bugs that only brokers in Controller mode and their controllers can have.
constexpr bool is_of_controller_mode(SeededBug bug) {
  return bug >= SeededBug::controller_elects_outside_set && bug <= SeededBug::deposed_master_stays;
}

// Returns true for the bugs that only brokers in DLedger mode can have.
constexpr bool is_of_dledger_mode(SeededBug bug) {
  return bug >= SeededBug::raft_votes_for_stale_log &&
         bug <= SeededBug::deposed_leader_stays_master;
}

// Returns true for the bugs that only brokers in Kubernetes pods can have.
constexpr bool is_of_kubernetes(SeededBug bug) {
  return bug >= SeededBug::detach_keeps_access && bug <= SeededBug::orphan_stays_in_use;
}

// Returns true for the bugs that only a broker on a shared file system can have.
constexpr bool is_of_shared_fs(SeededBug bug) {
  return bug >= SeededBug::expiry_keeps_access && bug <= SeededBug::lost_lock_ignored;
}

// Whether it is a mistake of prober or node agent, which only fenced brokers have.
constexpr bool is_of_fencing(SeededBug bug) {
  return bug >= SeededBug::no_fence && bug <= SeededBug::lease_ignores_data_path;
}

// Returns true for the bugs that only consumers with a `group` can have.
constexpr bool is_of_rebalancing(SeededBug bug) {
  return bug == SeededBug::rebalance_drops_remainder || bug == SeededBug::rebalance_ignores_offset;
}

struct SeededBugText {
  std::string_view name;
  std::string_view mistake;
  std::string_view incident;  // The public report that it imitates; empty if there is none.
};
const SeededBugText& describe(SeededBug bug);
std::string_view name_of(SeededBug bug);
std::optional<SeededBug> seeded_bug_named(std::string_view name);

class SeededBugs {
 public:
  void plant(SeededBug bug) { planted_.set(static_cast<std::size_t>(bug)); }
  bool has(SeededBug bug) const { return planted_.test(static_cast<std::size_t>(bug)); }

 private:
  std::bitset<static_cast<std::size_t>(SeededBug::count_)> planted_;
};

}  // namespace drydock
