// tools/cluster_file describes a user's cluster in one file, which docs/guide/import.md explains.
//
//   jvm_flags, sysctl  read the output of the tools that operators have
//   manifest           reads Kubernetes manifests
//   import             makes the file
//   cluster_file       reads it
//   apply              puts its values into a drill
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"

namespace drydock::cluster_file {

inline constexpr const char* kClusterFormat = "drydock-cluster-1";
inline constexpr const char* kReleaseName = "rocketmq";
inline constexpr const char* kDiskName = "disk";
inline constexpr const char* kPodVolumeName = "pod/volume";  // "local" or "movable".

struct ClusterFile {
  std::string file;
  // The files of the brokers and controllers. Each key is on the line that it had in its source.
  scenarios::UserConfigurations conf;
  // Values as JSON. A name is kReleaseName, kDiskName, or a path that starts with "jvm/", "pod/",
  // "host/" or "store/" and continues as in that part of a scenario.
  std::map<std::string, std::string> values;
  std::vector<std::string> warnings;  // Mistakes in the sources, which RocketMQ does not report.
};

// Throws scenarios::InputError.
ClusterFile read_cluster_file(const std::string& file, const std::string& text);

}  // namespace drydock::cluster_file
