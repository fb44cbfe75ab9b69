// Where an agent's lines go: all of them to the audit file, and the unusual ones to the console.
#pragma once

#include <spdlog/logger.h>

#include <map>
#include <string>

#include "engine/broker/admin/metrics_text.hpp"
#include "engine/linux/network.hpp"
#include "engine/runtime/observer.hpp"
#include "tools/node/node_access.hpp"

namespace drydock::cli {

class AuditLog {
 public:
  // Throws InputError if the file cannot be opened.
  explicit AuditLog(const NodeConf& conf);

  // Takes a line of the agent. run_agent describes those that begin with "audit" and "begin".
  void log(LogLevel level, const std::string& line);
  // Returns true if the caller runs as `user`. Records each refusal, and each new process.
  bool admit(on_linux::PeerCredentials caller, NodeUser user);
  void add_metrics(MetricsText& text) const;

 private:
  spdlog::logger file_;
  spdlog::logger console_;
  std::int32_t last_caller_ = -1;
  std::map<std::string_view, std::int64_t> requests_ = {{"done", 0}, {"failed", 0}, {"refused", 0}};
};

}  // namespace drydock::cli
