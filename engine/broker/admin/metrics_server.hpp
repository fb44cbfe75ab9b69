// Answers GET /metrics with a page that its owner makes.
//
// Each connection is for one request. What is no request is refused; who says nothing is hung up on
// after ten seconds, and so is whoever does not take the answer or does not close then.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "engine/runtime/context.hpp"

namespace drydock {

class MetricsServer {
 public:
  using Page = std::function<Task<std::string>()>;

  MetricsServer(Context& context, Page page)
      : context_(context),
        page_(std::move(page)),
        acceptor_(context.scope),
        connections_(context.scope) {}

  // Begins to serve. Error: busy if the port is taken.
  Result<void> listen(std::uint16_t port);
  Task<void> stop();

 private:
  static constexpr std::uint64_t kConnectionsMax = 16;

  Task<void> accept_connections(std::unique_ptr<Listener> listener);
  Task<void> serve(std::unique_ptr<Stream> stream, Semaphore::Permit place);

  Context& context_;
  Page page_;
  Semaphore places_{kConnectionsMax};
  TaskScope acceptor_;
  TaskScope connections_;
};

}  // namespace drydock
