// What a socket does for the tap of its network.
#include "sim/net/connection.hpp"
#include "sim/net/process_network.hpp"
#include "sim/net/stream.hpp"

namespace drydock::sim {

TappedTransfer Socket::transfer_of(const SharedBytes& bytes) const {
  return {stream_->process().id(), connection_.id(), this == &connection_.client(),
          connection_.end_of(connection_.server()), bytes};
}

void Socket::queue_tapped(SharedBytes bytes) {
  if (!has_delayed_writes() && !core_.tap->delays(transfer_of(bytes))) {
    core_.tap->written(transfer_of(bytes));
    return sender_.queue(std::move(bytes));
  }
  if (!has_delayed_writes()) core_.kernel.post(delay_timer_);
  delayed_.push_back(std::move(bytes));
}

void Socket::on_delay_over() {
  SimProcess& process = stream_->process();
  if (process.phase() == ProcessState::Phase::stopped) return process.park(delay_timer_);
  send_delayed();
}

void Socket::send_delayed() {
  delay_timer_.unlink();
  for (SharedBytes& bytes : std::exchange(delayed_, {})) {
    if (stream_->process().ending() || state_ != State::established) return;
    if (core_.tap != nullptr) core_.tap->written(transfer_of(bytes));
    sender_.queue(std::move(bytes));
  }
}

}  // namespace drydock::sim
