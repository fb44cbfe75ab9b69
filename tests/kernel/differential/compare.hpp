// Compares what the simulator and the kernel answered to the same commands.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "tools/validate/session.hpp"

namespace drydock::test {

// Returns a variable that the job sets.
inline std::string job_setting(const char* name) {
  const char* const value = std::getenv(name);
  if (value == nullptr) throw std::runtime_error(std::string(name) + " is not set");
  return value;
}

// Returns the lines up to the first difference, or an empty text if there is none. Each line has
// the command and the simulator's answer.
inline std::string first_difference(const validate::Transcript& simulated,
                                    const validate::Transcript& kernel) {
  std::string text;
  for (std::size_t i = 0; i < simulated.size() && i < kernel.size(); ++i) {
    text += simulated[i].line + " => " + simulated[i].answer;
    if (simulated[i] != kernel[i]) return text + ", but on the kernel " + kernel[i].answer;
    text += "; ";
  }
  return simulated.size() == kernel.size() ? "" : text + "one transcript ends here";
}

}  // namespace drydock::test
