// Any bytes on the socket of a node agent: it does nothing outside its whitelist, nothing at all
// without the secret, and nothing that its audit lacks. The same bytes as a lease and as an answer.
#include <algorithm>

#include "engine/fencing/lease_block.hpp"
#include "tests/fuzz/fuzzer.hpp"
#include "tests/support/agent_world.hpp"

namespace drydock::fuzz::agent_subject {

using test::AgentWorld;

constexpr auto kWhitelist =
    std::to_array<std::string_view>({"purge /dev/d1", "check /dev/d1", "mount /dev/d1 /mnt/d1",
                                     "unmount /mnt/d1", "start broker", "terminate", "kill"});
constexpr std::size_t kLeaseBytes = 25;

// How many requests at the front begin as the prober's do: with magic, secret and volume.
std::size_t authentic_in(std::string_view text) {
  const std::string front = AgentWorld::text(AgentWorld::request(FenceStep::probe)).substr(0, 21);
  std::size_t count = 0;
  for (; text.size() >= kAgentRequestBytes && text.starts_with(front); ++count)
    text.remove_prefix(kAgentRequestBytes);
  return count;
}

void serve(const std::string& text) {
  AgentWorld world;
  world.send(text);
  const auto is_step = [](const std::string& line) { return line.starts_with("audit /dev/d1 "); };
  const auto steps = static_cast<std::size_t>(std::ranges::count_if(world.audit, is_step));
  ENSURE(steps <= authentic_in(text));
  ENSURE(world.calls.size() <= steps);
  ENSURE(world.audit.empty() == (text.size() < kAgentRequestBytes));
  for (const std::string& call : world.calls) ENSURE(std::ranges::count(kWhitelist, call) == 1);
  const ReservationReport report = world.report();
  ENSURE(report.registrants.size() <= steps);
  for (const Registrant& registrant : report.registrants) {
    ENSURE(FenceKey::unpacked(registrant.key.value).same_node(AgentWorld::kKey));
  }
}

void decode(std::span<const std::byte> bytes) {
  if (const auto request = decode_agent_request(bytes)) ENSURE(request->step < FenceStep::count_);
  if (decode_agent_answer(bytes)) ENSURE(bytes.size() == kAgentAnswerBytes);
  if (const auto lease = decode_lease(bytes)) {
    ENSURE(text_of(bytes).starts_with(text_of(encode_lease(*lease).span().first(kLeaseBytes))));
  }
}

std::vector<std::string> seeds() {
  std::string all_steps;
  for (std::size_t step = 0; step < kFenceSteps; ++step) {
    all_steps += AgentWorld::text(AgentWorld::request(static_cast<FenceStep>(step)));
  }
  AgentRequest claim = AgentWorld::request(FenceStep::claim);
  claim.victim = FenceKey{.cluster = 7, .processing = true};
  return {all_steps, AgentWorld::text(claim),
          text_of(encode_agent_answer({true, {AgentWorld::kKey}}).span()),
          text_of(encode_lease({AgentWorld::kKey, 5}).span().first(kLeaseBytes))};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  decode(bytes_of(data, size));
  serve(std::string(text_of(data, size)));
  return 0;
}

const Subject kSubject("agent", seeds, try_input);

}  // namespace drydock::fuzz::agent_subject
