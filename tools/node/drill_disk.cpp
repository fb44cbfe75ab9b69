#include "tools/node/drill_disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <tuple>

#include "engine/linux/nvme/commands.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/world_hosts/protocol.hpp"
#include "scenarios/src/world_hosts/system.hpp"
#include "tools/node/node_conf.hpp"
#include "tools/validate/linux_path.hpp"

namespace drydock::hosts {
namespace {

using on_linux::NvmeNamespace;
using on_linux::OwnedDescriptor;

constexpr std::int64_t kOneMib = 1 << 20;
// The first MiB has the partition table, the second the leases, and the third begins with the
// superblock. The last MiB has the copy of the partition table.
constexpr std::int64_t kHeadBytes = 3 * kOneMib;

OwnedDescriptor open_node(const std::string& path, int flags) {
  return OwnedDescriptor(
      faults::checked_call(::open(path.c_str(), flags | O_CLOEXEC), path.c_str()));
}

std::int64_t size_of(const OwnedDescriptor& device) { return ::lseek(device.get(), 0, SEEK_END); }

void write_zeros(const OwnedDescriptor& device, std::int64_t offset, std::int64_t bytes) {
  const std::string zeros(static_cast<std::size_t>(bytes), '\0');
  faults::checked_call(::pwrite(device.get(), zeros.data(), zeros.size(), offset) == bytes
                           ? ::fsync(device.get())
                           : -1,
                       "writing to the disk");
}

template <class T>
Result<T> succeeded(Result<T> result) {
  if (result) return result;
  throw std::runtime_error(
      fmt::format("a reservation command failed: {}", name_of(result.error().code())));
}

void clear_reservations(const on_linux::NvmeDevice& device) {
  const Result<NvmeNamespace> nvme = succeeded(NvmeNamespace::open(device));
  const HostIdentifier host = *succeeded(nvme->ensure_host_identifier());
  const Result<ReservationReport> report = succeeded(nvme->report());
  const auto own = std::ranges::find(report->registrants, host, &Registrant::host_identifier);
  const ReservationKey key = own == report->registrants.end() ? ReservationKey{1} : own->key;
  Result<void> done =
      nvme->send(NvmeNamespace::Register::add, {}, key, PersistThroughPowerLoss::keep);
  if (done) done = nvme->send(NvmeNamespace::Release::clear, key, ReservationType::write_exclusive);
  std::ignore = succeeded(done);
}

}  // namespace

on_linux::NvmeDevice device_of(const std::string& id, std::uint32_t partition) {
  auto parsed = on_linux::parse_device_id(id);
  if (!parsed) throw std::runtime_error(parsed.error());
  parsed->partition = partition;
  auto device = on_linux::find_device(*parsed);
  if (!device) throw std::runtime_error(device.error().message);
  return std::move(*device);
}

std::vector<Endpoint> portals_of(const on_linux::NvmeDevice& device) {
  std::vector<Endpoint> portals;
  for (const on_linux::NvmeController& controller : device.controllers) {
    // The line is "traddr=ADDRESS,trsvcid=PORT", and may have more members.
    std::string text = first_line_of("/sys/class/nvme/" + controller.name + "/address");
    const std::size_t port = text.find(",trsvcid=");
    if (controller.transport != "tcp" || port == std::string::npos) return {};
    text.replace(port, std::strlen(",trsvcid="), ":").erase(0, std::strlen("traddr="));
    const std::optional<Endpoint> portal = parse_endpoint(text.substr(0, text.find(',')));
    if (!portal) return {};
    portals.push_back(*portal);
  }
  return portals;
}

DrillDisk::DrillDisk(std::string id, std::string label, Duration patience)
    : id_(std::move(id)),
      label_(std::move(label)),
      lock_(open_node(device_of(id_).path, O_RDONLY)) {
  constexpr int kPauseMs = 100;
  for (std::int64_t left = patience.count_ms(); ::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0;
       left -= kPauseMs) {
    if (left > 0 && ::poll(nullptr, 0, kPauseMs) == 0) continue;
    throw std::runtime_error(device_of(id_).path +
                             " is in use by a drill; give each node its own path, or wait");
  }
}

void DrillDisk::check(std::int64_t store_bytes) const {
  const on_linux::NvmeDevice device = validate::scratch_device("the disk", id_);
  if (size_of(lock_) >= store_bytes + kHeadBytes) return;
  throw std::runtime_error(
      fmt::format("{} has {} MiB, but the drill needs {} MiB; lower the disk's size in the drill",
                  device.path, size_of(lock_) / kOneMib, (store_bytes + kHeadBytes) / kOneMib));
}

void DrillDisk::prepare(std::int64_t store_bytes) const {
  check(store_bytes);
  run_tool({"sfdisk", "--quiet", "--no-reread", "--no-tell-kernel", device_of(id_).path},
           fmt::format("label: gpt\nlabel-id: {}\n2: name=drydock-lease, start=1MiB, size=1MiB\n"
                       "1: name=drydock-store, start=2MiB, size={}MiB\n",
                       label_, store_bytes / kOneMib));
  write_zeros(open_node(device_of(id_).path, O_WRONLY), kOneMib, kHeadBytes - kOneMib);
  rescan();
  // The journal comes first, so that the fault cache.scan can find it.
  run_tool({"mkfs.ext4", "-q", "-b", "4096", "-i", "65536", "-E",
            fmt::format("root_owner={0}:{0},packed_meta_blocks=1", kDrillUserId),
            device_of(id_, cli::kStorePartition).path});
}

bool DrillDisk::has_label() const {
  const std::string path = device_of(id_).path;
  ::ioctl(open_node(path, O_RDONLY).get(), BLKFLSBUF, 0);
  try {
    return on_linux::hex_digits(run_tool({"sfdisk", "--disk-id", path}), 32) ==
           on_linux::hex_digits(label_, 32);
  } catch (const std::runtime_error&) {
    std::string start(4096, '\0');
    const ssize_t count = ::read(open_node(path, O_RDONLY).get(), start.data(), start.size());
    faults::checked_call(static_cast<int>(count), "reading the disk");
    return false;  // It can be read, so it has no partition table.
  }
}

void DrillDisk::require_prepared() const {
  if (!has_label()) throw std::runtime_error("the disk is not the one that the drill has prepared");
}

void DrillDisk::erase() const {
  if (!has_label()) return;
  const on_linux::NvmeDevice device = device_of(id_);
  {
    const OwnedDescriptor unused = open_node(device.path, O_WRONLY | O_EXCL);
    clear_reservations(device);
    write_zeros(unused, size_of(unused) - kOneMib, kOneMib);
    write_zeros(unused, 0, kHeadBytes);
  }
  rescan();
}

void DrillDisk::rescan() const {
  const OwnedDescriptor device = open_node(device_of(id_).path, O_RDONLY);
  ::ioctl(device.get(), BLKFLSBUF, 0);
  faults::checked_call(::ioctl(device.get(), BLKRRPART, 0), "reading the partition table");
}

}  // namespace drydock::hosts
