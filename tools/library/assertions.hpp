// The checks that a simulated test can make, inside its programs or after Sim::run.
#pragma once

#include <source_location>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>

#include "engine/runtime/task.hpp"

namespace drydock {

// The test uses the library wrongly. The message starts with the name of the call. This is never a
// finding: explore() and replay() throw it to their caller, even if a program has caught it.
class UsageError : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

// Fails the run unless `holds`, and then leaves the caller with an exception. The run fails even if
// that is caught. While a failure is shrunk, only a failure at the same line counts as the same.
void require(bool holds, std::string_view message,
             std::source_location where = std::source_location::current());

// Makes a search inconclusive unless `holds` is true at least once, in any of its runs.
void sometimes(bool holds, const std::string& what);

namespace library {

[[noreturn]] void unexpected_error(Error error, std::source_location where);

template <class T>
T awaited(Task<T>& task);
template <class Awaiter>
auto awaited(Awaiter& awaiter) -> decltype(awaiter.await_resume());
// The type of `co_await operation`.
template <class Operation>
using Awaited = decltype(awaited(std::declval<Operation&>()));

// Gives tasks and awaiters one form. An awaiter cannot be moved, so it must outlive the task.
template <class T>
Task<T> as_task(Task<T>& task) {
  return std::move(task);
}
template <class Awaiter>
Task<Awaited<Awaiter>> as_task(Awaiter& awaiter) {
  co_return co_await awaiter;
}

}  // namespace library

// Returns the value of a result, or fails the run with its error.
template <class T>
T must(Result<T> result, std::source_location where = std::source_location::current()) {
  if (!result) library::unexpected_error(result.error(), where);
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

namespace library {

template <class T>
Task<T> must_succeed(Task<Result<T>> task, std::source_location where) {
  Result<T> result = co_await std::move(task);
  co_return must(std::move(result), where);
}

}  // namespace library

// `co_await must(operation)` returns the operation's value, or fails the run with its error.
template <class Operation>
Task<typename library::Awaited<Operation>::value_type> must(
    Operation&& operation, std::source_location where = std::source_location::current()) {
  return library::must_succeed(library::as_task(operation), where);
}

}  // namespace drydock
