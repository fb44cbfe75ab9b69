// Makes a cluster file from what an operator has.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/spec/cluster_input.hpp"
#include "sim/profiles/fit.hpp"

namespace drydock::readers {

struct ImportSources {
  scenarios::ClusterInput input;  // What --conf and --from have read. The other sources win.
  std::vector<scenarios::Source> manifests;
  std::optional<scenarios::Source> jvm;
  std::optional<scenarios::Source> sysctl;
  std::optional<std::string> memory;
  std::optional<std::string> file_system;
  std::optional<std::string> jdk;
  std::optional<RocketMqRelease> release;
  std::optional<sim::Calibration> disk;
  std::vector<std::string> fio_files;
  std::optional<scenarios::AgedStore> store;
  std::string store_directory;
};

struct Imported {
  std::string file_text;
  std::string summary;       // What was taken and what was ignored, for a terminal.
  bool single_pods = false;  // True for a manifest whose brokers have no replicas.
};

// Throws scenarios::InputError if a source cannot be read, or if the cluster could not be
// simulated.
Imported import_cluster(const ImportSources& sources, std::size_t width);

}  // namespace drydock::readers
