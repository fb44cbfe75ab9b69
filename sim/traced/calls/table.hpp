// The system calls that a program may make. Any other call makes the run inconclusive.
#pragma once

#include <sys/syscall.h>

#include <map>
#include <variant>
#include <vector>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

// The real kernel executes the call, without a stop.
struct Native {};
// A handler returns the result, a negated errno, or one of the two constants below. It can also
// throw the types of errors.hpp.
using Immediate = Word (*)(Call&);
using Waiting = Task<Word> (*)(Call&);

// The real kernel executes the call. The handler must not have waited, injected or deferred.
inline constexpr Word kPassToKernel = INT64_MIN;
// The thread makes the same call again.
inline constexpr Word kRepeatCall = INT64_MIN + 1;

// When a call reaches its handler. Otherwise it concerns private memory, and is native.
enum class Stops : std::uint8_t { always, in_window, in_window_or_for_file };

struct CallEntry {
  int number;
  std::variant<Native, Immediate, Waiting> action;
  Stops stops = Stops::always;
};
using CallFamily = std::vector<CallEntry>;

CallFamily attribute_calls();
CallFamily counter_calls();
CallFamily descriptor_calls();
CallFamily exec_calls();
CallFamily file_calls();
CallFamily futex_calls();
CallFamily io_calls();
CallFamily link_calls();
CallFamily lock_calls();
CallFamily machine_calls();
CallFamily memory_calls();
CallFamily name_calls();
CallFamily polling_calls();
CallFamily process_calls();
CallFamily shared_memory_calls();
CallFamily signal_calls();
CallFamily socket_calls();
CallFamily status_calls();
CallFamily thread_calls();
CallFamily time_calls();
CallFamily timer_calls();

const std::map<Word, CallEntry>& call_table();
// Returns null if the table lacks the call.
const CallEntry* find_call(Word number);

// The handler of a call whose answer never changes.
template <Word result>
Word constant(Call& /*call*/) {
  return result;
}

// The call fails as on a system without that feature. Programs have a fallback for these.
template <int error>
Word refused(Call& /*call*/) {
  return -error;
}

// The older form of a call such as openat, which has no directory and `count` other arguments.
template <Waiting handler, std::size_t count>
Task<Word> in_working_directory(Call& call) {
  const Arguments given = std::exchange(call.arguments, {AT_FDCWD});
  std::copy_n(given.begin(), count, call.arguments.begin() + 1);
  return handler(call);
}

// The forms of clone(2) that start a process.
Task<Word> start_process(Call& call);
// Ends the call unless the simulator can send this signal. The number 0 is allowed.
void check_sendable(int signal);
// Returns true if the first two arguments name a descriptor rather than a path. `flags` are AT_*.
bool names_descriptor(const Call& call, int flags);
// Returns the status of the file that the first two arguments name.
Task<FileStatus> status_at(Call& call, int flags);
// Makes a symbolic link to `target`, a socket or a FIFO.
Task<void> create_special(Call& call, Path path, SpecialFile kind, mode_t mode, std::string target);
// Gives both files a descriptor, stores these at `address`, and returns 0.
Word add_pair(Call& call, const std::array<std::shared_ptr<OpenFile>, 2>& ends, int flags,
              Word address);
// Wakes up to `most` threads of the process that wait for the futex, and returns their number.
Word wake_futex(Process& process, Word address, int most, std::uint32_t bits = UINT32_MAX);
// The requests of ioctl for network interfaces.
Word interface_request(Call& call);
// The commands of fcntl for record locks.
Task<Word> record_lock(Call& call);

}  // namespace drydock::sim::traced
