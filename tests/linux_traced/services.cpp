// Replays a service, its client and a verifier under faults, for runtimes.py.
//
//   traced-services < SERVICE.json
//
// The input has "seed", "faults", "seconds", "environment", "real_paths", and the commands
// "server", "verifier" and optionally "client". The first two run on the host "h". The output is a
// JSON object with the verdict, the fingerprint and the log.
#include <drydock/command.hpp>
#include <iostream>
#include <nlohmann/json.hpp>
#include <sstream>

namespace {

using nlohmann::json;

drydock::SimProgram command_of(const json& service, const char* role) {
  return drydock::command({.arguments = service.at(role),
                           .environment = service.at("environment"),
                           .real_paths = service.at("real_paths"),
                           .compute_limit = drydock::Duration::s(600)});
}

json replayed(const json& service) {
  const auto test = [&service](drydock::Sim& sim) {
    sim.host("h", R"({"boot": "1 s"})");
    sim.program("h", "server", command_of(service, "server"));
    if (service.contains("client")) sim.client("client", command_of(service, "client"));
    sim.verifier("h", command_of(service, "verifier"));
    sim.run({.faults = drydock::Duration::s(service.at("seconds"))});
  };
  const drydock::RunReport report =
      drydock::replay(test, {service.at("seed"), service.at("faults").dump()});
  json log = json::array();
  for (const drydock::SimLogLine& line : report.log())
    log.push_back({line.at.count_ms(), line.source, line.text});
  return {{"verdict", (std::ostringstream() << report.verdict()).str()},
          {"message", report.message()},
          {"fingerprint", report.fingerprint()},
          {"log", log}};
}

}  // namespace

int main() {
  try {
    std::cout
        << replayed(json::parse(std::cin)).dump(-1, ' ', false, json::error_handler_t::replace);
    return 0;
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 2;
  }
}
