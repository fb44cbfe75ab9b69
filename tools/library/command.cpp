#include "tools/library/drydock/command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <sstream>

#include "scenarios/src/traced/traced_node.hpp"
#include "tools/library/interruptible_files.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock {
namespace library {
namespace {

constexpr int kNotFoundStatus = 127;  // A shell has not found a command.
constexpr int kSignalStatus = 128;
constexpr Duration kOpenLineMax = Duration::ms(100);  // A line can take several writes.
constexpr std::size_t kOutputBytesMax = 64 << 20;

std::string absolute_path(const std::string& path) {
  std::string normal = std::filesystem::absolute(path).lexically_normal();
  if (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  return normal;
}

bool is_executable(const std::string& path) {
  return access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path);
}

std::string executable_of(const std::string& name) {
  if (name.contains('/')) {
    if (is_executable(name)) return absolute_path(name);
    misuse("Command::arguments: " + absolute_path(name) +
           " is not an executable file; build it, or correct the path");
  }
  const char* const search_path = std::getenv("PATH");
  std::istringstream directories(search_path == nullptr ? "/usr/bin:/bin" : search_path);
  for (std::string directory; std::getline(directories, directory, ':');) {
    const std::string path = std::filesystem::path(directory) / name;
    if (is_executable(path)) return absolute_path(path);
  }
  misuse("Command::arguments: '" + name +
         "' is not in PATH; give the executable's path, and each argument as an item of its own");
}

sim::traced::Options traced_options(const Command& command) {
  if (command.arguments.empty())
    misuse("Command::arguments: the list is empty; name an executable");
  for (const std::string& argument : command.arguments) {
    if (argument.contains('\0'))
      misuse("Command::arguments: an argument contains a null byte; use Command::input");
  }
  for (const std::string& entry : command.environment) {
    if (!entry.contains('='))
      misuse("Command::environment: '" + entry + "' must have the form NAME=VALUE");
  }
  if (!command.directory.starts_with('/'))
    misuse("Command::directory: '" + command.directory + "' must start with /");
  if (command.compute_limit <= Duration()) misuse("Command::compute_limit: it must be positive");
  sim::traced::Options options{.executable = executable_of(command.arguments.front()),
                               .arguments = command.arguments,
                               .environment = command.environment,
                               .directory = absolute_path(command.directory),
                               .input = command.input,
                               .compute_limit = command.compute_limit};
  options.arguments.front() = options.executable;  // Runtimes find their libraries from this.
  for (const std::string& path : command.real_paths) {
    if (access(path.c_str(), F_OK) != 0)
      misuse("Command::real_paths: '" + path + "' does not exist; correct the path");
    if (options.real_paths.emplace_back(absolute_path(path)) == "/")
      misuse(
          "Command::real_paths: / would hide the simulated disk; list only what the command reads");
  }
  return options;
}

std::string failure_text(const std::string& name, const CommandResult& result) {
  std::string text = fmt::format("{} ends with status {}", name, result.status);
  if (result.signal != 0) text += fmt::format(" ({})", strsignal(result.signal));
  std::string last = result.errors.empty() ? result.output : result.errors;
  last.erase(last.find_last_not_of('\n') + 1);
  if (!last.empty()) text += ": " + last.substr(last.rfind('\n') + 1);
  if (result.errors.contains("Read-only file system"))
    return text + "; note that real paths are read-only, and that a client has no disk";
  if (result.errors.contains("No such file") || result.errors.contains("ClassNotFound") ||
      result.status == kNotFoundStatus)
    text += "; if a real file is missing, add it to Command::real_paths";
  return text;
}

// Connects one execution of a command with the run. It can outlive the test's Process.
class CommandRun final : scenarios::TracedNode {
 public:
  // With `checks_status`, the failure of a process without a parent fails the run.
  CommandRun(Process& process, Command command, bool checks_status)
      : command_(std::move(command)),
        checks_status_(checks_status),
        slot_(slot_of(process)),
        owner_(dynamic_cast<sim::SimProcess&>(process.context.scope.process())),
        record_(*thread_state().run) {}
  ~CommandRun() {
    std::erase(slot_.programs.commands, program_.get());
    if (slot_.programs.healed && owner_.clock().now() - line_began_ > kOpenLineMax)
      doubt_open_line();
    program_.reset();
  }

  // Returns when the first process has ended.
  Task<CommandResult> run(Process& process) {
    record_.ran_commands = true;
    // After give_up, the run ends before the test's code can see a result.
    if (!start(owner_, traced_options(command_))) co_await process.sleep(Duration::max());
    slot_.programs.commands.push_back(program_.get());
    const sim::traced::Ending ending = co_await program_->run();
    if (!has_processes()) end_output(ending.signal == 0);
    note(fmt::format("the command ends with status {}{}", status_of(ending),
                     has_processes() ? ", and leaves processes running" : ""));
    CommandResult result{status_of(ending), ending.signal, output_, errors_};
    co_return result;
  }

  bool has_processes() const { return program_->has_processes(); }
  Task<void> run_rest() {
    co_await program_->run_rest();
    end_output(!owner_.context().terminate.is_set());
    note("the last process of the command has ended");
  }
  // Ends the calls of on_line, whose function may refer to the variables of a caller that
  // continues. A line that it misses could be an acknowledgement, so the run must not pass then.
  void stop_calling_back() {
    end_output(false);
    if ((command_.on_line && program_->can_print(STDOUT_FILENO)) ||
        (command_.on_error_line && program_->can_print(STDERR_FILENO)))
      give_up(
          "the command has ended, but a process in the background can still print lines that "
          "would not reach Command::on_line; wait for that process, or redirect its output");
    command_.on_line = command_.on_error_line = nullptr;
  }

