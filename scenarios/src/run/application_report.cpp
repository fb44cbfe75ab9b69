#include "scenarios/src/run/application_report.hpp"

#include <fmt/format.h>
#include <ranges>

#include "reports/facts/checks.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/run/stopped_senders.hpp"

namespace drydock::scenarios {
namespace {

using reports::CheckKind;
using reports::DoubtKind;

constexpr std::int64_t kLastSendsNs = Duration::s(30).count_ns();
// A load whose last send came this long before the first fault has ended by itself.
constexpr std::int64_t kEndedLoadNs = Duration::s(5).count_ns();

std::optional<reports::FaultSpan> span_of(const std::vector<faults::FaultStatus>& faults,
                                          const PhaseTimes& times, bool load_ran) {
  reports::FaultSpan span{INT64_MAX, 0, times.heal_ns, times.settle_ns, load_ran};
  for (const faults::FaultStatus& fault : faults) {
    if (fault.began_ns < 0) continue;
    span.first_ns = std::min(span.first_ns, fault.began_ns);
    span.over_ns = std::max({span.over_ns, fault.began_ns, fault.ended_ns});
  }
  return span.first_ns == INT64_MAX ? std::nullopt : std::optional(span);
}

bool aims_at_redelivery(const std::vector<FaultSpec>& set) {
  return std::ranges::any_of(set, [](const FaultSpec& fault) {
    const auto* const at = std::get_if<faults::AtCrashPoint>(&fault.when);
    return at != nullptr && faults::program_point_of(*at) ==
                                faults::ProgramPoint{faults::ProgramPoint::Kind::message,
                                                     std::string(faults::kBeforeOffsetCommit)};
  });
}

struct Redeliveries {
  std::int64_t after_processing = 0;
  std::int64_t all = 0;
  std::string group;  // It is empty unless they were seen in RocketMQ's protocol.

  friend auto operator<=>(const Redeliveries&, const Redeliveries&) = default;
};

class ApplicationJudge {
 public:
  ApplicationJudge(const Cluster& cluster, const ApplicationEnd& end,
                   std::optional<reports::FaultSpan> span)
      : cluster_(cluster),
        commands_(cluster.commands),
        spec_(cluster.drill.application),
        end_(end),
        span_(span) {}

  reports::ApplicationReport judge() {
    report_.has_own_load = cluster_.drill.has_own_load();
    judge_programs();
    doubt_unseen_roles();
    report_.assertions = commands_.assertions;
    for (reports::AssertionReport& assertion : report_.assertions)
      assertion.is_demanded = cluster_.drill.demands == reports::Demands::all;
    for (const auto& [name, fact] : commands_.facts) add_summary(name, fact);
    for (const auto& [group, counts] : cluster_.wire.work.groups())
      report_.redeliveries[group] = counts.redeliveries;
    report_.cluster_is_down =
        span_ && cluster_.drill.demands == reports::Demands::safety && refuses_writes(*span_);
    if (span_ && !report_.cluster_is_down) judge_progress(*span_);
    has_progress_ = report_.doubts.empty() && report_.stalls.empty() && !report_.cluster_is_down;
    if (spec_.checks.empty() && cluster_.drill.measures_programs()) judge_without_checks();
    const bool is_waived = !spec_.checks.empty() && progress_facts_of(cluster_).empty();
    if (span_ && !report_.cluster_is_down && !is_waived && report_.stalls.empty()) {
      // An earlier doubt about the progress says enough, but a stall says more.
      const std::vector<reports::Doubt> earlier = report_.doubts;
      judge_senders(cluster_, *span_, report_);
      if (!earlier.empty()) report_.doubts = earlier;
    }
    if (span_ && cluster_.drill.has_only_programs()) doubt_brief_recovery(*span_);
    for (const reports::FactCheck& check : checks_of(cluster_)) judge_check(check);
    const auto has_examined = [](const reports::CheckReport& each) { return each.examined > 0; };
    if (!spec_.checks.empty() && report_.doubts.empty() &&
        std::ranges::none_of(report_.checks, has_examined))
      doubt(
          DoubtKind::incomplete, "any check",
          report_.checks.empty() ? "no check applies to this cell" : "no check has examined a key",
          "Add one that does.");
    if (!cluster_.experiment.world().rocketmq) doubt_model();
    doubt_shared_client_id();
    if (!end_.load_ran && !report_.doubts.empty()) report_.doubts.front().remedy += ended_clients();
    return std::move(report_);
  }

