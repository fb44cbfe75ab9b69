// Mounts a real faulty disk at FOLDER/disk, in this process's mount namespace. It then reads the
// commands "cut" and "mount" from its standard input, and prints a line after each step.
#include <fcntl.h>

#include <filesystem>
#include <iostream>

#include "faults/on_linux/child_process.hpp"
#include "faults/real_disk/faulty_disk.hpp"
#include "sim/disk/disk_profile.hpp"

namespace drydock {
namespace {

int hold_disk(const std::string& folder) {
  const faults::FaultyDiskOptions options{.profile = sim::local_nvme(), .bytes = 512 << 20};
  if (const std::optional<std::string> why = faults::why_no_faulty_disk(options)) {
    std::cout << "unavailable: " << *why << '\n';
    return 0;
  }
  const on_linux::OwnedDescriptor lifeline(
      faults::checked_call(::open(folder.c_str(), O_RDONLY), "open"));
  std::optional<faults::PrivateMounts> mounts;
  faults::FaultyDisk disk(options, folder, 1, lifeline.get());
  std::filesystem::create_directory(folder + "/disk");
  disk.attach(mounts.emplace(folder + "/devices"), folder + "/disk", folder);
  std::cout << "done\n" << std::flush;
  for (std::string command; std::getline(std::cin, command);) {
    if (command == "cut") {
      disk.crash(true);
      disk.disconnect();
    } else {
      disk.unmount();
      disk.check();
      if (!disk.mount()) return 1;
    }
    std::cout << "done\n" << std::flush;
  }
  return 0;
}

}  // namespace
}  // namespace drydock

int main(int count, char** arguments) {
  try {
    return count == 2 ? drydock::hold_disk(arguments[1]) : 2;
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
  }
}
