#include "tools/library/interruptible_files.hpp"

#include "sim/fs/kernel_file.hpp"

namespace drydock::library {
namespace {

constexpr Duration kSystemCall = Duration::us(5);  // Assumed.
constexpr const char* kTornWrite = "file.torn-write";
constexpr const char* kNoPoint = nullptr;

template <class Object, class T, class... Arguments>
Task<T> system_call(Slot& slot, const char* point, Object& object,
                    Task<T> (Object::*call)(Worker&, Arguments...), Worker& worker,
                    Arguments... arguments) {
  co_await enter_file_call(slot, point);
  Task<T> task = (object.*call)(worker, std::move(arguments)...);
  co_return co_await std::move(task);
}

class InterruptibleFile final : public File {
 public:
  InterruptibleFile(std::unique_ptr<File> file, Slot& slot) : file_(std::move(file)), slot_(slot) {}

  Task<Result<ByteChain>> read_at(Worker& worker, std::int64_t offset,
                                  std::int64_t length) override {
    return system_call(slot_, kNoPoint, *file_, &File::read_at, worker, offset, length);
  }
  Task<Result<void>> write_at(Worker& worker, std::int64_t offset, SharedBytes bytes) override {
    slot_.programs.recorder.output(slot_.process->id(), bytes.span());
    return system_call(slot_, "file.write", *this, &InterruptibleFile::write, worker, offset,
                       bytes);
  }
  Task<Result<void>> sync_data(Worker& worker) override {
    return system_call(slot_, "file.sync", *file_, &File::sync_data, worker);
  }
  Task<Result<void>> sync_all(Worker& worker) override {
    return system_call(slot_, "file.sync", *file_, &File::sync_all, worker);
  }
  Task<Result<void>> sync_range(Worker& worker, std::int64_t offset, std::int64_t length) override {
    return system_call(slot_, "file.sync", *file_, &File::sync_range, worker, offset, length);
  }
  Task<Result<void>> allocate(Worker& worker, std::int64_t offset, std::int64_t length) override {
    return system_call(slot_, "file.resize", *file_, &File::allocate, worker, offset, length);
  }
  Task<Result<void>> truncate(Worker& worker, std::int64_t size) override {
    return system_call(slot_, "file.resize", *file_, &File::truncate, worker, size);
  }
  Result<std::int64_t> size() const override { return file_->size(); }
  std::int64_t direct_alignment() const override { return file_->direct_alignment(); }

 private:
  Task<Result<void>> write(Worker& worker, std::int64_t offset, SharedBytes bytes) {
    return write_or_tear(slot_, *file_, worker, offset, std::move(bytes));
  }

  std::unique_ptr<File> file_;
  Slot& slot_;
};

class InterruptibleMapping final : public MappedFile {
 public:
  InterruptibleMapping(std::unique_ptr<MappedFile> file, Slot& slot)
      : file_(std::move(file)), slot_(slot) {}

  // The caller must then use `store`, which can be interrupted.
  bool try_store(Worker&, std::int64_t, std::span<const std::byte>) override { return false; }
  Task<Result<void>> store(Worker& worker, std::int64_t offset, SharedBytes bytes) override {
    slot_.programs.recorder.output(slot_.process->id(), bytes.span());
    return system_call(slot_, "file.write", *file_, &MappedFile::store, worker, offset, bytes);
  }
  Task<Result<void>> sync(Worker& worker, std::int64_t offset, std::int64_t length) override {
    return system_call(slot_, "file.sync", *file_, &MappedFile::sync, worker, offset, length);
  }
  Task<Result<ByteChain>> load(Worker& worker, std::int64_t offset, std::int64_t length) override {
    return system_call(slot_, kNoPoint, *file_, &MappedFile::load, worker, offset, length);
  }
  ByteChain try_load(std::int64_t offset, std::int64_t length) override {
    return file_->try_load(offset, length);
  }
  bool resident(std::int64_t offset, std::int64_t length) const override {
    return file_->resident(offset, length);
  }
  std::int64_t size() const override { return file_->size(); }
  Task<Result<void>> lock_memory(Worker& worker) override { return file_->lock_memory(worker); }
  void unlock_memory() override { file_->unlock_memory(); }
  Result<void> advise(Advice advice) override { return file_->advise(advice); }

