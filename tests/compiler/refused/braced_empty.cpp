// Refused: an aggregate with default member initialisers, made by empty braces in the call.
//
// The reason is g++ 12.2: -O0 crash, -O2 crash, -O2 sanitized crash.
// Seen with g++ 16: -O0 right, -O2 right, -O2 sanitized right.
// Seen with clang++ 22: -O2 right, -O1 sanitized right.
// Lint: brace-in-await
#include "tests/compiler/task.hpp"

using namespace idiom;

struct Options {
  int key = 1;
  Tracked label = Tracked(2);
};

Task<int> acquire(Options options) {
  co_await Park();
  co_return options.key + options.label.number();
}

Task<int> story() {
  const int sum = co_await acquire({});
  co_return sum;
}

int main() { return holds(story, 3) ? 0 : 1; }
