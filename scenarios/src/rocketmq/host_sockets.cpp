// A library that each JVM of a run preloads (LD_PRELOAD), so that it uses only the address of its
// host. RocketMQ cannot be configured to do that: its replication port listens on every address,
// and its outgoing connections would all come from 127.0.0.1, which no partition could tell apart.
//
// DRYDOCK_HOST is the host's address. DRYDOCK_HOST_MASK has the bits that all addresses of the run
// share. Both are decimal numbers. Every name of the own host has that address, so no DNS server is
// asked.
//
// If DRYDOCK_TAP is set, that descriptor gets a copy of the bytes that the JVM exchanges with
// servers on the port DRYDOCK_TAP_PORT.
//
// It must load with glibc 2.17. That rules out strtoul, whose symbol changed in glibc 2.38.
#undef _FORTIFY_SOURCE  // It would define `read` as an inline function.

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "scenarios/src/rocketmq/tapped_bytes.hpp"

namespace {

std::uint32_t number_in(const char* variable) {
  const char* const text = std::getenv(variable);
  if (text == nullptr) std::abort();
  std::uint32_t number = 0;
  std::from_chars(text, text + std::strlen(text), number);
  return number;
}

sockaddr_in ipv4_of(const sockaddr* address) {
  sockaddr_in copy = {};
  std::memcpy(&copy, address, sizeof copy);
  return copy;
}

int bind_to_host(int socket, in_port_t port) {
  sockaddr_in own = {};
  own.sin_family = AF_INET;
  own.sin_port = port;
  own.sin_addr.s_addr = htonl(number_in("DRYDOCK_HOST"));
  return static_cast<int>(::syscall(SYS_bind, socket, &own, sizeof own));
}

int fail_with(int error) {
  errno = error;
  return -1;
}

// An entry is true if the descriptor's latest connection was one to the tapped port.
std::array<std::atomic<bool>, 1 << 16> may_be_tapped;

bool is_tapped_port(in_port_t port) {
  return std::getenv("DRYDOCK_TAP") != nullptr && ntohs(port) == number_in("DRYDOCK_TAP_PORT");
}

void copy_to_tap(int socket, const sockaddr_in& peer, bool sent, const char* bytes,
                 std::size_t count) {
  using drydock::scenarios::TappedBytes;
  const int error = errno;
  TappedBytes message{socket, ntohl(peer.sin_addr.s_addr), sent ? 1U : 0U, {}};
  std::size_t done = 0;
  do {
    const std::size_t part = std::min(count - done, message.bytes.size());
    std::memcpy(message.bytes.data(), bytes + done, part);
    while (::send(static_cast<int>(number_in("DRYDOCK_TAP")), &message,
                  offsetof(TappedBytes, bytes) + part, MSG_NOSIGNAL) < 0 &&
           errno == EINTR) {
    }
    done += part;
  } while (done < count);
  errno = error;
}

// Returns `result`, which is that of a call that has transferred the start of these buffers.
ssize_t tapped(int descriptor, bool sent, const iovec* buffers, long result) {
  const auto index = static_cast<std::size_t>(descriptor);
  if (result <= 0 || index >= may_be_tapped.size() || !may_be_tapped[index]) return result;
  sockaddr_in peer = {};
  socklen_t length = sizeof peer;
  // The number may belong to another file by now. Unlike getpeername, this works after a reset.
  if (::getsockopt(descriptor, SOL_SOCKET, SO_PEERNAME, &peer, &length) != 0 ||
      peer.sin_family != AF_INET || !is_tapped_port(peer.sin_port)) {
    may_be_tapped[index] = false;
    return result;
  }
  for (auto left = static_cast<std::size_t>(result); left > 0; ++buffers) {
    const std::size_t count = std::min(left, buffers->iov_len);
    if (count > 0)
      copy_to_tap(descriptor, peer, sent, static_cast<const char*>(buffers->iov_base), count);
    left -= count;
  }
  return result;
}

}  // namespace

// The C library's declarations use reserved names for the parameters.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)

// Binds to the host's address, whatever address the program asks for.
extern "C" int bind(int socket, const sockaddr* address, socklen_t length) noexcept {
  if (address->sa_family == AF_INET) return bind_to_host(socket, ipv4_of(address).sin_port);
  if (address->sa_family == AF_INET6) return fail_with(EADDRNOTAVAIL);
  return static_cast<int>(::syscall(SYS_bind, socket, address, length));
}

