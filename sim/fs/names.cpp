// Directories and names.
#include <algorithm>

#include "sim/disk/command_wait.hpp"
#include "sim/fs/mount.hpp"
#include "sim/pagecache/stuck_wait.hpp"
#include "sim/pagecache/tick_sleep.hpp"

namespace drydock::sim {
namespace {

constexpr std::size_t kNameMax = 255;  // Bytes: NAME_MAX of ext4 and XFS.

// The names of an absolute path; empty for the root. Refuses what is not of that form.
Result<std::vector<std::string>> names_of(const std::string& path) {
  if (path.empty() || path.front() != '/') return ErrorCode::invalid_argument;
  std::vector<std::string> names;
  std::size_t begin = 1;
  while (begin < path.size()) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    std::string name = path.substr(begin, end - begin);
    if (name == "." || name == "..") return ErrorCode::invalid_argument;
    if (name.size() > kNameMax) return ErrorCode::invalid_argument;  // ENAMETOOLONG.
    if (!name.empty()) names.push_back(std::move(name));
    begin = end + 1;
  }
  return names;
}

FileInfo info_of(const std::string& name, const Inode& inode) {
  return {.name = name,
          .is_directory = inode.record.is_directory,
          .size = inode.size,
          .modified = inode.modified()};
}

}  // namespace

Result<Mount::Location> Mount::locate(const std::string& path) {
  Result<std::vector<std::string>> names = names_of(path);
  if (!names) return names.error();
  Location location{.found = &inode(kRootDirectory)};
  for (std::string& name : *names) {
    if (location.found == nullptr) return ErrorCode::not_found;
    if (!location.found->record.is_directory) return ErrorCode::invalid_argument;  // ENOTDIR.
    location.directory = location.found;
    const auto& entries = location.directory->record.entries;
    const auto entry = entries.find(name);
    location.found = entry == entries.end() ? nullptr : &inode(entry->second);
    location.name = std::move(name);
  }
  return location;
}

// Looks a name up that is about to change, once the journal lets its directory change.
Task<Result<Mount::Location>> Mount::locate_to_change(Worker& worker, std::string path,
                                                      Making making) {
  for (;;) {
    Result<Location> location = locate(path);
    if (!location) co_return location;
    if (refuses_changes()) co_return refusal();
    Inode* const directory = location->directory;
    if (directory == nullptr) co_return ErrorCode::busy;  // The root itself.
    if (directory_locked(*directory)) {
      co_await StuckWait(directory_waits_, worker, WaitPlace::directory_lock, clock_);
      continue;
    }
    WaitList* const wait = handle_wait(*directory);
    if (wait == nullptr) {
      const std::int64_t blocks = blocks_for(*location, making);
      if (has_space_for(blocks)) co_return location;
      Result<void> space = co_await wait_for_space(worker, blocks);
      if (!space) co_return space.error();
      continue;
    }
    co_await StuckWait(*wait, worker, WaitPlace::journal, clock_);
  }
}

bool Mount::directory_locked(const Inode& directory) const {
  return std::any_of(locked_directories_.begin(), locked_directories_.end(),
                     [&](const auto& lock) { return lock.second == directory.number; });
}

bool Mount::lock_directory(const std::string& path, std::size_t holder) {
  if (state_ != State::ready) return false;
  Result<Location> location = locate(path);
  if (!location || location->found == nullptr) return false;
  if (!location->found->record.is_directory) return false;
  return locked_directories_.emplace(holder, location->found->number).second;
}

void Mount::unlock_directory(std::size_t holder) {
  if (locked_directories_.erase(holder) > 0) wake_all(directory_waits_);
}

Task<void> Mount::pass_lock(Worker& worker, std::string path, LockOf which) {
  for (;;) {
    Result<Location> location = locate(path);
    if (!location) co_return;
    const Inode* const directory = which == LockOf::it ? location->found : location->directory;
    if (directory == nullptr || !directory_locked(*directory)) co_return;
    co_await StuckWait(directory_waits_, worker, WaitPlace::directory_lock, clock_);
  }
}

