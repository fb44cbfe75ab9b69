// Direct I/O to an NVMe device that may be disconnected and come back under another name.
#pragma once

#include <memory>

#include "engine/linux/nvme/device_id.hpp"
#include "engine/linux/operations.hpp"
#include "engine/runtime/block_device.hpp"

namespace drydock::on_linux {

// After a command has failed, the next one looks for the identifier again. A failed command is
// never repeated. Errors: those of find_device and of LinuxProcess::open_device.
Result<std::unique_ptr<BlockDevice>> open_direct_device(Operations& operations, DeviceId id);

}  // namespace drydock::on_linux
