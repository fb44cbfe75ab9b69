#include "sim/traced/thread_loop.hpp"

#include <asm/prctl.h>
#include <fmt/format.h>

#include "sim/host/host.hpp"
#include "sim/traced/calls/table.hpp"
#include "sim/traced/embedded.hpp"
#include "sim/traced/process_tree.hpp"
#include "sim/traced/processor.hpp"
#include "sim/traced/spin.hpp"
#include "sim/traced/thread_log.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Duration kStopTime = Duration::us(1);  // Assumed.
// A thread that only polls, as in a loop on the clock, costs real time. After kBusyMin, it loses
// the processor after each slice, for up to kBusyPauseMax.
constexpr Duration kBusyMin = Duration::ms(1);
constexpr Duration kBusyPauseMax = Duration::ms(10);
// So does a thread that retries after disk errors without a pause. After kFreeErrors, each further
// one delays it twice as long, from 1 ms to 64 ms.
constexpr int kFreeErrors = 16;
constexpr int kErrorDoublings = 6;
constexpr Duration kSpinPauseMax = Duration::ms(100);
constexpr Duration kSpinMax = Duration::s(10);
constexpr std::uint64_t kPreemptions = 8;
constexpr std::uint64_t kPreemptionOctaves = 12;
constexpr Duration kPreemptionMax = Duration::ms(8);
constexpr int kPassesInRowMax = 200'000;
constexpr Word kCyclesPerNs = 2;
// The C library and a JVM examine the processor long before this number of stops.
constexpr Word kStopsWithPinnedCpuid = 3'000;

class ThreadLoop {
 public:
  ThreadLoop(Process& process, Thread& thread)
      : process_(process),
        thread_(thread),
        memory_(process.memory),
        tracee_(memory_->tracee),
        mappings_(memory_->mappings),
        runner_(tracee_, thread.real),
        log_(process, thread) {}

  Task<void> run() {
    maybe_preempt();
    co_await yield();
    while (!process_.ended() && !thread_.exited) {
      const Stop stop = run_to_stop();
      if (stop == Stop::call) {
        co_await on_call();
      } else if (stop == Stop::signal) {
        co_await on_signal();
      } else {
        co_await on_spin();
      }
      if (passes_ || thread_.exited) continue;
      process_.clock.advance(kStopTime);
      account(kStopTime);
      maybe_preempt();
      if (thread_.yields_for > Duration() || process_.clock.slice_is_over()) co_await yield();
    }
    check_robust_mutexes();
  }

 private:
  void account(Duration used) {
    thread_.busy += used;
    process_.cpu_time += used;
  }

  // Linux can take the processor from a thread at any time. The odds start at one half, and fall
  // with the number of stops, so that a long run gets only a few more of these delays.
  void maybe_preempt() {
    RandomStream& random = process_.random;
    // When a run changes its seed, the odds start again, so that each seed has another schedule.
    if (const std::uint64_t seed = kernel_.seed(); std::exchange(seed_, seed) != seed) {
      random.reseed(seed);
      turns_ = 0;
    }
    if (process_.tree.thread_count == 1 ||
        !random.chance(kPreemptions, 2 * kPreemptions + turns_++))
      return;
    const Word longest_ns = kPreemptionMax.count_ns() >> random.below(kPreemptionOctaves);
    thread_.yields_for += Duration::ns(random.between(1, longest_ns));
  }

  // The real kernel would not release such a mutex, because it contains the simulated thread id.
  void check_robust_mutexes() const {
    if (thread_.exited || process_.tree.thread_count == std::ssize(process_.threads) ||
        !tracee_.holds_robust_mutex(thread_.real))
      return;
    process_.supervisor.give_up(description_of(process_) +
                                " ends while it holds a robust mutex, which is not simulated");
  }

  void count_disk_error() {
    const int excess = thread_.disk_errors++ - kFreeErrors;
    if (excess >= 0) thread_.yields_for += Duration::ms(1 << std::min(excess, kErrorDoublings));
  }

  // Trapping CPUID adds half to the cost of each stop in a virtual machine.
  void maybe_release_cpuid() {
    if (tracee_.stops() > kStopsWithPinnedCpuid && std::exchange(may_trap_cpuid_, false))
      tracee_.inject(thread_.real, SYS_arch_prctl, {ARCH_SET_CPUID, 1});
  }

