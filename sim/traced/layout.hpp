// The addresses that the tracer uses in every program. Linux puts nothing there by itself.
#pragma once

#include <cstdint>

namespace drydock::sim::traced {

// Shared mappings of simulated files lie in this window, so the filter knows them by address.
inline constexpr std::int64_t kWindowBegin = 0x6000'0000'0000;
inline constexpr std::int64_t kWindowEnd = 0x7000'0000'0000;
constexpr bool in_window(std::int64_t address) {
  return address >= kWindowBegin && address < kWindowEnd;
}

// These four pages are the start of the memory that the program shares with the tracer.
inline constexpr std::int64_t kGadgetPage = kWindowBegin - 0x10000;  // Code for injected calls.
inline constexpr std::int64_t kClockPage = kGadgetPage + 0x1000;
inline constexpr std::int64_t kScratchPage = kClockPage + 0x1000;  // Arguments of injected calls.
inline constexpr std::int64_t kBatchPage = kScratchPage + 0x1000;  // The list of injected calls.
inline constexpr std::int64_t kFixedBytes = 0x4000;
// The stubs of posted_calls.hpp follow in that memory. They are mapped near the C library.
inline constexpr std::int64_t kAllStubsBytes = 0x4000;
inline constexpr std::int64_t kMailbox = kClockPage + 0x40;

inline constexpr std::int64_t kSyscallBytes = 2;  // The length of the instruction.

// Reading a clock takes this long, so that a loop on the clock ends.
inline constexpr std::int64_t kClockReadNs = 200;
inline constexpr std::int64_t kSecondNs = 1'000'000'000;

struct ClockPage {
  std::int64_t now_ns;          // The program's monotonic time.
  std::int64_t wall_offset_ns;  // The wall clock is this far ahead of it.
  std::int64_t slice_end_ns;    // From this time on, reading a clock stops the thread.
};

// The std::int64_t at this address is 0 only if no thread waits for a mutex.
inline constexpr std::int64_t kLockWaiters = kClockPage + sizeof(ClockPage);
// The int at this address is the id of the thread that runs.
inline constexpr std::int64_t kRunningThread = kLockWaiters + sizeof(std::int64_t);
// The futex of a mutex has this value if its owner must wake a waiter (futex(7), and glibc).
inline constexpr int kContended = 2;

// The real descriptor of the shared memory, in the program.
inline constexpr int kSharedDescriptor = 0;
// The real descriptor of the real file that it has mapped last. All lower ones are always open.
// The dynamic loader uses the same number, so most of its calls of mmap need no change.
inline constexpr int kLentDescriptor = 3;
inline constexpr const char* kShimPath = "/proc/drydock-shim.so";
// The user and the group of every program.
inline constexpr int kUserId = 1000;
// The parent of a program's first process, and of orphans.
inline constexpr int kInitId = 1;

}  // namespace drydock::sim::traced