// What a new name takes: its directory may need one more block, and a new directory has its first.
std::int64_t Mount::blocks_for(const Location& location, Making making) {
  if (making == Making::nothing || location.found != nullptr) return 0;
  const Inode& directory = *location.directory;
  const std::int64_t needed = own_blocks_needed(directory, OwnBlocks::entry_bytes(location.name)) -
                              std::ssize(directory.record.own_blocks);
  return std::max<std::int64_t>(needed, 0) + (making == Making::directory ? 1 : 0);
}

Task<Result<void>> Mount::read_home(Worker& worker, InodeNumber number) {
  const std::int64_t home = image_.home_of(number);
  if (homes_in_memory_.contains(home)) co_return Result<void>();
  const AwaitedCommand::Read request{
      .offset = home * kPageBytes, .length = kPageBytes, .purpose = DiskCommand::Purpose::journal};
  auto command = std::make_unique<AwaitedCommand>(request);
  Result<ByteChain> read = co_await CommandWait(path_, std::move(command), worker);
  if (!read) co_return metadata_failed(read.error());
  homes_in_memory_.insert(home);
  co_return Result<void>();
}

Task<Result<void>> Mount::read_inodes(Worker& worker, std::string path) {
  Result<std::vector<std::string>> names = names_of(path);
  if (!names) co_return Result<void>();  // The call itself refuses it.
  InodeNumber number = kRootDirectory;
  for (std::size_t next = 0;; ++next) {
    Result<void> read = co_await read_home(worker, number);
    if (!read) co_return read;
    const InodeRecord* const directory = live_.find(number);
    if (directory == nullptr || next == names->size()) co_return Result<void>();
    const auto entry = directory->entries.find((*names)[next]);
    if (entry == directory->entries.end()) co_return Result<void>();
    number = entry->second;
  }
}

void Mount::link(const Location& location, const Inode& target, Transaction& names) {
  record(*location.directory, Need::data, names,
         {.kind = MetadataOp::Kind::link,
          .inode = location.directory->number,
          .target = target.number,
          .name = location.name});
}

void Mount::unlink(const Location& location, Transaction& names) {
  record(*location.directory, Need::data, names,
         {.kind = MetadataOp::Kind::unlink,
          .is_directory = location.found->record.is_directory,
          .inode = location.directory->number,
          .name = location.name});
  touch(*location.found);
}

Inode& Mount::make(Location& location, MetadataOp made) {
  const bool is_directory = made.is_directory;
  const InodeNumber number = live_.next_inode();
  Transaction& transaction = journal_.running();
  ENSURE(made.kind == MetadataOp::Kind::make);
  made.inode = number;
  made.time = clock_.wall_now();
  live_.apply(made, transaction.freed);
  transaction.ops.push_back(std::move(made));
  location.found = &inode(number);
  join(*location.found, Need::data, transaction);
  if (is_directory) take_own_blocks(*location.found, transaction);
  link(location, *location.found, journal_.names());
  return *location.found;
}

Task<Result<InodeHandle>> Mount::open(Worker& worker, std::string path, Create create) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered.error();
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, path);
    if (!read) co_return read.error();
  }
  if (create != Create::never && !locked_directories_.empty()) {
    co_await pass_lock(worker, path, LockOf::parent);
  }
  Result<Location> location = locate(path);
  if (!location) co_return location.error();
  if (location->found == nullptr) {
    if (create == Create::never) co_return ErrorCode::not_found;
    if (path.back() == '/') co_return ErrorCode::invalid_argument;  // EISDIR.
    Result<Location> place = co_await locate_to_change(worker, path, Making::file);
    if (!place) co_return place.error();
    location = std::move(place);
  }
  if (location->found == nullptr) {
    if (!has_inode()) co_return ErrorCode::no_space;
    make(*location, MetadataOp());
  } else if (create == Create::must_be_new) {
    co_return ErrorCode::exists;
  }
  // EISDIR, and ENOTDIR for a file that is named like a directory.
  const bool like_directory = location->found->record.is_directory || path.back() == '/';
  if (like_directory) co_return ErrorCode::invalid_argument;
  if (location->found->record.special != SpecialFile::none) co_return ErrorCode::not_supported;
  co_return InodeHandle(shared_from_this(), *location->found);
}

