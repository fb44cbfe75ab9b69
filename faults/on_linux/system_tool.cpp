#include "faults/on_linux/system_tool.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <stdexcept>

#include "faults/on_linux/child_process.hpp"

namespace drydock::faults {
namespace {

// Returns an empty string if the tool is not in PATH.
std::string path_of(const SystemTool& tool) {
  const char* const variable = std::getenv("PATH");
  std::istringstream directories(variable == nullptr ? "" : variable);
  for (std::string directory; std::getline(directories, directory, ':');) {
    std::string path = std::filesystem::absolute(std::filesystem::path(directory) / tool.name);
    if (::access(path.c_str(), X_OK) == 0) return path;
  }
  return "";
}

}  // namespace

std::optional<std::string> why_missing(const SystemTool& tool) {
  if (!path_of(tool).empty()) return std::nullopt;
  return fmt::format("{} is not in PATH; install the package {}", tool.name, tool.package);
}

void run_tool(const SystemTool& tool, std::vector<std::string> arguments,
              std::vector<int> inherited) {
  if (const std::optional<std::string> why = why_missing(tool)) throw std::runtime_error(*why);
  arguments.insert(arguments.begin(), tool.name);
  Pipe output;
  const pid_t child = start_child({.program = path_of(tool),
                                   .arguments = arguments,
                                   .output = output.write_end.get(),
                                   .inherited = std::move(inherited)});
  output.write_end.close();
  const std::string text = read_to_end(output.read_end);
  if (wait_for_child(child) == 0) return;
  throw std::runtime_error(
      fmt::format("{} ({}) failed: {}", tool.name, tool.package, text.substr(0, text.find('\n'))));
}

}  // namespace drydock::faults
