// reports/replicas answers "would readers find the same on a slave as on its master".
//
// Compared is the part of the log that both have: either may have deleted more than the other, and
// the slave's may end earlier, also in the middle of a record.
#pragma once

#include "reports/record/final_store.hpp"

namespace drydock::reports {

struct ReplicaDifferences {
  // Places at which one has a record and the other none, another one, one with other bytes, or one
  // to which its queue does not lead.
  std::int64_t records = 0;
  std::string first;          // In words: "has another record at 4660".
  std::int64_t compared = 0;  // The places at which either has a record.
  std::int64_t empty_slaves =
      0;  // Slaves without any such place, although their master has records.
};

// Both have been read. One pass, no memory.
ReplicaDifferences compare_replica(const FinalStore& master, const FinalStore& slave);

}  // namespace drydock::reports