Task<Result<InodeHandle>> Mount::open_directory(Worker& worker, std::string path) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered.error();
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, path);
    if (!read) co_return read.error();
  }
  Result<Location> location = locate(path);
  if (!location) co_return location.error();
  if (location->found == nullptr) co_return ErrorCode::not_found;
  if (!location->found->record.is_directory) co_return ErrorCode::invalid_argument;  // ENOTDIR.
  co_return InodeHandle(shared_from_this(), *location->found);
}

// Whether `possible_parent` is the directory or one above it.
bool Mount::inside(const Inode& directory, InodeNumber possible_parent) {
  if (directory.number == possible_parent) return true;
  const InodeRecord* const parent = live_.find(possible_parent);
  return std::any_of(parent->entries.begin(), parent->entries.end(), [&](const auto& entry) {
    const InodeRecord* const below = live_.find(entry.second);
    return below->is_directory && inside(directory, entry.second);
  });
}

Result<void> Mount::may_replace(const Location& from, const Location& to) {
  if (from.found == nullptr) return ErrorCode::not_found;
  const InodeRecord& moved = from.found->record;
  if (moved.is_directory && inside(*to.directory, from.found->number)) {
    return ErrorCode::invalid_argument;
  }
  if (to.found == nullptr) return {};
  const InodeRecord& replaced = to.found->record;
  if (moved.is_directory != replaced.is_directory) return ErrorCode::invalid_argument;
  if (!replaced.entries.empty()) return ErrorCode::not_empty;
  return {};
}

Task<Result<void>> Mount::rename(Worker& worker, std::string from_path, std::string to_path) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, from_path);
    if (!read) co_return read;
  }
  Result<Location> from = co_await locate_to_change(worker, from_path);
  if (!from) co_return from.error();
  Result<Location> to = co_await locate_to_change(worker, to_path, Making::file);
  if (!to) co_return to.error();
  from = locate(from_path);  // Things may have moved while we waited for the second one.
  if (!from) co_return from.error();
  Result<void> allowed = may_replace(*from, *to);
  if (!allowed) co_return allowed;
  Inode& moved = *from->found;
  Inode* const replaced = to->found;
  if (replaced == &moved) co_return Result<void>();
  // R4 (auto_da_alloc): ext4 starts the writeback of a file that replaces another one. It does not
  // wait for the data.
  const bool allocates = replaced != nullptr && !xfs() && start_allocation(moved);
  Transaction& names = journal_.names();
  // The rename must not overtake an allocation that waits for the journal.
  if (allocates && !deferred_.empty()) order(names, moved, 0, INT64_MAX);
  if (replaced != nullptr) unlink(*to, names);
  unlink(*from, names);
  link(*to, moved, names);
  if (replaced != nullptr) free_if_unused(*replaced);
  co_return Result<void>();
}

Task<Result<void>> Mount::remove(Worker& worker, std::string path) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, path);
    if (!read) co_return read;
  }
  Result<Location> location = co_await locate_to_change(worker, path);
  if (!location) co_return location.error();
  if (location->found == nullptr) co_return ErrorCode::not_found;
  Inode& removed = *location->found;
  if (!removed.record.entries.empty()) co_return ErrorCode::not_empty;
  unlink(*location, journal_.names());
  if (delays_ == nullptr || delays_->unlink == Duration() || removed.record.is_directory) {
    free_if_unused(removed);
    co_return Result<void>();
  }
  ++delays_->unlinks;
  // Linux frees the blocks after it has unlocked the directory, so only the caller waits.
  const InodeHandle until_freed(shared_from_this(), removed);
  const std::int64_t freed_ns = kernel_.now() + delays_->unlink.count_ns();
  worker.set_wait(WaitPlace::device, clock_.now());
  co_await TickSleep(kernel_, freed_ns, Waiter::Kind::uninterruptible);
  worker.set_wait(WaitPlace::none, clock_.now());
  co_return Result<void>();
}

