// What the free functions of the library, such as require(), know about their caller.
#pragma once

#include <string>

namespace drydock::library {

struct RunRecord;
class Fiber;

struct ThreadState {
  RunRecord* run = nullptr;  // Null outside a test.
  Fiber* fiber = nullptr;    // Null outside blocking code.
  bool killed = false;       // Whether the blocking code of a killed process is unwinding.
};
ThreadState& thread_state();

// Leaves the user's code after a failure or a kill. It is not a std::exception, so that ordinary
// handlers let it pass.
struct Unwind {};

// Records a UsageError in the current run, if there is one, and throws it.
[[noreturn]] void misuse(const std::string& message);

// The exceptions that a thread is throwing or handling (Itanium C++ ABI, section 2.2.2). They
// belong to a stack, so code that changes stacks must exchange them.
struct ExceptionsInFlight {
  void* caught = nullptr;
  unsigned int uncaught = 0;
};
ExceptionsInFlight& exceptions_in_flight();

}  // namespace drydock::library
