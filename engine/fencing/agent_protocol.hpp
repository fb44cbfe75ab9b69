// What prober and node agent say to each other: one request, then its answer. Both have a fixed
// size and hold no name or path, so there is nothing to ask for but a step on a known volume.
//
//   request  magic "DDAG" (4)  secret (16)  volume (1)  step (1)  key (8)  victim (9)
//   answer   done (1)  holder (9)  own (9)  peer (9)  former (9)
//
// Big-endian. Nine bytes are a key that may be missing: 1 and the key, or zeros.
#pragma once

#include <array>
#include <span>

#include "engine/fencing/key.hpp"
#include "engine/runtime/network.hpp"
#include "engine/types/fence_steps.hpp"

namespace drydock {

inline constexpr std::size_t kAgentRequestBytes = 39;
inline constexpr std::size_t kAgentAnswerBytes = 37;

// It travels as it is, and never leaves the host.
using AgentSecret = std::array<std::uint64_t, 2>;

struct AgentRequest {
  AgentSecret secret = {};
  std::uint8_t volume = 0;  // Its place in the agent's whitelist.
  FenceStep step = FenceStep::probe;
  FenceKey key = {};
  std::optional<FenceKey> victim = std::nullopt;  // Of a claim.
  friend bool operator==(const AgentRequest&, const AgentRequest&) = default;
};

struct AgentAnswer {
  bool done = false;    // Why not is in the agent's audit.
  FenceView view = {};  // Of probe, renew and release.
  friend bool operator==(const AgentAnswer&, const AgentAnswer&) = default;
};

SharedBytes encode_agent_request(const AgentRequest& request);
SharedBytes encode_agent_answer(const AgentAnswer& answer);
// None unless the bytes are exactly what the encoder makes of some value.
std::optional<AgentRequest> decode_agent_request(std::span<const std::byte> bytes);
std::optional<AgentAnswer> decode_agent_answer(std::span<const std::byte> bytes);

// The next `bytes` bytes. Errors: those of Stream::read; a part may have been consumed.
Task<Result<SharedBytes>> receive_exactly(Stream& stream, std::size_t bytes, Deadline deadline);

}  // namespace drydock