Task<Result<Inode*>> Mount::create_directory(Worker& worker, std::string path) {
  if (inode_at(path) != nullptr) co_return ErrorCode::exists;
  Result<Location> location = co_await locate_to_change(worker, path, Making::directory);
  if (!location) co_return location.error();
  if (location->found != nullptr) co_return ErrorCode::exists;
  if (!has_inode()) co_return ErrorCode::no_space;
  co_return &make(*location, {.is_directory = true});
}

Task<Result<void>> Mount::create_directories(Worker& worker, std::string path) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, path);
    if (!read) co_return read;
  }
  Result<std::vector<std::string>> names = names_of(path);
  if (!names) co_return names.error();
  std::string prefix;
  for (const std::string& name : *names) {
    prefix += "/" + name;
    Result<Inode*> made = co_await create_directory(worker, prefix);
    if (made) continue;
    if (made.error() != ErrorCode::exists) co_return made.error();
    const bool is_file = has_file(prefix);
    if (is_file && prefix.size() < path.size()) co_return ErrorCode::invalid_argument;  // ENOTDIR.
    if (is_file) co_return ErrorCode::exists;
  }
  co_return Result<void>();
}

Task<Result<std::vector<FileInfo>>> Mount::list(Worker& worker, std::string path) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered.error();
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, path);
    if (!read) co_return read.error();
  }
  if (!locked_directories_.empty()) co_await pass_lock(worker, path, LockOf::it);
  Result<Location> location = locate(path);
  if (!location) co_return location.error();
  if (location->found == nullptr) co_return ErrorCode::not_found;
  if (!location->found->record.is_directory) co_return ErrorCode::invalid_argument;  // ENOTDIR.
  std::vector<FileInfo> files;
  for (const auto& [name, number] : location->found->record.entries) {
    files.push_back(info_of(name, inode(number)));
  }
  co_return files;
}

Task<Result<FileInfo>> Mount::info(Worker& worker, std::string path) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered.error();
  if (cold_) {
    Result<void> read = co_await read_inodes(worker, path);
    if (!read) co_return read.error();
  }
  Result<Location> location = locate(path);
  if (!location) co_return location.error();
  if (location->found == nullptr) co_return ErrorCode::not_found;
  co_return info_of(location->name, *location->found);
}

Inode* Mount::inode_at(const std::string& path) {
  if (state_ != State::ready) return nullptr;
  const Result<Location> location = locate(path);
  return location ? location->found : nullptr;
}

bool Mount::has_file(const std::string& path) {
  const Inode* const found = inode_at(path);
  return found != nullptr && !found->record.is_directory;
}

std::vector<BlockRun> Mount::blocks_of(const std::string& path, PageRange range) {
  std::vector<BlockRun> runs;
  if (state_ != State::ready) return runs;
  Result<Location> location = locate(path);
  if (!location || location->found == nullptr) return runs;
  location->found->record.blocks.for_each_from(
      range.first, [&runs, range](std::int64_t page, std::int64_t count, BlockRef ref) {
        if (page >= range.end) return;
        count = std::min(count, range.end - page);
        const bool next = !runs.empty() && runs.back().block + runs.back().count == ref.block();
        if (next) {
          runs.back().count += count;
        } else {
          runs.push_back({ref.block(), count});
        }
      });
  return runs;
}

}  // namespace drydock::sim
