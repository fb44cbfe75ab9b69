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

struct ChannelState {
  mode_t type = 0;
  std::array<std::string, 2> unread;  // By the end that reads it.
  bool broken = false;                // Whether one end is closed.
  WakeList changes;
};

class ChannelEnd final : public OpenFile {
 public:
  ChannelEnd(std::shared_ptr<ChannelState> channel, std::size_t end, int its_flags)
      : OpenFile(its_flags),
        channel_(std::move(channel)),
        incoming_(channel_->unread[end]),
        outgoing_(channel_->unread[1 - end]) {}
  ~ChannelEnd() override {
    channel_->broken = true;
    channel_->changes.wake_all();
  }

  FileStatus status() const override { return plain_status(channel_->type | 0600); }
  bool seekable() const override { return false; }
  int readiness() const override {
    int events = incoming_.empty() ? 0 : POLLIN;
    if (writable() && room() >= PIPE_BUF) events |= POLLOUT;
    if (channel_->broken) events |= readable() ? POLLHUP : POLLERR;
    if (channel_->broken && channel_->type == S_IFSOCK) events |= POLLIN;
    return events;
  }
  WakeList* readiness_changes() override { return &channel_->changes; }

  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    while (incoming_.empty() && !channel_->broken && length > 0) co_await await_change(call);
    const SharedBytes bytes = SharedBytes::copy_of(incoming_.substr(0, length));
    incoming_.erase(0, length);
    channel_->changes.wake_all();
    co_return bytes;
  }

  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    const std::size_t least = bytes.size() <= PIPE_BUF ? bytes.size() : 1;
    std::size_t written = 0;
    try {
      while (written < bytes.size()) {
        while (room() < least && !channel_->broken) co_await await_change(call);
        if (channel_->broken)
          call.process.signals.send(&call.thread, SIGPIPE, SI_USER, call.process.id);
        fail_if(channel_->broken, EPIPE);
        const std::string_view part = as_text(bytes).substr(written, room());
        outgoing_ += part;
        written += part.size();
        channel_->changes.wake_all();
      }
    } catch (const CallError&) {
      if (written == 0) throw;
    }
    call.process.maybe_yield(call.thread);
    co_return static_cast<Word>(written);
  }

 private:
  std::size_t room() const { return kPipeBytes - outgoing_.size(); }
  Task<void> await_change(Call& call) {
    fail_if((flags & O_NONBLOCK) != 0, EAGAIN);
    return call.process.wait_in(call.thread, channel_->changes);
  }

  std::shared_ptr<ChannelState> channel_;
  std::string& incoming_;
  std::string& outgoing_;
};

}  // namespace

std::shared_ptr<OpenFile> open_text(std::string_view text) {
  return std::make_shared<TextFile>(text);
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
  const auto channel = std::make_shared<ChannelState>();
  channel->type = type;
  for (const std::size_t end : {0, 1}) {
    const int access = type == S_IFSOCK ? O_RDWR : std::array{O_RDONLY, O_WRONLY}[end];
    table.place(numbers[end], std::make_shared<ChannelEnd>(channel, end, flags | access), flags);
  }
  return 0;
}

}  // namespace drydock::sim::traced
