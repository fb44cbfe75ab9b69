#include "scenarios/src/world_linux/rocketmq/java_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

#include "engine/runtime/sync.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/rocketmq/consumed_queues.hpp"

namespace drydock::scenarios {
namespace {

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
      note_lost_topic(index, store, consumed);
      jvm.remember(store.note);
    } else if (line != "ready") {
      jvm.remember(line);
    }
  }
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
  co_return apply_consumed(consumed, drill, jvm->failure(), store);
}

}  // namespace drydock::scenarios
