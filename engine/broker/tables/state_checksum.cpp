#include "engine/broker/tables/state_checksum.hpp"

#include <fmt/format.h>

#include "engine/wire/big_endian.hpp"
#include "engine/wire/compression.hpp"

namespace drydock {
namespace {

constexpr std::string_view kChecksumStart = R"({"checksum":")";

}  // namespace

std::string with_checksum(std::string_view text) {
  if (!text.starts_with('{') || !text.contains(':')) return std::string(text);
  return fmt::format(R"({}{:08x}",{})", kChecksumStart, body_crc(as_byte_span(text)),
                     text.substr(1));
}

std::optional<std::string> without_checksum(std::string_view text) {
  if (!text.starts_with(kChecksumStart)) return std::string(text);
  const std::size_t comma = text.find(',');
  if (comma == std::string_view::npos) return std::nullopt;
  std::string plain = fmt::format("{{{}", text.substr(comma + 1));
  if (with_checksum(plain) != text) return std::nullopt;
  return plain;
}

}  // namespace drydock
