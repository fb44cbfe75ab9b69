// Opens an NVMe device of this host, unless the tests would endanger data or could not run on it.
#pragma once

#include "engine/linux/nvme/devices.hpp"
#include "engine/linux/world.hpp"
#include "tools/validate/path.hpp"

namespace drydock::validate {

// Returns the device that has the identifier `text`. It only reads from the device, and throws
// scenarios::InputError with a line that starts with `label` if the device must not be tested.
on_linux::NvmeDevice scratch_device(const std::string& label, const std::string& text);

// Opens a device that scratch_device has returned. Throws scenarios::InputError.
Task<std::unique_ptr<Path>> open_linux_path(on_linux::LinuxWorld& world,
                                            on_linux::LinuxProcess& process,
                                            on_linux::NvmeDevice device);

}  // namespace drydock::validate
