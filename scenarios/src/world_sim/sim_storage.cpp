#include "scenarios/src/world_sim/sim_storage.hpp"

#include <algorithm>

#include "engine/types/present.hpp"
#include "scenarios/src/drill/device_path.hpp"
#include "scenarios/src/workload/disk_tenant.hpp"
#include "scenarios/src/world_sim/host_disk.hpp"
#include "sim/disk/disk_path.hpp"
#include "sim/disk/sim_block_device.hpp"
#include "sim/fs/volume_image.hpp"

namespace drydock::scenarios {
namespace {

// Disks of hosts have the numbers of their hosts.
constexpr std::size_t kFirstSharedDisk = 1'001;
constexpr std::size_t kFirstSideDisk = 2'001;
constexpr std::int64_t kMedian = 500'000;

sim::ReservationHost identity_of(HostHandle& host) {
  return sim::ReservationHost{sim::host_identifier_of(*machine_of(host).host)};
}

class SimExport final : public Export {
 public:
  SimExport(sim::SimDisk& disk, sim::SimNetwork& network) : disk_(disk), network_(network) {
    disk_.begin({.commands = {.purpose = sim::DiskCommand::Purpose::journal},
                 .effect = sim::Slowness{.per_mille = 1}});
  }

  void connect(HostHandle& client, std::function<bool()> served) override {
    sim::DiskFault wait{.commands = {.host = client.number()}, .effect = sim::Hang()};
    wait.commands.only_while = [served = std::move(served)] { return !served(); };
    disk_.begin(std::move(wait));
  }
  void retry() override { disk_.retry_hung(); }
  void grant(HostHandle& client) override { disk_.attach(identity_of(client)); }
  void revoke(HostHandle& client) override { disk_.revoke(identity_of(client)); }
  bool linked(const HostHandle& client, const HostHandle& server) override {
    constexpr std::uint16_t kNfsPort = 2'049;
    return !network_.is_cut(HostId(client.number()), HostId(server.number()), kNfsPort);
  }

 private:
  sim::SimDisk& disk_;
  sim::SimNetwork& network_;
};

}  // namespace

class SimVolume final : public Volume, public Attacher, private sim::DiskWitness {
 public:
  SimVolume(sim::Kernel& kernel, std::size_t id, sim::DiskOptions options,
            const sim::FileSystemOptions& files)
      : disk(kernel, DiskId(static_cast<std::uint32_t>(id)), std::move(options)), files_(files) {}

  bool destroyed() const override { return !disk.powered(); }
  void destroy() override { disk.lose_power(); }
  VolumeCosts costs() const override {
    const sim::DiskProfile& profile = disk.options().profile;
    return {.read = profile.read.at(kMedian),
            .write = profile.write.at(kMedian),
            .flush = profile.flush.at(kMedian),
            .journal_replay = files_.replay_time,
            .read_bytes_per_s = profile.read_bytes_per_s,
            .write_bytes_per_s = profile.write_bytes_per_s,
            .journal_bytes = journal_end()};
  }
  std::unique_ptr<BlockDevice> open(HostHandle& host) override {
    return std::make_unique<sim::SimBlockDevice>(disk, *machine_of(host).host);
  }
  void watch(VolumeWatcher& watcher) override {
    watcher_ = &watcher;
    disk.set_witness(*this);
  }
  Duration oldest_hung_write(HostHandle& host) override {
    return disk.oldest_hung_write_of(HostId(host.number()));
  }

  bool held_by(HostHandle& host) const override {
    const std::optional<sim::ReservationHost> holder = disk.reservations()->holder();
    return holder && holder->is(identity_of(host));
  }
  bool writable_by(HostHandle& host) const override {
    return disk.reservations()->check(identity_of(host), sim::NvmeCommand::write) ==
           sim::NvmeStatus::success;
  }
  bool reports_acquiring_key() const override {
    return disk.options().reservations->holder_key == sim::HolderKey::acquired_with;
  }
  bool forget_registrants(HostHandle* host) override {
    const ReservationReport report = disk.reservations()->report();
    bool any = false;
    for (const Registrant& registrant : report.registrants) {
      if (host != nullptr &&
          registrant.host_identifier != sim::host_identifier_of(*machine_of(*host).host))
        continue;
      disk.forget_registrant(registrant);
      any = true;
    }
    return any;
  }
  void change_identity(HostHandle& host) override {
    disk.estrange(sim::host_identifier_of(*machine_of(host).host));
  }

  void attach(HostHandle& host) override { disk.attach(identity_of(host)); }
  void detach(HostHandle& host) override { disk.detach(identity_of(host)); }

