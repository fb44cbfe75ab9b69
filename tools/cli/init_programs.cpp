// drydock init --programs: writes a commented programs file to start from.
#include <fmt/format.h>

#include "tools/cli/commands.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

constexpr std::string_view kStarterPrograms =
    R"json(// A programs file describes your application. The format is JSON with comments.
// docs/guide/application.md explains it. Replace the commands and the patterns with your own.
{
  // These topics exist before your programs start.
  "topics": {"orders": {"queues": 4}},

  // Each program runs on a host of its own, and its name is its host name. It can reach nothing
  // outside this file, so add its database too, or give it an embedded one.
  "programs": {
    // A server starts before the load, and restarts after a fault.
    "service": {
      // Paths start at the directory of this file. No shell reads the command.
      "run": ["java", "-jar", "target/service.jar"],
      // A program sees its jars and the system's directories. List any other file that it reads.
      "files": [],
      "environment": {"ROCKETMQ_NAME_SERVER": "${name_servers}"},
      // You can also wait for a line of output, with {"line": "Started"}.
      "ready": {"port": 8080}
    },

    // A client makes requests until it is stopped, and continues after errors. If your producer
    // makes its own load, give it this role.
    "customers": {
      "role": "client",
      "run": ["curl", "-sN", "--rate", "5/s", "--retry", "1000", "--retry-delay", "1", "--retry-all-errors", "-m", "10",
              "-o", "/dev/null", "-X", "PUT", "-w", "%{stderr}%{http_code} %{url}\n", "service:8080/orders/[1-100000]"],
      // A fact is a list of keys. The parentheses mark the key in a line of output.
      "facts": {"accepted": "^2\\d\\d .*/(\\d+)$"}
    },

    // A verifier runs at the end, and prints what your application has stored. With "host", it sees
    // the files of that program.
    "reader": {
      "role": "verifier",
      "host": "service",
      "run": ["sqlite3", "orders.db", "SELECT order_id FROM charges"],
      "facts": {"stored": "(.+)"}
    }
  },

  // Every accepted key must be stored, and only once. Without checks, facts and a verifier, Drydock
  // only follows your messages through RocketMQ, and cannot see what your code does with them.
  "checks": [{"every": "accepted", "in": "stored", "once": true}]
}
)json";

}  // namespace

int init_programs(const InitOptions& options) {
  if (options.cluster != scenarios::ClusterOptions())
    throw scenarios::InputError(
        "--programs: a programs file has no cluster; give those options to drydock run");
  const std::string file = options.file.value_or("programs.json");
  write_new_file(file, std::string(kStarterPrograms));
  print(
      fmt::format("Wrote {}. Edit it, and then run it on your cluster:\n  drydock run --conf "
                  "broker.conf --conf "
                  "{} --allow-programs\n",
                  printable(file), path_word(file)));
  return 0;
}

}  // namespace drydock::cli
