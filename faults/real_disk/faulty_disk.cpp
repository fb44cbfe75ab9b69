#include "faults/real_disk/faulty_disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "faults/on_linux/child_process.hpp"
#include "faults/on_linux/system_tool.hpp"

namespace drydock::faults {
namespace {

constexpr SystemTool kMakeExt4{"mkfs.ext4", "e2fsprogs"};
constexpr SystemTool kMakeXfs{"mkfs.xfs", "xfsprogs"};
constexpr std::int64_t kSmallestXfsBytes = 300 << 20;  // See mkfs.xfs(8).
constexpr std::int64_t kSmallestXfsLogBytes = 64 << 20;

std::int64_t machine_dirty_limit() {
  std::ifstream counters("/proc/vmstat");
  std::string name;
  for (std::int64_t pages = 0; counters >> name >> pages;) {
    if (name == "nr_dirty_threshold") return pages * ::sysconf(_SC_PAGESIZE);
  }
  return 0;
}

const char* file_system_name(const FaultyDiskOptions& options) {
  return options.xfs ? "xfs" : "ext4";
}

}  // namespace

std::optional<std::string> why_no_faulty_disk(const FaultyDiskOptions& options) {
  for (const char* const type : {"fuse", file_system_name(options)}) {
    if (on_linux::OwnedDescriptor(::fsopen(type, FSOPEN_CLOEXEC))) continue;
    if (errno == ENODEV) return fmt::format("the kernel has no {0}; run modprobe {0}", type);
    return fmt::format("cannot mount a disk image ({}); run as root, with CAP_SYS_ADMIN",
                       std::strerror(errno));
  }
  for (const auto& [device, module] :
       {std::pair("/dev/fuse", "fuse"), std::pair("/dev/loop-control", "loop")}) {
    if (on_linux::OwnedDescriptor(::open(device, O_RDWR | O_CLOEXEC))) continue;
    return fmt::format("cannot open {} ({}); run modprobe {}, or use a privileged container",
                       device, std::strerror(errno), module);
  }
  if (options.xfs && options.bytes < kSmallestXfsBytes)
    return "mkfs.xfs needs at least 300 MiB; use a larger disk";
  if (options.xfs && options.journal_bytes > 0 && options.journal_bytes < kSmallestXfsLogBytes)
    return "mkfs.xfs needs a journal of at least 64 MiB; use a larger one";
  if (options.dirty_bytes > machine_dirty_limit())
    return "a host's dirty limit exceeds that of this machine; use a lower one";
  if (options.dirty_bytes > 0 && !can_limit_dirty_bytes()) {
    return "a dirty limit needs Linux 6.2 or later and a writable /sys; remove the host's "
           "\"dirty\", or use another machine";
  }
  return why_missing(options.xfs ? kMakeXfs : kMakeExt4);
}

on_linux::OwnedDescriptor create_image(const std::string& directory) {
  std::string path = directory + "/drydock-image-XXXXXX";
  on_linux::OwnedDescriptor image(::mkostemp(path.data(), O_CLOEXEC));
  if (!image) return image;
  ::unlink(path.c_str());
  ::fcntl(image.get(), F_SETFL, O_DIRECT);  // A file system without direct I/O works too.
  return image;
}

PrivateMounts::PrivateMounts(std::string nodes) : nodes_(std::move(nodes)) {
  checked_call(::unshare(CLONE_NEWNS), "creating a mount namespace");
  checked_call(::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr), "isolating the mounts");
  std::filesystem::create_directories(nodes_);
  checked_call(::mount("drydock", nodes_.c_str(), "tmpfs", 0, "mode=700"), "mounting a tmpfs");
}

PrivateMounts::~PrivateMounts() { ::umount2(nodes_.c_str(), MNT_DETACH); }

FaultyDisk::FaultyDisk(FaultyDiskOptions options, const std::string& images, std::uint64_t seed,
                       int lifeline)
    : options_(std::move(options)), image_(create_image(images)) {
  checked_call(image_.get(), "creating a disk image");
  format();
  server_ = std::make_unique<DiskServer>(image_.get(), options_.profile, options_.throttle, seed,
                                         lifeline);
}

