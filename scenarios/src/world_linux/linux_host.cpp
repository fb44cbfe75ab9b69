#include "scenarios/src/world_linux/linux_host.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <thread>

#include "engine/linux/file_system.hpp"
#include "scenarios/src/workload/disk_tenant.hpp"

namespace drydock::scenarios {
namespace {

// Dropping a host's packets takes many milliseconds. It waits for this time, so that hosts which
// fail together are all frozen first.
constexpr Duration kFrozenTime = Duration::ms(10);

// Returns the result of `call`, or an empty value if a hung disk blocks it.
template <class Call>
auto unless_blocked(Call call) {
  using Value = decltype(call());
  std::packaged_task<Value()> task(std::move(call));
  std::future<Value> result = task.get_future();
  std::thread(std::move(task)).detach();
  const bool done = result.wait_for(std::chrono::seconds(2)) == std::future_status::ready;
  return done ? result.get() : Value();
}

}  // namespace

LinuxHost::LinuxHost(const HostSpec& spec, std::uint32_t number, std::uint32_t address,
                     std::string root, std::unique_ptr<faults::FaultyDisk> disk,
                     std::unique_ptr<faults::MemoryGroup> memory)
    : spec_(spec),
      number_(number),
      address_(address),
      root_(std::move(root)),
      memory_(std::move(memory)),
      disk_(std::move(disk)) {
  std::filesystem::create_directories(root_);
}

bool LinuxHost::has_file(const std::string& path) const {
  return powered() && unless_blocked([file = on_linux::path_in_root(root_, path)] {
           std::error_code unknown;
           return std::filesystem::is_regular_file(file, unknown);
         });
}

std::optional<std::int64_t> LinuxHost::files_stopped_ns() const {
  const bool stopped =
      disk_ && powered() && unless_blocked([root = root_] {
        return ::chown(root.c_str(), ::geteuid(), ::getegid()) != 0 && errno == EROFS;
      });
  return stopped ? std::optional(first_error_ns_.value_or(frozen_ns_)) : std::nullopt;
}

faults::Undo LinuxHost::apply(const faults::Hit& hit, const Surroundings& around) {
  using enum faults::FaultKind;
  const faults::FaultKind kind = hit.fault.kind;
  if (destroyed_) return nullptr;
  if (kind == disk_error && !first_error_ns_) first_error_ns_ = around.world.timeline().now_ns();
  switch (kind) {
    case host_destroy:
      crash(kind, around);
      destroyed_ = true;
      around.listener.host_destroyed(*this);
      return faults::permanent(true);
    case host_power_loss:
    case host_panic: return powered() ? crash(kind, around) : nullptr;
    case disk_wipe: wiped_ = true; return crash(kind, around);
    case disk_fill: return disk_ && powered() ? fill(hit, around.world) : nullptr;
    case fs_read_only: return disk_ && powered() ? abort_journal(hit, around) : nullptr;
    default: return disk_ && (outages_ == 0 || disk_->remote()) ? begin_on_disk(hit) : nullptr;
  }
}

// The processes stop before the disk fails. Otherwise a broker would acknowledge sends whose flush
// has failed, which no power loss causes.
faults::Undo LinuxHost::crash(faults::FaultKind kind, const Surroundings& around) {
  if (powered()) {
    for (ProcessHandle* const process : processes_) {
      if (process->running()) process->pause();
    }
    if (disk_) disk_->crash(kind != faults::FaultKind::host_panic);
    power_ = Power::frozen;
    first_error_ns_.reset();
    frozen_ns_ = around.world.timeline().now_ns();
  }
  ++outages_;
  return [this] { --outages_; };
}

faults::Undo LinuxHost::begin_on_disk(const faults::Hit& hit) {
  const std::optional<faults::DiskRange>& range = hit.fault.trouble.range;
  if (!range) return disk_->begin(hit, {});
  const faults::ByteRange part{
      range->from_bytes, range->size_bytes ? range->from_bytes + *range->size_bytes : INT64_MAX};
  if (range->file.empty()) return disk_->begin(hit, {&part, 1});
  const std::vector<faults::ByteRange> blocks =
      unless_blocked([part, file = on_linux::path_in_root(root_, range->file)] {
        return faults::file_ranges(file, part);
      });
  return blocks.empty() ? nullptr : disk_->begin(hit, blocks);
}

// One commit fails, and the kernel reacts as it does to any error of its journal. Only a new mount
// ends that, so the host is reset at the end unless it has crashed since.
faults::Undo LinuxHost::abort_journal(const faults::Hit& hit, const Surroundings& around) {
  const faults::Undo end_errors = disk_->fail_journal(hit.index);
  const bool aborted = unless_blocked([root = root_] {
    const on_linux::OwnedDescriptor directory(::open(root.c_str(), O_RDONLY | O_CLOEXEC));
    // Unlike a new time, this change is journalled with lazytime too.
    return ::fchown(directory.get(), ::geteuid(), ::getegid()) != 0 ||
           ::fsync(directory.get()) != 0;
  });
  end_errors();
  if (!aborted) return nullptr;
  return [this, around, last_crash = frozen_ns_] {
    if (frozen_ns_ == last_crash) crash(faults::FaultKind::host_panic, around)();
  };
}

faults::Undo LinuxHost::fill(const faults::Hit& hit, World& world) {
  const std::string file = tenant_file(hit.index);
  const Program program = [file, percent = hit.fault.trouble.used_percent](Context& context) {
    return take_room(context, file, percent);
  };
  world.spawn(*this, {program, "tenant"});
  return [this, file, &world] {
    fillers_.push_back(file);
    if (powered()) remove_fillers(world);
  };
}

// This is repeated after each boot, because a crash can undo a removal.
void LinuxHost::remove_fillers(World& world) {
  for (const std::string& file : fillers_) {
    const Program program = [file](Context& context) { return give_room_back(context, file); };
    world.spawn(*this, {program, "tenant"});
  }
}

// The packets are dropped first, so that peers see silence and not the resets of dying processes.
void LinuxHost::power_off(const Surroundings& around) {
  if (around.network != nullptr && !reconnect_) reconnect_ = around.network->isolate(address_);
  if (disk_) disk_->disconnect();
  for (ProcessHandle* const process : processes_) {
    if (process->ending()) continue;
    around.abandon_connections(*process);
    process->kill();
  }
  power_ = Power::unmounting;
  disk_work_ = std::async(std::launch::async, [this] {
    if (disk_) disk_->unmount();
    return true;
  });
}

void LinuxHost::reconnect_if_booted(std::int64_t now_ns) {
  if (powered() && reconnect_ && now_ns >= silent_until_ns_) std::exchange(reconnect_, nullptr)();
}

void LinuxHost::power_on(const Surroundings& around) {
  power_ = Power::on;
  around.listener.power_restored(*this);
  reconnect_if_booted(around.world.timeline().now_ns());
  if (disk_) around.listener.mounted(*this);
  remove_fillers(around.world);
}

void LinuxHost::advance(const Surroundings& around) {
  if (disk_) disk_->check();
  if (disk_work_.valid()) {
    if (disk_work_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
    damaged_ = !disk_work_.get();
    if (power_ == Power::mounting && !damaged_)
      return outages_ > 0 || wiped_ ? power_off(around) : power_on(around);
    power_ = Power::off;
  }
  const std::int64_t now_ns = around.world.timeline().now_ns();
  reconnect_if_booted(now_ns);
  if (power_ == Power::frozen && now_ns >= frozen_ns_ + kFrozenTime.count_ns()) power_off(around);
  if (power_ != Power::off || outages_ > 0 || (damaged_ && !wiped_) ||
      std::ranges::any_of(processes_, &ProcessHandle::alive))
    return;
  power_ = Power::mounting;
  disk_work_ = std::async(std::launch::async, [this, wipe = std::exchange(wiped_, false)] {
    if (disk_ && wipe) disk_->format();
    return !disk_ || disk_->mount();
  });
}

}  // namespace drydock::scenarios
