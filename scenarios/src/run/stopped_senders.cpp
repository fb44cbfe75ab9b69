#include "scenarios/src/run/stopped_senders.hpp"

#include <fmt/format.h>

#include "reports/record/numbers.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::ptrdiff_t kSteadyStreamSendsMin = 2;
constexpr std::ptrdiff_t kRecentStreamSends = 20;
constexpr std::int64_t kStreamMarginNs = Duration::s(1).count_ns();

// Returns nothing unless the stream was still flowing at that time.
std::optional<std::int64_t> usual_pause_before(const SendStream& stream, std::int64_t time_ns) {
  const auto end = std::ranges::upper_bound(stream.ended_ns, time_ns);
  const std::ptrdiff_t count = end - stream.ended_ns.begin();
  if (count < kSteadyStreamSendsMin) return std::nullopt;
  std::int64_t pause_ns = 0;
  for (auto send = end - std::min(count, kRecentStreamSends) + 1; send != end; ++send)
    pause_ns = std::max(pause_ns, *send - *(send - 1));
  return time_ns - *(end - 1) <= pause_ns + pause_ns / 2 ? std::optional(pause_ns) : std::nullopt;
}

// Any other program can lose its work to a peer, as in a rebalance.
bool makes_own_load(const CommandSpec& spec, const WireWatch& wire) {
  const auto consumes = [&spec](const reports::FollowedReader& reader) {
    return reader.programs.contains(spec.name);
  };
  const auto calls_it = [&spec](const auto& caller) { return caller.second.contains(spec.name); };
  return spec.role == CommandRole::client ||
         (std::ranges::none_of(wire.keeper.ledger().readers, consumes) &&
          std::ranges::none_of(wire.calls, calls_it));
}

bool is_gone(const CommandNode& program) {
  return program.node.host.destroyed() || (program.was_killed() && !program.spec.restarts);
}

}  // namespace

std::vector<StoppedSender> stopped_senders(const Cluster& cluster, const reports::FaultSpan& span) {
  const auto& streams = cluster.wire.keeper.streams();
  const auto has_resumed = [&span](const SendStream& stream) {
    return stream.ended_ns.back() > span.over_ns + kStreamMarginNs;
  };
  std::set<std::string> resumed_topics;
  for (const auto& [sender, stream] : streams) {
    if (has_resumed(stream)) resumed_topics.insert(sender.second);
  }
  const auto is_writable = [&cluster](std::int32_t group) {
    return !cluster.writable(group).empty();
  };
  std::vector<StoppedSender> stopped;
  for (const auto& [sender, stream] : streams) {
    const auto& [name, topic] = sender;
    const CommandNode& program = cluster.commands.named(name);
    const std::optional<std::int64_t> pause_ns = usual_pause_before(stream, span.first_ns);
    const bool runs_to_end =
        program.spec.role == CommandRole::client || program.spec.role == CommandRole::server;
    if (!runs_to_end || !pause_ns || has_resumed(stream) || is_gone(program) ||
        std::ranges::none_of(stream.broker_groups, is_writable) ||
        (resumed_topics.contains(topic) && !makes_own_load(program.spec, cluster.wire)))
      continue;
    stopped.push_back({&program, topic, stream.ended_ns.back(), *pause_ns});
  }
  return stopped;
}

void judge_senders(const Cluster& cluster, const reports::FaultSpan& span,
                   reports::ApplicationReport& report) {
  for (const auto& [program, topic, last_ns, pause_ns] : stopped_senders(cluster, span)) {
    const std::string& name = program->spec.name;
    const std::string silence =
        fmt::format("its last send to {} succeeded at {}, and the faults ended at {}", topic,
                    reports::duration_text(last_ns), reports::duration_text(span.over_ns));
    const std::int64_t waited_ns = span.load_end_ns - span.over_ns;
    if (program->has_left_load()) {
      report.doubts.push_back(
          {.kind = reports::DoubtKind::incomplete,
           .text = fmt::format("{} has exited, so it cannot show a recovery: {}", name, silence),
           .remedy = "Let a client run until it gets SIGTERM, and let it continue after errors.",
           .expectation = "the sends of " + name});
    } else if (waited_ns < reports::kRecoveryPatienceNs + 2 * pause_ns) {
      report.doubts.push_back(
          {.kind = reports::DoubtKind::incomplete,
           .text = fmt::format("{} had not recovered when the load ended: {}", name, silence),
           .remedy = "Lengthen phases/heal.",
           .expectation = "the sends of " + name});
    } else {
      report.stalls.push_back(fmt::format("{} did not recover within {}: {}", name,
                                          reports::duration_text(waited_ns), silence));
    }
  }
}

}  // namespace drydock::scenarios
