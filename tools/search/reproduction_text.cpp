// Renders the part of finding.txt that a report to RocketMQ needs.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>

#include "engine/config/redaction.hpp"
#include "faults/plan/file_points.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/rocketmq/broker_settings.hpp"
#include "scenarios/src/world_sim/host_disk.hpp"
#include "tools/search/findings.hpp"

namespace drydock::cli {
namespace {

using TextLines = std::vector<std::string>;

constexpr auto kExpectedBySymptom = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"not-in-log",
     "The CommitLog keeps, undamaged, each acknowledged message that the settings protect."},
    {"not-in-queue", "A consumer can pull each message that the CommitLog has."},
    {"failed-start", "The broker starts again without an operator's help."},
    {"corruption", "Each ConsumeQueue entry leads to its own record, and that record is intact."},
    {"stalled-replica", "Each replica catches up with its master after the faults."},
    {"diverged-replica", "Each replica has the same records as its master."},
    {"delayed-lost", "Each acknowledged delayed message reaches its topic."},
    {"timed-lost", "Each acknowledged timed message reaches its topic."},
    {"transactional-lost", "Each committed transactional message reaches its topic."},
    {"delivered-gone", "A message that a consumer has received stays in the store."},
    {"delivery-skipped", "A consumer group receives each acknowledged message."},
    {"index-missed", "A query by key finds each stored message."},
});

void add_settings(const scenarios::Experiment& experiment, TextLines& text) {
  const scenarios::Cell& cell = experiment.cells.front();
  const scenarios::Drill& drill = drill_of(experiment, cell);
  for (const scenarios::BrokerSpec& broker : drill.brokers) {
    const scenarios::DiskSpec* const disk = disk_of(drill, broker.host);
    text.push_back(fmt::format("  {} starts as a {} on {}, with {}{}.", broker.name, broker.role,
                               broker.host, file_system_of(drill, broker.host),
                               disk == nullptr || disk->profile.contains('\n')
                                   ? ""
                                   : " on a disk of the profile " + disk->profile));
    const BrokerConfiguration& own = cell.brokers.at(&broker - drill.brokers.data());
    scenarios::ConfValues values = values_as_written(experiment, cell, broker.name);
    if (own.store.dledger) values["enableDLegerCommitLog"] = "true";
    if (own.ha.controller_mode) values["enableControllerMode"] = "true";
    for (const auto& [key, value] : values)
      text.push_back(fmt::format("    {}={}", shown_key(key, value), shown_value(key, value)));
  }
}

std::string load_step(const scenarios::ProducerSpec& producer) {
  const std::string kind = producer.transaction       ? "transactional "
                           : producer.delay           ? "timed "
                           : producer.delay_level > 0 ? "delayed "
                                                      : "";
  return fmt::format("Send {}messages of {} bytes to the {} queues of the topic {}, {}.", kind,
                     producer.body_bytes, producer.queues, producer.topic,
                     producer.rate_per_second > 0
                         ? fmt::format("{} a second", producer.rate_per_second)
                         : "as fast as possible");
}

std::string fault_step(const scenarios::FaultSpec& spec, const reports::FaultFact& fault) {
  std::vector<std::string_view> early;
  for (const faults::EarlyStep step : spec.parameters.first) {
    early.emplace_back(step == faults::EarlyStep::writeback
                           ? "written some dirty pages"
                           : "committed the file system's journal");
  }
  early.erase(std::ranges::unique(early).begin(), early.end());
  std::string step =
      fmt::format("At {:.3f} s, cause {} on {}", static_cast<double>(fault.began_ns) / 1e9,
                  early.empty() ? fault.what() : fault.kind, fault.target);
  const auto* const at = std::get_if<faults::AtCrashPoint>(&spec.when);
  if (at != nullptr && at->one_in == 0) {
    const std::string name = point_name(*at);
    const std::size_t colon = name.find(':');
    step += fmt::format(", just before {} number {}", name.substr(0, colon), at->occurrence);
    if (colon != std::string::npos)
      step += fmt::format(" on a path with '{}'", name.substr(colon + 1));
    if (at->incarnation > 1)
      step += fmt::format(", counted from its restart number {}", at->incarnation - 1);
  }
  step += ".";
  if (!early.empty()) step += fmt::format(" The kernel has just {}.", fmt::join(early, ", then "));
  if (fault.ended_ns > fault.began_ns)
    step += fmt::format(" End that at {:.3f} s.", static_cast<double>(fault.ended_ns) / 1e9);
  return step;
}

void add_steps(const scenarios::Experiment& experiment, const reports::RunResult& run,
               TextLines& text) {
  const scenarios::Cell& cell = experiment.cells.front();
  const scenarios::Drill& drill = drill_of(experiment, cell);
  TextLines steps = {
      "Start the servers with empty stores. The times below count from now. After each crash, boot "
      "the host and start its servers again."};
  std::ranges::transform(drill.producers, std::back_inserter(steps), load_step);
  for (const scenarios::ConsumerSpec& consumer : drill.consumers)
    steps.push_back(fmt::format("Read the topic {} with a consumer.", consumer.topic));
  std::multimap<std::int64_t, std::string> by_time;
  for (const auto& [spec, fault] : std::views::zip(cell.faults, run.faults)) {
    if (fault.began_ns >= 0) by_time.emplace(fault.began_ns, fault_step(spec, fault));
  }
  for (const reports::ReplicaFacts& replica : run.replicas) {
    for (const reports::MasterBegin& begin : replica.master_begins) {
      if (by_time.empty() || begin.at_ns < by_time.begin()->first) continue;
      by_time.emplace(begin.at_ns,
                      fmt::format("Wait until {} becomes the master, at {:.3f} s.", replica.broker,
                                  static_cast<double>(begin.at_ns) / 1e9));
    }
  }
  steps.append_range(by_time | std::views::values);
  steps.emplace_back("Stop the load, and read all queues.");
  for (const auto& [index, step] : std::views::enumerate(steps))
    text.push_back(fmt::format("  {}. {}", index + 1, step));
}

}  // namespace

std::vector<std::string> reproduction_text(const scenarios::Experiment& experiment,
                                           const reports::RunResult& run,
                                           const std::vector<JarFinding>& findings) {
  const bool is_own = experiment.facts.jars.value_or(reports::JarFacts()).own_build;
  const auto jdk = run.platform.find("JDK");
  TextLines text = {
      "Release",
      fmt::format("  RocketMQ {}{} on JDK {}, with a simulated Linux kernel and disks",
                  experiment.facts.rocketmq, is_own ? " (your own build)" : "",
                  jdk == run.platform.end() ? "unknown" : jdk->second),
      "", "Settings (drill.json has the whole cluster)"};
  add_settings(experiment, text);
  text.insert(text.end(), {"", "Steps (drydock replay repro.json repeats them exactly)"});
  add_steps(experiment, run, text);
  text.insert(text.end(), {"", "Expected result"});
  for (const JarFinding& finding : findings) {
    const auto row = std::ranges::find(kExpectedBySymptom, finding.symptom,
                                       [](const auto& each) { return each.first; });
    text.push_back(row == kExpectedBySymptom.end()
                       ? fmt::format("  The run has no symptom {}.", finding.symptom)
                       : fmt::format("  {}", row->second));
  }
  return text;
}

}  // namespace drydock::cli
