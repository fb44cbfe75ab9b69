#include "reports/record/detailed_stage.hpp"

#include <algorithm>

namespace drydock::reports {
namespace {

struct DetailedStageNames {
  std::string_view name;
  std::string_view words;
};

constexpr auto kDetailedStageNames = std::to_array<DetailedStageNames>({
    {"fault_duration", "the fault itself"},
    {"operator_delay", "operator (assumed)"},
    {"failure_detection", "failure detection"},
    {"election", "the election"},
    {"server_failover", "file server failover (assumed)"},
    {"server_grace", "the file server's grace period"},
    {"lease_expiry", "lease expiry"},
    {"eviction_wait", "waiting for the eviction"},
    {"process_stop", "broker shutdown"},
    {"pod_deletion", "old pod stuck in Terminating"},
    {"pod_scheduling", "pod scheduling"},
    {"unmount_wait", "waiting for the unmount"},
    {"volume_detach", "volume detach (assumed)"},
    {"volume_attach", "volume attach (assumed)"},
    {"restart_back_off", "CrashLoopBackOff"},
    {"container_start", "container start (assumed)"},
    {"restart_delay", "restart delay (assumed)"},
    {"host_boot", "host boot (assumed)"},
    {"fencing", "fencing"},
    {"file_system_check", "the file system check"},
    {"file_system_mount", "mounting"},
    {"process_start", "JVM start"},
    {"store_recovery", "store recovery"},
    {"slave_resync", "waiting for a slave"},
    {"registration", "broker registration"},
    {"route_refresh", "client route refresh"},
    {"unknown", "unknown"},
    {"client_retry", "client waits and retries"},
});
static_assert(kDetailedStageNames.size() == kDetailedStages);

}  // namespace

std::string_view name_of(DetailedStage stage) {
  return kDetailedStageNames.at(static_cast<std::size_t>(stage)).name;
}

std::string_view words_for(DetailedStage stage) {
  return kDetailedStageNames.at(static_cast<std::size_t>(stage)).words;
}

bool is_assumed(DetailedStage stage) {
  return stage == DetailedStage::operator_delay || stage == DetailedStage::restart_delay ||
         stage == DetailedStage::host_boot || stage == DetailedStage::volume_detach ||
         stage == DetailedStage::volume_attach || stage == DetailedStage::container_start ||
         stage == DetailedStage::server_failover;
}

DetailedStageTimes split_timeline(const StageTimeline& timeline, std::int64_t begin_ns,
                                  std::int64_t end_ns) {
  DetailedStageTimes times{};
  for (const StageMark& mark : timeline) {
    const std::int64_t until_ns = std::clamp(mark.until_ns, begin_ns, end_ns);
    times.at(static_cast<std::size_t>(mark.stage)) += until_ns - begin_ns;
    begin_ns = until_ns;
  }
  times.back() += end_ns - begin_ns;
  return times;
}

}  // namespace drydock::reports
