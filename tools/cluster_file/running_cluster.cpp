#include "tools/cluster_file/running_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/types/json_input.hpp"
#include "engine/wire/big_endian.hpp"
#include "engine/wire/request_connection.hpp"
#include "engine/wire/topic_route.hpp"
#include "scenarios/src/readers/conf_dump.hpp"
#include "scenarios/src/readers/container_start.hpp"
#include "scenarios/src/readers/machines.hpp"
#include "scenarios/src/readers/read_input.hpp"
#include "scenarios/src/readers/referenced_file.hpp"
#include "scenarios/src/spec/controller_file.hpp"
#include "tools/serve/served_port.hpp"
#include "tools/support/linux_program.hpp"

namespace drydock::cli {
namespace {

constexpr Duration kAdminTimeout = Duration::ms(5'000);  // That of DefaultMQAdminExt.
constexpr std::int32_t kGetBrokerConfig = 26;            // RequestCode.GET_BROKER_CONFIG

struct AdminServer {
  std::string kind;  // "the name server" or "the broker NAME"
  std::string address;

  [[noreturn]] void refuse(const std::string& why) const {
    throw scenarios::InputError(
        single_line(fmt::format("--from: {} at {} {}", kind, address, why)));
  }

  Endpoint endpoint() const {
    const std::size_t colon = std::min(address.find(':'), address.size());
    const auto port =
        parse_decimal<std::uint16_t>(address.substr(std::min(colon + 1, address.size())));
    if (colon == 0 || !port) refuse("has no valid address; it must be one HOST:PORT");
    return {resolve_peer("--from: " + kind, address.substr(0, colon)), *port};
  }
};

Task<void> send_admin_request(Context& context, Endpoint server, std::int32_t code,
                              Result<RemotingCommand>& result) {
  const RequestConnectionOptions options{.connect_timeout = kAdminTimeout};
  RequestConnection connection(context, server, options);
  const CommandHead head{.code = code, .language = Language::cpp};
  SharedBytes request = encode_command(head, NoFields(), {}, {});
  const Deadline deadline = context.clock.now() + kAdminTimeout;
  Result<RemotingCommand> answer = co_await connection.ask(std::move(request), deadline);
  co_await connection.close();
  result = std::move(answer);
}

// Returns the body of the response. The server's remark is never shown, because it can name a user.
std::string ask_admin(const AdminServer& server, std::int32_t code) {
  const Endpoint endpoint = server.endpoint();
  on_linux::LinuxOptions options;
  options.log_sink = [](std::string_view, LogLevel, const std::string&) {};
  on_linux::LinuxWorld world(options);
  Result<RemotingCommand> answer = RemotingCommand();
  on_linux::LinuxProcess& client = world.spawn("import");
  client.start(
      [&](Context& context) { return send_admin_request(context, endpoint, code, answer); });
  const int signal = run_to_end(world, client);
  if (!answer) {
    server.refuse(fmt::format("does not answer ({}); check that it is running and reachable",
                              name_of(answer.error().code())));
  }
  if (signal != 0) server.refuse("was being read when the command was interrupted");
  if (!answer->is(ResponseCode::success)) {
    const bool denied = answer->is(ResponseCode::no_permission) ||
                        as_text(answer->remark.span()).contains("AclException");
    server.refuse(fmt::format(
        "refuses the request{} (response code {}); give the output of `mqadmin getBrokerConfig -c "
        "CLUSTER` with --conf",
        denied ? " because of its ACL" : "", answer->head.code));
  }
  if (answer->body.size() > kConfigurationBytesMax) server.refuse("answers with more than 1 MiB");
  return std::string(as_text(answer->body.span()));
}

std::vector<AdminServer> registered_brokers(const AdminServer& name_server) {
  const std::string body =
      ask_admin(name_server, static_cast<std::int32_t>(RequestCode::get_broker_cluster_info));
  const std::optional<ClusterInfo> cluster = decode_cluster_info(as_byte_span(body));
  if (!cluster || cluster->brokers.empty())
    name_server.refuse("lists no brokers; check the address");
  std::vector<AdminServer> brokers;
  for (const auto& [name, group] : cluster->brokers) {
    if (!group.addresses.contains(0))
      name_server.refuse(fmt::format("lists no master of {}; try again when it is running", name));
    for (const auto& member : group.addresses)
      brokers.push_back({"the broker " + name, member.second});
  }
  readers::check_broker_count("--from", brokers.size());
  return brokers;
}

// A broker reports its release as "brokerVersionDesc":"V5_3_3".
std::string running_version(const AdminServer& broker) {
  const std::string body =
      ask_admin(broker, static_cast<std::int32_t>(RequestCode::get_broker_runtime_info));
  const std::size_t start = body.find("\"V", body.find("\"brokerVersionDesc\""));
  if (start == body.npos) return "unknown";
  std::string version = body.substr(start + 2, 20);
  version = version.substr(0, version.find('"'));
  std::ranges::replace(version, '_', '.');
  return version;
}

}  // namespace

void read_running_cluster(const std::string& name_server, scenarios::ClusterInput& input) {
  if (!std::ranges::all_of(input.conf, scenarios::is_controller_file)) {
    throw scenarios::InputError(
        "--from: --conf has brokers too; keep only the files of controllers and clients");
  }
  const std::string address = name_server.contains(':') ? name_server : name_server + ":9876";
  const std::vector<AdminServer> brokers = registered_brokers({"the name server", address});
  std::set<std::string> versions;
  for (const AdminServer& broker : brokers) versions.insert(running_version(broker));
  for (const std::string& version : versions) {
    readers::add_release({version, "--from " + address},
                         fmt::format("--from {}: the version {}", address, version), input);
  }
  for (const AdminServer& broker : brokers)
    readers::read_dump({broker.address, ask_admin(broker, kGetBrokerConfig)}, input);
  readers::note_stores_in_memory(input);
  input.lists_all_brokers = true;
  input.controllers.clear();  // They were placed without the brokers.
  readers::place_on_machines(input);
}

}  // namespace drydock::cli
