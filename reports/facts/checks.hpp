// Compares the facts of a run.
#pragma once

#include "reports/facts/facts.hpp"

namespace drydock::reports {

// A report lists at most this many of the keys that have failed.
inline constexpr std::size_t kFailedKeysListed = 100;

// `facts` must have the facts that the check names. It does not set the redeliveries.
CheckReport run_check(const FactCheck& check, const Facts& facts);

// Returns why the keys of a report prove neither a failure nor a pass, or nothing.
std::optional<Doubt> doubt_of_keys(const CheckReport& report, const Facts& facts);

// Returns a doubt if the fact of a check `every` has more repeated keys than redeliveries explain.
std::optional<Doubt> doubt_of_reused_keys(const FactCheck& check, const Facts& facts,
                                          std::int64_t redeliveries);

// Returns a sentence with the first keys that have failed, and their times.
std::string failure_text(const CheckReport& report);

// Returns a text such as "3 lost by the broker; 1 never sent".
std::string stages_text(const CheckReport& report);

}  // namespace drydock::reports
