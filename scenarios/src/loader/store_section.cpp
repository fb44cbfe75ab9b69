// The key "store": the shape of an aged store.
#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kAgedLogBytesMax = std::int64_t{256} << 40;
constexpr std::int64_t kAgedMessageBytesMax = std::int64_t{4} << 20;
constexpr std::int64_t kAgedQueuesByDefault = 16;

// docs/reference/aged-stores.md says how these were measured.
constexpr RecoveryCosts kMeasuredRecoveryCosts{.start = Duration::ms(540),
                                               .file = Duration::us(150),
                                               .queue = Duration(),
                                               .entry = Duration::ns(7),
                                               .record = Duration::ns(800),
                                               .kib = Duration::ns(1'300),
                                               .dispatch = Duration::ns(6'870),
                                               .cold_kib = Duration::ns(340)};

void read_recovery_costs(const JsonAt& json, RecoveryCosts& costs) {
  json.allow_only({"start", "file", "queue", "entry", "record", "kib", "dispatch", "cold_kib"});
  // The limits keep the time of the largest store from overflowing.
  const auto at_most = [](const JsonAt& value, Duration most) {
    if (value.duration() > most) value.refuse("must be at most " + text_of(most));
    return value.duration();
  };
  json.read("start", costs.start, at_most, Duration::s(3'600));
  json.read("file", costs.file, at_most, Duration::ms(100));
  json.read("queue", costs.queue, at_most, Duration::ms(100));
  json.read("entry", costs.entry, at_most, Duration::us(100));
  json.read("record", costs.record, at_most, Duration::us(100));
  json.read("kib", costs.kib, at_most, Duration::us(100));
  json.read("dispatch", costs.dispatch, at_most, Duration::us(100));
  json.read("cold_kib", costs.cold_kib, at_most, Duration::us(100));
}

std::int64_t read_aged_log(const JsonAt& json) {
  const std::int64_t bytes = json.size();
  if (bytes < (1 << 20) || bytes > kAgedLogBytesMax) json.refuse("must be from 1 MiB to 256 TiB");
  return bytes;
}

std::int64_t read_aged_message(const JsonAt& json) {
  const std::int64_t bytes = json.size();
  if (bytes < AgedStore::kMessageBytesMin || bytes > kAgedMessageBytesMax) {
    json.refuse(fmt::format("must be from {} B to 4 MiB; it includes the record's header",
                            AgedStore::kMessageBytesMin));
  }
  return bytes;
}

void read_aged_rates(const JsonAt& json, AgedStore& store) {
  const std::int64_t messages = store.log_bytes / store.message_bytes;
  const std::int64_t retained_s = Retention().file_reserved_time / Duration::s(1);
  store.rate = std::clamp<std::int64_t>(messages / retained_s, 1, kRateMax);
  store.rate_is_stated = json.read("rate", store.rate, &JsonAt::rate_per_second);
  json.with("backlog", [&](const JsonAt& backlog) {
    store.backlog = backlog.duration();
    if (store.backlog / Duration::s(1) * store.rate <= messages) return;
    backlog.refuse(fmt::format("at {}/s, the log holds only {}; shorten the backlog", store.rate,
                               text_of(Duration::s(messages / store.rate))),
                   {"log", "message", "rate"});
  });
  store.backlog_rate = 2 * store.rate;
  json.with("backlog_rate", [&store](const JsonAt& rate) {
    if (store.backlog == Duration()) rate.refuse("has no effect without a backlog", {"backlog"});
    store.backlog_rate = rate.rate_per_second();
  });
}

// In a drill with brokers, each shared disk is the volume of one broker.
void occupy_disks(const AgedStore& store, Drill& drill) {
  for (SharedDiskSpec& shared : drill.shared_disks) shared.disk.aged_bytes = store.disk_bytes();
  for (HostSpec& host : drill.hosts) {
    if (!host.disk || shared_disk_of(drill, host.name) != nullptr) continue;
    host.disk->aged_bytes =
        store.disk_bytes() * std::ranges::count(drill.brokers, host.name, &BrokerSpec::host);
  }
}

}  // namespace

void read_store(const JsonAt& json, Drill& drill) {
  json.allow_only(
      {"log", "message", "queues", "busy_queues", "rate", "backlog", "backlog_rate", "costs"});
  if (drill.brokers.empty()) json.refuse("needs a broker", {"/topology"});
  AgedStore store{.queues = kAgedQueuesByDefault, .costs = kMeasuredRecoveryCosts};
  json.require("log", store.log_bytes, read_aged_log);
  json.read("message", store.message_bytes, read_aged_message);
  json.read("queues", store.queues, &JsonAt::count, 1, AgedStore::kQueuesMax);
  store.busy_queues = store.queues;
  json.with("busy_queues", [&store](const JsonAt& busy) {
    store.busy_queues = busy.count(1, AgedStore::kQueuesMax);
    if (store.busy_queues <= store.queues) return;
    busy.refuse(fmt::format("must be at most the number of queues, {}", store.queues), {"queues"});
  });
  read_aged_rates(json, store);
  store.costs_are_stated = json.with("costs", read_recovery_costs, store.costs);
  occupy_disks(store, drill);
  drill.store = std::make_shared<const AgedStore>(store);
}

}  // namespace drydock::scenarios
