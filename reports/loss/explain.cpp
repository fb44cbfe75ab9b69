#include "reports/loss/explain.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/diagnosis/troubles.hpp"
#include "reports/loss/kinds.hpp"
#include "reports/loss/provenance.hpp"
#include "reports/loss/stopped_files.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// Faults of one host or process: what they do depends on who was there.
bool hits_one(const std::string& fault) {
  return fault == "process.kill" || fault == "host.power-loss" || fault == "host.panic" ||
         fault == "host.destroy" || fault == "disk.wipe";
}

bool destroys_disk(const LossMechanism& m) {
  return m.fault == "host.destroy" && m.detail != kSharedDiskSurvives;
}

// Of the brokers that were hit: "" if the master was, or " of s, not of the master".
std::string whose(const LossMechanism& m) {
  if (m.hit_master) return "";
  std::string names;
  for (const std::string& broker : m.hit) names += (names.empty() ? "" : " and ") + broker;
  return " of " + names + ", not of the master";
}

// What becomes of commands that fail: a file's data is given up in memory, a file system's own
// blocks stop the file system.
std::string effect_of_errors(const LossMechanism& m) {
  const std::string own = m.file_system == "xfs" ? "the log of xfs" : "the journal";
  const bool data_too = m.file_system == "ext4, data=journal";
  const std::string commits = " fails the writes of " + own +
                              (data_too ? ", and so those of the data in it" : "") +
                              ": nothing that needs a commit becomes durable";
  const std::string data = data_too ? " fails the journal's checkpoint writes"
                                    : " leaves pages marked clean that never reached the disk";
  if (m.detail.starts_with("reads")) return m.what + " changes nothing in memory or on the disk";
  if (m.detail.starts_with("flushes")) {
    return m.what + " leaves unflushed data in the disk's cache";
  }
  if (m.detail.starts_with("journal")) return m.what + commits;
  if (m.detail.starts_with("data-writes")) return m.what + data;
  return m.what + data + ", and fails the writes of " + own;
}

// What the fault does to bytes that a program has stored; design, section 3.
std::string effect_of(const LossMechanism& m) {
  if (m.fault.empty() && m.takeovers > 0) return "the disk was taken over";
  if (m.fault.empty()) return m.planned ? "no fault took effect" : "there was no fault";
  if (m.fault == "disk.hang" || m.fault == "disk.slow") {
    return m.what + " destroys no data in memory or on disk";
  }
  if (m.fault == "disk.error") return effect_of_errors(m);
  if (m.fault == "net.stray-client") return "net.stray-client touches neither memory nor disks";
  if (m.fault == "fs.remove") return "fs.remove deletes " + m.detail + " from its host";
  if (m.fault == "fs.sync") return "fs.sync only writes back dirty pages";
  if (m.fault == "fs.lock") return "fs.lock leaves memory and disks as they are";
  if (m.fault == "fs.corrupt") return m.what + " changes what was stored";
  if (m.fault == "fs.read-only") return "fs.read-only prevents all further writes";
  if (m.fault.starts_with("net.") || m.fault.starts_with("clock.") || m.fault.ends_with(".pause")) {
    return m.what + " leaves memory and disks as they are";
  }
  if (!hits_one(m.fault)) return m.fault + " happened";
  if (m.hit.empty()) return m.fault + " on " + m.target + " touches no broker's log";
  if (m.fault == "process.kill") return "process.kill leaves the page cache intact";
  if (m.fault == "disk.wipe") return "disk.wipe empties the disk" + whose(m);
  if (destroys_disk(m)) {
    return m.hit_master ? "host.destroy destroys the master's disk"
                        : "host.destroy destroys the disk" + whose(m);
  }
  return m.fault + " discards the dirty pages of the page cache" + whose(m);
}

// Whether the fault can have done something to what no flush had covered: that is counted of the
// master's log.
bool concerns_master(const LossMechanism& m) { return !hits_one(m.fault) || m.hit_master; }

// That of the run's start. `group`: of one of the replicas.
const ReplicaFacts& master_of(const RunResult& run, std::int32_t group) {
  return *std::ranges::find(run.replicas, group, &ReplicaFacts::group);
}

// The master of the group that the fault has hit; else the first one. There are replicas.
const ReplicaFacts& master_hit(const RunResult& run) {
  const FaultFact* const fault = run.fault();
  for (const ReplicaFacts& replica : run.replicas) {
    const bool hit = fault != nullptr && (fault->hits(replica.host) || fault->hits(replica.broker));
    if (hit) return master_of(run, replica.group);
  }
  return run.replicas.front();
}

