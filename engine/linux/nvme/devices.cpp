#include "engine/linux/nvme/devices.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace drydock::on_linux {
namespace {

using Path = std::filesystem::path;

// Returns the first line without its padding, or "" if there is no such file.
std::string attribute(const Path& file) {
  std::ifstream stream(file);
  std::string line;
  std::getline(stream >> std::ws, line);
  return line.substr(0, line.find_last_not_of(' ') + 1);
}

std::uint32_t number_in(const Path& file) {
  const std::string text = attribute(file);
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Returns the entries of `folder` whose names start with "nvme" and which have the attribute.
std::vector<Path> entries_with(const Path& folder, const char* attribute_name) {
  std::vector<Path> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    const Path& path = entry->path();
    if (path.filename().string().starts_with("nvme") && !attribute(path / attribute_name).empty())
      found.push_back(path);
  }
  std::ranges::sort(found);
  return found;
}

// The parent of a namespace is its controller, or its subsystem if it is a multipath device.
std::vector<NvmeController> controllers_of(const Path& parent) {
  std::vector<Path> folders = entries_with(parent, "transport");
  std::error_code ignored;
  if (folders.empty()) folders.push_back(std::filesystem::canonical(parent, ignored));
  std::vector<NvmeController> controllers;
  for (const Path& folder : folders) {
    controllers.push_back({.name = folder.filename(),
                           .transport = attribute(folder / "transport"),
                           .host_nqn = attribute(folder / "hostnqn"),
                           .host_identifier = host_identifier_from(attribute(folder / "hostid"))});
  }
  return controllers;
}

NvmeDevice describe_namespace(const Path& folder) {
  const std::string path = "/dev/" + folder.filename().string();
  NvmeDevice device{.id = {.nguid = hex_digits(attribute(folder / "nguid"), 32),
                           .eui64 = hex_digits(attribute(folder / "eui"), 16),
                           .serial = attribute(folder / "device/serial"),
                           .namespace_id = number_in(folder / "nsid")},
                    .path = path,
                    .namespace_path = path,
                    .number = attribute(folder / "dev"),
                    .model = attribute(folder / "device/model"),
                    .firmware = attribute(folder / "device/firmware_rev"),
                    .controllers = controllers_of(folder / "device")};
  device.id.host_nqn = device.controllers.front().host_nqn;
  device.id.host_identifier = device.controllers.front().host_identifier;
  return device;
}

bool matches(const DeviceId& wanted, const DeviceId& actual) {
  const auto same = [&]<class Field>(Field DeviceId::* field) {
    return wanted.*field == Field() || wanted.*field == actual.*field;
  };
  const bool identified = !(wanted.nguid + wanted.eui64 + wanted.serial).empty();
  return identified && same(&DeviceId::nguid) && same(&DeviceId::eui64) &&
         same(&DeviceId::serial) && same(&DeviceId::namespace_id) && same(&DeviceId::host_nqn) &&
         same(&DeviceId::host_identifier) && wanted.partition == actual.partition;
}

// A container's /dev can have another device under the same name.
bool is_foreign_node(const Path& node) {
  struct stat status{};
  if (::stat(node.c_str(), &status) != 0) return false;  // Opening it will report that.
  return fmt::format("{}:{}", major(status.st_rdev), minor(status.st_rdev)) !=
         attribute("/sys/class/block" / node.filename() / "dev");
}

// The kernel writes white space and backslashes in a mount point as three octal digits.
std::string unescaped(std::string text) {
  for (auto at = text.find('\\'); at != std::string::npos && at + 3 < text.size();
       at = text.find('\\', at + 1)) {
    unsigned char byte = 0;
    std::from_chars(text.data() + at + 1, text.data() + at + 4, byte, 8);
    text.replace(at, 4, 1, static_cast<char>(byte));
  }
  return text;
}

}  // namespace

std::vector<NvmeDevice> list_nvme_devices() {
  std::vector<NvmeDevice> devices;
  for (const Path& folder : entries_with("/sys/block", "nsid")) {
    if (number_in(folder / "hidden") != 0) continue;  // It is one path of a multipath device.
    NvmeDevice device = describe_namespace(folder);
    devices.push_back(device);
    for (const Path& partition : entries_with(folder, "partition")) {
      device.id.partition = number_in(partition / "partition");
      device.path = "/dev/" + partition.filename().string();
      device.number = attribute(partition / "dev");
      devices.push_back(device);
    }
  }
  return devices;
}

std::expected<NvmeDevice, DeviceProblem> find_device(const DeviceId& id) {
  const auto problem = [&id](ErrorCode code, const std::string& text) {
    return std::unexpected(DeviceProblem{code, to_string(id) + " " + text});
  };
  std::vector<NvmeDevice> found = list_nvme_devices();
  std::erase_if(found, [&id](const NvmeDevice& device) { return !matches(id, device.id); });
  if (found.empty()) {
    return problem(ErrorCode::not_found,
                   "matches no NVMe device; connect it, or get its identifier with `drydock "
                   "validate device --inspect /dev/nvmeXnY`");
  }
  if (found.size() > 1) {
    return problem(ErrorCode::invalid_argument,
                   fmt::format("matches both {} and {}; add namespace=, host-nqn= or host-id=",
                               found[0].path, found[1].path));
  }
  for (const NvmeController& controller : found[0].controllers) {
    if (controller.host_identifier == found[0].id.host_identifier) continue;
    return problem(ErrorCode::invalid_argument,
                   "has paths with different host identifiers; connect all paths with the same "
                   "one, or boot with nvme_core.multipath=N");
  }
  for (const std::string& node : {found[0].path, found[0].namespace_path}) {
    if (!is_foreign_node(node)) continue;
    return problem(
        ErrorCode::not_found,
        "is " + node + " to the kernel, but that node is another device; use the host's /dev");
  }
  return found[0];
}

std::vector<MountEntry> list_mounts() {
  std::vector<MountEntry> mounts;
  std::ifstream table("/proc/self/mountinfo");
  for (std::string line; std::getline(table, line);) {
    std::string skipped, number, mount_point;
    std::istringstream(line) >> skipped >> skipped >> number >> skipped >> mount_point;
    mounts.push_back({number, unescaped(mount_point)});
  }
  return mounts;
}

}  // namespace drydock::on_linux
