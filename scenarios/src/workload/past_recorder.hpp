// Adds to a history what has happened earlier, and was not recorded by a client of Drydock's.
#pragma once

#include "scenarios/src/workload/recorder.hpp"

namespace drydock::scenarios {

class PastRecorder {
 public:
  explicit PastRecorder(Recorder& recorder) : recorder_(recorder) {}

  // Makes the calls of `action` count as if they came at that time.
  void at_time(std::int64_t time_ns, const std::function<void()>& action) {
    auto clock = std::exchange(recorder_.now_, [time_ns] { return time_ns; });
    action();
    recorder_.now_ = std::move(clock);
  }

  // These two add a record even if another one has its name.
  void add_producer(reports::ProducerRecord producer) {
    recorder_.history_.producers.push_back(std::move(producer));
  }
  std::uint32_t add_consumer(reports::ConsumerRecord consumer) {
    consumer.started_ns = recorder_.now_ns();
    recorder_.history_.consumers.push_back(std::move(consumer));
    return static_cast<std::uint32_t>(recorder_.history_.consumers.size() - 1);
  }

  // Records that the sender has died while it waited for the answer.
  void abandoned(std::uint64_t key) {
    recorder_.history_.sends.update(
        key - 1, [this](reports::SendRecord& send) { send.abandoned_ns = recorder_.now_ns(); });
  }
  // Records that the consumer's filter may exclude the message.
  void not_wanted(std::uint32_t consumer, std::uint64_t key) {
    recorder_.deliveries_.excuse(recorder_.history_.first_member(consumer), key);
  }

 private:
  Recorder& recorder_;
};

}  // namespace drydock::scenarios
