#include "scenarios/src/readers/referenced_file.hpp"

#include <fmt/core.h>

#include <filesystem>

#include "scenarios/src/readers/input_file.hpp"

namespace drydock::readers {

std::optional<scenarios::Source> file_if_present(const std::string& path) {
  std::error_code error;
  const bool regular = std::filesystem::is_regular_file(path, error);
  if (!regular && error != std::errc::too_many_symbolic_link_levels) return std::nullopt;
  return scenarios::Source{path, read_file(path)};
}

std::optional<scenarios::Source> copy_beside(const std::string& neighbour, const std::string& path,
                                             const FileFinder& find) {
  constexpr std::size_t kLongestPath = 4096;
  if (path.size() > kLongestPath) return std::nullopt;
  const std::string folder = neighbour.substr(0, neighbour.rfind('/') + 1);
  for (std::size_t at = path.find_first_not_of("./"); at != path.npos;
       at = path.find_first_not_of("./", path.find('/', at))) {
    if (auto file = find(folder + path.substr(at))) return file;
  }
  return std::nullopt;
}

void check_broker_count(const std::string& file, std::size_t count) {
  constexpr std::size_t kCountMax = 256;
  if (count <= kCountMax) return;
  refuse_input(fmt::format(
      "{}: describes more than {} processes, which is the limit; give a part of the cluster", file,
      kCountMax));
}

}  // namespace drydock::readers
