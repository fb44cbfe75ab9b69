#include "sim/traced/paths.hpp"

#include <fmt/format.h>

#include <climits>
#include <filesystem>

#include "sim/net/network.hpp"
#include "sim/traced/embedded.hpp"
#include "sim/traced/process.hpp"
#include "sim/traced/streams.hpp"

namespace drydock::sim::traced {
namespace {

constexpr dev_t kFirstSimulatedDevice = 2;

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

OpenOptions open_options(int flags) {
  const Create create = (flags & O_EXCL) != 0 ? Create::must_be_new : Create::if_missing;
  return {.create = (flags & O_CREAT) != 0 ? create : Create::never,
          .caching = (flags & O_DIRECT) != 0 ? Caching::direct : Caching::buffered};
}

}  // namespace

Paths::Paths(Process& process)
    : files(process.owner.context().files),
      real_files(process.options, process.supervisor),
      executable(original_name(process.options, process.options.executable)
                     ? process.options.executable
                     : process.tracee.executable()),
      working_directory(process.options.directory),
      process_(process),
      real_roots_(process.options.system_paths),
      texts_(process.options.texts) {
  texts_.merge(fixed_texts(process.network.whole()));
  real_roots_.insert(real_roots_.end(), {process.options.executable, executable});
  for (const auto& [shown, real] : process.options.renamed) real_roots_.push_back(shown);
  for (const std::string& path : process.options.real_paths) {
    std::error_code error;
    real_roots_.insert(real_roots_.end(), {path, std::filesystem::canonical(path, error)});
  }
  std::erase(real_roots_, "");
}

bool Paths::is_real(const std::string& name) const {
  return std::ranges::any_of(real_roots_,
                             [&](const std::string& root) { return is_at_or_below(name, root); });
}

bool Paths::is_implied(const std::string& name) const {
  const auto leads_to = [&](const std::string& path) { return is_at_or_below(path, name); };
  return name == "/tmp" || leads_to(process_.options.directory) ||
         std::ranges::any_of(real_roots_, leads_to) ||
         std::ranges::any_of(process_.options.texts,
                             [&](const auto& text) { return text.first.starts_with(name + "/"); });
}

Path Paths::resolve(int base, Word address) const {
  std::string given = process_.tracee.text(address, PATH_MAX);
  fail_if(given.empty(), ENOENT);
  if (!given.starts_with('/') && base == AT_FDCWD) {
    given.insert(0, working_directory + "/");
  } else if (!given.starts_with('/')) {
    const auto* const directory =
        dynamic_cast<Directory*>(process_.descriptors.at(base).file.get());
    if (directory == nullptr) throw CallError{ENOTDIR};
    given.insert(0, directory->path() + "/");
  }
  fail_if(given.size() >= PATH_MAX, ENAMETOOLONG);
  Path path{Path::Kind::special, normalised(given), given.ends_with('/') || given.ends_with("/.")};
  if (texts_.contains(path.name)) return path;
  // Real paths can have links, so the real kernel must interpret their "..".
  if (is_real(path.name))
    return {Path::Kind::real,
            is_real(given) && given.contains("/..") && !original_name(process_.options, given)
                ? given
                : path.name,
            path.must_be_directory};
  for (const std::string& special : process_.options.special_paths) {
    if (is_at_or_below(path.name, special)) return path;
  }
  path.kind = Path::Kind::simulated;
  return path;
}

std::optional<MountTable::Place> Paths::mounted_at(const std::string& name) const {
  const auto* const mounts = dynamic_cast<ProcessFiles*>(&files);
  if (mounts == nullptr) return std::nullopt;
  Result<MountTable::Place> place = mounts->file_at(name);
  return place ? std::optional(std::move(*place)) : std::nullopt;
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
  fail_if(!path.simulated(), EROFS);
  co_await call.enter_file_call(crash_point, path.name);
  co_await create_implied(call, path.parent());
  co_await create_implied(call, path.name);
  co_return co_await find(call, path);
}

Task<FileStatus> Paths::status(Call& call, Path path, bool follow_link) {
  if (path.kind == Path::Kind::real) co_return real_files.status(path.name, follow_link);
  if (path.simulated()) {
    co_await call.enter_file_call(nullptr);
    const Inode* const inode = co_await find(call, path);
    if (inode != nullptr) co_return inode_status(*inode, device_of(path.name));
  }
  if (is_implied(path.name)) co_return plain_status(S_IFDIR | 0755, kPageBytes);
  co_return open_special(path.name, O_RDONLY)->status();
}

std::shared_ptr<OpenFile> Paths::open_special(const std::string& name, int flags) {
  if (name == "/dev/null") return open_device(Device::null, flags);
  if (name == "/dev/zero") return open_device(Device::zero, flags);
  if (name == "/dev/random" || name == "/dev/urandom") return open_device(Device::random, flags);
  if (name == "/dev/stdin") return process_.descriptors.at(STDIN_FILENO).file;
  if (name == "/dev/stdout") return process_.descriptors.at(STDOUT_FILENO).file;
  if (name == "/dev/stderr") return process_.descriptors.at(STDERR_FILENO).file;
  if (name == "/proc/self/exe") return real_files.open(executable, flags);
  fail_if(!texts_.contains(name), ENOENT);
  fail_if((flags & O_ACCMODE) != O_RDONLY, EROFS);
  return open_text(texts_.at(name));
}

Task<std::shared_ptr<OpenFile>> Paths::open(Call& call, Path path, int flags, mode_t mode) {
  fail_if((flags & O_TMPFILE) == O_TMPFILE, EOPNOTSUPP);
  if (path.kind == Path::Kind::real) co_return real_files.open(path.name, flags);
  if (path.kind == Path::Kind::special) co_return open_special(path.name, flags);
  path.must_be_directory |= (flags & O_DIRECTORY) != 0;
  co_return co_await open_simulated(call, path, flags, mode);
}

Task<std::shared_ptr<OpenFile>> Paths::open_simulated(Call& call, Path path, int flags,
                                                      mode_t mode) {
  Worker& worker = call.thread.worker;
  const OpenOptions options = open_options(flags);
  const bool creates = options.create != Create::never;
  co_await call.enter_file_call("file.open", path.name);
  if (creates) co_await create_implied(call, path.parent());
  if (is_implied(path.name)) co_await create_implied(call, path.name);
  const Inode* const found = co_await find(call, path);
  const bool is_new = found == nullptr;
  fail_if(is_new && !creates, ENOENT);
  fail_if(!is_new && options.create == Create::must_be_new, EEXIST);
  if (is_new ? path.must_be_directory : found->record.is_directory) {
    fail_if((flags & (O_ACCMODE | O_CREAT)) != 0, EISDIR);
    const MountTable::Place place = place_of(path.name);
    Result<InodeHandle> handle = co_await place.mount->open_directory(worker, place.path);
    co_return std::make_shared<SimulatedDirectory>(checked(std::move(handle)), *this, path.name,
                                                   flags);
  }
  Result<std::unique_ptr<File>> opened = co_await files.open(worker, path.name, options);
  const auto file =
      std::static_pointer_cast<KernelFile>(std::shared_ptr(checked(std::move(opened))));
  if (is_new) {
    file->handle()->inode().permissions = mode & ALLPERMS & ~creation_mask;
  } else if ((flags & O_TRUNC) != 0) {
    co_await call.enter_file_call("file.resize", path.name);
    const Result<void> emptied = co_await file->truncate(worker, 0);
    checked(emptied);
  }
  co_return std::make_shared<SimulatedFile>(file, path.name, device_of(path.name), flags);
}

}  // namespace drydock::sim::traced
