#include "tools/batch/connections.hpp"

#include <sys/socket.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <stdexcept>

namespace drydock::cli {
namespace {

bool send_exactly(int stream, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::send(stream, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

bool receive_exactly(int stream, char* into, std::size_t length) {
  for (std::size_t done = 0; done < length;) {
    const ssize_t count = ::recv(stream, into + done, length - done, 0);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    done += static_cast<std::size_t>(count);
  }
  return true;
}

// Source: cmsg(3).
struct DescriptorPacket {
  DescriptorPacket() {
    header.msg_iov = &data;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = control.size();
  }
  DescriptorPacket(const DescriptorPacket&) = delete;
  DescriptorPacket& operator=(const DescriptorPacket&) = delete;

  char byte = 0;
  iovec data{&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr header{};
};

}  // namespace

std::array<on_linux::OwnedDescriptor, 2> socket_pair(int type) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::runtime_error(std::string("socketpair: ") + std::strerror(errno));
  return {on_linux::OwnedDescriptor(ends[0]), on_linux::OwnedDescriptor(ends[1])};
}

bool send_frame(int stream, std::string_view text) {
  const std::uint64_t length = text.size();
  return send_exactly(stream, {reinterpret_cast<const char*>(&length), sizeof length}) &&
         send_exactly(stream, text);
}

std::optional<std::string> receive_frame(int stream) {
  std::uint64_t length = 0;
  if (!receive_exactly(stream, reinterpret_cast<char*>(&length), sizeof length))
    return std::nullopt;
  std::string text(length, '\0');
  if (!receive_exactly(stream, text.data(), text.size())) return std::nullopt;
  return text;
}

bool send_descriptor(int socket, int descriptor) {
  DescriptorPacket packet;
  cmsghdr* const part = CMSG_FIRSTHDR(&packet.header);
  part->cmsg_level = SOL_SOCKET;
  part->cmsg_type = SCM_RIGHTS;
  part->cmsg_len = CMSG_LEN(sizeof descriptor);
  std::memcpy(CMSG_DATA(part), &descriptor, sizeof descriptor);
  return ::sendmsg(socket, &packet.header, MSG_NOSIGNAL) == 1;
}

on_linux::OwnedDescriptor receive_descriptor(int socket) {
  DescriptorPacket packet;
  int descriptor = -1;
  if (::recvmsg(socket, &packet.header, MSG_CMSG_CLOEXEC) == 1) {
    if (const cmsghdr* const part = CMSG_FIRSTHDR(&packet.header))
      std::memcpy(&descriptor, CMSG_DATA(part), sizeof descriptor);
  }
  return on_linux::OwnedDescriptor(descriptor);
}

}  // namespace drydock::cli
