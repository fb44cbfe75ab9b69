// Reading the attributes of files and file systems.
#include <linux/magic.h>
#include <sys/vfs.h>

#include <climits>
#include <filesystem>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/proc_files.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kFlagsAreValid = 0x20;  // The kernel's ST_VALID.

Task<Word> sys_newfstatat(Call& call) {
  const int flags = call.number == SYS_lstat ? AT_SYMLINK_NOFOLLOW : call.integer(3);
  const FileStatus status = co_await status_at(call, flags);
  call.tracee.put(call[2], status);
  co_return 0;
}

Word sys_fstat(Call& call) {
  call.tracee.put(call[1], call.file(0)->status());
  return 0;
}

Task<Word> sys_faccessat(Call& call) {
  const int flags = call.number == SYS_faccessat2 ? call.integer(3) : 0;
  const FileStatus status = co_await status_at(call, flags);
  fail_if((call[2] & W_OK) != 0 && call.path(0).kind == Path::Kind::real, EROFS);
  co_return (call[2] & X_OK) != 0 && (status.st_mode & S_IXUSR) == 0 ? -EACCES : 0;
}

Task<Word> sys_readlinkat(Call& call) {
  fail_if(call.integer(3) <= 0, EINVAL);
  const Path path = call.path(0, LastLink::kept);
  const FileStatus status = co_await call.process.paths.status(call, path, false);
  if (!S_ISLNK(status.st_mode)) co_return -EINVAL;
  std::string target;
  if (path.kind == Path::Kind::real) {
    target = std::filesystem::read_symlink(
        original_name(call.process.options, path.name).value_or(path.name));
  } else if (path.simulated()) {
    target = call.process.paths.inode_at(path.name)->record.link_target;
  } else {
    target = link_text_of(call.process, path.name).value_or("");
  }
  target = target.substr(0, call.integer(3));
  call.tracee.write(call[2], std::as_bytes(std::span(target)));
  co_return std::ssize(target);
}

// Without a mount, the answer is an empty file system in memory.
Word report_space(Call& call, const Mount* mount) {
  struct statfs system = {};
  system.f_type = RAMFS_MAGIC;
  system.f_bsize = system.f_frsize = kPageBytes;
  system.f_namelen = NAME_MAX;
  system.f_flags = kFlagsAreValid;
  if (mount != nullptr) {
    const SpaceInfo space = mount->space_now().value_or(SpaceInfo());
    system.f_type = mount->image().kind() == FsKind::xfs ? XFS_SUPER_MAGIC : EXT4_SUPER_MAGIC;
    system.f_blocks = space.total_bytes / kPageBytes;
    system.f_bfree = space.free_bytes / kPageBytes;
    system.f_bavail = space.usable_bytes / kPageBytes;
  }
  call.tracee.put(call[1], system);
  return 0;
}

Task<Word> sys_statfs(Call& call) {
  Paths& paths = call.process.paths;
  const Path path = call.path_at(AT_FDCWD, call[0]);
  co_await paths.status(call, path, true);
  const Mount* mount = nullptr;
  if (path.simulated()) mount = paths.place_of(path.name).mount.get();
  co_return report_space(call, mount);
}

Word sys_fstatfs(Call& call) {
  const auto file = std::dynamic_pointer_cast<SimulatedInode>(call.file(0));
  return report_space(call, file == nullptr ? nullptr : &file->mount());
}

}  // namespace

Task<FileStatus> status_at(Call& call, int flags) {
  if (names_descriptor(call, flags)) co_return call.file(0)->status();
  const bool follow_link = (flags & AT_SYMLINK_NOFOLLOW) == 0;
  const Path path = call.path(0, follow_link ? LastLink::followed : LastLink::kept);
  co_return co_await call.process.paths.status(call, path, follow_link);
}

bool names_descriptor(const Call& call, int flags) {
  return (flags & AT_EMPTY_PATH) != 0 && (call[1] == 0 || call.tracee.get<char>(call[1]) == '\0');
}

CallFamily status_calls() {
  CallFamily calls = {
      {SYS_newfstatat, sys_newfstatat},
      {SYS_stat, &in_working_directory<sys_newfstatat, 2>},
      {SYS_lstat, &in_working_directory<sys_newfstatat, 2>},
      {SYS_fstat, sys_fstat},
      {SYS_faccessat, sys_faccessat},
      {SYS_faccessat2, sys_faccessat},
      {SYS_access, &in_working_directory<sys_faccessat, 2>},
      {SYS_readlinkat, sys_readlinkat},
      {SYS_readlink, &in_working_directory<sys_readlinkat, 3>},
      {SYS_statfs, sys_statfs},
      {SYS_fstatfs, sys_fstatfs},
      {SYS_statx, &refused<ENOSYS>},
  };
  // There are no extended attributes.
  for (int number = SYS_setxattr; number <= SYS_fremovexattr; ++number)
    calls.push_back({number, &refused<EOPNOTSUPP>});
  return calls;
}

}  // namespace drydock::sim::traced
