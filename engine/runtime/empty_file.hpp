// Empties an open file, as O_TRUNC does.
#pragma once

#include "engine/runtime/file_system.hpp"

namespace drydock {

// An empty file is left alone. O_TRUNC does not truncate a new file either, and a truncation would
// make ext4 write the file back when it is closed.
inline Task<Result<void>> make_empty(File& file, Worker& worker) {
  if (file.size().value_or(1) == 0) co_return Result<void>();
  co_return co_await file.truncate(worker, 0);
}

}  // namespace drydock
