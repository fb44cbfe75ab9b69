#include "tools/library/fatal_signals.hpp"

#include <unistd.h>

#include <array>
#include <csetjmp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <utility>

#include "tools/library/thread_state.hpp"

extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*callback)());

namespace drydock::library {
namespace {

constexpr std::array kFatalSignals = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};

// The handlers are installed while any thread has one of these objects.
class SignalTrap {
 public:
  explicit SignalTrap(const std::string& last_words) : last_words_(last_words) {
    current_ = this;
    const std::lock_guard lock(mutex_);
    if (count_++ > 0) return;
    [[maybe_unused]] static const int registered = std::atexit(refuse_exit);
    if (__sanitizer_set_death_callback) __sanitizer_set_death_callback(print_last_words);
    struct sigaction action = {};
    action.sa_sigaction = handle;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    for (const int number : kFatalSignals) sigaction(number, &action, &previous_[number]);
  }
  ~SignalTrap() {
    current_ = nullptr;
    const std::lock_guard lock(mutex_);
    if (--count_ > 0) return;
    for (const int number : kFatalSignals) sigaction(number, &previous_[number], nullptr);
  }

  sigjmp_buf way_back;

 private:
  static void print_last_words() {
    if (current_ == nullptr) return;
    const std::string& words = std::exchange(current_, nullptr)->last_words_;
    [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, words.data(), words.size());
  }

  // A program's exit(0) must not look like a test that has passed.
  static void refuse_exit() {
    if (current_ == nullptr) return;
    print_last_words();
    std::fflush(nullptr);
    _exit(EXIT_FAILURE);
  }

  static void handle(int number, siginfo_t* info, void* /*context*/) {
    // abort(3) permits a handler that does not return. A signal from outside is no finding.
    if (current_ != nullptr && number == SIGABRT && info->si_pid == getpid())
      siglongjmp(current_->way_back, 1);
    print_last_words();
    sigaction(number, &previous_[number], nullptr);
    // A faulting instruction runs again by itself. A signal that was sent must be sent again.
    if (info->si_code <= 0) raise(number);
  }

  static inline thread_local SignalTrap* current_ = nullptr;
  static inline std::mutex mutex_;
  static inline int count_ = 0;
  static inline std::array<struct sigaction, NSIG> previous_;
  const std::string& last_words_;
};

}  // namespace

bool aborts(const std::string& last_words, const std::function<void()>& body) {
  SignalTrap trap(last_words);
  const ExceptionsInFlight before = exceptions_in_flight();
  if (sigsetjmp(trap.way_back, 1) != 0) {
    exceptions_in_flight() = before;
    return true;
  }
  body();
  return false;
}

}  // namespace drydock::library
