// faults: what is special about those of a disk.
#include <algorithm>

#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

using faults::FaultKind;

// Returns null unless the host attaches a shared disk with this name.
const SharedDiskSpec* attached_disk(const Drill& drill, const std::string& host,
                                    const std::string& name) {
  const auto disk = std::ranges::find(drill.shared_disks, name, &SharedDiskSpec::name);
  if (disk == drill.shared_disks.end()) return nullptr;
  return std::ranges::count(disk->attached_to, host) > 0 ? &*disk : nullptr;
}

void check_trouble_on(const std::string& host, const JsonAt& json, const FaultSpec& fault,
                      const Drill& drill) {
  const faults::DiskTrouble& trouble = fault.trouble;
  refuse_diskless(json.at("on"), host, drill);
  const bool shared = shared_disk_of(drill, host) != nullptr;
  if (fault.kind == FaultKind::disk_fill && shared && drill.movable().empty()) {
    json.at("on").refuse(
        "disk.fill supports a shared disk only if a fenced broker uses it; choose a host with its "
        "own disk");
  }
  if (trouble.part == faults::DiskPart::reservations && !shared) {
    json.at("part").report("only a shared disk receives reservation commands, and host '" + host +
                               "' attaches none; choose another part",
                           {kSharedDisks});
  }
  const SharedDiskSpec* const named = attached_disk(drill, host, fault.parameters.disk);
  if (named == nullptr && !fault.parameters.disk.empty()) {
    json.at("disk").refuse(
        "host '" + host + "' attaches no shared disk with this name; choose one that it attaches",
        {kSharedDisks});
  }
  if (!trouble.range || !trouble.range->size_bytes) return;
  const std::int64_t bytes = named == nullptr ? disk_of(drill, host)->bytes : named->disk.bytes;
  if (trouble.range->from_bytes + *trouble.range->size_bytes > bytes) {
    json.at("range").report("ends after the end of the disk; reduce from or size",
                            {host_member(host, "disk/size"), kSharedDisks});
  }
}

}  // namespace

void refuse_diskless(const JsonAt& json, const std::string& host, const Drill& drill) {
  if (disk_of(drill, host) != nullptr) return;
  json.refuse("host '" + host + "' has no disk; add one, or choose another host",
              {host_member(host, "disk"), kSharedDisks, kBrokerMembers});
}

void check_disks_of_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  json.with("on", [&](const JsonAt&) {
    for (const std::string& host : hosts_at_start(drill, fault.on)) {
      check_trouble_on(host, json, fault, drill);
    }
  });
}

void refuse_hidden_lies(const std::vector<JsonAt>& items, const std::vector<FaultSpec>& set) {
  const bool dark = std::ranges::any_of(
      set, [](const FaultSpec& fault) { return fault.kind == FaultKind::host_power_loss; });
  for (std::size_t i = 0; i < set.size(); ++i) {
    if (dark || set[i].kind != FaultKind::disk_flush_lie) continue;
    items[i].at("do").report("has no effect without a power loss; add host.power-loss to this set");
  }
}

}  // namespace drydock::scenarios
