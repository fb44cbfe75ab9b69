// A real process, as ptrace(2) shows it, with the children of vfork that use its memory. Between
// calls, all their threads are stopped.
#pragma once

#include <sys/user.h>

#include <array>
#include <csignal>
#include <optional>

#include "engine/types/bytes.hpp"
#include "engine/types/random_stream.hpp"
#include "engine/types/time.hpp"
#include "sim/traced/core_binding.hpp"
#include "sim/traced/gadget.hpp"
#include "sim/traced/launch.hpp"
#include "sim/traced/layout.hpp"
#include "sim/traced/posted_calls.hpp"
#include "sim/traced/real_handles.hpp"
#include "sim/traced/watchdog.hpp"

namespace drydock::sim::traced {

struct RealThread {
  pid_t id = 0;
  pid_t process = 0;
  user_regs_struct registers{};  // The thread continues with these.
  bool edited = false;           // Whether they differ from the kernel's.
  // If it has stopped in a posted call, this is the return address, and `registers` has only what
  // PostedCalls::take sets. Otherwise it is 0.
  std::uint64_t posted_from = 0;
  Word signals_at_stop = 0;  // The number of signals that had been queued by then.
  int core = -1;             // The only real core that it may use.

  // Returns the registers for a change. The system call at which the thread has stopped is skipped.
  user_regs_struct& edit() {
    edited = true;
    registers.orig_rax = -1;
    return registers;
  }
};

enum class Stop : std::uint8_t {
  call,       // It is about to make a system call.
  signal,     // It has caused a signal, or gets one from `queue_signal`.
  stepped,    // It has executed one instruction.
  interrupt,  // It got a signal from the watchdog or from outside, which must leave no trace.
  spin,       // It is in a loop that only another thread can end; see spin.hpp.
};

// What all real processes of one program share.
struct Tracer {
  std::optional<Watchdog> watchdog{std::in_place};  // A snapshot has none.
  std::shared_ptr<CoreBinding> binding = CoreBinding::of_this_thread();
  bool pins_processor = false;
  Word stops = 0;  // The sum of Tracee::stops.
};

class Tracee {
 public:
  static constexpr Word kSharedBytes = Word{1} << 62;  // Only the used pages take memory.

  // Throws CallError if Linux refuses the executable.
  Tracee(Tracer& tracer, const Executable& executable, RandomStream& random);
  // Forks the parent. The copy has only this thread, and a shared memory of its own.
  Tracee(Tracee& parent, RealThread& thread);

  const RealThread& first_thread() const { return first_; }
  int shared_memory() const { return shared_.get(); }
  std::byte* fixed_pages() const { return fixed_.data(); }
  ClockPage& clock_page() const;
  std::int64_t& lock_waiters() const;  // See kLockWaiters.
  int& running_thread() const;         // See kRunningThread.
  std::string executable() const;
  static Duration cpu_time(const RealThread& thread);  // That of its whole process.
  // Returns the number of stops for calls, signals and injections. A seed repeats it.
  Word stops() const { return stops_; }
  void kill() { child_.kill(); }
  // In a branch of a snapshot, this process takes the place of the original.
  void take_copy(pid_t copy);

  // Runs the thread to its next stop. A signal can be delivered only from a Stop::signal.
  Stop resume(RealThread& thread, int signal = 0);
  Stop step(RealThread& thread);
  // Runs the thread to a pending signal that `mask` does not block. The handler runs with that
  // mask, and the thread has its own one afterwards, as after sigsuspend(2).
  Stop stop_for_signal(RealThread& thread, SignalSet mask);
  // The thread is at a call that always stops. If its site is busy, later calls are posted.
  void count_call(const RealThread& thread);
  user_fpregs_struct vector_registers(const RealThread& thread) const;