  std::int64_t keep_tail(std::int64_t bytes) override {
    const std::int64_t begin = disk.options().capacity_bytes - bytes;
    disk.set_format(std::make_unique<sim::VolumeImage>(begin, files_));
    return begin;
  }
  std::int64_t offset_of(HostHandle& host, const std::string& file, std::int64_t bytes) override {
    sim::Mount& mount = *machine_of(host).files->find(device_of(disk.options().name))->mount;
    const auto runs = mount.blocks_of(file, {0, bytes / sim::kPageBytes});
    ENSURE(runs.size() == 1);
    return runs.front().block * sim::kPageBytes;
  }
  bool has_room(HostHandle& host, std::int32_t used_percent) const override {
    const auto& mount = machine_of(host).files->find(device_of(disk.options().name))->mount;
    const std::optional<SpaceInfo> space = mount == nullptr ? std::nullopt : mount->space_now();
    return space && bytes_to_take(*space, used_percent) > 0;
  }
  std::int64_t journal_end() const override { return image().log_end() * sim::kPageBytes; }
  std::int64_t data_begin() const override { return image().data_begin() * sim::kPageBytes; }

  sim::SimDisk disk;

 private:
  const sim::VolumeImage& image() const {
    return static_cast<const sim::VolumeImage&>(*disk.format());
  }
  void reservations_changed() override { watcher_->reservations_changed(); }
  void written(const sim::SimDisk& /*disk*/, const sim::DiskCommand& write) override {
    watcher_->written(*this, write.host(), write.offset());
  }

  sim::FileSystemOptions files_;
  VolumeWatcher* watcher_ = nullptr;
};

SimStorage::SimStorage(sim::Kernel& kernel, sim::SimNetwork& network, const Drill& drill)
    : kernel_(kernel), network_(network) {
  for (const SharedDiskSpec& spec : drill.shared_disks) {
    sim::DiskOptions options;
    options.name = spec.name;
    options.capacity_bytes = spec.disk.bytes;
    options.reservations = sim::reservations_named(spec.target);
    for (const std::string& name : spec.variations)
      options.reservations = sim::with_variation(present(options.reservations), name);
    options.owned_from_first_write = !drill.movable().empty();
    put_profile(spec.disk, options);
    const auto owner = std::ranges::find(drill.hosts, spec.mounted_by, &HostSpec::name);
    const sim::FileSystemOptions files = files_of(*owner, spec.disk);
    volumes_.push_back(std::make_unique<SimVolume>(kernel_, kFirstSharedDisk + volumes_.size(),
                                                   std::move(options), files));
    sim::HostFiles::make_file_system(volumes_.back()->disk, files);
  }
}

SimStorage::~SimStorage() = default;

Volume& SimStorage::volume(const std::string& name) {
  const auto found = std::ranges::find_if(
      volumes_, [&name](const auto& each) { return each->disk.options().name == name; });
  ENSURE(found != volumes_.end());
  return **found;
}

Attacher* SimStorage::attacher(const std::string& name) {
  return &static_cast<SimVolume&>(volume(name));
}

std::unique_ptr<Export> SimStorage::make_export(const std::string& name) {
  return std::make_unique<SimExport>(disk(name), network_);
}

sim::SimDisk& SimStorage::disk(const std::string& name) {
  return static_cast<SimVolume&>(volume(name)).disk;
}

Volume& SimStorage::add_side_disk(const std::string& like, std::size_t number, std::int64_t bytes) {
  sim::DiskOptions options = disk(like).options();
  options.name += "/probe";
  options.capacity_bytes = bytes;
  options.reservations.reset();
  return *volumes_.emplace_back(std::make_unique<SimVolume>(
      kernel_, kFirstSideDisk + number, std::move(options), sim::FileSystemOptions()));
}

Processes& SimStorage::processes(HostHandle& host, Launch launch, Duration start_time) {
  SimMachine& on = machine_of(host);
  const auto start = [launch = std::move(launch)](sim::Host&, const ProcessSpec& spec) {
    return launch(spec);
  };
  on.processes = std::make_unique<sim::SimProcesses>(*on.host, start, start_time);
  return *on.processes;
}

void SimStorage::reseed(std::uint64_t branch) {
  for (const auto& volume : volumes_) volume->disk.reseed(branch);
}

reports::OwnershipReport SimStorage::ownership() const {
  reports::OwnershipReport report;
  for (const auto& volume : volumes_) {
    report.stale_reads += volume->disk.ownership().stale_reads();
    report.foreign_writes += volume->disk.ownership().foreign_writes();
  }
  return report;
}

}  // namespace drydock::scenarios
