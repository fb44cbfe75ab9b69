#include "faults/on_linux/private_network.hpp"

#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <thread>

#include "faults/on_linux/child_process.hpp"

namespace drydock::faults {
namespace {

struct NetworkTool {
  const char* name;
  const char* package;
};
constexpr NetworkTool kIp{"ip", "iproute2"};
constexpr NetworkTool kNft{"nft", "nftables"};

std::string path_of(const NetworkTool& tool) {
  const char* const variable = std::getenv("PATH");
  std::istringstream directories(variable == nullptr ? "" : variable);
  for (std::string directory; std::getline(directories, directory, ':');) {
    std::string path = std::filesystem::absolute(std::filesystem::path(directory) / tool.name);
    if (::access(path.c_str(), X_OK) == 0) return path;
  }
  throw std::runtime_error(
      fmt::format("{} is not in PATH; install the package {}", tool.name, tool.package));
}

// Call this only from a thread that is in a private namespace.
void run_tool(const NetworkTool& tool, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), tool.name);
  Pipe output;
  const pid_t child = start_child(
      {.program = path_of(tool), .arguments = arguments, .output = output.write_end.get()});
  output.write_end.close();
  const std::string text = read_to_end(output.read_end);
  if (wait_for_child(child) == 0) return;
  throw std::runtime_error(
      fmt::format("{} ({}) failed: {}", tool.name, tool.package, text.substr(0, text.find('\n'))));
}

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

void PrivateNetwork::isolate(std::uint32_t address) {
  std::string script;
  const std::string table = add_table(script);
  script += fmt::format(
      "add rule {0} input ip saddr {1} drop; add rule {0} input ip daddr {1} drop", table, address);
  run_tool(kNft, {script});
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
