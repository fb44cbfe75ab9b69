// Finds the files that another input names, such as the mounts of a Compose file.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/readers/reader_text.hpp"

namespace drydock::readers {

// Returns the file at a path, or nothing if there is none.
using FileFinder = std::function<std::optional<scenarios::Source>(const std::string& path)>;

// This is the FileFinder for this machine. It opens only regular files, so it never waits for a
// pipe.
std::optional<scenarios::Source> file_if_present(const std::string& path);

// `path` is valid on another machine. Returns the file in the directory of `neighbour` that matches
// the longest end of it.
std::optional<scenarios::Source> copy_beside(const std::string& neighbour, const std::string& path,
                                             const FileFinder& find);

// Throws scenarios::InputError if `file` refers to more brokers than a drill can have.
void check_broker_count(const std::string& file, std::size_t count);

}  // namespace drydock::readers
