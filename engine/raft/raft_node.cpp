#include "engine/raft/raft_node.hpp"
