#include "scenarios/src/ledger/replay.hpp"

#include <fmt/format.h>

#include "engine/client/send_outcome.hpp"
#include "scenarios/src/workload/past_recorder.hpp"

namespace drydock::scenarios {
namespace {

using reports::FollowedMessage;
using reports::FollowedReader;
using EventKindOfMessage = reports::MessageEvent::Kind;
using AttemptEnd = reports::WireAttempt::End;

// The protocol does not show a client's time-out. This is the default of DefaultMQProducer.
constexpr Duration kAssumedSendTimeout = Duration::s(3);

// Returns the attempts with the acknowledged one last, as a history has them.
std::vector<reports::WireAttempt> attempts_for_history(const FollowedMessage& message) {
  std::vector<reports::WireAttempt> attempts = message.attempts;
  const auto acked = std::ranges::find_if(attempts, &reports::WireAttempt::is_acked);
  if (acked != attempts.end()) std::rotate(acked, acked + 1, attempts.end());
  return attempts;
}

class LedgerReplay {
 public:
  LedgerReplay(const reports::MessageLedger& ledger, Recorder& recorder)
      : ledger_(ledger), recorder_(recorder) {}

  void run() {
    for (const FollowedMessage& message : ledger_.messages) add_producer(message);
    for (const FollowedReader& reader : ledger_.readers) plan_reader(reader);
    for (std::uint64_t key = 1; key <= ledger_.messages.size(); ++key) {
      at(message_of(key).attempts.front().sent_ns,
         [this, key] { recorder_.invoked(producer_of_[key - 1], message_of(key).body_bytes); });
    }
    for (std::uint64_t key = 1; key <= ledger_.messages.size(); ++key) plan_message(key);
    std::ranges::stable_sort(steps_, {}, &Step::at_ns);
    for (const Step& step : steps_) past_.at_time(step.at_ns, step.action);
    for (const FollowedReader& reader : ledger_.readers) excuse_unwanted(reader);
  }

 private:
  struct Step {
    std::int64_t at_ns = 0;
    std::function<void()> action;
  };
  // A program, a topic, the delay level, the delay, and whether it is transactional or one-way.
  using SendKind = std::tuple<std::string, std::string, std::int32_t, std::int64_t, bool, bool>;

  const FollowedMessage& message_of(std::uint64_t key) const { return ledger_.messages[key - 1]; }
  void at(std::int64_t time_ns, std::function<void()> action) {
    steps_.push_back({time_ns, std::move(action)});
  }

  // A program can commit a half message whose answer it never got, when the broker asks about it.
  // The checker of transactions does not expect that, so it counts as an ordinary message.
  static SendKind kind_of(const FollowedMessage& message) {
    constexpr std::int64_t kSecondMs = 1000;
    return {
        message.program,
        message.topic,
        message.delay_level,
        message.delay_ms < kSecondMs ? message.delay_ms : message.delay_ms / kSecondMs * kSecondMs,
        message.is_transactional && (message.is_acked() || !message.is_committed()),
        message.is_one_way()};
  }

  void add_producer(const FollowedMessage& message) {
    const auto [place, is_new] = producers_.emplace(kind_of(message), producers_.size());
    producer_of_.push_back(place->second);
    if (!is_new) return;
    const auto& [program, topic, delay_level, delay_ms, transactional, one_way] = place->first;
    past_.add_producer({program, kAssumedSendTimeout.count_ns(), topic, delay_level, transactional,
                        0, delay_ms, one_way});
  }

  void plan_reader(const FollowedReader& reader) {
    for (const auto& [program, since_ns] : reader.programs) {
      at(since_ns, [this, &reader, name = program] {
        consumers_[{&reader, name}] =
            past_.add_consumer({.name = name,
                                .topic = reader.topic,
                                .group = reader.is_broadcast ? "" : reader.group});
        recorder_.deferred().expect_retries();
      });
    }
    for (const auto& start : reader.starts) {
      at(start.second.at_ns, [this, &reader, &start] {
        recorder_.started_queue(any_member_of(reader), start.first, start.second.queue_offset, {});
      });
    }
  }

  std::uint32_t any_member_of(const FollowedReader& reader) const {
    return consumers_.lower_bound({&reader, ""})->second;
  }

