#include "scenarios/src/world_sim/sim_machine.hpp"

#include "scenarios/src/drill/device_path.hpp"
#include "scenarios/src/world_sim/cpu_of_host.hpp"
#include "scenarios/src/world_sim/host_disk.hpp"
#include "scenarios/src/world_sim/memory_of_host.hpp"

namespace drydock::scenarios {
namespace {

// Addresses 10.0.0.1 and up, in the order of the topology.
constexpr std::uint32_t kFirstAddress = 0x0a000001;

// Returns the options of a host's files, with this seed's phase of the kernel's writeback timer.
auto phased_files(const SimMachine& machine, const DiskSpec& disk) {
  auto files = files_of(machine.host_spec, disk);
  const std::int64_t period_ns = files.page_cache.interval.count_ns();
  if (machine.drill.timing.fresh_timers || period_ns <= 0) return files;
  RandomStream phase = machine.host->kernel().stream(machine.name() + "/phase/writeback");
  files.page_cache.first_interval = Duration::ns(phase.between(1, period_ns));
  return files;
}

}  // namespace

SimMachine::SimMachine(sim::Kernel& kernel, const Drill& its_drill, std::size_t index)
    : drill(its_drill), host_spec(drill.hosts.at(index)) {
  const auto position = static_cast<std::uint32_t>(index);
  sim::HostOptions options;
  options.name = host_spec.name;
  options.address = kFirstAddress + position;
  options.wall_offset_ns = kWallOffsetNs;
  options.memory = memory_of(host_spec);
  options.open_files_max = host_spec.open_files_max;
  if (host_spec.cpu) set_cores(*host_spec.cpu, options);
  host = std::make_unique<sim::Host>(kernel, HostId(position + 1), options);
  if (host_spec.cpu) prices = cpu_prices(*host_spec.cpu);
}

void SimMachine::add_own_disk() {
  const DiskSpec& own = *host_spec.disk;
  sim::DiskOptions options;
  options.name = host_spec.name + "/disk";
  options.capacity_bytes = own.bytes;
  put_profile(own, options);
  disk = std::make_unique<sim::SimDisk>(host->kernel(), DiskId(number()), std::move(options));
  files = std::make_unique<sim::HostFiles>(host->kernel(), *host, *disk, phased_files(*this, own));
}

void SimMachine::attach(const SharedDiskSpec& shared_spec, sim::SimDisk& shared_disk) {
  shared = &shared_disk;
  if (files == nullptr) {
    files = std::make_unique<sim::HostFiles>(host->kernel(), *host,
                                             phased_files(*this, shared_spec.disk));
  }
  files->attach_disk(shared_disk, device_of(shared_spec.name));
  control = std::make_unique<sim::SimHostControl>(*files, drill.timing.full_check_bytes_per_second);
}

bool SimMachine::has_file(const std::string& path) const {
  return has_files() && files->mount().has_file(path);
}

bool SimMachine::files_damaged() const { return disk != nullptr && files->mount().damaged(); }

std::string SimMachine::file_system() const { return file_system_of(drill, host_spec.name); }

sim::Mount* SimMachine::mount_of(const std::string& volume) const {
  if (volume.empty()) return has_files() ? &files->mount() : nullptr;
  const std::shared_ptr<sim::Attachment> attached = files->find(device_of(volume));
  return host->powered() && attached != nullptr ? attached->mount.get() : nullptr;
}

std::optional<SpaceInfo> SimMachine::space(const std::string& volume) const {
  const sim::Mount* const mount = mount_of(volume);
  return mount == nullptr ? std::nullopt : mount->space_now();
}

bool SimMachine::expose_disk(const std::string& volume) {
  sim::Mount* const mount = mount_of(volume);
  if (mount == nullptr || mount->journal().aborted()) return false;
  mount->cache().drop_all_clean();
  return true;
}

void SimMachine::describe_to(StoreConfiguration& store) const {
  store.cpu = prices;
  const std::int64_t memory = host_spec.memory ? host_spec.memory->limit() : 0;
  if (memory > 0) store.total_memory_bytes = memory;
}

}  // namespace drydock::scenarios
