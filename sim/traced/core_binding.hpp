// Keeps the tracer on one real core, where its programs then run too.
#pragma once

#include <sched.h>

#include <chrono>
#include <memory>
#include <vector>

namespace drydock::sim::traced {

// Linux cannot move a bound thread away from other work. So the binding sometimes moves to an idle
// core by itself. None of this affects a result.
class CoreBinding {
 public:
  // The thread gets all its cores back when the last owner is gone.
  static std::shared_ptr<CoreBinding> of_this_thread();
  static void bind(pid_t thread, int core);

  CoreBinding();
  ~CoreBinding();
  CoreBinding(const CoreBinding&) = delete;
  CoreBinding& operator=(const CoreBinding&) = delete;

  // Lets the thread use all its cores, until `tighten`. A fork then starts on an idle one.
  void loosen() const;
  static void tighten();
  // Call it at each stop.
  void review();

 private:
  cpu_set_t allowed_{};
  unsigned calls_ = 0;
  std::chrono::steady_clock::time_point reviewed_;
  std::vector<std::int64_t> idle_ticks_;  // By core, at that time.
};

}  // namespace drydock::sim::traced
