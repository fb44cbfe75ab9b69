// The process and thread ids that the traced programs of one host see. None is used twice.
#pragma once

#include <set>

namespace drydock::sim {

class TaskIds {
 public:
  int add_thread() { return next_++; }
  int add_process() { return *processes_.insert(add_thread()).first; }
  void remove_process(int id) { processes_.erase(id); }
  bool has_process(int id) const { return processes_.contains(id); }

 private:
  int next_ = 100;
  std::set<int> processes_{1};
};

}  // namespace drydock::sim
