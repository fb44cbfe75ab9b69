// Data that embed.py generates during the build.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace drydock::sim::traced {

// Returns the shared library that is built from shim.cpp.
std::string_view shim_library();

// Returns the name of a system call, or its number if the system's headers do not know it.
std::string call_name(std::int64_t number);

}  // namespace drydock::sim::traced
