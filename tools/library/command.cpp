#include "tools/library/drydock/command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <sstream>

#include "sim/traced/program.hpp"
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
class CommandRun final : sim::traced::Supervisor {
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
  }

  // Returns when the first process has ended.
  Task<CommandResult> run(Process& process) {
    record_.ran_commands = true;
    program_ = sim::traced::start_program(owner_, traced_options(command_), *this);
    // After give_up, the run ends before the test's code can see a result.
    if (program_ == nullptr) co_await process.sleep(Duration::max());
    slot_.programs.commands.push_back(program_.get());
    const sim::traced::Ending ending = co_await program_->run();
    if (!has_processes()) end_lines(ending.signal == 0);
    log(fmt::format("the command ends with status {}{}", status_of(ending),
                    has_processes() ? ", and leaves processes running" : ""));
    CommandResult result{status_of(ending), ending.signal, output_.text, errors_.text};
    co_return result;
  }

  bool has_processes() const { return program_->has_processes(); }
  Task<void> run_rest() {
    co_await program_->run_rest();
    end_lines(!owner_.context().terminate.is_set());
    log("the last process of the command has ended");
  }
  // Ends the calls of on_line, whose function may refer to the variables of a caller that
  // continues. A line that it misses could be an acknowledgement, so the run must not pass then.
  void stop_calling_back() {
    end_lines(false);
    if ((command_.on_line && program_->can_print(STDOUT_FILENO)) ||
        (command_.on_error_line && program_->can_print(STDERR_FILENO)))
      give_up(
          "the command has ended, but a process in the background can still print lines that "
          "would not reach Command::on_line; wait for that process, or redirect its output");
    command_.on_line = command_.on_error_line = nullptr;
  }

 private:
  struct Stream {
    std::string text;
    std::size_t line_start = 0;

    bool has_open_line() const { return line_start < text.size(); }
  };

  void log(std::string line) {
    if (!slot_.process->ending()) slot_.programs.recorder.log(slot_.program.name, std::move(line));
  }

  // A crash would hide an acknowledgement without a line feed, so the search must not pass.
  void doubt_open_line() {
    if (slot_.program.role != ProgramRole::restartable) return;
    if ((command_.on_line && output_.has_open_line()) ||
        (command_.on_error_line && errors_.has_open_line()))
      record_.sometimes[slot_.program.name +
                        " ends its output with a line feed, as Command::on_line needs"] = false;
  }

  void take_line(Stream& stream, std::size_t end) {
    const std::string line = stream.text.substr(stream.line_start, end - stream.line_start);
    stream.line_start = end + 1;
    log(line);
    const auto& take = &stream == &output_ ? command_.on_line : command_.on_error_line;
    if (take) take(line);
  }

  void end_lines(bool has_exited) {
    if (has_exited) doubt_open_line();
    for (Stream* const stream : {&output_, &errors_}) {
      if (stream->has_open_line()) take_line(*stream, stream->text.size());
    }
  }

  void child_ended(const sim::traced::ChildEnding& child) override {
    using Status = sim::traced::ChildEnding::Status;
    const bool has_crashed = child.ending.signal != 0;
    const bool is_handled = child.status == Status::handled;
    if (!is_failure(child.ending) || (is_handled && !has_crashed)) return;
    const CommandResult result{status_of(child.ending), child.ending.signal, "", child.last_errors};
    log(fmt::format("{} ends with status {}{}", child.process, result.status,
                    is_handled ? "" : ", and no parent has waited for it"));
    if (is_handled || !checks_status_) return;
    if (child.status == Status::overdue && !has_crashed)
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
    Stream& stream = number == STDOUT_FILENO ? output_ : errors_;
    if (stream.text.size() + text.size() > kOutputBytesMax)
      co_return give_up(fmt::format("the command prints more than {} MiB; let it print less",
                                    kOutputBytesMax >> 20));
    const bool is_watched = number == STDOUT_FILENO || command_.on_error_line;
    for (const char character : text) {
      if (is_watched && !stream.has_open_line()) line_began_ = owner_.clock().now();
      stream.text += character;
      if (character == '\n') take_line(stream, stream.text.size() - 1);
    }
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
      log(fmt::format("the listing of the real directory {} has the digest {}", name, digest));
  }
  sim::traced::CallLog* call_log() override { return record_.calls.get(); }

  Command command_;
  const bool checks_status_;
  Slot& slot_;
  sim::SimProcess& owner_;
  RunRecord& record_;
  Stream output_;
  Stream errors_;
  MonotonicTime line_began_;  // When the latest line for on_line or on_error_line began.
  std::unique_ptr<sim::traced::Program> program_;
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
