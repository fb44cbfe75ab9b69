#include "reports/diagnosis/troubles.hpp"

#include <fmt/core.h>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// Returns true if the pod's volume was last detached by force, and no new container has started.
bool follows_forced_detach(const Trouble& trouble, const RunResult& run) {
  if (!run.kubernetes_events) return false;
  bool forced = false;
  for (const KubernetesEvent& event : *run.kubernetes_events) {
    if (event.pod != trouble.broker || event.time_ns > trouble.first_ns) continue;
    forced = event.reason == "ForcedDetach" || (forced && event.reason != "Started");
  }
  return forced;
}

}  // namespace

RootCause cause_of(const Trouble& trouble, const RunResult& run) {
  const std::string& broker = trouble.broker;
  const std::string& detail = trouble.detail;
  const std::string error = detail.empty() ? "" : ": " + detail;
  switch (trouble.kind) {
    case TroubleKind::disk_full:
      return {Cause::disk_full, fmt::format("the disk of {} was {}", broker, detail), false};
    case TroubleKind::forced_deletion:
      return {Cause::deleted_unread,
              fmt::format("the disk of {} was {}, so it deleted {} that had not expired", broker,
                          detail, counted(trouble.count, "file")),
              false};
    case TroubleKind::expiry:
      return {Cause::expiry,
              fmt::format("{} deleted {} older than fileReservedTime", broker,
                          counted(trouble.count, "file")),
              false};
    case TroubleKind::failed_write:
      if (follows_forced_detach(trouble, run)) {
        return {Cause::forced_detach,
                fmt::format("Kubernetes detached the volume of {} while it was running", broker),
                false};
      }
      return {Cause::failed_write, fmt::format("a write to the {} of {} failed", detail, broker)};
    case TroubleKind::process_death:
      return {Cause::process_death, fmt::format("{} crashed{}", broker, error)};
    case TroubleKind::failed_start:
      return {Cause::failed_start, fmt::format("{} could not start{}", broker, error), false};
    case TroubleKind::repair:
      return {Cause::failed_start, fmt::format("{} started only without {}", broker, detail),
              false};
    case TroubleKind::second_master:
      return {
          Cause::second_master,
          fmt::format("{} was still running as a master after {} had become one", broker, detail),
          false};
    case TroubleKind::diverged_slave:
      return {
          Cause::diverged_slave,
          fmt::format("{} kept records that its master had lost, so their logs diverged", broker)};
    case TroubleKind::store_erased:
      return {Cause::store_erased,
              fmt::format("the store of {} is not on a persistent volume, and was lost with its {}",
                          broker, detail)};
    case TroubleKind::stranded_slave: break;
  }
  return {Cause::stranded_slave,
          fmt::format("{} had deleted files that its slave had not copied yet", broker)};
}

}  // namespace drydock::reports
