// A group of Raft cores with logs in memory and a network that can lose, delay and duplicate
// messages. It needs no runtime. After every input it checks the safety properties of Raft.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "engine/raft/raft_core.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock::test {

inline Behaviour hardened_raft() {
  Behaviour behaviour;
  behaviour.set(BehaviourSwitch::raft_acks_before_sync, BehaviourValue::hardened);
  behaviour.set(BehaviourSwitch::raft_commits_earlier_terms, BehaviourValue::hardened);
  return behaviour;
}

inline bool same_entry(const RaftEntry& a, const RaftEntry& b) {
  return a.term == b.term && as_text(a.body.span()) == as_text(b.body.span());
}

// Keeps every state since the last sync, so that a crash can return to any of them.
class MemoryRaftLog : public RaftLog {
 public:
  const std::vector<RaftEntry>& entries() const { return states_.back().entries; }
  const RaftEntry& at(RaftIndex index) const {
    return entries().at(static_cast<std::size_t>(index));
  }
  RaftVote vote() const { return states_.back().vote; }
  RaftWrite last_write() const { return states_.back().write; }

  void sync(RaftWrite write) {
    while (states_.front().write < write) states_.pop_front();
  }
  // Keeps the changes up to `safe`, and a random number of the later ones.
  void crash(RaftWrite safe, RandomStream& random) {
    const RaftWrite kept = random.between(std::max(safe, states_.front().write), last_write());
    while (last_write() > kept) states_.pop_back();
  }

  RaftIndex first_index() const override { return entries().empty() ? -1 : 0; }
  RaftIndex last_index() const override { return std::ssize(entries()) - 1; }
  RaftTerm term_at(RaftIndex index) const override { return has(index) ? at(index).term : -1; }
  bool holds(const RaftEntry& entry) const override {
    return has(entry.index) && same_entry(at(entry.index), entry);
  }
  bool fits(const RaftEntry& entry) const override { return entry.index <= last_index() + 1; }
  // Each entry counts as 256 KiB, so that a short log reaches the push quota.
  std::int64_t bytes_from(RaftIndex index) const override {
    return (last_index() + 1 - index) * 256 * 1024;
  }
  RaftWrite put(RaftEntry entry) override {
    if (has(entry.index)) truncate_after(entry.index - 1);
    change().entries.push_back(std::move(entry));
    return last_write();
  }
  RaftWrite truncate_after(RaftIndex index) override {
    change().entries.resize(static_cast<std::size_t>(index + 1));
    return last_write();
  }
  RaftWrite save_vote(RaftVote vote) override {
    change().vote = vote;
    return last_write();
  }

 private:
  struct State {
    RaftWrite write = 0;
    RaftVote vote;
    std::vector<RaftEntry> entries;
  };
  bool has(RaftIndex index) const { return index >= 0 && index <= last_index(); }
  State& change() {
    states_.push_back(states_.back());
    ++states_.back().write;
    return states_.back();
  }
  std::deque<State> states_{State()};
};

enum class RaftProperty : std::uint8_t {
  election_safety,      // A term has at most one leader.
  log_matching,         // Logs with the same term at an index are equal up to that index.
  leader_completeness,  // A leader has every entry that was committed in an earlier term.
  commit_agreement,     // No two members commit different entries at one index.
};

class RaftGroup {
 public:
  struct Conditions {
    std::uint64_t loss_percent = 0;
    std::uint64_t duplicate_percent = 0;
    std::uint64_t late_percent = 0;  // A late message takes up to 10 s.
    Duration jitter;                 // Up to this much is added to the latency of 1 ms.
    Duration disk_jitter;            // Up to this much is added to the 100 us of a write.
  };

  // Starts every member with `options`, apart from `self`.
  RaftGroup(RaftCoreOptions options, std::uint64_t seed)
      : options_(std::move(options)),
        random_(seed, "raft-group"),
        members_(static_cast<std::size_t>(options_.members)) {
    for (RaftMember member = 0; member < size(); ++member) restart(member);
  }

  Conditions conditions;
  std::set<RaftProperty> violated;
  std::int64_t ticks = 0;
  // A message for which this returns true is lost.
  std::function<bool(const RaftMessage&)> drops;
  // Both receive the member that produced the output.
  std::function<void(RaftMember, const RaftMessage&)> on_message;
  std::function<void(RaftMember, RaftOutput::RoleChange)> on_role_change;

