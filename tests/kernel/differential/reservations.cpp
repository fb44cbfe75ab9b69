// Runs the same reservation and I/O commands on the simulated target `nvmet` and on the kernel's.
// DEVICES holds the identifiers of three hosts' paths, and SEEDS the number of generated scripts.
#include <fmt/format.h>

#include "engine/types/random_stream.hpp"
#include "tests/kernel/differential/compare.hpp"
#include "tests/support/sabotaged_path.hpp"
#include "tools/support/linux_program.hpp"
#include "tools/validate/linux_path.hpp"
#include "tools/validate/matching.hpp"
#include "tools/validate/simulated.hpp"

namespace drydock::test::differential_reservations_test {
namespace {

using namespace validate;
using Transcripts = std::vector<Transcript>;

Task<void> open_and_run(on_linux::LinuxWorld& world, on_linux::LinuxProcess& process,
                        const PathProgram& program) {
  std::vector<std::unique_ptr<Path>> owned;
  std::vector<Path*> paths;
  const std::vector<std::string> identifiers = split(job_setting("DEVICES"), ' ');
  for (const std::string& identifier : identifiers) {
    const on_linux::NvmeDevice device = scratch_device("DEVICES", identifier);
    std::unique_ptr<Path> path = co_await open_linux_path(world, process, device);
    paths.push_back(owned.emplace_back(std::move(path)).get());
  }
  co_await program(process.context(), paths);
  co_await paths.front()->run("wipe");
}

void on_the_kernel(const PathProgram& program) {
  on_linux::LinuxWorld world({.seed = 0});
  on_linux::LinuxProcess& process = world.spawn("differential");
  process.start([&](Context&) { return open_and_run(world, process, program); });
  cli::run_to_end(world, process);
}

using Recorder = std::function<Task<Transcripts>(Session&)>;

Task<void> record_into(Context& context, std::vector<Path*> paths, const Recorder& recorder,
                       Transcripts& transcripts) {
  Session session(context, std::move(paths));
  Transcripts recorded = co_await recorder(session);
  transcripts = std::move(recorded);
}

PathProgram recording(const Recorder& recorder, Transcripts& transcripts) {
  return [&](Context& context, std::vector<Path*> paths) {
    return record_into(context, std::move(paths), recorder, transcripts);
  };
}

Task<Transcripts> record_scripts(Session& session, std::vector<std::string> scripts) {
  Transcripts transcripts;
  for (const std::string& script : scripts) {
    Transcript transcript = co_await session.record(script);
    transcripts.push_back(std::move(transcript));
  }
  co_return transcripts;
}

Task<Transcripts> replay(Session& session, const Transcripts& transcripts) {
  std::vector<std::string> scripts;
  for (const Transcript& transcript : transcripts) {
    std::string& script = scripts.emplace_back();
    for (const Exchange& exchange : transcript) script += exchange.line + ";";
  }
  return record_scripts(session, scripts);
}

// Replays on the kernel what `recorder` does in the simulator. Returns the kernel's transcripts.
Transcripts expect_agreement(const Recorder& recorder) {
  Transcripts simulated;
  Transcripts kernel;
  simulate({sim::nvmet_reservations()}, recording(recorder, simulated));
  const Recorder replaying = [&](Session& session) { return replay(session, simulated); };
  on_the_kernel(recording(replaying, kernel));
  std::size_t lines = 0;
  for (std::size_t i = 0; i < simulated.size(); ++i) {
    EXPECT_EQ(first_difference(simulated[i], kernel.at(i)), "") << "script " << i + 1;
    lines += simulated[i].size();
  }
  std::cout << "Compared " << lines << " lines of " << simulated.size() << " scripts.\n";
  return kernel;
}

void expect_agreement_on(const std::vector<std::string>& scripts) {
  expect_agreement([&](Session& session) { return record_scripts(session, scripts); });
}

TEST(Reservations, OnlyNvmetAgreesOnTheCasesThatTellTargetsApart) {
  const Transcripts kernel = expect_agreement(record_cases);
  const std::vector<Comparison> targets = compare_with_targets(kernel, Draining::unknown);
  EXPECT_EQ(targets.at(0).target, "nvmet");
  EXPECT_FALSE(targets.at(1).differences.empty());
}

TEST(Reservations, AgreeOnAccessForEachTypeAndRole) {
  std::vector<std::string> scripts;
  for (const std::string_view type : kTypeNames) {
    std::string script =
        fmt::format("A write 0 1; A register 1; B register 2; A acquire 1 {}", type);
    for (const char host : {'A', 'B', 'C'}) {
      script += fmt::format(";{0} read 0; {0} write 0 {1}; {0} flush; A read 0", host, int{host});
    }
    scripts.push_back(script);
  }
  expect_agreement_on(scripts);
}

TEST(Reservations, AgreeOnThePageCacheOfAFencedHost) {
  std::vector<std::string> scripts;
  for (const char* before : {"", "B purge"}) {
    for (const char* after : {"", "B purge"}) {
      scripts.push_back(fmt::format(
          "{} B cached-write 0 1; B cached-read 0; A write 0 2; A write 1024 3; {};"
          "B cached-read 1024; A write 1024 4; B abort 2 1 WE; {}; B cached-read 1024;"
          "B read 1024; B cached-read 1024; B cached-sync; B read 0; A cached-write 0 6; A purge;"
          "A read 0; A reconnect; A write 0 7; A persists; A report",
          kHeldByA, before, after));
    }
  }
  expect_agreement_on(scripts);
}

// The differences that docs/evidence/fencing.md lists. Each script differs in its last line.
TEST(Reservations, DifferExactlyAsAllowed) {
  const std::pair<std::string, std::string> allowed[] = {
      // direct-device-skips-cache
      {"A write 0 1; A cached-write 0 2; A read 0", "1, but on the kernel 2"},
      {"A write 0 1; A cached-read 0; A write 0 2; A cached-read 0", "1, but on the kernel 2"},
  };
  for (const auto& [script, difference] : allowed) {
    const std::vector<std::string> scripts(1, script);
    const Recorder recorder = [&](Session& session) { return record_scripts(session, scripts); };
    Transcripts simulated;
    Transcripts kernel;
    simulate({sim::nvmet_reservations()}, recording(recorder, simulated));
    on_the_kernel(recording(recorder, kernel));
    const std::string found = first_difference(simulated.at(0), kernel.at(0));
    EXPECT_TRUE(found.ends_with(split(script, ';').back() + " => " + difference)) << found;
  }
}

TEST(Reservations, AgreeOnTheSyncOfAFencedHost) {
  expect_agreement_on({kHeldByA + "A write 0 1; B cached-write 0 2; B cached-sync; B cached-sync;"
                                  "B cached-read 0; B read 0; B abort 2 1 WE; B cached-sync;"
                                  "B read 0"});
}

// Draws a command. `report` is the present state, so that most commands use the host's own key.
std::string draw_command(RandomStream& random, const std::string& report) {
  const auto host = static_cast<char>('A' + random.below(3));
  const std::size_t entry = report.find(std::string(1, host) + "=");
  const bool registered = entry != std::string::npos;
  const std::int64_t any_key = random.between(1, 4);
  const std::int64_t victim = random.between(0, 4);
  const std::int64_t key = registered && random.chance(9, 10) ? report[entry + 2] - '0' : any_key;
  const std::string held = report.substr(0, report.find(' '));
  const std::string_view any_type = kTypeNames[random.between(1, 6)];
  const std::string_view type = held != "-" && random.chance(1, 2) ? held : any_type;
  const std::string commands[] = {
      fmt::format("register {}", any_key),
      fmt::format("replace {} {}", key, any_key),
      fmt::format("acquire {} {}", key, type),
      fmt::format("acquire {} {}", key, type),
      fmt::format("preempt {} {} {}", key, victim, type),
      fmt::format("abort {} {} {}", key, victim, type),
      fmt::format("abort {} {} {}", key, any_key, type),
      fmt::format("release {} {}", key, type),
      fmt::format("{} {}", random.chance(1, 4) ? "clear" : "unregister", key),
      fmt::format("write 0 {}", victim),
      random.chance(1, 3) ? "flush" : "read 0"};
  const bool registers = !registered && random.chance(2, 3);
  return fmt::format("{} {}", host, commands[registers ? 0 : random.below(std::size(commands))]);
}

Task<Transcripts> generate(Session& session) {
  constexpr int kCommands = 40;
  const std::uint64_t seeds = std::stoull(job_setting("SEEDS"));
  Transcripts transcripts;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    RandomStream random(seed, "reservations");
    Transcript transcript = co_await session.record("A write 0 9; A report");
    for (int i = 0; i < kCommands; ++i) {
      const std::string command = draw_command(random, transcript.back().answer);
      const std::vector<std::string> lines = split(command + "; B generation; C report", ';');
      for (const std::string& line : lines) {
        const std::string answer = co_await session.run(line);
        transcript.push_back(Exchange{line, answer});
      }
    }
    transcripts.push_back(std::move(transcript));
  }
  co_return transcripts;
}

TEST(Reservations, AgreeOnGeneratedCommands) { expect_agreement(generate); }

TEST(SlowDevice, EachCheckOfValidateDeviceFindsItsDefect) {
  on_the_kernel([](Context& context, std::vector<Path*> paths) {
    return expect_defects_found(context, std::move(paths), kDeviceDefects);
  });
}

}  // namespace
}  // namespace drydock::test::differential_reservations_test