// A fault of one group's host says nothing about the unflushed messages of the other groups.
std::int64_t at_risk_in_groups_hit(const RunResult& run) {
  std::set<std::size_t> groups;
  const FaultFact* const fault = run.fault();
  for (const ReplicaFacts& replica : run.replicas) {
    if (fault != nullptr && (fault->hits(replica.host) || fault->hits(replica.broker))) {
      groups.insert(static_cast<std::size_t>(replica.group));
    }
  }
  if (run.groups.empty() || groups.empty() || !run.loss.read) return run.loss.at_risk;
  std::int64_t count = 0;
  for (const std::size_t group : groups) count += run.groups.at(group).at_risk;
  return count;
}

void take_fault(const RunResult& run, LossMechanism& m) {
  m.planned = m.planned || run.fault() != nullptr;
  const auto effective = [](const FaultFact& fault) { return fault.breaks && fault.began_ns >= 0; };
  if (std::ranges::count_if(run.faults, effective) > 1) m.several_faults = true;
  if (!m.fault.empty() || !run.fault_took_effect()) return;
  m.fault = run.fault()->kind;
  m.what = run.fault()->what();
  m.target = run.fault()->target;
  m.detail = run.fault()->detail;
  m.file_system = run.fault()->file_system;
  for (const ReplicaFacts& replica : run.replicas) {
    if (!run.fault()->hits(replica.host) && !run.fault()->hits(replica.broker)) continue;
    m.hit.push_back(replica.broker);
    if (&replica == &master_of(run, replica.group)) m.hit_master = true;
  }
}

std::string flush_age(const LossMechanism& m) {
  if (m.runs_with_flush_age == 0) return "no flush had completed before";
  if (m.runs_with_flush_age == 1) {
    return "the last flush was " + duration_text(m.flush_age_median_ns) + " old";
  }
  return "the last flush was " + duration_text(m.flush_age_min_ns) + " to " +
         duration_text(m.flush_age_max_ns) + " old (median " +
         duration_text(m.flush_age_median_ns) + ")";
}

void count_copies(const RunResult& run, LossMechanism& m) {
  if (run.replicas.size() < 2) return;
  m.copies.resize(run.replicas.size());
  for (std::size_t i = 0; i < run.replicas.size(); ++i) m.copies[i].broker = run.replicas[i].broker;
  for (const LostMessage& message : run.loss.lost) {
    if (message.in_log_at >= 0) continue;
    for (std::size_t i = 0; i < message.copies.size(); ++i) {
      if (run.replicas[i].group != message.group) continue;
      ++m.copies[i].of_fate[static_cast<std::size_t>(message.copies[i])];
    }
  }
}

// Returns true if the broker has ever been a master, so that its log was the one that counts.
bool was_master(const RunResult& run, const std::string& broker) {
  const auto replica = std::ranges::find(run.replicas, broker, &ReplicaFacts::broker);
  return replica != run.replicas.end() && !replica->master_begins.empty();
}

void take_root(const RunResult& run, LossMechanism& m) {
  for (const Trouble& trouble : run.health.troubles) {
    const bool erased =
        trouble.kind == TroubleKind::store_erased && was_master(run, trouble.broker);
    const bool loses = (trouble.kind == TroubleKind::second_master && !m.kept_on.empty()) ||
                       ((trouble.kind == TroubleKind::diverged_slave ||
                         trouble.kind == TroubleKind::failed_write) &&
                        was_master(run, trouble.broker));
    if ((!loses && !erased) || !m.root.empty()) continue;
    m.root = cause_of(trouble, run).text;
    m.store_erased = erased;
    m.second_master = trouble.kind == TroubleKind::second_master;
  }
}

// The history of one lost message stands for those of all.
void take_example(const RunResult& run, LossMechanism& m) {
  if (!m.example.empty()) return;
  for (const LostMessage& message : run.loss.lost) {
    const std::string copies = describe_copies(run, message);
    if (copies.empty()) continue;
    m.example = "message " + std::to_string(message.key) + " of seed " + std::to_string(run.seed) +
                ": " + copies;
    return;
  }
}

