// What an invocation has shown: the runs of all cells, and what was expected of them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "reports/record/group_plan.hpp"
#include "reports/record/known_defect.hpp"
#include "reports/record/notes.hpp"
#include "reports/record/released_lists.hpp"
#include "reports/record/run_list.hpp"
#include "reports/record/run_result.hpp"
#include "reports/record/trials.hpp"
#include "reports/record/worlds.hpp"

namespace drydock::reports {

// A quantity that expectations refer to. Each has a row in reports/expect/metrics.cpp.
enum class Metric : std::uint8_t {
  acked_loss,
  unknown_stored,
  unknown_absent,
  failed_stored,
  expired,
  duplicates,
  corruption,
  torn_records,
  phantoms,
  index_missed,
  index_endless,
  order_violations,
  delivered,
  delivered_again,
  delivered_gone,
  delivery_skipped,
  undelivered,
  delivered_out_of_order,
  flushed_loss,
  stored_twice,
  replicas_unequal,
  delivery_rewind,
  recovery_needless_bytes,
  effects_done,
  effects_missing,
  effects_twice,
  stale_reads,
  foreign_writes,
  properties_broken,
  rto,  // The longer of the next two.
  rto_fault,
  rto_client,
  rto_steady,
  send_acked,  // These five of the sends after the faults had been armed.
  send_busy,
  send_page_cache_busy,
  send_p50,
  send_p99,
  send_longest,
  pull_missed,  // Of one broker, in all of its lives; the next one, too.
  registration_gap,
  recovery_steady,
  delivery_first,    // Of one consumer.
  disk_reads_per_s,  // These six are of one host's disk, during `hold`.
  disk_read_bytes_per_s,
  disk_read_await,
  disk_queue_hundredths,
  disk_busy_percent,
  disk_hit_percent,
  wait_longest,  // These three at the place that goes with them: "wait.journal.longest".
  wait_total,
  wait_count,
  takeovers,  // These are of fenced brokers.
  interrupted_recoveries,
  dual_writers,
  unfenced_takeovers,
  blind_renewals,
  ghost_acks,
  loss_beyond_ghost_acks,
  needless_handovers,
  masterless,
  unreserved,
  two_masters,
  rto_service,
  rto_service_error,
  group_acked_loss,
  group_outage,
  deleted_with_topic,
  stage,
  retry_failures,
  retry_sent_back,
  retry_redelivered,
  retry_succeeded,
  retry_waiting,
  retry_dead_letters,
  retry_lost,
  delayed_waiting,
  delayed_stranded,
  delayed_early,
  delayed_lateness,
  transaction_checks,
  transaction_rolled_back,
  transaction_leaked,
  transaction_waiting,
  transaction_stranded,
  transaction_lateness,
  pop_processed,
  pop_returned,
  pop_repeated,
  pop_waiting,
  pop_early,
  pop_lost,
  pop_lateness,
  excused_loss,
  expired_unread,
  send_failed,
  status,
  disk_used,
  process_deaths,
  failed_starts,
  route_changes,
  route_removals,
  route_unwritable,
  elections,
  failover,
  set_exclusions,
  set_single_copy,
  shared_epochs,
  refused_peers,
  switch_latency,
  send_error_peak,
  delivery_recovery,
  layer_commit_log,
  layer_consume_queue,
  layer_index,
  layer_routes,
  pod_evictions,
  pod_probe_kills,
  pod_grace_kills,
  pod_back_offs,
  pod_failed_mounts,
  pod_forced_detaches,
  delivery_backlog_rate,
  latent_loss,
  check_missing,
  check_unexpected,
  check_repeated,
  check_out_of_order,
  check_stalls,
  check_redeliveries,
  check_longest_pause,
  check_assertions,
  count_,
};
// Drydock 0.1.0 measured the metrics up to this one. New metrics are added at the end.
inline constexpr Metric kLastMetricOfFirstRelease = Metric::rto_service_error;

enum class Comparison : std::uint8_t { equal, less_equal, less, greater_equal, greater };
std::string_view name_of(Comparison comparison);

enum class Over : std::uint8_t {
  every_run,  // Of each run by itself.
  total,      // Of the sum over a cell's runs. Counts only.
  p50,        // Of a quantile over a cell's runs, by nearest rank: the median,
  p90,        // the 90th
  p99,        // or the 99th percentile. A time that never came is longer than any other.
};
// "every_run", "total", "p50", "p90", "p99".
std::string_view name_of(Over over);
// 50, 90 or 99; none for what is no quantile.
std::optional<std::int64_t> percent_of(Over over);

// What is asked of every run, besides its expectations.
enum class Demands : std::uint8_t {
  all,                  // No damage; writes resume; every fault takes effect.
  safety_and_progress,  // A fault may find nothing to break, as generated ones do.
  safety,               // Nor need writes resume.
};

using CellId = std::map<std::string, std::string>;  // Sorted `key=value`; design, section 0.
std::string text_of(const CellId& cell);

struct Expectation {
  CellId cells;  // Holds in every cell that has these values.
  Over over = Over::every_run;
  Metric metric = Metric::count_;
  Comparison comparison = Comparison::equal;
  std::optional<std::int64_t> bound = 0;  // None: never; of an outage, with `equal`.
  WaitPlace place = WaitPlace::none;      // Of the metrics of waits.
  // Of waits, and of sends: whose; empty: of all that have a disk, or of all producers. Of disks:
  // which host's.
  std::string process = {};
  // With fewer runs that gave an answer it is not evaluated. Of what speaks of several runs.
  std::int64_t seeds_at_least = 1;
  // The number of seeds that the drill declares. With fewer runs than that, a lower bound over
  // several runs that is not met is left open, because the remaining seeds could still meet it.
  std::int64_t seeds_of_drill = 1;
  // For Metric::stage, the name of a Stage or of a DetailedStage. For Metric::status, the status.
  std::string stage = {};
  // If set, it comes from "allow": it has the form `metric >= 0`, and is not reported as a check.
  bool allowance = false;
  std::int32_t item = -1;  // Its index in the scenario's "expectations"; -1 if it is not there.

