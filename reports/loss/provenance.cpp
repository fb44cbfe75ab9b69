#include "reports/loss/provenance.hpp"

#include <algorithm>
#include <limits>
#include <map>

#include "engine/types/ensure.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

constexpr std::int64_t kForEver = std::numeric_limits<std::int64_t>::max();
using Kind = StoreEvent::Kind;

// A trace whose events can be found by offset and time in logarithmic time.
class IndexedTrace : public StoreTrace {
 public:
  // Keeps the events of one group, without the appends that a master other than `author` wrote.
  IndexedTrace(const StoreTrace& trace, std::int32_t of_group, std::int32_t author)
      : StoreTrace{trace.broker, trace.host, {}, trace.damaged, trace.group, trace.erasures_ns} {
    if (group != of_group) return;
    for (const StoreEvent& event : trace.events) {
      if (author >= 0 && event.author >= 0 && event.author != author) continue;
      std::vector<Ascent>& ascents = ascents_[event.kind];
      if (ascents.empty() || event.to < ascents.back().back().to) ascents.emplace_back();
      ascents.back().push_back(event);
    }
  }

  // Returns the first event of that kind since `from_ns` that covers `offset`, or null.
  const StoreEvent* first(Kind kind, std::int64_t offset, std::int64_t from_ns) const {
    const auto of_kind = ascents_.find(kind);
    if (of_kind == ascents_.end()) return nullptr;
    for (const Ascent& ascent : of_kind->second) {
      const auto found = std::ranges::partition_point(ascent, [&](const StoreEvent& event) {
        return event.time_ns < from_ns || event.to <= offset;
      });
      if (found != ascent.end() && (kind != Kind::appended || found->from <= offset))
        return &*found;
    }
    return nullptr;
  }
  // Returns the first event of that kind since `from_ns`, or null.
  const StoreEvent* first(Kind kind, std::int64_t from_ns) const {
    return first(kind, -1, from_ns);
  }

 private:
  using Ascent = std::vector<StoreEvent>;  // Neither the time nor `to` decreases.
  std::map<Kind, std::vector<Ascent>> ascents_;
};

std::int64_t first_append(const IndexedTrace& trace, std::int64_t offset, std::int64_t from_ns,
                          std::int64_t before_ns) {
  const StoreEvent* const append = trace.first(Kind::appended, offset, from_ns);
  return append != nullptr && append->time_ns < before_ns ? append->time_ns : -1;
}

std::int64_t first_flush(const IndexedTrace& trace, std::int64_t offset, const CopyHistory& copy) {
  const std::int64_t before_ns = copy.ended_ns < 0 ? kForEver : copy.ended_ns;
  const StoreEvent* const flush = trace.first(Kind::flushed, offset, copy.appended_ns);
  return flush != nullptr && flush->time_ns <= before_ns ? flush->time_ns : -1;
}

// The first recovery since `from_ns`; null if there was none.
const StoreEvent* recovery_since(const IndexedTrace& trace, std::int64_t from_ns) {
  return trace.first(Kind::recovered, from_ns);
}

// Whether a copy was in the transient pool alone at that time.
bool in_pool(const IndexedTrace& trace, std::int64_t offset, std::int64_t appended_ns,
             std::int64_t time_ns) {
  std::int64_t started_ns = 0;  // A broker with a pool reports a commit when it starts.
  for (const StoreEvent* recovery = recovery_since(trace, 0);
       recovery != nullptr && recovery->time_ns <= appended_ns;
       recovery = recovery_since(trace, recovery->time_ns + 1)) {
    started_ns = recovery->time_ns;
  }
  const StoreEvent* const any = trace.first(Kind::committed, started_ns);
  const StoreEvent* const commit = trace.first(Kind::committed, offset, appended_ns);
  return any != nullptr && any->time_ns <= time_ns &&
         (commit == nullptr || commit->time_ns > time_ns);
}

// Whether a flush had covered it by then.
bool covered_by(const CopyHistory& copy, std::int64_t time_ns) {
  return copy.flushed_ns >= 0 && copy.flushed_ns <= time_ns;
}

