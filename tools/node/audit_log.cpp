#include "tools/node/audit_log.hpp"

#include <fcntl.h>
#include <spdlog/sinks/dup_filter_sink.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>

#include <filesystem>

#include "tools/node/node_service.hpp"

namespace drydock::cli {
namespace {

// A volume with the default interval adds about 7 MB a day.
constexpr std::size_t kAuditFileBytesMax = 32 << 20;
constexpr std::size_t kOldAuditFilesMax = 7;
// A prober repeats a failed request many times a second.
constexpr std::chrono::seconds kRepetitionsHiddenFor{10};

spdlog::sink_ptr make_console_sink() {
  auto filter = std::make_shared<spdlog::sinks::dup_filter_sink_st>(kRepetitionsHiddenFor);
  filter->add_sink(std::make_shared<spdlog::sinks::stderr_sink_st>());
  return filter;
}

spdlog::sink_ptr open_audit_file(const NodeConf& conf) {
  make_root_directory(std::filesystem::path(conf.audit_log).parent_path());
  std::error_code unknown;
  if (std::filesystem::is_other(conf.audit_log, unknown)) {
    conf.refuse("/audit_log",
                "must be a regular file, because the agent renames it when it is full");
  }
  // An unprivileged broker must not inherit the file.
  spdlog::file_event_handlers handlers;
  handlers.after_open = [](const std::string&, std::FILE* file) {
    ::fcntl(::fileno(file), F_SETFD, FD_CLOEXEC);
  };
  try {
    return std::make_shared<spdlog::sinks::rotating_file_sink_st>(
        conf.audit_log, kAuditFileBytesMax, kOldAuditFilesMax, false, handlers);
  } catch (const spdlog::spdlog_ex& error) {
    conf.refuse("/audit_log", std::string(error.what()) + "; choose another file");
  }
}

}  // namespace

AuditLog::AuditLog(const NodeConf& conf)
    : file_(make_node_logger("agent", open_audit_file(conf))),
      console_(make_node_logger("agent", make_console_sink())) {}

void AuditLog::log(LogLevel level, const std::string& line) {
  bool routine = line.starts_with("begin ");
  if (line.starts_with("audit ")) {
    routine = line.ends_with(": done");
    ++requests_[routine ? "done" : line.starts_with("audit refused:") ? "refused" : "failed"];
    if (!routine) level = LogLevel::warning;
  }
  log_engine_line(file_, level, line);
  if (!routine) log_engine_line(console_, level, line);
}

bool AuditLog::admit(on_linux::PeerCredentials caller, NodeUser user) {
  const std::string who = fmt::format("user {}, process {}", caller.user, caller.process);
  if (caller.user != user.id) {
    log(LogLevel::info, "audit refused: " + who);
    return false;
  }
  if (std::exchange(last_caller_, caller.process) != caller.process) {
    file_.info("connection from {}", who);
  }
  return true;
}

void AuditLog::add_metrics(MetricsText& text) const {
  text.family("drydock_agent_requests_total", MetricKind::counter, "Requests by their result.");
  for (const auto& [result, count] : requests_) text.sample(count, {{"result", result}});
}

}  // namespace drydock::cli