  void plan_message(std::uint64_t key) {
    const FollowedMessage& message = message_of(key);
    const reports::WireAttempt last = attempts_for_history(message).back();
    if (last.end == AttemptEnd::sender_died) {
      at(last.ended_ns, [this, key] { past_.abandoned(key); });
    } else if (last.end != AttemptEnd::open) {
      at(last.ended_ns, [this, key] { complete(key); });
    }
    for (const reports::MessageEvent& event : message.events)
      at(event.at_ns, [this, key, &event] { take_event(key, event); });
  }

  void complete(std::uint64_t key) {
    const FollowedMessage& message = message_of(key);
    SendOutcome outcome;
    std::vector<std::int32_t> brokers;
    for (const reports::WireAttempt& attempt : attempts_for_history(message)) {
      AttemptResult result{status_of_attempt(attempt), std::nullopt, attempt.remark};
      result.attempt.invoked = MonotonicTime() + Duration::ns(attempt.sent_ns);
      result.attempt.queue_id = attempt.queue_id;
      result.attempt.broker = {attempt.address, 0};
      note_attempt(outcome, result);
      brokers.push_back(attempt.broker);
      if (attempt.physical_offset >= 0)
        outcome.physical_offset = PhysicalOffset(attempt.physical_offset);
    }
    recorder_.completed(key, outcome, brokers);
    if (message.is_transactional && message.is_acked() && !message.is_committed())
      recorder_.rolled_back(key);
  }

  void take_event(std::uint64_t key, const reports::MessageEvent& event) {
    reports::DeferredChecker& deferred = recorder_.deferred();
    if (event.kind == EventKindOfMessage::transaction_checked) return deferred.checked_back();
    const FollowedMessage& message = message_of(key);
    const auto reader = std::ranges::find_if(ledger_.readers, [&](const FollowedReader& each) {
      return each.topic == message.topic && each.has(event);
    });
    if (reader == ledger_.readers.end()) return;
    const std::uint32_t consumer = consumers_.at({&*reader, event.program});
    const reports::Consumption what{recorder_.history().first_member(consumer), key,
                                    event.reconsume_times};
    if (event.kind == EventKindOfMessage::sent_back) {
      deferred.failed(what);
      deferred.sent_back(what, event.at_ns);
      sent_back_.emplace(what.consumer, key, event.reconsume_times);
    } else if (event.kind == EventKindOfMessage::committed) {
      if (!sent_back_.contains({what.consumer, key, event.reconsume_times}))
        deferred.succeeded(what);
    } else if (event.is_retry) {
      deferred.redelivered(what, event.queue, event.queue_offset);
    } else {
      recorder_.delivered({.consumer = consumer,
                           .key = key,
                           .queue_id = event.is_popped ? reports::kAnyQueue : event.queue.queue_id,
                           .queue_offset = event.queue_offset,
                           .physical_offset = event.physical_offset,
                           .broker_group = event.queue.broker_group});
    }
  }

  void excuse_unwanted(const FollowedReader& reader) {
    for (std::uint64_t key = 1; key <= ledger_.messages.size(); ++key) {
      if (message_of(key).topic == reader.topic && !reader.surely_wants(message_of(key)))
        past_.not_wanted(any_member_of(reader), key);
    }
  }

  const reports::MessageLedger& ledger_;
  Recorder& recorder_;
  PastRecorder past_{recorder_};
  std::vector<Step> steps_;
  std::map<SendKind, std::uint32_t> producers_;
  std::vector<std::uint32_t> producer_of_;  // By the index of a message.
  std::map<std::pair<const FollowedReader*, std::string>, std::uint32_t> consumers_;
  std::set<std::tuple<std::uint32_t, std::uint64_t, std::int32_t>> sent_back_;
};

}  // namespace

SendAttempt status_of_attempt(const reports::WireAttempt& attempt) {
  if (attempt.is_acked())
    return {.status = SendStatus::acked, .detail = SendDetail::none, .response_code = 0};
  if (attempt.end != AttemptEnd::answered) {
    return {.status = SendStatus::unknown,
            .detail = attempt.end == AttemptEnd::broken ? SendDetail::connection_lost
                                                        : SendDetail::timed_out};
  }
  AttemptResult result;
  RemotingCommand answer;
  answer.head.code = attempt.code;
  read_response(answer, result);
  return result.attempt;
}

void replay_ledger(const reports::MessageLedger& ledger, Recorder& recorder) {
  LedgerReplay(ledger, recorder).run();
}

}  // namespace drydock::scenarios
