#include "engine/linux/nvme/device_id.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

namespace drydock::on_linux {
namespace {

// Removes the text up to the first separator from `rest`, and returns it.
std::string_view take_until(std::string_view& rest, char separator) {
  const std::string_view first = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), first.size() + 1));
  return first;
}

bool set_number(std::uint32_t& number, std::string_view text) {
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end() && number > 0;
}

// Returns what is wrong, or "".
std::string set_option(DeviceId& id, std::string_view name, std::string_view value) {
  if (name == "partition" || name == "namespace") {
    std::uint32_t& number = name == "partition" ? id.partition : id.namespace_id;
    if (number != 0 || !set_number(number, value))
      return fmt::format("give {}= once, with a number from 1", name);
  } else if (name == "host-nqn") {
    if (!id.host_nqn.empty() || !value.starts_with("nqn."))
      return "give host-nqn= once, with a name that starts with \"nqn.\"";
    id.host_nqn = value;
  } else if (name == "host-id") {
    if (id.host_identifier || !host_identifier_from(value))
      return "give host-id= once, with a UUID that is not zero";
    id.host_identifier = host_identifier_from(value);
  } else {
    return fmt::format("unknown option \"{}\"; use partition, namespace, host-nqn or host-id",
                       name);
  }
  return {};
}

// Returns what is wrong, or "".
std::string set_kind(DeviceId& id, std::string_view kind, std::string_view value) {
  if (kind == "nguid") {
    id.nguid = hex_digits(value, 32);
    return id.nguid.empty() ? "an NGUID has 32 hexadecimal digits and is not zero" : "";
  }
  if (kind == "eui64") {
    id.eui64 = hex_digits(value, 16);
    return id.eui64.empty() ? "an EUI-64 has 16 hexadecimal digits and is not zero" : "";
  }
  if (kind == "serial") {
    id.serial = value;
    return value.empty() || value.size() > 20 ? "a serial number has 1 to 20 characters" : "";
  }
  return "write nguid:HEX, eui64:HEX or serial:TEXT, because the names of devices can change";
}

}  // namespace

std::expected<DeviceId, std::string> parse_device_id(std::string_view text) {
  if (std::ranges::any_of(text, [](char c) { return c < ' ' || c > '~'; }))
    return std::unexpected("a device identifier must consist of printable ASCII characters");
  DeviceId id;
  std::string_view rest = text;
  std::string_view value = take_until(rest, ',');
  const std::string_view kind = take_until(value, ':');
  std::string problem = set_kind(id, kind, value);
  while (problem.empty() && !rest.empty()) {
    value = take_until(rest, ',');
    const std::string_view name = take_until(value, '=');
    problem = set_option(id, name, value);
  }
  if (problem.empty()) return id;
  return std::unexpected(fmt::format("\"{}\" is not a device identifier: {}", text, problem));
}

std::string to_string(const DeviceId& id) {
  std::string text = !id.nguid.empty()   ? "nguid:" + id.nguid
                     : !id.eui64.empty() ? "eui64:" + id.eui64
                                         : "serial:" + id.serial;
  if (id.namespace_id != 0) text += fmt::format(",namespace={}", id.namespace_id);
  if (!id.host_nqn.empty()) text += ",host-nqn=" + id.host_nqn;
  if (id.host_identifier)
    text += fmt::format(",host-id={:02x}", fmt::join(*id.host_identifier, ""));
  if (id.partition != 0) text += fmt::format(",partition={}", id.partition);
  return text;
}

std::string hex_digits(std::string_view text, std::size_t count) {
  std::string digits;
  for (const char c : text) {
    if (c == '-' || c == ':' || c == ' ') continue;
    if (std::isxdigit(static_cast<unsigned char>(c)) == 0) return {};
    digits += static_cast<char>(std::tolower(c));
  }
  return digits.size() == count && digits != std::string(count, '0') ? digits : "";
}

std::optional<HostIdentifier> host_identifier_from(std::string_view text) {
  const std::string digits = hex_digits(text, 32);
  if (digits.empty()) return std::nullopt;
  HostIdentifier identifier{};
  for (std::size_t i = 0; i < identifier.size(); ++i)
    std::from_chars(digits.data() + 2 * i, digits.data() + 2 * i + 2, identifier[i], 16);
  return identifier;
}

}  // namespace drydock::on_linux
