// engine/linux/nvme gives a node agent its NVMe devices. It is a library of its own, and the only
// one that links libnvme.
//
//   device_id      how a user identifies a device
//   devices        finds the device that has an identifier now, through sysfs
//   commands       the NVMe commands, as blocking calls
//   reservations   engine/runtime's Reservations
//   direct_device  engine/runtime's BlockDevice
//   host_control   engine/runtime's HostControl: purge, check, mount and unmount
//
// This file: the identifier of a device. Names such as /dev/nvme0n1 change with every reboot and
// reconnect, so nothing that writes to a device accepts one.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "engine/types/reservations.hpp"

namespace drydock::on_linux {

// The text form is KIND:VALUE[,OPTION=VALUE]..., for example
// "nguid:0123456789abcdef0123456789abcdef,partition=1". An empty or zero field matches everything.
struct DeviceId {
  std::string nguid;   // "nguid:": 32 lower-case hexadecimal digits.
  std::string eui64;   // "eui64:": 16 lower-case hexadecimal digits.
  std::string serial;  // "serial:": the serial number of the subsystem, without padding.
  std::uint32_t namespace_id = 0;  // "namespace=": needed if a serial number has several.
  // "host-nqn=" and "host-id=" choose among the connections of one kernel to the same namespace.
  std::string host_nqn;
  std::optional<HostIdentifier> host_identifier;
  std::uint32_t partition = 0;  // "partition=", from 1. Zero means the whole namespace.
  friend bool operator==(const DeviceId&, const DeviceId&) = default;
};

// The error is one line that says what is wrong and what to write instead.
std::expected<DeviceId, std::string> parse_device_id(std::string_view text);
// Returns the text that parse_device_id reads.
std::string to_string(const DeviceId& id);

// Returns the digits in lower case, without the separators '-', ':' and ' '. Returns "" unless
// there are exactly `count` of them and at least one is not zero.
std::string hex_digits(std::string_view text, std::size_t count);
// Reads 32 hexadecimal digits, such as a UUID.
std::optional<HostIdentifier> host_identifier_from(std::string_view text);

}  // namespace drydock::on_linux
