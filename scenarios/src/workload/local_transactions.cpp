#include "scenarios/src/workload/local_transactions.hpp"

#include "scenarios/src/workload/shares.hpp"

namespace drydock::scenarios {
namespace {

TransactionEnd state_at_check(const TransactionSpec& spec,
                              const std::optional<reports::SendRecord>& send, std::int64_t number) {
  if (!send) return TransactionEnd::rollback;
  if (send->ended_ns(-1) < 0) return TransactionEnd::unknown;
  if (send->outcome != reports::SendOutcome::acked) return TransactionEnd::rollback;
  if (number < spec.checks && is_in_share(send->key, "unknown", spec.unknown_percent))
    return TransactionEnd::unknown;
  return send->rolled_back ? TransactionEnd::rollback : TransactionEnd::commit;
}

}  // namespace

TransactionEnd LocalTransactions::execute(std::uint64_t key) const {
  if (is_in_share(key, "rollback", spec.rollback_percent)) recorder.rolled_back(key);
  return state_at_check(spec, recorder.history().find(key), 0);
}

TransactionEnd LocalTransactions::check(std::uint64_t key, std::int64_t number) const {
  recorder.deferred().checked_back();
  return state_at_check(spec, recorder.history().find(key), number);
}

}  // namespace drydock::scenarios
