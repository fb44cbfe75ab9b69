#include "scenarios/src/commands/jar_archive.hpp"

#include <fmt/format.h>

#include "scenarios/src/commands/command_line.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/traced/drill_node.hpp"
#include "scenarios/src/world_sim/sim_world.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kWrittenArchive = "/tmp/classes.jsa";
constexpr Duration kTrainingTime = Duration::s(15);  // The JVM then gets SIGTERM.
constexpr Duration kTrainingLimit = Duration::s(60);

class TrainingNodes final : public DrillNodes {
 public:
  TrainingNodes() : DrillNodes({}, 1) {}
  Task<void> run(sim::SimProcess& process, const ProgramSpec& /*spec*/,
                 Observer& /*observer*/) override;

  sim::traced::Options options;
  std::optional<std::string> archive;  // It is set when the JVM has ended.
};

class TrainingJvm final : DrillNode {
 public:
  TrainingJvm(DrillNodes& nodes, RealUse& used, sim::SimProcess& process)
      : DrillNode(nodes, used, process, "") {}
  ~TrainingJvm() { end_program(); }

  Task<std::string> run(sim::traced::Options options) {
    if (!start(process_, std::move(options))) co_return "";
    co_await program_->run();
    Context& context = process_.context();
    Worker& worker = context.workers.add("reader");
    const OpenOptions reading;
    const auto file = co_await context.files.open(worker, kWrittenArchive, reading);
    if (!file) co_return "";
    const std::int64_t size = (*file)->size().value_or(0);
    const Result<ByteChain> bytes = co_await (*file)->read_at(worker, 0, size);
    co_return bytes ? std::string(as_text(bytes->flatten().span())) : "";
  }

 private:
  void take_line(int /*stream*/, const std::string& /*line*/) override {}
};

Task<void> TrainingNodes::run(sim::SimProcess& process, const ProgramSpec& /*spec*/,
                              Observer& /*observer*/) {
  RealUse used;
  TrainingJvm jvm(*this, used, process);
  std::string bytes = co_await jvm.run(options);
  archive = std::move(bytes);
}

}  // namespace

std::string make_jar_archive(const Jdk& jdk, const std::string& shown, const std::string& real) {
  TrainingNodes nodes;
  nodes.options = application_jvm(jdk);
  nodes.options.renamed[shown] = real;
  nodes.options.arguments.insert(
      nodes.options.arguments.end(),
      {"-XX:ArchiveRelocationMode=0", fmt::format("-XX:ArchiveClassesAtExit={}", kWrittenArchive),
       "-jar", shown});
  const Drill drill = parse_drill("the drill for the class archive", "{}");
  SimWorld world(drill, 1, false, nullptr, &nodes);
  sim::SimProcess& process =
      world.hardware().spawn(world.hardware().machine(drill.brokers.front().host), "training");
  const ProgramSpec spec;
  process.start([&](Context& context) { return nodes.run(process, spec, context.observer); });
  for (const Duration until : {kTrainingTime, kTrainingLimit}) {
    while (!nodes.archive && world.step(until.count_ns())) nodes.check();
    if (!nodes.archive) process.terminate();
  }
  world.shut_down();
  return std::move(nodes.archive).value_or("");
}

}  // namespace drydock::scenarios