  Stop run_to_stop() {
    if (!std::exchange(passes_, false)) {
      passes_in_row_ = 0;
      mappings_.settle();
      maybe_release_cpuid();
      tracee_.inject_deferred(thread_.real);
      // Another thread may have taken the signal in the meantime.
      const std::optional<SignalSet> mask = std::exchange(thread_.handler_mask, std::nullopt);
      if (mask && (tracee_.pending_signals(thread_.real) & ~*mask) != 0)
        return tracee_.stop_for_signal(thread_.real, *mask);
    } else if (++passes_in_row_ > kPassesInRowMax) {
      throw GiveUp{description_of(thread_) +
                   " spins on a signal; look for a fault that its handler does not resolve"};
    }
    // A deferred change of a protection would let the program write to a page unnoticed.
    ENSURE(!tracee_.has_deferred());
    process_.clock.publish(tracee_.clock_page());
    process_.tree.running_thread = tracee_.running_thread() = thread_.id;
    thread_.interrupted_by = 0;
    const Word began_ns = process_.clock.now();
    const Stop stop = runner_.run(std::exchange(signal_, 0), process_.options.compute_limit);
    if (stop == Stop::interrupt) {
      throw GiveUp{fmt::format(
          "{} spins or computes for more than {} ms of CPU time without a system call; let its "
          "loop sleep or yield, raise compute_limit, or give a JVM the option -Xbatch",
          description_of(thread_), process_.options.compute_limit.count_ms())};
    }
    process_.clock.follow(tracee_.clock_page());
    account(Duration::ns(process_.clock.now() - began_ns));
    if (stop != Stop::spin) thread_.spun = Duration();
    mappings_.publish();
    process_.tree.record(thread_.id);
    return stop;
  }

  Task<void> yield() {
    const Duration pause = std::exchange(thread_.yields_for, Duration()) +
                           std::clamp(thread_.busy - kBusyMin, Duration(), kBusyPauseMax);
    const Deadline end = Deadline::at_ns(process_.clock.now()) + pause;
    const Result<void> slept = co_await sleep_until(end);
    if (!slept) process_.end({.signal = SIGKILL});
  }

  Task<void> on_call() {
    const user_regs_struct& given = thread_.real.registers;
    Call call{process_,
              thread_,
              tracee_,
              mappings_,
              static_cast<Word>(given.orig_rax),
              std::bit_cast<Arguments>(
                  std::array{given.rdi, given.rsi, given.rdx, given.r10, given.r8, given.r9})};
    thread_.latest_call = call.number;
    log_.begin(call);
    try {
      const CallEntry* const entry = find_call(call.number);
      unsupported_if(entry == nullptr, "");
      if (entry->stops == Stops::always) tracee_.count_call(thread_.real);
      if (const auto* const immediate = std::get_if<Immediate>(&entry->action)) {
        finish(call, (*immediate)(call));
      } else {
        const Waiting handler = std::get<Waiting>(entry->action);
        const Word result = co_await handler(call);
        finish(call, result);
      }
    } catch (const CallError& error) {
      finish(call, -error.number);
    } catch (const Unsupported& form) {
      throw GiveUp{fmt::format(
          "{} makes the system call {}{}{}, which is not simulated; turn off the feature that "
          "needs it (docs/reference/traced-programs.md lists what is simulated)",
          description_of(thread_), call_name(call.number), form.detail.empty() ? "" : " ",
          form.detail)};
    }
  }

  void finish(const Call& call, Word result) {
    process_.tree.record(call.number);
    // The real kernel chooses the address of a mapping.
    const bool is_address = call.number == SYS_mmap || call.number == SYS_shmat;
    process_.tree.record(is_address ? std::min<Word>(result, 0) : result);
    passes_ = result == kPassToKernel;
    if (passes_) return log_.end(call, result);
    if (result == -EIO || result == -ENOSPC || result == -EROFS) count_disk_error();
    // A daemon closes every possible descriptor, one after another. That is no polling.
    if (result == -EBADF &&
        std::abs(std::exchange(bad_descriptor_, call.integer(0)) - call.integer(0)) == 1)
      thread_.busy = Duration();
    if (result == -kOutdated) result = kRepeatCall;
    if (result == -kRestartable) {
      const bool restarts =
          (process_.signals.action(thread_.interrupted_by).flags & SA_RESTART) != 0;
      result = restarts ? kRepeatCall : -EINTR;
    }
    log_.end(call, result);
    user_regs_struct& registers = thread_.real.edit();
    registers.rax = result == kRepeatCall ? call.number : result;
    if (result == kRepeatCall) registers.rip -= kSyscallBytes;
  }

