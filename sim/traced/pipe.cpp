#include "sim/traced/pipe.hpp"

#include <bit>
#include <deque>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

// As in Linux's fs/pipe.c, a pipe holds a number of pages, and a write shares a page with the
// previous one only if it fits. So a pipe can be full with half of its size.
class Pipe {
 public:
  explicit Pipe(const FileStatus& its_status) : status(its_status) {}

  bool has_reader() const { return std::ranges::any_of(ends, &OpenFile::readable); }
  bool has_writer() const { return std::ranges::any_of(ends, &OpenFile::writable); }
  bool is_full() const { return has_reader() && pages.size() >= pages_max; }
  // Returns false if the bytes do not fit into the last page.
  bool extend(std::string_view bytes) {
    if (pages.empty() || pages.back().end + std::ssize(bytes) > kPageBytes) return false;
    pages.back().end += std::ssize(bytes);
    unread += bytes;
    return true;
  }
  void consume(Word bytes) {
    unread.erase(0, bytes);
    while (bytes > 0) {
      const Word taken = std::min(bytes, pages.front().end - pages.front().begin);
      bytes -= taken;
      pages.front().begin += taken;
      if (pages.front().begin == pages.front().end) pages.pop_front();
    }
    ENSURE(unread.empty() == pages.empty());
  }
  void wake(bool (OpenFile::*is_concerned)() const) const {
    for (OpenFile* const end : ends) {
      if ((end->*is_concerned)()) end->readiness_changes()->wake_all();
    }
  }

  const FileStatus status;
  struct Page {
    Word begin = 0;
    Word end = 0;
  };
  std::string unread;
  std::deque<Page> pages;  // They have the bytes of `unread`.
  std::size_t pages_max = 16;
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

  Pipe& pipe() const { return *pipe_; }
  FileStatus status() const override { return pipe_->status; }
  Word unread_bytes() const override { return std::ssize(pipe_->unread); }
  int readiness() const override {
    int events = 0;
    if (readable() && !pipe_->unread.empty()) events |= POLLIN;
    if (readable() && !pipe_->has_writer() && pipe_->writers_opened > writers_before_)
      events |= POLLHUP;
    if (writable() && !pipe_->is_full()) events |= POLLOUT;
    if (writable() && !pipe_->has_reader()) events |= POLLERR;
    return events;
  }
  bool is_peer(const OpenFile& other) const override {
    return &other != this && std::ranges::count(pipe_->ends, &other) > 0 &&
           ((readable() && other.writable()) || (writable() && other.readable()));
  }

  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    const Timeout never;
    while (pipe_->unread.empty() && pipe_->has_writer() && length > 0)
      co_await call.await_peer(*this, never);
    const SharedBytes bytes = SharedBytes::copy_of(pipe_->unread.substr(0, length));
    if (pipe_->is_full()) pipe_->wake(&OpenFile::writable);
    pipe_->consume(std::ssize(bytes));
    co_return bytes;
  }

  Task<Word> write(Call& call, Word& /*offset*/, SharedBytes bytes) override {
    const Timeout never;
    const std::string_view all = as_text(bytes);
    std::size_t written = 0;
    try {
      while (written < all.size()) {
        if (!pipe_->has_reader()) call.break_pipe();
        std::string_view part = all.substr(0, all.size() % kPageBytes);
        if (written > 0 || part.empty() || !pipe_->extend(part)) {
          while (pipe_->is_full()) co_await call.await_peer(*this, never);
          if (!pipe_->has_reader()) call.break_pipe();
          part = all.substr(written, kPageBytes);
          pipe_->pages.emplace_back();
          pipe_->extend(part);
        }
        written += part.size();
        pipe_->wake(&OpenFile::readable);
      }
    } catch (const CallError&) {
      if (written == 0) throw;
    }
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
      numbered_status(S_IFIFO | 0600, FileDevice::channel, ++host.last_inode));
  return {std::make_shared<PipeEnd>(pipe, flags | O_RDONLY),
          std::make_shared<PipeEnd>(pipe, flags | O_WRONLY)};
}

Word pipe_size(OpenFile& file, std::optional<unsigned> wanted) {
  constexpr unsigned kBytesMax = 1 << 20;  // The default of fs.pipe-max-size.
  const auto* const end = dynamic_cast<PipeEnd*>(&file);
  if (end == nullptr) throw CallError{EBADF};
  Pipe& pipe = end->pipe();
  if (wanted) {
    fail_if(*wanted > kBytesMax, EPERM);
    const std::size_t pages = std::bit_ceil<std::size_t>(pages_of(0, std::max(*wanted, 1U)).end);
    fail_if(pages < pipe.pages.size(), EBUSY);
    pipe.pages_max = pages;
    pipe.wake(&OpenFile::writable);
  }
  return static_cast<Word>(pipe.pages_max) * kPageBytes;
}

Task<std::shared_ptr<OpenFile>> open_fifo(Call& call, std::string key, FileStatus status,
                                          int flags) {
  std::shared_ptr<Pipe> pipe = call.process.host.fifos[key].lock();
  if (pipe == nullptr) call.process.host.fifos[key] = pipe = std::make_shared<Pipe>(status);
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
  const Process::Awaited anyone = [](const Process&) { return true; };
  while (opened == before)
    co_await call.process.wait_for(call.thread, *end->readiness_changes(), anyone);
  co_return end;
}

}  // namespace drydock::sim::traced
