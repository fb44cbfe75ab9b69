// The reservations of a real NVMe namespace.
#pragma once

#include <memory>

#include "engine/linux/nvme/device_id.hpp"
#include "engine/linux/operations.hpp"
#include "engine/runtime/reservations.hpp"

namespace drydock::on_linux {

// Commands run on the thread of their worker. For a partition, they go to its namespace. If the
// device was disconnected, a command looks for the identifier again, so the object survives a
// reconnect. `next_notice` reads the controller's log ten times a second.
//
// Errors: those of find_device; permission_denied. On PCIe, this call waits for the device, and
// returns not_supported if it has no reservations, or if no host identifier is set or configured.
Result<std::unique_ptr<Reservations>> open_nvme_reservations(Operations& operations,
                                                             const Clock& clock, DeviceId id);

}  // namespace drydock::on_linux