  Task<void> on_signal() {
    const siginfo_t signal = tracee_.signal();
    const auto address = reinterpret_cast<Word>(signal.si_addr);
    if (signal.si_signo == SIGSYS && signal.si_code > 0)
      throw GiveUp{description_of(thread_) +
                   " makes a 32-bit system call; build the program for x86-64"};
    if (signal.si_signo == SIGSEGV && signal.si_code == SI_KERNEL && execute_trapped()) co_return;
    if (signal.si_signo == SIGSEGV && signal.si_code == SEGV_ACCERR &&
        mappings_.is_page_fault(address)) {
      log_.note("page fault in a mapped file");
      thread_.busy = Duration();
      const Result<void> resolved = co_await mappings_.resolve_fault(thread_.worker, address);
      if (!resolved) process_.signals.bus_error(thread_, address);
      co_return;
    }
    log_.signal(signal);
    passes_ = process_.signals.admit(thread_, signal);
    if (passes_) signal_ = signal.si_signo;
  }

  // Executes CPUID, RDTSC or RDTSCP. Returns false if the thread is at another instruction.
  bool execute_trapped() {
    std::string code(3, '\0');
    tracee_.peek(static_cast<Word>(thread_.real.registers.rip),
                 std::as_writable_bytes(std::span(code)));
    if (code.starts_with("\x0f\xa2")) {
      answer_cpuid(thread_.real.edit());
      thread_.real.registers.rip += 2;
      return true;
    }
    const bool with_core = code == "\x0f\x01\xf9";
    if (!with_core && !code.starts_with("\x0f\x31")) return false;
    const Word cycles = kCyclesPerNs * process_.clock.now();
    user_regs_struct& registers = thread_.real.edit();
    registers.rax = cycles & UINT32_MAX;
    registers.rdx = cycles >> 32;
    if (with_core) registers.rcx = 0;
    registers.rip += with_core ? 3 : 2;
    return true;
  }

  Task<void> on_spin() {
    if (thread_.spun > kSpinMax)
      throw GiveUp{spin_message(
          thread_, fmt::format("after {} s of virtual time", kSpinMax / Duration::s(1)))};
    log_.note("spins");
    const Duration pause = std::clamp(thread_.spun / 4, kStopTime * 50, kSpinPauseMax);
    thread_.spun += pause;
    const Timeout timeout = process_.clock.after(pause.count_ns());
    co_await process_.wait(thread_, timeout);
  }

  Process& process_;
  Thread& thread_;
  const std::shared_ptr<AddressSpace> memory_;  // It outlives a call of execve.
  Tracee& tracee_;
  Mappings& mappings_;
  SpinDetector runner_;
  ThreadLog log_;
  const Kernel& kernel_ = process_.owner.host().kernel();
  std::uint64_t seed_ = kernel_.seed();
  // Whether the real kernel handles the latest stop. An injected call would lose that stop, so the
  // thread then continues at once.
  bool passes_ = false;
  bool may_trap_cpuid_ = process_.options.pins_processor;
  int passes_in_row_ = 0;
  Word bad_descriptor_ = 0;  // The first argument of the latest call that got EBADF.
  std::uint64_t turns_ = 0;  // The stops at which it could have been preempted.
  int signal_ = 0;           // The signal that it continues with.
};

}  // namespace

Task<void> thread_loop(Process& process, Thread& thread) {
  ThreadLoop loop(process, thread);
  co_await loop.run();
}

std::string spin_message(const Thread& thread, std::string_view when) {
  return fmt::format("{} still spins {}, at the address {:#x}; let its loop sleep or yield",
                     description_of(thread), when, thread.real.registers.rip);
}

}  // namespace drydock::sim::traced