 private:
  // The doubts of a cell's runs count as the same if they have the same kind and subject.
  void doubt(DoubtKind kind, const std::string& subject, const std::string& text,
             const std::string& remedy) {
    report_.doubts.push_back(
        {.kind = kind, .text = text, .remedy = remedy, .expectation = subject});
  }

  const char* final_power_loss_text() const {
    return commands_.power_lost_ns ? " after the final power loss (after_power_loss)" : "";
  }

  // Returns true if no broker takes writes, or if a master still refused sends when the load ended.
  // An application that has stopped trying shows nothing about the cluster.
  bool refuses_writes(const reports::FaultSpan& span) const {
    if (cluster_.drill.brokers.empty()) return false;
    std::set<std::int32_t> masters;
    for (std::int32_t group = 0; group < std::ssize(cluster_.drill.groups); ++group) {
      for (const Node* const master : cluster_.writable(group))
        masters.insert(static_cast<std::int32_t>(master->index));
    }
    const LedgerKeeper& keeper = cluster_.wire.keeper;
    if (masters.empty() || keeper.latest_send_ns() > span.recovered_ns()) return masters.empty();
    const std::int64_t since_ns = std::max(span.recovered_ns(), span.load_end_ns - kLastSendsNs);
    return std::ranges::any_of(keeper.ledger().messages, [&](const reports::FollowedMessage& each) {
      const reports::WireAttempt& last = each.attempts.back();
      return last.code > 0 && last.sent_ns > since_ns && masters.contains(last.broker);
    });
  }

  std::string remedy_for_work() const {
    const std::int64_t retried = std::ranges::count_if(
        cluster_.wire.keeper.ledger().messages, [](const reports::FollowedMessage& each) {
          return each.has(reports::MessageEvent::Kind::sent_back);
        });
    return "Lengthen phases/settle. " +
           (retried == 0
                ? "A program that never stops sending needs the role client."
                : fmt::format(
                      "Your consumers have sent {} back for a retry, so read their output too.",
                      reports::counted(retried, "message")));
  }

  // Returns a sentence for each client that has failed, with a blank before it.
  std::string ended_clients() const {
    std::string text;
    for (const CommandNode& each : commands_.all()) {
      if (each.spec.role == CommandRole::client && !each.is_ready())
        text += fmt::format(" {} has ended: {}.", each.spec.name, each.obstacle());
    }
    return text;
  }

  // The ledger then is the only evidence.
  void judge_without_checks() {
    const LedgerKeeper& keeper = cluster_.wire.keeper;
    if (!end_.is_idle) {
      doubt(DoubtKind::incomplete, "the messages", "the application was still working at the end",
            remedy_for_work());
    }
    if (!keeper.ledger().readers.empty() && keeper.latest_delivery_ns() < 0) {
      const reports::FollowedReader& reader = keeper.ledger().readers.front();
      doubt(DoubtKind::incomplete, "the deliveries",
            fmt::format("no consumer has received a message; the group {} reads {}", reader.group,
                        reader.topic),
            "Compare its topic and its filter with those of your producer.");
    }
    if (!span_ || report_.cluster_is_down || keeper.ledger().messages.empty()) return;
    const std::int64_t first_ns = cluster_.wire.work.first_delivery_ns();
    if (keeper.ledger().messages.front().attempts.front().sent_ns > span_->first_ns) {
      doubt(DoubtKind::incomplete, "the messages", "the first fault came before the first send",
            "Lengthen phases/warm.");
    } else if (!span_->load_ran && keeper.latest_send_ns() <= span_->recovered_ns()) {
      doubt(DoubtKind::incomplete, "the messages", "no client ran long enough to show a recovery",
            "Let a client run until it gets SIGTERM, and let it continue after errors.");
    } else if (keeper.ledger().messages.back().attempts.back().sent_ns + kEndedLoadNs <
               span_->first_ns) {
      doubt(DoubtKind::incomplete, "the messages",
            "the last send came long before the first fault, so the load has either finished or "
            "not recovered",
            "Let a client send steadily until it gets SIGTERM.");
    } else if (keeper.latest_send_ns() <= span_->over_ns) {
      report_.stalls.push_back("no send was acknowledged after the faults");
    } else if (first_ns >= 0 && first_ns < span_->first_ns &&
               keeper.latest_delivery_ns() <= span_->over_ns) {
      report_.stalls.push_back("no new message was delivered after the faults");
    }
  }

