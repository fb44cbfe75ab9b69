// A write-ahead log that acknowledges a record before it is durable.
// Usage: wal [buggy|fixed] [RUNS]
#include <drydock/sim.hpp>
#include <iostream>

using namespace drydock;

constexpr std::uint16_t kPort = 7000;

// The program under test. It starts again after every crash.
Task<void> serve_log(Process& p, bool fixed) {
  const auto file = co_await must(p.open("/wal"));
  co_await must(p.context.files.sync_directory(p.worker, "/"));
  std::int64_t end = must(file->size());
  const auto append = [&](std::string record) -> Task<std::string> {
    const std::int64_t offset = std::exchange(end, end + std::ssize(record));
    co_await must(file->write_at(p.worker, offset, to_bytes(record)));
    if (fixed) co_await must(file->sync_data(p.worker));
    co_return "ok";
  };
  co_await p.serve(kPort, append);
}

Task<void> write_records(Process& p, std::vector<std::string>& acknowledged) {
  for (int i = 0;; ++i) {
    const bool healed = p.healed();
    const std::string record = "<" + std::to_string(i) + ">";
    const Result<std::string> reply = co_await p.call("server", kPort, record);
    if (reply) acknowledged.push_back(record);
    if (reply && healed) co_return;  // The run fails if the server never recovers.
    co_await p.sleep(Duration::ms(50));
  }
}

Task<void> read_back(Process& p, const std::vector<std::string>& acknowledged) {
  const std::string log = co_await must(p.read_file("/wal"));
  for (const std::string& record : acknowledged)
    require(log.contains(record), "the acknowledged record " + record + " is lost");
}

int main(int argc, char** argv) {
  const bool fixed = argc > 1 && std::string(argv[1]) == "fixed";
  const auto test = [fixed](Sim& sim) {
    std::vector<std::string> acknowledged;  // No fault can touch the test's own variables.
    sim.host("server");
    sim.program("server", "log", [&](Process& p) { return serve_log(p, fixed); });
    sim.client("writer", [&](Process& p) { return write_records(p, acknowledged); });
    sim.verifier("server", [&](Process& p) { return read_back(p, acknowledged); });
    sim.run();
  };
  const SearchReport report = explore(test, {.runs = argc > 2 ? std::stoi(argv[2]) : 200});
  std::cout << report;
  return report.passed() ? 0 : 1;
}
