// Chooses the replication mode. This is the only file that includes a mode's folder.
#include "engine/replication/autoswitch/switch_replication.hpp"
#include "engine/replication/classic/classic_replication.hpp"
#include "engine/replication/dledger/dledger_replication.hpp"
#include "engine/replication/replication.hpp"

namespace drydock {

std::unique_ptr<Replication> make_replication(Context& context, HaConfiguration configuration,
                                              MessageStore& store) {
  if (configuration.controller_mode) {
    return std::make_unique<SwitchReplication>(context, std::move(configuration), store);
  }
  if (configuration.dledger.enabled) {
    return std::make_unique<DLedgerReplication>(context, configuration, store);
  }
  return std::make_unique<ClassicReplication>(context, configuration, store);
}

std::vector<std::string> replication_files(const HaConfiguration& configuration,
                                           const StoreConfiguration& store) {
  if (configuration.dledger.enabled) return {store.dledger_path() + "/currterm"};
  if (!configuration.controller_mode) return {};
  return {epoch_file_of(configuration.controlled, store),
          identity_file_of(configuration.controlled, store)};
}

}  // namespace drydock
