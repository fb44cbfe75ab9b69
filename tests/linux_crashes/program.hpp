// A differential test of crash states. Short programs of file calls lose power on a real file
// system, and the simulator must be able to reach every state that the kernel has left.
//
//   program    calls, mounts and states as data, and the generator of programs
//   litmus     the published litmus tests, each with a correct twin
//   real       runs a program on a disk image
//   simulated  runs it in the simulator
//   main       compares the two, and prints TAP
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/disk/disk_profile.hpp"
#include "sim/fs/options.hpp"

namespace drydock::crash_states {

enum class Verb : std::uint8_t {
  write,         // Creates the file if it is missing. So does truncate.
  write_direct,  // Uses a descriptor of its own, with O_DIRECT.
  store,         // Uses a mapping of its own, as sync_map does.
  sync_map,
  sync_range,
  sync_data,
  sync_all,
  truncate,
  allocate,
  close,
  rename,
  remove,
  sync_directory,
  panic,  // The disk keeps its cache, and the host starts again. It is not generated.
  count_,
};

// A file stays open from its first call until it is closed, renamed, replaced or removed.
struct Call {
  Verb verb = Verb::write;
  std::string path;         // The directories "/" and "/d" exist.
  std::int64_t offset = 0;  // For truncate, this is the size.
  std::int64_t length = 0;
  char byte = 0;
  std::string to = {};
};

// The contents of all files, by path.
using State = std::map<std::string, std::string>;

struct Program {
  State initial;  // These files are durable before the first call.
  std::vector<Call> calls;
};

// When the power fails.
struct Cut {
  std::size_t started = 0;  // This many calls have started. It is at least 1.
  bool returned = true;     // Whether the last of them has returned.
};

struct MountKind {
  std::string name;
  std::string options;  // As mount(8) takes them.
  sim::FileSystemOptions simulated;
};

// Returns the mounts that exist both on Linux and in the simulator.
std::vector<MountKind> real_mounts();
// Returns a disk with a volatile cache. It does not tear a page, because both sides would take the
// torn sectors from the same code.
sim::DiskProfile cached_disk();

Program generated_program(std::uint64_t seed);

std::string text_of(const State& state);
std::string text_of(const Program& program, Cut cut);

}  // namespace drydock::crash_states
