// The options with which every command, and the library, names a cluster. Each member takes what
// the flag of the same name takes; see docs/guide/cluster.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace drydock::scenarios {

struct ClusterOptions {
  std::vector<std::string> conf = {};       // FILE, DIR or BROKER=FILE
  std::optional<std::string> cluster = {};  // A file of `drydock import`.
  std::vector<std::string> set = {};        // KEY=VALUE or PATH=VALUE
  std::optional<std::string> rocketmq = {};
  std::optional<std::string> ha = {};
  std::optional<std::string> pod_volume = {};
  bool separate_hosts = false;
  std::optional<std::string> disk = {};
  std::optional<std::string> memory = {};
  std::optional<std::string> rate = {};
  std::optional<std::string> body = {};
  std::optional<std::string> send_timeout = {};
  std::optional<std::string> send_retries = {};
  std::optional<std::string> timing = {};
  std::optional<std::string> boot_time = {};
  std::optional<std::string> operator_delay = {};
  std::vector<std::string> expect = {};  // Conditions that must hold in every run.
  bool as_read = false;
  std::optional<std::string> jdk = {};
  std::optional<std::string> file_system = {};
  std::optional<std::string> kinds = {};

  bool names_cluster() const { return !conf.empty() || cluster || ha; }
  bool sets_times() const { return timing || boot_time || operator_delay; }
  friend bool operator==(const ClusterOptions&, const ClusterOptions&) = default;
};

}  // namespace drydock::scenarios
