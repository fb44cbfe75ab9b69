// The placeholders in the commands of a drill, such as ${name_servers}.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "scenarios/src/drill/drill.hpp"

namespace drydock::scenarios {

inline constexpr const char* kNameServersPlaceholder = "name_servers";
inline constexpr const char* kIncarnationPlaceholder = "incarnation";
inline constexpr std::string_view kAddressSuffix = ".ip";
inline constexpr std::string_view kVariablePrefix = "env:";

// Replaces each ${NAME} for which `value_of` returns a text. Shells and Spring use the same
// syntax, so the others stay as they are.
std::string substituted(
    const std::string& text,
    const std::function<std::optional<std::string>(const std::string& name)>& value_of);

// Returns the host of each name that a program can use for an address.
std::map<std::string, std::string> hosts_by_name(const Drill& drill);

}  // namespace drydock::scenarios
