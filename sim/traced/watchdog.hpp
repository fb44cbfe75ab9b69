// Interrupts a thread of the program that runs for long without a stop.
#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <future>
#include <mutex>
#include <thread>
#include <utility>

namespace drydock::sim::traced {

// It sends SIGSTOP, which no program can block, and which the tracer never delivers. The signal
// may arrive late, so the tracer must expect it at any time.
class Watchdog {
 public:
  // Exists while a thread runs. Afterwards its id may be reused, so it gets no more signals.
  class Running {
   public:
    Running(Watchdog& watchdog, pid_t process, pid_t thread) : watchdog_(watchdog) {
      watchdog_.set(process, thread);
    }
    ~Running() { watchdog_.set(0, 0); }
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;

   private:
    Watchdog& watchdog_;
  };

  Watchdog() : watcher_(&Watchdog::watch, this, ended_.get_future()) {}
  ~Watchdog() {
    ended_.set_value();
    watcher_.join();
  }

 private:
  static constexpr std::chrono::milliseconds kPeriod{10};

  void set(pid_t process, pid_t thread) {
    const std::lock_guard lock(mutex_);
    process_ = process;
    thread_ = thread;
    progressed_ = true;
  }
  void watch(const std::future<void>& ended) {
    while (ended.wait_for(kPeriod) == std::future_status::timeout) {
      const std::lock_guard lock(mutex_);
      if (!std::exchange(progressed_, false) && thread_ != 0)
        syscall(SYS_tgkill, process_, thread_, SIGSTOP);
    }
  }

  std::mutex mutex_;
  pid_t process_ = 0;
  pid_t thread_ = 0;
  bool progressed_ = false;
  std::promise<void> ended_;
  std::thread watcher_;
};

}  // namespace drydock::sim::traced
