// The table of metrics. The loader, the verdicts, result.json, `drydock list metrics` and
// docs/reference/metrics.md are derived from it.
//
// To add a metric, add an enumerator to Metric (reports/record/drill_result.hpp) and a row to
// metrics.cpp. Then run tools/write_reference.py.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/expect/sources.hpp"
#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// The value of a metric in one run. A time that never came has no value.
using MetricValue = std::optional<std::int64_t>;

struct MetricDef {
  // Times are in nanoseconds and cannot be summed over runs. All other units can.
  enum class Unit : std::uint8_t { count, bytes, per_second, percent, time, time_or_never };
  // What an expectation can name with "of".
  enum class Owner : std::uint8_t {
    none,
    sender,            // A producer or writer; by default all of them.
    sender_or_broker,  // A producer, writer or broker; by default all producers and writers.
    waiter,            // A program with a disk; by default all. The name includes a wait site.
    broker,
    consumer,
    group,      // A broker group; by default the worst one.
    disk_host,  // A host with its own disk.
  };
  // What a drill or a run must have for the metric to exist. The flags can be combined.
  enum Need : std::uint16_t {
    kStore = 1 << 0,   // The final store was read back.
    kFault = 1 << 1,   // The cell has a fault.
    kOutage = 1 << 2,  // The cell has a fault, and it took effect in the run.
    kFencing = 1 << 3,
    kInventory = 1 << 4,  // A consumer has an inventory.
    kNameServer = 1 << 5,
    kExpectation = 1 << 6,  // An expectation names it; otherwise the run skips the measurement.
    kControllers = 1 << 7,
    kElections = 1 << 8,  // Controller mode or DLedger mode.
    kKubernetes = 1 << 9,
  };

  Metric metric;
  const MetricSource& source;  // A row without one does not compile.
  std::string_view name;
  std::string_view description;
  MetricValue (*value)(const RunResult&, const Expectation&);
  Unit unit = Unit::count;
  Owner owner = Owner::none;
  unsigned needs = 0;
  std::optional<Probe> probe = std::nullopt;
  Verdict if_false = Verdict::safety;  // The verdict if an expectation about it is false.
  // Exploration adds a condition on it to every plan, whether or not the plan feeds it. A saved
  // plan has lower `demands`, and those waive the evidence for such a condition.
  bool generated = false;

  bool has(Need need) const { return (needs & need) != 0; }
  bool needs_fault() const { return has(kFault) || has(kOutage); }
  bool needs_owner() const {
    return owner == Owner::broker || owner == Owner::consumer || owner == Owner::disk_host;
  }
};

// The metrics under one heading of the reference page.
struct MetricFamily {
  std::string_view title;
  std::span<const MetricDef> metrics;
};

std::span<const MetricFamily> metric_families();
// `metric` must not be Metric::count_.
const MetricDef& definition_of(Metric metric);
// Returns what "of" can name, such as "producer or writer", or an empty string.
std::string_view text_of(MetricDef::Owner owner);

std::string_view name_of(Metric metric);
// Returns what can follow "stage.": the names of the ten stages, then of the detailed ones.
std::vector<std::string_view> stage_names();
// Returns the metric with its wait site and owner: "wait.journal.longest of broker-a".
std::string quantity_of(const Expectation& expectation);
// Returns a text such as "acked_loss = 0 in every run".
std::string text_of(const Expectation& expectation);

// Returns the probe that the expectation needs and that the run's world does not have, if any.
std::optional<Probe> missing_probe(const Expectation& expectation, const RunResult& run);
// A metric's value in one run, together with what was examined for it.
struct Reading {
  MetricValue value;
  Examined examined;
};
Reading read_metric(const Expectation& expectation, const RunResult& run);
// Returns why the expectation's metric has no value in the run, or an empty string.
std::string_view why_unmeasured(const Expectation& expectation, const RunResult& run);
// Returns the metrics that the run has measured and that need no owner, wait site, stage,
// inventory or expectation.
std::map<Metric, MetricValue> cluster_metrics(const RunResult& run);
// Returns the properties that must always hold and that were false in the run.
std::vector<RunProperty> broken_properties(const RunResult& run);

// Returns the metrics that fail a run if they are not 0, unless the drill allows them.
std::span<const Metric> damage_metrics();

// Returns true if the metric can describe the user's programs without Drydock's own load. The
// network shows neither a send that found no route or connection, nor what a client keeps to
// itself.
constexpr bool applies_to_programs(Metric metric, bool has_sends) {
  using enum Metric;
  constexpr std::array kUnseen = {send_failed, status,        send_error_peak,  unknown_absent,
                                  phantoms,    route_changes, route_unwritable, retry_failures};
  constexpr std::array kOfTakeovers = {
      stale_reads,        foreign_writes, takeovers,          interrupted_recoveries,
      dual_writers,       blind_renewals, unfenced_takeovers, masterless,
      needless_handovers, unreserved,     two_masters,        rto_service};
  return metric >= check_missing || metric == corruption ||
         std::ranges::count(kOfTakeovers, metric) > 0 ||
         (metric >= pod_evictions && metric <= pod_forced_detaches) ||
         (has_sends && std::ranges::count(kUnseen, metric) == 0);
}

// Shorthands for columns of the table.
bool is_time(Metric metric);
bool is_outage(Metric metric);
bool is_of_store(Metric metric);
bool is_of_fencing(Metric metric);
bool is_of_sends(Metric metric);
bool may_be_of_broker(Metric metric);
bool is_of_stages(Metric metric);
bool is_of_waits(Metric metric);
bool is_of_broker(Metric metric);
bool is_of_consumer(Metric metric);
bool is_of_disks(Metric metric);

}  // namespace drydock::reports