// A broker that still has it, the one that readers have before others; null: none, or it was not
// traced.
const ReplicaFacts* keeper_of(const RunResult& run, const LostMessage& message) {
  const ReplicaFacts* keeper = nullptr;
  for (std::size_t i = 0; i < message.histories.size() && i < run.replicas.size(); ++i) {
    if (message.histories[i].end != CopyEnd::kept) continue;
    if (keeper == nullptr || run.replicas[i].read) keeper = &run.replicas[i];
  }
  return keeper;
}

// Of the copies that this fault ended, the way in which it took them that says most.
std::string how_taken(const LostMessage& message) {
  const auto ended_so = [&message](CopyEnd end) {
    return std::ranges::any_of(message.histories, [&](const CopyHistory& copy) {
      return copy.end == end && copy.fault == message.last_copy_fault;
    });
  };
  if (ended_so(CopyEnd::disk_cache_lost)) {
    return " from the disk's cache, although the disk had confirmed the flush (disk.flush-lie)";
  }
  if (ended_so(CopyEnd::file_system_lost)) {
    return ", after which the file system could not be mounted";
  }
  if (ended_so(CopyEnd::pool_lost)) return " from the transient pool of its process";
  return "";
}

// Names the faults that took the other copies. The message would have survived without them.
std::string other_takers(const RunResult& run, const LostMessage& message) {
  std::set<std::int32_t> named = {-1, message.last_copy_fault};
  std::string text;
  for (const CopyHistory& copy : message.histories) {
    // A recovery truncates a copy whatever fault preceded it.
    if (copy.end == CopyEnd::cut_by_recovery || !named.insert(copy.fault).second) continue;
    const FaultFact& fault = run.faults.at(static_cast<std::size_t>(copy.fault));
    text += " and to " + fault.kind + " on " + fault.target;
  }
  return text;
}

// How the copies went, the last one first.
std::string end_of_last(const RunResult& run, const LostMessage& message) {
  if (message.last_copy_fault >= 0) {
    const FaultFact& fault = run.faults.at(static_cast<std::size_t>(message.last_copy_fault));
    return "lost to " + fault.kind + " on " + fault.target + how_taken(message) +
           other_takers(run, message);
  }
  if (message.histories.empty()) return "not traced";
  if (std::ranges::count(message.histories, CopyEnd::store_erased, &CopyHistory::end) > 0)
    return "lost with a pod or container";
  const bool none = std::ranges::all_of(
      message.histories, [](const CopyHistory& copy) { return copy.end == CopyEnd::not_received; });
  return none ? "never in a broker's log" : "truncated in a recovery or to follow a master";
}

// A flush matters only if a fault or a takeover can discard what it has not covered.
bool can_lose_unflushed_data(const RunResult& run) {
  return definition_of(Cause::unflushed).has_facts(run) ||
         definition_of(Cause::failed_write).has_facts(run) ||
         definition_of(Cause::store_destroyed).has_facts(run);
}

// Where the master's log stood with it when the fault came.
std::int64_t& place_at_fault(const RunResult& run, const LostMessage& message, LossMechanism& m) {
  if (std::ranges::contains(message.histories, CopyEnd::cut_by_recovery, &CopyHistory::end) &&
      kind_of_message(message, run) == Cause::log_damaged && !can_lose_unflushed_data(run))
    return m.lost_truncated;
  // The replicas begin with the masters, in the order of their groups.
  const auto master = static_cast<std::size_t>(message.group);
  if (!message.copies.empty() && message.copies.at(master) == CopyFate::in_pool) {
    return m.lost_in_pool;
  }
  if (message.behind_last_flush) return m.lost_behind_last_flush;
  if (message.copies.empty()) {
    if (run.missing_probes.contains(Probe::engine_events)) return m.lost_untold;
    return run.fault_took_effect() && !run.replicas.empty() ? m.lost_sent_later : m.lost_untold;
  }
  switch (message.copies[master]) {
    case CopyFate::not_received: return m.lost_not_there;
    case CopyFate::flushed:
    case CopyFate::destroyed: return m.lost_covered;
    case CopyFate::behind_last_flush:
    case CopyFate::in_pool:
    case CopyFate::count_: break;
  }
  return m.lost_untold;
}

