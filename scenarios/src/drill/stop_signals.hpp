// The values of stop_signal, which a drill and the file of a real node state in the same way.
#pragma once

#include <csignal>

#include "scenarios/src/drill/word.hpp"

namespace drydock::scenarios {

inline constexpr auto kStopSignals = std::to_array<Word<int>>({{"SIGTERM", SIGTERM},
                                                               {"SIGINT", SIGINT},
                                                               {"SIGQUIT", SIGQUIT},
                                                               {"SIGHUP", SIGHUP},
                                                               {"SIGUSR1", SIGUSR1},
                                                               {"SIGUSR2", SIGUSR2},
                                                               {"SIGKILL", SIGKILL}});

}  // namespace drydock::scenarios
