// Serves a broker's metrics to Prometheus: GET /metrics on a port of its own, by the names of
// RocketMQ's exporter where it has them (storage reference, 10.3), else as drydock_….
#pragma once

#include "engine/broker/admin/metrics_server.hpp"
#include "engine/broker/admin/runtime_info.hpp"

namespace drydock {

class MetricsEndpoint {
 public:
  // `runtime_info`'s parts are what is asked.
  MetricsEndpoint(Context& context, BrokerParts parts);

  // Begins to serve. Error: busy if the port is taken.
  Result<void> listen(std::uint16_t port) { return server_.listen(port); }
  Task<void> stop() { return server_.stop(); }

 private:
  Task<std::string> page();
  // `oldest_ms`: how long ago the oldest message was stored.
  std::string render(std::int64_t oldest_ms) const;

  Context& context_;
  BrokerParts parts_;
  Worker& worker_;
  MetricsServer server_;
};

}  // namespace drydock
