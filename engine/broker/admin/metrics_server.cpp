#include "engine/broker/admin/metrics_server.hpp"

#include "engine/broker/admin/metrics_text.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock {
namespace {

constexpr Duration kPatience = Duration::s(10);
constexpr Duration kAcceptRetryPause = Duration::ms(100);
constexpr std::size_t kReadBytes = 4'096;
// What a client sends behind its request, at most.
constexpr std::size_t kDroppedBytesMax = 1 << 20;

}  // namespace

Result<void> MetricsServer::listen(std::uint16_t port) {
  Result<std::unique_ptr<Listener>> listener = context_.network.listen(port);
  if (!listener) return listener.error();
  acceptor_.spawn(accept_connections(std::move(*listener)));
  return {};
}

Task<void> MetricsServer::stop() {
  acceptor_.cancel();
  co_await acceptor_.join();
  connections_.cancel();
  co_await connections_.join();
}

Task<void> MetricsServer::accept_connections(std::unique_ptr<Listener> listener) {
  for (;;) {
    Result<Semaphore::Permit> place = co_await places_.acquire();
    if (!place) co_return;
    Result<std::unique_ptr<Stream>> stream = co_await listener->accept();
    if (stream) {
      connections_.spawn(serve(std::move(*stream), std::move(*place)));
      continue;
    }
    if (stream.error().code() == ErrorCode::cancelled) co_return;
    Result<void> slept = co_await sleep_for(context_.clock, kAcceptRetryPause);
    if (!slept) co_return;
  }
}

Task<void> MetricsServer::serve(std::unique_ptr<Stream> stream,
                                [[maybe_unused]] Semaphore::Permit place) {
  const Deadline deadline = context_.clock.now() + kPatience;
  std::string received;
  HttpRequest request = HttpRequest::incomplete;
  while (request == HttpRequest::incomplete) {
    Result<ByteChain> bytes = co_await stream->read(kReadBytes, deadline);
    if (!bytes) co_return;
    received += as_text(bytes->flatten().span());
    request = read_http_request(received);
  }
  std::string metrics;
  if (request == HttpRequest::metrics || request == HttpRequest::metrics_head) {
    std::string all = co_await page_();
    metrics = std::move(all);
  }
  SharedBytes response = SharedBytes::copy_of(http_response(request, metrics));
  Result<void> written = co_await stream->write(std::move(response), deadline);
  if (!written) co_return;
  stream->finish_writing();
  // A close with bytes unread would be a reset, which may overtake the answer.
  for (std::size_t dropped = 0; dropped < kDroppedBytesMax;) {
    Result<ByteChain> rest = co_await stream->read(kReadBytes, deadline);
    if (!rest) co_return;
    dropped += rest->size();
  }
}

}  // namespace drydock
