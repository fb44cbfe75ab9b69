#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <span>
#include <sstream>

#include "engine/types/nearest_name.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/earlier_verdicts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace {

using drydock::scenarios::InputError;

// Returns the command that the leading words select. CLI11 would report an unknown command as a
// missing one, so this function throws for both. It prints the help first if the command is
// missing.
const CLI::App& selected_command(const CLI::App& app, std::span<char* const> words) {
  std::vector<std::string> known;
  for (const CLI::App* command : app.get_subcommands({})) {
    if (!words.empty() && command->get_name() == words.front()) {
      return selected_command(*command, words.subspan(1));
    }
    known.push_back(command->get_name());
  }
  if (known.empty()) return app;
  if (words.empty()) {
    drydock::cli::print(app.help());
    throw InputError("a subcommand is required");
  }
  if (words.front()[0] == '-') return app;
  throw InputError(drydock::cli::unknown_name("command", words.front(), known));
}

// CLI11 takes the value of an unknown option for an argument, and then reports a problem with that.
// Returns an empty string if all long options are known.
std::string unknown_option(const CLI::App& command, std::span<char* const> words) {
  for (const std::string word : words) {
    if (word == "--") break;
    const std::string name = word.substr(0, word.find('='));
    if (!name.starts_with("--") || command.get_option_no_throw(name) != nullptr) continue;
    std::vector<std::string> known;
    for (const CLI::Option* option : command.get_options()) {
      for (const std::string& each : option->get_lnames()) known.push_back("--" + each);
    }
    drydock::NearestName nearest(name);
    for (const std::string& each : known) nearest.consider(each);
    return "there is no option " + name +
           (nearest.name().empty() ? "" : fmt::format(" (did you mean {}?)", nearest.name()));
  }
  return "";
}

// A mistyped configuration is taken for a drill, which the options of the main job then exclude.
// Returns an empty string for other errors.
std::string unwanted_scenario(const CLI::App& command, const CLI::ParseError& error) {
  if (error.get_name() != "ExcludesError" || !std::string_view(error.what()).contains("scenario"))
    return "";
  const std::string& path = command.get_option("scenario")->results().front();
  return fmt::format("{0}, and {1} was taken for one. If it is your cluster, {2}", error.what(),
                     drydock::cli::path_word(path),
                     ::access(path.c_str(), F_OK) == 0 ? "give it with --conf"
                                                       : "check its name: there is no such file");
}

// The parser prints the help and the version.
int run_command(CLI::App& app, const std::function<int()>& chosen, int argc, char** argv) {
  const CLI::App& command = selected_command(app, {argv + 1, argv + argc});
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    std::string unknown = unknown_option(command, {argv + 1, argv + argc});
    if (unknown.empty()) unknown = unwanted_scenario(command, error);
    throw InputError(fmt::format("{}; see `{} --help`",
                                 drydock::cli::printable(unknown.empty() ? error.what() : unknown),
                                 drydock::cli::command_path(command)));
  }
  const int status = chosen();
  drydock::cli::throw_deferred_write_error();
  return status;
}

// Runs the command. If it ends with an error, no earlier verdict stays in its place.
int run_or_invalidate(CLI::App& app, const std::function<int()>& chosen, int argc, char** argv) {
  const auto remove_verdicts = [&app, words = std::vector<std::string>(argv + 1, argv + argc)] {
    for (const std::string& word : words) {
      if (!app.get_subcommands([&word](CLI::App* each) { return each->get_name() == word; })
               .empty())
        return drydock::cli::remove_earlier_verdicts(word, words);
    }
    return false;
  };
  try {
    return run_command(app, chosen, argc, argv);
  } catch (const InputError& error) {
    if (!remove_verdicts()) throw;
    throw InputError(fmt::format("{} (the earlier reports were removed)", error.what()));
  } catch (...) {
    remove_verdicts();
    throw;
  }
}

// Whoever reads the answer must not take a part of it for the whole.
void check_standard_output() {
  errno = 0;
  std::fflush(stdout);
  if (std::ferror(stdout) == 0) return;
  // The reason of a write before is gone. Another one tells it; the output is cut in any case.
  if (errno == 0) (void)!::write(STDOUT_FILENO, "\n", 1);
  const std::string reason = errno == 0 ? "" : std::string(": ") + std::strerror(errno);
  throw InputError("standard output: cannot be written" + reason);
}

// Prints each line of the message with the program's name, and returns `status`.
int report_error(int status, const char* message) {
  std::istringstream lines(message);
  for (std::string line; std::getline(lines, line);) {
    std::fprintf(stderr, "drydock: %s\n", drydock::cli::printable(line).c_str());
  }
  return status;
}

}  // namespace

int main(int argc, char** argv) {
  // A write beyond the file size limit then fails with an error instead of ending the process.
  std::signal(SIGXFSZ, SIG_IGN);
  // `drydock help WORDS` means `drydock WORDS --help`.
  std::string help_flag = "--help";
  if (argc > 1 && std::string_view(argv[1]) == "help") {
    std::shift_left(argv + 1, argv + argc, 1);
    argv[argc - 1] = help_flag.data();
  }
  CLI::App app;
  std::function<int()> chosen;
  drydock::cli::add_commands(app, chosen);
  try {
    const int status = run_or_invalidate(app, chosen, argc, argv);
    check_standard_output();
    return status;
  } catch (const drydock::cli::Interrupted&) {
    return drydock::cli::kInterrupted;
  } catch (const InputError& error) {
    return report_error(drydock::cli::kInputWrong, error.what());
  } catch (const drydock::cli::OutOfMemory& error) {
    return report_error(drydock::cli::kInconclusive, error.what());
  } catch (const std::bad_alloc&) {
    return report_error(drydock::cli::kInputWrong,
                        "out of memory; raise ulimit -v, or use a smaller input or fewer seeds");
  } catch (const std::exception& error) {
    return report_error(drydock::cli::kInternalError, error.what());
  }
}
