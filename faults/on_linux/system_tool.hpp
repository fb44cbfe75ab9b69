// Programs of the system that Drydock runs and waits for.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace drydock::faults {

struct SystemTool {
  const char* name;
  const char* package;  // The Debian package that has it.
};

// Returns one line with the remedy if the tool is not in PATH.
std::optional<std::string> why_missing(const SystemTool& tool);

// The descriptors in `inherited` stay open. Throws std::runtime_error if the tool fails.
void run_tool(const SystemTool& tool, std::vector<std::string> arguments,
              std::vector<int> inherited = {});

}  // namespace drydock::faults
