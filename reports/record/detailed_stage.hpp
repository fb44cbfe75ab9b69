// The detailed stages of an outage. Each is named for what happened in it, and together they add
// up to the outage. The ten older stages (Stage in run_result.hpp) divide the same time more
// coarsely.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace drydock::reports {

// The enumerators are in the order in which the stages usually occur.
enum class DetailedStage : std::uint8_t {
  fault_duration,     // The fault itself: the power is off, or a pause or a partition lasts.
  operator_delay,     // Until an operator promotes a slave.
  failure_detection,  // Until a prober, a controller or Kubernetes gives up on the master.
  election,           // Until the broker that a controller has elected is the master.
  server_failover,    // Until a standby file server has replaced the active one.
  server_grace,       // A file server that has just started waits for its clients to reconnect.
  lease_expiry,       // Until the file server frees the lock of a silent host.
  eviction_wait,      // From NotReady until Kubernetes evicts the node's pod.
  process_stop,       // Until the old process has exited.
  pod_deletion,       // Until the pod object is gone, while its kubelet does not confirm the end.
  pod_scheduling,     // Until the new pod has a node, and its kubelet acts on it.
  unmount_wait,       // Until the old node has unmounted the volume, or the detach is forced.
  volume_detach,
  volume_attach,
  restart_back_off,  // CrashLoopBackOff.
  container_start,
  restart_delay,  // Until the supervisor starts the new process.
  host_boot,      // From power-on until the host starts its programs.
  fencing,
  file_system_check,
  file_system_mount,
  process_start,   // From the launch until the broker begins to load its store.
  store_recovery,  // Until the broker serves.
  slave_resync,    // Until a slave has acknowledged, if sends wait for one.
  registration,    // Until a name server knows the broker, if the client needs a new route.
  route_refresh,   // Until the client has that route.
  unknown,         // Behind a proxy, it replaces the two stages above and the one below.
  client_retry,    // The remainder: time-outs, connecting, and the send itself.
  count_,
};
inline constexpr std::size_t kDetailedStages = static_cast<std::size_t>(DetailedStage::count_);

// Returns the name in result.json and in expectations, such as "process_start".
std::string_view name_of(DetailedStage stage);
// Returns a phrase for summaries, such as "JVM start" or "host boot (assumed)".
std::string_view words_for(DetailedStage stage);
// Returns true if the stage's length is an input of the drill and is neither simulated nor
// measured.
bool is_assumed(DetailedStage stage);

// The time spent in each stage, in nanoseconds.
using DetailedStageTimes = std::array<std::int64_t, kDetailedStages>;

// Books the time from the previous mark until `until_ns` to a stage. A mark that is not later than
// all previous marks books nothing, so -1 stands for something that did not happen.
struct StageMark {
  DetailedStage stage = DetailedStage::client_retry;
  std::int64_t until_ns = -1;

  friend bool operator==(const StageMark&, const StageMark&) = default;
};
// A stage can occur several times, for example if a takeover needs a second attempt.
using StageTimeline = std::vector<StageMark>;

// Returns times that add up to exactly end_ns - begin_ns. What no mark covers is `client_retry`.
DetailedStageTimes split_timeline(const StageTimeline& timeline, std::int64_t begin_ns,
                                  std::int64_t end_ns);

}  // namespace drydock::reports
