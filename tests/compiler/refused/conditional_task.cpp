// Refused: ?: between two tasks as what is awaited.
//
// The reason is g++ 12.2: -O0 crash, -O2 crash, -O2 sanitized crash.
// Seen with g++ 16: -O0 right, -O2 right, -O2 sanitized right.
// Seen with clang++ 22: -O2 right, -O1 sanitized right.
// Lint: conditional-in-await
#include "tests/compiler/task.hpp"

using namespace idiom;

Task<int> number_of(Tracked value) {
  co_await Park();
  co_return value.number();
}

bool first = true;

Task<int> story() {
  const int number = co_await (first ? number_of(Tracked(3)) : number_of(Tracked(4)));
  co_return number;
}

int main() { return holds(story, 3) ? 0 : 1; }
