// Plans for a drill with the user's own programs. Every fault ends, and none destroys a disk.
#pragma once

#include "faults/plan/fault.hpp"

namespace drydock::faults {

// Either `programs` or `brokers` must have a name.
struct ProgramArena {
  std::vector<std::string> programs;  // Those that start again after a fault.
  std::vector<std::string> brokers;
  std::vector<std::string> name_servers;
  std::vector<std::string> facts;       // Those that programs print during the load.
  std::vector<std::string> roles = {};  // Those that programs show with a line.
  // The servers that may replicate between each other, in a drill without brokers.
  std::vector<std::string> peers = {};
  // An HA mode moves these to another host if a fault lasts for `time_to_move`.
  std::vector<std::string> moving = {};
  Duration time_to_move = {};
};

// A fault with a time begins within this span.
inline constexpr Duration kProgramInject = Duration::s(10);

Plan draw_program_faults(const ProgramArena& arena, RandomStream& random);

}  // namespace drydock::faults
