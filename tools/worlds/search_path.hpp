// Environment variables and the programs on PATH.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace drydock::cli {

// Returns an empty string if the variable is not set.
std::string environment_variable(const char* name);
// Splits a list with colons, such as PATH.
std::vector<std::filesystem::path> paths_in(const std::string& list);
bool is_program(const std::filesystem::path& path);
std::optional<std::filesystem::path> program_on_path(const char* name);
// Returns the directory of Drydock's cache, which may not exist. It is relative if neither HOME nor
// XDG_CACHE_HOME is set.
std::filesystem::path cache_directory();

}  // namespace drydock::cli
