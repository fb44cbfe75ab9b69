#include "tools/library/assertions.hpp"

#include <fmt/format.h>

#include "tools/library/run_record.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock {
namespace library {
namespace {

RunRecord& run_of_check(std::string_view call) {
  if (thread_state().run != nullptr) return *thread_state().run;
  misuse(fmt::format("{}: no test is running; call it inside explore() or replay()", call));
}

[[noreturn]] void fail_check(RunRecord& run, std::string_view message, std::source_location where) {
  const std::string place = fmt::format("{}:{}", where.file_name(), where.line());
  // After a kill, every operation returns an error that the real process would never have seen.
  if (!thread_state().killed) run.fail(place, fmt::format("{}: {}", place, message));
  throw Unwind();
}

}  // namespace

void unexpected_error(Error error, std::source_location where) {
  fail_check(run_of_check("must"), fmt::format("unexpected error: {}", name_of(error.code())),
             where);
}

}  // namespace library

void require(bool holds, std::string_view message, std::source_location where) {
  library::RunRecord& run = library::run_of_check("require");
  run.checked = true;
  if (!holds) library::fail_check(run, message, where);
}

void sometimes(bool holds, const std::string& what) {
  library::run_of_check("sometimes").sometimes[what] |= holds && !library::thread_state().killed;
}

}  // namespace drydock
