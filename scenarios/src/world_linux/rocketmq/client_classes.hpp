// The compiled Java client in the cache. `prepare_rocketmq` puts it there.
#pragma once

#include <string>

#include "scenarios/src/world_linux/rocketmq_runner.hpp"

namespace drydock::scenarios {

// Returns the directory of the classes. Its name depends on the source, the JDK and the jars.
std::string client_classes_of(const RocketMqInstall& install);

}  // namespace drydock::scenarios
