#include "scenarios/src/world_sim/sim_hardware.hpp"

#include <algorithm>
#include <limits>

#include "faults/on_sim/early_steps.hpp"
#include "scenarios/src/workload/disk_tenant.hpp"
#include "scenarios/src/world_sim/no_files.hpp"

namespace drydock::scenarios {

SimHardware::SimHardware(sim::Kernel& kernel, const Drill& drill)
    : network_(kernel), storage_(kernel, network_, drill) {
  for (std::size_t i = 0; i < drill.hosts.size(); ++i) {
    SimMachine& added = *machines_.emplace_back(std::make_unique<SimMachine>(kernel, drill, i));
    network_.add_host(*added.host);
    if (added.spec().disk) added.add_own_disk();
    for (const SharedDiskSpec& shared : drill.shared_disks) {
      if (std::ranges::count(shared.attached_to, added.name()) == 0) continue;
      added.attach(shared, storage_.disk(shared.name));
    }
  }
  for (const LinkSpec& spec : drill.links) set_link(spec);
}

SimMachine& SimHardware::machine(const std::string& name) const {
  const auto found =
      std::ranges::find_if(machines_, [&name](const auto& each) { return each->name() == name; });
  ENSURE(found != machines_.end());
  return **found;
}

void SimHardware::reseed(std::uint64_t branch) {
  network_.reseed(branch);
  storage_.reseed(branch);
  for (const auto& machine : machines_) {
    if (machine->disk != nullptr) machine->disk->reseed(branch);
  }
}

void SimHardware::destroy(const std::string& host) {
  machine(host).lost = true;
  on_destroyed_(machine(host));
}

sim::SimDisk* SimHardware::disk(const std::string& host) {
  if (host.empty() || destroyed(host)) return nullptr;
  SimMachine& on = machine(host);
  return on.shared != nullptr ? on.shared : on.disk.get();
}

std::vector<sim::CommandSet::Range> SimHardware::bytes_of(const std::string& host,
                                                          const sim::SimDisk& disk,
                                                          const faults::DiskRange& range) {
  constexpr std::int64_t kEnd = std::numeric_limits<std::int64_t>::max();
  const std::int64_t end = range.size_bytes ? range.from_bytes + *range.size_bytes : kEnd;
  if (range.file.empty()) return {{range.from_bytes, end}};
  std::vector<sim::CommandSet::Range> bytes;
  const SimMachine& on = machine(host);
  if (on.files == nullptr) return bytes;
  // A shared disk is mounted at the first name of the path, if at all.
  const std::string point = on.disk == nullptr ? range.file.substr(0, range.file.find('/', 1)) : "";
  const auto shared = point.empty() ? nullptr : on.files->mounted_at(point);
  if (on.disk == nullptr &&
      (shared == nullptr || &shared->path.disk() != &disk || point == range.file))
    return bytes;
  sim::Mount& mount = shared ? *shared->mount : on.files->mount();
  const std::int64_t page = sim::kPageBytes;
  const sim::PageRange pages{range.from_bytes / page, end == kEnd ? kEnd : (end + page - 1) / page};
  for (const sim::BlockRun& run : mount.blocks_of(range.file.substr(point.size()), pages)) {
    bytes.push_back({run.block * page, (run.block + run.count) * page});
  }
  return bytes;
}

bool SimHardware::fill(const std::string& host, std::size_t fault, std::int32_t used_percent) {
  SimMachine& on = machine(host);
  if (on.disk == nullptr) return false;
  const std::optional<SpaceInfo> space = on.files->mount().space_now();
  if (space && bytes_to_take(*space, used_percent) == 0) return false;
  const std::string file = tenant_file(fault);
  spawn(on, "tenant").start([file, used_percent](Context& context) {
    return take_room(context, file, used_percent);
  });
  return true;
}

void SimHardware::empty(const std::string& host, std::size_t fault) {
  const std::string file = tenant_file(fault);
  spawn(machine(host), "tenant").start([file](Context& context) {
    return give_room_back(context, file);
  });
}

bool SimHardware::lock_directory(const std::string& host, std::size_t fault,
                                 const std::string& path) {
  SimMachine& on = machine(host);
  return on.has_files() && on.files->mount().lock_directory(path, fault);
}

// Where the host lost its power meanwhile, that program and its lock went with it.
void SimHardware::unlock_directory(const std::string& host, std::size_t fault) {
  SimMachine& on = machine(host);
  if (on.has_files()) on.files->mount().unlock_directory(fault);
}

void SimHardware::write_early(const std::string& host, std::span<const faults::EarlyStep> steps) {
  SimMachine& on = machine(host);
  if (on.files == nullptr) return;
  RandomStream random = on.host->kernel().stream("early/" + host + "/" + std::to_string(on.boots));
  if (on.has_files()) take_early_steps(on.files->mount(), steps, random);
  for (const auto& [device, attached] : on.files->attachments()) {
    if (attached->mount != nullptr) take_early_steps(*attached->mount, steps, random);
  }
}

bool SimHardware::abort_journal(const std::string& host) {
  SimMachine& on = machine(host);
  if (!on.has_files()) return false;
  sim::Mount& mount = on.files->mount();
  const bool mounted = mount.space_now().has_value();
  if (!mounted || mount.journal().aborted()) return false;
  mount.journal().abort(Error::from_errno(ErrorCode::io_error, 5));
  return true;
}

void SimHardware::wipe(const std::string& host) {
  SimMachine& on = machine(host);
  ENSURE(!on.host->powered());
  if (on.disk == nullptr) return;
  // In its place: the mount that died with the host still refers to it.
  auto& image = static_cast<sim::VolumeImage&>(*on.disk->format());
  image = sim::VolumeImage(on.disk->store().capacity_bytes(), on.files->mount().options());
  // Blocks of the old journal stay on the media with the numbers of their mounts. The new file
  // system counts on from there, so it takes none of them for its own.
  sim::MediaLog log(on.disk->store());
  for (std::uint64_t i = 0; i < on.boots; ++i) image.begin_mount(log);
}

sim::SimProcess& SimHardware::spawn(SimMachine& on, const std::string& name) {
  sim::SimProcess& process = on.host->spawn(name);
  std::unique_ptr<FileSystem> files;
  if (on.files != nullptr) {
    files = on.files->attach(process);
  } else {
    files = std::make_unique<NoFiles>();
  }
  process.attach(network_.attach(*on.host, process), std::move(files));
  return process;
}

}  // namespace drydock::scenarios
