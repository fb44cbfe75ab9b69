// Files that lie on no disk: the standard streams, fixed texts, devices and pipes.
#pragma once

#include <array>

#include "sim/traced/open_file.hpp"

namespace drydock::sim::traced {

std::shared_ptr<OpenFile> open_text(std::string_view text);
// Returns a pipe with this text, to which only `append_input` can add.
std::shared_ptr<OpenFile> open_input(std::string_view text);
void append_input(OpenFile& input, std::string_view text);
// What is written goes to Supervisor::printed.
std::shared_ptr<OpenFile> open_output(int stream);

enum class Device : std::uint8_t { null, zero, random };
std::shared_ptr<OpenFile> open_device(Device device, int flags);

// `type` is S_IFIFO for a pipe, whose first end reads, or S_IFSOCK for a pair of stream sockets.
// Returns 0 after it has stored both descriptors at `address`.
Word open_channel(Call& call, mode_t type, int flags, Word address);
// Does shutdown(2) if the file is one of a pair of sockets and `how` is SHUT_RDWR, and says so.
bool shut_down_channel(OpenFile& file, int how);

}  // namespace drydock::sim::traced