  // Returns true if a server of a drill without brokers was ready, and has had no time to return.
  bool has_just_crashed(const std::string& name) const {
    const auto latest_first = std::views::reverse(commands_.crashes);
    const auto crash = std::ranges::find(latest_first, name, &ServerCrash::program);
    return cluster_.drill.has_only_programs() && crash != latest_first.end() && crash->was_ready &&
           cluster_.world.timeline().now_ns() < crash->at_ns + kApplicationPatience.count_ns();
  }

  void judge_programs() {
    for (const CommandNode& each : commands_.all()) {
      report_.programs.push_back(each.summary);
      const std::string& name = each.spec.name;
      if (each.spec.role == CommandRole::step && each.node.alive()) {
        doubt(DoubtKind::program, name,
              fmt::format("the step {} did not succeed: {}", name, each.obstacle()),
              "If it needs more time, lengthen phases/hold.");
      }
      if (each.spec.role != CommandRole::server || each.is_ready() || !each.spec.restarts ||
          each.is_lost())
        continue;
      if (has_just_crashed(name)) {
        doubt(DoubtKind::program, name,
              fmt::format("{} crashed {}, most recently just before the end of the run: {}", name,
                          reports::counted(each.summary.crashes, "time"), each.summary.last_crash),
              "Read the output of --out.");
        continue;
      }
      const std::string cause = each.spec.moves ? cluster_.deployment->why_not_started() : "";
      const std::string text =
          fmt::format("{} did not get ready again{}: {}{}", name, final_power_loss_text(),
                      cause.empty() ? "" : cause + "; ", each.obstacle());
      if (end_.is_idle || each.summary.crashes > 0) {
        report_.stalls.push_back(text);
      } else {
        doubt(DoubtKind::program, name, text, "Lengthen phases/settle.");
      }
    }
    std::ranges::sort(report_.programs, {}, &reports::ProgramSummary::name);
    for (const std::string& text : commands_.failed_steps)
      doubt(DoubtKind::program, "a step", text, "");
    for (const auto& [name, why] : end_.failed_verifiers)
      doubt(DoubtKind::program, name,
            fmt::format("the verifier {} failed{}: {}", name, final_power_loss_text(), why), "");
  }

  void add_summary(const std::string& name, const reports::Fact& fact) {
    reports::FactSummary& summary = report_.facts.emplace_back(summary_of(name, fact, span_));
    for (const KeyStream& stream : streams_of(cluster_, name)) {
      std::optional<reports::FaultSpan> span = span_;
      if (span && stream.until_ns < span->load_end_ns) {
        span->load_end_ns = stream.until_ns;
        span->load_ran = true;
      }
      summary.longest_gap_ns =
          std::max(summary.longest_gap_ns, summary_of(name, stream.keys, span).longest_gap_ns);
    }
  }

  // The first doubt or stall says enough.
  void doubt_recovery(const std::string& subject, const std::string& text, const char* remedy) {
    if (std::ranges::none_of(report_.doubts, &reports::Doubt::decisive) && report_.stalls.empty())
      doubt(DoubtKind::incomplete, subject, text, remedy);
  }

  void doubt_brief_recovery(const reports::FaultSpan& span) {
    std::map<std::string, int> crashes;
    for (const ServerCrash& crash : commands_.crashes) {
      if (!crash.was_ready || crash.launched_ns < span.first_ns || crash.at_ns < span.over_ns ||
          ++crashes[crash.program] != 2)
        continue;
      doubt_recovery("the crashes of " + crash.program,
                     fmt::format("{} keeps crashing although the faults have ended: {}",
                                 crash.program, commands_.named(crash.program).summary.last_crash),
                     "Read the output of --out.");
    }
    for (const std::string& name : progress_facts_of(cluster_)) {
      for (const KeyStream& stream : streams_of(cluster_, name)) {
        const std::int64_t end_ns = std::min(stream.until_ns, span.load_end_ns);
        if (!reports::is_silent(stream.keys, span.first_ns, end_ns)) continue;
        doubt_recovery("the progress of " + name,
                       fmt::format("the application stopped again after the faults: the last new "
                                   "key of {} came at {}, and its load ended at {}",
                                   stream.name, reports::duration_text(stream.keys.last_new_ns()),
                                   reports::duration_text(end_ns)),
                       "Read the output of --out. A client must keep writing until it exits.");
      }
    }
  }

