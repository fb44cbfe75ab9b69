// Says for each key that has failed a check what the ledger has about it.
#pragma once

#include "reports/facts/facts.hpp"
#include "reports/record/message_ledger.hpp"

namespace drydock::reports {

struct StageSources {
  const MessageLedger& ledger;
  const std::vector<BrokerRecord>& brokers;
  const Facts& facts;
  // The programs whose work the check's result probably shows. It may be empty.
  std::set<std::string> workers;
};

// Adds the stages to the report, and keeps only the first kFailedKeysListed of its keys.
void add_stages(const StageSources& sources, CheckReport& report);

MessageCounts counts_of(const MessageLedger& ledger);

}  // namespace drydock::reports
