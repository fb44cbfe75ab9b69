// Hard links, symbolic links and FIFOs.
#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"

namespace drydock::sim::traced {
namespace {

// sem_open(3) makes its files in this way.
Word link_in_memory(HostTables& host, const Path& from, const Path& to) {
  fail_if(from.kind != to.kind, EXDEV);
  fail_if(!host.memory_files.contains(from.name), ENOENT);
  const std::shared_ptr<MemoryObject> object = host.memory_files.at(from.name);
  fail_if(!host.memory_files.emplace(to.name, object).second, EEXIST);
  ++object->links;
  return 0;
}

Task<Word> sys_linkat(Call& call) {
  const int flags = call.integer(4);
  unsupported_if((flags & AT_EMPTY_PATH) != 0, "for a descriptor");
  fail_if((flags & ~AT_SYMLINK_FOLLOW) != 0, EINVAL);
  Paths& paths = call.process.paths;
  const Path from = call.path(0, flags == 0 ? LastLink::kept : LastLink::followed);
  const Path to = call.path(2, LastLink::changed);
  if (to.kind == Path::Kind::memory) co_return link_in_memory(call.process.host, from, to);
  co_await paths.begin_creation(call, to, "file.rename", false);
  fail_if(!from.simulated(), EXDEV);
  Inode* const target = co_await paths.find(call, from);
  if (target == nullptr) co_return -ENOENT;
  const MountTable::Place place = paths.place_of(to.name);
  fail_if(paths.place_of(from.name).mount != place.mount, EXDEV);
  fail_if(target->record.is_directory, EPERM);
  InodeHandle handle(place.mount, *target);
  const Result<void> linked =
      co_await place.mount->add_name(handle, call.thread.worker, place.path);
  co_return status_of(linked);
}

Task<Word> sys_link(Call& call) {
  call.arguments = {AT_FDCWD, call[0], AT_FDCWD, call[1]};
  return sys_linkat(call);
}

Task<Word> sys_symlinkat(Call& call) {
  const std::string target = call.tracee.text(call[0], PATH_MAX);
  fail_if(target.empty(), ENOENT);
  fail_if(target.size() == PATH_MAX, ENAMETOOLONG);
  const Path path = call.path(1, LastLink::changed);
  co_await create_special(call, path, SpecialFile::symbolic_link, ACCESSPERMS, target);
  co_return 0;
}

Task<Word> sys_symlink(Call& call) {
  call.arguments = {call[0], AT_FDCWD, call[1]};
  return sys_symlinkat(call);
}

Task<Word> sys_mknodat(Call& call) {
  const auto mode = static_cast<mode_t>(call.integer(2));
  fail_if(S_ISCHR(mode) || S_ISBLK(mode) || S_ISDIR(mode), EPERM);
  unsupported_if(!S_ISFIFO(mode), "for a file that is no FIFO");
  const Path path = call.path(0, LastLink::changed);
  co_await create_special(call, path, SpecialFile::fifo, mode, "");
  co_return 0;
}

}  // namespace

Task<void> create_special(Call& call, Path path, SpecialFile kind, mode_t mode,
                          std::string target) {
  Paths& paths = call.process.paths;
  co_await paths.begin_creation(call, path, "file.open", false);
  const MountTable::Place place = paths.place_of(path.name);
  const Result<Inode*> made =
      co_await place.mount->create_special(call.thread.worker, place.path, kind, std::move(target));
  place.mount->set_first_permissions(*checked(made), mode & ALLPERMS & ~call.process.creation_mask);
}

CallFamily link_calls() {
  return {
      {SYS_linkat, sys_linkat},       {SYS_link, sys_link},
      {SYS_symlinkat, sys_symlinkat}, {SYS_symlink, sys_symlink},
      {SYS_mknodat, sys_mknodat},     {SYS_mknod, &in_working_directory<sys_mknodat, 3>},
  };
}

}  // namespace drydock::sim::traced
