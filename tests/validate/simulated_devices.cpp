// The tests of `drydock validate device`, on simulated devices whose behaviour is known.
#include <algorithm>

#include "engine/types/nvme_targets.hpp"
#include "engine/types/present.hpp"
#include "sim/profiles/builtin_profiles.hpp"
#include "sim/profiles/profile_reader.hpp"
#include "sim/profiles/profile_writer.hpp"
#include "tests/support/sabotaged_path.hpp"
#include "tools/validate/simulated.hpp"
#include "tools/validate/summary.hpp"

namespace drydock::test::validate_test {
namespace {

using namespace validate;

constexpr std::int64_t kSlow = 1000;
constexpr const char* kUsableTargets[] = {"spec", "nvmet", "spdk", "spdk-26.01"};

Task<void> summarise(Context& context, std::vector<Path*> paths, Summary& summary,
                     std::vector<Transcript>& cases) {
  Session session(context, std::move(paths));
  Findings findings = co_await check_device(session);
  std::vector<Transcript> recorded = co_await record_cases(session);
  std::vector<Latency> latencies = co_await measure_latencies(session);
  summary.findings = std::move(findings);
  summary.latencies = std::move(latencies);
  cases = std::move(recorded);
}

Summary summary_of(const SimulatedDevice& device) {
  Summary summary;
  std::vector<Transcript> cases;
  simulate(device, [&](Context& context, std::vector<Path*> paths) {
    return summarise(context, std::move(paths), summary, cases);
  });
  summary.targets = compare_with_targets(cases, summary.findings.draining);
  return summary;
}

TEST(ValidateDevice, EachTargetPassesAndMatchesOnlyItself) {
  for (const char* target : kUsableTargets) {
    const Summary summary = summary_of({present(sim::reservations_named(target)), kSlow});
    const std::string text = summary_text(summary, 100);
    EXPECT_EQ(summary.findings.worst(), Verdict::pass) << text;
    EXPECT_EQ(summary.targets[0].target, target) << text;
    EXPECT_TRUE(summary.targets[0].differences.empty()) << text;
    EXPECT_FALSE(summary.targets[1].differences.empty()) << text;
    EXPECT_TRUE(text.contains("Types 2 to 6 also")) << text;
    EXPECT_TRUE(text.contains("quiesce")) << text;
    EXPECT_EQ(text.contains("does not promise"), std::string_view(target) == "nvmet") << text;
    EXPECT_LE(std::ranges::count(text, '\n'), 24) << text;
  }
}

TEST(ValidateDevice, EachCheckFindsItsDefectOnEachTarget) {
  for (const char* target : kUsableTargets) {
    SCOPED_TRACE(target);
    simulate({present(sim::reservations_named(target)), kSlow},
             [](Context& context, std::vector<Path*> paths) {
               return expect_defects_found(context, std::move(paths), kDeviceDefects);
             });
  }
}

TEST(ValidateDevice, EachVariationPassesAndHidesNoDefect) {
  for (const std::string_view target : kUsableTargets) {
    for (const std::string_view variation : kNvmeVariations) {
      const SimulatedDevice device{
          sim::with_variation(present(sim::reservations_named(target)), variation), kSlow};
      const Summary summary = summary_of(device);
      const std::string text = summary_text(summary, 1000);
      SCOPED_TRACE(testing::Message() << target << " with " << variation << text);
      EXPECT_EQ(summary.findings.worst(), Verdict::pass);
      const bool aborts = target == "spec" && variation != "best-effort-abort";
      EXPECT_EQ(summary.findings.draining, aborts ? Draining::aborts : Draining::waits);
      EXPECT_EQ(summary.targets[0].target, target == "spec" && !aborts ? "nvmet" : target);
      EXPECT_EQ(text.contains("volatile-host-id"), variation == "volatile-host-id");
      EXPECT_EQ(text.contains("until it restarts"),
                target == "nvmet" || variation == "no-persistence");
      simulate(device, [](Context& context, std::vector<Path*> paths) {
        return expect_defects_found(context, std::move(paths), kDeviceDefects);
      });
    }
  }
}

TEST(ValidateDevice, AnSpdkWithoutPreemptAndAbortFailsAndIsNamed) {
  const Summary summary = summary_of({present(sim::reservations_named("spdk-25.09")), kSlow});
  EXPECT_EQ(summary.findings.worst(), Verdict::fail);
  EXPECT_EQ(summary.targets[0].target, "spdk-25.09");
  EXPECT_TRUE(summary_text(summary, 100).contains("SPDK has it from 26.01"));
}

TEST(ValidateDevice, AHazardThatCannotBeProvokedIsNotTested) {
  simulate({sim::nvmet_reservations(), kSlow}, [](Context& context, std::vector<Path*> paths) {
    return expect_defects_found(context, std::move(paths), kMissingHazards);
  });
}

TEST(ValidateDevice, OneUntestedPropertyPreventsAPass) {
  Summary summary = summary_of({});
  summary.findings.required[4].verdict = Verdict::not_tested;
  const std::string text = summary_text(summary, 100);
  EXPECT_TRUE(text.contains("NOT TESTED  No write lands")) << text;
  EXPECT_TRUE(text.contains("INCONCLUSIVE: 6 of 7")) << text;
}

TEST(ValidateDevice, ADeviceThatWaitsForWritesIsNeverSimulatedAsOneThatAborts) {
  const Summary summary = summary_of({{.started_commands = sim::StartedCommands::awaited}, kSlow});
  EXPECT_EQ(summary.targets[0].target, "nvmet");
  EXPECT_TRUE(summary_text(summary, 100).contains("No simulated target matches"));
}

TEST(ValidateDevice, OnlyTheTypeThatFencingUsesIsRequired) {
  const Summary only_first = summary_of({{.types = 0x02}, kSlow});
  EXPECT_EQ(only_first.findings.worst(), Verdict::pass);
  EXPECT_TRUE(only_first.findings.notes[0].contains("Type 6: `A acquire 1 EAAR` returned"));
  const Summary all_others = summary_of({{.types = 0x7c}, kSlow});
  EXPECT_TRUE(summary_text(all_others, 100).contains("FAIL: the device violates 7 of 7"));
}

TEST(ValidateDevice, TheProfileHoldsTheMeasuredLatencyAndCanBeReadBack) {
  // The simulated device is a `local-nvme` whose writes take ten times as long.
  const auto median_ns = [](const sim::Profile& profile, sim::ProfileKey key) {
    return std::ranges::find(profile.get(key).points, 500'000, &sim::LatencyPoint::per_million)->ns;
  };
  sim::Profile written = measured_profile(summary_of({{}, 10}).latencies, 4096);
  written.validation = {"a device", "spdk", "a result"};
  const sim::Profile read = sim::read_profile("file", sim::write_profile(written)).value();
  EXPECT_EQ(present(read.validation).target, "spdk");
  const auto key = sim::ProfileKey::write_latency;
  const std::int64_t expected_ns = 10 * median_ns(*sim::builtin_profile("local-nvme"), key);
  EXPECT_LT(std::abs(median_ns(read, key) - expected_ns), expected_ns / 5);
}

// Reports an I/O error for the background writes of every round.
class FailingWrites final : public Path {
 public:
  explicit FailingWrites(Path& path) : path_(path) {}
  Task<std::string> run(std::string command) override {
    std::string answer = co_await path_.run(command);
    if (command == "finish-writes") answer = "aborted";
    co_return answer;
  }

 private:
  Path& path_;
};

Task<void> expect_errors_are_no_aborts(Context& context, std::vector<Path*> paths) {
  FailingWrites a(*paths[0]);
  Session session(context, {&a, paths[1]});
  const Finding finding = co_await check_only_writes_in_flight(session);
  EXPECT_EQ(finding.verdict, Verdict::not_tested) << finding.evidence;
}

TEST(ValidateDevice, WriteErrorsDoNotCountAsAborts) {
  simulate({sim::nvmet_reservations(), kSlow}, expect_errors_are_no_aborts);
}

Task<void> expect_third_host_kept(Context& context, std::vector<Path*> paths) {
  Session session(context, {paths[0], paths[1]});
  co_await session.reset();
  EXPECT_FALSE(session.broken());
  co_await paths[2]->run("register 7");
  co_await session.reset();
  EXPECT_TRUE(session.other_host_seen());
  const std::string report = co_await paths[2]->run("report");
  EXPECT_TRUE(report.ends_with("=7")) << report;
}

TEST(ValidateDevice, AThirdHostStopsTheRunAndKeepsItsKey) { simulate({}, expect_third_host_kept); }

Task<void> send_malformed_commands(Context&, std::vector<Path*> paths) {
  const std::vector<std::string> commands = split(
      "x;read;read -1;write 1;register 99999999999999999999;acquire 1 XX;time time read 0", ';');
  for (const std::string& command : commands) {
    const std::string answer = co_await paths[0]->run(command);
    EXPECT_EQ(answer, "invalid") << command;
  }
}

TEST(ValidateDevice, AMalformedCommandIsInvalid) { simulate({}, send_malformed_commands); }

}  // namespace
}  // namespace drydock::test::validate_test
