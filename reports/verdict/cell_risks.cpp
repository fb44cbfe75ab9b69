#include "reports/verdict/cell_risks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/expect/expect.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

class RiskFinder {
 public:
  RiskFinder(const RunResult& run, const std::vector<Expectation>& expectations)
      : run_(run), expectations_(expectations) {}

  std::vector<RiskNote> find() {
    for (const Account& account : run_.accounts) find_in(account);
    find_outages();
    if (run_.application) find_in(*run_.application);
    for (const CopyAudit& copy : run_.copies) find_in(copy);
    for (const Trouble& trouble : run_.health.troubles) find_in(trouble);
    for (const FaultFact& fault : run_.faults) find_unread_damage(fault);
    for (const FaultFact& fault : run_.faults) find_failed_probe(fault);
    find_failed_producers();
    const std::int64_t dead_letters = run_.deferred.retries.value_or(RetryReport()).dead_letters;
    if (dead_letters > 0 && !predicts({Metric::retry_dead_letters})) {
      add(RiskKind::undelivered,
          counted(dead_letters, "message") + " went to the dead-letter topic");
    }
    if (run_.loss.replicas_unequal > 0 && !predicts({Metric::replicas_unequal})) {
      add(RiskKind::damaged_copy,
          "a slave differs from its master in " + counted(run_.loss.replicas_unequal, "record"));
    }
    return std::move(risks_);
  }

 private:
  void add(RiskKind kind, std::string text) {
    if (std::ranges::count(risks_, kind, &RiskNote::kind) == 0)
      risks_.push_back({kind, std::move(text)});
  }

  // Returns true if an expectation accepts that one of these metrics is above 0, or is `never`.
  bool predicts(std::initializer_list<Metric> metrics) const {
    return std::ranges::any_of(expectations_, [&metrics](const Expectation& each) {
      return std::ranges::count(metrics, each.metric) > 0 &&
             (is_time(each.metric) ? !each.bound : allows_some(each));
    });
  }

  bool predicts_none(Metric metric) const {
    return std::ranges::any_of(expectations_, [metric](const Expectation& each) {
      return each.metric == metric && !each.allowance && holds_for(each, 0) && !allows_some(each);
    });
  }

  void find_in(const Account& account) {
    using enum Metric;
    const bool has_more_topics =
        !account.group.empty() &&
        std::ranges::count(run_.accounts, account.group, &Account::group) > 1;
    const auto share = [&](std::int64_t count) {
      return fmt::format(
          "{} of {}{} {}", count_text(count), counted(account.acked, "acked message"),
          has_more_topics ? " in the topic " + account.topic : "", count == 1 ? "was" : "were");
    };
    if (account.deleted_unread > 0 && !predicts({expired, expired_unread, deleted_with_topic}))
      add(RiskKind::deleted_unread, share(account.deleted_unread) + " deleted unread");
    if (account.unchecked > 0 && run_.loss.read && !predicts({expired})) {
      add(RiskKind::unchecked,
          share(account.unchecked) + " deleted before a consumer or the verification read them");
    }
    if (account.sends > 0 && account.acked == 0 && !predicts_none(send_acked) &&
        !predicts({failed_starts})) {
      add(RiskKind::dead_topic,
          account.topic.empty() ? "no write succeeded"
                                : fmt::format("no send to the topic {} succeeded", account.topic));
    }
    const bool got_nothing = !account.group.empty() && account.delivered == 0;
    // No message may have had the group's tag.
    const bool untested = account.not_owed == account.acked && !run_.deferred.transactions;
    const std::int64_t late = !got_nothing ? account.overdue
                              : untested   ? account.acked
                                           : account.waiting;
    if (late > 0 && !predicts({undelivered, delivery_first, delivery_recovery}) &&
        !predicts_none(delivered) && (account.overdue > 0 || !predicts({delayed_waiting}))) {
      const std::string text =
          account.overdue > 0
              ? fmt::format("{} not delivered to {}", share(late), account.group)
              : fmt::format("{} got no message{} before the run ended", account.group,
                            std::ranges::count(run_.accounts, account.group, &Account::group) > 1
                                ? " of the topic " + account.topic
                                : "");
      // Each topic of a group has its own account.
      const auto known = std::ranges::find(risks_, RiskKind::undelivered, &RiskNote::kind);
      if (known != risks_.end() &&
          std::ranges::count(run_.accounts, account.group, &Account::group) > 1)
        known->text += ", and " + text;
      add(RiskKind::undelivered, text);
    }
  }