  // Queues a real system call, which must not block. The tracer gives up if it fails.
  void defer(Word number, const Arguments& arguments) {
    deferred_.push_back({number, arguments, false});
  }
  bool has_deferred() const { return !deferred_.empty(); }
  // Makes the queued calls in the thread, with one stop for many. Returns the last one's result.
  Word inject_deferred(RealThread& thread);
  // Makes the queued calls and one more, which may fail.
  Word inject(RealThread& thread, Word number, const Arguments& arguments);
  // From the next injection on, kLentDescriptor reads this real file.
  void lend_file(const std::string& path);
  // It is a copy of this descriptor of the tracer instead, which must be a file in memory.
  void lend_memory(int descriptor, bool writable);
  // Returns a new stopped thread with the same registers.
  RealThread clone(RealThread& thread);
  // Does the same, but the thread has a process of its own, which only shares the memory. The
  // caller must give that process to a Child.
  RealThread vfork(RealThread& thread);
  void exit(RealThread& thread);

  // Returns the signal of the latest Stop::signal.
  const siginfo_t& signal() const { return signal_; }
  void replace_signal(const RealThread& thread, const siginfo_t& signal) const;
  enum class Receiver : std::uint8_t { thread, process };
  // Makes a signal pending for the thread, or for its process. It arrives with the code SI_QUEUE,
  // and keeps only si_signo, si_errno and si_value.
  void queue_signal(const RealThread& thread, Receiver receiver, siginfo_t signal);
  // Does the same for a process that has no Tracee yet.
  static void send_queued(pid_t process, pid_t thread, Receiver receiver, siginfo_t signal);
  static bool was_queued(const siginfo_t& signal);
  // Returns the signals from `queue_signal` that are pending for the thread or its process.
  static std::vector<siginfo_t> queued_signals(const RealThread& thread);
  static std::vector<siginfo_t> queued_signals(pid_t thread, Receiver receiver);
  SignalSet pending_signals(const RealThread& thread) const;
  // Returns true if the thread holds a robust mutex; see set_robust_list(2).
  bool holds_robust_mutex(const RealThread& thread) const;
  SignalSet blocked_signals(const RealThread& thread) const;
  void set_blocked_signals(const RealThread& thread, SignalSet blocked) const;

  // These access the program's memory, and end the call with EFAULT if they cannot. Data that may
  // lie in a mapped file must go through Mappings instead.
  void read(Word address, std::span<std::byte> into) const;
  void write(Word address, std::span<const std::byte> bytes) const;
  // Reads a C string, but at most `bytes_max` of it.
  std::string text(Word address, std::size_t bytes_max) const;
  template <class T>
  T get(Word address) const {
    T value;
    read(address, std::as_writable_bytes(std::span(&value, 1)));
    return value;
  }
  template <class T>
  void put(Word address, const T& value) const {
    write(address, std::as_bytes(std::span(&value, 1)));
  }
  template <class T>
  void put_unless_null(Word address, const T& value) const {
    if (address != 0) put(address, value);
  }
  // Reads as much as is accessible, and returns the number of bytes.
  std::size_t peek(Word address, std::span<std::byte> into) const;

 private:
  Word run_batch(RealThread& thread, std::span<const InjectedCall> calls);
  RealThread start_copy(RealThread& thread, Word flags);
  void defer_open(const std::string& path, int number, int flags);
  void take_own_pages(Tracee& parent);
  void size_shared_memory();
  void edit_auxiliary_vector(RandomStream& random) const;
  void map_fixed_pages();
  int wait_for(const RealThread& thread);
  void write_registers(RealThread& thread);
  Stop counted(Stop stop);
  Stop run(RealThread& thread, int request, int signal);

  Tracer& tracer_;
  SharedMemory shared_;
  RealMapping fixed_;
  RealThread first_;
  Child child_;
  PostedCalls posted_;
  Word stops_ = 0;
  Word queued_signals_ = 0;
  Word gadget_ = kGadgetPage;
  siginfo_t signal_{};
  pid_t stopped_early_ = 0;  // A new thread whose first stop has already been reported.
  std::string lent_path_;
  std::vector<InjectedCall> deferred_;
};

// Returns the next bytes of the stream.
SharedBytes random_bytes(RandomStream& random, Word count);

}  // namespace drydock::sim::traced
