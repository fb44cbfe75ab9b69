#include "engine/fencing/agent_protocol.hpp"

#include <algorithm>

#include "engine/wire/big_endian.hpp"

namespace drydock {
namespace {

constexpr std::uint32_t kMagic = 0x44444147;

void put(BigEndianWriter& writer, const std::optional<FenceKey>& key) {
  writer.integer<std::uint8_t>(key.has_value());
  writer.integer(key.value_or(FenceKey()).packed().value);
}

std::optional<FenceKey> take_key(BigEndianReader& reader) {
  const bool there = reader.integer<std::uint8_t>() != 0;
  const FenceKey key = FenceKey::unpacked(reader.integer<std::uint64_t>());
  return there ? std::optional(key) : std::nullopt;
}

}  // namespace

SharedBytes encode_agent_request(const AgentRequest& request) {
  SharedBytes bytes = SharedBytes::allocate(kAgentRequestBytes);
  BigEndianWriter writer(bytes.writable());
  writer.integer(kMagic);
  for (const std::uint64_t half : request.secret) writer.integer(half);
  writer.integer(request.volume);
  writer.integer(static_cast<std::uint8_t>(request.step));
  writer.integer(request.key.packed().value);
  put(writer, request.victim);
  return bytes;
}

SharedBytes encode_agent_answer(const AgentAnswer& answer) {
  SharedBytes bytes = SharedBytes::allocate(kAgentAnswerBytes);
  BigEndianWriter writer(bytes.writable());
  writer.integer<std::uint8_t>(answer.done);
  put(writer, answer.view.holder);
  put(writer, answer.view.own);
  put(writer, answer.view.peer);
  put(writer, answer.view.former);
  return bytes;
}

std::optional<AgentRequest> decode_agent_request(std::span<const std::byte> bytes) {
  BigEndianReader reader(bytes);
  if (reader.integer<std::uint32_t>() != kMagic) return std::nullopt;
  AgentRequest request;
  for (std::uint64_t& half : request.secret) half = reader.integer<std::uint64_t>();
  request.volume = reader.integer<std::uint8_t>();
  request.step = static_cast<FenceStep>(reader.integer<std::uint8_t>());
  request.key = FenceKey::unpacked(reader.integer<std::uint64_t>());
  request.victim = take_key(reader);
  if (request.step >= FenceStep::count_) return std::nullopt;
  if (!std::ranges::equal(encode_agent_request(request).span(), bytes)) return std::nullopt;
  return request;
}

std::optional<AgentAnswer> decode_agent_answer(std::span<const std::byte> bytes) {
  BigEndianReader reader(bytes);
  AgentAnswer answer;
  answer.done = reader.integer<std::uint8_t>() != 0;
  answer.view.holder = take_key(reader);
  answer.view.own = take_key(reader);
  answer.view.peer = take_key(reader);
  answer.view.former = take_key(reader);
  if (!std::ranges::equal(encode_agent_answer(answer).span(), bytes)) return std::nullopt;
  return answer;
}

Task<Result<SharedBytes>> receive_exactly(Stream& stream, std::size_t bytes, Deadline deadline) {
  ByteChain all;
  while (all.size() < bytes) {
    Result<ByteChain> more = co_await stream.read(bytes - all.size(), deadline);
    if (!more) co_return more.error();
    all.append(std::move(*more));
  }
  co_return all.flatten();
}

}  // namespace drydock
