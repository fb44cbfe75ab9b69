#include "tools/library/drydock/blocking.hpp"

#include <boost/context/fiber.hpp>
#include <boost/context/protected_fixedsize_stack.hpp>
#include <cstdlib>

#include "tools/library/thread_state.hpp"

// AddressSanitizer must know about each change of stacks. These are null in a program without it.
extern "C" {
[[gnu::weak]] void __sanitizer_start_switch_fiber(void** saved, const void* bottom,
                                                  std::size_t size);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void* saved, const void** old_bottom,
                                                   std::size_t* old_size);
[[gnu::weak]] void __asan_unpoison_memory_region(const volatile void* start, std::size_t size);
}

namespace drydock {
namespace library {

class Fiber {
 public:
  explicit Fiber(std::function<void()> body) : body_(std::move(body)) {
    boost::context::protected_fixedsize_stack allocator(kStackBytes);
    const boost::context::stack_context stack = allocator.allocate();
    other_bottom_ = static_cast<char*>(stack.sp) - stack.size;
    other_size_ = stack.size;
    if (__asan_unpoison_memory_region) __asan_unpoison_memory_region(other_bottom_, other_size_);
    other_ = {std::allocator_arg, boost::context::preallocated(stack.sp, stack.size, stack),
              allocator,
              [this](boost::context::fiber&& caller) { return main(std::move(caller)); }};
  }
  // The coroutine that owns an unfinished fiber is destroyed only by a kill.
  ~Fiber() {
    killed_ = true;
    if (other_) enter();
  }

  // Runs the body to its end, and awaits what it blocks on.
  Task<void> drive() {
    for (enter(); other_; enter()) {
      Task<void> task = std::move(*awaited_);
      try {
        co_await std::move(task);
      } catch (...) {
        exception_ = std::current_exception();
      }
    }
    rethrow();
  }

  // The body calls this.
  void block(const char* call, Task<void>& task) {
    if (killed_) return refuse(call);
    awaited_ = &task;
    change_stacks();
    rethrow();
  }

 private:
  static constexpr std::size_t kStackBytes = 8 << 20;  // As for a thread. Unused pages are free.
  static constexpr int kRefusedWaitsMax = 100'000;

  boost::context::fiber main(boost::context::fiber caller) {
    arrived(nullptr);
    other_ = std::move(caller);
    try {
      body_();
    } catch (...) {
      exception_ = std::current_exception();
    }
    leaving(&last_saved_);
    return std::move(other_);
  }

  void enter() {
    const ThreadState outside = thread_state();
    thread_state() = {.run = outside.run, .fiber = this, .killed = killed_};
    std::swap(exceptions_in_flight(), exceptions_);
    change_stacks();
    std::swap(exceptions_in_flight(), exceptions_);
    thread_state() = outside;
  }

  void change_stacks() {
    void* saved = nullptr;
    leaving(&saved);
    other_ = std::move(other_).resume();
    arrived(saved);
  }
  void leaving(void** saved) {
    if (__sanitizer_start_switch_fiber)
      __sanitizer_start_switch_fiber(saved, other_bottom_, other_size_);
  }
  void arrived(void* saved) {
    if (__sanitizer_finish_switch_fiber)
      __sanitizer_finish_switch_fiber(saved, &other_bottom_, &other_size_);
  }

  void rethrow() {
    if (exception_) std::rethrow_exception(std::exchange(exception_, nullptr));
  }

  void refuse(const char* call) {
    if (++refused_waits_ < kRefusedWaitsMax) return;
    try {
      misuse(std::string(call) +
             ": a killed program keeps waiting; rethrow in catch (...), and call stop_if_killed() "
             "in loops that retry");
    } catch (const UsageError&) {
      std::abort();  // No exception can end such a loop. The run reports the recorded error.
    }
  }

  std::function<void()> body_;
  boost::context::fiber other_;  // The side that is not running. It is empty after the body's end.
  const void* other_bottom_ = nullptr;
  std::size_t other_size_ = 0;
  void* last_saved_ = nullptr;
  ExceptionsInFlight exceptions_;
  Task<void>* awaited_ = nullptr;
  std::exception_ptr exception_;  // It is on its way to the other side.
  bool killed_ = false;
  int refused_waits_ = 0;
};

void suspend_on(const char* call, Task<void> task) {
  if (Fiber* const fiber = thread_state().fiber) return fiber->block(call, task);
  misuse(std::string(call) +
         ": this wait is outside a blocking program; wrap the program in blocking(), or use "
         "co_await in a coroutine");
}

}  // namespace library

Task<void> run_blocking(std::function<void()> body) {
  library::Fiber fiber(std::move(body));
  co_await fiber.drive();
}

SimProgram blocking(std::function<void(Process&)> main) {
  return [main = std::move(main)](Process& process) {
    return run_blocking([main, &process] { main(process); });
  };
}

void stop_if_killed() {
  if (library::thread_state().killed) throw library::Unwind();
}

}  // namespace drydock
