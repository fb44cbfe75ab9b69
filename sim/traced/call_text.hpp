// System calls as text, for the log. These functions only read the program's memory.
#pragma once

#include <string>

#include "sim/traced/tracee.hpp"

namespace drydock::sim::traced {

// Returns a text such as `close(fd=3)`.
std::string call_text(const Tracee& tracee, Word number, const Arguments& arguments);
// Returns the result as the program gets it, with the bytes that the call has stored.
std::string result_text(const Tracee& tracee, Word number, const Arguments& arguments, Word result);
// Returns the text in quotes, with escapes for everything but printable ASCII.
std::string quoted_text(std::string_view text);

}  // namespace drydock::sim::traced
