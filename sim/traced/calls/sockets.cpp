// There is no network. Runtimes create sockets to learn what the machine supports, so that works.
// An attempt to use one makes the run inconclusive.
#include <sys/socket.h>
#include <sys/un.h>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/streams.hpp"

namespace drydock::sim::traced {
namespace {

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

class UnconnectedSocket final : public OpenFile {
 public:
  using OpenFile::OpenFile;

  FileStatus status() const override { return plain_status(S_IFSOCK | ACCESSPERMS); }
  bool seekable() const override { return false; }
};

void check_socket(const Call& call) {
  fail_if(!S_ISSOCK(call.file(0)->status().st_mode), ENOTSOCK);
}

Word sys_socket(Call& call) {
  if (call.integer(0) != AF_UNIX && call.integer(0) != AF_INET) return -EAFNOSUPPORT;
  const int flags = O_RDWR | (call.integer(1) & kSocketFlags);
  return call.process.descriptors.add(std::make_shared<UnconnectedSocket>(flags), flags);
}

Word sys_socketpair(Call& call) {
  unsupported_if(call.integer(0) != AF_UNIX || (call.integer(1) & ~kSocketFlags) != SOCK_STREAM,
                 "for packets");
  return open_channel(call, S_IFSOCK, call.integer(1) & kSocketFlags, call[3]);
}

// The C library looks for the sockets of nscd and syslog. No simulated host has such a file.
Word sys_connect(Call& call) {
  check_socket(call);
  unsupported_if(call.tracee.get<sa_family_t>(call[1]) != AF_UNIX, "to a network address");
  return -ENOENT;
}

// The JDK tries SO_REUSEPORT when it starts. Linux before 3.9 lacks that option.
Word sys_setsockopt(Call& call) {
  check_socket(call);
  unsupported_if(call.integer(1) != SOL_SOCKET || call.integer(2) != SO_REUSEPORT, "");
  return -ENOPROTOOPT;
}

// Programs use this to learn whether their standard input is a socket.
Word sys_getsockname(Call& call) {
  check_socket(call);
  throw Unsupported{};
}

}  // namespace

CallFamily socket_calls() {
  return {
      {SYS_socket, sys_socket},           {SYS_socketpair, sys_socketpair},
      {SYS_connect, sys_connect},         {SYS_setsockopt, sys_setsockopt},
      {SYS_getsockname, sys_getsockname}, {SYS_getpeername, sys_getsockname},
  };
}

}  // namespace drydock::sim::traced
