#include "engine/fencing/lease_block.hpp"

#include "engine/wire/big_endian.hpp"
#include "engine/wire/compression.hpp"

namespace drydock {
namespace {

constexpr std::uint32_t kLeaseMagic = 0x44444c53;

}  // namespace

SharedBytes encode_lease(const Lease& lease) {
  SharedBytes block = SharedBytes::zeros(kLeaseBlockBytes);
  BigEndianWriter writer(block.writable());
  writer.integer(kLeaseMagic);
  writer.integer(lease.owner.packed().value);
  writer.integer(lease.version);
  writer.integer(static_cast<std::uint8_t>(lease.state));
  writer.integer(body_crc(block.span().first(writer.position())));
  writer.integer<std::uint8_t>(lease.wants_offer);
  return block;
}

std::optional<Lease> decode_lease(std::span<const std::byte> block) {
  BigEndianReader reader(block);
  if (reader.integer<std::uint32_t>() != kLeaseMagic) return std::nullopt;
  Lease lease;
  lease.owner = FenceKey::unpacked(reader.integer<std::uint64_t>());
  lease.version = reader.integer<std::uint64_t>();
  lease.state = static_cast<LeaseState>(reader.integer<std::uint8_t>());
  const std::uint32_t checksum = body_crc(block.first(reader.position()));
  if (reader.integer<std::uint32_t>() != checksum || !reader.ok()) return std::nullopt;
  if (lease.state > LeaseState::released) return std::nullopt;
  lease.wants_offer = reader.integer<std::uint8_t>() == 1;
  return lease;
}

}  // namespace drydock
