// Keeps a test that aborts or crashes from taking its plan with it.
#pragma once

#include <functional>
#include <string>

namespace drydock::library {

// Calls `body`, and returns true if it called abort(). Its stack is then dropped without
// destructors. After a signal such as SIGSEGV, memory cannot be trusted: `last_words` goes to
// standard error, and the signal has its previous effect. A call of exit() prints them too, and has
// the status 1. Several threads can be in this call.
bool aborts(const std::string& last_words, const std::function<void()>& body);

}  // namespace drydock::library