// Connects from the host's address, and only to other hosts of the run.
extern "C" int connect(int socket, const sockaddr* address, socklen_t length) {
  if (address->sa_family == AF_INET6) return fail_with(ENETUNREACH);
  if (address->sa_family == AF_INET) {
    const std::uint32_t differing =
        ntohl(ipv4_of(address).sin_addr.s_addr) ^ number_in("DRYDOCK_HOST");
    if ((differing & number_in("DRYDOCK_HOST_MASK")) != 0) return fail_with(ENETUNREACH);
    // EINVAL means that the socket is bound already.
    if (bind_to_host(socket, 0) != 0 && errno != EINVAL) return -1;
    const auto index = static_cast<std::size_t>(socket);
    if (index < may_be_tapped.size() && is_tapped_port(ipv4_of(address).sin_port)) {
      may_be_tapped[index] = true;
      copy_to_tap(socket, ipv4_of(address), true, "", 0);
    }
  }
  return static_cast<int>(::syscall(SYS_connect, socket, address, length));
}

// Reports the port on standard output, so that the drill does not have to probe it.
extern "C" int listen(int socket, int backlog) noexcept {
  if (::syscall(SYS_listen, socket, backlog) != 0) return -1;
  sockaddr_in own = {};
  socklen_t length = sizeof own;
  if (::syscall(SYS_getsockname, socket, &own, &length) == 0 && own.sin_family == AF_INET) {
    ::dprintf(STDOUT_FILENO, "INFO drydock: listening on port %d\n", ntohs(own.sin_port));
  }
  return 0;
}

extern "C" ssize_t read(int descriptor, void* bytes, std::size_t count) {
  const iovec buffer{bytes, count};
  return tapped(descriptor, false, &buffer, ::syscall(SYS_read, descriptor, bytes, count));
}

extern "C" ssize_t readv(int descriptor, const iovec* buffers, int count) {
  return tapped(descriptor, false, buffers, ::syscall(SYS_readv, descriptor, buffers, count));
}

extern "C" ssize_t write(int descriptor, const void* bytes, std::size_t count) {
  const iovec buffer{const_cast<void*>(bytes), count};
  return tapped(descriptor, true, &buffer, ::syscall(SYS_write, descriptor, bytes, count));
}

extern "C" ssize_t writev(int descriptor, const iovec* buffers, int count) {
  return tapped(descriptor, true, buffers, ::syscall(SYS_writev, descriptor, buffers, count));
}

// The answer is one block, as the C library's freeaddrinfo expects.
extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* /*hints*/,
                           addrinfo** result) {
  struct Answer {
    addrinfo entry;
    sockaddr_in address;
  };
  utsname system = {};
  ::uname(&system);
  in_addr address = {htonl(number_in("DRYDOCK_HOST"))};
  if (name != nullptr && std::strcmp(name, "localhost") != 0 &&
      std::strcmp(name, system.nodename) != 0 && ::inet_pton(AF_INET, name, &address) != 1)
    return EAI_NONAME;
  std::uint16_t port = 0;
  if (service != nullptr) std::from_chars(service, service + std::strlen(service), port);
  auto* const answer = static_cast<Answer*>(std::calloc(1, sizeof(Answer)));
  if (answer == nullptr) return EAI_MEMORY;
  answer->address.sin_family = AF_INET;
  answer->address.sin_addr = address;
  answer->address.sin_port = htons(port);
  answer->entry.ai_family = AF_INET;
  answer->entry.ai_socktype = SOCK_STREAM;
  answer->entry.ai_addrlen = sizeof answer->address;
  answer->entry.ai_addr = reinterpret_cast<sockaddr*>(&answer->address);
  *result = &answer->entry;
  return 0;
}

extern "C" int getnameinfo(const sockaddr* /*address*/, socklen_t /*length*/, char* /*name*/,
                           socklen_t /*name_length*/, char* /*service*/,
                           socklen_t /*service_length*/, int /*flags*/) {
  return EAI_NONAME;
}

// NOLINTEND(readability-inconsistent-declaration-parameter-name)
