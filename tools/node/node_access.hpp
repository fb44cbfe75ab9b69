// The unprivileged user of a node, the secrets, and the files that only root may change. Every
// function throws InputError.
#pragma once

#include <cstdint>
#include <string>

#include "engine/fencing/agent_protocol.hpp"
#include "tools/node/node_conf.hpp"

namespace drydock::cli {

struct NodeUser {
  std::uint32_t id = 0;
  std::uint32_t group = 0;  // Its primary group.
};

// Returns the user of the probers and brokers, who must exist and must not be root.
NodeUser find_node_user(const NodeConf& conf);

// Reads a file that has 32 hexadecimal digits and is closed to other users. No message contains
// any part of its content.
AgentSecret load_secret(const NodeConf& conf, const NodeVolume& volume);

// Refuses a file or a directory that a user other than root can change or replace.
void require_owned_by_root(const std::string& path);
// Creates a directory that every user can enter, if it is missing. Then calls
// require_owned_by_root.
void make_root_directory(const std::string& path);

}  // namespace drydock::cli
