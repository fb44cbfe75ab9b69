// Which store to inspect.
#pragma once

#include <optional>
#include <string>

#include "engine/types/release.hpp"

namespace drydock::cli {

struct StoreOptions {
  std::string directory;
  std::optional<std::string> conf;
  RocketMqRelease release = kDefaultRelease;
};

struct StoreDumpOptions {
  StoreOptions store;
  std::string part = "log";  // One of kDumpParts.
};

}  // namespace drydock::cli
