#include "scenarios/src/commands/command_run.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace drydock::scenarios {
namespace {

constexpr std::size_t kOutputBytesMax = 256 << 20;

class TracedCommand final : DrillNode {
 public:
  TracedCommand(CommandsOfRun& run, sim::SimProcess& process, const CommandProgram& command)
      : DrillNode(run.nodes, run.used, process, command.spec.name), run_(run), command_(command) {}
  ~TracedCommand() {
    std::erase(run_.running, program_.get());
    is_ending_ = true;
    end_program();
  }

  // A server lasts as long as any of its processes, so its command may start a daemon.
  Task<void> run(const CommandLine& line) {
    note("the program starts");
    if (!start(process_, options_of(line, command_))) co_return;
    run_.running.push_back(program_.get());
    const sim::traced::Ending ending = co_await program_->run();
    if (command_.spec.role == CommandRole::server && !command_.is_readiness &&
        status_of(ending) == 0 && program_->has_processes())
      co_await program_->run_rest();
    // After a signal, the last line may have only a part of its key.
    if (ending.signal == 0) end_lines();
    note(fmt::format("the program ends with status {}", status_of(ending)));
    command_.watcher.exited(status_of(ending), line.hint);
  }

 private:
  Task<void> printed(int stream, std::string_view text) override {
    output_bytes_ += text.size();
    if (output_bytes_ > kOutputBytesMax)
      co_return give_up(
          fmt::format("it prints more than {} MiB; let it print less", kOutputBytesMax >> 20));
    co_await DrillNode::printed(stream, text);
    // An assertion counts as soon as it is complete, because its line feed may never come.
    if (stream == sim::traced::kReportStream && text.contains('}') &&
        nlohmann::json::accept(open_line(stream)))
      take_text(stream, "\n");
    co_await meet_due_fault();
  }

  Task<void> after_transfer() override { return meet_due_fault(); }

  Task<void> enter_file_call(const char* point, std::string_view path) override {
    co_await DrillNode::enter_file_call(point, path);
    if (point == nullptr || std::string_view(point) != "file.sync") co_return;
    command_.watcher.will_sync();
    co_await meet_due_fault();
  }

  Task<void> meet_due_fault() {
    if (!command_.watcher.take_due_fault()) co_return;
    note("a fault is due");
    co_await yield_to_fault();
  }

  void take_line(int stream, const std::string& line) override {
    const std::string text = line.substr(0, line.size() - (line.ends_with('\r') ? 1 : 0));
    const std::string shown = run_.secrets.hidden(text);
    if (!command_.is_readiness) write_log(shown);
    if (stream == sim::traced::kReportStream) return command_.watcher.reported(shown);
    command_.watcher.printed(stream, text, run_.secrets);
  }

  // A readiness command runs every second, and would fill the log.
  void note(const std::string& text) override {
    if (!command_.is_readiness) DrillNode::note(run_.secrets.hidden(text));
  }
  void give_up(const std::string& reason) override {
    DrillNode::give_up(run_.secrets.hidden(reason));
  }
  void child_failed(const sim::traced::ChildEnding& child) override {
    if (is_ending_) return;
    command_.watcher.child_failed(run_.secrets.hidden(fmt::format(
        "{} ended in the background with status {}", child.process, status_of(child.ending))));
  }
  void listens(std::uint16_t port) override { command_.watcher.listens(port); }

  CommandsOfRun& run_;
  const CommandProgram& command_;
  std::size_t output_bytes_ = 0;
  bool is_ending_ = false;
};

}  // namespace

Task<void> run_command_node(CommandsOfRun& run, sim::SimProcess& process,
                            const CommandProgram& command, const CommandLine& line) {
  TracedCommand node(run, process, command);
  co_await node.run(line);
}

}  // namespace drydock::scenarios
