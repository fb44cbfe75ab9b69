// Finds the simulated target that behaves like a device, from the cases in which targets differ.
#pragma once

#include "tools/validate/checks.hpp"

namespace drydock::validate {

struct Comparison {
  std::string target;
  std::vector<std::string> differences;  // The names of cases.
};

// Returns one transcript for each case.
Task<std::vector<Transcript>> record_cases(Session& session);

// Compares a device with each target, and returns the nearest first. The differences that change
// how fencing works outweigh all others: the key by which a preempt finds the holder, whether there
// is a preempt-and-abort, and what happens to writes in flight.
std::vector<Comparison> compare_with_targets(const std::vector<Transcript>& device,
                                             Draining draining);

}  // namespace drydock::validate
