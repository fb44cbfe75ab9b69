// A producer or a consumer as data, so that a world can run RocketMQ's own client for it.
#pragma once

#include <variant>

#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/workload/destination.hpp"
#include "scenarios/src/workload/recorder.hpp"

namespace drydock::scenarios {

struct ClientProgram {
  std::variant<ProducerSpec, ConsumerSpec> spec;
  Destination destination;
  Recorder* recorder = nullptr;  // It outlives the process.

  // Returns the value of the key `client`.
  std::string wanted() const {
    return std::visit([](const auto& each) { return each.client; }, spec);
  }
};

}  // namespace drydock::scenarios
