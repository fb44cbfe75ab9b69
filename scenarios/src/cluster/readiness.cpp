#include "scenarios/src/cluster/readiness.hpp"

#include <fmt/format.h>

namespace drydock::scenarios {
namespace {

constexpr Duration kReadinessPoll = Duration::ms(2);
constexpr std::size_t kReadinessLineBytes = 240;

class ReadinessRun final : public CommandWatcher {
 public:
  explicit ReadinessRun(CommandProgram server)
      : program{server.spec, std::move(server.values), std::move(server.hosts), *this, true},
        server_(server.watcher) {}

  std::string failure() const {
    const std::string how =
        status ? fmt::format("ended with status {}", *status) : "did not end in time";
    return how + (last_line_.empty() ? "" : fmt::format(", and printed \"{}\"", last_line_));
  }

  CommandProgram program;
  std::optional<int> status;

 private:
  void began(Observer& /*observer*/) override {}
  void reported(const std::string& line) override { server_.reported(line); }
  void printed(int /*stream*/, const std::string& line, const Secrets& secrets) override {
    if (!line.empty()) last_line_ = secrets.hidden(line).substr(0, kReadinessLineBytes);
  }
  void listens(std::uint16_t /*port*/) override {}
  void will_sync() override {}
  bool take_due_fault() override { return false; }
  void exited(int its_status, const std::string& /*hint*/) override { status = its_status; }
  void child_failed(const std::string& /*what*/) override {}

  CommandWatcher& server_;
  std::string last_line_;
};

}  // namespace

Task<ReadinessAnswer> ask_readiness(Context& context, Supervisor& supervisor, HostHandle& host,
                                    CommandProgram server, Deadline deadline) {
  const std::string name = server.spec.name + "-ready";
  // The process can outlive the caller, so it shares the ownership of its watcher.
  const auto run = std::make_shared<ReadinessRun>(std::move(server));
  ProgramSpec spec;
  spec.command = std::shared_ptr<const CommandProgram>(run, &run->program);
  ProcessHandle& process = supervisor.run_tool(host, name, std::move(spec));
  while (process.alive() && !run->status && context.clock.now() < deadline) {
    Result<void> slept = co_await sleep_for(context.clock, kReadinessPoll);
    if (!slept) break;
  }
  ReadinessAnswer answer;
  if (run->status == 0) co_return answer;
  if (!run->status) process.kill();
  answer.result = run->status ? ErrorCode::io_error : ErrorCode::timed_out;
  answer.failure = run->failure();
  co_return answer;
}

}  // namespace drydock::scenarios
