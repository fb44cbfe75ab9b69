#include "engine/broker/acting_master.hpp"

#include "engine/wire/endpoint_text.hpp"

namespace drydock {
namespace {

constexpr Duration kPreOnlinePause = Duration::s(1);
constexpr Duration kMemberRequestTimeout = Duration::s(3);
// HAConnectionStateNotificationService looks for the connection every second, for 10 s.
constexpr int kConnectionLooks = 10;

SharedBytes request_without_fields(RequestCode code) {
  return encode_command(request_head(code, 0), NoFields(), {}, {});
}

}  // namespace

ActingMaster::ActingMaster(Context& context, const BrokerConfiguration& configuration,
                           Registration& registration, Registration::Followers followers,
                           SlaveMetadata::Tables tables, Worker& worker)
    : context_(context),
      configuration_(configuration),
      registration_(registration),
      followers_(followers),
      tables_(tables),
      worker_(worker),
      isolated_(enabled() && configuration.ha.total_replicas > 1 &&
                !configuration.ha.acting.skip_pre_online) {
  if (enabled()) followers_.metadata.keep_offset_versions();
}

Task<Result<void>> ActingMaster::pre_online() {
  for (bool reported = false;; reported = true) {
    Result<Members> members = co_await registration_.members();
    if (members) {
      const bool prepared = co_await prepare(std::move(*members));
      if (prepared) break;
    }
    Result<void> slept = co_await sleep_for(context_.clock, kPreOnlinePause);
    if (!slept) co_return slept;
    if (reported) continue;
    context_.observer.log(LogLevel::warning,
                          "this broker stays out of the route until it has reached a name server "
                          "and has a replication connection to its group");
  }
  isolated_ = false;
  co_return Result<void>();
}

Task<bool> ActingMaster::prepare(Members members) {
  if (is_slave()) {
    group_has_master_ = members.contains(0);
    if (!group_has_master_) co_return true;
    co_return co_await follow(members.at(0));
  }
  // The list may still have this master's previous incarnation. RocketMQ then waits for a
  // connection from its own host in vain, and tries again.
  for (const auto& member : members) {
    const bool done = co_await take_over_from(member.second);
    if (!done) co_return false;
  }
  co_return true;
}

Task<bool> ActingMaster::take_over_from(Endpoint slave) {
  SharedBytes request = encode_command(request_head(RequestCode::exchange_broker_ha_info, 0),
                                       registration_.ha_info(), {}, {});
  const std::optional<RemotingCommand> told = co_await ask(slave, std::move(request));
  if (!told) co_return false;
  const bool connected = co_await await_connection(slave.address);
  if (!connected) co_return false;
  co_return co_await take_back_offsets(slave);
}

Task<bool> ActingMaster::follow(Endpoint master) {
  const std::optional<Endpoint> address = co_await ha_address_of(master);
  if (!address) co_return false;
  followers_.log.redirect(address, false);
  co_return co_await await_connection(address->address);
}

Task<bool> ActingMaster::await_connection(std::uint32_t host) {
  for (int look = 0; look < kConnectionLooks; ++look) {
    Result<void> slept = co_await sleep_for(context_.clock, kPreOnlinePause);
    if (!slept) co_return false;
    if (followers_.log.is_connected_to(host)) co_return true;
  }
  co_return false;
}

// RocketMQ takes or leaves each table as a whole, by its version. A version advances only after
// hundreds of changes, so it does not say which table is further ahead.
Task<bool> ActingMaster::take_back_offsets(Endpoint slave) {
  const std::optional<RemotingCommand> delays =
      co_await ask(slave, request_without_fields(RequestCode::get_all_delay_offset));
  if (!delays) co_return false;
  const std::optional<RemotingCommand> offsets =
      co_await ask(slave, request_without_fields(RequestCode::get_all_consumer_offset));
  if (!offsets) co_return false;
  if (configuration_.store.behaviour.hardened(BehaviourSwitch::offsets_master_ignores_slaves)) {
    tables_.offsets.raise_to(as_text(offsets->body.span()));
  } else {
    tables_.offsets.follow_unless_older(as_text(offsets->body.span()));
    tables_.delays.read_unless_older(as_text(delays->body.span()));
  }
  co_await tables_.offsets_file.save(worker_);
  co_await tables_.delays_file.save(worker_);
  co_return true;
}

Task<void> ActingMaster::watch_group() {
  for (;;) {
    Result<void> slept = co_await sleep_for(context_.clock, configuration_.ha.acting.member_period);
    if (!slept) co_return;
    Result<Members> members = co_await registration_.members();
    if (!members || members->empty()) continue;
    const bool listed = members->contains(configuration_.effective_broker_id());
    followers_.log.set_live_brokers(static_cast<std::int32_t>(members->size()) + (listed ? 0 : 1));
    const bool has_master = members->contains(0);
    if (isolated_ || !is_slave() || std::exchange(group_has_master_, has_master) == has_master) {
      continue;
    }
    if (has_master) {
      const std::optional<Endpoint> address = co_await ha_address_of(members->at(0));
      if (address) followers_.log.redirect(address, true);
    } else {
      // The offsets that consumers commit here must not be overwritten by a returning master's.
      followers_.metadata.set_master(std::nullopt);
      followers_.log.redirect(std::nullopt, false);
    }
  }
}

SharedBytes ActingMaster::exchange_ha_info(const RemotingCommand& request) {
  const std::string_view given = decode_master_ha_address(request.ext_fields.span());
  if (given.empty() && !is_slave()) {
    return encode_command(response_head(request.head, ResponseCode::success),
                          registration_.ha_info(), {}, {});
  }
  if (given.empty()) return encode_answer(request.head, ResponseCode::success);
  const std::optional<Endpoint> master = parse_endpoint(given);
  if (!master) {
    return encode_answer(request.head, ResponseCode::system_error,
                         "masterHaAddress must be an IPv4 address and a port");
  }
  followers_.log.redirect(master, false);
  return encode_answer(request.head, ResponseCode::success);
}

Task<std::optional<Endpoint>> ActingMaster::ha_address_of(Endpoint master) {
  const std::optional<RemotingCommand> answer =
      co_await ask(master, request_without_fields(RequestCode::exchange_broker_ha_info));
  if (!answer) co_return std::nullopt;
  co_return parse_endpoint(decode_master_ha_address(answer->ext_fields.span()));
}

Task<std::optional<RemotingCommand>> ActingMaster::ask(Endpoint broker, SharedBytes request) {
  const RequestConnectionOptions options;
  RequestConnection connection(context_, broker, options);
  const Deadline deadline = context_.clock.now() + kMemberRequestTimeout;
  Result<RemotingCommand> answer = co_await connection.ask(std::move(request), deadline);
  co_await connection.close();
  if (!answer || !answer->is(ResponseCode::success)) co_return std::nullopt;
  co_return std::move(*answer);
}

}  // namespace drydock