// The copies of one message.
class Copies {
 public:
  Copies(const std::vector<IndexedTrace>& traces, const std::vector<FaultFact>& faults,
         std::int64_t offset, std::int64_t sent_ns, std::int64_t acked_ns)
      : traces_(traces), faults_(faults), offset_(offset) {
    std::vector<CopyHistory> first(traces.size());
    std::size_t origin = traces.size();
    for (std::size_t i = 0; i < traces.size(); ++i) {
      // An incarnation that starts after the acknowledgement did not write the message first. It
      // can reuse the offset of a fenced incarnation, whose appends are not traced.
      const StoreEvent* const restart = recovery_since(traces[i], acked_ns);
      first[i].appended_ns = first_append(traces[i], offset, sent_ns,
                                          restart == nullptr ? kForEver : restart->time_ns);
      if (first[i].appended_ns < 0) continue;
      if (origin == traces.size() || first[i].appended_ns < first[origin].appended_ns) origin = i;
    }
    histories_.resize(traces.size());
    if (origin == traces.size()) return;
    histories_[origin] = ended(traces[origin], first[origin]);
    const std::int64_t source_gone_ns = others_append_from(histories_[origin].ended_ns);
    for (std::size_t i = 0; i < traces.size(); ++i) {
      if (i == origin) continue;
      CopyHistory copy;
      copy.appended_ns = first_append(traces[i], offset, sent_ns, source_gone_ns);
      if (copy.appended_ns >= 0) histories_[i] = ended(traces[i], copy);
    }
  }
  std::vector<CopyHistory> histories() && { return std::move(histories_); }

 private:
  // Since the source of a message is gone, the first moment from which logs go on with others: a
  // recovery anywhere. What was under way before may still have arrived.
  std::int64_t others_append_from(std::int64_t gone_ns) const {
    if (gone_ns < 0) return kForEver;
    std::int64_t first = kForEver;
    for (const IndexedTrace& trace : traces_) {
      const StoreEvent* const recovery = recovery_since(trace, gone_ns);
      if (recovery != nullptr) first = std::min(first, recovery->time_ns);
    }
    return first;
  }

  // The faults in [from, to] that hit the broker or its host, as indices, by time.
  std::vector<std::int32_t> faults_in(const IndexedTrace& trace, std::int64_t from_ns,
                                      std::int64_t to_ns) const {
    std::vector<std::int32_t> found;
    for (std::size_t i = 0; i < faults_.size(); ++i) {
      const FaultFact& fault = faults_[i];
      if (!fault.breaks || (!fault.hits(trace.host) && !fault.hits(trace.broker))) continue;
      if (fault.began_ns < from_ns || fault.began_ns > to_ns) continue;
      found.push_back(static_cast<std::int32_t>(i));
    }
    std::ranges::stable_sort(found, {}, [this](std::int32_t i) { return fault_at(i).began_ns; });
    return found;
  }

  // Whether every flush that had covered it by then was a lie.
  bool lied_about(const IndexedTrace& trace, const CopyHistory& copy, std::int64_t time_ns) const {
    const StoreEvent* flush = trace.first(Kind::flushed, copy.flushed_ns);
    while (flush != nullptr && flush->time_ns <= time_ns) {
      const FaultFact* const lie = lie_about(faults_, trace.host, flush->time_ns);
      if (lie == nullptr) return false;
      flush = lie->ended_ns < 0 ? nullptr : trace.first(Kind::flushed, lie->ended_ns);
    }
    return true;
  }

  // What this fault does to the copy; kept: nothing. `gone`: no later recovery found it.
  CopyEnd effect_of(const IndexedTrace& trace, const FaultFact& fault, const CopyHistory& copy,
                    bool gone) const {
    const bool dark = fault.kind == "host.power-loss" || fault.detail == kSharedDiskSurvives;
    if ((fault.kind == "host.destroy" && !dark) || fault.kind == "disk.wipe")
      return CopyEnd::destroyed;
    const bool host_stops = dark || fault.kind == "host.panic";
    if ((!host_stops && fault.kind != "process.kill") || !gone) return CopyEnd::kept;
    if (in_pool(trace, offset_, copy.appended_ns, fault.began_ns)) return CopyEnd::pool_lost;
    if (!host_stops) return CopyEnd::kept;
    if (!covered_by(copy, fault.began_ns)) return CopyEnd::page_cache_lost;
    if (dark && lied_about(trace, copy, fault.began_ns)) return CopyEnd::disk_cache_lost;
    return trace.damaged ? CopyEnd::file_system_lost : CopyEnd::kept;
  }

