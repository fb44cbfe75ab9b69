#include "tools/library/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/drill/units.hpp"
#include "tools/library/test_run.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock {
namespace library {
namespace {

Declarations& declarations_for(const std::string& call, TestRun& run) {
  if (run.started) misuse(call + ": the run has already started; a test calls Sim::run once, last");
  return run.declared;
}

void refuse_taken(const std::string& call, const std::string& name, bool taken) {
  if (taken) misuse(fmt::format("{}: the name '{}' is already in use; choose another", call, name));
}

bool is_program(const Declarations& declared, const std::string& name) {
  return std::ranges::count(declared.programs, name, &DeclaredProgram::name) > 0;
}

void declare_host(const std::string& call, TestRun& run, const std::string& name,
                  const std::string& options) {
  scenarios::Json& hosts = declarations_for(call, run).topology["hosts"];
  check_name(call, name);
  refuse_taken(call, name, hosts.contains(name) || is_program(run.declared, name));
  hosts[name] = read_options(call, options);
  if (hosts[name].contains("machine"))
    misuse(call + ": 'machine' is not supported; put the programs on one host");
}

void declare_program(const std::string& call, TestRun& run, DeclaredProgram program) {
  Declarations& declared = declarations_for(call, run);
  check_host(call, declared, program.host);
  if (!program.main) misuse(call + ": the function is empty");
  // A plan selects hosts and programs by name.
  const bool other_host =
      program.name != program.host && declared.topology["hosts"].contains(program.name);
  refuse_taken(call, program.name, other_host || is_program(declared, program.name));
  declared.programs.push_back(std::move(program));
}

}  // namespace
}  // namespace library

void Sim::host(const std::string& name, const std::string& options) {
  library::declare_host("Sim::host", run_, name, options);
}

void Sim::shared_disk(const std::string& name, const std::vector<std::string>& hosts,
                      const std::string& options) {
  const std::string call = "Sim::shared_disk";
  scenarios::Json& topology = library::declarations_for(call, run_).topology;
  library::check_name(call, name);
  library::refuse_taken(call, name, topology["disks"].contains(name));
  if (hosts.size() < 2) library::misuse(call + ": a shared disk needs at least two hosts");
  for (const std::string& each : hosts) {
    library::check_host(call, run_.declared, each);
    topology["hosts"][each].emplace("disk", nullptr);
  }
  topology["disks"][name] = library::read_options(call, options);
  topology["disks"][name].update({{"attached_to", hosts}, {"mounted_by", hosts.front()}});
}

void Sim::link(const std::string& a, const std::string& b, const std::string& options) {
  const std::string call = "Sim::link";
  scenarios::Json& links = library::declarations_for(call, run_).topology["links"];
  for (const auto& [from, to] : {std::pair(a, b), std::pair(b, a)}) {
    library::check_host(call, run_.declared, from);
    links.push_back(library::read_options(call, options));
    links.back().update({{"from", from}, {"to", to}});
  }
}

void Sim::program(const std::string& host, const std::string& name, SimProgram main) {
  const std::string call = "Sim::program";
  library::check_name(call, name);
  for (const library::DeclaredProgram& other : run_.declared.programs) {
    if (other.role == library::ProgramRole::client && other.host == host)
      library::misuse(call + ": '" + host + "' is a client's host; add another with Sim::host");
  }
  library::declare_program(call, run_,
                           {name, host, library::ProgramRole::restartable, std::move(main)});
}

void Sim::client(const std::string& name, SimProgram main) {
  const std::string call = "Sim::client";
  library::declare_host(call, run_, name, R"({"disk": null})");
  library::declare_program(call, run_, {name, name, library::ProgramRole::client, std::move(main)});
}

void Sim::verifier(const std::string& host, SimProgram main) {
  const auto role = library::ProgramRole::verifier;
  const auto earlier =
      std::ranges::count(run_.declared.programs, role, &library::DeclaredProgram::role);
  library::declare_program("Sim::verifier", run_,
                           {fmt::format("verifier {}", earlier + 1), host, role, std::move(main)});
}

void Sim::invariant(const std::string& name, std::function<bool()> holds) {
  if (!holds) library::misuse("Sim::invariant: the function is empty");
  library::declarations_for("Sim::invariant", run_).invariants.emplace_back(name, std::move(holds));
}

void Sim::run(SimPhases phases) {
  library::declarations_for("Sim::run", run_);
  const Duration longest = std::max({phases.faults, phases.timeout, phases.settle});
  if (std::min(phases.faults, phases.timeout) < Duration::ms(1) || phases.settle < Duration() ||
      longest > scenarios::kDurationMax) {
    library::misuse(
        "Sim::run: faults and timeout must be at least 1 ms, settle at least 0, and each at most " +
        scenarios::text_of(scenarios::kDurationMax));
  }
  run_.run(phases);
}

Duration Sim::elapsed() const { return Duration::ns(run_.world ? run_.world->kernel().now() : 0); }

RandomStream Sim::random(const std::string& name) const {
  return {run_.record.plan.seed, "test/" + name};
}

}  // namespace drydock
