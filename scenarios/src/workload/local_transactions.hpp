// The application's side of transactional messages (TransactionListener).
//
// The local transaction runs when the half message gets SEND_OK, and takes no time. Its outcome is
// in the recorder, which stands for a database that survives the producer.
#pragma once

#include "scenarios/src/drill/load_options.hpp"
#include "scenarios/src/workload/recorder.hpp"

namespace drydock::scenarios {

struct LocalTransactions {
  TransactionSpec spec;
  Recorder& recorder;

  // Runs the transaction of an acknowledged send. Returns what the producer reports to the broker.
  TransactionEnd execute(std::uint64_t key) const;
  // Answers a broker's check, which `number` counts from 1.
  TransactionEnd check(std::uint64_t key, std::int64_t number) const;
};

}  // namespace drydock::scenarios
