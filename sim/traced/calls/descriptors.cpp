// Duplicating, closing and configuring descriptors.
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/streams.hpp"

namespace drydock::sim::traced {
namespace {

constexpr int kOpeningFlags = O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC;
constexpr int kChangeableFlags = O_APPEND | O_NONBLOCK | O_NOATIME;

Word sys_close(Call& call) {
  call.process.descriptors.close(call.integer(0));
  return 0;
}

Word sys_dup(Call& call) { return call.process.descriptors.add(call.file(0), 0); }

Word sys_dup2(Call& call) {
  const std::shared_ptr<OpenFile> file = call.file(0);
  if (call.integer(0) == call.integer(1)) return call.integer(1);
  return call.process.descriptors.place(call.integer(1), file, 0);
}

Word sys_dup3(Call& call) {
  fail_if(call.integer(0) == call.integer(1), EINVAL);
  return call.process.descriptors.place(call.integer(1), call.file(0), call.integer(2));
}

Word sys_pipe(Call& call) { return open_channel(call, S_IFIFO, 0, call[0]); }
Word sys_pipe2(Call& call) { return open_channel(call, S_IFIFO, call.integer(1), call[0]); }

Task<Word> sys_fcntl(Call& call) {
  DescriptorTable& table = call.process.descriptors;
  DescriptorTable::Entry& entry = table.at(call.integer(0));
  const int command = call.integer(1);
  const int value = call.integer(2);
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      fail_if(value < 0, EINVAL);
      co_return table.place(table.lowest_free(value), entry.file,
                            command == F_DUPFD ? 0 : O_CLOEXEC);
    case F_GETFD: co_return entry.close_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD: entry.close_on_exec = (value & FD_CLOEXEC) != 0; co_return 0;
    case F_GETFL: co_return entry.file->flags & ~kOpeningFlags;
    case F_SETFL:
      unsupported_if(((entry.file->flags ^ value) & (O_DIRECT | O_ASYNC)) != 0,
                     "to change O_DIRECT or O_ASYNC");
      entry.file->flags = (entry.file->flags & ~kChangeableFlags) | (value & kChangeableFlags);
      co_return 0;
    case F_SET_RW_HINT: co_return -EINVAL;  // As before Linux 4.13.
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: co_return co_await record_lock(call);
    default: throw Unsupported{fmt::format("with the command {}", command)};
  }
}

Word sys_ioctl(Call& call) {
  DescriptorTable::Entry& entry = call.process.descriptors.at(call.integer(0));
  OpenFile& file = *entry.file;
  const auto request = static_cast<unsigned>(call[1]);
  switch (request) {
    case FIOCLEX:
    case FIONCLEX: entry.close_on_exec = request == FIOCLEX; return 0;
    case FIONBIO:
      file.flags =
          (file.flags & ~O_NONBLOCK) | (call.tracee.get<int>(call[2]) != 0 ? O_NONBLOCK : 0);
      return 0;
    case FIONREAD: call.tracee.put(call[2], static_cast<int>(file.unread_bytes())); return 0;
    case FICLONE: return -EOPNOTSUPP;
    case FS_IOC_GETVERSION: return -ENOTTY;
    default:
      if (_IOC_TYPE(request) == _IOC_TYPE(SIOCGIFCONF)) return interface_request(call);
      if (_IOC_TYPE(request) == 'T') return -ENOTTY;  // Nothing is a terminal.
      throw Unsupported{fmt::format("with the request {:#x}", request)};
  }
}

}  // namespace

CallFamily descriptor_calls() {
  return {
      {SYS_close, sys_close}, {SYS_dup, sys_dup},     {SYS_dup2, sys_dup2},
      {SYS_dup3, sys_dup3},   {SYS_pipe, sys_pipe},   {SYS_pipe2, sys_pipe2},
      {SYS_fcntl, sys_fcntl}, {SYS_ioctl, sys_ioctl}, {SYS_close_range, &refused<ENOSYS>},
  };
}

}  // namespace drydock::sim::traced
