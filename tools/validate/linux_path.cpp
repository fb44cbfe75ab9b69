#include "tools/validate/linux_path.hpp"

#include <blkid/blkid.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "engine/linux/errors.hpp"
#include "engine/linux/nvme/commands.hpp"
#include "engine/linux/nvme/host_control.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/validate/device_path.hpp"

namespace drydock::validate {
namespace {

using on_linux::NvmeDevice;
using on_linux::OwnedDescriptor;

// The functions that return a `Refusal` complete the sentence "DEVICE ...".
using Refusal = std::optional<std::string>;

// Returns the identifier without the parts that depend on the host.
on_linux::DeviceId namespace_id_of(const NvmeDevice& device) {
  on_linux::DeviceId id = device.id;
  id.host_nqn.clear();
  id.host_identifier.reset();
  if (!id.nguid.empty() || !id.eui64.empty()) id.namespace_id = 0;
  return id;
}

std::optional<NvmeDevice> device_at(const std::string& name) {
  std::error_code ignored;
  const std::string path = std::filesystem::canonical(name, ignored);
  for (const NvmeDevice& device : on_linux::list_nvme_devices()) {
    if (device.path == path) return device;
  }
  return std::nullopt;
}

bool has_admin_capability() {
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3};
  __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3] = {};
  return ::syscall(SYS_capget, &header, data) == 0 &&
         (data[0].effective & CAP_TO_MASK(CAP_SYS_ADMIN)) != 0;
}

Refusal refuse_mounted(const NvmeDevice& device) {
  const std::vector<on_linux::MountEntry> mounts = on_linux::list_mounts();
  for (const NvmeDevice& part : on_linux::list_nvme_devices()) {
    if (part.namespace_path != device.path) continue;
    const auto mount = std::ranges::find(mounts, part.number, &on_linux::MountEntry::number);
    if (mount != mounts.end())
      return "is mounted at " + mount->mount_point + "; use an empty device";
  }
  return std::nullopt;
}

Refusal refuse_reservation_state(const NvmeDevice& device) {
  const Result<on_linux::NvmeNamespace> nvme = on_linux::NvmeNamespace::open(device);
  if (!nvme) return on_linux::nvme_problem(nvme.error());
  const Result<std::uint8_t> capabilities = nvme->reservation_capabilities();
  if (!capabilities) return on_linux::nvme_problem(capabilities.error());
  if (*capabilities == 0)
    return "has no reservations (RESCAP is 0); " + advice_without_reservations(device);
  Result<ReservationReport> report = nvme->report();
  if (!report && on_linux::lacks_host_identifier(report.error())) {
    const Result<HostIdentifier> host = nvme->ensure_host_identifier();
    report = host ? nvme->report() : host.error();
  }
  if (!report) return on_linux::nvme_problem(report.error());
  if (report->registrants.empty()) return std::nullopt;
  return fmt::format(
      "has the registered key {0:#x}, so a host may be using it; if none is, run `nvme "
      "resv-release DEVICE --crkey={0:#x} --rrela=1` on the host that has this key",
      report->registrants.front().key.value);
}

Refusal refuse_geometry(int descriptor) {
  std::int64_t bytes = 0;
  int block_bytes = 0;
  int read_only = 0;
  if (::ioctl(descriptor, BLKGETSIZE64, &bytes) != 0 || bytes < kAreaOffset + kAreaBytes) {
    return fmt::format("is too small; use at least {} MiB", (kAreaOffset + kAreaBytes) >> 20);
  }
  if (::ioctl(descriptor, BLKSSZGET, &block_bytes) != 0 ||
      (block_bytes != 512 && block_bytes != 4096)) {
    return "has an unsupported block size; format it with blocks of 512 or 4096 bytes";
  }
  if (::ioctl(descriptor, BLKROGET, &read_only) != 0 || read_only != 0) {
    return "is read-only; attach it with write access";
  }
  return std::nullopt;
}

Refusal refuse_contents(int descriptor) {
  // The cached pages may be older than a file system that another host has made.
  ::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
  const std::unique_ptr<blkid_struct_probe, void (*)(blkid_probe)> probe(blkid_new_probe(),
                                                                         blkid_free_probe);
  int status = -1;
  if (probe && blkid_probe_set_device(probe.get(), descriptor, 0, 0) == 0) {
    blkid_probe_enable_partitions(probe.get(), 1);
    status = blkid_do_fullprobe(probe.get());
  }
  if (status == 1) return std::nullopt;
  if (status != 0) return "cannot be read; check its connection";
  const char* type = "unknown";
  const bool table = blkid_probe_lookup_value(probe.get(), "PTTYPE", &type, nullptr) == 0;
  if (!table) blkid_probe_lookup_value(probe.get(), "TYPE", &type, nullptr);
  return fmt::format("has a {} ({}); use an empty device, or erase this one with `wipefs --all`",
                     table ? "partition table" : "file system or volume", type);
}

Refusal refuse_device(const NvmeDevice& device) {
  if (device.id.partition != 0) return "is a partition; reservations need a whole namespace";
  if (!has_admin_capability()) return "can be tested only with CAP_SYS_ADMIN; run this as root";
  if (Refusal why = refuse_mounted(device)) return why;
  if (Refusal why = refuse_reservation_state(device)) return why;
  return why_not_empty(device);
}