  // The copy with what became of it.
  CopyHistory ended(const IndexedTrace& trace, CopyHistory copy) const {
    copy.end = CopyEnd::kept;
    // Recoveries that find it leave it; the first one that does not ends it.
    std::int64_t from_ns = copy.appended_ns;
    const StoreEvent* recovery = recovery_since(trace, from_ns);
    while (recovery != nullptr && recovery->to > offset_) {
      from_ns = recovery->time_ns;
      recovery = recovery_since(trace, from_ns + 1);
    }
    copy.flushed_ns = first_flush(trace, offset_, copy);
    const std::int64_t to_ns = recovery == nullptr ? kForEver : recovery->time_ns;
    for (const std::int32_t index : faults_in(trace, from_ns, to_ns)) {
      const FaultFact& fault = fault_at(index);
      copy.fault = index;
      const bool gone = recovery != nullptr || fault.ended_ns < 0 || trace.damaged;
      const CopyEnd end = effect_of(trace, fault, copy, gone);
      if (end != CopyEnd::kept) return end_with(trace, copy, end, fault.began_ns);
    }
    const auto erased = std::ranges::lower_bound(trace.erasures_ns, from_ns);
    if (erased != trace.erasures_ns.end() && *erased <= to_ns)
      return end_with(trace, copy, CopyEnd::store_erased, *erased);
    if (recovery != nullptr) {
      const bool pooled = in_pool(trace, offset_, copy.appended_ns, recovery->time_ns);
      const CopyEnd end = pooled ? CopyEnd::pool_lost : CopyEnd::cut_by_recovery;
      return end_with(trace, copy, end, recovery->time_ns);
    }
    copy.fault = -1;
    return copy;
  }

  CopyHistory end_with(const IndexedTrace& trace, CopyHistory copy, CopyEnd end,
                       std::int64_t at_ns) const {
    copy.end = end;
    copy.ended_ns = at_ns;
    copy.flushed_ns = first_flush(trace, offset_, copy);
    return copy;
  }

  const FaultFact& fault_at(std::int32_t index) const {
    return faults_[static_cast<std::size_t>(index)];
  }

  const std::vector<IndexedTrace>& traces_;
  const std::vector<FaultFact>& faults_;
  std::int64_t offset_;
  std::vector<CopyHistory> histories_;
};

// Returns the broker that wrote the send's record at that offset, or -1 if that is not known.
// Another master can have another record at the same offset.
std::int32_t writer_of(const SendRecord& send, std::int64_t offset,
                       const std::vector<StoreTrace>& traces) {
  if (const AttemptRecord* const acked = History::acked_attempt(send)) return acked->broker;
  for (const AttemptRecord& attempt : send.attempts) {
    // If the client knows the offset, it comes from a response.
    if (send.physical_offset >= 0 && (attempt.timed_out || attempt.disconnected)) continue;
    if (attempt.broker < 0 || attempt.broker >= std::ssize(traces)) continue;
    const auto wrote = [&](const StoreEvent& event) {
      return event.kind == Kind::appended && event.author == attempt.broker &&
             event.time_ns >= send.invoked_ns && event.from <= offset && offset < event.to;
    };
    if (std::ranges::any_of(traces[static_cast<std::size_t>(attempt.broker)].events, wrote))
      return attempt.broker;
  }
  return -1;
}

// Of the copy that went last; -1 if one is still there, or none ever was.
std::int32_t fault_of_last(const std::vector<CopyHistory>& copies) {
  const CopyHistory* last = nullptr;
  for (const CopyHistory& copy : copies) {
    if (copy.end == CopyEnd::not_received) continue;
    if (copy.end == CopyEnd::kept) return -1;
    if (last == nullptr || copy.ended_ns > last->ended_ns) last = &copy;
  }
  return last == nullptr ? -1 : last->fault;
}

CopyFate fate_of(const CopyHistory& copy, std::int64_t fault_ns) {
  if (copy.end == CopyEnd::not_received || copy.appended_ns > fault_ns) {
    return CopyFate::not_received;
  }
  if (copy.end == CopyEnd::destroyed) return CopyFate::destroyed;
  if (copy.end == CopyEnd::pool_lost) return CopyFate::in_pool;
  return covered_by(copy, fault_ns) ? CopyFate::flushed : CopyFate::behind_last_flush;
}

// Two logs can hold other messages at the same offsets, and a message that was under way at the
// fault may have come after it: offsets do not tell, traces do.
// `master`: which of the copies is that of its group's.
void follow_histories(LostMessage& message, std::size_t master, std::int64_t fault_ns,
                      LossReport& loss) {
  if (message.copies.empty() || message.histories.empty()) return;  // Sent after the fault.
  message.copies.clear();
  for (const CopyHistory& copy : message.histories) {
    message.copies.push_back(fate_of(copy, fault_ns));
  }
  const bool behind = message.copies[master] != CopyFate::not_received &&
                      !covered_by(message.histories[master], fault_ns);
  loss.at_risk +=
      static_cast<std::int64_t>(behind) - static_cast<std::int64_t>(message.behind_last_flush);
  message.behind_last_flush = behind;
}

// "3.10 ms before the fault".
std::string when(std::int64_t time_ns, std::int64_t fault_ns) {
  if (time_ns == fault_ns) return "the fault";
  const std::int64_t apart = time_ns - fault_ns;
  return duration_text(apart < 0 ? -apart : apart) + (apart < 0 ? " before" : " after") +
         " the fault";
}

