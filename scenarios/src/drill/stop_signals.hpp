// The values of stop_signal, which a drill and the file of a real node state in the same way.
#pragma once

#include "scenarios/src/drill/word.hpp"

namespace drydock::scenarios {

// These are the numbers of Linux on x86-64 and ARM; see signal(7).
inline constexpr auto kStopSignals = std::to_array<Word<int>>({{"SIGTERM", 15},
                                                               {"SIGINT", 2},
                                                               {"SIGQUIT", 3},
                                                               {"SIGHUP", 1},
                                                               {"SIGUSR1", 10},
                                                               {"SIGUSR2", 12},
                                                               {"SIGKILL", 9}});

}  // namespace drydock::scenarios
