// A node's configuration file is either refused with a message that names it, or accepted and then
// printed in a form that means the same.
#include "engine/types/ensure.hpp"
#include "tests/fuzz/fuzzer.hpp"
#include "tools/node/node_conf.hpp"

namespace drydock::fuzz::node_subject {

std::vector<std::string> seeds() {
  return {R"({"node": 1, "user": "u", "run_dir": "/r", "agent_metrics": "10.0.0.1:5560",
      "volumes": {"a": {"disk": "eui64:0123456789abcdef,namespace=2", "target": "nvmet",
      "mount": "/srv/a/", "secret_file": "/s", "broker_conf": "/b", "listen": "10.0.0.1:10911",
      "broker_metrics": "10.0.0.1:5557", "fencing": {"interval": "0.5 s", "quiesce": "2m"}}}})",
          R"({"node": 0, "volumes": {"a": {"disk": "serial:x", "target": "spec", "mount": "/a",
      "secret_file": "/s", "fencing": {"watchdog": false, "misses": 2},
      "application": {"start": ["/p", "-c", ""], "ready": ["/r"], "stop_signal": "SIGINT"}}}})"};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  std::string printed;
  try {
    const std::string text(text_of(data, size));
    printed = cli::node_conf_text(cli::parse_node_conf("node.json", text));
  } catch (const scenarios::InputError& error) {
    ENSURE(std::string_view(error.what()).starts_with("node.json:"));
    return 0;
  }
  ENSURE(cli::node_conf_text(cli::parse_node_conf("node.json", printed)) == printed);
  return 0;
}

const Subject kSubject("node", seeds, try_input);

}  // namespace drydock::fuzz::node_subject
