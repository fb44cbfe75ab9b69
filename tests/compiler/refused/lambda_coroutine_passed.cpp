// Refused: a capturing lambda that is a coroutine, passed as a temporary to what starts it.
// The language gives this meaning: the closure, and what it captured, are gone when the task runs.
//
// Seen with g++ 16: -O0 wrong, -O2 wrong, -O2 sanitized crash.
// Seen with clang++ 22: -O2 wrong, -O1 sanitized crash.
// Lint: lambda-coroutine
#include "tests/compiler/task.hpp"

using namespace idiom;

template <class Function>
Task<int> started_by(const Function& function) {
  return function();
}

Task<int> story() {
  const Tracked value(3);
  Task<int> task = started_by([value]() -> Task<int> {
    co_await Park();
    co_return value.number();
  });
  const int number = co_await std::move(task);
  co_return number;
}

int main() { return holds(story, 3) ? 0 : 1; }
