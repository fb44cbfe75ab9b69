#include "sim/traced/socket_file.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include "sim/net/network.hpp"

namespace drydock::sim::traced {

// The network has no TIME_WAIT, no Nagle algorithm and no priorities, so some options are only
// remembered.
SocketFile::SocketFile(Process& process, int type, int its_flags)
    : SocketBase(process.host, AF_INET, type, its_flags), network_(process.network) {
  options_[{SOL_SOCKET, SO_SNDBUF}] = 2 * network_.stack().core().options.send_buffer_bytes;
  options_[{SOL_SOCKET, SO_RCVBUF}] = 2 * network_.stack().core().options.receive_window_bytes;
  options_[{SOL_TCP, TCP_KEEPIDLE}] = KeepAlive().idle / Duration::s(1);
  options_[{SOL_TCP, TCP_KEEPINTVL}] = KeepAlive().interval / Duration::s(1);
  options_[{SOL_TCP, TCP_KEEPCNT}] = KeepAlive().probes;
  options_[{SOL_TCP, TCP_NODELAY}] = 0;
  options_[{SOL_IP, IP_TOS}] = 0;
}

SocketFile::~SocketFile() {
  if (stream_ != nullptr && options_[{SOL_SOCKET, SO_LINGER}] != 0) stream_->reset();
}

void SocketFile::set_option(Option name, Word value) {
  fail_if(!options_.contains(name), ENOPROTOOPT);
  fail_if(name.first == SOL_TCP && name.second != TCP_NODELAY && (value < 1 || value > INT16_MAX),
          EINVAL);
  SocketBase::set_option(name, value);
  if (stream_ != nullptr) apply_options();
}

void SocketFile::apply_options() {
  Socket& socket = stream_->socket();
  socket.sender().resize(option({SOL_SOCKET, SO_SNDBUF}) / 2);
  socket.set_receive_window(option({SOL_SOCKET, SO_RCVBUF}) / 2);
  socket.set_keep_alive({.enabled = option({SOL_SOCKET, SO_KEEPALIVE}) != 0,
                         .idle = Duration::s(option({SOL_TCP, TCP_KEEPIDLE})),
                         .interval = Duration::s(option({SOL_TCP, TCP_KEEPINTVL})),
                         .probes = static_cast<int>(option({SOL_TCP, TCP_KEEPCNT}))});
}

void SocketFile::require_tcp() const {
  unsupported_if(type_ != SOCK_STREAM, "for a protocol other than TCP");
}

void SocketFile::adopt(std::unique_ptr<SimStream> stream) {
  stream_ = std::move(stream);
  stream_->report_changes_to(changes_);
  error_taken_ = false;
  apply_options();
}

void SocketFile::report(Call& call, bool sent, const SharedBytes& bytes) const {
  call.process.supervisor.transferred(stream_->local().port, stream_->peer(), sent, bytes);
}

void SocketFile::bind(Endpoint local) {
  require_tcp();
  HostStack& host = network_.stack();
  fail_if(bound_.port != 0 || stream_ != nullptr, EINVAL);
  fail_if(local.address != INADDR_ANY && network_.whole().find(local.address, host) != &host,
          EADDRNOTAVAIL);
  fail_if(host.listener(local.port) != nullptr, EADDRINUSE);
  bound_ = {local.address, local.port == 0 ? host.pick_port() : local.port};
}

void SocketFile::listen(int backlog) {
  fail_if(stream_ != nullptr, EINVAL);
  if (bound_.port == 0) bind({});
  if (listener_ == nullptr) {
    fail_if(network_.stack().listener(bound_.port) != nullptr, EADDRINUSE);
    listener_ = std::make_unique<SimListener>(network_, network_.stack(), bound_.port);
  }
  listener_->configure(bound_.address, 1 + std::min<unsigned>(backlog, kBacklogMax), changes_);
}

Task<std::shared_ptr<SocketFile>> SocketFile::accept(Call& call, int new_flags) {
  const Timeout timeout = timeout_of(call, SO_RCVTIMEO);
  while (listener_ != nullptr && !listener_->has_ready())
    co_await call.await_change(*this, timeout);
  fail_if(listener_ == nullptr, EINVAL);
  call.process.descriptors
      .lowest_free();  // Without a free descriptor, the connection stays queued.
  const auto accepted = std::make_shared<SocketFile>(call.process, type_, new_flags);
  accepted->options_ = options_;
  accepted->adopt(listener_->take_ready());
  co_return accepted;
}

Task<Word> SocketFile::connect(Call& call, Endpoint to) {
  // getaddrinfo(3) connects UDP sockets to sort its answers.
  fail_if(type_ != SOCK_STREAM, ENETUNREACH);
  fail_if(listener_ != nullptr || (stream_ != nullptr && !connecting_), EISCONN);
  const int unfinished = connecting_ ? EALREADY : EINPROGRESS;
  if (stream_ == nullptr) {
    if (to.address == INADDR_ANY) to.address = INADDR_LOOPBACK;
    std::unique_ptr<SimStream> started = network_.start_connect(to, KeepAlive(), bound_.port);
    fail_if(started == nullptr, ENETUNREACH);
    adopt(std::move(started));
    connecting_ = true;
    report(call, true, {});
  }
  const Timeout timeout = timeout_of(call, SO_SNDTIMEO);
  try {
    while (in_state(Socket::State::syn_sent)) co_await call.await_change(*this, timeout);
  } catch (const CallError& error) {
    throw CallError{error.number == EAGAIN ? unfinished : error.number};
  }
  connecting_ = false;
  if (!closed()) co_return 0;
  const int error = take_error();
  stream_.reset();
  co_return error == 0 ? -ECONNABORTED : -error;
}

void SocketFile::shutdown(int how) {
  fail_if(how < SHUT_RD || how > SHUT_RDWR, EINVAL);
  fail_if(closed() && listener_ == nullptr, ENOTCONN);
  changes_.wake_all();
  if (listener_ != nullptr) {
    if (how != SHUT_WR) listener_.reset();
  } else if (in_state(Socket::State::syn_sent)) {
    stream_->reset();
  } else {
    reading_shut_ = reading_shut_ || how != SHUT_WR;
    if (how != SHUT_RD) stream_->finish_writing();
  }
}

Endpoint SocketFile::peer(bool even_if_broken) const {
  fail_if(even_if_broken ? stream_ == nullptr : !in_state(Socket::State::established), ENOTCONN);
  return stream_->peer();
}

int SocketFile::pending_error() const {
  const std::optional<Error> error = stream_ == nullptr ? std::nullopt : stream_->socket().error();
  if (!error || error_taken_) return 0;
  if (*error == ErrorCode::connection_refused) return ECONNREFUSED;
  if (*error == ErrorCode::timed_out) return ETIMEDOUT;
  return stream_->socket().receiver().finished() ? EPIPE : ECONNRESET;
}

int SocketFile::take_error() {
  const int error = pending_error();
  error_taken_ = error_taken_ || error != 0;
  return error;
}

bool SocketFile::input_ended() const {
  return closed() || reading_shut_ || stream_->socket().receiver().finished();
}

Word SocketFile::unread_bytes() const {
  return stream_ == nullptr ? 0 : stream_->socket().receiver().unread_bytes();
}

int SocketFile::readiness() const {
  if (listener_ != nullptr) return listener_->has_ready() ? POLLIN : 0;
  if (stream_ == nullptr) return POLLOUT | POLLHUP;
  if (in_state(Socket::State::syn_sent)) return 0;
  const bool output_ended = closed() || stream_->socket().sender().finished();
  int events = pending_error() == 0 ? 0 : POLLERR;
  if (unread_bytes() > 0) events |= POLLIN;
  if (input_ended()) events |= POLLIN | POLLRDHUP | (output_ended ? POLLHUP : 0);
  if (output_ended || stream_->socket().poll_writable()) events |= POLLOUT;
  return events;
}

Task<SharedBytes> SocketFile::read(Call& call, Word /*offset*/, Word length) {
  require_tcp();
  const Timeout timeout = timeout_of(call, SO_RCVTIMEO);
  while (length > 0 && unread_bytes() == 0 && !input_ended())
    co_await call.await_change(*this, timeout);
  fail_if(stream_ == nullptr, ENOTCONN);
  Socket& socket = stream_->socket();
  if (unread_bytes() == 0 && !socket.receiver().finished() && pending_error() != 0)
    throw CallError{take_error()};
  if (length == 0 || unread_bytes() == 0) co_return SharedBytes();
  if ((call.message_flags & MSG_PEEK) != 0) co_return socket.receiver().peek(length);
  Result<ByteChain> taken;
  socket.try_read(length, taken);
  SharedBytes bytes = taken->flatten();
  report(call, false, bytes);
  co_await call.process.supervisor.after_transfer();
  co_return bytes;
}

Task<Word> SocketFile::write(Call& call, Word& /*offset*/, SharedBytes bytes) {
  require_tcp();
  const Timeout timeout = timeout_of(call, SO_SNDTIMEO);
  std::size_t written = 0;
  try {
    while (!closed() && !stream_->socket().sender().finished()) {
      if (in_state(Socket::State::established)) {
        const std::size_t count =
            stream_->socket().write_some(bytes.slice(written, bytes.size() - written));
        if (count > 0) report(call, true, bytes.slice(written, count));
        written += count;
        co_await call.process.supervisor.after_transfer();
      }
      if (written == bytes.size()) co_return std::ssize(bytes);
      co_await call.await_change(*this, timeout);
    }
  } catch (const CallError&) {
    if (written == 0) throw;
  }
  if (written > 0) co_return static_cast<Word>(written);
  const int error = take_error();
  fail_if(error != 0 && error != EPIPE, error);
  call.break_pipe();
}

}  // namespace drydock::sim::traced
