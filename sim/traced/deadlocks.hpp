// Finds processes that can never continue.
//
// A thread is blocked if it waits without a time-out for a futex, a child, a pipe, a Unix socket or
// a file lock. Only certain processes can end each such wait. A set of processes is deadlocked if
// all their threads are blocked, and no process outside the set can end any of these waits.
#pragma once

#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {

// Describes the deadlocked processes of the host, if the tree has any of them. Otherwise the result
// is empty.
std::string deadlock_in(const ProcessTree& tree);

// Returns an indented line for each thread. Each line begins with a line feed.
std::string latest_calls_of(const std::vector<const Process*>& processes);

}  // namespace drydock::sim::traced
