#include "scenarios/src/world_linux/rocketmq/java_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "engine/runtime/sync.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/endpoint_text.hpp"

namespace drydock::scenarios {
namespace {

// The physical offsets that the consumer has received, by the index of their queue. A queue has
// none if the broker has lost its topic. An operator can create that again, so the files decide.
using ConsumedOffsets = std::map<std::int32_t, std::optional<std::set<std::int64_t>>>;

bool is_of_load(const Drill& drill, const reports::StoredQueue& queue) {
  return queue.topic == "SCHEDULE_TOPIC_XXXX" ||
         std::ranges::count(drill.producers, queue.topic, &ProducerSpec::topic) > 0;
}

std::string reader_settings(const Drill& drill, Endpoint broker, const reports::FinalStore& store) {
  std::string line = fmt::format("kind=reader\tbroker={}\tqueues=", to_text(broker));
  for (std::size_t i = 0; i < store.queues.size(); ++i) {
    const reports::StoredQueue& queue = store.queues[i];
    if (is_of_load(drill, queue)) line += fmt::format("{}:{}:{} ", i, queue.topic, queue.queue_id);
  }
  return line + "\n";
}

void take_reader_lines(Jvm& jvm, reports::FinalStore& store, ConsumedOffsets& consumed) {
  for (const std::string& line : jvm.read_lines()) {
    std::istringstream fields(line);
    std::string word;
    std::int32_t index = 0;
    if (fields >> word >> index && word == "queue") {
      reports::StoredQueue& queue = store.queues.at(static_cast<std::size_t>(index));
      fields >> queue.min_offset >> queue.max_offset;
      consumed[index].emplace().insert(std::istream_iterator<std::int64_t>(fields), {});
    } else if (word == "unknown-topic") {
      const reports::StoredQueue& queue = store.queues.at(static_cast<std::size_t>(index));
      store.note = "the broker has lost the topic " + queue.topic;
      jvm.remember(store.note);
      if (queue.max_offset > 0) consumed[index];
    } else if (line != "ready") {
      jvm.remember(line);
    }
  }
}

bool apply_consumed(const ConsumedOffsets& consumed, const Drill& drill, const Jvm& jvm,
                    reports::FinalStore& store) {
  for (std::size_t i = 0; i < store.copies.size(); ++i) {
    store.copies.update(i, [&consumed](reports::StoredCopy& copy) {
      const auto queue = consumed.find(copy.queue);
      if (queue == consumed.end() || !queue->second) return;
      const std::set<std::int64_t>& offsets = present(queue->second);
      // In DLedger mode, a record begins after the header of its entry.
      const auto next = offsets.lower_bound(copy.physical_offset);
      copy.in_queue = next != offsets.end() && *next < copy.physical_offset + copy.record_bytes;
    });
  }
  for (std::size_t i = 0; i < store.queues.size(); ++i) {
    const reports::StoredQueue& queue = store.queues[i];
    if (!is_of_load(drill, queue) || consumed.contains(static_cast<std::int32_t>(i))) continue;
    store.note =
        fmt::format("RocketMQ's consumer could not read {}: {}", text_of(queue), jvm.failure());
    return false;
  }
  return true;
}

}  // namespace

Task<bool> read_with_consumer(Context& context, std::unique_ptr<Jvm> jvm, const Drill& drill,
                              Endpoint broker, reports::FinalStore& store) {
  jvm->write(reader_settings(drill, broker, store));
  ConsumedOffsets consumed;
  while (!jvm->output_ended()) {
    const Result<void> slept = co_await sleep_for(context.clock, Duration::ms(10));
    if (!slept) co_return false;
    take_reader_lines(*jvm, store, consumed);
  }
  co_return apply_consumed(consumed, drill, *jvm, store);
}

}  // namespace drydock::scenarios
