#include "engine/broker/slave_offsets.hpp"

#include "engine/wire/endpoint_text.hpp"
#include "engine/wire/request_connection.hpp"
#include "engine/wire/topic_route.hpp"

namespace drydock {
namespace {

constexpr Duration kSlaveOffsetsTimeout = Duration::s(1);

// Returns the body of a successful response, or no bytes.
Task<SharedBytes> ask_once(Context& context, Endpoint server, RequestCode code) {
  const RequestConnectionOptions options{.connect_timeout = kSlaveOffsetsTimeout};
  RequestConnection connection(context, server, options);
  SharedBytes request = encode_command(request_head(code, 0), NoFields(), {}, {});
  const Deadline deadline = context.clock.now() + kSlaveOffsetsTimeout;
  Result<RemotingCommand> answer = co_await connection.ask(std::move(request), deadline);
  co_await connection.close();
  if (!answer || !answer->is(ResponseCode::success)) co_return SharedBytes();
  co_return answer->body;
}

}  // namespace

Task<void> take_offsets_of_slaves(Context& context, const BrokerConfiguration& configuration,
                                  Endpoint self, ConsumerOffsets& offsets) {
  for (const Endpoint name_server : configuration.name_servers) {
    const SharedBytes body =
        co_await ask_once(context, name_server, RequestCode::get_broker_cluster_info);
    const std::optional<ClusterInfo> cluster = decode_cluster_info(body.span());
    if (!cluster || !cluster->brokers.contains(configuration.broker_name)) continue;
    const BrokerData& group = cluster->brokers.at(configuration.broker_name);
    for (const auto& entry : group.addresses) {
      const std::optional<Endpoint> slave = parse_endpoint(entry.second);
      if (entry.first == 0 || !slave || *slave == self) continue;
      const SharedBytes table =
          co_await ask_once(context, *slave, RequestCode::get_all_consumer_offset);
      offsets.raise_to(as_text(table.span()));
    }
    co_return;
  }
}

}  // namespace drydock
