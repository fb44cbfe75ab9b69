// Reads the target and the variations of a shared disk.
#pragma once

#include <algorithm>

#include "engine/types/nvme_targets.hpp"
#include "scenarios/src/drill/word.hpp"

namespace drydock::scenarios {

inline std::string read_nvme_target(const JsonAt& json) {
  // The most similar name need not be the most similar release.
  if (json.text().starts_with("spdk-") && std::ranges::count(kNvmeTargets, json.text()) == 0) {
    json.refuse("write spdk-25.09 for SPDK up to that release, or spdk-26.01 for a later one");
  }
  return read_choice(json, {kNvmeTargets.begin(), kNvmeTargets.end()});
}

inline std::vector<std::string> read_nvme_variations(const JsonAt& json) {
  std::vector<std::string> names;
  json.each_item([&names](const JsonAt& item) {
    names.push_back(read_choice(item, {kNvmeVariations.begin(), kNvmeVariations.end()}));
  });
  if (std::ranges::count(names, "short-host-id") > 0 &&
      std::ranges::count(names, "either-host-id") > 0) {
    json.refuse("short-host-id and either-host-id exclude each other; remove one");
  }
  return names;
}

}  // namespace drydock::scenarios
