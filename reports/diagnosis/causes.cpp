#include "reports/diagnosis/causes.hpp"

#include <fmt/core.h>

#include <array>

#include "reports/diagnosis/blame.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

struct CauseText {
  std::string_view name;
  std::string_view advice;
};

constexpr auto kCauseTexts = std::to_array<CauseText>({
    {"fault", ""},
    {"disk-full", "Free or add disk space. Sends are refused while over 90% of it is in use."},
    {"forced-deletion", "Keep the disk under 85% full, or set cleanFileForciblyEnable=false."},
    {"expiry", "Set fileReservedTime to more than the longest time that a consumer is behind."},
    {"message-too-large", "Raise maxMessageSize, or send smaller messages."},
    {"missing-copy", "Run one slave more than sends wait for."},
    {"cold-start", "This is an effect of the drill. Add --set phases/prepare=120s to avoid it."},
    {"stranded-slave", "Clear the slave's store and restart it."},
    {"diverged-slave", "Clear a slave's store whenever its master has lost messages."},
    {"slow-disk", "Use a faster disk, or add a broker group to which producers can move."},
    {"broker-busy",
     "Check the disk, and the size of a transient pool. If both are fine, add broker groups or use "
     "a faster disk."},
    {"missing-topic", "Create the topic on the master with mqadmin updateTopic."},
    {"no-permission", "Restore the write permission of the broker and the topic."},
    {"failed-write", "Repair or replace the disk, and then reboot the host."},
    {"process-death",
     "Remove the cause of the crash, which is usually a full or failing disk. JDK 17 can lose "
     "messages instead of crashing; jvm/jdk in a drill simulates that."},
    {"out-of-memory", "Use a smaller heap or transient pool, or give the host more memory."},
    {"out-of-files", "Raise the broker's limit of open files (ulimit -n)."},
    {"failed-start",
     "Correct what the error names. If it is a damaged file in config/, restore or remove that "
     "file and its .bak. 'drydock store verify' lists a store's faults."},
    {"second-master", "Stop or demote the old master before you promote a slave."},
    {"retries", "Make consumers idempotent, because a retry can always store a message again."},
    {"stale-offsets", "Make consumers idempotent, because offsets are saved only periodically."},
    {"reused-offsets",
     "Reset the consumer's offset to a time before the fault. No setting prevents all skips, "
     "because a master delivers messages before they are flushed or copied."},
    {"slow-start", "Shorten the start with a smaller heap, or add a second broker group."},
    {"slow-slave", "Move the slave closer, or add a second one."},
    {"forced-detach",
     "Power a node off before you force-delete its pod or mark it out of service."},
    {"store-erased", "Put the whole store on a persistent volume."},
    {"slave-not-readable",
     "Set slaveReadEnable=true, so that consumers read from a slave while the master is down."},
    {"volume-wait",
     "Power the node off, and then give it the taint node.kubernetes.io/out-of-service."},
    {"silent-broker",
     "Set sendLatencyFaultEnable=true and sendMsgMaxTimeoutPerRequest in the producers."},
    {"stopped-schedule",
     "Bring the master back sooner, or use a mode that elects a new one. Other groups cannot "
     "release its messages."},
    {"cold-reads",
     "Lower the disk's read_ahead_kb to 16 and restart the broker, or use a faster disk."},
});
static_assert(kCauseTexts.size() == static_cast<std::size_t>(Cause::count_));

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

std::string_view name_of(Cause cause) {
  return kCauseTexts.at(static_cast<std::size_t>(cause)).name;
}

std::string_view general_advice(Cause cause) {
  return kCauseTexts.at(static_cast<std::size_t>(cause)).advice;
}

RootCause cause_of(const Trouble& trouble, const RunResult& run) {
  const std::string& broker = trouble.broker;
  const std::string& detail = trouble.detail;
  const std::string after = fault_text(" after ", fault_in_effect(run, trouble.first_ns));
  const std::string error = detail.empty() ? "" : ": " + detail;
  switch (trouble.kind) {
    case TroubleKind::disk_full:
      return {Cause::disk_full, fmt::format("the disk of {} was {}", broker, detail)};
    case TroubleKind::forced_deletion:
      return {Cause::forced_deletion,
              fmt::format("the disk of {} was {}, so it deleted {} that had not expired", broker,
                          detail, counted(trouble.count, "file"))};
    case TroubleKind::expiry:
      return {Cause::expiry, fmt::format("{} deleted {} older than fileReservedTime", broker,
                                         counted(trouble.count, "file"))};
    case TroubleKind::failed_write:
      if (follows_forced_detach(trouble, run)) {
        return {Cause::forced_detach,
                fmt::format("Kubernetes detached the volume of {} while it was running", broker)};
      }
      return {Cause::failed_write,
              fmt::format("a write to the {} of {} failed{}", detail, broker, after)};
    case TroubleKind::process_death:
      return {Cause::process_death, fmt::format("{} crashed{}{}", broker, after, error)};
    case TroubleKind::failed_start:
      return {Cause::failed_start, fmt::format("{} could not start{}", broker, error)};
    case TroubleKind::repair:
      return {Cause::failed_start, fmt::format("{} started only without {}", broker, detail)};
    case TroubleKind::second_master:
      return {
          Cause::second_master,
          fmt::format("{} was still running as a master after {} was promoted", broker, detail)};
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
