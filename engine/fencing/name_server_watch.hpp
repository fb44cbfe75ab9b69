// Finds out whether a node reaches any of its name servers.
#pragma once

#include <deque>
#include <vector>

#include "engine/fencing/reachability.hpp"
#include "engine/wire/request_connection.hpp"

namespace drydock {

class NameServerWatch {
 public:
  NameServerWatch(Context& context, const std::vector<Endpoint>& servers, Duration interval);

  // Asks all servers once per interval, and records each round, until its scope is cancelled.
  Task<void> run(Reachability& reachability);

 private:
  Task<void> ask(RequestConnection& server, Deadline deadline);

  Context& context_;
  Duration interval_;
  std::deque<RequestConnection> servers_;
  bool answered_ = true;  // Whether a server has answered in the current round.
  TaskScope requests_;
};

}  // namespace drydock