  void find_in(const ApplicationReport& application) {
    if (!application.has_own_load && !run_.loss.lost.empty())
      add(RiskKind::loss,
          "the brokers lost " + counted(std::ssize(run_.loss.lost), "acked message"));
    if (!application.has_own_load && run_.deliveries.skipped > 0)
      add(RiskKind::skipped, "a consumer skipped " + counted(run_.deliveries.skipped, "message"));
    if (application.cluster_is_down) add(RiskKind::stays_down, "the cluster took no writes again");
    for (const CheckReport& report : application.checks) {
      if (report.unconfirmed == 0) continue;
      add(RiskKind::unconfirmed,
          fmt::format("{} has {} without SEND_OK, which RocketMQ may lose", report.check.fact,
                      counted(report.unconfirmed, "key")));
    }
    for (const ProgramSummary& program : application.programs) {
      if (program.crashes == 0) continue;
      add(RiskKind::program_crash,
          fmt::format("{} crashed {}: {}", program.name, counted(program.crashes, "time"),
                      program.last_crash));
    }
  }

  void find_failed_probe(const FaultFact& step) {
    if (step.kind != "load.start" || step.began_ns < 0 || predicts_none(Metric::send_acked)) return;
    const auto sends = std::ranges::find(run_.sends, step.target, &SendsReport::producer);
    if (sends == run_.sends.end() || sends->acked == 0)
      add(RiskKind::dead_topic, fmt::format("no send of {} succeeded", step.target));
  }

  // The success of other producers hides this one in the figures of its topic.
  void find_failed_producers() {
    using enum Metric;
    if (run_.application || run_.sends.empty() || run_.sends.front().acked == 0 ||
        std::ranges::count(risks_, RiskKind::stays_down, &RiskNote::kind) > 0 ||
        std::ranges::count(risks_, RiskKind::dead_topic, &RiskNote::kind) > 0 ||
        predicts_none(send_acked) ||
        predicts({rto, rto_fault, rto_client, group_outage, failed_starts}))
      return;
    for (const SendsReport& own : run_.sends) {
      if (own.failed_last > 0)
        add(RiskKind::dead_producer,
            fmt::format("the producer {} was not working at the end, after {}", own.producer,
                        counted(own.failed_last, "failed send")));
    }
  }

  void find_outages() {
    using enum Metric;
    if (!run_.fault_took_effect() || run_.all_sent || !run_.has_sends() ||
        predicts({rto, rto_fault, rto_client, group_outage, failed_starts}))
      return;
    if (!run_.rto.fault_ns || !run_.rto.client_ns)
      add(RiskKind::stays_down, endless_outage_text(run_));
    for (const GroupReport& group : run_.groups) {
      if (!group.resumed) add(RiskKind::stays_down, group.name + " took no writes at the end");
    }
  }

