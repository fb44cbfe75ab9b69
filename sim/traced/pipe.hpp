// Pipes and FIFOs. Sources: pipe(7), fifo(7).
#pragma once

#include <array>
#include <optional>

#include "sim/traced/host_tables.hpp"
#include "sim/traced/open_file.hpp"

namespace drydock::sim::traced {

// Returns the end that reads, and the end that writes.
std::array<std::shared_ptr<OpenFile>, 2> open_pipe(HostTables& host, int flags);

// Answers F_GETPIPE_SZ, or F_SETPIPE_SZ if a size is wanted.
Word pipe_size(OpenFile& file, std::optional<unsigned> wanted);

// Opens the FIFO with this key in HostTables::fifos. Unless `flags` forbid it, the call waits for
// the other end.
Task<std::shared_ptr<OpenFile>> open_fifo(Call& call, std::string key, FileStatus status,
                                          int flags);

}  // namespace drydock::sim::traced
