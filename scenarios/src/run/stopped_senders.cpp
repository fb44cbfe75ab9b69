#include "scenarios/src/run/stopped_senders.hpp"

#include <fmt/format.h>

#include "reports/record/numbers.hpp"
#include "scenarios/src/run/application_run.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::ptrdiff_t kSteadyStreamSendsMin = 2;
constexpr std::ptrdiff_t kRecentStreamSends = 20;
constexpr std::int64_t kStreamMarginNs = Duration::s(1).count_ns();

// Returns nothing unless the stream was still flowing at that time.
std::optional<std::int64_t> usual_pause_before(const std::vector<std::int64_t>& times_ns,
                                               std::int64_t time_ns) {
  const auto end = std::ranges::upper_bound(times_ns, time_ns);
  const std::ptrdiff_t count = end - times_ns.begin();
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

bool has_resumed(const std::vector<std::int64_t>& times_ns, const reports::FaultSpan& span) {
  return times_ns.back() > span.over_ns + kStreamMarginNs;
}

// A fault without an end, such as a destroyed host, can stop a producer some time after it began.
bool has_given_up(const std::pair<std::string, std::string>& sender, const SendStream& stream,
                  const reports::MessageLedger& ledger, const reports::FaultSpan& span) {
  const std::int64_t last_ns = stream.sent_ns.back();
  return span.load_end_ns - last_ns > reports::kRecoveryPatienceNs &&
         std::ranges::any_of(ledger.messages, [&](const reports::FollowedMessage& each) {
           return each.attempts.back().sent_ns > last_ns &&
                  sender == std::pair(each.program, each.topic);
         });
}

void add_stopped_sends(const Cluster& cluster, const reports::FaultSpan& span,
                       std::vector<StoppedSender>& stopped) {
  const auto& streams = cluster.wire.keeper.streams();
  std::set<std::string> served_topics;
  for (const auto& [sender, stream] : streams) {
    if (has_resumed(stream.sent_ns, span) &&
        !has_given_up(sender, stream, cluster.wire.keeper.ledger(), span) &&
        !makes_own_load(cluster.commands.named(sender.first).spec, cluster.wire))
      served_topics.insert(sender.second);
  }
  const auto is_writable = [&cluster](std::int32_t group) {
    return !cluster.writable(group).empty();
  };
  for (const auto& [sender, stream] : streams) {
    const auto& [name, topic] = sender;
    const CommandNode& program = cluster.commands.named(name);
    const CommandRole role = program.spec.role;
    const bool is_working = has_resumed(stream.sent_ns, span) &&
                            !has_given_up(sender, stream, cluster.wire.keeper.ledger(), span);
    if ((role != CommandRole::client && role != CommandRole::server) || is_working ||
        std::ranges::none_of(stream.broker_groups, is_writable))
      continue;
    const std::optional<std::int64_t> pause_ns = usual_pause_before(stream.sent_ns, span.first_ns);
    if (makes_own_load(program.spec, cluster.wire) ? pause_ns || !program.has_left_load()
                                                   : pause_ns && !served_topics.contains(topic))
      stopped.push_back({&program, "successful send to " + topic, stream.sent_ns.back(), pause_ns});
  }
}

// The progress of a fact would hide one of its clients.
void add_stopped_facts(const Cluster& cluster, const reports::FaultSpan& span,
                       std::vector<StoppedSender>& stopped) {
  for (const std::string& name : progress_facts_of(cluster)) {
    if (cluster.drill.application.sources_of(name).size() < 2) continue;
    std::map<std::string, std::vector<std::int64_t>> times_ns;
    for (const reports::FactLine& line : cluster.commands.facts.at(name).lines())
      times_ns[line.program].push_back(line.at_ns);
    for (const auto& [source, own] : times_ns) {
      const CommandNode& program = cluster.commands.named(source);
      const std::optional<std::int64_t> pause_ns = usual_pause_before(own, span.first_ns);
      // The sends of a producer are judged by themselves.
      const auto sends = [&program](const auto& each) {
        return each.first.first == program.spec.name;
      };
      if (program.spec.role == CommandRole::client && pause_ns && !has_resumed(own, span) &&
          std::ranges::none_of(cluster.wire.keeper.streams(), sends) &&
          cluster.wire.calls.contains(source))
        stopped.push_back({&program, "key of " + name, own.back(), pause_ns});
    }
  }
}

}  // namespace

std::vector<StoppedSender> stopped_senders(const Cluster& cluster, const reports::FaultSpan& span) {
  std::vector<StoppedSender> stopped;
  add_stopped_sends(cluster, span, stopped);
  add_stopped_facts(cluster, span, stopped);
  std::erase_if(stopped, [](const StoppedSender& each) { return is_gone(*each.program); });
  return stopped;
}

void judge_senders(const Cluster& cluster, const reports::FaultSpan& span,
                   reports::ApplicationReport& report) {
  for (const auto& [program, work, last_ns, pause_ns] : stopped_senders(cluster, span)) {
    const std::string& name = program->spec.name;
    const std::string silence =
        fmt::format("its last {} came at {}, and the faults ended at {}", work,
                    reports::duration_text(last_ns), reports::duration_text(span.over_ns));
    const std::int64_t waited_ns = span.load_end_ns - span.over_ns;
    if (!pause_ns) {
      report.doubts.push_back(
          {.kind = reports::DoubtKind::incomplete,
           .text = fmt::format("{} has either finished or not recovered: {}", name, silence),
           .remedy = "If it sends in bursts, let phases/warm include two of them.",
           .decisive = false,
           .expectation = "the sends of " + name});
    } else if (program->has_left_load()) {
      report.doubts.push_back(
          {.kind = reports::DoubtKind::incomplete,
           .text = fmt::format("{} has exited, so it cannot show a recovery: {}", name, silence),
           .remedy = "Let a client run until it gets SIGTERM, and let it continue after errors.",
           .expectation = "the sends of " + name});
    } else if (waited_ns < reports::kRecoveryPatienceNs + 2 * *pause_ns) {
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
