#include "reports/delivery/pop.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/types/time.hpp"

namespace drydock::reports {

bool PopChecker::popped(const PopRequest& request, const PoppedMessage& message,
                        const History& history) {
  Group& group = groups_.at(request.consumer);
  group.sources[request.broker_group] = {};
  const std::optional<SendRecord> send = history.find(message.key);
  if (!send) return false;  // The loss checker reports it.
  const auto [place, is_new] = group.messages.try_emplace(message.key, Progress{request});
  Progress& progress = place->second;
  if (progress.processed) {
    ++counts_.repeated;
    return false;
  }
  progress.processed = message.processed;
  counts_.processed += message.processed ? 1 : 0;
  if (is_new) return false;

  // A message can be stored twice, a restarted broker pops from older offsets, and the answer to an
  // earlier pop may have been lost. Then only the time of the send bounds that of a revival.
  const bool undisturbed = send->attempts.size() == 1 &&
                           !history.producers.at(send->producer).hides_attempts &&
                           std::max(group.interrupted_ns, group.rewound_ns) < send->invoked_ns;
  const std::int64_t hidden_ns =
      request.ended_ns - (undisturbed ? progress.first.began_ns : send->invoked_ns);
  if ((undisturbed || message.revived) && !group.may_return_sooner &&
      hidden_ns < group.invisible_ns - Duration::ms(1).count_ns())
    ++counts_.early;
  if (!std::exchange(progress.returned, true)) {
    ++counts_.returned;
    counts_.lateness_ns = std::max(counts_.lateness_ns.value_or(0),
                                   request.ended_ns - progress.first.ended_ns - group.invisible_ns);
  }
  return true;
}

void PopChecker::found_nothing(const PopRequest& request) {
  Source& source = groups_.at(request.consumer).sources[request.broker_group];
  const std::int64_t since_ns = source.empty_since_ns.value_or(request.ended_ns);
  source = {since_ns, request.began_ns - since_ns, ""};
}

void PopChecker::interrupted(const PopRequest& request, std::string error) {
  Group& group = groups_.at(request.consumer);
  group.interrupted_ns = request.ended_ns;
  group.sources[request.broker_group] = {.error = std::move(error)};
}

void PopChecker::rewound(std::uint32_t consumer, std::int64_t until_ns) {
  if (const auto group = groups_.find(consumer); group != groups_.end())
    group->second.rewound_ns = until_ns;
}

std::string PopChecker::error() const {
  for (const auto& [consumer, group] : groups_) {
    for (const auto& [number, source] : group.sources) {
      if (!source.error.empty()) return source.error;
    }
  }
  return "";
}

std::optional<PopReport> PopChecker::check(const History& history, FinalStore& store) const {
  if (groups_.empty()) return std::nullopt;
  PopReport report = counts_;
  std::set<std::int32_t> still_reviving;  // These broker groups will repeat a failed revival.
  for (const DeferredRecord& record : store.deferred) {
    if (record.revival_overdue_ms && *record.revival_overdue_ms <= kOverdueMs)
      still_reviving.insert(record.group);
  }
  for (const auto& [consumer, group] : groups_) {
    const std::int64_t patience_ns = group.invisible_ns + Duration::ms(kOverdueMs).count_ns();
    std::set<std::uint64_t> counted;
    for (const StoredCopy& copy : store.copies) {
      const std::optional<SendRecord> send = history.find(copy.key);
      if (!send || !copy.in_queue) continue;
      const std::string& topic = history.producers.at(send->producer).topic;
      if (!history.consumers.at(consumer).reads(topic, {copy.group, copy.queue_id}) ||
          !history.wants(consumer, *send))
        continue;
      const auto seen = group.messages.find(copy.key);
      if (seen != group.messages.end() && seen->second.processed) continue;
      if (!counted.insert(copy.key).second) continue;
      const auto found = group.sources.find(copy.group);
      const Source source = found == group.sources.end() ? Source() : found->second;
      // The consumer may have ended before the send.
      const std::int64_t before_send_ns =
          std::max<std::int64_t>(send->invoked_ns - source.empty_since_ns.value_or(0), 0);
      const bool overdue = source.empty_for_ns - before_send_ns > patience_ns;
      const bool lost = overdue && !still_reviving.contains(copy.group);
      ++(lost ? report.lost : report.waiting);
      if (lost) store.dropped.push_back(copy.key);
    }
  }
  return report;
}

}  // namespace drydock::reports
