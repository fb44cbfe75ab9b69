// What a drill asks of the user's own programs, and what a run has shown about them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/record/detailed_stage.hpp"
#include "reports/record/doubt.hpp"

namespace drydock::reports {

enum class CheckKind : std::uint8_t { every, only, once, in_order };
inline constexpr auto kCheckKindNames =
    std::to_array<std::string_view>({"every", "only", "once", "in_order"});

// A comparison of facts. A fact is a named list of keys that programs have printed.
struct FactCheck {
  CheckKind kind = CheckKind::every;
  std::string fact;
  std::string in = {};  // The other fact. It is empty for CheckKind::once.
  // The number of keys that the check must examine. With 0, it needs no evidence at all.
  std::int64_t at_least = 1;
  // For CheckKind::once, the program or the fact that shows the redeliveries, or empty.
  std::string deliveries = {};
  std::map<std::string, std::string> cells = {};  // It applies in the cells with these values.

  std::string text() const {
    switch (kind) {
      case CheckKind::every: return "every " + fact + " in " + in;
      case CheckKind::only: return "only " + fact + " in " + in;
      case CheckKind::once: return "every " + fact + " once";
      case CheckKind::in_order: break;
    }
    return in + " in the order of " + fact;
  }
  // Returns the fact whose keys the check examines.
  const std::string& subject() const { return kind == CheckKind::every || in.empty() ? fact : in; }

  friend bool operator==(const FactCheck&, const FactCheck&) = default;
};

struct KeySighting {
  std::string fact;
  std::string program;
  std::int64_t at_ns = 0;

  friend bool operator==(const KeySighting&, const KeySighting&) = default;
};

struct FailedKey {
  std::string key;
  std::vector<KeySighting> seen;  // Where any fact has the key, in the order of time.
  std::string after = {};         // For CheckKind::in_order, the later key that has overtaken it.
  std::string stage = {};         // One of the names in reports/facts/message_fate.cpp.
  std::string where = {};         // A clause that says what the ledger has about the key.
  std::vector<std::uint64_t> messages = {};  // The numbers of those that carried it.

  friend bool operator==(const FailedKey&, const FailedKey&) = default;
};

struct CheckReport {
  FactCheck check;
  std::int64_t examined = 0;  // Distinct keys.
  std::int64_t failed = 0;
  std::vector<FailedKey> keys = {};  // The first of those that have failed.
  // For CheckKind::once, the redeliveries that could have broken it.
  std::optional<std::int64_t> redeliveries = std::nullopt;
  bool answered = true;  // If it is false, a doubt or a stall says why.
  bool tested = false;   // It has an answer, and the run could have broken it.
  bool broken_by_final_power_loss = false;
  std::map<std::string, std::int64_t> stages = {};  // The number of failed keys with each.
  // For CheckKind::every, the keys that have arrived although no send of them was acknowledged.
  std::int64_t unconfirmed = 0;

  friend bool operator==(const CheckReport&, const CheckReport&) = default;
};

struct FactSummary {
  std::string name;
  std::int64_t lines = 0;
  std::int64_t keys = 0;
  std::int64_t first_ns = -1;
  std::int64_t last_ns = -1;
  // The longest time without a new key that ended after the first fault, while the load ran. It is
  // -1 for a verifier's fact, and if no fault took effect.
  std::int64_t longest_gap_ns = -1;

  friend bool operator==(const FactSummary&, const FactSummary&) = default;
};

struct ProgramSummary {
  std::string name;
  std::int64_t starts = 0;
  std::int64_t crashes = 0;  // It has failed by itself, and not by a fault's signal.
  std::string last_crash = {};
  // Its messages that got SEND_OK, its half messages, and the messages whose offsets it committed.
  std::int64_t acknowledged = 0;
  std::int64_t half_messages = 0;
  std::int64_t committed = 0;
  std::set<std::string> calls = {};  // The other programs to which it has sent something.

  friend bool operator==(const ProgramSummary&, const ProgramSummary&) = default;
};

// The numbers of messages in the ledger that have reached each stage.
struct MessageCounts {
  std::int64_t sent = 0;
  std::int64_t acknowledged = 0;
  std::int64_t one_way = 0;
  std::int64_t stored = 0;  // A queue of the final store leads to it.
  std::int64_t delivered = 0;
  std::int64_t committed = 0;
  std::int64_t retried = 0;
  std::int64_t dead = 0;
  // The longest time from a send until a consumer group committed the message, or -1. It leaves out
  // delayed and transactional messages, and the time before the group's first delivery.
  std::int64_t longest_delay_ns = -1;
  std::map<std::string, std::string> undecoded = {};  // See MessageLedger::undecoded.

  friend bool operator==(const MessageCounts&, const MessageCounts&) = default;
};

// An HA mode has started a program again, on another host or on the same one.
struct ProgramTakeover {
  std::string program;
  std::string from;  // These two are hosts.
  std::string to;
  std::int64_t began_ns = 0;  // When the fault began, or when the program ended by itself.
  std::int64_t ready_ns = 0;
  DetailedStageTimes stages_ns = {};

  friend bool operator==(const ProgramTakeover&, const ProgramTakeover&) = default;
};

// An assertion in a program's own code. All programs that report the same one share it.
struct AssertionReport {
  std::string kind;  // "always", "sometimes", "reachable" or "unreachable".
  std::string message;
  std::string location = {};
  bool must_be_reached = false;
  bool is_demanded = true;  // If it is false, the drill needs no evidence that it was reached.
  bool held = false;
  // The rest is about the first time that it was broken.
  std::int64_t broken_ns = -1;
  std::string program = {};
  std::string details = {};

  bool is_broken() const { return broken_ns >= 0; }
  bool is_open() const { return must_be_reached && !held && !is_broken(); }
  std::string text() const { return kind + ": " + message; }

  friend bool operator==(const AssertionReport&, const AssertionReport&) = default;
};

struct ApplicationReport {
  bool has_own_load = false;  // Drydock's producers have run too.
  std::vector<ProgramSummary> programs = {};
  std::vector<FactSummary> facts = {};
  std::vector<CheckReport> checks = {};
  std::map<std::string, std::int64_t> redeliveries = {};  // By consumer group.
  // A sentence for each program or fact that has not recovered after the faults.
  std::vector<std::string> stalls = {};
  std::vector<Doubt> doubts = {};
  MessageCounts messages = {};
  // The cluster took no writes at the end, and the drill does not demand that it recovers.
  bool cluster_is_down = false;
  // It has a value if an HA mode runs the programs.
  std::optional<std::vector<ProgramTakeover>> takeovers = std::nullopt;
  std::vector<AssertionReport> assertions = {};

  // Returns the longest time without a new key of a fact that a check needs.
  std::optional<std::int64_t> longest_pause_ns() const {
    std::optional<std::int64_t> longest;
    for (const FactSummary& fact : facts) {
      const auto needs_it = [&fact](const CheckReport& report) {
        return report.check.at_least > 0 &&
               (report.check.fact == fact.name || report.check.in == fact.name);
      };
      if (fact.longest_gap_ns >= 0 && std::ranges::any_of(checks, needs_it))
        longest = std::max(longest, std::optional(fact.longest_gap_ns));
    }
    return longest;
  }

  friend bool operator==(const ApplicationReport&, const ApplicationReport&) = default;
};

}  // namespace drydock::reports
