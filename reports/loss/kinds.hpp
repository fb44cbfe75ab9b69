// Sorts lost messages by what became of them on the broker that readers end up with.
#pragma once

#include <cstdint>
#include <set>

#include "reports/record/cause.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// A kind of loss is one of the causes up to Cause::not_in_queue.
using LossKinds = std::set<Cause>;

// Returns the broker of that group that was the last to become the master by that time.
std::optional<std::size_t> master_at(const RunResult& run, std::int32_t group,
                                     std::int64_t time_ns);
Cause kind_of_message(const LostMessage& message, const RunResult& run);
// Returns true if the broker that was read has the message, but never released it to its topic.
bool is_unreleased(const LostMessage& message, const RunResult& run);
// Returns the kinds of the run's lost messages. Those of excused messages are not known.
LossKinds loss_kinds_of(const RunResult& run);

}  // namespace drydock::reports
