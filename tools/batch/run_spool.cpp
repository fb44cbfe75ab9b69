#include "tools/batch/run_spool.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <stdexcept>

#include "engine/linux/descriptor.hpp"
#include "tools/batch/packing.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {

// A sequence of bytes whose beginning is on disk and whose end is in memory.
class RunSpool::File {
 public:
  std::size_t size() const { return written_ + buffer_.size(); }

  void append(const reports::RunResult& run) {
    constexpr std::size_t kBufferBytes = 1 << 20;
    pack(run, buffer_);
    if (buffer_.size() >= kBufferBytes && !failed_) flush();
  }

  reports::RunResult read(const Entry& entry) const {
    const std::string stored = entry.offset < written_ ? read_stored(entry) : "";
    std::string_view bytes = stored;
    if (entry.offset >= written_) bytes = std::string_view(buffer_).substr(entry.offset - written_);
    reports::RunResult run;
    unpack(bytes, run);
    return run;
  }

 private:
  void flush() {
    const char* const named = std::getenv("TMPDIR");
    const std::string directory = named != nullptr && *named != '\0' ? named : "/tmp";
    if (!descriptor_) {
      std::string path = directory + "/drydock-runs-XXXXXX";
      descriptor_ = on_linux::OwnedDescriptor(::mkostemp(path.data(), O_CLOEXEC));
      if (descriptor_) ::unlink(path.c_str());
    }
    for (std::string_view rest = buffer_; !rest.empty();) {
      const ssize_t count = descriptor_ ? ::write(descriptor_.get(), rest.data(), rest.size()) : -1;
      if (count < 0 && errno != EINTR) return keep_in_memory(directory, errno);
      if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
    }
    written_ += buffer_.size();
    buffer_.clear();
  }

  // The file's space is given back, because the reports may need it.
  void keep_in_memory(const std::string& directory, int error) {
    failed_ = true;
    buffer_.insert(0, read_stored({.offset = 0, .length = std::exchange(written_, 0)}));
    descriptor_ = on_linux::OwnedDescriptor();
    fmt::print(stderr,
               "drydock: WARNING: results stay in memory, because {} cannot be written: {}; set "
               "TMPDIR to another directory\n",
               printable(directory), std::strerror(error));
  }

  std::string read_stored(const Entry& entry) const {
    std::string bytes(entry.length, '\0');
    for (std::size_t done = 0; done < bytes.size();) {
      const ssize_t count = ::pread(descriptor_.get(), &bytes[done], bytes.size() - done,
                                    static_cast<off_t>(entry.offset + done));
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) throw std::runtime_error("the temporary file of results cannot be read");
      done += static_cast<std::size_t>(count);
    }
    return bytes;
  }

  on_linux::OwnedDescriptor descriptor_;
  std::size_t written_ = 0;
  std::string buffer_;  // It holds whole runs only.
  bool failed_ = false;
};

RunSpool::RunSpool(std::size_t cells) : file_(std::make_shared<File>()), cells_(cells) {}

void RunSpool::add(std::size_t cell, const reports::RunResult& run) {
  const std::size_t offset = file_->size();
  file_->append(run);
  cells_[cell].push_back({run.seed, offset, file_->size() - offset});
}

reports::RunList RunSpool::take(std::size_t cell) {
  std::vector<Entry> entries = std::exchange(cells_[cell], {});
  std::ranges::sort(entries, {}, &Entry::seed);
  const std::size_t count = entries.size();
  return {count, [file = file_, entries = std::move(entries)](std::size_t index) {
            return file->read(entries[index]);
          }};
}

}  // namespace drydock::cli
