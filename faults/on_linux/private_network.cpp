#include "faults/on_linux/private_network.hpp"

#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <thread>

#include "faults/on_linux/system_tool.hpp"

namespace drydock::faults {
namespace {

// Run these only from a thread that is in a private namespace.
constexpr SystemTool kIp{"ip", "iproute2"};
constexpr SystemTool kNft{"nft", "nftables"};

}  // namespace

std::optional<std::string> PrivateNetwork::why_unavailable() {
  std::optional<std::string> why;
  // The trial runs on another thread, so that the caller stays in its namespace.
  std::thread([&why] {
    try {
      PrivateNetwork().drop({1}, {2}, {3})();
    } catch (const std::runtime_error& error) {
      why = error.what();
    }
  }).join();
  return why;
}

PrivateNetwork::PrivateNetwork() {
  if (::unshare(CLONE_NEWNET) != 0) {
    throw std::runtime_error(
        fmt::format("cannot create a network namespace ({}); run as root, with CAP_SYS_ADMIN and "
                    "CAP_NET_ADMIN",
                    std::strerror(errno)));
  }
  run_tool(kIp, {"link", "set", "lo", "up"});
}

// The chain is on the input hook, because a sender would see an error from the output hook.
std::string PrivateNetwork::add_table(std::string& script) {
  std::string table = fmt::format("ip partition{}", ++tables_);
  script += fmt::format(
      "add table {0}; add chain {0} input {{ type filter hook input priority 0; }}; ", table);
  return table;
}

Undo PrivateNetwork::isolate(std::uint32_t address) {
  std::string script;
  const std::string table = add_table(script);
  script += fmt::format(
      "add rule {0} input ip saddr {1} drop; add rule {0} input ip daddr {1} drop", table, address);
  run_tool(kNft, {script});
  return [table] { run_tool(kNft, {"delete table " + table}); };
}

// nft accepts an address as a number.
Undo PrivateNetwork::drop(const std::vector<std::uint32_t>& from,
                          const std::vector<std::uint32_t>& to,
                          const std::vector<std::uint16_t>& ports) {
  if (from.empty() || to.empty()) return nullptr;
  std::string script;
  const std::string table = add_table(script);
  const std::string rule = fmt::format("add rule {} input ip saddr {{ {} }} ip daddr {{ {} }}",
                                       table, fmt::join(from, ", "), fmt::join(to, ", "));
  if (ports.empty()) {
    script += rule + " drop";
  } else {
    script += fmt::format("{0} tcp sport {{ {1} }} drop; {0} tcp dport {{ {1} }} drop", rule,
                          fmt::join(ports, ", "));
  }
  run_tool(kNft, {script});
  return [table] { run_tool(kNft, {"delete table " + table}); };
}

}  // namespace drydock::faults
