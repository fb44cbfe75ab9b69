// One broker process.
#pragma once

#include <functional>
#include <memory>

#include "engine/broker/role_control.hpp"
#include "engine/config/configuration.hpp"
#include "engine/runtime/context.hpp"
#include "engine/store/store_stats.hpp"

namespace drydock {

// The program of a broker process: loads and recovers the store, takes its lock file, serves until
// `context.terminate` is set, then stops in an orderly way (flushes, removes the abort file) and
// returns. It also returns, after an error line in the log, if the store can't be opened.
//
// Listens on `configuration.listen_port` of its host and emits `serving_started` once it accepts.
// A scope that is cancelled from outside ends it without the orderly stop.
Task<void> run_broker(Context& context, BrokerConfiguration configuration);

// Does what a start does before it takes the store's lock, and may change the files as recovery
// does. Returns the end of the recovered CommitLog. If it fails, the log has an error line.
Task<Result<std::int64_t>> load_broker(Context& context, BrokerConfiguration configuration);

class MessageStore;
class ObjectStore;
class WorkerPool;

// The parts of a serving broker from which a monitor reads its gauges. Otherwise both are null.
struct BrokerGauges {
  const MessageStore* store = nullptr;
  const WorkerPool* sends = nullptr;
};

// What it does besides.
struct BrokerWatch {
  // What it counts of its store, for whoever wants to read it, also afterwards.
  std::shared_ptr<StoreStats> stats = std::make_shared<StoreStats>();
  // Of its host, for Prometheus; 0: none.
  std::uint16_t metrics_port = 0;
  // Of its host, where it serves the same requests once more; 0: none. RocketMQ's clients with
  // vipChannelEnabled, and its slaves when they ask for topics, take the port two below the
  // broker's. Without effect if it is taken, which the log tells.
  std::uint16_t fast_port = 0;
  // If set, the broker accepts role changes through this handle while it serves.
  std::shared_ptr<RoleControl> roles;
  // If set, the broker keeps this current. It outlives the process.
  BrokerGauges* gauges = nullptr;
  // A broker with tiered storage does not start without this. It outlives the process.
  ObjectStore* objects = nullptr;
  // If set, the process awaits this once, before it loads its store. An error ends the start.
  std::function<Task<Result<void>>()> before_load = {};
};
Task<void> run_broker(Context& context, BrokerConfiguration configuration, BrokerWatch watch);

}  // namespace drydock
