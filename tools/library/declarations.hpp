// What a test has declared, and its translation for the loader of scenarios.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "scenarios/src/drill/json_at.hpp"
#include "tools/library/search.hpp"

namespace drydock::library {

enum class ProgramRole : std::uint8_t { restartable, client, verifier };

struct DeclaredProgram {
  std::string name;
  std::string host;
  ProgramRole role;
  SimProgram main;
};

struct Declarations {
  scenarios::Json topology = {{"hosts", scenarios::Json::object()}};
  std::vector<DeclaredProgram> programs;
  std::vector<std::pair<std::string, std::function<bool()>>> invariants;
};

// These throw a UsageError that starts with `call`. A name can also have the characters in `also`.
void check_name(const std::string& call, const std::string& name, std::string_view also = "");
void check_host(const std::string& call, const Declarations& declared, const std::string& host);
scenarios::Json read_options(const std::string& call, const std::string& text);

// Throws UsageError if the loader refuses the topology.
scenarios::Drill topology_of(const Declarations& declared);

// Returns the faults of the plan, or why they do not fit the topology.
std::expected<faults::Plan, std::string> faults_of(const FaultPlan& plan,
                                                   const scenarios::Drill& topology);
FaultPlan plan_of(std::uint64_t seed, const faults::Plan& faults);

}  // namespace drydock::library
