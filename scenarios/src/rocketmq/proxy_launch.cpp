#include "scenarios/src/rocketmq/proxy_launch.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "engine/config/configuration_keys.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/rocketmq/access_control.hpp"

namespace drydock::scenarios {

std::string proxy_conf_of(const Drill& drill, const ProgramSpec& spec, const HostPlace& host) {
  const ProxyProgram& proxy = present(spec.proxy);
  const ProxiesSpec& proxies = present(drill.proxies);
  std::vector<std::string> name_servers;
  for (const Endpoint server : proxy.name_servers) name_servers.push_back(to_text(server));
  nlohmann::json conf = {{"rocketMQClusterName", proxy.cluster_name}};
  // The proxy's JSON reader converts a string to the type of its field.
  for (const auto& [key, value] : proxies.conf) {
    if (host.checks_access || !(is_access_control_key(key) || key.contains("ACL") ||
                                key == "enableAclRpcHookForClusterMode"))
      conf[key] = value;
  }
  conf.update({{"proxyMode", proxies.local ? "LOCAL" : "CLUSTER"},
               {"proxyName", spec.node},
               {"namesrvAddr", fmt::to_string(fmt::join(name_servers, ";"))},
               {"localServeAddr", address_text(host.address)},
               {"enablePrintJstack", false}});
  if (host.checks_access) conf["innerClientAuthenticationCredentials"] = inner_credentials();
  // In local mode, a proxy shares its broker's accounts only if both have the same name.
  const auto* const broker = std::get_if<BrokerProgram>(&spec.program);
  if (host.checks_access && broker != nullptr)
    conf["proxyName"] = broker->configuration->broker_name;
  return conf.dump(1);
}

}  // namespace drydock::scenarios