  int size() const { return options_.members; }
  MonotonicTime now() const { return now_; }
  bool runs(RaftMember member) { return at(member).core.has_value(); }
  RaftCore& core(RaftMember member) { return present(at(member).core); }
  const MemoryRaftLog& log(RaftMember member) { return at(member).log; }
  bool leads(RaftMember member) { return runs(member) && core(member).role() == RaftRole::leader; }
  // Returns the leader with the largest term, or kNoMember.
  RaftMember leader() {
    RaftMember best = kNoMember;
    for (RaftMember member = 0; member < size(); ++member) {
      if (!leads(member)) continue;
      if (best == kNoMember || core(member).term() > core(best).term()) best = member;
    }
    return best;
  }

  Result<RaftIndex> append(RaftMember member, std::string_view body) {
    const SharedBytes bodies[] = {SharedBytes::copy_of(body)};
    Result<RaftIndex> index = core(member).append(now_, bodies);
    collect(member);
    return index;
  }
  // Gives a member a request that no core has sent.
  void inject(RaftMember member, RaftMessage request) {
    core(member).receive(now_, std::move(request));
    collect(member);
  }

  // After a kill, requests to the member fail at once. After a power loss, they time out.
  void kill(RaftMember member) { crash(member, at(member).stored, true); }
  void lose_power(RaftMember member) { crash(member, 0, false); }
  void restart(RaftMember member) {
    Member& its = at(member);
    if (its.core) return;
    its.stored = its.log.last_write();
    if (syncs()) its.log.sync(its.stored);
    RaftCoreOptions options = options_;
    options.self = member;
    const RaftRecovered recovered{its.log.vote(), std::min(its.checkpoint, its.log.last_index())};
    const std::uint64_t seed = random_.next();
    its.core.emplace(std::move(options), its.log, recovered, RandomStream(seed, "raft"), now_);
    its.checked = -1;
  }
  // Makes all that the member has written durable, as the background flush does.
  void flush(RaftMember member) { at(member).log.sync(at(member).stored); }

