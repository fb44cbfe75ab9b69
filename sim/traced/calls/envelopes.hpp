// The addresses and the ancillary data of Unix sockets, as a program passes them. Sources: unix(7),
// cmsg(3).
#pragma once

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

// Returns the name in a struct sockaddr_un.
std::string given_unix_name(const Call& call, Word address, int length);
// Returns the bytes of a struct sockaddr_un, which are as many as the name needs.
std::string unix_address(const std::string& name);
// Stores as much of `bytes` as the length at `length_at` allows, and then their whole length.
Word report_sized(const Call& call, Word address, Word length_at, std::string_view bytes);

// Fills Call::envelope for a call that sends.
void read_envelope(Call& call, const msghdr& header);
// Stores Call::envelope in the struct msghdr at this address, and opens the received descriptors.
void write_envelope(Call& call, Word address);

}  // namespace drydock::sim::traced