 private:
  std::unique_ptr<MappedFile> file_;
  Slot& slot_;
};

class InterruptibleFiles final : public FileSystem {
 public:
  InterruptibleFiles(FileSystem& files, Slot& slot) : files_(files), slot_(slot) {}

  Task<Result<std::unique_ptr<File>>> open(Worker& worker, std::string path,
                                           OpenOptions options) override {
    return wrapped<InterruptibleFile>(
        system_call(slot_, "file.open", files_, &FileSystem::open, worker, path, options));
  }
  Task<Result<std::unique_ptr<MappedFile>>> map(Worker& worker, std::string path,
                                                std::int64_t size) override {
    return wrapped<InterruptibleMapping>(
        system_call(slot_, "file.open", files_, &FileSystem::map, worker, path, size));
  }
  Task<Result<void>> rename(Worker& worker, std::string from, std::string to) override {
    return system_call(slot_, "file.rename", files_, &FileSystem::rename, worker, from, to);
  }
  Task<Result<void>> remove(Worker& worker, std::string path) override {
    return system_call(slot_, "file.remove", files_, &FileSystem::remove, worker, path);
  }
  Task<Result<void>> create_directories(Worker& worker, std::string path) override {
    return system_call(slot_, "file.mkdir", files_, &FileSystem::create_directories, worker, path);
  }
  Task<Result<std::vector<FileInfo>>> list(Worker& worker, std::string path) override {
    return system_call(slot_, kNoPoint, files_, &FileSystem::list, worker, path);
  }
  Task<Result<FileInfo>> info(Worker& worker, std::string path) override {
    return system_call(slot_, kNoPoint, files_, &FileSystem::info, worker, path);
  }
  Task<Result<void>> sync_directory(Worker& worker, std::string path) override {
    return system_call(slot_, "file.sync", files_, &FileSystem::sync_directory, worker, path);
  }
  Task<Result<std::unique_ptr<FileLock>>> lock(Worker& worker, std::string path) override {
    return system_call(slot_, "file.open", files_, &FileSystem::lock, worker, path);
  }
  Task<Result<SpaceInfo>> space(Worker& worker, std::string path) override {
    return system_call(slot_, kNoPoint, files_, &FileSystem::space, worker, path);
  }

 private:
  template <class Wrapper, class Opened>
  Task<Opened> wrapped(Task<Opened> opening) {
    Opened opened = co_await std::move(opening);
    if (opened) *opened = std::make_unique<Wrapper>(std::move(*opened), slot_);
    co_return std::move(opened);
  }

  FileSystem& files_;
  Slot& slot_;
};

}  // namespace

Task<void> enter_file_call(Slot& slot, const char* point) {
  [[maybe_unused]] const Result<void> slept = co_await sleep_for(*slot.clock, kSystemCall);
  if (point != kNoPoint) co_await slot.programs.reach(slot, point);
}

// Linux copies a write page by page, and a kill stops it between two pages (generic_perform_write
// in mm/filemap.c). Writeback can make the first pages durable at any time.
Task<Result<void>> write_or_tear(Slot& slot, File& file, Worker& worker, std::int64_t offset,
                                 SharedBytes bytes) {
  const std::int64_t first = offset / sim::kPageBytes;
  const std::int64_t last = (offset + std::ssize(bytes) - 1) / sim::kPageBytes;
  if (offset >= 0 && last > first) {
    if (slot.programs.awaited(slot, kTornWrite)) {
      const std::int64_t page =
          slot.programs.world.kernel().stream(kTornWrite).between(first + 1, last);
      const std::int64_t length = page * sim::kPageBytes - offset;
      const SharedBytes start = bytes.slice(0, length);
      const Result<void> written = co_await file.write_at(worker, offset, start);
      if (!written) co_return written;
      auto& in_kernel = dynamic_cast<sim::KernelFile&>(file);
      co_await in_kernel.write_back(worker);
      offset += length;
      bytes = bytes.slice(length, bytes.size() - length);
    }
    co_await slot.programs.reach(slot, kTornWrite);
  }
  co_return co_await file.write_at(worker, offset, bytes);
}

std::unique_ptr<FileSystem> interruptible(FileSystem& files, Slot& slot) {
  return std::make_unique<InterruptibleFiles>(files, slot);
}

}  // namespace drydock::library
