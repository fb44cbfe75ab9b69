// This library is preloaded into traced programs. It links to nothing, so it suits any C library.
#include <sys/syscall.h>
#include <sys/time.h>

#include <cerrno>
#include <ctime>

#include "sim/traced/layout.hpp"

namespace drydock::sim::traced::shim {
namespace {

long system_call(long number, long first, long second) {
  asm volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(0) : "rcx", "r11", "memory");
  if (number >= 0) return number;
  errno = static_cast<int>(-number);
  return -1;
}

}  // namespace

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

// The std::random_device of libstdc++ uses the instruction RDSEED, which no tracer can intercept.
unsigned random_device_value(void*) asm("_ZNSt13random_device9_M_getvalEv");
unsigned random_device_value(void*) {
  unsigned value = 0;
  system_call(SYS_getrandom, reinterpret_cast<long>(&value), sizeof value);
  return value;
}

}  // namespace drydock::sim::traced::shim
