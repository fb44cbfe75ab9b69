// Reads what a container's probes test, and what its preStop hook does.
#include <algorithm>
#include <charconv>

#include "scenarios/src/readers/manifest.hpp"

namespace drydock::readers {
namespace {

std::string handler_command(const Yaml& handler) {
  std::string command;
  for (const Yaml& item : handler["exec"]["command"].items()) command += item.text() + " ";
  std::ranges::replace_if(
      command, [](char c) { return std::string_view("\n\t;\"'").contains(c); }, ' ');
  return command;
}

// MQAdminStartup prints an exception, and then exits with status 0.
const char* send_probe_flaw(const std::string& command) {
  if (!command.contains("SEND_OK") || command.contains("|| true"))
    return "mqadmin exits with status 0 even if the send fails";
  const bool queue = command.contains(" -i ") || contains_any(command, "--qid sendMsgStatus");
  return queue && (command.contains(" -b ") || command.contains("--broker"))
             ? ""
             : "without -b and -i, any broker can take the message";
}

}  // namespace

bool stops_cleanly(const BrokerPod& pod) {
  const std::string hook = handler_command(pod.container["lifecycle"]["preStop"]);
  return pod.receives_sigterm || hook.contains("shutdown") ||
         (hook.contains("kill") && !hook.contains("-9"));
}

std::int64_t pre_stop_seconds(const Yaml& container) {
  const Yaml hook = container["lifecycle"]["preStop"];
  const std::vector<std::string> words = split_at(handler_command(hook), ' ');
  std::int64_t seconds = hook["sleep"]["seconds"].number(0);
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i].contains("shutdown") || words[i].contains("kill") || words[i].ends_with(".sh"))
      break;
    std::uint16_t part = 0;
    const std::string& next = words[i + 1];
    if (words[i].ends_with("sleep")) std::from_chars(next.data(), next.data() + next.size(), part);
    seconds += std::int64_t{part} * (next.ends_with('m') ? 60 : 1);
  }
  return seconds;
}

std::optional<PodProbe> probe_of(const BrokerWorkload& workload, const char* key) {
  const Yaml probe = workload.container[key];
  if (probe.members().empty()) return std::nullopt;
  const std::string command = handler_command(probe);
  const bool sends = contains_any(command, "sendMessage sendMsgStatus");
  const std::string flaw = sends ? send_probe_flaw(command) : "";
  std::string kind;
  if (probe["tcpSocket"] || command.contains("/dev/tcp/") || command.contains("nc -z"))
    kind = "tcp";
  if ((sends && flaw.empty()) || command.contains("drydock send")) kind = "send";
  // Kubernetes replaces 0 with the default.
  const auto positive = [&probe](const char* name, std::int64_t standard) {
    const std::int64_t value = probe[name].number(0);
    return value == 0 ? standard : value;
  };
  return PodProbe{probe,
                  kind,
                  probe["initialDelaySeconds"].number(0),
                  positive("periodSeconds", 10),
                  positive("timeoutSeconds", 1),
                  positive("failureThreshold", 3),
                  flaw};
}

}  // namespace drydock::readers
