#include "engine/linux/network.hpp"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>

#include "engine/linux/errors.hpp"
#include "engine/linux/stream.hpp"
#include "engine/runtime/sync.hpp"

namespace drydock::on_linux {
namespace {

constexpr std::uint32_t kLoopback = INADDR_LOOPBACK;
constexpr int kBacklog = 128;
constexpr Duration kDescriptorWarningEvery = Duration::s(10);

// A descriptor's readiness as events that coroutines wait for.
class Readiness : private ReadinessListener {
 public:
  Readiness(LinuxExecutor& executor, int descriptor) : watch_(executor, descriptor, *this) {}

  // Set once the descriptor is ready, counted from this call.
  Event& next_readable() {
    readable_.reset();
    watch_.await_readable();
    return readable_;
  }
  Event& next_writable() {
    writable_.reset();
    watch_.await_writable();
    return writable_;
  }

 private:
  void readable() override { readable_.set(); }
  void writable() override { writable_.set(); }

  Event readable_;
  Event writable_;
  DescriptorWatch watch_;
};

sockaddr_in socket_address(Endpoint endpoint) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(endpoint.address);
  address.sin_port = htons(endpoint.port);
  return address;
}

void set_option(const OwnedDescriptor& socket, int level, int name, int value) {
  ::setsockopt(socket.get(), level, name, &value, sizeof value);
}

OwnedDescriptor open_socket() {
  return OwnedDescriptor(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

int bind_to(const OwnedDescriptor& socket, Endpoint endpoint) {
  const sockaddr_in address = socket_address(endpoint);
  return ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

// Linux counts these in whole seconds, at least one.
int seconds_of(Duration length) {
  const std::int64_t seconds = (length.count_ms() + 999) / 1000;
  return static_cast<int>(std::clamp<std::int64_t>(seconds, 1, 32'767));
}

void set_keep_alive(const OwnedDescriptor& socket, const KeepAlive& keep_alive) {
  if (!keep_alive.enabled) return;
  set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, seconds_of(keep_alive.idle));
  set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, seconds_of(keep_alive.interval));
  set_option(socket, IPPROTO_TCP, TCP_KEEPCNT, std::clamp(keep_alive.probes, 1, 127));
}

// 0, or why the connection attempt failed.
int connect_error(const OwnedDescriptor& socket) {
  int number = 0;
  socklen_t length = sizeof number;
  if (::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &number, &length) != 0) return errno;
  if (number != 0) return number;
  // Nobody listens on a free port, but TCP connects a socket to itself if it happens to have been
  // given that very port (simultaneous open).
  const bool to_itself = local_endpoint(socket) == peer_endpoint(socket);
  return to_itself ? ECONNREFUSED : 0;
}

class LinuxListener : public Listener {
 public:
  // Makes a stream of an accepted connection, or returns null to refuse it.
  using Admit = std::function<std::unique_ptr<Stream>(OwnedDescriptor)>;

  LinuxListener(LinuxNetwork& network, LinuxExecutor& executor, OwnedDescriptor socket, Admit admit)
      : network_(network),
        socket_(std::move(socket)),
        admit_(std::move(admit)),
        readiness_(executor, socket_.get()) {}

  Endpoint local() const override { return local_endpoint(socket_); }
  Task<Result<std::unique_ptr<Stream>>> accept(Deadline deadline) override;

 private:
  LinuxNetwork& network_;
  OwnedDescriptor socket_;
  Admit admit_;
  Readiness readiness_;
};

Task<Result<std::unique_ptr<Stream>>> LinuxListener::accept(Deadline deadline) {
  for (;;) {
    OwnedDescriptor socket(
        ::accept4(socket_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    // After a refusal it waits like after EAGAIN, so that refused callers cannot starve the loop.
    const int number = socket ? EAGAIN : errno;
    if (socket) {
      std::unique_ptr<Stream> stream = admit_(std::move(socket));
      if (stream) co_return std::move(stream);
    }
    // A connection that failed while it was waiting here is its peer's affair. Source: accept(2).
    if (number == ECONNABORTED || number == EINTR || number == EPROTO) continue;
    if (number != EAGAIN) co_return network_.report_failure("accept", number);
    Event& readable = readiness_.next_readable();
    Result<void> ready = co_await readable.wait(deadline);
    if (!ready) co_return ready.error();
  }
}

// A connection of a Unix socket. Both of its ends are on this host.
class LocalStream : public LinuxStream {
 public:
  LocalStream(LinuxExecutor& executor, OwnedDescriptor socket, std::span<std::byte> scratch,
              Endpoint both_ends)
      : LinuxStream(executor, std::move(socket), scratch), both_ends_(both_ends) {}

  Endpoint local() const override { return both_ends_; }
  Endpoint peer() const override { return both_ends_; }

 private:
  Endpoint both_ends_;
};

// Returns a new Unix socket on which `attach`, which is bind or connect, has succeeded.
Result<OwnedDescriptor> open_local_socket(const std::string& path,
                                          int (*attach)(int, const sockaddr*, socklen_t)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return socket_error(ENAMETOOLONG);
  path.copy(address.sun_path, path.size());
  OwnedDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  // Linux gives the file that bind creates the mode of the socket.
  if (!socket || ::fchmod(socket.get(), S_IRUSR | S_IWUSR) != 0 ||
      attach(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    return socket_error(errno);
  }
  return socket;
}

}  // namespace

LinuxNetwork::LinuxNetwork(LinuxExecutor& executor, std::optional<std::uint32_t> address,
                           Observer* observer)
    : executor_(executor), address_(address), observer_(observer) {}

Error LinuxNetwork::report_failure(const char* action, int number) {
  const Error error = socket_error(number);
  if (error.code() != ErrorCode::too_many_open_files || observer_ == nullptr) return error;
  const MonotonicTime now = executor_.now();
  if (now < next_warning_) return error;
  next_warning_ = now + kDescriptorWarningEvery;
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  const std::string why =
      number == ENFILE ? "the system has no free file descriptor; raise fs.file-max"
                       : "all " + std::to_string(limit.rlim_cur) +
                             " file descriptors are in use; close idle clients or raise ulimit -n";
  observer_->log(LogLevel::warning, std::string("cannot ") + action + " connections: " + why);
  return error;
}

std::uint32_t LinuxNetwork::address() const { return address_.value_or(kLoopback); }

Result<std::unique_ptr<Listener>> LinuxNetwork::listen(std::uint16_t port) {
  OwnedDescriptor socket = open_socket();
  if (!socket) return socket_error(errno);
  set_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  const Endpoint endpoint{.address = address_.value_or(INADDR_ANY), .port = port};
  if (bind_to(socket, endpoint) != 0) return socket_error(errno);
  if (::listen(socket.get(), kBacklog) != 0) return socket_error(errno);
  return std::make_unique<LinuxListener>(
      *this, executor_, std::move(socket), [this](OwnedDescriptor connection) {
        set_option(connection, IPPROTO_TCP, TCP_NODELAY, 1);
        return std::make_unique<LinuxStream>(executor_, std::move(connection), scratch_);
      });
}

Task<Result<std::unique_ptr<Stream>>> LinuxNetwork::connect(Endpoint to, ConnectOptions options) {
  OwnedDescriptor socket = open_socket();
  if (!socket) co_return report_failure("open", errno);
  set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  set_keep_alive(socket, options.keep_alive);
  if (address_) {
    set_option(socket, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1);  // The port is chosen by connect.
    const Endpoint ours{.address = *address_, .port = 0};
    if (bind_to(socket, ours) != 0) co_return socket_error(errno);
  }
  const sockaddr_in address = socket_address(to);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    if (errno != EINPROGRESS && errno != EINTR) co_return socket_error(errno);
    Readiness readiness(executor_, socket.get());
    Event& writable = readiness.next_writable();
    Result<void> answered = co_await writable.wait(options.deadline);
    if (!answered) co_return answered.error();
  }
  const int number = connect_error(socket);
  if (number != 0) co_return socket_error(number);
  co_return std::make_unique<LinuxStream>(executor_, std::move(socket), scratch_);
}

Result<std::unique_ptr<Listener>> LocalSocketNetwork::listen(std::uint16_t port) {
  if (port != socket_.port) return LinuxNetwork::listen(port);
  ::unlink(socket_.path.c_str());
  Result<OwnedDescriptor> socket = open_local_socket(socket_.path, &::bind);
  if (!socket) return socket.error();
  if (::lchown(socket_.path.c_str(), socket_.owner, static_cast<gid_t>(-1)) != 0 ||
      ::listen(socket->get(), kBacklog) != 0) {
    return socket_error(errno);
  }
  return std::make_unique<LinuxListener>(
      *this, executor_, std::move(*socket),
      [this](OwnedDescriptor connection) { return admit(std::move(connection)); });
}

// A Unix socket connects at once. It fails with EAGAIN if the backlog is full.
Task<Result<std::unique_ptr<Stream>>> LocalSocketNetwork::connect(Endpoint to,
                                                                  ConnectOptions options) {
  const Endpoint local{address(), socket_.port};
  if (to != local) co_return co_await LinuxNetwork::connect(to, options);
  Result<OwnedDescriptor> socket = open_local_socket(socket_.path, &::connect);
  if (!socket) co_return socket.error();
  std::unique_ptr<Stream> stream = admit(std::move(*socket));
  if (!stream) co_return ErrorCode::permission_denied;
  co_return std::move(stream);
}

std::unique_ptr<Stream> LocalSocketNetwork::admit(OwnedDescriptor connection) {
  ucred peer{};
  socklen_t length = sizeof peer;
  if (::getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &length) != 0) return nullptr;
  if (!socket_.admits({peer.pid, peer.uid})) return nullptr;
  return std::make_unique<LocalStream>(executor_, std::move(connection), scratch_,
                                       Endpoint{address(), socket_.port});
}

}  // namespace drydock::on_linux
