// The options with which every command names a cluster.
#include <fmt/format.h>

#include "scenarios/src/bind/cluster.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/configuration_argument.hpp"

namespace drydock::cli {

void add_cluster_options(CLI::App& command, scenarios::ClusterOptions& options) {
  const auto add = [&command](const char* flag, auto& value, const char* type,
                              const std::string& help) {
    return command.add_option(flag, value, help)->type_name(type);
  };
  add("--conf", options.conf, "FILE",
      "Your cluster: a broker.conf, a compose file, manifests, a dump of settings, or a directory "
      "of them. Can be repeated. With a drill, master=FILE, slave=FILE or BROKER=FILE gives a "
      "broker its own file (default: RocketMQ's defaults)")
      ->expected(1)
      ->take_all();
  add("--cluster", options.cluster, "FILE",
      "A file from drydock import, with your brokers' settings, JVM, kernel and disk");
  add("--ha", options.ha, "MODE",
      fmt::format("An HA mode that broker.conf cannot state: {} or none (default: k8s-pv for "
                  "manifests, or else none)",
                  fmt::join(scenarios::failover_mode_names(), ", ")));
  add("--pod-volume", options.pod_volume, "KIND",
      "What a pod's store is on: movable, local, pod (an emptyDir) or container (default: as in "
      "the manifests, or else movable)");
  command.add_flag("--separate-hosts", options.separate_hosts,
                   "Give every process its own host, even if the files put several on one");
  command.add_flag("--as-read", options.as_read,
                   "Assume that the commands and keys that Drydock does not understand in your "
                   "deployment change nothing. The answer still lists them");
  add("--disk", options.disk, "FILE",
      "Disk profile of the brokers: a name such as sata-ssd, or a file from drydock calibrate "
      "(default: the drill's, usually local-nvme)");
  add("--file-system", options.file_system, "TYPE[,OPTION...]",
      "File system of the stores, such as xfs or ext4,dioread_lock (default: the drill's, usually "
      "ext4)");
  add("--jdk", options.jdk, "VERSION",
      "JDK of the brokers: 8, 11, 17, 21 or 25 (default: the image's or the drill's, usually 8)");
  add("--memory", options.memory, "SIZE",
      "Memory of each broker's host, such as 64GiB (default: the drill's, usually unlimited)");
  add("--rate", options.rate, "RATE",
      "Sends of each producer, such as 500/s (default: the drill's)");
  add("--body", options.body, "SIZE",
      "Size of a message's body (default: the drill's, usually 1KiB)");
  add("--send-timeout", options.send_timeout, "TIME",
      "Time-out of one send, with its retries (default: the drill's, usually 3s)");
  add("--send-retries", options.send_retries, "N",
      "Retries of a failed send (default: the drill's, usually 2)");
  command
      .add_option("--set", options.set,
                  "Override a key of broker.conf, or a value of the scenario by its path, as in "
                  "phases/warm=20s. Can be repeated")
      ->type_name("KEY=VALUE")
      ->expected(1)
      ->take_all();
  add_rocketmq(command, options.rocketmq);
  command
      .add_option("--timing", options.timing,
                  "Start and stop times, as confirm --save-profile writes them; or measured, "
                  "instant or legacy (default: measured, unless a scenario has its own)")
      ->type_name("FILE");
  command
      .add_option("--boot-time", options.boot_time,
                  "How long a host takes to boot, as 45s or 2m..5m. A scenario's own boot times "
                  "are kept (default: 30s..60s)")
      ->type_name("TIME");
  command
      .add_option("--operator-delay", options.operator_delay,
                  "How long an operator takes to promote a slave, as 30s or 5m..15m. A scenario's "
                  "own times are kept (default: 1m..3m)")
      ->type_name("TIME");
  OptionValues modes = scenarios::failover_mode_names();
  modes.emplace_back("none");
  offer(command, "--ha", modes);
  offer(command, "--pod-volume", {"movable", "local", "pod", "container"});
  offer(command, "--disk", disk_values);
  offer(command, "--file-system", file_system_values);
  offer(command, "--jdk", jdk_values);
  offer(command, "--timing", {"measured", "instant", "legacy"});
  group_options(command, "Your cluster",
                {"--conf", "--cluster", "--ha", "--pod-volume", "--separate-hosts", "--as-read",
                 "--set", "--rocketmq"});
  group_options(command, "Its machines and operators",
                {"--disk", "--file-system", "--jdk", "--memory", "--timing", "--boot-time",
                 "--operator-delay"});
  group_options(command, "Its load", {"--rate", "--body", "--send-timeout", "--send-retries"});
}

void add_experiment(CLI::App& command, ExperimentOptions& options, const std::string& what) {
  add_cluster_options(command, options);
  accept_configuration(command, *command.add_option("scenario", options.scenario, what), options);
  offer(command, "scenario", drill_values);
}

void add_linted_files(CLI::App& command, std::vector<std::string>& files, bool& json,
                      const char* help) {
  const auto append = [&files](const std::vector<std::string>& more) {
    files.insert(files.end(), more.begin(), more.end());
  };
  command.add_option_function<std::vector<std::string>>("file", append, help)->type_name("FILE");
  command
      .add_option_function<std::vector<std::string>>(
          "--conf", append, "Another way to give a FILE, as for drydock run. Can be repeated")
      ->type_name("FILE")
      ->allow_extra_args(false);
  command.add_flag("--json", json, "Print the findings as JSON; see docs/reference/formats.md");
  command.parse_complete_callback([&files] {
    if (files.empty()) throw CLI::RequiredError("file");
  });
}

}  // namespace drydock::cli
