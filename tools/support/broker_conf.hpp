// A broker.conf for the commands that run or look at one broker.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/config/configuration.hpp"

namespace drydock::cli {

struct ServedConfiguration {
  BrokerConfiguration configuration;
  bool names_store = false;        // storePathRootDir is set.
  std::size_t without_effect = 0;  // Lines with a warning, such as an unused key.
};

// What a command does with the file. The store commands use neither addresses nor access control,
// and they take the store's directory from the command line.
enum class ConfUse : std::uint8_t { store, serve };

// Throws InputError for the first line that the command cannot follow on real files and sockets.
ServedConfiguration read_broker_conf(const std::string& file, ConfUse use = ConfUse::store,
                                     RocketMqRelease release = kDefaultRelease);

// Returns the release that --rocketmq names, or the default one. Throws scenarios::InputError.
RocketMqRelease release_of(const std::optional<std::string>& version);

}  // namespace drydock::cli
