#include "faults/real_disk/loop_device.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>

#include "faults/on_linux/child_process.hpp"
#include "faults/real_disk/disk_image.hpp"

namespace drydock::faults {
namespace {

// Other programs take the free device with the lowest number.
constexpr int kFirstLoopNumber = 1000;
constexpr std::int64_t kLoopSectorBytes = 512;

int control_loop(unsigned long request, int number) {
  const on_linux::OwnedDescriptor control(::open("/dev/loop-control", O_RDWR | O_CLOEXEC));
  return ::ioctl(control.get(), request, number);
}

int add_loop_device() {
  for (int number = kFirstLoopNumber;; ++number) {
    const int result = control_loop(LOOP_CTL_ADD, number);
    if (result >= 0 || errno != EEXIST) return checked_call(result, "adding a loop device");
  }
}

// The kernel releases the device a moment after its last user has ended.
bool remove_loop_device(int number) {
  for (int attempt = 0; attempt < 1000; ++attempt) {
    if (control_loop(LOOP_CTL_REMOVE, number) >= 0 || errno != EBUSY) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

}  // namespace

LoopDevice::LoopDevice(int backing, const std::string& node, const std::string& registry)
    : number_(add_loop_device()), entry_(fmt::format("{}/{}.loop", registry, number_)) {
  std::ofstream(entry_).flush();
  unsigned major = 0;
  unsigned minor = 0;
  char colon = 0;
  std::ifstream(fmt::format("/sys/block/loop{}/dev", number_)) >> major >> colon >> minor;
  // A container's /dev does not get the nodes of new devices.
  checked_call(::mknod(node.c_str(), S_IFBLK | S_IRUSR | S_IWUSR, makedev(major, minor)), "mknod");
  device_ = on_linux::OwnedDescriptor(
      checked_call(::open(node.c_str(), O_RDWR | O_CLOEXEC), "opening a loop device"));
  loop_config config = {};
  config.fd = static_cast<std::uint32_t>(backing);
  config.block_size = kImageBlockBytes;
  // Without direct I/O, the driver would wait for each request before it sends the next.
  config.info.lo_flags = LO_FLAGS_AUTOCLEAR | LO_FLAGS_DIRECT_IO;
  checked_call(::ioctl(device_.get(), LOOP_CONFIGURE, &config), "configuring a loop device");
}

LoopDevice::~LoopDevice() {
  device_.close();
  if (remove_loop_device(number_)) ::unlink(entry_.c_str());
}

void LoopDevice::drop_cache() { ::ioctl(device_.get(), BLKFLSBUF, 0); }

void LoopDevice::set_read_ahead(std::int64_t bytes) {
  checked_call(::ioctl(device_.get(), BLKRASET, bytes / kLoopSectorBytes), "setting read-ahead");
}

// The fields are described in the kernel's Documentation/block/stat.rst.
sim::IoCounters LoopDevice::io() const {
  std::ifstream file(fmt::format("/sys/block/loop{}/stat", number_));
  sim::IoCounters io;
  std::int64_t unused = 0;
  file >> io.reads >> unused >> io.read_bytes >> io.read_ns >> io.writes >> unused >>
      io.written_bytes >> io.write_ns >> unused >> io.busy_ns >> io.queue_ns;
  if (!file) throw std::runtime_error("cannot read the counters of a loop device");
  for (std::int64_t* const sectors : {&io.read_bytes, &io.written_bytes})
    *sectors *= kLoopSectorBytes;
  for (std::int64_t* const ms : {&io.read_ns, &io.write_ns, &io.busy_ns, &io.queue_ns})
    *ms *= 1'000'000;
  return io;
}

void LoopDevice::limit_dirty_bytes(std::int64_t bytes) {
  const auto set = [this](const char* name, std::int64_t value) {
    std::ofstream file(fmt::format("/sys/block/loop{}/bdi/{}", number_, name));
    return static_cast<bool>(file << value << std::flush);
  };
  if (set("max_bytes", bytes) && set("strict_limit", 1)) return;
  throw std::runtime_error(fmt::format(
      "the kernel refuses a dirty limit of {} MiB; use one below this machine's own", bytes >> 20));
}

bool can_limit_dirty_bytes() {
  std::error_code missing;
  return std::ranges::any_of(std::filesystem::directory_iterator("/sys/class/bdi", missing),
                             [](const std::filesystem::path& device) {
                               return ::access((device / "max_bytes").c_str(), W_OK) == 0;
                             });
}

void remove_loop_devices(const std::string& registry) {
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(registry, missing)) {
    if (entry.path().extension() == ".loop") remove_loop_device(std::stoi(entry.path().stem()));
  }
}

}  // namespace drydock::faults