  // A search lets a fault miss, but a wrong pattern would make all faults of its role miss.
  void doubt_unseen_roles() {
    for (const FaultSpec& fault : cluster_.cell.faults) {
      const std::string& role = fault.on.value;
      if (fault.on.by != faults::Selector::By::role || spec_.with_role_line(role).empty() ||
          commands_.shown_roles.contains(role))
        continue;
      return doubt(DoubtKind::program, "the role " + role,
                   fmt::format("no line has matched the pattern of the role {}", role),
                   "Compare role_lines with the output, which --out keeps.");
    }
  }

  void judge_progress(const reports::FaultSpan& span) {
    const std::set<std::string> names = progress_facts_of(cluster_);
    for (const std::string& name : names)
      reports::judge_progress(name, commands_.facts.at(name), span, report_);
    for (const CommandNode& each : commands_.all()) {
      if (each.spec.role != CommandRole::server || each.spec.restarts || each.node.alive())
        continue;
      for (std::string& stall : report_.stalls)
        stall += fmt::format("; {} has ended, and has \"restart\": false", each.spec.name);
    }
    if (const std::int64_t first_ns = cluster_.wire.work.first_delivery_ns();
        first_ns > span.first_ns && !names.empty() && report_.doubts.empty()) {
      doubt(DoubtKind::incomplete, "the first delivery",
            "the first fault came before the first delivery to a consumer, which was at " +
                reports::duration_text(first_ns),
            "Lengthen phases/warm beyond that time.");
    }
    if (!names.empty() || checks_of(cluster_).empty()) return;
    doubt(DoubtKind::incomplete, "progress",
          "nothing shows that the application works during and after the faults",
          "Add a check with a fact of a client or a server.");
  }

  bool has_failed_verifier(const std::string& fact) const {
    return std::ranges::any_of(spec_.sources_of(fact), [this](const CommandSpec* source) {
      return end_.failed_verifiers.contains(source->name);
    });
  }

  void judge_check(const reports::FactCheck& check) {
    reports::CheckReport& report = report_.checks.emplace_back(run_check(check, commands_.facts));
    // The final power loss can erase a wrong key, and its restarts can deliver a missing one.
    const auto before = end_.before_power_loss.find(check.text());
    const bool has_earlier_answer = before != end_.before_power_loss.end();
    const bool had_failed = has_earlier_answer && before->second.failed > 0;
    if (had_failed) report = before->second;
    if (check.kind == CheckKind::once) report.redeliveries = redeliveries_for(check).all;
    if (had_failed && !cluster_.wire.work.group_without_checker()) {
      report.tested = true;
      return;
    }
    // The keys that an application lacks because it is down are not lost.
    const bool is_late = check.kind == CheckKind::every && report.failed > 0;
    report.answered = false;
    if (has_failed_verifier(check.fact) || has_failed_verifier(check.in) ||
        (is_late && !report_.stalls.empty()))
      return;
    report.broken_by_final_power_loss = report.failed > 0 && has_earlier_answer && !had_failed;
    std::optional<reports::Doubt> found = doubt_of_keys(report, commands_.facts);
    if (report.broken_by_final_power_loss) found.reset();
    // More time can cure a missing key, and it can break each of the other checks.
    if (!end_.is_idle &&
        (found || (check.kind == CheckKind::every ? is_late : report.failed == 0))) {
      return doubt(
          DoubtKind::incomplete, check.text(),
          fmt::format("'{}' has no answer, because the application was still working, or "
                      "a delayed message, a retry or a transaction's check was still to come{}",
                      check.text(), is_late ? "; " + reports::failure_text(report) : ""),
          remedy_for_work());
    }
    // So can the outcome of a transaction.
    if (const std::optional<std::string> group = cluster_.wire.work.group_without_checker();
        group && (is_late || report.failed == 0)) {
      return doubt(
          DoubtKind::incomplete, "transactions",
          fmt::format(
              "the producer group {} has sent transactional messages, and none of its members "
              "runs at the end to answer the broker's checks",
              *group),
          "Run a producer of that group as a server too, without a load of its own.");
    }
    if (found) return report_.doubts.push_back(with_last_lines(std::move(*found), check));
    if (report.failed == 0 && check.at_least > 0 && lacks_evidence(check)) return;
    report.answered = true;
    const bool lacks_redelivery = check.kind == CheckKind::once && report.failed == 0 &&
                                  redeliveries_for(check).after_processing == 0;
    report.tested = report.examined > 0 && !lacks_redelivery;
    if (lacks_redelivery && check.at_least > 0) doubt_once(check);
  }