// Returns the time of the last fault that took a copy, or else that of the longest outage.
std::int64_t time_of_its_fault(const RunResult& run, const LostMessage& message) {
  std::int32_t taker = message.last_copy_fault;
  for (const CopyHistory& copy : message.histories) {
    if (taker < 0) taker = copy.fault;
  }
  if (taker >= 0 && run.faults.at(taker).breaks) return run.faults[taker].began_ns;
  return run.fault() == nullptr ? 0 : run.fault()->began_ns;
}

std::string describe(const RunResult& run, const CopyHistory& copy, std::int64_t fault_ns) {
  if (copy.end == CopyEnd::not_received) return " never received it";
  std::string text = " had it from " + when(copy.appended_ns, fault_ns);
  const bool lie = copy.end == CopyEnd::disk_cache_lost;
  const std::string flushed = lie ? ", reported as flushed " : ", flushed ";
  text += copy.flushed_ns < 0 ? ", not flushed" : flushed + when(copy.flushed_ns, fault_ns);
  if (copy.end == CopyEnd::kept) return text + ", and still has it";
  text += ", until " + when(copy.ended_ns, fault_ns) + ": " + end_text(copy.end);
  if (copy.fault < 0) return text;
  const FaultFact& fault = run.faults.at(static_cast<std::size_t>(copy.fault));
  text += " (" + fault.kind + " on " + fault.target;
  return text + (lie ? ", after a disk.flush-lie)" : ")");
}

}  // namespace

const char* end_text(CopyEnd end) {
  switch (end) {
    case CopyEnd::not_received: return "never received";
    case CopyEnd::kept: return "kept";
    case CopyEnd::page_cache_lost: return "its page cache was lost";
    case CopyEnd::destroyed: return "its disk was destroyed";
    case CopyEnd::cut_by_recovery: return "recovery truncated it";
    case CopyEnd::disk_cache_lost:
      return "it was still in the disk's cache, although the disk had confirmed the flush";
    case CopyEnd::file_system_lost: return "its file system could not be mounted any more";
    case CopyEnd::pool_lost:
      return "it was in the transient pool, not yet committed to the page cache";
    case CopyEnd::store_erased: return "its store was lost with its pod or container";
    case CopyEnd::count_: break;
  }
  return "";
}

const FaultFact* lie_about(const std::vector<FaultFact>& faults, const std::string& host,
                           std::int64_t flushed_ns) {
  const auto lie = std::ranges::find_if(faults, [&](const FaultFact& fault) {
    return fault.kind == "disk.flush-lie" && fault.hits(host) && fault.began_ns >= 0 &&
           fault.began_ns <= flushed_ns && (fault.ended_ns < 0 || flushed_ns < fault.ended_ns);
  });
  return lie == faults.end() ? nullptr : &*lie;
}

void trace_copies(const History& history, const std::vector<StoreTrace>& traces,
                  const std::vector<FaultFact>& faults, std::int64_t fault_ns, LossReport& loss) {
  std::map<std::int32_t, std::vector<IndexedTrace>> by_author;
  for (LostMessage& message : loss.lost) {
    const std::optional<SendRecord> send = history.find(message.key);
    if (!send || message.physical_offset < 0) continue;
    const std::int32_t group = history.group_of(*send);
    const std::int32_t author = writer_of(*send, message.physical_offset, traces);
    std::vector<IndexedTrace>& its = by_author[author];
    for (std::size_t i = its.size(); i < traces.size(); ++i)
      its.emplace_back(traces[i], group, author);
    if (its.empty()) continue;
    const std::int64_t acked_ns = History::acked_attempt(*send) ? send->completed_ns : kForEver;
    message.histories =
        Copies(its, faults, message.physical_offset, send->invoked_ns, acked_ns).histories();
    message.last_copy_fault = fault_of_last(message.histories);
    const auto master = std::ranges::find(its, group, &StoreTrace::group);
    ENSURE(master != its.end());
    follow_histories(message, static_cast<std::size_t>(master - its.begin()), fault_ns, loss);
  }
}

std::string describe_copies(const RunResult& run, const LostMessage& message) {
  std::string text;
  for (std::size_t i = 0; i < message.histories.size() && i < run.replicas.size(); ++i) {
    if (run.replicas[i].group != message.group) continue;
    text += (text.empty() ? "" : "; ") + run.replicas[i].broker;
    text += describe(run, message.histories[i], time_of_its_fault(run, message));
  }
  return text;
}

}  // namespace drydock::reports
