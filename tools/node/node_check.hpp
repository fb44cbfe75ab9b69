// `drydock serve agent --check`: compares a node's file with its disks, and changes nothing.
#pragma once

#include "tools/node/node_conf.hpp"

namespace drydock::cli {

// Prints the settings. Returns 1 if a disk is missing, unprepared or does not answer, and 0
// otherwise. Throws InputError if fencing cannot work on a disk.
int print_node_check(const NodeConf& conf);

}  // namespace drydock::cli
