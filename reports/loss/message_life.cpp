#include "reports/loss/message_life.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "reports/loss/provenance.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

const char* answer_text(SendOutcome outcome) {
  if (outcome == SendOutcome::acked) return "SEND_OK";
  return outcome == SendOutcome::failed ? "refused" : "no confirmation";
}

void add_send_steps(const RunRecording& run, const SendRecord& send, std::vector<LifeStep>& steps) {
  const History& history = run.history;
  const ProducerRecord& producer = history.producers.at(send.producer);
  steps.push_back({send.invoked_ns, producer.name,
                   "sends " + counted(send.body_bytes, "byte") +
                       (producer.topic.empty() ? "" : " to topic " + producer.topic)});
  if (run.followed) {
    for (std::size_t i = 0; const WireAttempt& attempt : run.followed->attempts) {
      steps.push_back(
          {attempt.sent_ns, attempt.program,
           fmt::format("attempt {} goes to {}, queue {} ({})", ++i,
                       history.brokers.at(static_cast<std::size_t>(attempt.broker)).name,
                       attempt.queue_id,
                       attempt.is_acked() ? "SEND_OK"
                       : attempt.code < 0 ? "no answer"
                                          : fmt::format("response code {}", attempt.code))});
    }
    return;
  }
  for (std::size_t i = 0; i < send.attempts.size(); ++i) {
    const AttemptRecord& attempt = send.attempts[i];
    const std::string broker =
        attempt.broker < 0 ? "a broker"
                           : history.brokers.at(static_cast<std::size_t>(attempt.broker)).name;
    steps.push_back({send.invoked_ns + attempt.delay_ns, producer.name,
                     fmt::format("attempt {} goes to {}, queue {} ({})", i + 1, broker,
                                 attempt.queue_id, answer_text(attempt.outcome))});
  }
}

// Follows one broker's copy until it is lost, truncated or deleted.
void add_copy_steps(const RunRecording& run, const std::string& broker, const CopyHistory& copy,
                    std::vector<LifeStep>& steps) {
  const auto add = [&](std::int64_t time_ns, std::string what) {
    steps.push_back({time_ns, broker, std::move(what)});
  };
  add(copy.appended_ns, "appends it to the CommitLog at offset " + count_text(run.offset));
  bool flushed = false;
  for (const RecordedEvent& event : run.events) {
    if (event.time_ns < copy.appended_ns || event.process != broker) continue;
    if (copy.ended_ns >= 0 && event.time_ns >= copy.ended_ns) break;
    const bool covers = event.a <= run.offset && run.offset < event.b;
    if (event.name == EventName::store_flushed && event.a > run.offset) {
      if (!std::exchange(flushed, true)) add(event.time_ns, "has flushed it");
    } else if (event.name == EventName::store_dispatched && event.a == run.offset) {
      add(event.time_ns, "adds it to the ConsumeQueue at offset " + count_text(event.b));
    } else if (event.name == EventName::ha_log_truncated && covers) {
      return add(event.time_ns, "loses it: it truncates its log to follow the master");
    } else if (event.name == EventName::store_file_deleted && covers) {
      return add(event.time_ns, "deletes the CommitLog file that holds it");
    }
  }
  if (copy.ended_ns >= 0) add(copy.ended_ns, std::string("loses it: ") + end_text(copy.end));
}

std::string event_text(const MessageEvent& event) {
  switch (event.kind) {
    case MessageEvent::Kind::delivered:
      return fmt::format("receives {} for the group {} from queue {} at offset {}",
                         event.is_retry ? "its retry" : "it", event.group, event.queue.queue_id,
                         count_text(event.queue_offset));
    case MessageEvent::Kind::committed:
      return event.is_popped ? "acknowledges it" : "commits an offset after it";
    case MessageEvent::Kind::sent_back: return "sends it back to the broker";
    case MessageEvent::Kind::transaction_checked: return "is asked about its transaction";
    case MessageEvent::Kind::transaction_committed: return "commits its transaction";
    case MessageEvent::Kind::transaction_rolled_back: break;
  }
  return "rolls its transaction back";
}

void add_delivery_steps(const RunRecording& run, std::vector<LifeStep>& steps) {
  if (run.followed) {
    for (const MessageEvent& event : run.followed->events)
      steps.push_back({event.at_ns, event.program, event_text(event)});
    return;
  }
  for (const DeliveryRecord& delivery : run.deliveries) {
    const ConsumerRecord& consumer = run.history.consumers.at(delivery.consumer);
    steps.push_back({delivery.at_ns, consumer.group.empty() ? consumer.name : consumer.group,
                     fmt::format("receives it from queue {} at offset {}", delivery.queue_id,
                                 count_text(delivery.queue_offset))});
  }
}

}  // namespace

std::vector<LifeStep> life_steps(const RunRecording& run, const SendRecord& send) {
  std::vector<LifeStep> steps;
  add_send_steps(run, send, steps);
  for (std::size_t i = 0; i < run.copies.size(); ++i) {
    if (run.copies[i].appended_ns < 0) continue;
    add_copy_steps(run, run.history.brokers.at(i).name, run.copies[i], steps);
  }
  const std::string& producer = run.history.producers.at(send.producer).name;
  if (send.completed_ns >= 0) {
    steps.push_back(
        {send.completed_ns, producer, std::string("the send ends: ") + answer_text(send.outcome)});
  } else if (send.abandoned_ns >= 0) {
    steps.push_back({send.abandoned_ns, producer, "ends before it has an answer"});
  }
  add_delivery_steps(run, steps);
  const std::int64_t last_ns = std::ranges::max(steps, {}, &LifeStep::time_ns).time_ns;
  // A fault comes first among the steps of one instant, because it is their cause.
  std::vector<LifeStep> all;
  for (const FaultFact& fault : run.result.faults) {
    const bool over_before = fault.ended_ns >= 0 && fault.ended_ns < send.invoked_ns;
    if (fault.began_ns < 0 || fault.began_ns > last_ns || over_before) continue;
    const std::string what = fault.what() + " on " + fault.target;
    all.push_back({fault.began_ns, "FAULT", what});
    if (fault.ended_ns > fault.began_ns && fault.ended_ns <= last_ns)
      all.push_back({fault.ended_ns, "FAULT", what + " ends"});
  }
  all.insert(all.end(), steps.begin(), steps.end());
  std::ranges::stable_sort(all, {}, &LifeStep::time_ns);
  return all;
}

std::string fate_of_message(const RunRecording& run, const SendRecord& send) {
  const LossReport& loss = run.result.loss;
  if (send.outcome != SendOutcome::acked) {
    return std::string("The message was not acknowledged, so it does not count as lost.") +
           (run.copies.empty() ? " No client learned its offset, so its copies are not shown."
                               : "");
  }
  if (!loss.read) return "The message was acknowledged, but no store could be read at the end.";
  const auto lost = std::ranges::find(loss.lost, send.key, &LostMessage::key);
  if (lost == loss.lost.end()) return "The message was acknowledged, and does not count as lost.";
  if (lost->in_log_at >= 0)
    return "LOST: the message was acknowledged and is in the CommitLog, but no queue leads to it.";
  return "LOST: the message was acknowledged, but consumers cannot read it at the end.";
}

}  // namespace drydock::reports