FaultyDisk::~FaultyDisk() {
  server_.reset();
  if (loop_) ::umount2(point_.c_str(), MNT_DETACH);
}

// The image reads as zeros, so neither the journal nor the inode tables need to be erased. No
// blocks are reserved for root, because the servers run as root here.
void FaultyDisk::format() {
  for (const std::int64_t size : {std::int64_t{0}, options_.bytes})
    checked_call(::ftruncate(image_.get(), size), "setting the size of a disk image");
  std::vector<std::string> words = {"-q", "-f", "-K", "-s", "size=4096"};
  if (!options_.xfs) {
    words = {"-q", "-F", "-b4096", "-m0", "-Enodiscard,lazy_itable_init=1,lazy_journal_init=1"};
  }
  if (const std::int64_t mib = options_.journal_bytes >> 20; mib > 0)
    words.push_back(options_.xfs ? fmt::format("-lsize={}m", mib) : fmt::format("-Jsize={}", mib));
  words.push_back(fmt::format("/proc/self/fd/{}", image_.get()));
  run_tool(options_.xfs ? kMakeXfs : kMakeExt4, words, {image_.get()});
}

void FaultyDisk::attach(const PrivateMounts& mounts, std::string point,
                        const std::string& registry) {
  point_ = std::move(point);
  node_ = fmt::format("{}/disk-{}", mounts.nodes(), image_.get());
  loop_ = std::make_unique<LoopDevice>(server_->open().get(), node_, registry);
  loop_->set_read_ahead(options_.read_ahead_bytes);
  if (options_.dirty_bytes > 0) loop_->limit_dirty_bytes(options_.dirty_bytes);
  checked_call(mount() ? 0 : -1, "mounting a disk image");
}

// Without noatime, the drill's own reads of the CommitLog would write to the journal.
bool FaultyDisk::mount() {
  server_->order({DiskOrder::Step::serve});
  const std::string options = (options_.xfs ? "" : "noinit_itable,") + options_.mount_options;
  return ::mount(node_.c_str(), point_.c_str(), file_system_name(options_),
                 MS_NOATIME | MS_NODEV | MS_NOSUID, options.c_str()) == 0;
}

void FaultyDisk::unmount() {
  const auto limit = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (::umount(point_.c_str()) != 0) {
    if (errno != EBUSY || std::chrono::steady_clock::now() > limit)
      checked_call(-1, "unmounting a disk image");
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  loop_->drop_cache();
}

Undo FaultyDisk::begin(const Hit& hit, std::span<const ByteRange> ranges) {
  const FaultKind kind = hit.fault.kind;
  const DiskTrouble& trouble = hit.fault.trouble;
  const int error = trouble.status == DiskStatus::no_space ? ENOSPC : EIO;
  server_->order({DiskOrder::Step::begin_fault, hit.index, kind, trouble.part, error,
                  trouble.factor, trouble.times},
                 ranges);
  if (kind == FaultKind::disk_hang || kind == FaultKind::disk_slow) stalls_.insert(hit.index);
  return [this, id = hit.index] {
    server_->order({DiskOrder::Step::end_fault, id});
    stalls_.erase(id);
  };
}

Undo FaultyDisk::fail_journal(std::size_t id) {
  server_->order({DiskOrder::Step::begin_fault, id, FaultKind::disk_error, DiskPart::journal, EIO});
  return [this, id] { server_->order({DiskOrder::Step::end_fault, id}); };
}

void FaultyDisk::check() const {
  if (!server_->ended()) return;
  throw std::runtime_error("a disk image has failed; check the free space, or use --disk-dir");
}

void FaultyDisk::crash(bool power_lost) {
  using enum DiskOrder::Step;
  server_->order({power_lost && !options_.remote ? lose_power : lose_host});
}

void FaultyDisk::disconnect() { server_->order({DiskOrder::Step::fail}); }

}  // namespace drydock::faults
