// The search for fixes reuses a run if the changed setting was never read in it.
#include "tests/drills/catch.hpp"

#include "tests/drills/drill_file.hpp"

namespace drydock::drills::unconsulted_drill_test {
namespace {

reports::RunResult run_with(const char* fault, bool cleans_forcibly) {
  const scenarios::Experiment experiment = load("docs/examples/faults.json", "", [&](Json& json) {
    json["conf"]["broker-a"][scenarios::kWatchedKey] = cleans_forcibly;
    json["faults"]["example"] = Json::array({Json::parse(fault)});
    json["phases"]["hold"] = "90 s";
  });
  return run_one(experiment, experiment.cells.at(0), 1, scenarios::Verification::none);
}

TEST_CASE("A run that has not read a setting is the same with its other value") {
  const char* const fault =
      GENERATE(R"({"do": "process.kill", "on": "broker-a", "for": "1 s"})",
               R"({"do": "host.power-loss", "on": "master-host", "for": "1 s"})",
               R"({"do": "disk.fill", "on": "broker-a", "used": 80, "for": "80 s"})");
  const reports::RunResult with = run_with(fault, true);
  CHECK(with.unconsulted_keys.contains(scenarios::kWatchedKey));
  CHECK(with.fingerprint == run_with(fault, false).fingerprint);
}

TEST_CASE("A nearly full disk reads the setting, and its value changes the run") {
  const char* const fault = R"({"do": "disk.fill", "on": "broker-a", "used": 88, "for": "80 s"})";
  const reports::RunResult with = run_with(fault, true);
  const reports::RunResult without = run_with(fault, false);
  CHECK(with.unconsulted_keys.empty());
  CHECK(without.unconsulted_keys.empty());
  CHECK(with.fingerprint != without.fingerprint);
}

}  // namespace
}  // namespace drydock::drills::unconsulted_drill_test
