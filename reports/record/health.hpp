// What went wrong inside the cluster during a run. The diagnosis finds root causes in it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace drydock::reports {

// The sends that ended in the same way without SEND_OK.
struct FailedSends {
  std::string status;  // As in RunResult::statuses, such as "system-busy".
  std::string what;    // Completes "N sends ...", such as "got SYSTEM_BUSY".
  std::string remark;  // The broker's remark on the first of them.
  std::int64_t count = 0;
  std::int64_t first_ns = 0;  // When the first and the last of them ended.
  std::int64_t last_ns = 0;
  std::map<std::string, std::int64_t> first_ns_by_topic = {};
  bool through_proxy = false;  // Some of them were sent through a proxy.

  friend bool operator==(const FailedSends&, const FailedSends&) = default;
};

enum class TroubleKind : std::uint8_t {
  disk_full,        // The broker began to refuse sends. The detail is the disk's use.
  forced_deletion,  // A file was deleted before it had expired. The detail is the disk's use.
  expiry,           // A file was deleted for its age.
  failed_write,     // The detail names the file.
  process_death,    // The detail is the first error that the process logged.
  failed_start,     // The detail is the first error that the process logged.
  second_master,    // The detail names the other master.
  stranded_slave,   // The master had deleted what a slave needed.
  diverged_slave,   // A slave appended to records that its master had lost.
  store_erased,     // The detail is what the store was lost with: "pod" or "container".
  repair,           // The phase `repair` removed a state file. The detail is its name.
};
inline constexpr auto kTroubleNames = std::to_array<std::string_view>(
    {"disk-full", "forced-deletion", "expiry", "failed-write", "process-death", "failed-start",
     "second-master", "stranded-slave", "diverged-slave", "store-erased", "repair"});

// All occurrences of one kind of trouble at one broker. The time and detail are those of the first.
struct Trouble {
  TroubleKind kind = TroubleKind::disk_full;
  std::string broker;
  std::string detail;
  std::int64_t first_ns = 0;
  std::int64_t count = 0;

  friend bool operator==(const Trouble&, const Trouble&) = default;
};

// A time in which a consumer got none of the acknowledged messages that were waiting for it.
struct ConsumerWait {
  std::string consumer;
  std::int64_t began_ns = 0;
  std::int64_t length_ns = 0;  // 0 if there was no such time.
  std::int64_t messages = 0;   // The number that were waiting in the middle of that time.
  // A running slave that had the oldest of them but refused pulls. It is empty if there was none.
  std::string unreadable_slave;

  friend bool operator==(const ConsumerWait&, const ConsumerWait&) = default;
};

// How the producers fared from the first fault on. The times include an outage, if there was one.
struct Degradation {
  std::int64_t failing_ns = 0;  // The total length of the periods in which sends failed.
  std::int64_t sends = 0;       // All sends of those periods.
  std::int64_t failed = 0;
  std::int64_t slow_ns = 0;       // The total time below half of the rate before the faults.
  std::int64_t slow_percent = 0;  // The mean rate in that time, as a share of the earlier one.
  // The highest latency that kept recurring for at least three times its own length.
  std::int64_t slow_send_ns = 0;

  friend bool operator==(const Degradation&, const Degradation&) = default;
};

// When these phases began. Each is 0 if it is not known.
struct PhaseStarts {
  std::int64_t inject_ns = 0;
  std::int64_t hold_ns = 0;
  std::int64_t heal_ns = 0;
  std::int64_t settle_ns = 0;  // The load ends then.

  friend bool operator==(const PhaseStarts&, const PhaseStarts&) = default;
};

struct Health {
  std::vector<FailedSends> failed_sends;
  std::vector<Trouble> troubles;                          // In the order of time.
  std::map<std::string, std::int64_t> disk_used_percent;  // The peak, by broker.
  std::int64_t duplicates_ns = -1;     // When the middle one of the duplicated sends ended, or -1.
  std::int64_t slaves_joined_ns = -1;  // When the last slave first reported to a master, or -1.
  std::int64_t route_changes = 0;      // Seen by clients after the first fault.
  std::int64_t route_removals = 0;     // Broker addresses that name servers dropped.
  std::int64_t route_unwritable_ns = 0;  // The longest time with a route without writable queues.
  // By how much the metric `rto` exceeds the time for which writes were down, because no producer
  // tried to send.
  std::int64_t idle_ns = 0;
  ConsumerWait consumer_wait = {};  // The longest one, in a run in which a fault took effect.
  Degradation degradation = {};
  // The longest outage since a step of the plan, if it began before the first fault.
  std::int64_t early_outage_ns = 0;
  bool waits_for_slave = true;  // False if no SEND_OK of the run can have waited for a slave.
  PhaseStarts phases = {};
  // These two are lines of the log of RocketMQ's jars. The first has the earliest exception of a
  // kind that only appeared after a fault. The others can be signs of known defects.
  std::string first_exception = {};
  std::vector<std::string> sign_lines = {};

  // Returns the first trouble of that kind, or null.
  const Trouble* first(TroubleKind kind) const {
    const auto found = std::ranges::find(troubles, kind, &Trouble::kind);
    return found == troubles.end() ? nullptr : &*found;
  }
  std::int64_t count(TroubleKind kind) const {
    std::int64_t sum = 0;
    for (const Trouble& trouble : troubles) sum += trouble.kind == kind ? trouble.count : 0;
    return sum;
  }
  std::int64_t sends_failed() const {
    std::int64_t sum = 0;
    for (const FailedSends& sends : failed_sends) sum += sends.count;
    return sum;
  }

  friend bool operator==(const Health&, const Health&) = default;
};

}  // namespace drydock::reports
