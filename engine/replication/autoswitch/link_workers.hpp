// The workers of a master's connections to its slaves. A worker lives as long as its process, and
// on Linux it has a thread, so a new connection reuses the worker of one that has ended.
#pragma once

#include <string>
#include <vector>

#include "engine/runtime/worker.hpp"

namespace drydock {

class LinkWorkers {
 public:
  explicit LinkWorkers(Workers& workers) : workers_(workers) {}

  Worker& take() {
    if (idle_.empty()) return workers_.add("AutoSwitchHAConnection_" + std::to_string(++made_));
    Worker& worker = *idle_.back();
    idle_.pop_back();
    return worker;
  }
  // All calls that name the worker must have returned.
  void give_back(Worker& worker) { idle_.push_back(&worker); }

 private:
  Workers& workers_;
  std::vector<Worker*> idle_;
  int made_ = 0;
};

}  // namespace drydock
