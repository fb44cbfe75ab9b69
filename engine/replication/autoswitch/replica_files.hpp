// The files that a broker keeps in Controller mode: its epochs and its identity.
#pragma once

#include "engine/replication/autoswitch/epochs.hpp"
#include "engine/replication/ha_configuration.hpp"
#include "engine/store/message_store.hpp"

namespace drydock {

std::string epoch_file_of(const ControlledConfiguration& configuration,
                          const StoreConfiguration& store);
std::string identity_file_of(const ControlledConfiguration& configuration,
                             const StoreConfiguration& store);

class ReplicaFiles {
 public:
  ReplicaFiles(Context& context, const ControlledConfiguration& configuration,
               const StoreConfiguration& store);

  // Reads the epoch file, or its backup if it is missing, empty or damaged. If both are damaged,
  // the faithful broker continues without epochs, and the hardened one fails with invalid_argument.
  Task<Result<void>> load_epochs();
  const Epochs& epochs() const { return epochs_; }
  // Replaces the list, and drops its oldest entries if it is too long for a handshake. Only the
  // hardened broker reports a failed write; it then keeps the old list.
  Task<Result<void>> save_epochs(Epochs epochs);

  // Returns the confirmed identity, or else the one that the broker has applied for, or nothing.
  // Errors: what reading gave.
  Task<Result<std::optional<ReplicaIdentity>>> load_identity();
  // Writes the temporary file if the identity has a check code. Otherwise writes the final file and
  // removes the temporary one.
  Task<Result<void>> save_identity(ReplicaIdentity identity);
  Task<void> forget_application();

 private:
  // Returns an empty string for a missing file.
  Task<Result<std::string>> read(std::string path);
  Task<Result<void>> write(std::string path, std::string text);

  Context& context_;
  Worker& worker_;
  bool durable_;
  std::string epoch_path_;
  std::string identity_path_;
  Epochs epochs_;
};

}  // namespace drydock
