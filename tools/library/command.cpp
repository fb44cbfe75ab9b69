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

// Connects one execution of a command with the run.
class CommandRun final : sim::traced::Supervisor {
 public:
  CommandRun(Process& process, const Command& command)
      : process_(process),
        command_(command),
        slot_(slot_of(process)),
        record_(*thread_state().run) {}
  ~CommandRun() {
    std::erase(slot_.programs.commands, program_.get());
    if (slot_.programs.healed && process_.now() - line_began_ > kOpenLineMax) doubt_open_line();
  }

  Task<CommandResult> run() {
    record_.ran_commands = true;
    auto& owner = dynamic_cast<sim::SimProcess&>(process_.context.scope.process());
    program_ = sim::traced::start_program(owner, traced_options(command_), *this);
    // After give_up, the run ends before the test's code can see a result.
    if (program_ == nullptr) co_await process_.sleep(Duration::max());
    slot_.programs.commands.push_back(program_.get());
    const sim::traced::Ending ending = co_await program_->run();
    if (ending.signal == 0) doubt_open_line();
    for (Stream* const stream : {&output_, &errors_}) {
      if (stream->has_open_line()) take_line(*stream, stream->text.size());
    }
    const int status = ending.signal == 0 ? ending.status : kSignalStatus + ending.signal;
    process_.log(fmt::format("the command ends with status {}", status));
    CommandResult result{status, ending.signal, std::move(output_.text), std::move(errors_.text)};
    co_return result;
  }

 private:
  struct Stream {
    std::string text;
    std::size_t line_start = 0;

    bool has_open_line() const { return line_start < text.size(); }
  };

  // A crash would hide an acknowledgement without a line feed, so the search must not pass.
  void doubt_open_line() {
    if (slot_.program.role != ProgramRole::restartable) return;
    if ((command_.on_line && output_.has_open_line()) ||
        (command_.on_error_line && errors_.has_open_line()))
      record_.sometimes[process_.name() +
                        " ends its output with a line feed, as Command::on_line needs"] = false;
  }

  void take_line(Stream& stream, std::size_t end) {
    const std::string line = stream.text.substr(stream.line_start, end - stream.line_start);
    stream.line_start = end + 1;
    process_.log(line);
    const auto& take = &stream == &output_ ? command_.on_line : command_.on_error_line;
    if (take) take(line);
  }

  Task<void> printed(int number, std::string_view text) override {
    Stream& stream = number == STDOUT_FILENO ? output_ : errors_;
    if (stream.text.size() + text.size() > kOutputBytesMax)
      co_return give_up(fmt::format("the command prints more than {} MiB; let it print less",
                                    kOutputBytesMax >> 20));
    const bool is_watched = number == STDOUT_FILENO || command_.on_error_line;
    for (const char character : text) {
      if (is_watched && !stream.has_open_line()) line_began_ = process_.now();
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
    record_.abandon(process_.name() + ": " + reason);
  }
  // The line makes the listing a part of the fingerprint.
  void lists_real_directory(const std::string& name, const std::string& digest) override {
    if (std::exchange(record_.listings[name], digest) != digest)
      process_.log(
          fmt::format("the listing of the real directory {} has the digest {}", name, digest));
  }
  sim::traced::CallLog* call_log() override { return record_.calls.get(); }

  Process& process_;
  const Command& command_;
  Slot& slot_;
  RunRecord& record_;
  Stream output_;
  Stream errors_;
  MonotonicTime line_began_;  // When the latest line for on_line or on_error_line began.
  std::unique_ptr<sim::traced::Program> program_;
};

Task<CommandResult> run_copy(Process& process, std::unique_ptr<const Command> command) {
  CommandRun run(process, *command);
  co_return co_await run.run();
}

std::string failure_text(const std::string& name, const CommandResult& result) {
  std::string text = fmt::format("{} ends with status {}", name, result.status);
  if (result.signal != 0) text += fmt::format(" ({})", strsignal(result.signal));
  std::string last = result.errors.empty() ? result.output : result.errors;
  last.erase(last.find_last_not_of('\n') + 1);
  if (!last.empty()) text += ": " + last.substr(last.rfind('\n') + 1);
  if (result.errors.contains("No such file") || result.errors.contains("ClassNotFound"))
    text += "; if a real file is missing, add it to Command::real_paths";
  return text;
}

Task<void> run_to_success(Process& process, const Command& command) {
  const CommandResult result = co_await run_command(process, command);
  RunRecord& record = *thread_state().run;
  // The status of a verifier or a client is a check. That a program has merely run is none.
  record.checked |= slot_of(process).program.role != ProgramRole::restartable;
  const bool terminated =
      process.context.terminate.is_set() && result.status == kSignalStatus + SIGTERM;
  if (result.status == 0 || terminated) co_return;
  record.fail(fmt::format("{} status {}", process.name(), result.status),
              failure_text(process.name(), result));
}

}  // namespace
}  // namespace library

Task<CommandResult> run_command(Process& process, const Command& command) {
  return library::run_copy(process, std::make_unique<const Command>(command));
}

SimProgram command(Command command) {
  return [command = std::move(command)](Process& process) {
    return library::run_to_success(process, command);
  };
}

}  // namespace drydock
