#include "scenarios/src/world_linux/rocketmq/server_sockets.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <utility>

#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/rocketmq/tapped_bytes.hpp"

namespace drydock::scenarios {

TrafficTap::TrafficTap(std::uint16_t port) : port_(port) {
  std::array<int, 2> ends = {};
  faults::checked_call(::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()),
                       "socketpair");
  own_end_ = on_linux::OwnedDescriptor(ends[0]);
  child_end_ = on_linux::OwnedDescriptor(ends[1]);
}

std::vector<Traffic> TrafficTap::read() {
  constexpr auto kHeadBytes = static_cast<ssize_t>(offsetof(TappedBytes, bytes));
  std::vector<Traffic> all;
  TappedBytes message;
  for (;;) {
    const ssize_t count = ::recv(own_end_.get(), &message, sizeof message, MSG_DONTWAIT);
    if (count < kHeadBytes) return all;
    all.push_back({message.descriptor,
                   {message.peer, port_},
                   message.sent != 0,
                   SharedBytes::copy_of(std::span(message.bytes).first(count - kHeadBytes))});
  }
}

PolledRequest::PolledRequest(Endpoint server, SharedBytes request)
    : socket_(faults::checked_call(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0),
                                   "socket")),
      unsent_(std::move(request)) {
  const sockaddr_in address{AF_INET, htons(server.port), {htonl(server.address)}, {}};
  [[maybe_unused]] const int begun =
      ::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

std::optional<RemotingCommand> PolledRequest::poll() {
  if (!unsent_.empty()) {
    const ssize_t sent = ::send(socket_.get(), unsent_.span().data(), unsent_.size(), MSG_NOSIGNAL);
    if (sent > 0) unsent_ = unsent_.slice(sent, unsent_.size() - sent);
  }
  std::array<std::byte, 4096> buffer = {};
  for (ssize_t count = 0; (count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0)) > 0;)
    decoder_.feed(ByteChain(SharedBytes::copy_of(std::span(buffer).first(count))));
  RemotingCommand response;
  if (decoder_.next(response) != FrameDecoder::Step::command) return std::nullopt;
  return response;
}

}  // namespace drydock::scenarios
