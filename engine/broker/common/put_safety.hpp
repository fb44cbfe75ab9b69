// The second step of a put: how long its sender waits.
#pragma once

#include "engine/config/configuration.hpp"
#include "engine/replication/replication.hpp"

namespace drydock {

class PutSafety {
 public:
  PutSafety(Context& context, const BrokerConfiguration& configuration, MessageStore& store,
            Replication& replication)
      : context_(context),
        configuration_(configuration),
        store_(store),
        replication_(replication) {}

  // Waits until `placed` is as safe as the configuration demands: flushed, and copied by so many
  // slaves. Needs no worker. What it came to; unknown_error if the wait was cancelled.
  Task<PutStatus> wait(PutResult placed, bool wait_store_ok);
  // The same for a message that the broker stores by itself and that is in the log: RocketMQ waits
  // for nothing then (internal.writes-not-awaited).
  Task<PutStatus> wait_internal(PutResult placed);
  // Returns true if a send keeps its thread during wait().
  bool blocks_thread() const;

 private:
  Task<PutStatus> wait_for_commit(PutResult placed);
  // The master's own included. 1: for nobody.
  std::int32_t copies_awaited() const;

  Context& context_;
  const BrokerConfiguration& configuration_;
  MessageStore& store_;
  Replication& replication_;
};

}  // namespace drydock
