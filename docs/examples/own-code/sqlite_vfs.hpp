// A VFS that puts SQLite's files on a simulated host (https://sqlite.org/vfs.html).
//
// It has no shared memory and no temporary files, and a file can be open only once. Use it with
// `PRAGMA locking_mode=EXCLUSIVE` and `PRAGMA temp_store=MEMORY`.
#pragma once

#include <sqlite3.h>

#include <algorithm>
#include <drydock/blocking.hpp>

class SimulatedVfs : sqlite3_vfs {
 public:
  // The VFS is registered under the name of the program.
  explicit SimulatedVfs(drydock::Process& process) : sqlite3_vfs{} {
    iVersion = 2;
    szOsFile = sizeof(OpenFile);
    mxPathname = 512;
    zName = process.name().c_str();
    pAppData = &process;
    xOpen = open;
    xDelete = remove;
    xAccess = access;
    xFullPathname = [](sqlite3_vfs*, const char* path, int size, char* out) {
      sqlite3_snprintf(size, out, "%s", path);
      return SQLITE_OK;
    };
    xRandomness = [](sqlite3_vfs* vfs, int size, char* out) {
      std::generate_n(out, size, [vfs] { return static_cast<char>(owner(vfs).random.next()); });
      return size;
    };
    xSleep = [](sqlite3_vfs* vfs, int us) {
      const drydock::Deadline end = owner(vfs).now() + drydock::Duration::us(us);
      return try_block_on(sleep_until(end)) ? us : 0;
    };
    xCurrentTimeInt64 = [](sqlite3_vfs* vfs, sqlite3_int64* julian_ms) {
      constexpr sqlite3_int64 kUnixEpoch = 210'866'760'000'000;
      *julian_ms = kUnixEpoch + owner(vfs).context.clock.wall_now().count_ms();
      return SQLITE_OK;
    };
    // SQLite has one random generator, which it seeds from the default VFS after this reset.
    sqlite3_vfs_register(this, 1);
    sqlite3_randomness(0, nullptr);
    char unused = 0;
    sqlite3_randomness(1, &unused);
  }
  ~SimulatedVfs() { sqlite3_vfs_unregister(this); }
  SimulatedVfs(const SimulatedVfs&) = delete;
  SimulatedVfs& operator=(const SimulatedVfs&) = delete;

 private:
  struct OpenFile : sqlite3_file {
    drydock::Process& p;
    std::unique_ptr<drydock::File> file;
    std::unique_ptr<drydock::FileLock> lock;
    std::string path;
    bool name_is_durable = false;
  };

  static drydock::Process& owner(sqlite3_vfs* vfs) {
    return *static_cast<drydock::Process*>(vfs->pAppData);
  }
  static OpenFile& opened(sqlite3_file* file) { return *static_cast<OpenFile*>(file); }
  static int status(const drydock::Result<void>& result, int error) {
    if (result) return SQLITE_OK;
    return result.error() == drydock::ErrorCode::no_space ? SQLITE_FULL : error;
  }

  static int sync_name(drydock::Process& p, const std::string& path) {
    const std::string directory = path.substr(0, std::max<std::size_t>(1, path.rfind('/')));
    return status(try_block_on(p.context.files.sync_directory(p.worker, directory)),
                  SQLITE_IOERR_DIR_FSYNC);
  }

  static int open(sqlite3_vfs* vfs, const char* path, sqlite3_file* out, int flags, int* granted) {
    using drydock::Create;
    out->pMethods = nullptr;
    if (path == nullptr) return SQLITE_CANTOPEN;
    drydock::Process& p = owner(vfs);
    const Create create = (flags & SQLITE_OPEN_CREATE) != 0 ? Create::if_missing : Create::never;
    auto file = try_block_on(p.context.files.open(p.worker, path, {.create = create}));
    if (!file) return SQLITE_CANTOPEN;
    auto lock = try_block_on(p.context.files.lock(p.worker, path));
    if (!lock) return SQLITE_BUSY;
    new (out) OpenFile{{&methods()}, p, std::move(*file), std::move(*lock), path};
    if (granted != nullptr) *granted = flags;
    return SQLITE_OK;
  }

  static int remove(sqlite3_vfs* vfs, const char* path, int durably) {
    drydock::Process& p = owner(vfs);
    const auto removed = try_block_on(p.context.files.remove(p.worker, path));
    if (removed) return durably != 0 ? sync_name(p, path) : SQLITE_OK;
    const bool missing = removed.error() == drydock::ErrorCode::not_found;
    return missing ? SQLITE_IOERR_DELETE_NOENT : SQLITE_IOERR_DELETE;
  }

  static int access(sqlite3_vfs* vfs, const char* path, int /*flags*/, int* exists) {
    const auto info = try_block_on(owner(vfs).context.files.info(owner(vfs).worker, path));
    *exists = info && info->size > 0;
    return info || info.error() == drydock::ErrorCode::not_found ? SQLITE_OK : SQLITE_IOERR_ACCESS;
  }

  static int read(sqlite3_file* file, void* out, int size, sqlite3_int64 offset) {
    OpenFile& f = opened(file);
    const auto bytes = try_block_on(f.file->read_at(f.p.worker, offset, size));
    if (!bytes) return SQLITE_IOERR_READ;
    std::memset(out, 0, size);
    bytes->copy_to(0, {static_cast<std::byte*>(out), bytes->size()});
    return std::ssize(*bytes) == size ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
  }

  static int write(sqlite3_file* file, const void* data, int size, sqlite3_int64 offset) {
    OpenFile& f = opened(file);
    const auto bytes = drydock::to_bytes(std::string_view(static_cast<const char*>(data), size));
    return status(try_block_on(f.file->write_at(f.p.worker, offset, bytes)), SQLITE_IOERR_WRITE);
  }

  static int sync(sqlite3_file* file, int /*flags*/) {
    OpenFile& f = opened(file);
    const int synced = status(try_block_on(f.file->sync_data(f.p.worker)), SQLITE_IOERR_FSYNC);
    if (synced != SQLITE_OK || std::exchange(f.name_is_durable, true)) return synced;
    return sync_name(f.p, f.path);
  }

  static int truncate(sqlite3_file* file, sqlite3_int64 size) {
    OpenFile& f = opened(file);
    return status(try_block_on(f.file->truncate(f.p.worker, size)), SQLITE_IOERR_TRUNCATE);
  }

  static int file_size(sqlite3_file* file, sqlite3_int64* out) {
    const drydock::Result<std::int64_t> size = opened(file).file->size();
    *out = size.value_or(0);
    return size ? SQLITE_OK : SQLITE_IOERR_FSTAT;
  }

  static int close(sqlite3_file* file) {
    opened(file).~OpenFile();
    return SQLITE_OK;
  }

  static int is_reserved(sqlite3_file* /*file*/, int* reserved) {
    *reserved = 0;
    return SQLITE_OK;
  }

  static const sqlite3_io_methods& methods() {
    // `open` has locked the file, so SQLite's own locks have nothing to do.
    static const sqlite3_io_methods kMethods = {
        .iVersion = 1,
        .xClose = close,
        .xRead = read,
        .xWrite = write,
        .xTruncate = truncate,
        .xSync = sync,
        .xFileSize = file_size,
        .xLock = [](sqlite3_file*, int) { return SQLITE_OK; },
        .xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; },
        .xCheckReservedLock = is_reserved,
        .xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; },
        .xSectorSize = [](sqlite3_file*) { return 4096; },
        .xDeviceCharacteristics = [](sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; }};
    return kMethods;
  }
};
