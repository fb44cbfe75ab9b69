// The seccomp filter, which decides the system calls that stop a thread.
#pragma once

#include <linux/filter.h>

#include <vector>

#include "sim/traced/errors.hpp"

namespace drydock::sim::traced {

// With this as their fourth argument, execve and exit_group pass. The launch needs that.
inline constexpr Word kLaunchMark = 0x6472'7964'6f63'6b21;

using Filter = std::vector<sock_filter>;

// Returns the filter for the table of system calls.
Filter call_filter();

}  // namespace drydock::sim::traced
