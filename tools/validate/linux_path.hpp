// Opens an NVMe device of this host, unless the tests would endanger data or could not run on it.
#pragma once

#include "engine/linux/nvme/devices.hpp"
#include "engine/linux/world.hpp"
#include "tools/validate/path.hpp"

namespace drydock::validate {

// Returns the device that `text` identifies or names, as /dev/nvme0n1 does. Otherwise it throws
// scenarios::InputError with a line that starts with `label`.
on_linux::NvmeDevice named_device(const std::string& label, const std::string& text);
// Returns the shortest identifier that selects the device on this host.
std::string identifier_of(const on_linux::NvmeDevice& device);
std::string advice_without_reservations(const on_linux::NvmeDevice& device);
// Completes the sentence "DEVICE ..." if the tests must not or cannot overwrite it. It only reads.
std::optional<std::string> why_not_empty(const on_linux::NvmeDevice& device);

// Returns the device that has the identifier `text`. It changes no data or key, and throws
// scenarios::InputError with a line that starts with `label` if the device must not be tested.
on_linux::NvmeDevice scratch_device(const std::string& label, const std::string& text);

// Opens a device that scratch_device has returned. Throws scenarios::InputError.
Task<std::unique_ptr<Path>> open_linux_path(on_linux::LinuxWorld& world,
                                            on_linux::LinuxProcess& process,
                                            on_linux::NvmeDevice device);

}  // namespace drydock::validate
