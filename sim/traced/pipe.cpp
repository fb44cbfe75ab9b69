#include "sim/traced/pipe.hpp"

#include <climits>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

class Pipe {
 public:
  Pipe(const FileStatus& its_status, bool named) : status(its_status), is_named(named) {}

  bool has_reader() const { return std::ranges::any_of(ends, &OpenFile::readable); }
  bool has_writer() const { return std::ranges::any_of(ends, &OpenFile::writable); }
  std::size_t room() const { return has_reader() ? kPipeBytes - unread.size() : kPipeBytes; }
  void wake(bool (OpenFile::*is_concerned)() const) const {
    for (OpenFile* const end : ends) {
      if ((end->*is_concerned)()) end->readiness_changes()->wake_all();
    }
  }

  const FileStatus status;
  const bool is_named;
  std::string unread;
  std::vector<OpenFile*> ends;
  // How many ends of each kind have ever been opened.
  std::uint64_t readers_opened = 0;
  std::uint64_t writers_opened = 0;
};

namespace {

class PipeEnd final : public PolledFile {
 public:
  PipeEnd(std::shared_ptr<Pipe> pipe, int its_flags)
      : PolledFile(its_flags),
        pipe_(std::move(pipe)),
        writers_before_(pipe_->has_writer() ? 0 : pipe_->writers_opened) {
    pipe_->ends.push_back(this);
    pipe_->readers_opened += readable() ? 1 : 0;
    pipe_->writers_opened += writable() ? 1 : 0;
  }
  ~PipeEnd() override {
    std::erase(pipe_->ends, this);
    if (writable() && !pipe_->has_writer()) pipe_->wake(&OpenFile::readable);
    if (readable() && !pipe_->has_reader()) pipe_->wake(&OpenFile::writable);
  }

  FileStatus status() const override { return pipe_->status; }
  Word unread_bytes() const override { return std::ssize(pipe_->unread); }
  int readiness() const override {
    int events = 0;
    if (readable() && !pipe_->unread.empty()) events |= POLLIN;
    if (readable() && !pipe_->has_writer() && pipe_->writers_opened > writers_before_)
      events |= POLLHUP;
    if (writable() && pipe_->room() >= PIPE_BUF) events |= POLLOUT;
    if (writable() && !pipe_->has_reader()) events |= POLLERR;
    return events;
  }
  // Any process can open a FIFO later, so it has no known peers.
  bool is_peer(const OpenFile& other) const override {
    return !pipe_->is_named && &other != this && std::ranges::count(pipe_->ends, &other) > 0;
  }

  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    const Timeout never;
    while (pipe_->unread.empty() && pipe_->has_writer() && length > 0)
      co_await call.await_peer(*this, never);
    const SharedBytes bytes = SharedBytes::copy_of(pipe_->unread.substr(0, length));
    if (pipe_->room() < PIPE_BUF) pipe_->wake(&OpenFile::writable);
    pipe_->unread.erase(0, length);
    co_return bytes;
  }

  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    const Timeout never;
    // A write of up to PIPE_BUF bytes is atomic.
    const std::size_t least = bytes.size() <= PIPE_BUF ? bytes.size() : PIPE_BUF;
    std::size_t written = 0;
    try {
      while (written < bytes.size()) {
        while (pipe_->room() < std::min(least, bytes.size() - written))
          co_await call.await_peer(*this, never);
        if (!pipe_->has_reader()) call.break_pipe();
        const std::string_view part = as_text(bytes).substr(written, pipe_->room());
        pipe_->unread += part;
        written += part.size();
        pipe_->wake(&OpenFile::readable);
      }
    } catch (const CallError&) {
      if (written == 0) throw;
    }
    ENSURE(pipe_->unread.size() <= kPipeBytes);
    call.process.maybe_yield(call.thread);
    co_return static_cast<Word>(written);
  }

 private:
  std::shared_ptr<Pipe> pipe_;
  std::uint64_t writers_before_;  // Those that had closed the FIFO before this end was opened.
};

}  // namespace

std::array<std::shared_ptr<OpenFile>, 2> open_pipe(HostTables& host, int flags) {
  const auto pipe = std::make_shared<Pipe>(
      numbered_status(S_IFIFO | 0600, FileDevice::channel, ++host.last_inode), false);
  return {std::make_shared<PipeEnd>(pipe, flags | O_RDONLY),
          std::make_shared<PipeEnd>(pipe, flags | O_WRONLY)};
}

Task<std::shared_ptr<OpenFile>> open_fifo(Call& call, std::string key, FileStatus status,
                                          int flags) {
  std::shared_ptr<Pipe> pipe = call.process.host.fifos[key].lock();
  if (pipe == nullptr) call.process.host.fifos[key] = pipe = std::make_shared<Pipe>(status, true);
  const bool waits = (flags & (O_NONBLOCK | O_PATH)) == 0;
  const bool writes = (flags & O_ACCMODE) == O_WRONLY;
  fail_if(writes && !waits && !pipe->has_reader(), ENXIO);
  const std::shared_ptr<OpenFile> end = std::make_shared<PipeEnd>(pipe, flags);
  pipe->wake(writes ? &OpenFile::readable : &OpenFile::writable);
  if (end->readable() && end->writable()) pipe->wake(&OpenFile::readable);
  if (!waits || (writes ? pipe->has_reader() : pipe->has_writer())) co_return end;
  // The other end may be closed again before this thread continues.
  const std::uint64_t& opened = writes ? pipe->readers_opened : pipe->writers_opened;
  const std::uint64_t before = opened;
  while (opened == before) co_await call.await_change(*end);
  co_return end;
}

}  // namespace drydock::sim::traced