void count_lost(const RunResult& run, LossMechanism& m) {
  std::int64_t stranded = run.deferred.delays.value_or(DelayReport()).stranded +
                          run.deferred.transactions.value_or(TransactionReport()).stranded;
  for (const LostMessage& message : run.loss.lost) {
    if (message.in_log_at >= 0) continue;
    const ReplicaFacts* const keeper = keeper_of(run, message);
    if (stranded > 0 && is_unreleased(message, run)) {
      --stranded;
      ++m.stranded;
      continue;
    }
    if (keeper != nullptr) {
      ++(keeper->read ? m.kept_broken : m.kept_on)[keeper->broker];
      continue;
    }
    ++m.lost_with[end_of_last(run, message)];
    ++place_at_fault(run, message, m);
  }
}

const char* text_of(CopyFate fate) {
  switch (fate) {
    case CopyFate::not_received: return "not received yet";
    case CopyFate::destroyed: return "on the destroyed disk";
    case CopyFate::behind_last_flush: return "in memory only";
    case CopyFate::flushed: return "flushed";
    case CopyFate::in_pool: return "in the transient pool only";
    case CopyFate::count_: break;
  }
  return "";
}

// "; of the lost messages broker-a had 12 gone with its disk, broker-b 12 not received yet"
std::string text_of(const std::vector<LossMechanism::Copies>& copies) {
  std::string text;
  for (const LossMechanism::Copies& broker : copies) {
    std::string had;
    for (std::size_t fate = 0; fate < std::size(broker.of_fate); ++fate) {
      if (broker.of_fate[fate] == 0) continue;
      had += (had.empty() ? " " : " and ") + count_text(broker.of_fate[fate]) + " " +
             text_of(static_cast<CopyFate>(fate));
    }
    if (had.empty()) continue;
    text +=
        (text.empty() ? "; their copies at the time of the fault: " : "; ") + broker.broker + had;
  }
  return text;
}

void count_unread(const RunResult& run, LossMechanism& m) {
  m.lost_in_log += run.loss.lost_in_log();
  if (!m.first_in_log.empty()) return;
  const auto first = std::ranges::find_if(
      run.loss.lost, [](const LostMessage& message) { return message.in_log_at >= 0; });
  if (first != run.loss.lost.end()) m.first_in_log = text_of_unread(*first);
}

const char* are(std::int64_t count) { return count == 1 ? " is" : " are"; }
std::string lost_messages(std::int64_t count) { return counted(count, "lost message"); }

// Of what somebody still has, each part behind a "; ".
std::string unreachable(const LossMechanism& m) {
  std::string text;
  for (const auto& [broker, count] : m.kept_on) {
    text += "; " + lost_messages(count) + are(count) + " still on " + broker +
            ", which is not the final master";
  }
  for (const auto& [broker, count] : m.kept_broken) {
    text += "; " + lost_messages(count) + are(count) + " still in the log of " + broker +
            ", but damaged";
  }
  if (m.stranded > 0) {
    text +=
        "; " + lost_messages(m.stranded) + are(m.stranded) +
        " stored in a delay level, the timer's topic or the half topic, where no consumer reads";
  }
  if (m.lost_in_log == 0) return text;
  return text + "; " + lost_messages(m.lost_in_log) + are(m.lost_in_log) +
         " in the log, but a consumer never gets " + (m.lost_in_log == 1 ? "it (" : "them (") +
         m.first_in_log + ")";
}

std::string sent_later(const LossMechanism& m) {
  if (m.lost_sent_later == 0) return "";
  return "; " + lost_messages(m.lost_sent_later) + " had been sent after the fault";
}

// Those that no broker has any more.
std::int64_t gone(const LossMechanism& m) {
  std::int64_t count = 0;
  for (const auto& [how, messages] : m.lost_with) count += messages;
  return count;
}

// Nothing was lost: why not.
std::string explain_no_loss(const LossMechanism& m) {
  if (m.acked == 0) return ", and nothing had been acknowledged";
  if (m.fault.empty() || !concerns_master(m)) return ", and no acknowledged message was lost";
  if (m.at_risk == 0 && m.fault == "disk.error")
    return ", and every acknowledged message was read back, possibly from the page cache";
  if (m.at_risk == 0) return ", and every acknowledged message had been flushed";
  return ": " + counted(m.at_risk, "acknowledged message") +
         " survived without having been flushed";
}

// What a fault that takes the master's disk leaves is what others have.
std::string explain_destruction(const LossMechanism& m, std::string text) {
  if (m.acked == 0) return text + explain_no_loss(m);
  if (m.lost == 0) return text + ", and every acknowledged message was on another broker";
  const std::int64_t nowhere = gone(m) - m.lost_sent_later;
  if (nowhere > 0) {
    text += ": " + counted(nowhere, "message") + (nowhere == 1 ? " was" : " were") +
            " on no other broker" + text_of(m.copies);
  }
  return text + sent_later(m) + unreachable(m);
}

