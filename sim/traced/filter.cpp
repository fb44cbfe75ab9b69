// libseccomp does not fit here. It has no conditions on the instruction pointer, and version 2.5.4
// compiles the two comparisons with the window's ends into a filter that lets most of it pass.
#include "sim/traced/filter.hpp"

#include <linux/audit.h>
#include <linux/seccomp.h>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

// Holds if the 32 bits at this offset of struct seccomp_data have the value, after masking.
struct Condition {
  std::uint32_t offset;
  Word value;
  std::uint32_t mask = UINT32_MAX;
};

constexpr std::uint32_t kNumberAt = offsetof(seccomp_data, nr);
constexpr std::uint32_t kPointerAt = offsetof(seccomp_data, instruction_pointer);
constexpr std::uint32_t kFirstArgumentAt = offsetof(seccomp_data, args);
constexpr std::uint32_t kFourthArgumentAt = kFirstArgumentAt + 3 * sizeof(Word);
constexpr std::uint32_t kUpperHalf = 4;

constexpr int kFchmodat2 = 452;  // Headers before Linux 6.6 lack this call.

constexpr Word kWindowMask = -(kWindowEnd - kWindowBegin);
static_assert((kWindowBegin & kWindowMask) == kWindowBegin &&
              ((kWindowEnd - 1) & kWindowMask) == kWindowBegin);
constexpr Condition kInWindow{kFirstArgumentAt + kUpperHalf, kWindowBegin >> 32,
                              static_cast<std::uint32_t>(kWindowMask >> 32)};
constexpr Condition kMapsFile{kFourthArgumentAt, 0, MAP_ANONYMOUS};

// The first rule whose conditions all hold decides.
void add_rule(Filter& filter, std::uint32_t action, const std::vector<Condition>& conditions) {
  std::vector<std::size_t> jumps;
  for (const Condition& condition : conditions) {
    filter.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, condition.offset));
    if (condition.mask != UINT32_MAX) filter.push_back(BPF_STMT(BPF_ALU | BPF_AND, condition.mask));
    jumps.push_back(filter.size());
    filter.push_back(BPF_STMT(BPF_JMP | BPF_JEQ, static_cast<std::uint32_t>(condition.value)));
  }
  for (const std::size_t jump : jumps) filter[jump].jf = filter.size() - jump;
  filter.push_back(BPF_STMT(BPF_RET, action));
}

void add_entry(Filter& filter, const CallEntry& entry) {
  const Condition is_call{kNumberAt, entry.number};
  if (entry.stops == Stops::in_window_or_for_file)
    add_rule(filter, SECCOMP_RET_TRACE, {is_call, kMapsFile});
  if (entry.stops != Stops::always) add_rule(filter, SECCOMP_RET_TRACE, {is_call, kInWindow});
  if (entry.stops != Stops::always || std::holds_alternative<Native>(entry.action))
    add_rule(filter, SECCOMP_RET_ALLOW, {is_call});
}

}  // namespace

Filter call_filter() {
  Filter filter;
  constexpr Word kInjected = kGadgetPage + kSyscallBytes;
  add_rule(filter, SECCOMP_RET_ALLOW,
           {{kPointerAt, kInjected}, {kPointerAt + kUpperHalf, kInjected >> 32}});
  add_rule(filter, SECCOMP_RET_TRAP, {{offsetof(seccomp_data, arch), AUDIT_ARCH_I386}});
  add_rule(filter, SECCOMP_RET_TRACE, {{kNumberAt, SYS_getpid}});  // Every posted call makes it.
  // A container's filter refuses these calls before the tracer can charge virtual time for them.
  // They are refused in the same way here, so that a seed gives the same run outside a container.
  for (const int number : {SYS_clone3, SYS_get_mempolicy, SYS_io_uring_setup, kFchmodat2})
    add_rule(filter, SECCOMP_RET_ERRNO | ENOSYS, {{kNumberAt, number}});
  for (const auto& [number, entry] : call_table()) add_entry(filter, entry);
  for (const int number : {SYS_execve, SYS_exit_group}) {
    add_rule(filter, SECCOMP_RET_ALLOW,
             {{kNumberAt, number},
              {kFourthArgumentAt, kLaunchMark},
              {kFourthArgumentAt + kUpperHalf, kLaunchMark >> 32}});
  }
  add_rule(filter, SECCOMP_RET_TRACE, {});
  return filter;
}

}  // namespace drydock::sim::traced