  friend bool operator==(const Expectation&, const Expectation&) = default;
};

// An expectation in one cell, with its answer.
struct ExpectationResult {
  Expectation expectation;
  bool holds = false;
  std::int64_t runs_for = 0;      // Runs in which it holds by itself.
  std::int64_t runs = 0;          // That gave an answer.
  bool needs_more_seeds = false;  // See Expectation::seeds_of_drill.
  // Set if the expectation was not checked because the world lacks this probe.
  std::optional<Probe> missing_probe = std::nullopt;

  std::int64_t examined = 0;               // The sum of Examined::count over all runs.
  std::int64_t unexamined = 0;             // The sum of Examined::rest.
  std::optional<std::int64_t> figure = 0;  // The sum or the percentile, unless it is `every_run`.
  std::string doubt = {};  // If it is not empty, it says why the runs leave the answer open.

  // Otherwise it neither holds nor is broken.
  bool evaluated() const {
    return runs >= expectation.seeds_at_least && !needs_more_seeds && doubt.empty();
  }
};
// "needs 10 runs that give an answer, and 1 did". Of one that was not evaluated.
std::string why_open(const ExpectationResult& result);

struct CellResult {
  CellId id;
  // What of the cell differs from the user's own configuration; empty in a cell as the file has it.
  std::map<std::string, std::string> changes;
  RunList runs;  // By seed.
  std::vector<ExpectationResult> expectations;
  Verdict verdict = Verdict::inconclusive;
  // judge_cell sets the rest together with `expectations` and `verdict`.
  std::vector<Doubt> doubts = {};
  std::vector<RiskNote> risks = {};
  std::vector<Account> accounts = {};           // The sums over the runs.
  std::map<Metric, std::int64_t> allowed = {};  // The damage that occurred under an "allow".
};

// What a run of RocketMQ's jars depends on besides its scenario.
struct JarFacts {
  std::string version;     // Empty if each cell has the release that the scenario names.
  bool own_build = false;  // True if the jars came from --rocketmq-home.
  std::vector<std::pair<std::string, std::string>> new_keys;  // Drydock does not know these.
  // For each broker, the values of its file as they are written.
  std::map<std::string, std::map<std::string, std::string>> written;
  // The release with which a search has compared this run of an own build, or an empty string.
  std::string compared_with = {};
};

// What the reports need to know of the drill itself.
struct DrillFacts : ReleasedNoteLists {
  std::string version;  // Of drydock.
  std::string id;
  std::string title;
  std::string scenario_file;
  std::string scenario_digest;  // Of the effective scenario: equal digests, equal experiments.
  std::string configuration_file;
  std::string behaviour;  // The preset, and the switches that differ from it.
  std::string rocketmq;   // The version of RocketMQ. If cells differ, all versions, with commas.
  std::string replay;     // The command of this invocation without its seeds.
  std::map<std::string, std::string> configuration;  // The keys of it that decide durability.
  NoteBook notes = {};
  std::string world = std::string(kModelWorld.name);
  bool deterministic = true;  // If false, a seed does not repeat a run.
  bool hardened = false;      // True if every cell has the preset `hardened`, which is no release.
  std::string commit = {};    // The commit of drydock.
  // The worst comes first. The serious ones also have a note.
  std::vector<KnownDefect> defects = {};
  std::optional<Upgrade> upgrade = std::nullopt;
  std::vector<std::string> message_kinds =
      {};  // Those of the load, such as "ordinary" or "delayed".
  std::optional<JarFacts> jars = std::nullopt;  // Set with --world sim-rocketmq.
  std::vector<ReleaseChange> release_changes = {};
  GroupPlans group_plans = {};
  bool has_checks = false;          // The drill checks the facts of the user's own programs.
  bool has_own_load = true;         // If it is false, only those programs send.
  bool is_application_job = false;  // --faults selects its cells.
  bool has_sends = true;            // It is false for programs without a broker.

  const WorldRow& world_row() const { return world_named(world); }
  // Adds a note about Drydock's own broker, unless RocketMQ's servers run in its place.
  void note_about_model(NoteKind kind, std::string text, std::string file = {}) {
    if (world_row().rocketmq) return;
    notes.add({kind, std::move(text), std::move(file), {}, /*about_model=*/true});
  }
};

struct Advice;
struct ConfStudy;

struct DrillResult {
  DrillFacts facts;
  std::vector<CellResult> cells;
  std::shared_ptr<const ConfStudy> study = {};  // Null unless this is the result of the main job.
  // For the name of a symptom, or for kLossName, what repetitions of its worst run have shown.
  std::map<std::string, Trials> trials = {};
  std::optional<MatchingDefect> matching_defect = std::nullopt;
  std::shared_ptr<const Advice> advice = {};  // Null if no change against a loss was searched for.
  bool interrupted = false;
  std::vector<Doubt> doubts = {};  // Those that arose outside the cells.
};

}  // namespace drydock::reports
