#include "scenarios/src/world_linux/loopback_block.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "engine/linux/services.hpp"
#include "engine/types/ensure.hpp"
#include "faults/on_linux/child_process.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::uint32_t kFirstBlock = 0x7f80'0000;
constexpr std::uint32_t kBlocks = 4096;

on_linux::OwnedDescriptor stream_socket(int family) {
  return on_linux::OwnedDescriptor(
      faults::checked_call(::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket"));
}

}  // namespace

// The search starts at a random block, because the servers of a run that was just killed may still
// hold their ports.
LoopbackBlock::LoopbackBlock() : reservation_(stream_socket(AF_UNIX)) {
  const std::uint64_t start = on_linux::draw_seed() % kBlocks;
  for (std::uint32_t i = 0; i < kBlocks; ++i) {
    const auto block = static_cast<std::uint32_t>((start + i) % kBlocks);
    sockaddr_un name = {};
    name.sun_family = AF_UNIX;
    fmt::format_to(&name.sun_path[1], "drydock-loopback-{}", block);
    if (::bind(reservation_.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0)
      continue;
    first_ = kFirstBlock + block * kAddresses;
    return;
  }
  throw std::system_error(errno, std::generic_category(), "cannot reserve loopback addresses");
}

std::uint32_t LoopbackBlock::address(std::uint32_t host) const {
  ENSURE(host < kAddresses);
  return first_ + host;
}

std::optional<std::string> LoopbackBlock::why_not_free(std::uint16_t port) const {
  const on_linux::OwnedDescriptor socket = stream_socket(AF_INET);
  const int yes = 1;
  ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in at = {};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(address(1));
  at.sin_port = htons(port);
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0)
    return std::nullopt;
  return errno == EADDRINUSE ? "another program listens on it at every address"
                             : std::strerror(errno);
}

}  // namespace drydock::scenarios
