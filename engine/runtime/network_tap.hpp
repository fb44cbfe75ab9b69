// Shows what the processes of a simulated network write and read.
#pragma once

#include "engine/runtime/network.hpp"
#include "engine/types/ids.hpp"

namespace drydock {

// One write or read of a process.
struct TappedTransfer {
  ProcessId process;
  std::uint32_t connection = 0;  // No two connections of a run have the same number.
  bool is_client = false;        // The process has the end that made the connection.
  Endpoint server;
  const SharedBytes& bytes;
};

class NetworkTap {
 public:
  // Returns true if the write must wait for the events that are now due. It is dropped if they end
  // the process, and it waits as long as they stop it.
  virtual bool delays(const TappedTransfer& write) = 0;
  virtual void written(const TappedTransfer& transfer) = 0;
  virtual void was_read(const TappedTransfer& transfer) = 0;
  // The client has closed its end. `was_broken` is true if the server or an error had ended it.
  virtual void closed(std::uint32_t connection, bool was_broken) = 0;

 protected:
  ~NetworkTap() = default;
};

}  // namespace drydock
