#include "reports/verdict/damage.hpp"

#include <algorithm>

#include "reports/expect/expect.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// An expectation about one group allows a loss in that group only.
bool allow_loss(const std::vector<Expectation>& expectations, const RunResult& run) {
  if (allow(expectations, Metric::acked_loss)) return true;
  const auto is_excused = [&expectations](const GroupReport& group) {
    return group.lost == 0 || std::ranges::any_of(expectations, [&group](const Expectation& each) {
             return each.metric == Metric::group_acked_loss && allows_some(each) &&
                    (each.process.empty() || each.process == group.name);
           });
  };
  return !run.groups.empty() && std::ranges::all_of(run.groups, is_excused);
}

std::string corruption_note(const LossReport& loss) {
  std::string note = std::to_string(loss.corrupt) + " corrupt messages, ranges or queue entries";
  if (!loss.damage.empty()) note += ": " + loss.damage.front();
  return loss.corrupt > 1 ? note + ", ..." : note;
}

std::string loss_note(const LossReport& loss) {
  std::string note =
      counted(static_cast<std::int64_t>(loss.lost.size()), "acknowledged message") + " lost";
  const auto unread = std::ranges::find_if(
      loss.lost, [](const LostMessage& message) { return message.in_log_at >= 0; });
  if (unread == loss.lost.end()) return note;
  return note + ", " + std::to_string(loss.lost_in_log()) +
         " of them in the log but not in their queues: " + text_of_unread(*unread);
}

// What only a reader of the final store can find.
void find_damage_of_store(const RunResult& run, const std::vector<Expectation>& expectations,
                          std::vector<Damage>& found) {
  const LossReport& loss = run.loss;
  const std::int64_t allowed = allow(expectations, Metric::torn_records) ? loss.torn : 0;
  if (loss.corrupt > allowed && !allow(expectations, Metric::corruption)) {
    found.push_back({"corruption", corruption_note(loss)});
  }
  if (loss.phantoms > 0) {
    found.push_back({"phantom", counted(loss.phantoms, "stored message") + " that no client sent"});
  }
  if (!loss.lost.empty() && !allow_loss(expectations, run)) {
    found.push_back({loss.lost_in_log() > 0 ? "not-in-queue" : "acked-loss", loss_note(loss)});
  }
  if (run.order.violations > 0 && !allow(expectations, Metric::order_violations)) {
    found.push_back({"order", counted(run.order.violations, "message") +
                                  " stored after one that was sent later"});
  }
  if (run.deliveries.skipped > 0 && !allow(expectations, Metric::delivery_skipped)) {
    found.push_back({"delivery-skipped",
                     counted(run.deliveries.skipped, "message") + " skipped by a consumer"});
  }
  if (run.deliveries.out_of_key_order > 0 && !allow(expectations, Metric::delivered_out_of_order)) {
    found.push_back({"key-order", counted(run.deliveries.out_of_key_order, "message") +
                                      " processed after a later one with the same sharding key"});
  }
  const LedgerReport& effects = run.deliveries.effects;
  if (effects.missing > 0 && !allow(expectations, Metric::effects_missing)) {
    found.push_back(
        {"effect-missing", counted(effects.missing, "order") + " consumed without effect"});
  }
  if (effects.twice > 0 && !allow(expectations, Metric::effects_twice)) {
    found.push_back({"effect-twice", counted(effects.twice, "order") + " processed twice"});
  }
}

// A group that cannot be read does not hide the loss of another one.
void find_loss_of_read_groups(const RunResult& run, const std::vector<Expectation>& expectations,
                              std::vector<Damage>& found) {
  if (allow_loss(expectations, run)) return;
  for (const GroupReport& group : run.groups) {
    if (group.lost == 0) continue;
    found.push_back(
        {"acked-loss", counted(group.lost, "acknowledged message") + " lost in " + group.name});
  }
}

// What a shared disk has seen itself.
void find_damage_of_ownership(const RunResult& run, const std::vector<Expectation>& expectations,
                              std::vector<Damage>& found) {
  if (run.ownership.stale_reads > 0 && !allow(expectations, Metric::stale_reads)) {
    found.push_back({"stale-read", counted(run.ownership.stale_reads, "block") +
                                       " read from a stale cache after a takeover"});
  }
  if (run.ownership.foreign_writes > 0 && !allow(expectations, Metric::foreign_writes)) {
    found.push_back({"foreign-write",
                     counted(run.ownership.foreign_writes, "block") +
                         " written by a host that did not own the disk, or from a stale cache"});
  }
}

void find_damage_of_fencing(const RunResult& run, const std::vector<Expectation>& expectations,
                            std::vector<Damage>& found) {
  const auto find = [&](Metric metric, const char* checker, const std::string& what) {
    const std::int64_t count = value_of({.metric = metric}, run).value_or(0);
    if (count == 0 || allow(expectations, metric)) return;
    found.push_back({checker, what + ", " + counted(count, "time")});
  };
  find(Metric::dual_writers, "dual-writers",
       run.has_sends() ? "both nodes ran the broker and could write"
                       : "both nodes ran the program and could write");
  find(Metric::unfenced_takeovers, "unfenced-takeover", "a node took over without the reservation");
  find(Metric::interrupted_recoveries, "interrupted-recovery",
       "a node was preempted while it was still recovering");
  find(Metric::blind_renewals, "blind-renewal", "the lease was renewed while the data path hung");
  const bool lost_store =
      std::ranges::contains(run.health.troubles, TroubleKind::store_erased, &Trouble::kind);
  find(Metric::shared_epochs, "shared-epoch",
       lost_store ? "two brokers were masters in one epoch, in a run in which stores without a "
                    "persistent volume were erased"
                  : "two brokers were masters in one epoch");
}

void find_damage_of_deferred(const RunResult& run, const std::vector<Expectation>& expectations,
                             std::vector<Damage>& found) {
  const auto find = [&](Metric metric, const char* checker, const std::string& what) {
    const std::int64_t count = value_of({.metric = metric}, run).value_or(0);
    if (count == 0 || allow(expectations, metric)) return;
    found.push_back({checker, counted(count, "message") + " " + what});
  };
  find(Metric::retry_lost, "retry-lost", "sent back by a consumer and never delivered again");
  find(Metric::delayed_early, "delayed-early", "delivered before the delay had passed");
  find(Metric::transaction_leaked, "transaction-leaked", "released without a commit");
  find(Metric::pop_lost, "pop-lost",
       "that a pop consumer has not acked, and that the broker does not offer to it");
  const bool elected = run.failover && !run.failover->elections.empty();
  find(Metric::pop_early, "pop-early",
       std::string("popped again before the invisible time had passed") +
           (elected ? "; the known defect pop-buffer-cleared does that after an election" : ""));
}

void find_broken_properties(const RunResult& run, std::vector<Damage>& found) {
  for (const RunProperty property : broken_properties(run)) {
    const std::string name(drydock::name_of(property));
    found.push_back({name, "the property " + name + " did not always hold"});
  }
}

}  // namespace

std::vector<Damage> damage_of(const RunResult& run, const std::vector<Expectation>& expectations) {
  std::vector<Damage> found;
  if (run.loss.read) {
    find_damage_of_store(run, expectations, found);
  } else {
    find_loss_of_read_groups(run, expectations, found);
  }
  find_damage_of_ownership(run, expectations, found);
  find_damage_of_fencing(run, expectations, found);
  find_damage_of_deferred(run, expectations, found);
  if (!allow(expectations, Metric::properties_broken)) find_broken_properties(run, found);
  return found;
}

}  // namespace drydock::reports
