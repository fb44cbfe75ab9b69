// This library is preloaded into traced programs. It links to nothing, so it suits any C library.
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/types.h>

#include <cerrno>
#include <ctime>

#include "sim/traced/layout.hpp"

namespace drydock::sim::traced::shim {

// A JVM asks for its thread's id in this way, several times for each method that it compiles.
long system_call(long number, long first, long second, long third = 0, long fourth = 0,
                 long fifth = 0, long sixth = 0) asm("syscall");
long system_call(long number, long first, long second, long third, long fourth, long fifth,
                 long sixth) {
  constexpr long kErrorMax = 4095;
  if (number == SYS_gettid) return *reinterpret_cast<const int*>(kRunningThread);
  asm volatile("mov %4, %%r10; mov %5, %%r8; mov %6, %%r9; syscall"
               : "+a"(number)
               : "D"(first), "S"(second), "d"(third), "g"(fourth), "g"(fifth), "g"(sixth)
               : "rcx", "r8", "r9", "r10", "r11", "memory");
  if (number >= 0 || number < -kErrorMax) return number;
  errno = static_cast<int>(-number);
  return -1;
}

int read_clock(clockid_t id, timespec* time) asm("clock_gettime");
int read_clock(clockid_t id, timespec* time) {
  ClockPage& page = *reinterpret_cast<ClockPage*>(kClockPage);
  if ((id != CLOCK_REALTIME && id != CLOCK_MONOTONIC) || page.now_ns >= page.slice_end_ns)
    return static_cast<int>(system_call(SYS_clock_gettime, id, reinterpret_cast<long>(time)));
  page.now_ns += kClockReadNs;
  const std::int64_t ns = page.now_ns + (id == CLOCK_REALTIME ? page.wall_offset_ns : 0);
  *time = {ns / kSecondNs, ns % kSecondNs};
  return 0;
}

int read_time_of_day(timeval* time, struct timezone* zone) asm("gettimeofday");
int read_time_of_day(timeval* time, struct timezone* zone) {
  timespec now{};
  read_clock(CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1000};
  if (zone != nullptr) *zone = {};
  return 0;
}

// Only glibc has the first function. In musl, the second does the same.
[[gnu::weak]] int unlock_in_glibc(pthread_mutex_t* mutex) asm("__pthread_mutex_unlock");
[[gnu::weak]] int unlock_in_musl(pthread_mutex_t* mutex) asm("mtx_unlock");

// After each wait for a condition, glibc marks the mutex as contended. Waking nobody would then be
// half of all stops of an idle program.
int unlock_mutex(pthread_mutex_t* mutex) asm("pthread_mutex_unlock");
int unlock_mutex(pthread_mutex_t* mutex) {
  if (unlock_in_glibc == nullptr) return unlock_in_musl == nullptr ? 0 : unlock_in_musl(mutex);
  constexpr int kTypeBits = 0xff;  // They are 0 for a plain mutex of one process.
  if ((mutex->__data.__kind & kTypeBits) == 0 && mutex->__data.__lock == kContended &&
      *reinterpret_cast<const std::int64_t*>(kLockWaiters) == 0)
    mutex->__data.__lock = 1;
  return unlock_in_glibc(mutex);
}

// The std::random_device of libstdc++ uses the instruction RDSEED, which no tracer can intercept.
unsigned random_device_value(void*) asm("_ZNSt13random_device9_M_getvalEv");
unsigned random_device_value(void*) {
  unsigned value = 0;
  system_call(SYS_getrandom, reinterpret_cast<long>(&value), sizeof value);
  return value;
}

}  // namespace drydock::sim::traced::shim
