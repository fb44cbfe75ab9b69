// Opening, creating, renaming, removing and listing.
#include <dirent.h>

#include <algorithm>
#include <climits>
#include <filesystem>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"

namespace drydock::sim::traced {
namespace {

Task<Word> sys_openat(Call& call) {
  Process& process = call.process;
  int flags = call.integer(2);
  if ((flags & O_PATH) != 0) flags &= O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
  const bool keeps_link = (flags & O_NOFOLLOW) != 0 || (~flags & (O_CREAT | O_EXCL)) == 0;
  const Path path = call.path(0, keeps_link ? LastLink::kept : LastLink::followed);
  process.descriptors.lowest_free();  // Without a free descriptor, no file is created.
  const std::shared_ptr<OpenFile> file =
      co_await process.paths.open(call, path, flags, call.integer(3));
  co_return process.descriptors.add(file, flags);
}

Task<Word> sys_creat(Call& call) {
  call.arguments = {AT_FDCWD, call[0], O_CREAT | O_WRONLY | O_TRUNC, call[1]};
  return sys_openat(call);
}

Task<Word> sys_mkdirat(Call& call) {
  Paths& paths = call.process.paths;
  const Path path = call.path(0, LastLink::changed);
  fail_if(path.kind == Path::Kind::real && access(path.name.c_str(), F_OK) == 0, EEXIST);
  co_await paths.begin_creation(call, path, "file.mkdir", true);
  const MountTable::Place place = paths.place_of(path.name);
  const Result<Inode*> made =
      co_await place.mount->create_directory(call.thread.worker, place.path);
  place.mount->set_first_permissions(*checked(made),
                                     call.integer(2) & ALLPERMS & ~call.process.creation_mask);
  co_return 0;
}

// A working directory is kept as a path, so these two functions follow its changes.
void remove_working_directories(HostTables& host, const std::string& removed) {
  for (const auto& [id, process] : host.processes) {
    if (process->working_directory == removed) process->has_lost_directory = true;
  }
}

void move_working_directories(HostTables& host, const std::string& from, const std::string& to) {
  if (from == to) return;
  remove_working_directories(host, to);
  for (const auto& [id, process] : host.processes) {
    if (!process->has_lost_directory && is_at_or_below(process->working_directory, from))
      process->working_directory.replace(0, from.size(), to);
  }
}

Task<Word> sys_unlinkat(Call& call) {
  Paths& paths = call.process.paths;
  const Path path = call.path(0, LastLink::changed);
  const bool directory = (call[2] & AT_REMOVEDIR) != 0;
  if (path.kind == Path::Kind::memory && !directory) {
    const auto removed = call.process.host.memory_files.extract(path.name);
    if (removed.empty()) co_return -ENOENT;
    --removed.mapped()->links;
    co_return 0;
  }
  const Inode* const found = co_await paths.begin_change(call, path, "file.remove");
  if (found == nullptr) co_return -ENOENT;
  fail_if(found->record.is_directory != directory, directory ? ENOTDIR : EISDIR);
  fail_if(path.ends_with_dots, EINVAL);
  fail_if(paths.is_implied(path.name), EBUSY);
  const Result<void> removed = co_await paths.files.remove(call.thread.worker, path.name);
  if (removed && directory) remove_working_directories(call.process.host, path.name);
  co_return status_of(removed);
}

Task<Word> sys_rmdir(Call& call) {
  call.arguments = {AT_FDCWD, call[0], AT_REMOVEDIR};
  return sys_unlinkat(call);
}

Word rename_in_memory(HostTables& host, const std::string& from, const std::string& to) {
  fail_if(!host.memory_files.contains(from), ENOENT);
  std::shared_ptr<MemoryObject>& replaced = host.memory_files[to];
  if (replaced == host.memory_files.at(from)) return 0;
  if (replaced != nullptr) --replaced->links;
  replaced = host.memory_files.extract(from).mapped();
  return 0;
}

Task<Word> sys_renameat(Call& call) {
  // As on NFS, renameat2 accepts no flags.
  fail_if(call.number == SYS_renameat2 && call.integer(4) != 0, EINVAL);
  Paths& paths = call.process.paths;
  const Path from = call.path(0, LastLink::changed);
  const Path to = call.path(2, LastLink::changed);
  if (from.kind == Path::Kind::memory || to.kind == Path::Kind::memory) {
    fail_if(from.kind != to.kind, EXDEV);
    co_return rename_in_memory(call.process.host, from.name, to.name);
  }
  co_await paths.begin_change(call, to, nullptr);
  const Inode* const moved = co_await paths.begin_change(call, from, "file.rename");
  if (moved == nullptr) co_return -ENOENT;
  fail_if(paths.place_of(from.name).mount != paths.place_of(to.name).mount, EXDEV);
  fail_if(paths.is_implied(from.name) || from.ends_with_dots || to.ends_with_dots, EBUSY);
  const bool directory = moved->record.is_directory;
  fail_if(to.must_be_directory && !directory, ENOTDIR);
  if (const Inode* const replaced = paths.inode_at(to.name))
    fail_if(replaced->record.is_directory != directory, directory ? ENOTDIR : EISDIR);
  const Result<void> renamed = co_await paths.files.rename(call.thread.worker, from.name, to.name);
  if (renamed && directory) move_working_directories(call.process.host, from.name, to.name);
  co_return status_of(renamed);
}

Task<Word> sys_rename(Call& call) {
  call.arguments = {AT_FDCWD, call[0], AT_FDCWD, call[1]};
  return sys_renameat(call);
}

Directory& as_directory(OpenFile& file) {
  if (auto* const directory = dynamic_cast<Directory*>(&file)) return *directory;
  throw CallError{ENOTDIR};
}

// Before version 2.28, glibc uses getdents, whose entries have their type at the end.
std::string packed_entry(const DirectoryEntry& entry, Word next_position, bool type_last) {
  const std::size_t length = (offsetof(dirent64, d_name) + entry.name.size() + 8) / 8 * 8;
  const dirent64 header{entry.status.st_ino, next_position, static_cast<unsigned short>(length),
                        static_cast<unsigned char>(IFTODT(entry.status.st_mode))};
  std::string packed(reinterpret_cast<const char*>(&header), offsetof(dirent64, d_name));
  packed.append(entry.name).resize(length);
  const auto type = packed.begin() + offsetof(dirent64, d_type);
  if (type_last) std::rotate(type, type + 1, packed.end());
  return packed;
}

Task<Word> sys_getdents(Call& call) {
  const std::shared_ptr<OpenFile> file = call.file(0);
  Directory& directory = as_directory(*file);
  if (file->position == 0) {
    std::vector<DirectoryEntry> entries = co_await directory.list(call);
    entries.push_back({".", file->status()});
    entries.push_back({"..", file->status()});
    directory.listed = std::move(entries);
  }
  std::string packed;
  for (; file->position < std::ssize(directory.listed); ++file->position) {
    const std::string next = packed_entry(directory.listed[file->position], file->position + 1,
                                          call.number == SYS_getdents);
    const bool fits = std::ssize(packed) + std::ssize(next) <= call.integer(2);
    fail_if(!fits && packed.empty(), EINVAL);
    if (!fits) break;
    packed += next;
  }
  call.tracee.write(call[1], std::as_bytes(std::span(packed)));
  co_return std::ssize(packed);
}

Task<Word> sys_chdir(Call& call) {
  Paths& paths = call.process.paths;
  const Path path = call.path_at(AT_FDCWD, call[0]);
  const FileStatus status = co_await paths.status(call, path, true);
  fail_if(!S_ISDIR(status.st_mode), ENOTDIR);
  std::error_code error;
  call.process.working_directory = path.kind == Path::Kind::real && path.name.contains("/..")
                                       ? std::filesystem::canonical(path.name, error).string()
                                       : path.name;
  if (error) call.process.working_directory = path.name;
  call.process.has_lost_directory = false;
  co_return 0;
}

Word sys_fchdir(Call& call) {
  call.process.working_directory = as_directory(*call.file(0)).path();
  call.process.has_lost_directory = false;
  return 0;
}

Word sys_getcwd(Call& call) {
  fail_if(call.process.has_lost_directory, ENOENT);
  const std::string path = call.process.working_directory + '\0';
  fail_if(call[1] < std::ssize(path), ERANGE);
  call.tracee.write(call[0], std::as_bytes(std::span(path)));
  return std::ssize(path);
}

Word sys_umask(Call& call) {
  return std::exchange(call.process.creation_mask, call.integer(0) & ACCESSPERMS);
}

}  // namespace

CallFamily name_calls() {
  return {
      {SYS_openat, sys_openat},
      {SYS_open, &in_working_directory<sys_openat, 3>},
      {SYS_creat, sys_creat},
      {SYS_mkdirat, sys_mkdirat},
      {SYS_mkdir, &in_working_directory<sys_mkdirat, 2>},
      {SYS_unlinkat, sys_unlinkat},
      {SYS_unlink, &in_working_directory<sys_unlinkat, 1>},
      {SYS_rmdir, sys_rmdir},
      {SYS_renameat, sys_renameat},
      {SYS_renameat2, sys_renameat},
      {SYS_rename, sys_rename},
      {SYS_getdents, sys_getdents},
      {SYS_getdents64, sys_getdents},
      {SYS_chdir, sys_chdir},
      {SYS_fchdir, sys_fchdir},
      {SYS_getcwd, sys_getcwd},
      {SYS_umask, sys_umask},
      {SYS_openat2, &refused<ENOSYS>},
  };
}

}  // namespace drydock::sim::traced
