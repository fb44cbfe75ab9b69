#include "sim/traced/paths.hpp"

#include <fmt/format.h>

#include <climits>
#include <filesystem>

#include "sim/net/network.hpp"
#include "sim/traced/embedded.hpp"
#include "sim/traced/memory_file.hpp"
#include "sim/traced/pipe.hpp"
#include "sim/traced/proc_files.hpp"
#include "sim/traced/process_tree.hpp"
#include "sim/traced/streams.hpp"

namespace drydock::sim::traced {
namespace {

constexpr dev_t kFirstSimulatedDevice = 2;
constexpr int kFollowedLinksMax = 40;  // Source: path_resolution(7).

std::string normalised(std::string_view name) {
  std::string result;
  while (!name.empty()) {
    const std::string_view part = name.substr(0, name.find('/'));
    name.remove_prefix(std::min(part.size() + 1, name.size()));
    fail_if(part.size() > NAME_MAX, ENAMETOOLONG);
    if (part == "..") {
      result.resize(result.empty() ? 0 : result.rfind('/'));
    } else if (!part.empty() && part != ".") {
      result.append("/").append(part);
    }
  }
  return result.empty() ? "/" : result;
}

std::map<std::string, std::string> fixed_texts(const SimNetwork& network) {
  std::string hosts = "127.0.0.1 localhost\n";
  for (const std::unique_ptr<HostStack>& host : network.hosts()) {
    const std::uint32_t address = host->address();
    hosts += fmt::format("{}.{}.{}.{} {}\n", address >> 24, address >> 16 & 255, address >> 8 & 255,
                         address & 255, host->name());
  }
  return {
      {kShimPath, std::string(shim_library())},
      {"/etc/passwd", fmt::format("drydock:x:{0}:{0}::/:/bin/sh\n", kUserId)},
      {"/etc/group", fmt::format("drydock:x:{}:\n", kUserId)},
      {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"},
      {"/etc/hosts", hosts},
      {"/etc/host.conf", ""},
      {"/etc/gai.conf", ""},
      {"/etc/resolv.conf", ""},
      {"/sys/devices/system/cpu/online", "0\n"},
      {"/sys/devices/system/cpu/possible", "0\n"},
  };
}

bool is_executed(const HostTables& host, const Inode& inode) {
  return std::ranges::any_of(host.processes, [&inode](const auto& entry) {
    const std::shared_ptr<AddressSpace>& memory = entry.second->memory;
    return memory != nullptr && memory->executed != nullptr && &memory->executed->inode() == &inode;
  });
}

OpenOptions open_options(int flags) {
  const Create create = (flags & O_EXCL) != 0 ? Create::must_be_new : Create::if_missing;
  return {.create = (flags & O_CREAT) != 0 ? create : Create::never,
          .caching = (flags & O_DIRECT) != 0 ? Caching::direct : Caching::buffered};
}

}  // namespace

Paths::Paths(ProcessTree& tree)
    : files(tree.owner.context().files),
      real_files(tree.options, tree.supervisor),
      options_(tree.options),
      host_(*tree.host),
      mounted_(dynamic_cast<ProcessFiles*>(&files)),
      real_roots_(options_.system_paths),
      texts_(options_.texts) {
  texts_.merge(fixed_texts(tree.network.whole()));
  real_roots_.push_back(options_.executable);
  for (const auto& [shown, real] : options_.renamed) real_roots_.push_back(shown);
  for (const std::string& path : options_.real_paths) {
    std::error_code error;
    real_roots_.insert(real_roots_.end(), {path, std::filesystem::canonical(path, error)});
  }
  std::erase(real_roots_, "");
}

void Paths::show_real(const std::string& name) {
  if (!name.empty() && !is_real(name)) real_roots_.push_back(name);
}

bool Paths::is_real(const std::string& name) const {
  return std::ranges::any_of(real_roots_,
                             [&](const std::string& root) { return is_at_or_below(name, root); });
}

bool Paths::is_implied(const std::string& name) const {
  const auto leads_to = [&](const std::string& path) { return is_at_or_below(path, name); };
  return name == "/tmp" || leads_to(options_.directory) ||
         std::ranges::any_of(real_roots_, leads_to) ||
         std::ranges::any_of(options_.texts,
                             [&](const auto& text) { return text.first.starts_with(name + "/"); });
}

std::map<std::string, bool> Paths::given_names_in(const std::string& directory) const {
  std::map<std::string, bool> names;
  const auto add = [&](const std::string& path, bool is_directory) {
    if (directory == "/" || !path.starts_with(directory + "/")) return;
    const std::string rest = path.substr(directory.size() + 1);
    names[rest.substr(0, rest.find('/'))] = is_directory || rest.contains('/');
  };
  std::error_code unknown;
  for (const auto& [shown, real] : options_.renamed)
    add(shown, std::filesystem::is_directory(real, unknown));
  for (const auto& [shown, text] : options_.texts) add(shown, false);
  return names;
}

Path::Kind Paths::kind_of(const std::string& name) const {
  if (texts_.contains(name)) return Path::Kind::special;
  if (is_real(name)) return Path::Kind::real;
  if (name != kMemoryDirectory && is_at_or_below(name, kMemoryDirectory)) return Path::Kind::memory;
  const bool is_special = std::ranges::any_of(
      options_.special_paths, [&](const std::string& root) { return is_at_or_below(name, root); });
  return is_special ? Path::Kind::special : Path::Kind::simulated;
}

std::vector<std::shared_ptr<Mount>> Paths::mounts() const {
  std::vector<std::shared_ptr<Mount>> all;
  if (mounted_ == nullptr) return all;
  for (const auto& [point, mount] : mounted_->table().mounts()) all.push_back(mount);
  return all;
}

int Paths::mounts_with_links() const {
  if (mounted_ == nullptr) return 0;
  return static_cast<int>(std::ranges::count_if(mounted_->table().mounts(), [](const auto& entry) {
    return entry.second->may_have_symbolic_links();
  }));
}

std::optional<std::string> Paths::link_at(Process& process, const std::string& name) const {
  const Path::Kind kind = kind_of(name);
  if (kind == Path::Kind::special) return link_of_process(process, name);
  const Inode* const inode =
      kind == Path::Kind::simulated && mounts_with_links() > 0 ? inode_at(name) : nullptr;
  if (inode == nullptr || inode->record.special != SpecialFile::symbolic_link) return std::nullopt;
  return inode->record.link_target;
}

// The result is absolute, but it is not normalised after the last link.
std::string Paths::without_links(Process& process, std::string given, LastLink last) const {
  int followed = 0;
  for (std::size_t end = 0; end < given.size();) {
    end = std::min(given.find('/', end + 1), given.size());
    if (end == given.size() && last == LastLink::kept) break;
    if (last == LastLink::changed && given.find_first_not_of('/', end) == std::string::npos) break;
    const std::string name = normalised(given.substr(0, end));
    const std::optional<std::string> target = link_at(process, name);
    if (!target) continue;
    fail_if(++followed > kFollowedLinksMax, ELOOP);
    const std::string directory =
        target->starts_with('/') ? "" : name.substr(0, name.rfind('/') + 1);
    given = directory + *target + given.substr(end);
    end = 0;
  }
  return given;
}

Path Paths::resolve(Process& process, int base, std::string given, LastLink last) const {
  fail_if(given.empty(), ENOENT);
  if (!given.starts_with('/') && base == AT_FDCWD) {
    fail_if(process.has_lost_directory && !given.starts_with(".."), ENOENT);
    given.insert(0, process.working_directory + "/");
  } else if (!given.starts_with('/')) {
    const auto* const directory = dynamic_cast<Directory*>(process.descriptors.at(base).file.get());
    if (directory == nullptr) throw CallError{ENOTDIR};
    given.insert(0, directory->path() + "/");
  }
  fail_if(given.size() >= PATH_MAX, ENAMETOOLONG);
  const int with_links = mounts_with_links();
  if (with_links > 0 || given.contains("/dev/") || given.contains("/proc/"))
    given = without_links(process, std::move(given), last);
  std::string name = normalised(given);
  const Path::Kind kind = kind_of(name);
  // Real paths can have links, so the real kernel must interpret their "..".
  if (kind == Path::Kind::real && given.contains("/..") && is_real(given) &&
      !original_name(options_, given))
    name = given;
  const std::string_view trimmed(given.data(), given.find_last_not_of('/') + 1);
  const bool dots = trimmed.ends_with("/.") || trimmed.ends_with("/..");
  return {kind, std::move(name), given.ends_with('/') || dots, with_links, dots};
}

std::optional<MountTable::Place> Paths::mounted_at(const std::string& name) const {
  if (mounted_ == nullptr) return std::nullopt;
  Result<MountTable::Place> place = mounted_->file_at(name);
  return place ? std::optional(std::move(*place)) : std::nullopt;
}

std::string Paths::identity_of(const std::string& name) const {
  return fmt::format("{} {}", fmt::ptr(&place_of(name).mount->image()),
                     inode_at(name)->number.value());
}

MountTable::Place Paths::place_of(const std::string& name) const {
  if (std::optional<MountTable::Place> place = mounted_at(name)) return std::move(*place);
  throw CallError{EROFS};
}

Inode* Paths::inode_at(const std::string& name) const {
  const std::optional<MountTable::Place> place = mounted_at(name);
  return place ? place->mount->inode_at(place->path) : nullptr;
}

dev_t Paths::device_of(const std::string& name) {
  return devices_
      .try_emplace(&place_of(name).mount->image(), kFirstSimulatedDevice + devices_.size())
      .first->second;
}

Task<Inode*> Paths::find(Call& call, Path path) {
  if (!mounted_at(path.name)) co_return nullptr;
  const Result<FileInfo> info = co_await files.info(call.thread.worker, path.name);
  fail_if(mounts_with_links() > path.mounts_with_links, kOutdated);
  if (!info && info.error() == ErrorCode::not_found) co_return nullptr;
  fail_if(!info && info.error() == ErrorCode::invalid_argument, ENOTDIR);
  fail_if(!checked(info).is_directory && path.must_be_directory, ENOTDIR);
  co_return inode_at(path.name);
}

Task<void> Paths::create_implied(Call& call, std::string directory) {
  const MountTable::Place place = place_of(directory);
  if (!is_implied(directory) || inode_at(directory) != nullptr) co_return;
  const Result<void> made = co_await files.create_directories(call.thread.worker, directory);
  checked(made);
  // The program has no reason to sync these names, so the journal must not hold them back.
  for (std::filesystem::path name = place.path; name != "/"; name = name.parent_path())
    place.mount->journal().join_names_in(place.mount->inode_at(name.parent_path())->number);
}

Task<Inode*> Paths::begin_change(Call& call, Path path, const char* crash_point) {
  unsupported_if(path.kind == Path::Kind::memory, "in /dev/shm");
  fail_if(!path.simulated(), EROFS);
  co_await call.enter_file_call(crash_point, path.name);
  co_await create_implied(call, path.parent());
  co_await create_implied(call, path.name);
  co_return co_await find(call, path);
}

Task<void> Paths::begin_creation(Call& call, Path path, const char* crash_point,
                                 bool is_directory) {
  const bool has_slash = std::exchange(path.must_be_directory, false);
  const Inode* const found = co_await begin_change(call, path, crash_point);
  fail_if(found != nullptr, EEXIST);
  fail_if(path.ends_with_dots || (has_slash && !is_directory), ENOENT);
}

Task<FileStatus> Paths::status(Call& call, Path path, bool follow_link) {
  if (path.kind == Path::Kind::real) co_return real_files.status(path.name, follow_link);
  if (path.kind == Path::Kind::memory)
    co_return open_in_memory(host_, path.name, O_RDONLY, 0)->status();
  if (path.kind == Path::Kind::special && !follow_link && link_text_of(call.process, path.name))
    co_return plain_status(S_IFLNK | ACCESSPERMS);
  if (path.kind == Path::Kind::special && is_directory_of_process(call.process, path.name))
    co_return plain_status(S_IFDIR | 0555);
  if (path.simulated()) {
    co_await call.enter_file_call(nullptr);
    const Inode* const inode = co_await find(call, path);
    if (inode != nullptr) co_return inode_status(*inode, device_of(path.name));
  }
  if (is_implied(path.name)) co_return plain_status(S_IFDIR | 0755, kPageBytes);
  co_return open_special(call.process, path.name, O_RDONLY)->status();
}

std::shared_ptr<OpenFile> Paths::with_locks(std::shared_ptr<OpenFile> file,
                                            const std::string& name) {
  std::shared_ptr<RangeLocks>& locks = host_.locks[name];
  if (locks == nullptr) locks = std::make_shared<RangeLocks>();
  file->shared_locks = locks;
  file->fixed_path = name;
  return file;
}

std::shared_ptr<OpenFile> Paths::open_special(Process& process, const std::string& name,
                                              int flags) {
  if (name == "/dev/null") return with_locks(open_device(Device::null, flags), name);
  if (name == options_.report_file) {
    fail_if((flags & O_DIRECTORY) != 0, ENOTDIR);
    return with_locks(open_report(flags), name);
  }
  if (name == "/dev/zero") return open_device(Device::zero, flags);
  if (name == "/dev/random" || name == "/dev/urandom") return open_device(Device::random, flags);
  if (std::shared_ptr<OpenFile> file = open_of_process(process, name, flags)) return file;
  fail_if(!texts_.contains(name), ENOENT);
  fail_if((flags & O_ACCMODE) != O_RDONLY, EROFS);
  return open_text(name, texts_.at(name));
}

Task<std::shared_ptr<OpenFile>> Paths::open(Call& call, Path path, int flags, mode_t mode) {
  fail_if((flags & O_TMPFILE) == O_TMPFILE, EOPNOTSUPP);
  if (path.kind == Path::Kind::real)
    co_return with_locks(real_files.open(path.name, flags), path.name);
  if (path.kind == Path::Kind::memory) {
    fail_if(path.parent() != kMemoryDirectory, ENOENT);
    co_return open_in_memory(host_, path.name, flags,
                             mode & ALLPERMS & ~call.process.creation_mask);
  }
  if (path.kind == Path::Kind::special) co_return open_special(call.process, path.name, flags);
  path.must_be_directory |= (flags & O_DIRECTORY) != 0;
  co_return co_await open_simulated(call, path, flags, mode);
}

Task<std::shared_ptr<OpenFile>> Paths::open_simulated(Call& call, Path path, int flags,
                                                      mode_t mode) {
  Worker& worker = call.thread.worker;
  const OpenOptions options = open_options(flags);
  const bool creates = options.create != Create::never;
  co_await call.enter_file_call("file.open", path.name);
  if (is_implied(path.name) && !mounted_at(path.name))
    co_return open_special_directory(path.name, flags);
  if (creates) co_await create_implied(call, path.parent());
  if (is_implied(path.name)) co_await create_implied(call, path.name);
  Inode* const found = co_await find(call, path);
  const bool is_new = found == nullptr;
  fail_if(is_new && !creates, ENOENT);
  fail_if(!is_new && options.create == Create::must_be_new, EEXIST);
  const SpecialFile special = is_new ? SpecialFile::none : found->record.special;
  if (special != SpecialFile::none && (flags & O_PATH) != 0)
    co_return std::make_shared<SimulatedInode>(
        std::make_shared<InodeHandle>(place_of(path.name).mount, *found), path.name,
        device_of(path.name), flags);
  if (special == SpecialFile::fifo)
    co_return co_await open_fifo(call, identity_of(path.name),
                                 inode_status(*found, device_of(path.name)), flags);
  fail_if(special != SpecialFile::none, special == SpecialFile::socket ? ENXIO : ELOOP);
  if (is_new ? path.must_be_directory : found->record.is_directory) {
    fail_if((flags & (O_ACCMODE | O_CREAT)) != 0, EISDIR);
    const MountTable::Place place = place_of(path.name);
    Result<InodeHandle> handle = co_await place.mount->open_directory(worker, place.path);
    co_return std::make_shared<SimulatedDirectory>(checked(std::move(handle)), *this, path.name,
                                                   flags);
  }
  fail_if(!is_new && (flags & (O_ACCMODE | O_TRUNC)) != 0 && is_executed(host_, *found), ETXTBSY);
  Result<std::unique_ptr<File>> opened = co_await files.open(worker, path.name, options);
  const auto file =
      std::static_pointer_cast<KernelFile>(std::shared_ptr(checked(std::move(opened))));
  if (is_new) {
    file->handle()->mount().set_first_permissions(file->handle()->inode(),
                                                  mode & ALLPERMS & ~call.process.creation_mask);
  } else if ((flags & O_TRUNC) != 0) {
    co_await call.enter_file_call("file.resize", path.name);
    const Result<void> emptied = co_await file->truncate(worker, 0);
    checked(emptied);
  }
  co_return std::make_shared<SimulatedFile>(file, path.name, device_of(path.name), flags);
}

}  // namespace drydock::sim::traced
