#include "scenarios/src/run/ledger_report.hpp"

#include <fmt/format.h>

#include "reports/expect/metrics.hpp"
#include "reports/facts/key_stages.hpp"
#include "reports/facts/message_fate.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::scenarios {
namespace {

// A verifier reads the work of the programs on its host or that it calls, and of their callers.
std::set<std::string> workers_of(const reports::FactCheck& check, const Cluster& cluster) {
  const ApplicationSpec& application = cluster.drill.application;
  if (application.program(check.deliveries) != nullptr) return {check.deliveries};
  const auto calls_of = [&cluster](const std::string& name) {
    const auto found = cluster.wire.calls.find(name);
    return found == cluster.wire.calls.end() ? std::set<std::string>() : found->second;
  };
  std::set<std::string> workers;
  for (const CommandSpec* const source :
       application.sources_of(check.in.empty() ? check.fact : check.in)) {
    workers.insert(source->name);
    if (source->role != CommandRole::verifier) continue;
    std::set<std::string> stores = calls_of(source->name);
    for (const CommandSpec& other : application.programs) {
      if (other.host == source->host) stores.insert(other.name);
    }
    for (const CommandSpec& other : application.programs) {
      const auto is_store = [&stores](const std::string& name) { return stores.contains(name); };
      if (is_store(other.name) || std::ranges::any_of(calls_of(other.name), is_store))
        workers.insert(other.name);
    }
  }
  return workers;
}

void count_messages_of(const Cluster& cluster, reports::ProgramSummary& program) {
  for (const reports::FollowedMessage& message : cluster.wire.keeper.ledger().messages) {
    program.acknowledged += message.program == program.name && message.is_acked() ? 1 : 0;
    program.half_messages += message.program == program.name && message.is_transactional ? 1 : 0;
    program.committed +=
        std::ranges::any_of(message.events,
                            [&program](const reports::MessageEvent& each) {
                              return each.kind == reports::MessageEvent::Kind::committed &&
                                     each.program == program.name;
                            })
            ? 1
            : 0;
  }
  if (cluster.wire.calls.contains(program.name))
    program.calls = cluster.wire.calls.at(program.name);
}

// Checks judge an application without the ledger, but its metrics need all messages.
void doubt_unseen_messages(const Cluster& cluster, reports::ApplicationReport& report) {
  const auto is_of_messages = [](const reports::Expectation& each) {
    return !each.allowance && !reports::applies_to_programs(each.metric, false);
  };
  const bool is_needed =
      cluster.drill.measures_programs() &&
      (report.checks.empty() || std::ranges::any_of(cluster.cell.expectations, is_of_messages));
  for (const auto& [program, what] : report.messages.undecoded) {
    report.doubts.push_back(
        {reports::DoubtKind::incomplete,
         fmt::format("the messages of {} are not checked, because it uses {}", program, what),
         "Drydock decodes only RocketMQ's remoting protocol, and its servers have TLS turned off.",
         is_needed});
  }
  if (!is_needed || !report.messages.undecoded.empty() || report.messages.acknowledged > 0 ||
      report.messages.sent > report.messages.one_way)
    return;
  report.doubts.push_back(
      {reports::DoubtKind::incomplete,
       report.messages.sent > 0 ? "every send was one-way, so no message was acknowledged"
                                : "no program has sent a message to a broker",
       report.messages.sent > 0
           ? "Use checks to see what arrives."
           : "Give your producer ${name_servers}, and read its output, which --out keeps."});
}

void doubt_open_transactions(const reports::MessageLedger& ledger,
                             reports::ApplicationReport& report) {
  using Kind = reports::MessageEvent::Kind;
  const std::int64_t open =
      std::ranges::count_if(ledger.messages, [](const reports::FollowedMessage& each) {
        return each.is_transactional && each.is_acked() && !each.places.empty() &&
               !each.has(Kind::transaction_committed) && !each.has(Kind::transaction_rolled_back);
      });
  if (open == 0) return;
  report.doubts.push_back(
      {reports::DoubtKind::incomplete,
       reports::counted(open, "half message") + " got neither a commit nor a rollback",
       "Let your producer answer the broker's checks.", report.checks.empty()});
}

void doubt_one_way_sends(const reports::MessageLedger& ledger, reports::ApplicationReport& report) {
  const std::int64_t gone =
      std::ranges::count_if(ledger.messages, [](const reports::FollowedMessage& each) {
        return each.is_one_way() && each.places.empty() && each.events.empty();
      });
  if (gone == 0 || !report.checks.empty()) return;
  report.doubts.push_back({reports::DoubtKind::incomplete,
                           reports::counted(gone, "one-way message") +
                               " reached neither a consumer nor the final store",
                           "RocketMQ does not guarantee those; use checks if they matter.", false});
}

// Returns true if the message is stored, and the group has neither finished nor skipped it.
bool is_unfinished(const reports::FollowedMessage& message, const reports::FollowedReader& reader,
                   bool commits) {
  using Kind = reports::MessageEvent::Kind;
  const auto place = std::ranges::find(message.places, reader.topic, &reports::FinalPlace::topic);
  if (place == message.places.end() || !reader.surely_wants(message)) return false;
  const auto has = [&](Kind kind) {
    return std::ranges::any_of(message.events, [&](const reports::MessageEvent& each) {
      return each.kind == kind && reader.has(each);
    });
  };
  if (has(Kind::delivered)) return commits && !has(Kind::committed) && !has(Kind::sent_back);
  const auto position = reader.positions.find(place->queue);
  return position == reader.positions.end() || position->second <= place->queue_offset;
}

// Returns a stall if the group has sent back some of the messages since that time, and finished
// none.
std::optional<std::string> rejection_since(std::int64_t time_ns,
                                           const reports::FollowedReader& reader,
                                           const reports::MessageLedger& ledger) {
  constexpr std::int64_t kRejectedMin = 3;
  const auto is_send_back = [&reader](const reports::MessageEvent& each) {
    return each.kind == reports::MessageEvent::Kind::sent_back && reader.has(each);
  };
  std::int64_t sent = 0;
  std::int64_t rejected = 0;
  for (const reports::FollowedMessage& message : ledger.messages) {
    if (message.topic != reader.topic || message.attempts.front().sent_ns <= time_ns) continue;
    if (finished_ns(reader, message)) return std::nullopt;
    ++sent;
    rejected += std::ranges::any_of(message.events, is_send_back) ? 1 : 0;
  }
  if (rejected < kRejectedMin) return std::nullopt;
  return fmt::format(
      "the consumer group {} has finished none of the {} of {}, and has sent back {}", reader.group,
      reports::counted(sent, "new message"), reader.topic, reports::count_text(rejected));
}

// Without checks, only the ledger shows a consumer that has stopped working. A client's last
// messages stay open, because it ends with the load.
void find_stuck_consumers(const Cluster& cluster, reports::ApplicationReport& report) {
  if (!report.checks.empty() || std::ranges::any_of(report.doubts, &reports::Doubt::decisive) ||
      !report.stalls.empty() || report.cluster_is_down || !cluster.drill.measures_programs())
    return;
  const reports::MessageLedger& ledger = cluster.wire.keeper.ledger();
  for (const reports::FollowedReader& reader : ledger.readers) {
    bool has_server = false;
    bool commits = false;
    for (const reports::ProgramSummary& program : report.programs) {
      if (!reader.programs.contains(program.name)) continue;
      has_server = has_server ||
                   cluster.drill.application.program(program.name)->role == CommandRole::server;
      commits = commits || (program.committed > 0 && !reader.is_broadcast);
    }
    const std::int64_t open = std::ranges::count_if(ledger.messages, [&](const auto& message) {
      return is_unfinished(message, reader, commits);
    });
    if (const auto stall = rejection_since(cluster.faults.latest_began_ns(), reader, ledger))
      report.stalls.push_back(*stall);
    if (!has_server || open == 0) continue;
    report.stalls.push_back(fmt::format("the consumer group {} has not {} {} of {}", reader.group,
                                        commits ? "committed" : "received",
                                        reports::counted(open, "stored message"), reader.topic));
  }
}

}  // namespace

void add_ledger(const Cluster& cluster, const reports::Facts& facts,
                reports::ApplicationReport& report) {
  const reports::MessageLedger& ledger = cluster.wire.keeper.ledger();
  report.messages = counts_of(ledger);
  for (reports::ProgramSummary& program : report.programs) count_messages_of(cluster, program);
  for (reports::CheckReport& check : report.checks)
    add_stages(
        {ledger, cluster.recorder.history().brokers, facts, workers_of(check.check, cluster)},
        check);
  doubt_unseen_messages(cluster, report);
  find_stuck_consumers(cluster, report);
  doubt_one_way_sends(ledger, report);
  if (!report.cluster_is_down) doubt_open_transactions(ledger, report);
}

}  // namespace drydock::scenarios