 private:
  void note(const std::string& text) override {
    if (!slot_.process->ending()) slot_.programs.recorder.log(slot_.program.name, text);
  }

  // A crash would hide an acknowledgement without a line feed, so the search must not pass.
  void doubt_open_line() {
    if (slot_.program.role != ProgramRole::restartable) return;
    if ((command_.on_line && has_open_line(STDOUT_FILENO)) ||
        (command_.on_error_line && has_open_line(STDERR_FILENO)))
      record_.sometimes[slot_.program.name +
                        " ends its output with a line feed, as Command::on_line needs"] = false;
  }

  void take_line(int stream, const std::string& line) override {
    note(line);
    const auto& take = stream == STDOUT_FILENO ? command_.on_line : command_.on_error_line;
    if (take) take(line);
  }

  void end_output(bool has_exited) {
    if (has_exited) doubt_open_line();
    end_lines();
  }

  void child_failed(const sim::traced::ChildEnding& child) override {
    if (!checks_status_) return;
    const CommandResult result{status_of(child.ending), child.ending.signal, "", child.last_errors};
    if (child.status == sim::traced::ChildEnding::Status::overdue && child.ending.signal == 0)
      return give_up(
          "a parent has not waited for its child within a second, so it is unknown whether it "
          "would have accepted this: " +
          failure_text(child.process, result) +
          "; let the parent wait sooner, or judge the command yourself with run_command");
    const std::string& name = slot_.program.name;
    record_.fail(
        fmt::format("{} background status {}", name, result.status),
        failure_text(fmt::format("{} has left {} in the background without waiting for it; it",
                                 name, child.process),
                     result));
  }

  Task<void> printed(int number, std::string_view text) override {
    std::string& whole = number == STDOUT_FILENO ? output_ : errors_;
    if (whole.size() + text.size() > kOutputBytesMax)
      co_return give_up(fmt::format("the command prints more than {} MiB; let it print less",
                                    kOutputBytesMax >> 20));
    const bool is_watched = number == STDOUT_FILENO || command_.on_error_line;
    const bool begins_line =
        !has_open_line(number) || text.substr(0, text.size() - 1).contains('\n');
    if (is_watched && begins_line) line_began_ = owner_.clock().now();
    whole += text;
    take_text(number, text);
    if (is_watched && text.contains('\n')) co_await slot_.programs.reach(slot_, "command.line");
  }
  void record(std::span<const std::byte> bytes) override {
    slot_.programs.recorder.output(slot_.process->id(), bytes);
  }
  Task<void> enter_file_call(const char* point, std::string_view /*path*/) override {
    return library::enter_file_call(slot_, point);
  }
  Task<Result<void>> write(sim::KernelFile& file, Worker& worker, std::int64_t offset,
                           SharedBytes bytes) override {
    return write_or_tear(slot_, file, worker, offset, std::move(bytes));
  }
  void give_up(const std::string& reason) override {
    record_.abandon(slot_.program.name + ": " + reason);
  }
  // The line makes the listing a part of the fingerprint.
  void lists_real_directory(const std::string& name, const std::string& digest) override {
    if (std::exchange(record_.listings[name], digest) != digest)
      note(fmt::format("the listing of the real directory {} has the digest {}", name, digest));
  }
  sim::traced::CallLog* call_log() override { return record_.calls.get(); }

  Command command_;
  const bool checks_status_;
  Slot& slot_;
  sim::SimProcess& owner_;
  RunRecord& record_;
  std::string output_;
  std::string errors_;
  MonotonicTime line_began_;  // When the latest line for on_line or on_error_line began.
};

Task<void> keep_running(std::unique_ptr<CommandRun> run) { co_await run->run_rest(); }

Task<CommandResult> run_first(Process& process, std::unique_ptr<CommandRun> run) {
  CommandResult result = co_await run->run(process);
  if (run->has_processes()) {
    run->stop_calling_back();
    auto& owner = dynamic_cast<sim::SimProcess&>(process.context.scope.process());
    owner.context().scope.spawn(keep_running(std::move(run)));
  }
  co_return result;
}

// A program lives as long as any of its processes, so its command may start a daemon.
Task<void> run_to_success(Process& process, const Command& command) {
  CommandRun run(process, command, true);
  const CommandResult result = co_await run.run(process);
  RunRecord& record = *thread_state().run;
  const bool is_program = slot_of(process).program.role == ProgramRole::restartable;
  // The status of a verifier or a client is a check. That a program has merely run is none.
  record.checked |= !is_program;
  const bool terminated =
      process.context.terminate.is_set() && result.status == kSignalStatus + SIGTERM;
  if (result.status != 0 && !terminated)
    record.fail(fmt::format("{} status {}", process.name(), result.status),
                failure_text(process.name(), result));
  if (!run.has_processes()) co_return;
  if (!is_program) co_return run.stop_calling_back();
  co_await run.run_rest();
}

}  // namespace
}  // namespace library

Task<CommandResult> run_command(Process& process, const Command& command) {
  return library::run_first(process,
                            std::make_unique<library::CommandRun>(process, command, false));
}

SimProgram command(Command command) {
  return [command = std::move(command)](Process& process) {
    return library::run_to_success(process, command);
  };
}

}  // namespace drydock
