// Recognises the records of retries, delayed messages and transactions by their topics. The names
// are RocketMQ's (TopicValidator, MixAll).
#pragma once

#include <optional>

#include "reports/record/deferred.hpp"
#include "scenarios/src/audit/record_decoder.hpp"

namespace drydock::scenarios {

// Returns nothing for an ordinary message. `now_ms` is the wall time of the broker's host.
std::optional<reports::DeferredRecord> deferred_record_of(const DecodedRecord& record,
                                                          std::int64_t now_ms);

}  // namespace drydock::scenarios
