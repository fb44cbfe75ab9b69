#include "tools/node/health_servers.hpp"

#include <ifaddrs.h>
#include <netinet/in.h>

#include <memory>

#include "engine/wire/endpoint_text.hpp"
#include "tools/node/application.hpp"

namespace drydock::cli {
namespace {

bool is_interface_address(std::uint32_t address) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return false;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> list(first, ::freeifaddrs);
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET) continue;
    if (reinterpret_cast<const sockaddr_in*>(each->ifa_addr)->sin_addr.s_addr == htonl(address))
      return true;
  }
  return false;
}

// If the broker listens on loopback, one machine plays several hosts, each with its own address.
bool is_on_node(Endpoint server, Endpoint broker) {
  const auto on_loopback = [](Endpoint at) { return at.address >> 24 == IN_LOOPBACKNET; };
  if (server.address == broker.address || server.address == 0) return true;
  return !on_loopback(broker) && (on_loopback(server) || is_interface_address(server.address));
}

}  // namespace

std::vector<Endpoint> health_servers_of(const NodeConf& conf, const NodeVolume& volume) {
  if (!volume.rules.health) return {};
  std::vector<Endpoint> servers = volume.health_servers;
  const std::string place =
      "/volumes/" + volume.name + (servers.empty() ? "/fencing/health" : "/health_servers");
  if (servers.empty()) servers = read_fenced_broker(conf, volume).name_servers;
  if (servers.empty()) {
    conf.refuse(place,
                "needs the IPv4 address of a name server; set namesrvAddr in the volume's "
                "broker_conf, or set health_servers");
  }
  for (const Endpoint server : servers) {
    if (!is_on_node(server, volume.listen)) continue;
    conf.refuse(place, "the name server " + to_text(server) +
                           " is on this node, so it answers without a network; set the volume's "
                           "health_servers to name servers that are on neither node");
  }
  return servers;
}

}  // namespace drydock::cli
