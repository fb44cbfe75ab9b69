#include "tests/linux_crashes/real.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include "faults/on_linux/child_process.hpp"
#include "faults/plan/early_steps.hpp"

namespace drydock::crash_states {
namespace {

using faults::checked_call;
using on_linux::OwnedDescriptor;

faults::FaultyDiskOptions image_of(const MountKind& mount) {
  return {.profile = cached_disk(),
          .bytes = 512 << 20,
          .xfs = mount.simulated.kind == sim::FsKind::xfs,
          .mount_options = mount.options};
}

// The program's files are below `root`, and a neighbour has a file beside that directory.
class RealProcess {
 public:
  RealProcess(faults::FaultyDisk& disk, const std::string& root, const State& initial)
      : disk_(disk), root_(root) {
    std::filesystem::remove_all(root);
    std::filesystem::create_directories(root + "/d");
    for (const auto& [path, content] : initial) std::ofstream(root + path) << content;
    open_neighbour();
    checked_call(::syncfs(neighbour_.get()), "syncfs");
    // The first call can leave its last commit in the disk's cache.
    checked_call(::syncfs(neighbour_.get()), "syncfs");
  }

  void make(const Call& call) {
    if (call.verb != Verb::panic) {
      checked_call(system_call(call), "a call of the program");
      return;
    }
    disk_.crash(false);
    disk_.disconnect();
    mount_again();
    open_neighbour();
  }

  void mount_again() {
    files_.clear();
    neighbour_ = {};
    disk_.unmount();
    disk_.check();
    checked_call(disk_.mount() ? 0 : -1, "mounting the image after a crash");
  }

  void take(faults::EarlyStep step, RandomStream& random) {
    if (step != faults::EarlyStep::writeback) {
      checked_call(static_cast<int>(::write(neighbour_.get(), "n", 1)), "write");
      checked_call(::fsync(neighbour_.get()), "fsync");
      return;
    }
    for (const auto& [path, file] : files_) {
      const std::int64_t offset = random.between(0, 2) * sim::kPageBytes;
      const std::int64_t length = random.between(0, 2) * sim::kPageBytes;  // 0 means all the rest.
      const unsigned wait = random.chance(1, 2) ? SYNC_FILE_RANGE_WAIT_AFTER : 0;
      checked_call(::sync_file_range(file.get(), offset, length, SYNC_FILE_RANGE_WRITE | wait),
                   "sync_file_range");
    }
  }

 private:
  OwnedDescriptor open(const std::string& path, int flags) const {
    return OwnedDescriptor(checked_call(::open((root_ + path).c_str(), flags, 0600), "open"));
  }

  void open_neighbour() { neighbour_ = open(".neighbour", O_RDWR | O_CREAT | O_TRUNC | O_APPEND); }

  int file(const std::string& path) {
    if (!files_.contains(path)) files_[path] = open(path, O_RDWR | O_CREAT);
    return files_[path].get();
  }

  int write(int descriptor, const Call& call) {
    const auto length = static_cast<std::size_t>(call.length);
    std::memset(buffer_.data(), call.byte, length);
    return ::pwrite(descriptor, buffer_.data(), length, call.offset) == call.length ? 0 : -1;
  }

  int on_mapping(const Call& call) const {
    const OwnedDescriptor own = open(call.path, O_RDWR);
    const auto size = static_cast<std::size_t>(call.offset + call.length);
    void* const mapping = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, own.get(), 0);
    if (mapping == MAP_FAILED) return -1;
    char* const start = static_cast<char*>(mapping) + call.offset;
    const auto length = static_cast<std::size_t>(call.length);
    const auto inside = static_cast<std::size_t>(call.offset % sim::kPageBytes);
    int result = 0;
    if (call.verb == Verb::store) {
      std::memset(start, call.byte, length);
    } else {
      result = ::msync(start - inside, length + inside, MS_SYNC);
    }
    ::munmap(mapping, size);
    return result;
  }

