// Changing the permissions, the owner and the times of files.
#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"

namespace drydock::sim::traced {
namespace {

// The file that a call changes. At most one member is set; none is for a pipe, a socket or a
// device.
struct Subject {
  std::shared_ptr<InodeHandle> on_disk;
  std::shared_ptr<MemoryFile> in_memory;
};

Subject subject_of(const std::shared_ptr<OpenFile>& file) {
  fail_if(dynamic_cast<RealFile*>(file.get()) != nullptr, EROFS);
  const auto simulated = std::dynamic_pointer_cast<SimulatedInode>(file);
  if (simulated != nullptr) return {{simulated, &simulated->handle()}, nullptr};
  return {nullptr, std::dynamic_pointer_cast<MemoryFile>(file)};
}

// Returns the file that the first two arguments name.
Task<Subject> subject_at(Call& call, int flags) {
  if (names_descriptor(call, flags)) co_return subject_of(call.file(0));
  Paths& paths = call.process.paths;
  const Path path =
      call.path(0, (flags & AT_SYMLINK_NOFOLLOW) != 0 ? LastLink::kept : LastLink::followed);
  if (path.kind == Path::Kind::memory)
    co_return subject_of(open_in_memory(call.process.host, path.name, O_RDONLY, 0));
  Inode* const inode = co_await paths.begin_change(call, path, nullptr);
  fail_if(inode == nullptr, ENOENT);
  Subject subject;
  subject.on_disk = std::make_shared<InodeHandle>(paths.place_of(path.name).mount, *inode);
  co_return subject;
}

Task<Word> change_permissions(Call& call, Subject subject, mode_t mode) {
  if (subject.in_memory != nullptr) subject.in_memory->object().permissions = mode & ALLPERMS;
  if (subject.on_disk == nullptr) co_return subject.in_memory == nullptr ? -EROFS : 0;
  InodeHandle& handle = *subject.on_disk;
  const Result<void> changed =
      co_await handle.mount().set_permissions(handle, call.thread.worker, mode & ALLPERMS);
  co_return status_of(changed);
}

Task<Word> sys_fchmodat(Call& call) {
  const Subject subject = co_await subject_at(call, 0);
  co_return co_await change_permissions(call, subject, call.integer(2));
}

Task<Word> sys_fchmod(Call& call) {
  return change_permissions(call, subject_of(call.file(0)), call.integer(1));
}

// The user owns every file, and cannot give one away.
Word keep_owner(int user, int group) {
  for (const int id : {user, group}) fail_if(id != -1 && id != kUserId, EPERM);
  return 0;
}

Word sys_fchown(Call& call) {
  call.file(0);
  return keep_owner(call.integer(1), call.integer(2));
}

Task<Word> sys_fchownat(Call& call) {
  const int flags = call.number == SYS_lchown ? AT_SYMLINK_NOFOLLOW : call.integer(4);
  co_await status_at(call, flags);
  co_return keep_owner(call.integer(2), call.integer(3));
}

// Only the time of modification is stored, and only on the simulated disk.
Task<Word> change_time(Call& call, timespec time, int flags) {
  const bool is_special = time.tv_nsec == UTIME_NOW || time.tv_nsec == UTIME_OMIT;
  fail_if(!is_special && (time.tv_nsec < 0 || time.tv_nsec >= kSecondNs), EINVAL);
  unsupported_if(!is_special && (time.tv_sec < INT32_MIN || time.tv_sec >= INT64_MAX / kSecondNs),
                 "for a time before 1902 or after 2261");
  const Word ns =
      is_special ? call.process.clock.now(ClockKind::wall) : time.tv_sec * kSecondNs + time.tv_nsec;
  if (call[1] == 0) flags = AT_EMPTY_PATH;
  const Subject subject = co_await subject_at(call, flags);
  if (subject.on_disk == nullptr || time.tv_nsec == UTIME_OMIT) co_return 0;
  InodeHandle& handle = *subject.on_disk;
  const WallTime modified = WallTime() + Duration::ns(ns);
  const Result<void> changed =
      co_await handle.mount().set_modified(handle, call.thread.worker, modified);
  co_return status_of(changed);
}

// Each form of the call has two times, of which the second is that of modification.
Task<Word> sys_utimensat(Call& call) {
  const Word times = call[2];
  timespec time{0, UTIME_NOW};
  if (times != 0 && call.number == SYS_utimensat) {
    time = call.tracee.get<std::array<timespec, 2>>(times)[1];
  } else if (times != 0 && call.number == SYS_utimes) {
    const timeval given = call.tracee.get<std::array<timeval, 2>>(times)[1];
    time = {given.tv_sec, std::clamp<Word>(given.tv_usec, -1, 1'000'000) * 1000};
  } else if (times != 0) {
    time = {call.tracee.get<std::array<time_t, 2>>(times)[1], 0};
  }
  return change_time(call, time, call.integer(3));
}

}  // namespace

CallFamily attribute_calls() {
  return {
      {SYS_fchmodat, sys_fchmodat},
      {SYS_chmod, &in_working_directory<sys_fchmodat, 2>},
      {SYS_fchmod, sys_fchmod},
      {SYS_fchown, sys_fchown},
      {SYS_fchownat, sys_fchownat},
      {SYS_chown, &in_working_directory<sys_fchownat, 3>},
      {SYS_lchown, &in_working_directory<sys_fchownat, 3>},
      {SYS_utimensat, sys_utimensat},
      {SYS_utimes, &in_working_directory<sys_utimensat, 2>},
      {SYS_utime, &in_working_directory<sys_utimensat, 2>},
  };
}

}  // namespace drydock::sim::traced