// With several faults the traces of the lost messages tell which one it was.
std::string explain_several(const LossMechanism& m) {
  if (m.acked == 0) return "nothing was acknowledged";
  if (m.lost == 0) return "every acknowledged message survived all faults or expired";
  std::string text;
  for (const auto& [how, count] : m.lost_with) {
    text += (text.empty() ? ": " : ", ") + count_text(count) + " " + how;
  }
  if (!text.empty()) {
    const std::int64_t all = gone(m);
    const std::string head =
        all < m.lost ? fmt::format("{} of {} lost messages {} gone", count_text(all),
                                   count_text(m.lost), all == 1 ? "is" : "are")
                     : counted(all, "message") + (all == 1 ? " was" : " were") + " lost";
    const std::string& how = m.lost_with.begin()->first;
    const bool is_one_way = all == m.lost && m.lost_with.size() == 1 && how.starts_with("lost ");
    text = "; " + head + (is_one_way ? how.substr(how.find(' ')) : text);
  }
  return (text + unreachable(m)).substr(2);
}

// Each kind of loss for what it is.
std::string kinds_of_loss(const LossMechanism& m) {
  std::string text;
  if (m.lost_covered > 0) {
    text += "; " + lost_messages(m.lost_covered) + " had been flushed";
  }
  if (m.lost_not_there > 0) {
    text += "; " + lost_messages(m.lost_not_there) + " had not reached the master's log";
  }
  text += sent_later(m);
  if (m.lost_untold > 0) {
    text += "; the cause is unknown for " + lost_messages(m.lost_untold);
  }
  return text;
}

// What caches of a device did that a takeover did not empty in time; empty if they did nothing.
std::string text_of(const OwnershipReport& ownership) {
  std::string text;
  if (ownership.stale_reads > 0) {
    text = "stale pages: the new owner read " + counted(ownership.stale_reads, "block") +
           " from a cache that was filled before the takeover";
  }
  if (ownership.foreign_writes > 0) {
    text += (text.empty() ? "" : "; ") + std::string("dirty pages: ") +
            counted(ownership.foreign_writes, "block") +
            (ownership.foreign_writes == 1 ? " that was" : " that were") +
            " written before the takeover reached the disk after it";
  }
  return text;
}

// With nothing else that could have lost a message.
std::string explain_caches(const LossMechanism& m) {
  const std::string text = text_of(m.ownership);
  if (m.lost == 0) return text + ", and no acknowledged message was lost";
  return text + ", and with them " + counted(m.lost, "acknowledged message") +
         (m.lost == 1 ? " was lost" : " were lost");
}

// Nobody knows what was lost in any run.
std::string explain_unread(const LossMechanism& m) {
  std::string text = m.several_faults ? "" : effect_of(m);
  for (const std::string& part :
       {m.stopped, text_of(m.ownership),
        "the store could not be read, so the fate of " +
            counted(m.acked_unread, "acknowledged message") + " is not known"}) {
    if (!part.empty()) text += (text.empty() ? "" : "; ") + part;
  }
  return text;
}

// Nobody knows what was lost in some of the runs; empty if all were read.
std::string unread_besides(const LossMechanism& m) {
  if (m.unread_runs == 0) return "";
  return "; in " + counted(m.unread_runs, "run") + " the store could not be read, so the fate of " +
         counted(m.acked_unread, "acknowledged message") + " is not known";
}

std::string with_stopped(const LossMechanism& m, const std::string& text) {
  return m.stopped.empty() ? text : text + "; " + m.stopped;
}

