// Runs commands in the simulator, for the scripts in this folder and for tools/bench.
//
//   traced-driver store RUNS PROGRAM OPTIONS   searches with a program of stores/writer.hpp
//   traced-driver run SEED COMMAND...          replays a command, which sees the current directory
//
// The last line of the output is a JSON object.
#include <drydock/command.hpp>
#include <iostream>
#include <nlohmann/json.hpp>
#include <sstream>

using namespace drydock;

namespace {

int executions = 0;

int finish(SimVerdict verdict, const std::string& message, nlohmann::json result) {
  result["verdict"] = (std::ostringstream() << verdict).str();
  result["message"] = message;
  result["executions"] = executions;
  std::cout << result << std::endl;
  return verdict == SimVerdict::pass ? 0 : 1;
}

Task<void> use_store(Process& p, Command writer, int& acknowledged, std::string role) {
  writer.arguments.push_back(std::to_string(acknowledged));
  writer.arguments.push_back(role);
  writer.on_line = [&](const std::string& line) { acknowledged = std::stoi(line.substr(4)); };
  const CommandResult result = co_await run_command(p, writer);
  require(result.status == 0, result.errors);
}

int search_store(std::int64_t runs, const Command& writer) {
  const auto test = [&](Sim& sim) {
    ++executions;
    int acknowledged = 0;
    sim.host("h");
    sim.program("h", "db", [&](Process& p) { return use_store(p, writer, acknowledged, "write"); });
    sim.verifier("h", [&](Process& p) { return use_store(p, writer, acknowledged, "check"); });
    sim.run({.faults = Duration::s(1), .settle = Duration::s(20)});
    sometimes(acknowledged > 0, "a write is acknowledged");
  };
  const SearchReport report = explore(
      test, {.runs = runs, .faults = {"host.power-loss", "process.kill"}, .shrink_runs = 0});
  std::cout << report;
  return finish(report.verdict, report.message, {{"runs", report.runs}, {"faults", report.faults}});
}

int replay_command(std::uint64_t seed, Command line) {
  line.on_line = [](const std::string& text) { std::cout << text << std::endl; };
  line.real_paths = {"."};
  line.compute_limit = Duration::s(600);
  const auto test = [&](Sim& sim) {
    ++executions;
    sim.host("h");
    sim.program("h", "idle", [](Process& p) { return p.sleep(Duration()); });
    sim.verifier("h", command(line));
    sim.run();
  };
  const RunReport report = replay(test, {seed});
  std::cout << report;
  return finish(report.verdict(), report.message(), {{"fingerprint", report.fingerprint()}});
}

}  // namespace

int main(int count, char** arguments) {
  const std::vector<std::string> words(arguments + 1, arguments + count);
  if (words.size() == 4 && words[0] == "store")
    return search_store(std::stol(words[1]), {.arguments = {words[2], words[3], "/db"}});
  if (words.size() >= 3 && words[0] == "run")
    return replay_command(std::stoul(words[1]), {.arguments = {words.begin() + 2, words.end()}});
  return 2;
}