  // Adds a doubt, and returns true, if a check that holds would also hold after a loss or a stall.
  bool lacks_evidence(const reports::FactCheck& check) {
    std::optional<reports::Doubt> found;
    if (check.kind == CheckKind::every && !is_named_as_deliveries(check.fact))
      found = doubt_of_reused_keys(check, commands_.facts, deliveries_repeated_to(check.fact));
    // Another doubt or a stall about the progress says more.
    if (!found && span_ && !check.in.empty() && has_progress_)
      found = doubt_of_late_keys(check, commands_.facts, *span_);
    if (found) report_.doubts.push_back(*found);
    return found.has_value();
  }

  bool is_named_as_deliveries(const std::string& fact) const {
    return std::ranges::count(spec_.checks, fact, &reports::FactCheck::deliveries) > 0;
  }

  // Returns the redeliveries to the programs that print this fact.
  std::int64_t deliveries_repeated_to(const std::string& fact) const {
    std::int64_t sum = 0;
    for (const auto& entry : cluster_.wire.work.groups()) {
      const auto consumes = [&entry](const CommandSpec* source) {
        return entry.second.programs.contains(source->name);
      };
      sum += std::ranges::any_of(spec_.sources_of(fact), consumes) ? entry.second.redeliveries : 0;
    }
    return sum;
  }

  reports::Doubt with_last_lines(reports::Doubt found, const reports::FactCheck& check) const {
    for (const std::string& name : {check.fact, check.in}) {
      if (name.empty() || commands_.facts.at(name).keys() > 0) continue;
      const CommandNode& source = commands_.named(spec_.sources_of(name).front()->name);
      found.text +=
          fmt::format(". {} should print {}. {}", source.spec.name, name, source.last_lines());
      break;
    }
    return found;
  }

  // Returns the consumer groups of a program, or its name if it has none.
  std::string audience_of(const std::string& program) const {
    std::string groups;
    for (const auto& [group, counts] : cluster_.wire.work.groups())
      groups += counts.programs.contains(program) ? " " + group : "";
    return groups.empty() ? program : groups;
  }

  // Only the checked keys count. Each consumer group rightly gets a message once, so it returns the
  // repetitions within the group that has the fewest.
  Redeliveries redeliveries_in_fact(const reports::FactCheck& check) const {
    std::set<std::pair<std::string, std::string>> seen;
    std::map<std::string, std::int64_t> repeated;
    for (const reports::FactLine& line : commands_.facts.at(check.deliveries).lines()) {
      if (commands_.facts.at(check.fact).find(line.key).empty()) continue;
      const std::string audience = audience_of(line.program);
      repeated[audience] += seen.emplace(audience, line.key).second ? 0 : 1;
    }
    const std::int64_t fewest =
        repeated.empty() ? 0 : std::ranges::min(repeated | std::views::values);
    return {fewest, fewest, ""};
  }