std::string explain_without_example(const LossMechanism& m) {
  if (m.lost > 0 && m.lost_in_transactions == m.lost) {
    return "the broker stopped checking " + counted(m.lost, "committed transaction") +
           " before it had delivered them; see transactionCheckMax and fileReservedTime";
  }
  if (m.several_faults || m.store_erased || m.second_master)
    return with_stopped(m, explain_several(m));
  std::string text = with_stopped(m, effect_of(m));
  if (destroys_disk(m) && m.hit_master) return explain_destruction(m, text);
  if (m.lost == 0) return text + explain_no_loss(m);
  if (m.lost_after_election == m.lost && m.lost_in_log == 0) {
    return "after " + m.fault + ", the elected master lacked " +
           counted(m.lost, "acknowledged message") + text_of(m.copies) + unreachable(m);
  }
  if (m.lost_truncated > 0) {
    text += "; a recovery then truncated the CommitLog, which removed " +
            counted(m.lost_truncated, "acknowledged message");
  }
  if (m.lost_in_pool > 0) {
    text += "; the transient pool was lost with its process, and with it " +
            counted(m.lost_in_pool, "acknowledged message") +
            " not yet committed to the page cache (transientStorePoolEnable)";
  }
  if (m.lost_behind_last_flush > 0 && concerns_master(m)) {
    text += ", and with them " + count_text(m.lost_behind_last_flush) + " of " +
            counted(m.at_risk, "message") + (m.at_risk == 1 ? " that was" : " that were") +
            " acknowledged but not yet flushed; " + flush_age(m);
  } else if (m.lost_behind_last_flush > 0) {
    text += "; the master had not flushed " + lost_messages(m.lost_behind_last_flush);
  }
  return text + kinds_of_loss(m) + text_of(m.copies) + unreachable(m);
}

}  // namespace

LossMechanism mechanism_of(const RunList& runs) {
  LossMechanism m;
  m.stopped = describe_stopped_files(runs);
  std::vector<std::int64_t> ages;
  for (const RunResult& run : runs) {
    if (!run.has_figures()) continue;
    take_fault(run, m);
    if (!run.loss.read) {
      ++m.unread_runs;
      m.acked_unread += run.loss.acked;
    }
    m.read_runs += run.loss.read;
    m.takeovers += std::ranges::count_if(run.takeovers, &TakeoverFacts::completed);
    if (run.fencing) m.ghost_acks_lost += run.fencing->ghost_acks_lost;
    if (run.fencing) m.lost_with_disk += run.fencing->lost_with_disk;
    m.ownership.stale_reads += run.ownership.stale_reads;
    m.ownership.foreign_writes += run.ownership.foreign_writes;
    m.acked += run.loss.read ? run.loss.acked : 0;
    m.at_risk += at_risk_in_groups_hit(run);
    if (run.loss.lost.empty()) continue;
    ++m.runs_with_loss;
    m.lost += static_cast<std::int64_t>(run.loss.lost.size());
    if (run.failover && !run.failover->elections.empty())
      m.lost_after_election += std::ssize(run.loss.lost);
    if (run.deferred.transactions) m.lost_in_transactions += run.deferred.transactions->stranded;
    count_copies(run, m);
    count_lost(run, m);
    count_unread(run, m);
    take_root(run, m);
    take_example(run, m);
    const std::int64_t last_flush_ns =
        run.replicas.empty() ? -1 : master_hit(run).store.last_flush_ns;
    if (last_flush_ns < 0 || !run.fault_took_effect()) continue;
    ages.push_back(run.fault()->began_ns - last_flush_ns);
  }
  m.runs_with_flush_age = static_cast<std::int64_t>(ages.size());
  m.flush_age_min_ns = quantile(ages, 0);
  m.flush_age_median_ns = quantile(ages, 50);
  m.flush_age_max_ns = quantile(ages, 100);
  return m;
}

std::string explain(const LossMechanism& m) {
  if (m.unread_runs > 0 && m.read_runs == 0) return explain_unread(m);
  if (m.lost_with_disk > 0) {
    const std::int64_t others = m.lost - m.lost_with_disk;
    return "outside the guarantee: disk.destroy destroys the shared disk, and fencing keeps no "
           "second "
           "copy" +
           (others > 0
                ? "; that does not explain " + lost_messages(others) + " on disks that still exist"
                : "");
  }
  const std::string ghosts = "a broker that was already fenced had acknowledged " +
                             lost_messages(m.ghost_acks_lost) + " (ghost acks)";
  if (m.lost > 0 && m.ghost_acks_lost == m.lost) return ghosts + unread_besides(m);
  const bool broken = m.ownership != OwnershipReport();
  if (broken && m.fault.empty()) return explain_caches(m) + unread_besides(m);
  std::string text = explain_without_example(m) + unread_besides(m);
  if (!m.root.empty()) text = m.root + "; " + text;
  if (broken) text += "; " + text_of(m.ownership);
  if (m.ghost_acks_lost > 0) text += "; " + ghosts;
  return m.example.empty() ? text : text + " (" + m.example + ")";
}

}  // namespace drydock::reports
