#include "sim/traced/streams.hpp"

#include <sys/sysmacros.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kLastErrorBytes = 1024;
constexpr unsigned kTerminalMajor = 136;

class TextFile final : public OpenFile {
 public:
  // The dynamic loader takes a library with the inode number 0 for the program.
  TextFile(std::string_view name, std::string_view text)
      : OpenFile(O_RDONLY), text_(text), inode_(XXH32(name.data(), name.size(), 0) | 1) {}

  FileStatus status() const override {
    return numbered_status(S_IFREG | 0444, FileDevice::text, inode_, std::ssize(text_));
  }
  Task<SharedBytes> read(Call& /*call*/, Word offset, Word length) override {
    co_return SharedBytes::copy_of(text_.substr(std::min(offset, std::ssize(text_)), length));
  }

 private:
  std::string text_;
  ino_t inode_;
};

class InputStream final : public PolledFile {
 public:
  InputStream(ino_t inode, std::string_view text)
      : PolledFile(O_RDONLY), unread_(text), inode_(inode) {}

  void append(std::string_view text) {
    unread_ += text;
    changes_.wake_all();
  }

  FileStatus status() const override {
    return numbered_status(S_IFIFO | 0600, FileDevice::channel, inode_);
  }
  Word unread_bytes() const override { return std::ssize(unread_); }
  int readiness() const override { return unread_.empty() ? 0 : POLLIN; }
  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    while (unread_.empty() && length > 0) co_await call.await_change(*this);
    const SharedBytes bytes = SharedBytes::copy_of(unread_.substr(0, length));
    unread_.erase(0, length);
    co_return bytes;
  }

 private:
  std::string unread_;
  ino_t inode_;
};

class OutputStream final : public OpenFile {
 public:
  explicit OutputStream(int stream) : OpenFile(O_WRONLY), stream_(stream) {}

  // With this device number, glibc flushes every line. Otherwise a kill would hide the program's
  // latest acknowledgements from the test. isatty(3) still returns false.
  FileStatus status() const override {
    FileStatus status = numbered_status(S_IFCHR | 0620, FileDevice::terminal, stream_);
    status.st_rdev = makedev(kTerminalMajor, stream_);
    return status;
  }
  bool seekable() const override { return false; }
  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    if (stream_ == STDERR_FILENO) {
      std::string& last = call.process.last_errors;
      last += as_text(bytes);
      last.erase(0, last.size() - std::min(last.size(), kLastErrorBytes));
    }
    co_await call.process.supervisor.printed(stream_, as_text(bytes));
    co_return std::ssize(bytes);
  }

 private:
  int stream_;
};

class ReportFile final : public OpenFile {
 public:
  using OpenFile::OpenFile;

  FileStatus status() const override {
    return numbered_status(S_IFREG | 0644, FileDevice::terminal, kReportStream);
  }
  Task<SharedBytes> read(Call& /*call*/, Word /*offset*/, Word /*length*/) override {
    co_return SharedBytes();
  }
  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    co_await call.process.supervisor.printed(kReportStream, as_text(bytes));
    co_return std::ssize(bytes);
  }
};

class DeviceFile final : public OpenFile {
 public:
  DeviceFile(Device device, int its_flags) : OpenFile(its_flags), device_(device) {}

  FileStatus status() const override {
    return numbered_status(S_IFCHR | 0666, FileDevice::character, 1 + static_cast<ino_t>(device_));
  }
  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    if (device_ == Device::random) co_return random_bytes(call.process.random, length);
    co_return SharedBytes::zeros(device_ == Device::zero ? length : 0);
  }
  Task<Word> write(Call& /*call*/, Word& /*offset*/, SharedBytes bytes) override {
    co_return std::ssize(bytes);
  }

 private:
  Device device_;
};

}  // namespace

std::shared_ptr<OpenFile> open_text(std::string_view name, std::string_view text) {
  return std::make_shared<TextFile>(name, text);
}

std::shared_ptr<OpenFile> open_input(HostTables& host, std::string_view text) {
  return std::make_shared<InputStream>(++host.last_inode, text);
}

void append_input(OpenFile& input, std::string_view text) {
  dynamic_cast<InputStream&>(input).append(text);
}

std::shared_ptr<OpenFile> open_output(int stream) { return std::make_shared<OutputStream>(stream); }

std::shared_ptr<OpenFile> open_report(int flags) { return std::make_shared<ReportFile>(flags); }

bool is_report(const OpenFile& file) { return dynamic_cast<const ReportFile*>(&file) != nullptr; }

std::shared_ptr<OpenFile> open_device(Device device, int flags) {
  return std::make_shared<DeviceFile>(device, flags);
}

}  // namespace drydock::sim::traced