  void find_in(const CopyAudit& copy) {
    using enum Metric;
    if (copy.state == CopyState::damaged && !predicts({replicas_unequal, latent_loss})) {
      const bool cached = std::ranges::any_of(run_.health.troubles, [&](const Trouble& each) {
        return each.kind == TroubleKind::failed_write && each.broker == copy.broker &&
               !lost_its_cache(
                   *std::ranges::find(run_.replicas, copy.broker, &ReplicaFacts::broker),
                   each.first_ns);
      });
      add(RiskKind::damaged_copy,
          fmt::format("{} would lose {} {}, because {}", copy.broker,
                      counted(copy.missing, "acked message"),
                      !cached      ? (copy.leads ? "at its next restart" : "as the next master")
                      : copy.leads ? "at its next reboot"
                                   : "as the master after a reboot",
                      cached ? "failed writes left data only in its page cache" : copy.detail));
    }
    if (copy.state == CopyState::no_start && !predicts({failed_starts, process_deaths})) {
      add(RiskKind::broker_down, fmt::format("{} {} not start again ({})", copy.broker,
                                             copy.compared > 0 ? "would" : "did", copy.detail));
    }
    if (copy.state == CopyState::unchecked && run_.loss.read) {
      add(RiskKind::unchecked,
          fmt::format("the copy of {} was not checked, because {}", copy.broker, copy.detail));
    }
  }

  void find_in(const Trouble& trouble) {
    if (trouble.kind == TroubleKind::repair && !predicts({Metric::failed_starts})) {
      add(RiskKind::broker_down,
          fmt::format("{} did not start until damaged files such as {} were removed",
                      trouble.broker, trouble.detail));
    }
    const auto broker = std::ranges::find(run_.replicas, trouble.broker, &ReplicaFacts::broker);
    if (broker == run_.replicas.end() || broker->destroyed) return;
    if (trouble.kind == TroubleKind::diverged_slave && !broker->read &&
        !predicts({Metric::replicas_unequal, Metric::latent_loss}))
      add(RiskKind::damaged_copy,
          "the log of " + trouble.broker + " has diverged from its master's");
    // The rest stands in for the audit, which runs on Linux do not have.
    if (!run_.copies.empty()) return;
    const bool failed_start = trouble.kind == TroubleKind::failed_start;
    if ((failed_start || trouble.kind == TroubleKind::process_death) && !broker->serving &&
        !predicts({Metric::failed_starts, Metric::process_deaths})) {
      add(RiskKind::broker_down,
          trouble.broker + (failed_start ? " did not start again" : " crashed and stayed down"));
    }
    // A store on a shared disk is read by the host that has mounted it last.
    if (trouble.kind == TroubleKind::failed_write && broker->read &&
        run_.scope.lacks.contains(DrillPart::shared_disk) && run_.loss.lost.empty() &&
        !lost_its_cache(*broker, trouble.first_ns)) {
      add(RiskKind::unchecked,
          fmt::format("writes to the disk of {} failed, and verification read its page cache",
                      trouble.broker));
    }
  }

  void find_unread_damage(const FaultFact& fault) {
    if (fault.began_ns < 0 || !run_.loss.read || run_.scope.replica_records > 0 ||
        !run_.copies.empty() || (fault.kind != "fs.corrupt" && fault.kind != "fs.remove"))
      return;
    // A broker that refuses to start has shown its damage.
    if (std::ranges::count(risks_, RiskKind::broker_down, &RiskNote::kind) > 0) return;
    for (const ReplicaFacts& replica : run_.replicas) {
      if (replica.read || replica.destroyed || !fault.hits(replica.host)) continue;
      add(RiskKind::unchecked, fmt::format("{} hit {}, and verification did not read that copy",
                                           fault.kind, replica.broker));
    }
  }

  bool lost_its_cache(const ReplicaFacts& broker, std::int64_t since_ns) const {
    return std::ranges::any_of(run_.faults, [&](const FaultFact& fault) {
      const bool reboots = fault.kind == "host.power-loss" || fault.kind == "host.panic" ||
                           fault.kind == "fs.read-only";
      return reboots && fault.hits(broker.host) && fault.ended_ns >= since_ns;
    });
  }

  const RunResult& run_;
  const std::vector<Expectation>& expectations_;
  std::vector<RiskNote> risks_;
};

}  // namespace

std::vector<RiskNote> risks_in(const RunResult& run, const std::vector<Expectation>& expectations) {
  return RiskFinder(run, expectations).find();
}

}  // namespace drydock::reports
