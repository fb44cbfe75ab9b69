#include "tests/linux_crashes/program.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/types/random_stream.hpp"

namespace drydock::crash_states {
namespace {

constexpr std::array kPaths = {"/f", "/g", "/d/h"};
constexpr std::array<std::int64_t, 7> kPositions = {0, 100, 2'500, 4'096, 5'000, 8'192, 10'000};
constexpr std::array<std::int64_t, 5> kLengths = {100, 1'000, 2'500, 4'096, 6'000};
constexpr std::array kVerbNames = {"write",           "O_DIRECT write", "mapped write", "msync",
                                   "sync_file_range", "fdatasync",      "fsync",        "ftruncate",
                                   "fallocate",       "close",          "rename",       "unlink",
                                   "fsync",           "panic"};
static_assert(kVerbNames.size() == static_cast<std::size_t>(Verb::count_));

template <class Items>
auto any_of(RandomStream& random, const Items& items) {
  return items[random.below(items.size())];
}

// Draws a call that succeeds on files of these sizes, and updates them.
Call draw_call(RandomStream& random, std::map<std::string, std::int64_t>& sizes, char byte) {
  Call call{.path = any_of(random, kPaths), .byte = byte};
  if (sizes.contains(call.path) && random.chance(3, 4))
    call.verb = static_cast<Verb>(random.below(static_cast<std::uint64_t>(Verb::panic)));
  std::int64_t& size = sizes[call.path];
  call.offset = random.chance(1, 3) ? size : any_of(random, kPositions);
  call.length = any_of(random, kLengths);
  if (size == 0 && (call.verb == Verb::store || call.verb == Verb::sync_map))
    call.verb = Verb::write;
  switch (call.verb) {
    case Verb::write_direct:
      call.offset -= call.offset % sim::kPageBytes;
      call.length = random.between(1, 2) * sim::kPageBytes;
      [[fallthrough]];
    case Verb::write:
    case Verb::allocate: size = std::max(size, call.offset + call.length); break;
    case Verb::store:
    case Verb::sync_map:
      call.offset %= size;
      call.length = std::min(call.length, size - call.offset);
      break;
    case Verb::sync_range: break;
    case Verb::truncate:
      size = call.offset = random.chance(1, 4) ? 0 : any_of(random, kPositions);
      call.length = 0;
      break;
    case Verb::rename:
      call = {.verb = Verb::rename, .path = call.path, .to = call.path};
      while (call.to == call.path) call.to = any_of(random, kPaths);
      sizes[call.to] = size;
      sizes.erase(call.path);
      break;
    case Verb::remove: sizes.erase(call.path); return {call.verb, call.path};
    case Verb::sync_directory: return {call.verb, random.chance(1, 2) ? "/" : "/d"};
    default: return {call.verb, call.path};
  }
  return call;
}

}  // namespace

std::vector<MountKind> real_mounts() {
  return {{"ext4", "", {}},
          {"dioread_lock", "dioread_lock", {.dioread_nolock = false}},
          {"data=writeback", "data=writeback", {.data = sim::DataMode::writeback}},
          {"data=journal", "data=journal", {.data = sim::DataMode::journal}},
          {"xfs", "", {.kind = sim::FsKind::xfs}}};
}

sim::DiskProfile cached_disk() {
  sim::DiskProfile profile = sim::sata_ssd();
  profile.atomic_write_bytes = sim::kPageBytes;
  return profile;
}

Program generated_program(std::uint64_t seed) {
  RandomStream random(seed, "crash-states/program");
  Program program;
  std::map<std::string, std::int64_t> sizes;
  char byte = 'A';
  for (const char* const path : kPaths) {
    if (random.chance(1, 4)) continue;
    sizes[path] = any_of(random, kPositions);
    program.initial[path].assign(static_cast<std::size_t>(sizes[path]), byte++);
  }
  byte = 'a';
  for (std::int64_t count = random.between(3, 8); count > 0; --count)
    program.calls.push_back(draw_call(random, sizes, byte++));
  return program;
}

std::string text_of(const State& state) {
  std::string text;
  for (const auto& [path, content] : state) {
    text += path + "=[";
    for (std::size_t at = 0; at < content.size();) {
      const std::size_t end = std::min(content.find_first_not_of(content[at], at), content.size());
      const std::string byte = content[at] == 0 ? "zeros" : std::string(1, content[at]);
      text += fmt::format("{}{} {}", at == 0 ? "" : ", ", end - at, byte);
      at = end;
    }
    text += "] ";
  }
  return text;
}

std::string text_of(const Program& program, Cut cut) {
  std::string text = "from " + text_of(program.initial) + "\n";
  for (std::size_t i = 0; i < cut.started; ++i) {
    const Call& call = program.calls[i];
    text += fmt::format("  {} {}", kVerbNames[static_cast<std::size_t>(call.verb)], call.path);
    if (call.verb == Verb::rename) text += " to " + call.to;
    if (call.verb == Verb::truncate) text += fmt::format(" to {}", call.offset);
    if (call.length > 0) text += fmt::format(" at {}, {}", call.offset, call.length);
    if (call.verb <= Verb::store) text += fmt::format(" {}", call.byte);
    text += i + 1 == cut.started && !cut.returned ? " (has not returned)\n" : "\n";
  }
  return text;
}

}  // namespace drydock::crash_states
