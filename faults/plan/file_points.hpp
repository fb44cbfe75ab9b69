// Crash points before the system calls of RocketMQ's jars. Their names have the form CALL or
// CALL:TEXT. The second form counts only the files whose path contains the text.
#pragma once

#include <algorithm>
#include <array>

#include "faults/plan/fault.hpp"

namespace drydock::faults {

inline constexpr auto kFileCalls =
    std::to_array<std::string_view>({"file.open", "file.write", "file.sync", "file.resize",
                                     "file.rename", "file.remove", "file.mkdir"});

inline bool is_file_point(std::string_view name) {
  return std::ranges::count(kFileCalls, name.substr(0, name.find(':'))) > 0;
}

inline bool is_at_call(std::string_view name, std::string_view call, std::string_view path) {
  return name.starts_with(call) && (name == call || path.contains(name.substr(call.size() + 1)));
}

// Returns the name of any kind of crash point.
inline std::string point_name(const AtCrashPoint& at) {
  return at.own_name.empty() ? std::string(drydock::name_of(at.point)) : at.own_name.text();
}

}  // namespace drydock::faults
