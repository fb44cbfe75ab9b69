// Which messages went with old files, as they should, and are not lost. It takes the deletion of
// the very record: another one that got its offset later, or in another log, does not count.
#pragma once

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"

namespace drydock::reports {

// The life that wrote the record which the answer to a send names; null if it names none.
const MasterLife* origin_of(const SendRecord& send, const FinalStore& store);

// Returns the life that wrote a delivered record, if that record is of this attempt; otherwise
// null.
const MasterLife* origin_of(const SendRecord& send, const AttemptRecord& attempt,
                            const DeliveryRecord& delivery, const FinalStore& store);

// Whether that record has expired.
bool has_expired(const SendRecord& send, const FinalStore& store);
// The same of the record of this send that a consumer was given, whatever its producer was told.
bool has_expired(const SendRecord& send, const DeliveryRecord& delivery, const FinalStore& store);

// Returns the first deletion of the send's topic in that broker group that ended after the send had
// started, or null. A send that started later belongs to a new topic of the same name.
const TopicDeletion* deletion_of_topic(const SendRecord& send, std::int32_t group,
                                       const History& history, const FinalStore& store);

}  // namespace drydock::reports
