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
#include "tools/batch/runs.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {

// A sequence of bytes whose beginning is on disk and whose end is in memory.
class RunSpool::File {
 public:
  std::size_t size() const { return written_ + buffer_.size(); }

  void append(std::string_view bytes) {
    constexpr std::size_t kBufferBytes = 1 << 20;
    buffer_ += bytes;
    if (buffer_.size() >= kBufferBytes && !failed_) flush();
  }

  // Returns the bytes of one call of `append`.
  std::string read(std::size_t offset, std::size_t length) const {
    return offset < written_ ? read_stored({.offset = offset, .length = length})
                             : buffer_.substr(offset - written_, length);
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
  std::string buffer_;
  bool failed_ = false;
};

RunSpool::RunSpool(std::size_t cells) : file_(std::make_shared<File>()), cells_(cells) {}

void RunSpool::add(std::size_t cell, const reports::RunResult& run, std::string_view json) {
  const std::string bytes = packed_run(run);
  cells_[cell].push_back({run.seed, file_->size(), bytes.size(), json.size()});
  file_->append(bytes);
  file_->append(json);
}

reports::RunList RunSpool::take(std::size_t cell) {
  const auto entries = std::make_shared<std::vector<Entry>>(std::exchange(cells_[cell], {}));
  std::ranges::sort(*entries, {}, &Entry::seed);
  const auto run = [file = file_, entries](std::size_t index) {
    const Entry& entry = (*entries)[index];
    const std::string stored = file->read(entry.offset, entry.length);
    std::string_view bytes = stored;
    return take_packed_run(bytes);
  };
  const auto json = [file = file_, entries](std::size_t index) {
    const Entry& entry = (*entries)[index];
    return file->read(entry.offset + entry.length, entry.json_length);
  };
  return {entries->size(), run, json};
}

}  // namespace drydock::cli
