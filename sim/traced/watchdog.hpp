// Interrupts a thread of the program that runs for long without a stop.
#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <future>
#include <thread>

namespace drydock::sim::traced {

// It sends SIGSTOP, which no program can block, and which the tracer never delivers. The signal
// may arrive late, so the tracer must expect it at any time.
class Watchdog {
 public:
  explicit Watchdog(pid_t process)
      : thread_(&Watchdog::watch, this, process, ended_.get_future()) {}
  ~Watchdog() {
    ended_.set_value();
    thread_.join();
  }

  void resumes(pid_t thread) {
    progressed_.store(true, std::memory_order_relaxed);
    running_.store(thread, std::memory_order_relaxed);
  }
  void stopped() { running_.store(0, std::memory_order_relaxed); }

 private:
  static constexpr std::chrono::milliseconds kPeriod{10};

  void watch(pid_t process, const std::future<void>& ended) {
    while (ended.wait_for(kPeriod) == std::future_status::timeout) {
      const pid_t thread = running_;
      if (!progressed_.exchange(false) && thread != 0)
        syscall(SYS_tgkill, process, thread, SIGSTOP);
    }
  }

  std::atomic<pid_t> running_ = 0;
  std::atomic<bool> progressed_ = false;
  std::promise<void> ended_;
  std::thread thread_;
};

}  // namespace drydock::sim::traced
