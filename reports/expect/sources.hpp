// The sources of metrics. Every row of the table of metrics names one, so every figure comes with
// the number of things that were examined for it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

struct Examined {
  std::int64_t count = 0;
  // Things that could not be examined yet. Each of them could still raise the metric by one.
  std::int64_t rest = 0;
  // If it is not empty, the metric has no value in this run, and this clause says why.
  std::string_view no_value = {};
  // For a time, this is the value to which the rest could raise it.
  std::optional<std::int64_t> bound_ns = std::nullopt;

  std::int64_t with_rest(std::int64_t value) const {
    return bound_ns ? std::max(value, *bound_ns) : value + rest;
  }
};

struct MetricSource {
  std::string_view counts;  // What Examined::count counts, in the plural.
  Examined (*examine)(const RunResult&, const Expectation&);
  std::string_view if_none;  // Completes "was not measured, because ...".
  std::string_view remedy;   // A sentence.
  std::optional<DrillPart> part = std::nullopt;
  std::string_view rest = {};  // Completes "is undecided, because N ...".
};

struct DrillPartDef {
  std::string_view name;    // As in result.json.
  std::string_view words;   // Completes "needs a ..." and "there is no ...".
  std::string_view remedy;  // A sentence.
};

const DrillPartDef& definition_of(DrillPart part);

namespace sources {

extern const MetricSource kAckedMessages;
extern const MetricSource kIndexedMessages;
extern const MetricSource kDeletedTopics;
extern const MetricSource kAllSends;
extern const MetricSource kSendsSinceInject;
extern const MetricSource kSendsSinceFault;
extern const MetricSource kGroupSends;
extern const MetricSource kSteadyRate;
extern const MetricSource kBrokerRate;
extern const MetricSource kStageTimes;
extern const MetricSource kFaults;
extern const MetricSource kRecoveries;
extern const MetricSource kRecoveredSends;
extern const MetricSource kRecoveredConsumers;
extern const MetricSource kRecoveredIndex;
extern const MetricSource kRecoveryScans;
extern const MetricSource kReplicaRecords;
extern const MetricSource kAuditedCopies;
extern const MetricSource kProperties;
extern const MetricSource kOwedMessages;
extern const MetricSource kQueuedMessages;
extern const MetricSource kDeliveries;
extern const MetricSource kStartedConsumer;
extern const MetricSource kBacklog;
extern const MetricSource kPulls;
extern const MetricSource kFailingDeliveries;
extern const MetricSource kRetries;
extern const MetricSource kFinishedRetries;
extern const MetricSource kDelayedMessages;
extern const MetricSource kDelayedDeliveries;
extern const MetricSource kDelayedArrivals;
extern const MetricSource kTransactions;
extern const MetricSource kCommittedArrivals;
extern const MetricSource kPops;
extern const MetricSource kReturnedPops;
extern const MetricSource kBrokerProcesses;
extern const MetricSource kRegistrations;
extern const MetricSource kRoutedSends;
extern const MetricSource kRoutedSendsSinceFault;
extern const MetricSource kDiskSamples;
extern const MetricSource kDiskInHold;
extern const MetricSource kDiskReads;
extern const MetricSource kCachedReads;
extern const MetricSource kKernelCalls;
extern const MetricSource kSharedDiskSends;

}  // namespace sources

// Returns the part without which the expectation's metric has no source, if `lacks` has it.
std::optional<DrillPart> missing_part(const Expectation& expectation, const MetricSource& source,
                                      const std::set<DrillPart>& lacks);

}  // namespace drydock::reports
