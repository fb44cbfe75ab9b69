// Pure: checked access to an optional.
#pragma once

#include <utility>

#include "engine/types/ensure.hpp"

namespace drydock {

// Returns the value of an optional that an invariant keeps filled. An empty one fails as an ENSURE
// at the caller's line does. Do not use it for an optional that bad input can leave empty.
template <class Optional>
constexpr decltype(auto) present(Optional&& optional, const char* file = __builtin_FILE(),
                                 int line = __builtin_LINE()) {
  if (!optional.has_value()) [[unlikely]]
    ensure_failed("the optional has a value", file, line);
  return *std::forward<Optional>(optional);
}

}  // namespace drydock
