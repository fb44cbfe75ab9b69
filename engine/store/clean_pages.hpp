// Clean pages that the disk lacks. Linux marks a page clean when its writeback has failed, keeps it
// in the cache, and tells the error once. A process that starts afterwards reads bytes that no sync
// will ever write, and cannot tell them from the others (Rebello et al., "Can Applications Recover
// from fsync Failures?", ATC 2020).
#pragma once

#include "engine/runtime/file_system.hpp"

namespace drydock {

// Stores every cached page of the file that is not all zeros again, and syncs them. After a boot
// there are none. Nobody else may write to the file meanwhile. Errors: those of MappedFile.
Task<Result<void>> rewrite_cached_pages(Worker& worker, MappedFile& file);

}  // namespace drydock
