#include "faults/plan/catalogue.hpp"

#include "engine/types/ensure.hpp"

namespace drydock::faults {
namespace {

constexpr KindEntry kCatalogue[] = {
    {FaultKind::process_kill, "process.kill", Subject::process, Harm::breaks, "",
     "SIGKILL: its memory is gone, the page cache stays", "the killed process starts again",
     R"({"do": "process.kill", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "kill9, restartorder, nsfault: B001, B007, B010, B053, B149"},
    {FaultKind::host_power_loss, "host.power-loss", Subject::host, Harm::breaks, "",
     "the host is dark: dirty pages and volatile caches of its disks are gone", "the power is back",
     R"({"do": "host.power-loss", "on": "label:zone=a", "when": {"at": "1 s"}, "for": "2 s"})",
     "power, crashpoint: B002, B011, B014, B029, B037"},
    {FaultKind::host_panic, "host.panic", Subject::host, Harm::breaks, "",
     "the kernel stops: dirty pages are gone, disks keep their write caches", "the host is reset",
     R"({"do": "host.panic", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "power: B004, B005, B008"},
    {FaultKind::host_destroy, "host.destroy", Subject::host, Harm::breaks, "",
     "the host and its disks are gone for good", "",
     R"({"do": "host.destroy", "on": "role:slave", "when": {"at": "1 s"}})", "wipe: B034, B035"},
    {FaultKind::net_partition, "net.partition", Subject::links, Harm::breaks,
     "from direction traffic",
     "nothing arrives, or nothing of one class of traffic, and nobody is told",
     "the network is whole again",
     R"({"do": "net.partition", "on": "role:master", "traffic": "clients", )"
     R"("direction": "outgoing", "when": {"at": "1 s"}, "for": "2 s"})",
     "partsym, partasym, lostreply: B032, B040, B065, B154"},
    {FaultKind::disk_hang, "disk.hang", Subject::disk, Harm::breaks, "part range abort reset",
     "commands of a disk don't complete", "the disk goes on",
     R"({"do": "disk.hang", "on": "role:master", "part": "writes", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "iostall, ghostwrite: B055, B107, B118, B146"},
    {FaultKind::disk_slow, "disk.slow", Subject::disk, Harm::breaks, "part range factor",
     "commands of a disk take longer", "the disk has its old speed",
     R"({"do": "disk.slow", "on": "role:master", "factor": 100, )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "ioslow: B038, B044, B058"},
    {FaultKind::disk_error, "disk.error", Subject::disk, Harm::breaks, "part range times status",
     "commands of a disk fail and have no effect", "the disk makes no errors any more",
     R"({"do": "disk.error", "on": "role:master", "part": "data-writes", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "eio: B026, B028, B035"},
    {FaultKind::disk_flush_lie, "disk.flush-lie", Subject::disk, Harm::breaks, "",
     "a disk with a volatile cache says that it has flushed, and has not",
     "the disk obeys a flush again",
     R"({"do": "disk.flush-lie", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "power"},
    {FaultKind::disk_cut, "disk.cut", Subject::disk, Harm::breaks, "late_by zero_copy",
     "the link between a host and its disk swallows what is on it", "the link to the disk is back",
     R"({"do": "disk.cut", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "pathfault, ghostwrite: B104, B106, B107, B122"},
    {FaultKind::disk_fill, "disk.fill", Subject::disk, Harm::breaks, "used",
     "another tenant takes room of the file system", "the other tenant's file is gone",
     R"({"do": "disk.fill", "on": "role:master", "used": 100, )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "enospc: B023, B041"},
    {FaultKind::net_stray_client, "net.stray-client", Subject::broker, Harm::breaks, "from",
     "a program asks the replication port for a web page", "the stray client has gone",
     R"({"do": "net.stray-client", "on": "role:master", "from": "client-host", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "bogusmsg: B046"},
    {FaultKind::fs_remove, "fs.remove", Subject::files, Harm::breaks, "file",
     "a program removes a file and syncs its directory", "",
     R"({"do": "fs.remove", "on": "role:master", )"
     R"("file": "/store/commitlog/00000000000000000000", "when": {"at": "1 s"}})",
     "corrupt, metatorn: B004, B014"},
    {FaultKind::fs_lock, "fs.lock", Subject::files, Harm::breaks, "directory",
     "a program is stuck with the lock of a directory", "the directory is no longer locked",
     R"({"do": "fs.lock", "on": "role:master", "directory": "/store/commitlog", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "iostall: B055"},
    {FaultKind::fs_sync, "fs.sync", Subject::files, Harm::none, "file",
     "a program syncs a file, as a backup does, and may be told an error instead of its owner", "",
     R"({"do": "fs.sync", "on": "role:master", )"
     R"("file": "/store/commitlog/00000000000000000000", "when": {"at": "1 s"}})",
     "eio: B028"},
    {FaultKind::operator_promote, "operator.promote", Subject::broker, Harm::none, "",
     "a slave is stopped and started as the master", "",
     R"({"do": "operator.promote", "on": "role:slave", "when": {"at": "1 s"}})",
     "roleswitch: B148, B154"},
    {FaultKind::operator_demote, "operator.demote", Subject::broker, Harm::none, "",
     "a master is stopped and started as a slave", "",
     R"({"do": "operator.demote", "on": "role:master", "when": {"at": "1 s"}})",
     "roleswitch: B148"},
    {FaultKind::process_pause, "process.pause", Subject::process, Harm::breaks, "",
     "SIGSTOP: it stands still, and its connections stay open", "the paused process goes on",
     R"({"do": "process.pause", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "pause, nsfault: B032, B077, B142"},
    {FaultKind::host_pause, "host.pause", Subject::host, Harm::breaks, "",
     "all programs of the host are frozen; its kernel goes on", "the programs of the host go on",
     R"({"do": "host.pause", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "pause: B109, B119, B124, B128"},
    {FaultKind::net_delay, "net.delay", Subject::links, Harm::breaks,
     "from direction latency loss bandwidth", "links are slower or narrower, or lose segments",
     "the links are as good as before",
     R"({"do": "net.delay", "on": "role:master", "latency": "150 ms", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "netdelay: B034, B040, B050"},
    {FaultKind::net_reset, "net.reset", Subject::links, Harm::breaks, "from",
     "connections are reset at both ends, as by a middle box", "",
     R"({"do": "net.reset", "on": "role:master", "from": "role:slave", "when": {"at": "1 s"}})",
     "lostreply: B040, B067"},
    {FaultKind::clock_step, "clock.step", Subject::host, Harm::breaks, "by", "the wall clock jumps",
     "the wall clock is set right",
     R"({"do": "clock.step", "on": "role:master", "by": "-1 h", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "clock: B128"},
    {FaultKind::clock_drift, "clock.drift", Subject::host, Harm::breaks, "ppm",
     "both clocks, and so all timers of programs, run fast or slow", "the clock has its old rate",
     R"({"do": "clock.drift", "on": "client-host", "ppm": 200000, )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "clock: B128"},
    {FaultKind::fs_corrupt, "fs.corrupt", Subject::files, Harm::breaks, "file damage offset size",
     "a bit of a file is flipped, a range is zeroed, or its end is cut off", "",
     R"({"do": "fs.corrupt", "on": "role:master", )"
     R"("file": "/store/commitlog/00000000000000000000", "damage": "flip", "offset": "500 B", )"
     R"("when": {"at": "1 s"}})",
     "corrupt, metatorn: B005, B008, B013, B019, B020"},
    {FaultKind::fs_read_only, "fs.read-only", Subject::files, Harm::breaks, "",
     "the journal is aborted: ext4 takes no changes, xfs shuts down",
     "the host is reset to mount its file system anew",
     R"({"do": "fs.read-only", "on": "role:slave", "when": {"at": "1 s"}, "for": "2 s"})",
     "erofs: B049"},
    {FaultKind::disk_wipe, "disk.wipe", Subject::files, Harm::breaks, "",
     "the host is switched off and gets an empty file system",
     "the host has power and an empty disk",
     R"({"do": "disk.wipe", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "wipe: B034, B035, B046, B068"},
    {FaultKind::load_burst, "load.burst", Subject::producer, Harm::breaks, "rate",
     "one more instance of a producer sends at a rate", "the burst is over",
     R"({"do": "load.burst", "on": "producer", "rate": "200/s", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "load: B044, B050, B056, B146"},
    {FaultKind::operator_restart, "operator.restart", Subject::process, Harm::breaks, "",
     "SIGTERM: it stops in an orderly way", "the stopped process starts again",
     R"({"do": "operator.restart", "on": "role:master", "when": {"at": "1 s"}, "for": "2 s"})",
     "restartorder, roleswitch: B016, B047, B145, B155"},
    {FaultKind::operator_throttle, "operator.throttle", Subject::producer, Harm::none, "rate",
     "a producer is stopped and started with a lower rate", "the producer has its old rate",
     R"({"do": "operator.throttle", "on": "producer", "rate": "5/s", )"
     R"("when": {"at": "1 s"}, "for": "2 s"})",
     "load: B056, B146"},
    {FaultKind::operator_wipe_write_permission, "operator.wipe-write-permission", Subject::broker,
     Harm::breaks, "",
     "a master's topics become read-only in its routes, so producers turn to other masters",
     "the topics are writable again",
     R"({"do": "operator.wipe-write-permission", "on": "role:master", )"
     R"("when": {"at": "1 s"}, "for": "40 s"})",
     "roleswitch, nsfault"},
    {FaultKind::operator_free_disk, "operator.free-disk", Subject::broker, Harm::none, "",
     "a broker is told to delete its expired files, whatever the hour", "",
     R"({"do": "operator.free-disk", "on": "role:master", "when": {"at": "1 s"}})",
     "retention, enospc: B023, B044, B047"},
    {FaultKind::fence_unregister, "fence.unregister", Subject::volume, Harm::breaks, "",
     "a shared disk loses the registration of a host that does not hold it", "",
     R"({"do": "fence.unregister", "on": "broker-a-prober@b", "when": {"at": "1 s"}})",
     "fencefault: B103, B104"},
    {FaultKind::fence_forget, "fence.forget", Subject::volume, Harm::breaks, "",
     "a shared disk loses its reservation and all registrations", "",
     R"({"do": "fence.forget", "on": "broker-a", "when": {"at": "1 s"}})",
     "fencefault: B110, B125"},
    {FaultKind::fence_deny, "fence.deny", Subject::volume, Harm::breaks, "",
     "a node agent has another secret than its prober, and refuses it",
     "agent and prober have the same secret again",
     R"({"do": "fence.deny", "on": "broker-a", "when": {"at": "1 s"}, "for": "8 s"})",
     "fencefault: B121, B124"},
    {FaultKind::cache_scan, "cache.scan", Subject::volume, Harm::breaks, "",
     "a program on a shadow's host reads the journal of the shared disk into the page cache", "",
     R"({"do": "cache.scan", "on": "broker-a-prober@b", "when": {"at": "1 s"}})",
     "stalecache: B109"},
    {FaultKind::cache_dirty, "cache.dirty", Subject::volume, Harm::breaks, "",
     "a program on a shadow's host leaves dirty pages of the shared disk in the page cache", "",
     R"({"do": "cache.dirty", "on": "broker-a-prober@b", "when": {"at": "1 s"}})",
     "stalecache: B109"},
    {FaultKind::disk_destroy, "disk.destroy", Subject::volume, Harm::breaks, "",
     "a shared disk is gone for good, for both of its hosts", "",
     R"({"do": "disk.destroy", "on": "broker-a", "when": {"at": "1 s"}})", "wipe"},
    {FaultKind::fs_defragment, "fs.defragment", Subject::volume, Harm::breaks, "",
     "the file of the leases, where probe_area is a file, gets other blocks", "",
     R"({"do": "fs.defragment", "on": "broker-a", "when": {"at": "1 s"}})", "fencefault"},
    {FaultKind::fence_new_identity, "fence.new-identity", Subject::volume, Harm::breaks, "",
     "a host that is down comes back with another host identifier; its old registration stays", "",
     R"({"do": "fence.new-identity", "on": "b", "when": {"at": "1 s"}})", "fencefault: B103"},
};

constexpr bool follows_the_enumeration() {
  std::size_t next = 0;
  for (const KindEntry& entry : kCatalogue) {
    if (entry.kind != static_cast<FaultKind>(next++)) return false;
  }
  return static_cast<FaultKind>(next) == FaultKind::count_;
}
static_assert(follows_the_enumeration());

}  // namespace

std::span<const KindEntry> catalogue() { return kCatalogue; }

const KindEntry& entry_of(FaultKind kind) {
  ENSURE(kind < FaultKind::count_);
  return kCatalogue[static_cast<std::size_t>(kind)];
}

bool takes(FaultKind kind, std::string_view member) {
  const std::string members = " " + std::string(entry_of(kind).members) + " ";
  return members.contains(" " + std::string(member) + " ");
}

std::string_view name_of(FaultKind kind) {
  return kind < FaultKind::count_ ? entry_of(kind).name : "unnamed";
}

bool of_disk(FaultKind kind) { return entry_of(kind).subject == Subject::disk; }
bool breaks(FaultKind kind) { return entry_of(kind).harm == Harm::breaks; }
bool has_path(FaultKind kind) { return takes(kind, "file") || takes(kind, "directory"); }
bool is_taken_back(FaultKind kind) { return !entry_of(kind).ends.empty(); }

}  // namespace drydock::faults
