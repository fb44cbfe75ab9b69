// The properties of a device that fencing relies on. Each check needs the hosts A and B.
//
// A check of a hazard first provokes it without the protection, as a control. If the control shows
// nothing, the check could not have failed, and its verdict is `not_tested`.
#pragma once

#include "tools/validate/session.hpp"

namespace drydock::validate {

enum class Verdict : std::uint8_t { pass, not_tested, fail };

struct Finding {
  std::string property;
  Verdict verdict = Verdict::pass;
  std::string evidence;  // Sentences, or empty.
};

// What preempt-and-abort did with the writes in flight.
enum class Draining : std::uint8_t { unknown, aborts, waits };

struct Findings {
  std::vector<Finding> required;
  Draining draining = Draining::unknown;
  bool persists = false;  // The device says that it keeps its reservation through a power loss.
  std::vector<std::string> notes;  // About properties that fencing does not rely on.

  Verdict worst() const;
};

Task<Finding> check_reports(Session& session);
Task<Finding> check_exclusion(Session& session);
Task<Finding> check_takeover(Session& session);
Task<Finding> check_preempt_cases(Session& session);
Task<Finding> check_writes_in_flight(Session& session, Draining& draining);
Task<Finding> check_purges(Session& session);
Task<Finding> check_reconnects(Session& session);

// Runs all of the above, and checks the other five reservation types and persistence.
Task<Findings> check_device(Session& session);

// The script after which A holds a Write Exclusive reservation with key 1, and B has key 2.
inline const std::string kHeldByA = "A register 1; A acquire 1 WE; B register 2; ";

}  // namespace drydock::validate
