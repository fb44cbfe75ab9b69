// The ways in which a system call ends early. The loop of its thread catches all of them.
#pragma once

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string>

#include "engine/types/result.hpp"

namespace drydock::sim::traced {

// An argument or the result of a system call, or an address in the program.
using Word = std::int64_t;

// The call returns this errno.
struct CallError {
  int number;
};
// The simulator lacks this form of the call. The detail follows the call's name in a sentence.
struct Unsupported {
  std::string detail;
};
// The program cannot be simulated for another reason.
struct GiveUp {
  std::string reason;
};
// The real kernel has ended the program with this signal.
struct Died {
  int signal;
};

// An errno that becomes EINTR unless the signal's handler has SA_RESTART.
inline constexpr int kRestartable = 512;
// An errno that makes the thread repeat the call. The call must not have changed anything.
inline constexpr int kOutdated = 513;

inline void fail_if(bool fails, int number) {
  if (fails) throw CallError{number};
}

inline void unsupported_if(bool lacking, const char* detail) {
  if (lacking) throw Unsupported{detail};
}

inline constexpr const char* kAllowTracing =
    "in a container, use Drydock's profile share/drydock/seccomp.json (Docker: --security-opt "
    "seccomp=FILE; Kubernetes: a Localhost profile; gVisor cannot work); on a host, set "
    "kernel.yama.ptrace_scope to at most 1, and do not use strace -f";

// Checks a real call that the simulator has made for its own needs.
inline void check_real(bool succeeded, const char* call) {
  if (succeeded) return;
  const int error = errno;
  const char* const remedy = error == EPERM || error == ENOSYS
                                 ? kAllowTracing
                                 : "check this machine's free memory and its limits (ulimit -a)";
  throw GiveUp{std::string(call) + " failed in the tracer (" + std::strerror(error) + "); " +
               remedy};
}

inline int errno_of(Error error) {
  switch (error.code()) {
    case ErrorCode::no_space: return ENOSPC;
    case ErrorCode::read_only: return EROFS;
    case ErrorCode::not_found: return ENOENT;
    case ErrorCode::exists: return EEXIST;
    case ErrorCode::not_empty: return ENOTEMPTY;
    case ErrorCode::busy: return EBUSY;
    case ErrorCode::invalid_argument: return EINVAL;
    case ErrorCode::too_many_open_files: return EMFILE;
    case ErrorCode::permission_denied: return EACCES;
    case ErrorCode::not_supported: return EOPNOTSUPP;
    default: return EIO;
  }
}

// Returns the value, or ends the call with the error.
template <class T>
T checked(Result<T> result) {
  if (!result) throw CallError{errno_of(result.error())};
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

// Returns 0 or a negated errno, as a system call does.
inline Word status_of(Result<void> result) { return result ? 0 : -errno_of(result.error()); }

}  // namespace drydock::sim::traced