  // If several consumer groups could have repeated a key, it returns the one with the fewest.
  Redeliveries redeliveries_for(const reports::FactCheck& check) const {
    if (commands_.facts.contains(check.deliveries)) return redeliveries_in_fact(check);
    std::set<std::string> programs = {check.deliveries};
    for (const CommandSpec* const source : spec_.sources_of(check.fact)) {
      if (check.deliveries.empty()) programs.insert(source->name);
    }
    std::set<Redeliveries> all;
    std::set<Redeliveries> own;
    for (const auto& [group, counts] : cluster_.wire.work.groups()) {
      const Redeliveries each{counts.after_processing, counts.redeliveries, group};
      all.insert(each);
      for (const std::string& program : counts.programs) {
        if (programs.contains(program)) own.insert(each);
      }
    }
    if (own.empty() && check.deliveries.empty()) own = all;
    return own.empty() ? Redeliveries() : *own.begin();
  }

  // The run without faults is only the control of the others. And if some faults aim at a
  // redelivery, the others need none.
  void doubt_once(const reports::FactCheck& check) {
    const auto has_faults = [](const auto& set) { return !set.second.empty(); };
    if (cluster_.cell.faults.empty() && std::ranges::any_of(cluster_.drill.fault_sets, has_faults))
      return;
    const auto aims = [](const auto& set) { return aims_at_redelivery(set.second); };
    if (!aims_at_redelivery(cluster_.cell.faults) &&
        std::ranges::any_of(cluster_.drill.fault_sets, aims))
      return;
    const Redeliveries found = redeliveries_for(check);
    std::string why = "the consumer group " + found.group + " got no message twice";
    std::string remedy =
        "Kill the consumer while it works. Or put once into a check of its own, and limit that "
        "with 'cells'.";
    if (!span_ && !cluster_.cell.faults.empty()) {
      why = "no fault took effect";
      remedy = "Check when the faults fire.";
    } else if (commands_.facts.contains(check.deliveries)) {
      why = fmt::format("{} does not show a key of {} twice for each of its consumers",
                        check.deliveries, check.fact);
    } else if (found.group.empty() || found.all > 0) {
      why = found.all > 0 ? "each redelivery followed a delivery that had failed, was discarded in "
                            "a rebalance, or came just before the fault"
                          : "no delivery was seen in RocketMQ's protocol";
      remedy =
          "Kill the consumer while it works. Or print a fact after each delivery is processed, and "
          "name it with 'deliveries'.";
    } else if (cluster_.wire.work.groups().size() > 1 && check.deliveries.empty()) {
      remedy += " If that group does not matter, name the consumer with 'deliveries'.";
    } else {
      remedy +=
          " If a producer repeats its work in new messages, print a fact for each delivery, and "
          "name it with 'deliveries'.";
    }
    doubt(DoubtKind::untested, check.text(),
          fmt::format("'{}' was not tested, because {}", check.text(), why), remedy);
  }

  void doubt_model() {
    std::string what;
    if (cluster_.wire.work.has_timed_messages()) what = "a program has used timed messages";
    if (const auto& refused = cluster_.wire.work.refused_requests(); !refused.empty())
      what = fmt::format("{} has used the request {}", refused.begin()->second,
                         refused.begin()->first);
    if (!what.empty())
      discard_answers(what + ", which the model lacks", "Use --world sim-rocketmq.");
  }

  void doubt_shared_client_id() {
    const std::string& text = cluster_.wire.work.shared_client_id();
    if (text.empty()) return;
    discard_answers(text + ", so they take the same queues",
                    "A client may be unable to find its address in the simulator. Give each an "
                    "instance name of its own.");
  }

  // What the application did then says nothing about a real deployment.
  void discard_answers(const std::string& text, const std::string& remedy) {
    report_.stalls.clear();
    for (reports::CheckReport& report : report_.checks) report.answered = false;
    report_.doubts = {{.kind = DoubtKind::unsimulated, .text = text, .remedy = remedy}};
  }

  const Cluster& cluster_;
  const CommandNodes& commands_;
  const ApplicationSpec& spec_;
  const ApplicationEnd& end_;
  std::optional<reports::FaultSpan> span_;  // It is empty if no fault took effect.
  bool has_progress_ = false;
  reports::ApplicationReport report_;
};

}  // namespace

reports::ApplicationReport report_application(const Cluster& cluster, const ApplicationEnd& end,
                                              const PhaseTimes& times) {
  return ApplicationJudge(cluster, end, span_of(cluster.faults.statuses(), times, end.load_ran))
      .judge();
}

}  // namespace drydock::scenarios
