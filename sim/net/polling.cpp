// What a socket offers to a program that uses it without blocking, and sets its options.
#include "sim/net/stream.hpp"

namespace drydock::sim {

bool Socket::poll_writable() {
  sender_.absorb();
  if (sender_.writable()) return true;
  poller_waits_ = true;
  sender_.await_acknowledgement();
  return false;
}

void Socket::wake_poller_if_writable() {
  if (!sender_.writable()) return;
  poller_waits_ = false;
  if (stream_ != nullptr) stream_->wake_pollers();
}

std::size_t Socket::write_some(const SharedBytes& bytes) {
  sender_.absorb();
  const std::size_t count = std::clamp<std::int64_t>(sender_.space(), 0, std::ssize(bytes));
  if (count > 0) queue(bytes.slice(0, count));
  if (count < bytes.size()) poll_writable();
  return count;
}

// Once the peer has begun to send, it may use up the window that it knows.
void Socket::set_receive_window(std::int64_t bytes) {
  const bool peer_knows = peer_.sender_.replace_first_window(bytes);
  receiver_.resize(bytes, peer_knows);
}

void Socket::set_keep_alive(const KeepAlive& keep_alive) {
  keep_alive_ = keep_alive;
  keep_alive_timer_.unlink();
  if (state_ == State::established) arm_keep_alive();
}

}  // namespace drydock::sim
