// Usage: crash-states litmus
//        crash-states generated [PROGRAMS [FIRST_SEED]]
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "tests/linux_crashes/litmus.hpp"
#include "tests/linux_crashes/real.hpp"
#include "tests/linux_crashes/simulated.hpp"

namespace drydock::crash_states {
namespace {

constexpr std::uint64_t kTriesForState = 50'000;
constexpr std::uint64_t kLitmusRuns = 400;
constexpr int kCutsOfProgram = 4;

class Tap {
 public:
  // The check passes if `problems` is empty.
  void check(const std::string& name, const std::string& problems) {
    fmt::print("{} {} - {}\n", problems.empty() ? "ok" : "not ok", ++count_, name);
    std::istringstream lines(problems);
    for (std::string line; std::getline(lines, line);) fmt::print("# {}\n", line);
    std::fflush(stdout);
    failed_ = failed_ || !problems.empty();
  }
  void skip(const std::string& why) {
    const bool optional = ::geteuid() != 0 && std::getenv("CI") == nullptr;
    fmt::print("ok {} - real disks # SKIP {}{}\n", ++count_, optional ? "optional: " : "", why);
  }
  int finish() const {
    fmt::print("1..{}\n", count_);
    return failed_ ? 1 : 0;
  }

 private:
  int count_ = 0;
  bool failed_ = false;
};

// Returns an empty string if the simulator reaches the state of this crash.
std::string unreached(const MountKind& mount, const Program& program, const RealCrash& crash,
                      std::uint64_t tries = kTriesForState) {
  for (std::uint64_t seed = 1; seed <= tries; ++seed) {
    if (simulated_crash(mount.simulated, program, crash.cut, seed) == crash.state) return "";
  }
  return fmt::format("{}: {}the simulator never leaves {}\n", mount.name,
                     text_of(program, crash.cut), text_of(crash.state));
}

// Half of the cuts come at the last call, where the most is in doubt.
std::size_t draw_calls(RandomStream& random, const Program& program) {
  return random.chance(1, 2) ? program.calls.size() : 1 + random.below(program.calls.size());
}

std::string if_bad(const Litmus& test, const Program& program, Cut cut, const State& state) {
  if (!test.is_bad(state, cut.returned && cut.started == program.calls.size())) return "";
  return text_of(program, cut) + "leaves " + text_of(state) + "\n";
}

std::string simulated_bad_state(const MountKind& mount, const Litmus& test,
                                const Program& program) {
  RandomStream random(1, test.name);
  for (std::uint64_t seed = 1; seed <= kLitmusRuns; ++seed) {
    const Cut cut{draw_calls(random, program), random.chance(2, 3)};
    std::string bad =
        if_bad(test, program, cut, simulated_crash(mount.simulated, program, cut, seed));
    if (!bad.empty()) return mount.name + ": " + bad;
  }
  return "";
}

void check_simulated_litmus(Tap& tap) {
  std::vector<MountKind> mounts = real_mounts();
  mounts.push_back({"posix", "", {.names = sim::NamesDurable::with_directory_sync}});
  for (const Litmus& test : litmus_tests()) {
    std::string problems;
    for (const MountKind& mount : mounts) {
      const std::string bad = simulated_bad_state(mount, test, {test.initial, test.calls});
      if (!test.bad_on.contains(mount.name)) {
        problems += bad;
      } else if (bad.empty()) {
        problems += mount.name + ": no run has left a bad state\n";
      }
      problems += simulated_bad_state(mount, test, {test.initial, test.twin});
    }
    tap.check(test.name + ": the simulator shows the bug, and passes the twin", problems);
  }
}

void check_real_litmus(Tap& tap, RealDisks& disks) {
  for (const Litmus& test : litmus_tests()) {
    RandomStream random(1, test.name);
    std::string problems;
    for (const MountKind& mount : real_mounts()) {
      for (const bool twin : {false, false, true}) {
        const Program program{test.initial, twin ? test.twin : test.calls};
        const RealCrash crash = disks.crash(mount, program, draw_calls(random, program), random);
        problems += unreached(mount, program, crash);
        if (twin) problems += if_bad(test, program, crash.cut, crash.state);
      }
    }
    tap.check(test.name + ": the simulator reaches Linux's states, and the twin holds", problems);
  }
}

// Programs after which Linux shows bytes that the file never had at that place.
void check_surprises(Tap& tap, RealDisks& disks) {
  const std::vector<MountKind> mounts = real_mounts();
  const MountKind& ext4 = mounts.front();
  const MountKind& xfs = mounts.back();
  const auto check = [&](const std::string& name, const MountKind& mount,
                         const MountKind& wrong_model, std::vector<Call> calls, char byte) {
    calls.insert(calls.end(), {{Verb::write, "/g", 0, 1, 'g'}, {Verb::sync_all, "/g"}});
    const Program program{{{"/f", std::string(100, 'a')}}, std::move(calls)};
    RandomStream random(1, name);
    for (int attempt = 0; attempt < 50; ++attempt) {
      const RealCrash crash = disks.crash(mount, program, program.calls.size(), random);
      if (!crash.state.at("/f").contains(byte)) continue;
      tap.check(name + ", and the simulator does too", unreached(mount, program, crash));
      // This is the seeded bug of the comparison.
      tap.check(name + ", and the wrong model is noticed",
                unreached(wrong_model, program, crash, 2'000).empty() ? "it agrees" : "");
      return;
    }
    tap.check(name, "not in 50 crashes");
  };
  const Call append{Verb::write, "/f", 100, 1'000, 'b'};
  const Call write_back{Verb::sync_range, "/f", 0, 4'096};
  const Call panic{Verb::panic, ""};
  check("ext4 leaves zeros after an append", ext4, xfs, {append}, '\0');
  check("ext4 brings back a lost append under a new one", ext4, xfs,
        {append, write_back, panic, {Verb::write, "/f", 100, 500, 'c'}}, 'b');
  check("XFS brings back a lost append in a gap", xfs, ext4,
        {append,
         write_back,
         panic,
         {Verb::write, "/f", 8'192, 500, 'c'},
         {Verb::sync_range, "/f", 8'192, 4'096}},
        'b');
}

void check_generated(Tap& tap, RealDisks& disks, std::uint64_t first, std::uint64_t programs) {
  std::set<std::string> distinct;
  for (std::uint64_t seed = first; seed < first + programs; ++seed) {
    const Program program = generated_program(seed);
    RandomStream random(seed, "crash-states/cuts");
    std::string problems;
    for (const MountKind& mount : real_mounts()) {
      for (int i = 0; i < kCutsOfProgram; ++i) {
        const RealCrash crash = disks.crash(mount, program, draw_calls(random, program), random);
        const std::string found = mount.name + text_of(program, crash.cut) + text_of(crash.state);
        if (distinct.insert(found).second) problems += unreached(mount, program, crash);
      }
    }
    tap.check(fmt::format("program {}: the simulator reaches Linux's states", seed), problems);
  }
  fmt::print("# {} distinct crashes\n", distinct.size());
}

int run(const std::vector<std::string>& words) {
  const bool litmus = words.size() == 1 && words[0] == "litmus";
  if (!litmus && (words.empty() || words[0] != "generated" || words.size() > 3)) {
    fmt::print(stderr, "usage: crash-states litmus | generated [PROGRAMS [FIRST_SEED]]\n");
    return 2;
  }
  const char* const size = std::getenv("DRYDOCK_LONG");
  const std::uint64_t usual = size != nullptr && std::string_view(size) == "1" ? 200 : 15;
  const std::uint64_t programs = words.size() > 1 ? std::stoull(words[1]) : usual;
  const std::uint64_t first = words.size() > 2 ? std::stoull(words[2]) : 1;
  Tap tap;
  if (litmus) check_simulated_litmus(tap);
  if (const std::optional<std::string> why = RealDisks::why_unavailable()) {
    tap.skip(*why);
    return tap.finish();
  }
  std::string folder = std::filesystem::temp_directory_path() / "drydock-crash-states-XXXXXX";
  ENSURE(::mkdtemp(folder.data()) != nullptr);
  try {
    RealDisks disks(folder);
    if (litmus) {
      check_surprises(tap, disks);
      check_real_litmus(tap, disks);
    } else {
      check_generated(tap, disks, first, programs);
    }
  } catch (const std::runtime_error& error) {
    tap.check("the disk images work", error.what());
  }
  std::filesystem::remove_all(folder);
  return tap.finish();
}

}  // namespace
}  // namespace drydock::crash_states

int main(int argc, char** argv) { return drydock::crash_states::run({argv + 1, argv + argc}); }
