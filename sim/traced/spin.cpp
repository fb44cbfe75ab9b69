#include "sim/traced/spin.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kCycleStepsMax = 256;
// A counter in memory shows only in the flags, whose pattern can repeat for a few rounds.
constexpr std::size_t kConfirmingRounds = 8;
constexpr Word kRedZoneBytes = 128;
constexpr std::uint64_t kArithmeticFlags = 0x8d5;

// The instructions syscall, pushf and popf would expose the trap flag of a single step.
bool can_step(std::array<std::uint8_t, 2> code) {
  return !(code[0] == 0x0f && code[1] == 0x05) && code[0] != 0x9c && code[0] != 0x9d;
}

}  // namespace

SpinDetector::State SpinDetector::state() const {
  const user_regs_struct& registers = thread_.registers;
  const user_fpregs_struct vectors = tracee_.vector_registers(thread_);
  std::array<std::byte, 4 * kRedZoneBytes> stack{};
  tracee_.peek(static_cast<Word>(registers.rsp) - kRedZoneBytes, stack);
  std::uint64_t hash = registers.rsp << 12 | (registers.eflags & kArithmeticFlags);
  hash = XXH64(&registers, offsetof(user_regs_struct, orig_rax), hash);
  hash = XXH64(vectors.st_space, sizeof vectors.st_space, hash);
  hash = XXH64(vectors.xmm_space, sizeof vectors.xmm_space, hash);
  return {registers.rip, XXH64(stack.data(), stack.size(), hash)};
}

Stop SpinDetector::step() {
  std::array<std::uint8_t, 2> code{};
  tracee_.peek(static_cast<Word>(thread_.registers.rip), std::as_writable_bytes(std::span(code)));
  if (static_cast<Word>(thread_.registers.orig_rax) >= 0 || !can_step(code)) return Stop::interrupt;
  for (;;) {
    const Stop stop = tracee_.step(thread_);
    if (stop != Stop::interrupt) return stop;
  }
}

Stop SpinDetector::step_to(State wanted) {
  for (std::size_t steps = 0; steps <= kCycleStepsMax; ++steps) {
    const Stop stop = step();
    if (stop != Stop::stepped) return stop;
    // After an injected call, the first step only leaves the kernel.
    if (steps == 0 || thread_.registers.rip != wanted.first || state() != wanted) continue;
    parked_ = wanted;
    return Stop::spin;
  }
  return Stop::interrupt;
}

Stop SpinDetector::find_cycle() {
  std::vector<State> cycle;
  for (State next = state(); cycle.empty() || next != cycle.front(); next = state()) {
    if (cycle.size() == kCycleStepsMax) return Stop::interrupt;
    cycle.push_back(next);
    if (const Stop stop = step(); stop != Stop::stepped) return stop;
  }
  for (std::size_t i = 0; i < kConfirmingRounds * cycle.size(); ++i) {
    if (state() != cycle[i % cycle.size()]) return Stop::interrupt;
    if (const Stop stop = step(); stop != Stop::stepped) return stop;
  }
  return step_to(std::ranges::min(cycle));
}

Stop SpinDetector::probe() {
  if (static_cast<Word>(thread_.registers.orig_rax) >= 0) return Stop::interrupt;
  // A step with SIGTRAP blocked would reset the program's handler for that signal.
  const SignalSet blocked = tracee_.blocked_signals(thread_);
  tracee_.set_blocked_signals(thread_, blocked & ~signal_bit(SIGTRAP));
  const std::optional<State> parked = std::exchange(parked_, std::nullopt);
  const Stop stop = parked ? step_to(*parked) : find_cycle();
  tracee_.set_blocked_signals(thread_, blocked);
  return stop;
}

Stop SpinDetector::run(int signal, Duration limit) {
  Stop stop = parked_ ? probe() : tracee_.resume(thread_, signal);
  if (stop != Stop::interrupt) return stop;
  const Duration began = Tracee::cpu_time(thread_);
  // A probe costs a few milliseconds, so a thread that computes gets ever fewer of them.
  for (Duration next_probe = std::min(patience_, limit / 32); stop == Stop::interrupt;) {
    stop = tracee_.resume(thread_);
    const Duration used = Tracee::cpu_time(thread_) - began;
    if (stop != Stop::interrupt || used > limit) break;
    if (used < next_probe) continue;
    next_probe = used * 2;
    stop = probe();
    patience_ = stop == Stop::spin ? kPatienceMin : std::min(next_probe, kPatienceMax);
  }
  return stop;
}

}  // namespace drydock::sim::traced
