// faults/plan holds faults as pure data: what, on whom, when, for how long. A plan is a plain list
// of them. It can be written by hand (a drill), drawn from a seed, compared, shrunk and printed;
// nothing in it refers to a world.
//
//   fault         kinds, selectors, triggers, the plan, and their names
//   disk_trouble  what a disk does wrong
//   early_steps   what the kernel writes just before a crash
//   parameters    what is done to links, files and clocks
//   catalogue     one table of the kinds: what each does, to whom, what ends it, an example
//   injector      what a world offers to make a plan come true: faults/on_sim, faults/on_linux
//
// What it does not do: decide whether a fault is a good idea (faults/nemesis), or know how JSON
// spells it (scenarios/loader reads it, scenarios/drill prints it).
//
// This file: the data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/types/events.hpp"
#include "engine/types/random_stream.hpp"
#include "engine/types/time.hpp"
#include "faults/plan/disk_trouble.hpp"
#include "faults/plan/early_steps.hpp"
#include "faults/plan/parameters.hpp"
#include "faults/plan/point_name.hpp"

namespace drydock::faults {

// `family.what-happens`. The catalogue says what each does, and what ends it.
enum class FaultKind : std::uint8_t {
  process_kill,
  host_power_loss,
  host_panic,
  host_destroy,
  net_partition,
  disk_hang,
  disk_slow,
  disk_error,
  disk_flush_lie,
  disk_cut,
  disk_fill,
  net_stray_client,
  fs_remove,
  fs_lock,
  fs_sync,
  operator_promote,
  operator_demote,
  process_pause,
  host_pause,
  net_delay,
  net_reset,
  clock_step,
  clock_drift,
  fs_corrupt,
  fs_read_only,
  disk_wipe,
  load_burst,
  operator_restart,
  operator_throttle,
  operator_wipe_write_permission,
  operator_free_disk,
  fence_unregister,
  fence_forget,
  fence_deny,
  cache_scan,
  cache_dirty,
  disk_destroy,
  fs_defragment,
  fence_new_identity,
  operator_create_topic,
  operator_delete_topic,
  fs_slow_check,
  fs_slow_unlink,
  operator_reconfigure,
  operator_force_delete,
  operator_out_of_service,
  operator_drain,
  volume_api_error,
  volume_busy,
  operator_upgrade,
  operator_run,
  load_start,
  operator_reset_offsets,
  host_new_address,
  count_,
};

// Whether a disk does something wrong, which a DiskTrouble describes.
bool of_disk(FaultKind kind);
// Whether it breaks something: the outage counts from such a fault.
bool breaks(FaultKind kind);
// Whether it names a file or a directory of a host.
bool has_path(FaultKind kind);
// Whether it ends, after its span or at the phase `heal`.
bool is_taken_back(FaultKind kind);

// Which part of the cluster, looked up at the moment at which the fault fires.
struct Selector {
  enum class By : std::uint8_t {
    name,   // A host or process by its name in the topology.
    role,   // The first process, in the order of the topology, that has this role then.
    label,  // "zone=a": all hosts with that label at once, or all processes on them.
  };
  By by = By::name;
  std::string value;
  friend bool operator==(const Selector&, const Selector&) = default;
};

// Once this time has passed since the plan was armed.
struct AtTime {
  Duration since_armed;
  friend bool operator==(const AtTime&, const AtTime&) = default;
};
// At the n-th occurrence (from 1) of an event, counted since the plan was armed.
struct AtEvent {
  EventName name = EventName::count_;
  std::uint64_t occurrence = 1;
  // In a scenario, the odds with which each occurrence fires, or 0. A plan has the drawn
  // occurrence.
  std::uint64_t one_in = 0;
  friend bool operator==(const AtEvent&, const AtEvent&) = default;
};
// At the n-th time (from 1) that one life of the selected process reaches a crash point.
struct AtCrashPoint {
  CrashPoint point = CrashPoint::count_;
  std::uint64_t occurrence = 1;
  // If not 0, each occurrence fires with these odds. Each incarnation then gets its `occurrence`
  // from a stream of `seed`.
  std::uint64_t one_in = 0;
  std::uint64_t seed = 0;
  // The name of a point in a user's own program. If it is not empty, `point` is unused.
  PointName own_name = {};
  // If not 0, only this incarnation counts. The first is the one that runs when the plan is armed.
  std::uint64_t incarnation = 0;
  friend bool operator==(const AtCrashPoint&, const AtCrashPoint&) = default;
};
// Returns the first occurrence, counted from 1, that fires if each has a chance of 1 in `one_in`.
std::uint64_t draw_occurrence(RandomStream& random, std::uint64_t one_in);
// What a trigger can watch; of several brokers the largest value counts.
enum class Gauge : std::uint8_t {
  replication_lag,   // Bytes of the master's log that a slave lacks.
  unflushed,         // Bytes of a master's log that no flush has covered.
  unanswered_sends,  // Sends that were invoked and have not ended.
  count_,
};
std::string_view name_of(Gauge gauge);
constexpr bool counts_bytes(Gauge gauge) { return gauge != Gauge::unanswered_sends; }
// At the first look that finds a gauge so high. There is one every millisecond.
struct AtLevel {
  Gauge gauge = Gauge::count_;
  std::int64_t at_least = 1;
  friend bool operator==(const AtLevel&, const AtLevel&) = default;
};
// Some time after an earlier fault of the plan has taken effect, or ended. It misses if that does.
struct AfterFault {
  enum class Edge : std::uint8_t { begin, end };
  std::size_t index = 0;
  Edge edge = Edge::begin;
  Duration delay = Duration();
  friend bool operator==(const AfterFault&, const AfterFault&) = default;
};
using Trigger = std::variant<AtTime, AtEvent, AtCrashPoint, AtLevel, AfterFault>;

// Which way a partition stops, seen from the host that is cut off.
enum class CutDirection : std::uint8_t {
  both,
  incoming,  // Nothing arrives there; what it sends does.
  outgoing,  // Nothing arrives that it sends.
  count_,
};
std::string_view name_of(CutDirection direction);
std::optional<CutDirection> cut_direction_named(std::string_view name);

// Connections by the port of their server, in both directions.
enum class Traffic : std::uint8_t {
  all,
  clients,       // Requests to brokers.
  replication,   // Between master and slave.
  name_service,  // Requests to name servers.
  count_,
};
std::string_view name_of(Traffic traffic);

// Which links of a host a fault of the network concerns.
struct Separation {
  std::optional<Selector> from;  // A host, or that of a process; none: all other hosts.
  CutDirection direction = CutDirection::both;
  Traffic traffic = Traffic::all;  // Of net_partition.
  friend bool operator==(const Separation&, const Separation&) = default;
};

// The members that concern neither a disk nor a path. Those that a kind does not take keep their
// defaults.
struct Parameters {
  LinkTrouble link = {};             // Of net_delay.
  FileDamage damage = {};            // Of fs_corrupt.
  Duration step = Duration();        // Of clock_step; below 0: back.
  std::int64_t drift_ppm = 0;        // Of clock_drift; below 0: slow.
  std::int64_t rate_per_second = 0;  // Of load_burst and operator_throttle.
  std::string topic = {};
  int queues = kDefaultTopicQueues;
  Duration delay = Duration();  // What a slow file system adds to each check or unlink.
  std::string disk = {};        // The shared disk that is meant. If empty, all of the target's.
  std::map<std::string, std::string> settings = {};  // New values for keys of broker.conf.
  std::vector<EarlyStep> first = {};  // What the kernel does just before a power loss or a panic.
  std::string release = {};           // The version after an upgrade, or kInitialRelease.
  std::string home = {};              // The directory of a build of that version, or empty.
  bool to_last = false;               // A reset of offsets goes to the end, not to the beginning.
  friend bool operator==(const Parameters&, const Parameters&) = default;
};

struct Fault {
  FaultKind kind = FaultKind::count_;
  Selector on;
  Trigger when;
  // From taking effect to being taken back. None: it stays until the phase `heal`.
  std::optional<Duration> lasts;
  Separation separation = {};  // Of faults of the network.
  DiskTrouble trouble = {};    // Of faults of a disk.
  std::string file = {};       // Of faults of a file: its path; of fs_lock: that of the directory.
  Parameters parameters = {};
  friend bool operator==(const Fault&, const Fault&) = default;
};

struct Plan {
  std::vector<Fault> faults;
  friend bool operator==(const Plan&, const Plan&) = default;
};

std::string_view name_of(FaultKind kind);
// "data-writes", "100 times slower": what of its target a fault concerns, or how; often nothing.
std::string detail_of(const Fault& fault);
// The kind, event or crash point with that name, if there is one.
std::optional<FaultKind> fault_kind_named(std::string_view name);
std::optional<EventName> event_named(std::string_view name);
std::optional<CrashPoint> crash_point_named(std::string_view name);

// "broker-a", "role:master", "label:zone=a": how scenarios and reports spell a selector.
std::string text_of(const Selector& selector);

}  // namespace drydock::faults
