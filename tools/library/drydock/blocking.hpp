// Ordinary blocking code as a simulated program. Link with the package drydock-blocking.
//
// The code runs on a stack of its own, which is suspended while it waits. When its process is
// killed, the stack is unwound so that its memory, files and sockets are released. No further
// operation takes place.
#pragma once

#include <exception>
#include <functional>
#include <optional>

#include "tools/library/drydock/sim.hpp"

namespace drydock {

// Runs `body`, which can call block_on. A coroutine can await it, and several can run together.
Task<void> run_blocking(std::function<void()> body);

// Returns a program, a client or a verifier that runs `main` as blocking code.
SimProgram blocking(std::function<void(Process&)> main);

// Blocking code must return void. A coroutine would never start, and an error would be ignored.
template <class Body>
  requires(!std::is_void_v<std::invoke_result_t<Body>>)
Task<void> run_blocking(Body must_return_void) = delete;
template <class Main>
  requires(!std::is_void_v<std::invoke_result_t<Main, Process&>>)
SimProgram blocking(Main must_return_void) = delete;

// Unwinds the stack if the process has been killed. Call it after C code that has used
// try_block_on, before acting on its result.
void stop_if_killed();

namespace library {

// Returns when the task has ended, and rethrows its exception. Returns at once after a kill.
void suspend_on(const char* call, Task<void> task);

template <class T>
Task<void> store_result(Task<T> task, std::optional<T>& stored) {
  T result = co_await std::move(task);
  stored.emplace(std::move(result));
}

}  // namespace library

// Does in blocking code what `co_await operation` does in a coroutine. It throws if the process is
// killed, so destructors and callbacks of C code must use try_block_on.
template <class Operation>
library::Awaited<Operation> block_on(Operation&& operation) {
  if constexpr (std::is_void_v<library::Awaited<Operation>>) {
    library::suspend_on("block_on", library::as_task(operation));
    stop_if_killed();
  } else {
    std::optional<library::Awaited<Operation>> result;
    library::suspend_on("block_on", library::store_result(library::as_task(operation), result));
    stop_if_killed();
    ENSURE(result.has_value());
    return std::move(*result);
  }
}

// Like block_on, for an operation that returns a Result. Once the process is killed, it returns the
// error `cancelled`, so that C code can leave by its own error paths.
template <class Operation>
library::Awaited<Operation> try_block_on(Operation&& operation) {
  std::optional<library::Awaited<Operation>> result;
  library::suspend_on("try_block_on", library::store_result(library::as_task(operation), result));
  if (!result) return ErrorCode::cancelled;
  return std::move(*result);
}

}  // namespace drydock
