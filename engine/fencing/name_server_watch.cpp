#include "engine/fencing/name_server_watch.hpp"

#include <utility>
#include "engine/wire/topic_route.hpp"

namespace drydock {

NameServerWatch::NameServerWatch(Context& context, const std::vector<Endpoint>& servers,
                                 Duration interval)
    : context_(context), interval_(interval), requests_(context.scope) {
  RequestConnectionOptions options;
  options.connect_timeout = interval * 3 / 4;  // Each round then makes an attempt of its own.
  for (const Endpoint server : servers) servers_.emplace_back(context, server, options);
}

Task<void> NameServerWatch::run(Reachability& reachability) {
  for (;;) {
    const MonotonicTime began = context_.clock.now();
    const bool before = std::exchange(answered_, false);
    for (RequestConnection& server : servers_) requests_.spawn(ask(server, began + interval_));
    co_await requests_.join();
    reachability.record(began, answered_);
    if (before && !answered_) context_.observer.log(LogLevel::warning, "no name server answers");
    if (!before && answered_) context_.observer.log(LogLevel::info, "a name server answers again");
    const MonotonicTime next = std::max(began + interval_, context_.clock.now() + Duration::us(1));
    Result<void> slept = co_await sleep_until(next);
    if (!slept) break;
  }
  for (RequestConnection& server : servers_) co_await server.close();
}

Task<void> NameServerWatch::ask(RequestConnection& server, Deadline deadline) {
  // Any answer counts. The topic need not exist, which keeps the answer small.
  GetRouteInfoHeader header;
  header.topic = "DRYDOCK_HEALTH_CHECK";
  SharedBytes request =
      encode_command(request_head(RequestCode::get_route_info_by_topic, 0), header, {}, {});
  Result<RemotingCommand> answer = co_await server.ask(std::move(request), deadline);
  if (answer) answered_ = true;
  // TCP's retransmissions back off, so the old connection would notice the end of a partition late.
  if (!answer) server.disconnect();
}

}  // namespace drydock
