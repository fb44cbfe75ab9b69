// Runs a thread from stop to stop, and decides when other threads get their turn.
#pragma once

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

// Returns when the thread or its program has ended.
Task<void> thread_loop(Process& process, Thread& thread);

// Returns the reason for giving up on a thread that still spins `when`.
std::string spin_message(const Thread& thread, std::string_view when);

}  // namespace drydock::sim::traced
