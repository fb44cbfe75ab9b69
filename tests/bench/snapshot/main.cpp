// Measures the CPU time of a beginning with four JVMs, and that of a snapshot of it. The latter
// includes one branch, from its fork until its programs have been removed.
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "sim/traced/snapshot.hpp"
#include "tools/batch/process_family.hpp"
#include "tools/search/recorded_jars.hpp"

namespace {

using drydock::Duration;

constexpr int kSnapshots = 20;
constexpr const char* kDledgerDrill = R"({
  "topology": {"name_servers": {"n": {}}, "dledger": {},
               "brokers": {"a": {}, "b": {"role": "slave"}, "c": {"role": "slave"}}},
  "load": {"producers": {"p": {"rate": "10/s"}}},
  "phases": {"prepare": "60 s", "warm": "1 s", "inject": "1 ms", "hold": "1 ms", "heal": "1 ms"}
})";

void take_one_snapshot() {
  drydock::sim::traced::Snapshot snapshot;
  const pid_t branch = snapshot.fork();
  if (branch == 0) ::_exit(0);
  siginfo_t end{};
  ::waitid(P_PID, static_cast<id_t>(branch), &end, WEXITED | WNOWAIT);
  ENSURE(end.si_code == CLD_EXITED && end.si_status == 0);
  snapshot.reap();
}

Duration cpu_now() { return drydock::cli::cpu_of_family(::getpid()); }

}  // namespace

// The original continues after the snapshots, and must end as a run without them does.
int main() {
  using namespace drydock::scenarios;
  const Experiment experiment = drydock::cli::load_on_recorded_jars(
      drydock::reports::JarFacts(), "the benchmark", {}, {ScenarioText(kDledgerDrill), {}});
  const Cell& cell = experiment.cells.front();
  const std::string undisturbed = run_one(experiment, cell, 1, Verification::none).fingerprint;
  const Duration began = cpu_now();
  const auto measure = [&] {
    const Duration started = cpu_now();
    for (int i = 0; i < kSnapshots; ++i) take_one_snapshot();
    fmt::print("{{\"start_ms\": {}, \"snapshot_ms\": {}}}\n", (started - began).count_ms(),
               ((cpu_now() - started) / kSnapshots).count_ms());
    return continuation_of(experiment, cell, 1);
  };
  const std::string continued = run_one(experiment, cell, 1, {.branch = measure}).fingerprint;
  if (!undisturbed.empty() && continued == undisturbed) return 0;
  fmt::print(stderr, "the fingerprints are '{}' and '{}'\n", undisturbed, continued);
  return 1;
}
