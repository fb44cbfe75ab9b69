// A simulated device with three hosts, on which the same scripts run as on a real one.
#pragma once

#include <functional>

#include "sim/disk/reservation_options.hpp"
#include "tools/validate/session.hpp"

namespace drydock::validate {

struct SimulatedDevice {
  sim::ReservationOptions reservations;
  std::int64_t write_slowdown = 1;  // Writes take this many times as long as usual.
};

// A task that uses the paths of the hosts A, B and C.
using PathProgram = std::function<Task<void>(Context&, std::vector<Path*>)>;

// Runs `program` to its end, in virtual time.
void simulate(const SimulatedDevice& device, const PathProgram& program);

}  // namespace drydock::validate
