#include "scenarios/src/world_sim/modelled.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>

#include "faults/plan/catalogue.hpp"
#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/world_sim/cpu_of_host.hpp"
#include "scenarios/src/world_sim/host_disk.hpp"
#include "scenarios/src/world_sim/jvm_of_program.hpp"
#include "scenarios/src/world_sim/memory_of_host.hpp"
#include "sim/cloud/limits.hpp"
#include "sim/disk/limits.hpp"
#include "sim/fs/limits.hpp"
#include "sim/host/limits.hpp"
#include "sim/net/limits.hpp"
#include "sim/pagecache/limits.hpp"
#include "sim/profiles/limits.hpp"

namespace drydock::scenarios {
namespace {

using Lines = std::span<const std::string_view>;

void add_mount(const std::string& disk, const MountSpec& mount, std::vector<std::string>& lines) {
  if (mount == MountSpec()) return;
  lines.push_back(disk + ": the scenario sets its file system and mount options");
  if (!mount.names_with_directory) return;
  lines.push_back(disk +
                  ": a new file name is durable only after its directory is synced, as fsync(2) "
                  "allows; on Linux, ext4 and xfs make it durable with any sync");
}

void add_timing(const Drill& drill, std::vector<std::string>& lines) {
  const TimingProfile& timing = drill.timing;
  if (timing.legacy) {
    lines.emplace_back(
        "timing: legacy; starts and stops take no time, and all timers start in step");
    return;
  }
  if (drill.movable().empty()) return;
  const JvmSpec& jvm = drill.movable().front().jvm;
  if (!drill.brokers.empty())
    lines.push_back(fmt::format(
        "timing ({}): a broker starts in {}, plus {} to pre-touch its heap, and stops in {}",
        timing.source, range_text(timing.broker_start),
        range_text({pre_touch_time(timing, jvm.pre_touch ? jvm.heap_bytes : 0)}),
        range_text(timing.broker_stop)));
  if (timing.full_check_bytes_per_second > 0) {
    lines.push_back(fmt::format(
        "timing: each check of a shared disk is a full one, at {} MB of used space per second",
        timing.full_check_bytes_per_second / 1'000'000));
  }
  if (std::ranges::any_of(drill.hosts, &HostSpec::boot_is_drawn)) {
    lines.push_back(fmt::format("timing: a host without its own boot time boots in {} (assumed)",
                                range_text(timing.host_boot)));
  }
  for (const auto& [name, set] : drill.fault_sets) {
    for (const FaultSpec& fault : set) {
      if (fault.delays.empty()) continue;
      lines.push_back(fmt::format("{}: {} follows after {} (assumed)", name, name_of(fault.kind),
                                  range_text(fault.delays)));
    }
  }
}

void add_aged_store(const AgedStore& store, std::vector<std::string>& lines) {
  const RecoveryCosts& costs = store.costs;
  lines.push_back(fmt::format(
      "aged store: messages of {} bytes were written at {}/s ({}), evenly to {} of {} queues; a "
      "crash finds the checkpoint at its oldest (assumed)",
      store.message_bytes, store.rate, store.rate_is_stated ? "set by the scenario" : "assumed",
      store.busy_queues, store.queues));
  lines.push_back(fmt::format(
      "aged store: recovery takes {} of CPU time, plus {} per file, {} per queue, {} per entry, {} "
      "per record, {} per KiB, {} per dispatch and {} per KiB from the disk ({}); "
      "checkCRCOnRecover and messageIndexEnable do not change these",
      text_of(costs.start), text_of(costs.file), text_of(costs.queue), text_of(costs.entry),
      text_of(costs.record), text_of(costs.kib), text_of(costs.dispatch), text_of(costs.cold_kib),
      store.costs_are_stated ? "set by the scenario" : "measured"));
  lines.emplace_back(
      "aged store: retention never deletes it, and the drill's clients and checkers do not see it");
  if (store.backlog == Duration()) return;
  lines.push_back(fmt::format(
      "aged store: a consumer group that is {} behind reads {} messages/s (assumed); it uses the "
      "disk, but no pull threads, page cache or network",
      text_of(store.backlog), store.backlog_rate));
}

}  // namespace

void check_simulated(const Drill& drill) {
  for (const auto& [values, variant] : drill.variants) check_simulated(*variant);
  for (const HostSpec& host : drill.hosts) {
    if (host.disk) check_own_disk(drill, host);
    if (!sim::kernel_named(host.kernel)) {
      throw InputError(drill.source.at("/topology/hosts/" + host.name + "/kernel") +
                       ": there is no '" + host.kernel + "'; known here: el7, el8, el9, 6.x");
    }
    if (host.memory) check_memory(drill, host);
    if (host.cpu) check_cpu(drill, host);
  }
  for (const SharedDiskSpec& shared : drill.shared_disks) check_shared_disk(drill, shared);
  check_disk_faults(drill);
}

std::vector<std::string> assumptions_of(const Drill& drill, bool models_jvm) {
  std::vector<std::string> lines;
  for (const HostSpec& host : drill.hosts) {
    if (host.disk) {
      lines.push_back("disk of " + host.name + ": " + assumptions_of(*host.disk));
      add_mount("disk of " + host.name, host.disk->mount, lines);
    }
    if (host.kernel != HostSpec().kernel) {
      lines.push_back("host " + host.name + ": the scenario selects kernel " + host.kernel);
    }
    if (host.dirty) {
      lines.push_back("host " + host.name + ": the scenario sets its vm.dirty_* limits");
    }
    if (host.cpu) lines.push_back("host " + host.name + ": " + cpu_assumption(*host.cpu));
    for (std::string& line : memory_assumptions(drill, host)) lines.push_back(std::move(line));
    if (host.open_files_max != HostSpec().open_files_max) {
      lines.push_back("host " + host.name + ": the scenario lets a program have " +
                      std::to_string(host.open_files_max) + " files and sockets open");
    }
    if (host.boot > Duration() && !host.boot_is_drawn) {
      lines.push_back("host " + host.name + " needs " + text_of(host.boot) +
                      " to boot (set by the scenario); this adds directly to an outage");
    }
  }
  for (const SharedDiskSpec& shared : drill.shared_disks) {
    lines.push_back("disk " + shared.name + ": " + assumptions_of(shared.disk));
    add_mount("disk " + shared.name, shared.disk.mount, lines);
  }
  for (const HaMode* const mode : modes_of<HaMode>(drill))
    std::ranges::move(mode->assumptions(drill), std::back_inserter(lines));
  for (const StandbySpec& standby : drill.standbys) {
    if (standby.pause == Duration()) continue;
    lines.push_back(standby.name + ": its node agent takes " + text_of(standby.pause) +
                    " between the steps of a takeover (set by the scenario)");
  }
  add_timing(drill, lines);
  if (drill.store != nullptr) add_aged_store(*drill.store, lines);
  if (models_jvm) std::ranges::move(jvm_assumptions(drill), std::back_inserter(lines));
  if (!drill.links.empty()) {
    lines.push_back("network: the scenario sets latency, bandwidth or loss of some links");
  }
  for (const auto& [name, set] : drill.fault_sets) {
    for (const FaultSpec& fault : set) {
      if (!fault.lasts) continue;
      lines.push_back(name + ": " + std::string(entry_of(fault.kind).ends) + " after " +
                      text_of(*fault.lasts));
    }
  }
  for (const Lines part :
       {Lines(sim::kNetAssumed), Lines(sim::kDiskAssumed), Lines(sim::kPageCacheAssumed),
        Lines(sim::kFsAssumed), Lines(sim::kHostAssumed), Lines(sim::kProfilesAssumed)}) {
    lines.insert(lines.end(), part.begin(), part.end());
  }
  for (const BrokerSpec& program : drill.moving_programs) {
    lines.push_back(program.name +
                    ": its name resolves to an address that follows it to each host at once, like "
                    "a floating address or a Service");
  }
  if (drill.has_only_programs()) return lines;
  lines.push_back(
      "addresses: simulated addresses replace brokerIP1, brokerIP2, haMasterAddress and "
      "namesrvAddr of broker.conf; a broker without a brokerName takes that of its group; with "
      "several groups, each uses its name in the topology");
  if (drill.timing.legacy) {
    lines.push_back("client: reconnects after 100 ms, and doubles that delay up to 1 s");
  } else {
    lines.push_back("supervisor: a broker whose JVM has crashed is started again after 1 s");
  }
  return lines;
}

std::vector<std::string> reservation_assumptions(const Drill& drill) {
  std::vector<std::string> lines;
  for (const SharedDiskSpec& shared : drill.shared_disks) {
    std::string line = "disk " + shared.name + ": reservations behave as in " +
                       (shared.target == "spec" ? "the NVMe specification" : shared.target);
    for (const std::string& name : shared.variations) line += ", with " + name;
    if (shared.target == "spdk-25.09") {
      line += "; it refuses preempt-and-abort, so no takeover can succeed";
    } else {
      line += shared.claims_wait() ? "; a claim waits for a preempted host's commands in flight"
                                   : "; a preempted host's commands in flight are aborted";
    }
    lines.push_back(line);
  }
  std::ranges::move(ha_mode_of(drill).disk_assumptions(drill), std::back_inserter(lines));
  return lines;
}

std::vector<std::string> not_modelled() {
  std::vector<std::string> lines = {
      "tiered storage: failures, limits and retention of the object store, its index, and the heap "
      "that the read-ahead cache uses",
      "CPU time: only sends and their dispatch use any, and only on hosts with a cpu setting",
      "shared file systems: close-to-open flushes, delegations and capabilities, the servers' own "
      "replication, and the effect of network delay on file I/O"};
  for (const Lines part : {Lines(sim::kNetNotModelled), Lines(sim::kDiskNotModelled),
                           Lines(sim::kPageCacheNotModelled), Lines(sim::kFsNotModelled),
                           Lines(sim::kHostNotModelled), Lines(sim::kCloudNotModelled)}) {
    lines.insert(lines.end(), part.begin(), part.end());
  }
  return lines;
}

}  // namespace drydock::scenarios
