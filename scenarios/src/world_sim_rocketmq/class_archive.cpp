#include "scenarios/src/world_sim_rocketmq/class_archive.hpp"

#include <fmt/format.h>

#include <set>

#include "engine/types/present.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "scenarios/src/world_sim/sim_run.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kClassList = "/drydock/classes.txt";
constexpr const char* kTrainingDrill = R"({
  "shortcuts": false,
  "timing": {"pre_touch": "instant"},
  "topology": {
    "hosts": {"broker-host": {"disk": {}}, "archive-host": {"disk": {}}},
    "name_servers": {"name-server": {}},
    "brokers": {"broker": {"host": "broker-host"}}
  },
  "load": {"producers": {"producer": {"rate": "5/s"}}, "consumers": {"consumer": {}}},
  "phases": {"prepare": "15 s", "warm": "11 s", "inject": "1 ms", "hold": "1 ms", "heal": "1 ms"}
})";

class ListingServers final : public DrillNodes {
 public:
  explicit ListingServers(ServerGroup group)
      : DrillNodes({}, 1),
        traced{.nodes = *this, .group = std::move(group), .class_lines = &lines} {}

  Task<void> run(sim::SimProcess& process, const ProgramSpec& spec, Observer& observer) override {
    if (spec.client != nullptr) return run_traced_client(traced, process, spec, observer);
    return run_traced_server(traced, process, spec, observer);
  }

  std::vector<std::string> lines;
  TracedRun traced;
};

// The JVMs number their classes independently, and print other lines too.
std::string class_list_of(const std::vector<std::string>& lines) {
  std::set<std::string> seen;
  std::string list;
  for (const std::string& line : lines) {
    const std::string entry = line.substr(0, line.find(" id: "));
    const bool is_class = entry.contains('/') && entry.find_first_of(" \t.") == entry.npos;
    if ((is_class || entry.starts_with("@lambda")) && seen.insert(entry).second)
      list += entry + "\n";
  }
  return list;
}

// Runs the JVM that writes the archive, which is the only file that it writes.
class ArchiveWriter final : DrillNode {
 public:
  ArchiveWriter(TracedRun& run, sim::SimProcess& process)
      : DrillNode(run.nodes, run.jars[""].used, process, ""), run_(run) {}
  ~ArchiveWriter() { end_program(); }

  Task<std::string> run() {
    sim::traced::Options command = traced_jvm(*run_.listed, "");
    command.texts[kClassList] = class_list_of(*run_.class_lines);
    command.arguments.insert(command.arguments.end(),
                             {"-Xmx1g", "-Xshare:dump", "-XX:SharedArchiveFile=/tmp/classes.jsa",
                              fmt::format("-XX:SharedClassListFile={}", kClassList)});
    if (!start(process_, std::move(command))) co_return "";
    const sim::traced::Ending ending = co_await program_->run();
    co_return status_of(ending) == 0 ? std::move(written_) : "";
  }

 private:
  void take_line(int /*stream*/, const std::string& /*line*/) override {}
  Task<Result<void>> write(sim::KernelFile& /*file*/, Worker& /*worker*/, std::int64_t offset,
                           SharedBytes bytes) override {
    written_.resize(std::max(written_.size(), offset + bytes.size()));
    written_.replace(offset, bytes.size(), as_text(bytes.span()));
    co_return Result<void>();
  }

  TracedRun& run_;
  std::string written_;
};

Task<void> write_archive(TracedRun& run, sim::SimProcess& process,
                         std::optional<std::string>& archive) {
  ArchiveWriter writer(run, process);
  std::string bytes = co_await writer.run();
  archive = std::move(bytes);
}

}  // namespace

std::string make_class_archive(RocketMqInstall install, const std::string& grpc_client,
                               const RocketMqInstall& jars, const std::string& servers_archive) {
  install.new_keys.clear();
  ScenarioText drill(kTrainingDrill);
  if (install.has_proxy) drill.set_json("/topology/proxies", "{}");
  if (!grpc_client.empty()) drill.set("/clients", grpc_client);
  drill.set("/rocketmq", std::string(version_of(present(release_for(install.version)))));
  Experiment training =
      load_for({&reports::kJarWorld}, "the drill for the class archive", drill.at(""));
  auto servers =
      std::make_shared<ListingServers>(ServerGroup{training, training.cells.front(), install});
  servers->traced.listed = is_grpc(jars.version) ? &jars : &install;
  servers->traced.jars[install.class_path].archive = servers_archive;
  training.servers = [&servers](const auto&... /*run*/) { return servers; };
  std::optional<std::string> archive;
  SimRun run(training, training.cells.front(), 1);
  while (run.advance() && !run.judging()) {
  }
  SimHardware& hardware = run.world().hardware();
  for (const auto& machine : hardware.machines()) {
    if (machine->name() != "archive-host")
      machine->host->lose_power();  // Idle JVMs cost real time.
  }
  sim::SimProcess& process = hardware.spawn(hardware.machine("archive-host"), "archive");
  process.start(
      [&](Context& /*context*/) { return write_archive(servers->traced, process, archive); });
  while (!archive && run.world().step(INT64_MAX)) servers->check();
  return std::move(archive).value_or("");
}

}  // namespace drydock::scenarios
