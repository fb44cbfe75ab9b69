// Duplicating, closing and configuring descriptors.
#include <fmt/format.h>
#include <linux/close_range.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/pipe.hpp"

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

Word sys_close_range(Call& call) {
  const auto first = static_cast<unsigned>(call[0]);
  const auto last = static_cast<unsigned>(call[1]);
  const auto flags = static_cast<unsigned>(call[2]);
  fail_if(first > last || (flags & ~(CLOSE_RANGE_UNSHARE | CLOSE_RANGE_CLOEXEC)) != 0, EINVAL);
  unsupported_if((flags & CLOSE_RANGE_UNSHARE) != 0 && call.process.threads.size() > 1,
                 "to give a thread descriptors of its own");
  DescriptorTable& table = call.process.descriptors;
  for (auto next = table.entries().begin(); next != table.entries().end();) {
    const int number = next++->first;
    if (std::cmp_less(number, first) || std::cmp_greater(number, last)) continue;
    table.at(number).close_on_exec = true;
    if ((flags & CLOSE_RANGE_CLOEXEC) == 0) table.close(number);
  }
  return 0;
}

Word sys_pipe2(Call& call) {
  const int flags = call.number == SYS_pipe ? 0 : call.integer(1);
  unsupported_if((flags & ~(O_NONBLOCK | O_CLOEXEC)) != 0, "for packets");
  return add_pair(call, open_pipe(call.process.host, flags), flags, call[0]);
}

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
    case F_GETPIPE_SZ: co_return pipe_size(*entry.file, std::nullopt);
    case F_SETPIPE_SZ: co_return pipe_size(*entry.file, value);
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

Word add_pair(Call& call, const std::array<std::shared_ptr<OpenFile>, 2>& ends, int flags,
              Word address) {
  DescriptorTable& table = call.process.descriptors;
  const int first = table.lowest_free();
  const std::array numbers{first, table.lowest_free(first + 1)};
  call.tracee.put(address, numbers);
  table.place(numbers[0], ends[0], flags);
  table.place(numbers[1], ends[1], flags);
  return 0;
}

CallFamily descriptor_calls() {
  return {
      {SYS_close, sys_close}, {SYS_dup, sys_dup},     {SYS_dup2, sys_dup2},
      {SYS_dup3, sys_dup3},   {SYS_pipe, sys_pipe2},  {SYS_pipe2, sys_pipe2},
      {SYS_fcntl, sys_fcntl}, {SYS_ioctl, sys_ioctl}, {SYS_close_range, sys_close_range},
  };
}

}  // namespace drydock::sim::traced
