// The special files that depend on the process: /proc/self, its aliases in /dev, and /dev/shm.
#pragma once

#include <optional>

#include "sim/traced/open_file.hpp"

namespace drydock::sim::traced {

inline constexpr std::string_view kMemoryDirectory = "/dev/shm";

// Returns the target of a link that leads to another path, or nothing.
std::optional<std::string> link_of_process(Process& process, const std::string& name);
// Returns what readlink(2) shows. Unlike the first function, it also covers descriptors without a
// path, such as pipes.
std::optional<std::string> link_text_of(Process& process, const std::string& name);
// Opens /proc/self/fd or /dev/shm. Any other name gives an empty directory.
std::shared_ptr<OpenFile> open_special_directory(const std::string& name, int flags);
// Returns true for /proc/self, and for /proc/PID of an existing process. These cannot be opened.
bool is_directory_of_process(const Process& process, const std::string& name);
// Returns null if `name` is none of these files. The descriptor of a pipe or a stream is
// duplicated.
std::shared_ptr<OpenFile> open_of_process(Process& process, const std::string& name, int flags);

}  // namespace drydock::sim::traced
