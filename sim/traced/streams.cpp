#include "sim/traced/streams.hpp"

#include <sys/sysmacros.h>

#include <climits>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kPipeBytes = 64 << 10;  // Source: pipe(7).
constexpr unsigned kTerminalMajor = 136;

std::string_view as_text(const SharedBytes& bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

class TextFile final : public OpenFile {
 public:
  explicit TextFile(std::string_view text) : OpenFile(O_RDONLY), text_(text) {}

  FileStatus status() const override {
    FileStatus status = plain_status(S_IFREG | 0444, std::ssize(text_));
    status.st_ino = 1;  // The dynamic loader takes a library with the number 0 for the program.
    return status;
  }
  Task<SharedBytes> read(Call& /*call*/, Word offset, Word length) override {
    co_return SharedBytes::copy_of(text_.substr(std::min(offset, std::ssize(text_)), length));
  }

 private:
  std::string text_;
};

class InputStream final : public PolledFile {
 public:
  explicit InputStream(std::string_view text) : PolledFile(O_RDONLY), unread_(text) {}

  void append(std::string_view text) {
    unread_ += text;
    changes_.wake_all();
  }

  FileStatus status() const override { return plain_status(S_IFIFO | 0600); }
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
};

class OutputStream final : public OpenFile {
 public:
  explicit OutputStream(int stream) : OpenFile(O_WRONLY), stream_(stream) {}

  // With this device number, glibc flushes every line. Otherwise a kill would hide the program's
  // latest acknowledgements from the test. isatty(3) still returns false.
  FileStatus status() const override {
    FileStatus status = plain_status(S_IFCHR | 0620);
    status.st_rdev = makedev(kTerminalMajor, stream_);
    return status;
  }
  bool seekable() const override { return false; }
  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    co_await call.process.supervisor.printed(stream_, as_text(bytes));
    co_return std::ssize(bytes);
  }

 private:
  int stream_;
};

class DeviceFile final : public OpenFile {
 public:
  DeviceFile(Device device, int its_flags) : OpenFile(its_flags), device_(device) {}

  FileStatus status() const override { return plain_status(S_IFCHR | 0666); }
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

// One end of a pipe or of a pair of sockets.
class ChannelEnd final : public PolledFile {
 public:
  ChannelEnd(mode_t type, ChannelEnd* peer, int its_flags)
      : PolledFile(its_flags), type_(type), peer_(peer) {
    if (peer_ != nullptr) peer_->peer_ = this;
  }
  ~ChannelEnd() override { disconnect(); }

  void disconnect() {
    if (peer_ == nullptr) return;
    peer_->peer_ = nullptr;
    std::exchange(peer_, nullptr)->changes_.wake_all();
    changes_.wake_all();
  }

  FileStatus status() const override { return plain_status(type_ | 0600); }
  Word unread_bytes() const override { return std::ssize(unread_); }
  int readiness() const override {
    int events = unread_.empty() ? 0 : POLLIN;
    if (writable() && room() >= PIPE_BUF) events |= POLLOUT;
    if (peer_ == nullptr) events |= readable() ? POLLHUP : POLLERR;
    if (peer_ == nullptr && type_ == S_IFSOCK) events |= POLLIN | POLLRDHUP;
    return events;
  }

  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    while (unread_.empty() && peer_ != nullptr && length > 0) co_await call.await_change(*this);
    const SharedBytes bytes = SharedBytes::copy_of(unread_.substr(0, length));
    if ((call.message_flags & MSG_PEEK) != 0) co_return bytes;
    if (peer_ != nullptr && peer_->room() < PIPE_BUF) peer_->changes_.wake_all();
    unread_.erase(0, length);
    co_return bytes;
  }

  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    const std::size_t least = bytes.size() <= PIPE_BUF ? bytes.size() : 1;
    std::size_t written = 0;
    try {
      while (written < bytes.size()) {
        while (room() < least) co_await call.await_change(*this);
        if (peer_ == nullptr) call.break_pipe();
        const std::string_view part = as_text(bytes).substr(written, room());
        peer_->unread_ += part;
        written += part.size();
        peer_->changes_.wake_all();
      }
    } catch (const CallError&) {
      if (written == 0) throw;
    }
    call.process.maybe_yield(call.thread);
    co_return static_cast<Word>(written);
  }

 private:
  std::size_t room() const { return kPipeBytes - (peer_ == nullptr ? 0 : peer_->unread_.size()); }

  mode_t type_;
  ChannelEnd* peer_;  // Null once the other end is closed.
  std::string unread_;
};

}  // namespace

std::shared_ptr<OpenFile> open_text(std::string_view text) {
  return std::make_shared<TextFile>(text);
}

std::shared_ptr<OpenFile> open_input(std::string_view text) {
  return std::make_shared<InputStream>(text);
}

void append_input(OpenFile& input, std::string_view text) {
  dynamic_cast<InputStream&>(input).append(text);
}

std::shared_ptr<OpenFile> open_output(int stream) { return std::make_shared<OutputStream>(stream); }

std::shared_ptr<OpenFile> open_device(Device device, int flags) {
  return std::make_shared<DeviceFile>(device, flags);
}

Word open_channel(Call& call, mode_t type, int flags, Word address) {
  unsupported_if((flags & ~(O_NONBLOCK | O_CLOEXEC)) != 0, "for packets");
  DescriptorTable& table = call.process.descriptors;
  const int first = table.lowest_free();
  const std::array numbers{first, table.lowest_free(first + 1)};
  call.tracee.put(address, numbers);
  const bool duplex = type == S_IFSOCK;
  const auto reader =
      std::make_shared<ChannelEnd>(type, nullptr, flags | (duplex ? O_RDWR : O_RDONLY));
  table.place(numbers[0], reader, flags);
  table.place(
      numbers[1],
      std::make_shared<ChannelEnd>(type, reader.get(), flags | (duplex ? O_RDWR : O_WRONLY)),
      flags);
  return 0;
}

bool shut_down_channel(OpenFile& file, int how) {
  auto* const end = dynamic_cast<ChannelEnd*>(&file);
  if (end == nullptr || !S_ISSOCK(end->status().st_mode) || how != SHUT_RDWR) return false;
  end->disconnect();
  return true;
}

}  // namespace drydock::sim::traced
