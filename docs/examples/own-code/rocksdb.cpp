// RocksDB's own tool ldb (Debian: rocksdb-tools) under kills and power losses, without an adapter.
// `ldb put` prints OK without syncing the log. A compaction makes the key durable.
// Usage: rocksdb [wal|compact] [RUNS]
#include <drydock/command.hpp>
#include <iostream>

using namespace drydock;

// Runs ldb on the simulated disk, and returns its output.
template <class... Words>
Task<std::string> ldb(Process& p, Words... words) {
  const Command line{.arguments = {"ldb", "--db=/db", words...}};
  const CommandResult result = co_await run_command(p, line);
  require(result.status == 0, result.errors);
  co_return result.output;
}

// It starts again after every crash.
Task<void> put_key(Process& p, bool compact, std::vector<std::string>& acknowledged) {
  const std::string key = "<" + std::to_string(p.incarnation()) + ">";
  co_await ldb(p, "--create_if_missing", "put", key, "value");
  if (compact) co_await ldb(p, "compact");
  acknowledged.push_back(key);
}

Task<void> read_back(Process& p, const std::vector<std::string>& acknowledged) {
  const std::string stored = co_await ldb(p, "scan");
  for (const std::string& key : acknowledged)
    require(stored.contains(key), "the acknowledged key " + key + " is lost");
}

int main(int argc, char** argv) {
  const bool compact = argc > 1 && std::string(argv[1]) == "compact";
  const auto test = [compact](Sim& sim) {
    std::vector<std::string> acknowledged;
    sim.host("server");
    sim.program("server", "writer", [&](Process& p) { return put_key(p, compact, acknowledged); });
    sim.verifier("server", [&](Process& p) { return read_back(p, acknowledged); });
    sim.run();
  };
  const SearchReport report = explore(test, {.runs = argc > 2 ? std::stoi(argv[2]) : 50,
                                             .faults = {"process.kill", "host.power-loss"},
                                             .shrink_runs = 20});
  std::cout << report;
  return report.passed() ? 0 : 1;
}
