// TCP and Unix sockets: listening, accepting, connecting.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "engine/linux/descriptor.hpp"
#include "engine/linux/executor.hpp"
#include "engine/runtime/network.hpp"
#include "engine/runtime/observer.hpp"

namespace drydock::on_linux {

// Every connection has TCP_NODELAY (as RocketMQ's have) and no other option that was not asked
// for. Listening sockets have SO_REUSEADDR, so that a restarted broker gets its port while
// connections of its former life are in TIME_WAIT.
class LinuxNetwork : public Network {
 public:
  // `address`: see LinuxProcessOptions. `observer`, if not null, gets a warning when descriptors
  // run out.
  LinuxNetwork(LinuxExecutor& executor, std::optional<std::uint32_t> address, Observer* observer);

  Result<std::unique_ptr<Listener>> listen(std::uint16_t port) override;
  Task<Result<std::unique_ptr<Stream>>> connect(Endpoint to, ConnectOptions options) override;
  std::uint32_t address() const override;
  // This is room for 64 messages of RocketMQ's default maxMessageSize.
  std::size_t unfinished_bytes_max() const override { return std::size_t{256} << 20; }

  // Returns the error for an errno value of accept(2) or socket(2). If descriptors have run out, it
  // also logs a warning, at most once in 10 s.
  Error report_failure(const char* action, int number);

 protected:
  static constexpr std::size_t kReadBytesMax = 64 * 1024;  // Of one call.

  LinuxExecutor& executor_;
  std::optional<std::uint32_t> address_;
  std::array<std::byte, kReadBytesMax> scratch_;  // Where reads of all streams land first.

 private:
  Observer* observer_;
  MonotonicTime next_warning_;
};

// The process at the other end of a Unix socket. Source: unix(7), SO_PEERCRED.
struct PeerCredentials {
  std::int32_t process = 0;
  std::uint32_t user = 0;
};

struct LocalSocket {
  std::uint16_t port = 0;  // The port that the engine uses for this socket.
  std::string path;
  std::uint32_t owner = 0;  // The user who may open the socket file that `listen` creates.
  // Called at both ends, before any byte is exchanged. If it returns false, the connection is
  // closed.
  std::function<bool(PeerCredentials)> admits;
};

// A network in which one port of this host is a Unix socket. All other ports are TCP. `listen`
// replaces an existing socket file, so the caller must ensure that no other process serves it.
class LocalSocketNetwork : public LinuxNetwork {
 public:
  LocalSocketNetwork(LinuxExecutor& executor, std::optional<std::uint32_t> address,
                     LocalSocket socket)
      : LinuxNetwork(executor, address, nullptr), socket_(std::move(socket)) {}

  Result<std::unique_ptr<Listener>> listen(std::uint16_t port) override;
  Task<Result<std::unique_ptr<Stream>>> connect(Endpoint to, ConnectOptions options) override;

 private:
  // Returns null if the peer is not admitted.
  std::unique_ptr<Stream> admit(OwnedDescriptor connection);

  LocalSocket socket_;
};

}  // namespace drydock::on_linux