  int system_call(const Call& call) {
    constexpr unsigned kAndWait =
        SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
    switch (call.verb) {
      case Verb::write: return write(file(call.path), call);
      case Verb::write_direct: return write(open(call.path, O_RDWR | O_DIRECT).get(), call);
      case Verb::store:
      case Verb::sync_map: return on_mapping(call);
      case Verb::sync_range:
        return ::sync_file_range(file(call.path), call.offset, call.length, kAndWait);
      case Verb::sync_data: return ::fdatasync(file(call.path));
      case Verb::sync_all: return ::fsync(file(call.path));
      case Verb::truncate: return ::ftruncate(file(call.path), call.offset);
      case Verb::allocate: return ::fallocate(file(call.path), 0, call.offset, call.length);
      case Verb::sync_directory: return ::fsync(open(call.path, O_RDONLY).get());
      default: break;
    }
    files_.erase(call.path);
    files_.erase(call.to);
    if (call.verb == Verb::close) return 0;
    if (call.verb == Verb::remove) return ::unlink((root_ + call.path).c_str());
    return ::rename((root_ + call.path).c_str(), (root_ + call.to).c_str());
  }

  alignas(sim::kPageBytes) std::array<char, 4 * sim::kPageBytes> buffer_ = {};
  faults::FaultyDisk& disk_;
  std::string root_;
  OwnedDescriptor neighbour_;
  std::map<std::string, OwnedDescriptor> files_;
};

State files_below(const std::string& root) {
  State state;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    if (!entry.is_regular_file()) continue;
    std::ostringstream content;
    content << std::ifstream(entry.path()).rdbuf();
    state[entry.path().string().substr(root.size())] = content.str();
  }
  return state;
}

}  // namespace

std::optional<std::string> RealDisks::why_unavailable() {
  for (const MountKind& mount : real_mounts()) {
    if (auto why = faults::why_no_faulty_disk(image_of(mount))) return why;
  }
  return std::nullopt;
}

RealDisks::RealDisks(const std::string& folder)
    : folder_(folder), lifeline_(checked_call(::open(folder.c_str(), O_RDONLY), "open")) {
  for (const MountKind& mount : real_mounts()) {
    disks_[mount.name] =
        std::make_unique<faults::FaultyDisk>(image_of(mount), folder, 1, lifeline_.get());
  }
  mounts_ = std::make_unique<faults::PrivateMounts>(folder + "/devices");
  for (const auto& [name, disk] : disks_) {
    std::filesystem::create_directory(folder + "/" + name);
    disk->attach(*mounts_, folder + "/" + name, folder);
  }
}

RealCrash RealDisks::crash(const MountKind& mount, const Program& program, std::size_t calls,
                           RandomStream& random) {
  faults::FaultyDisk& disk = *disks_.at(mount.name);
  const std::string root = folder_ + "/" + mount.name + "/program";
  const Call& last = program.calls[calls - 1];
  // A write to a mapping would get SIGBUS from a dead disk.
  const bool during_last = last.verb != Verb::store && random.chance(1, 2);
  // This delay only varies the moment of the cut. Every moment is a valid one.
  const std::chrono::microseconds delay(random.between(0, 16'000 >> random.below(6)));
  RealCrash crash{.cut = {.started = calls}};
  RealProcess process(disk, root, program.initial);
  for (std::size_t i = 0; i < calls - (during_last ? 1 : 0); ++i) process.make(program.calls[i]);
  {
    std::atomic<bool> returned = !during_last;
    std::atomic<bool> cutting = false;
    const std::jthread cutter([&] {
      std::this_thread::sleep_for(delay);
      cutting = true;
      crash.cut.returned = returned;
      disk.crash(true);
      disk.disconnect();
    });
    try {
      if (during_last) process.make(last);
      returned = true;
      for (const faults::EarlyStep step : faults::draw_early_steps(random))
        process.take(step, random);
    } catch (const std::runtime_error&) {
      if (!cutting) throw;
    }
  }
  process.mount_again();
  crash.state = files_below(root);
  return crash;
}

}  // namespace drydock::crash_states
