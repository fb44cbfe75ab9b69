#include "tools/library/thread_state.hpp"

#include <cxxabi.h>

#include "reports/render/plain_text.hpp"
#include "tools/library/assertions.hpp"
#include "tools/library/run_record.hpp"

namespace drydock::library {

ThreadState& thread_state() {
  thread_local ThreadState state;
  return state;
}

void misuse(const std::string& message) {
  const std::string text = reports::plain_lines(message);
  RunRecord* const run = thread_state().run;
  if (run != nullptr && run->usage_error.empty()) run->usage_error = text;
  throw UsageError(text);
}

ExceptionsInFlight& exceptions_in_flight() {
  return *reinterpret_cast<ExceptionsInFlight*>(abi::__cxa_get_globals());
}

}  // namespace drydock::library
