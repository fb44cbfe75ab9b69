// The syntax inside the values of a Compose file: variables, .env files and commands.
// Source: the Compose Specification, "Interpolation" and "env_file".
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/src/readers/sources.hpp"

namespace drydock::readers {

inline constexpr const char* kUseComposeConfig = "give the output of `docker compose config`";

using ComposeVariables = std::map<std::string, SourcedValue>;

inline WorkBudget compose_budget(const std::string& file) {
  return {
      file + ": the project is too large, counting its references; keep only RocketMQ's services",
      std::size_t{64} << 20, 64};
}

// Replaces variables. One that has neither a value nor a default becomes kUnknownText, because the
// shell that starts Compose may set it. The calls throw scenarios::InputError beyond the limits.
struct Interpolation {
  WorkBudget& budget;
  const ComposeVariables& variables;
  std::string place = {};
  const ComposeVariables* earlier = nullptr;  // The lines of an .env file that were read so far.

  std::string expand(std::string_view text, int depth = 0) const;
  std::string substitute(std::string_view expression, int depth) const;
  [[noreturn]] void refuse(const char* why) const;
  // Adds the lines of an .env file to `into`.
  void read_env(const scenarios::Source& file, ComposeVariables& into) const;
};

// Splits a command into words. Compose removes quotes, but starts no shell. It stops at an operator
// of the shell, and `command` keeps the rest from there.
std::vector<std::string> take_compose_words(std::string& command);

}  // namespace drydock::readers
