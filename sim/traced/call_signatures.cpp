#include "sim/traced/call_signatures.hpp"

#include <map>
#include <sstream>

#include "sim/traced/embedded.hpp"

namespace drydock::sim::traced {
namespace {

// Each line has calls, and then their parameters. The letter after a name is its Parameter::Type;
// the default is an int. Source: section 2 of the man pages.
constexpr const char* kSignatures = R"(
accept: fd addr:x addrlen:x
accept4: fd addr:x addrlen:x flags:x
access: path:s mode:o
alarm: seconds
bind connect: fd addr:n addrlen
capget: header:x data:x
chdir rmdir unlink: path:s
chmod creat mkdir: path:s mode:o
chown lchown: path:s owner group
clock_getres clock_gettime: clock time:x
clock_nanosleep: clock flags:x time:t remainder:x
clone: flags:x stack:x parent_tid:x child_tid:x tls:x
close dup fchdir fdatasync fsync syncfs: fd
close_range: first last flags:x
dup2: fd new_fd
dup3: fd new_fd flags:x
epoll_create: size
epoll_create1: flags:x
epoll_ctl: epoll_fd op fd event:x
epoll_pwait: fd events:x most timeout mask:x
epoll_wait: fd events:x most timeout
eventfd: value
eventfd2: value flags:x
execve: path:s argv:a envp:x
execveat: dirfd path:s argv:a envp:x flags:x
exit exit_group: status
faccessat fchmodat mkdirat: dirfd path:s mode:o
faccessat2: dirfd path:s mode:o flags:x
fadvise64: fd offset:l length:l advice
fallocate: fd mode:x offset:l length:l
fchmod: fd mode:o
fchown: fd owner group
fchownat: dirfd path:s owner group flags:x
fcntl: fd command argument:x
flock: fd operation
fork pause sched_yield setsid sync vfork:
getegid geteuid getgid getpgrp getpid getppid gettid getuid:
fstat fstatfs: fd status:x
ftruncate: fd length:l
futex: word:x op:x value timeout:x word2:x value3:x
getcpu: cpu:x node:x
getcwd: buffer:B size:l
getdents getdents64: fd entries:B size
getgroups setgroups: size list:x
getitimer: which value:x
getpeername getsockname: fd addr:x addrlen:x
getpgid getsid sched_getscheduler: pid
getpriority: which who
getrandom: buffer:B size:l flags:x
getresgid getresuid: real:x effective:x saved:x
getrlimit setrlimit: resource limit:x
getrusage: who usage:x
getsockopt: fd level name value:x length:x
gettimeofday: time:x zone:x
getxattr lgetxattr: path:s name:s value:x size:l
ioctl: fd request:x argument:x
kill: pid signal
link rename: path:s new_path:s
linkat renameat2: dirfd path:s new_dirfd new_path:s flags:x
listen: fd backlog
lseek: fd offset:l whence
lstat stat statfs: path:s status:x
madvise: addr:x length:l advice
membarrier: command flags:x
memfd_create: name:s flags:x
mincore: addr:x length:l vector:x
mknod: path:s mode:o device:x
mknodat: dirfd path:s mode:o device:x
mlock munlock munmap: addr:x length:l
mmap: addr:x length:l prot:x flags:x fd offset:l
mprotect: addr:x length:l prot:x
mremap: addr:x length:l new_length:l flags:x
msync: addr:x length:l flags:x
nanosleep: time:t remainder:x
newfstatat: dirfd path:s status:x flags:x
open: path:s flags:x mode:o
openat: dirfd path:s flags:x mode:o
pidfd_open: pid flags:x
pipe: fds:x
pipe2: fds:x flags:x
poll: fds:x count timeout
ppoll: fds:x count timeout:t mask:x
prctl: option argument:x
pread64: fd buffer:B size:l offset:l
preadv: fd buffers:V count offset:l
prlimit64: pid resource limit:x old_limit:x
pselect6: count read_fds:x write_fds:x except_fds:x timeout:t mask:x
pwrite64: fd buffer:b size:l offset:l
pwritev: fd buffers:v count offset:l
read: fd buffer:B size:l
readahead: fd offset:l length:l
readlink: path:s buffer:B size
readlinkat: dirfd path:s buffer:B size
readv: fd buffers:V count
recvfrom: fd buffer:B size:l flags:x addr:x addrlen:x
recvmsg: fd message:M flags:x
renameat: dirfd path:s new_dirfd new_path:s
rseq: area:x size flags:x
rt_sigaction: signal action:x old_action:x
rt_sigsuspend: mask:x
rt_sigtimedwait: set:x info:x timeout:t
sched_getaffinity sched_setaffinity: pid size mask:x
sched_getparam: pid param:x
select: count read_fds:x write_fds:x except_fds:x timeout:x
sendfile: fd from_fd offset:x size:l
sendmsg: fd message:m flags:x
sendto: fd buffer:b size:l flags:x addr:n addrlen
set_tid_address: address:x
setgid setuid: id
setitimer: which value:x old_value:x
setpgid: pid group
setpriority: which who priority
setregid setreuid: real effective
setresgid setresuid: real effective saved
setsockopt: fd level name value:b length
shmat: id addr:x flags:x
shmctl: id command status:x
shmdt: addr:x
shmget: key:x size:l flags:o
shutdown: fd how
signalfd: fd mask:x
signalfd4: fd mask:x size flags:x
socket: domain type:x protocol
socketpair: domain type:x protocol fds:x
statx: dirfd path:s flags:x mask:x status:x
symlink: target:s path:s
symlinkat: target:s dirfd path:s
sync_file_range: fd offset:l length:l flags:x
sysinfo time times uname: result:x
tgkill: pid tid signal
timer_create: clock event:x timer:x
timer_delete: timer
timer_gettime: timer value:x
timer_settime: timer flags:x value:x old_value:x
timerfd_create: clock flags:x
timerfd_gettime: fd value:x
timerfd_settime: fd flags:x value:x old_value:x
tkill: tid signal
truncate: path:s length:l
umask: mask:o
unlinkat: dirfd path:s flags:x
utime utimes: path:s times:x
utimensat: dirfd path:s times:x flags:x
wait4: pid status:x options:x usage:x
waitid: type id info:x options:x usage:x
write: fd buffer:b size:l
writev: fd buffers:v count
)";
constexpr Word kCallNumberEnd = 512;

std::vector<Parameter> parsed(const std::string& list) {
  std::vector<Parameter> parameters;
  std::istringstream words(list);
  for (std::string word; words >> word;) {
    const std::size_t colon = word.find(':');
    parameters.push_back({word.substr(0, colon), colon == std::string::npos
                                                     ? Parameter::Type::integer
                                                     : static_cast<Parameter::Type>(word.back())});
  }
  return parameters;
}

std::map<Word, std::vector<Parameter>> signatures_by_number() {
  std::map<std::string, std::vector<Parameter>> by_name;
  std::istringstream lines(kSignatures);
  for (std::string calls, list; std::getline(lines, calls, ':') && std::getline(lines, list);) {
    std::istringstream names(calls);
    for (std::string name; names >> name;) by_name[name] = parsed(list);
  }
  std::map<Word, std::vector<Parameter>> by_number;
  for (Word number = 0; number < kCallNumberEnd; ++number) {
    if (const auto found = by_name.find(call_name(number)); found != by_name.end())
      by_number[number] = found->second;
  }
  return by_number;
}

}  // namespace

const std::vector<Parameter>& parameters_of(Word number) {
  static const std::map<Word, std::vector<Parameter>> signatures = signatures_by_number();
  static const std::vector<Parameter> unknown = parsed("arg1:x arg2:x arg3:x arg4:x arg5:x arg6:x");
  const auto found = signatures.find(number);
  return found == signatures.end() ? unknown : found->second;
}

}  // namespace drydock::sim::traced
