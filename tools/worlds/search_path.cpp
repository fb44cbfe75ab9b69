#include "tools/worlds/search_path.hpp"

#include <unistd.h>

#include <cstdlib>
#include <sstream>

namespace drydock::cli {

namespace fs = std::filesystem;

std::string environment_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::vector<fs::path> paths_in(const std::string& list) {
  std::vector<fs::path> paths;
  std::istringstream stream(list);
  for (std::string path; std::getline(stream, path, ':');) {
    if (!path.empty()) paths.emplace_back(path);
  }
  return paths;
}

bool is_program(const fs::path& path) {
  std::error_code unknown;
  return fs::is_regular_file(path, unknown) && ::access(path.c_str(), X_OK) == 0;
}

std::optional<fs::path> program_on_path(const char* name) {
  for (const fs::path& directory : paths_in(environment_variable("PATH"))) {
    if (is_program(directory / name)) return fs::absolute(directory / name);
  }
  return std::nullopt;
}

fs::path cache_directory() {
  const fs::path base = environment_variable("XDG_CACHE_HOME");
  return (base.is_absolute() ? base : fs::path(environment_variable("HOME")) / ".cache") /
         "drydock";
}

}  // namespace drydock::cli