// Returns when every controller of the device works again. A reset would interrupt the I/O of other
// namespaces, so a controller that has some is `busy`.
Result<void> reset_controllers(const NvmeDevice& device) {
  for (const NvmeDevice& other : on_linux::list_nvme_devices()) {
    if (other.namespace_path == device.path) continue;
    if (other.controllers.front().name == device.controllers.front().name) return ErrorCode::busy;
  }
  for (const on_linux::NvmeController& controller : device.controllers) {
    const std::string file = "/sys/class/nvme/" + controller.name + "/reset_controller";
    const OwnedDescriptor reset(::open(file.c_str(), O_WRONLY | O_CLOEXEC));
    if (!reset || ::write(reset.get(), "1", 1) != 1) return on_linux::file_error(errno);
  }
  return {};
}

Task<Result<void>> reconnect_on_linux(on_linux::Operations& operations, Worker& worker,
                                      NvmeDevice device) {
  const std::function<Result<void>()> work = [device] { return reset_controllers(device); };
  auto call = std::make_shared<on_linux::Call<Result<void>>>(work);
  co_await operations.wait(worker, call, WaitPlace::device);
  co_return call->take();
}

template <class T>
T opened_or_throw(Result<T> opened, const NvmeDevice& device) {
  if (opened) return std::move(*opened);
  throw scenarios::InputError(device.path + " " + on_linux::nvme_problem(opened.error()));
}

std::unique_ptr<Path> linux_path(on_linux::LinuxWorld& world, on_linux::LinuxProcess& process,
                                 const NvmeDevice& device, std::unique_ptr<File> cached) {
  OpenDevice open{.name = device.path,
                  .identity = to_string(namespace_id_of(device)),
                  .cached = std::move(cached)};
  open.control = std::make_unique<on_linux::LinuxHostControl>(
      world, process, std::map<std::string, on_linux::DeviceId>{{device.path, device.id}});
  open.direct = opened_or_throw(open.control->open_device(device.path), device);
  open.reservations = opened_or_throw(open.control->open_reservations(device.path), device);
  open.reconnect = [&world, device](Worker& worker) {
    return reconnect_on_linux(world.operations(), worker, device);
  };
  return std::make_unique<DevicePath>(process.context(), std::move(open));
}

}  // namespace

std::string identifier_of(const NvmeDevice& device) {
  on_linux::DeviceId id = namespace_id_of(device);
  if (!on_linux::find_device(id)) id.host_identifier = device.id.host_identifier;
  return to_string(id);
}

std::string advice_without_reservations(const NvmeDevice& device) {
  return std::string(device.id.host_identifier ? "enable them on its target"
                                               : "use a multi-attach volume") +
         " for fencing, or test power losses and throttling with `drydock validate disk DIR`";
}

Refusal why_not_empty(const NvmeDevice& device) {
  if (Refusal why = refuse_mounted(device)) return why;
  const OwnedDescriptor descriptor(::open(device.path.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC));
  if (!descriptor && errno == EBUSY) return "is in use, for example as swap or by LVM; release it";
  if (!descriptor)
    return fmt::format("cannot be opened ({}); check its node", std::strerror(errno));
  if (Refusal why = refuse_geometry(descriptor.get())) return why;
  return refuse_contents(descriptor.get());
}

NvmeDevice named_device(const std::string& label, const std::string& text) {
  const auto refusal = [&label](const std::string& why) {
    return scenarios::InputError(label + ": " + why);
  };
  if (text.starts_with("nvme")) throw refusal("write /dev/" + text);
  if (text.starts_with('/')) {
    if (const std::optional<NvmeDevice> device = device_at(text)) return *device;
    if (::access(text.c_str(), F_OK) != 0)
      throw refusal(text + " does not exist; `lsblk` lists the disks");
    throw refusal(text +
                  " is not an NVMe namespace, such as /dev/nvme0n1; `drydock validate disk DIR` "
                  "tests any other disk");
  }
  const auto id = on_linux::parse_device_id(text);
  if (!id) throw refusal(id.error());
  const auto device = on_linux::find_device(*id);
  if (!device) throw refusal(device.error().message);
  return *device;
}

NvmeDevice scratch_device(const std::string& label, const std::string& text) {
  NvmeDevice device = named_device(label, text);
  const bool is_name = text.starts_with('/');
  const Refusal why = is_name ? "is a name, and names can change; write " + identifier_of(device)
                              : refuse_device(device);
  if (why)
    throw scenarios::InputError(
        fmt::format("{}: {} {}", label, is_name ? text : device.path, *why));
  return device;
}

Task<std::unique_ptr<Path>> open_linux_path(on_linux::LinuxWorld& world,
                                            on_linux::LinuxProcess& process, NvmeDevice device) {
  Context& context = process.context();
  Worker& worker = context.workers.add("open " + device.path);
  const OpenOptions options;
  Result<std::unique_ptr<File>> cached = co_await context.files.open(worker, device.path, options);
  co_return linux_path(world, process, device, opened_or_throw(std::move(cached), device));
}

}  // namespace drydock::validate
