// Unix sockets between the processes of one command. A function fails if the other end has gone.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "engine/linux/descriptor.hpp"

namespace drydock::cli {

// `type` is SOCK_STREAM or SOCK_SEQPACKET. Throws std::runtime_error.
std::array<on_linux::OwnedDescriptor, 2> socket_pair(int type);

// A frame is a text of any length on a stream.
bool send_frame(int stream, std::string_view text);
std::optional<std::string> receive_frame(int stream);

// These pass a descriptor in a packet of its own. The second returns -1 after a failure.
bool send_descriptor(int socket, int descriptor);
on_linux::OwnedDescriptor receive_descriptor(int socket);

}  // namespace drydock::cli
