#include "scenarios/src/experiment/study.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/bind/cluster.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/disk_profile.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/world_sim/host_disk.hpp"

namespace drydock::scenarios {
namespace {

// Reads the figures from the drill, because --set may have changed them.
std::string assumptions_in_words(const Experiment& experiment) {
  const Drill& drill = experiment.drill;
  const auto master = std::ranges::find(drill.hosts, drill.brokers.at(0).host, &HostSpec::name);
  std::string text;
  std::vector<std::string> delays;
  if (master != drill.hosts.end()) {
    const std::string& profile = disk_of(drill, master->name)->profile;
    text = fmt::format(
        "{} disk, boot in {}, ", profile.starts_with('{') ? "your" : profile,
        master->boot_is_drawn ? range_text(drill.timing.host_boot) : text_of(master->boot));
  }
  for (const Cell& cell : experiment.cells) {
    if (drill_of(experiment, cell).producers.at(0).thin) continue;  // Its row says how long it is.
    for (const FaultSpec& fault : cell.faults) {
      const auto* const when = std::get_if<BetweenTimes>(&fault.when);
      if (!fault.delays.empty()) {
        add_once(delays, fmt::format("{} after {}, ",
                                     fault.kind == faults::FaultKind::operator_promote ? "promotion"
                                     : name_of(fault.kind) == "operator.out-of-service"
                                         ? "the taint out-of-service"
                                         : name_of(fault.kind),
                                     range_text(fault.delays)));
      } else if (fault.kind == faults::FaultKind::operator_promote && when != nullptr) {
        add_once(delays, fmt::format("promotion after {}, ", text_of(when->low)));
      } else if (fault.lasts) {
        const bool kill = fault.kind == faults::FaultKind::process_kill;
        add_once(delays, fmt::format("{} after {}, ", kill ? "restart" : "power back",
                                     text_of(*fault.lasts)));
      }
    }
  }
  for (const std::string& delay : delays) text += delay;
  if (!drill.producers.empty()) {
    const ProducerSpec& producer = drill.producers.front();
    text += fmt::format("{} sends/s. ", producer.rate_per_second);
  }
  const JvmSpec& jvm = drill.brokers.at(0).jvm;
  const Duration touch = pre_touch_time(drill.timing, jvm.pre_touch ? jvm.heap_bytes : 0);
  text += fmt::format("A broker starts in {}", range_text(drill.timing.broker_start));
  if (touch > Duration()) text += fmt::format(" plus {} of heap pre-touch", range_text({touch}));
  return text + ". See --boot-time, --operator-delay and --timing.";
}

std::string assumed_disk_of(const Assembled& job) {
  const Drill& drill = job.experiment.drill;
  const DiskSpec* const disk = disk_of(drill, drill.brokers.at(0).host);
  if (disk == nullptr || job.cluster.values.contains(kDiskName) || is_profile_text(disk->profile))
    return "";
  return disk->profile;
}

}  // namespace

reports::ConfStudy study_of(const Assembled& job, bool on_model) {
  const Experiment& experiment = job.experiment;
  const std::string release =
      fmt::format("RocketMQ {} (name yours with --rocketmq), ", experiment.facts.rocketmq);
  const BrokerSpec& broker = experiment.drill.brokers.at(0);
  std::string platform;
  if (on_model && broker.jvm.jdk == 0) platform = "JDK 8, ";
  if (on_model && !job.cluster.values.contains(kFileSystemName))
    platform += file_system_of(experiment.drill, broker.host) + ", ";
  const bool one_host = std::ranges::all_of(job.cluster.groups, [&job](const GroupSpec& group) {
    return traits_of(job.cluster, group).facts.contains("one-host");
  });
  return {.cluster = cluster_in_words(job.cluster) + (one_host ? ", on ONE host" : ""),
          .assumed = (job.cluster.values.contains(kReleaseName) ? "" : release) + platform +
                     assumptions_in_words(experiment),
          .faults = job.faults,
          .message_kinds = experiment.facts.message_kinds,
          .assumes_release = on_model && !job.cluster.values.contains(kReleaseName),
          .assumed_disk = assumed_disk_of(job)};
}

}  // namespace drydock::scenarios