  // Loses the messages in one direction.
  void cut(RaftMember from, RaftMember to) { cuts_.emplace(from, to); }
  void isolate(RaftMember member) {
    for (RaftMember other = 0; other < size(); ++other) {
      cut(member, other);
      cut(other, member);
    }
  }
  void heal() { cuts_.clear(); }

  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }
  // Returns true as soon as `done` holds, or false after `limit`.
  bool run_until(const std::function<bool()>& done, Duration limit) {
    const Deadline end = now_ + limit;
    while (!done()) {
      if (!step(end)) return false;
    }
    return true;
  }

 private:
  static constexpr int kIdBits = 32;  // The incarnation of the asker is above these bits of an id.

  struct Member {
    MemoryRaftLog log;
    std::optional<RaftCore> core;
    std::int64_t incarnation = 1;
    RaftWrite stored = 0;
    bool writing = false;
    bool refuses = false;
    RaftIndex checkpoint = -1;
    RaftIndex checked = -1;  // The committed index up to which the entries were checked.
    RaftWrite checked_write = 0;
  };
  struct Committed {
    RaftEntry entry;
    RaftTerm in_term;
  };
  using Call = std::tuple<RaftMember, RaftMember, std::int64_t>;  // Asker, peer and id.

  Member& at(RaftMember member) { return members_.at(static_cast<std::size_t>(member)); }
  bool syncs() const { return options_.behaviour.hardened(BehaviourSwitch::raft_acks_before_sync); }
  void after(Duration delay, std::function<void()> action) {
    events_.emplace(now_ + delay, std::move(action));
  }
  Duration up_to(Duration most) { return Duration::ns(random_.between(0, most.count_ns())); }

  bool step(Deadline end) {
    RaftMember ticking = kNoMember;
    Deadline next = events_.empty() ? kNever : events_.begin()->first;
    for (RaftMember member = 0; member < size(); ++member) {
      if (!runs(member) || core(member).next_tick() >= next) continue;
      next = core(member).next_tick();
      ticking = member;
    }
    now_ = std::min(next, end);
    if (next > end) return false;
    if (ticking == kNoMember) {
      events_.extract(events_.begin()).mapped()();
    } else {
      ++ticks;
      core(ticking).tick(now_);
      collect(ticking);
    }
    return true;
  }

  void crash(RaftMember member, RaftWrite safe, bool refuses) {
    Member& its = at(member);
    its.core.reset();
    its.log.crash(safe, random_);
    its.stored = its.log.last_write();
    its.writing = false;
    its.refuses = refuses;
    ++its.incarnation;
    if (!refuses) its.checkpoint = -1;
  }

  void collect(RaftMember member) {
    RaftOutput output = core(member).take_output();
    for (const RaftOutput::RoleChange& change : output.role_changes) {
      if (on_role_change) on_role_change(member, change);
      if (change.role == RaftRole::leader) check_new_leader(member, change.term);
    }
    for (RaftMessage& message : output.messages) {
      if (!message.is_response) open_call(member, message);
      if (on_message) on_message(member, message);
      transmit(member, message);
    }
    write_log(member);
    check_log(member);
  }

  void write_log(RaftMember member) {
    Member& its = at(member);
    if (its.stored == its.log.last_write()) its.checkpoint = core(member).committed();
    if (its.writing || its.stored == its.log.last_write()) return;
    its.writing = true;
    after(Duration::us(100) + up_to(conditions.disk_jitter),
          [this, member, &its, write = its.log.last_write(), incarnation = its.incarnation] {
            if (its.incarnation != incarnation) return;
            its.writing = false;
            its.stored = write;
            if (syncs()) its.log.sync(write);
            core(member).stored(now_, write);
            collect(member);
          });
  }

  void open_call(RaftMember asker, RaftMessage& request) {
    if (carries_entry(request.call)) request.entry = log(asker).at(request.entry.index);
    request.id |= at(asker).incarnation << kIdBits;
    const Call call{asker, request.peer, request.id};
    open_calls_.insert(call);
    const bool refused = !runs(request.peer) && at(request.peer).refuses;
    after(refused ? Duration::ms(2) : kRaftCallTimeout,
          [this, asker, call, failure = response_to(request, RaftCode::network_error)] {
            if (open_calls_.contains(call)) deliver(asker, failure);
          });
  }

  void transmit(RaftMember from, RaftMessage message) {
    const RaftMember to = std::exchange(message.peer, from);
    if (to < 0 || to >= size() || cuts_.contains({from, to}) || (drops && drops(message))) return;
    if (random_.chance(conditions.loss_percent, 100)) return;
    for (int copies = random_.chance(conditions.duplicate_percent, 100) ? 2 : 1; copies > 0;
         --copies) {
      const bool late = random_.chance(conditions.late_percent, 100);
      after(Duration::ms(1) + up_to(late ? Duration::s(10) : conditions.jitter),
            [this, to, message] { deliver(to, message); });
    }
  }

  void deliver(RaftMember to, RaftMessage message) {
    if (message.is_response) {
      open_calls_.erase({to, message.peer, message.id});
      if (message.id >> kIdBits != at(to).incarnation) return;
      message.id -= at(to).incarnation << kIdBits;
    }
    if (runs(to)) inject(to, std::move(message));
  }

  void check_new_leader(RaftMember member, RaftTerm term) {
    if (leaders_.try_emplace(term, member).first->second != member) {
      violated.insert(RaftProperty::election_safety);
    }
    for (const Committed& committed : committed_) {
      if (committed.in_term <= term && !log(member).holds(committed.entry)) {
        violated.insert(RaftProperty::leader_completeness);
      }
    }
  }

  void check_log(RaftMember member) {
    Member& its = at(member);
    const RaftWrite write = its.log.last_write();
    const bool changed = std::exchange(its.checked_write, write) != write;
    if (changed) its.checked = -1;
    while (its.checked < core(member).committed()) {
      const RaftEntry& entry = its.log.at(++its.checked);
      if (its.checked == std::ssize(committed_)) committed_.push_back({entry, core(member).term()});
      if (!same_entry(entry, committed_[static_cast<std::size_t>(its.checked)].entry)) {
        violated.insert(RaftProperty::commit_agreement);
      }
    }
    if (!changed) return;
    for (const Member& other : members_) {
      bool differed = false;
      for (const RaftEntry& entry : its.log.entries()) {
        differed = differed || !other.log.holds(entry);
        if (differed && other.log.term_at(entry.index) == entry.term) {
          violated.insert(RaftProperty::log_matching);
        }
      }
    }
  }

  RaftCoreOptions options_;
  RandomStream random_;
  MonotonicTime now_;
  std::deque<Member> members_;
  std::multimap<Deadline, std::function<void()>> events_;
  std::set<std::pair<RaftMember, RaftMember>> cuts_;
  std::set<Call> open_calls_;
  std::map<RaftTerm, RaftMember> leaders_;
  std::vector<Committed> committed_;
};

}  // namespace drydock::test
