// Links, sockets, FIFOs, permissions and times. Each change joins the journal, so it survives a
// power loss only after a commit.
#include "sim/fs/mount.hpp"

namespace drydock::sim {

Task<Result<Inode*>> Mount::create_special(Worker& worker, std::string path, SpecialFile kind,
                                           std::string target) {
  if (inode_at(path) != nullptr) co_return ErrorCode::exists;
  Result<Location> location = co_await locate_to_change(worker, path, Making::file);
  if (!location) co_return location.error();
  if (location->found != nullptr) co_return ErrorCode::exists;
  if (!has_inode()) co_return ErrorCode::no_space;
  MetadataOp made;
  made.special = kind;
  made.name = std::move(target);
  co_return &make(*location, std::move(made));
}

Task<Result<void>> Mount::add_name(InodeHandle& handle, Worker& worker, std::string path) {
  Inode& target = handle.inode();
  ENSURE(!target.record.is_directory);
  if (inode_at(path) != nullptr) co_return ErrorCode::exists;
  const Result<Location> location = co_await locate_to_change(worker, path, Making::file);
  if (!location) co_return location.error();
  if (location->found != nullptr) co_return ErrorCode::exists;
  if (target.record.links == 0) co_return ErrorCode::not_found;
  link(*location, target, journal_.names());
  touch(target);
  co_return Result<void>();
}

void Mount::set_first_permissions(Inode& inode, std::uint32_t permissions) {
  if (inode.record.permissions == permissions || refuses_changes()) return;
  record(inode, Need::sync,
         {.kind = MetadataOp::Kind::set_mode, .inode = inode.number, .count = permissions});
}

Task<Result<void>> Mount::set_permissions(InodeHandle& handle, Worker& worker,
                                          std::uint32_t permissions) {
  const Result<void> allowed = co_await modifiable(handle.inode(), worker);
  if (allowed) set_first_permissions(handle.inode(), permissions);
  co_return allowed;
}

Task<Result<void>> Mount::set_modified(InodeHandle& handle, Worker& worker, WallTime time) {
  Inode& inode = handle.inode();
  const Result<void> allowed = co_await modifiable(inode, worker);
  if (!allowed) co_return allowed;
  // The next write must record its time after this one.
  inode.timed_at = -1;
  inode.time_tid = Tid();
  inode.lazy_times = false;
  const MetadataOp change{.kind = MetadataOp::Kind::set_time, .inode = inode.number, .time = time};
  record(inode, Need::sync, change);
  co_return Result<void>();
}

}  // namespace drydock::sim
