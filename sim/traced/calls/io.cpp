// Reading, writing and polling, on every kind of descriptor.
#include <climits>
#include <deque>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kTransferBytesMax = 0x7fff'f000;  // Source: read(2).

// It has the layout of struct iovec.
struct Buffer {
  Word address;
  Word length;
};
enum class Buffers : std::uint8_t { one, several };
enum class Offset : std::uint8_t { position, given };
using Transfer = Task<Word> (*)(Call&, OpenFile&, const std::vector<Buffer>&, Word& offset);

std::vector<Buffer> buffers_of(const Call& call, Buffers form) {
  std::vector<Buffer> buffers{{call[1], call[2]}};
  if (form == Buffers::several) {
    fail_if(call.integer(2) < 0 || call.integer(2) > IOV_MAX, EINVAL);
    buffers.resize(call.integer(2));
    call.tracee.read(call[1], std::as_writable_bytes(std::span(buffers)));
  }
  Word left = kTransferBytesMax;
  for (Buffer& buffer : buffers) {
    fail_if(buffer.length < 0, EINVAL);
    buffer.length = std::min(buffer.length, left);
    left -= buffer.length;
  }
  return buffers;
}

Task<Word> scatter(Call& call, OpenFile& file, const std::vector<Buffer>& buffers, Word& offset) {
  fail_if(!file.readable(), EBADF);
  Word length = 0;
  for (const Buffer& buffer : buffers) length += buffer.length;
  const SharedBytes bytes = co_await file.read(call, offset, length);
  Word done = 0;
  for (const Buffer& buffer : buffers) {
    const SharedBytes part = bytes.slice(done, std::min(buffer.length, std::ssize(bytes) - done));
    co_await call.process.mappings.store(call.thread.worker, buffer.address, part);
    done += std::ssize(part);
  }
  co_return done;
}

Task<Word> gather(Call& call, OpenFile& file, const std::vector<Buffer>& buffers, Word& offset) {
  fail_if(!file.writable(), EBADF);
  ByteChain chain;
  for (const Buffer& buffer : buffers) {
    const SharedBytes part =
        co_await call.process.mappings.load(call.thread.worker, buffer.address, buffer.length);
    chain.append(part);
  }
  co_return co_await file.write(call, offset, chain.flatten());
}

Task<Word> run_transfer(Call& call, Transfer transfer, Buffers form, Offset start) {
  const std::shared_ptr<OpenFile> file = call.file(0);
  const std::vector<Buffer> buffers = buffers_of(call, form);
  fail_if(start == Offset::given && !file->seekable(), ESPIPE);
  Mutex::Permit position;
  if (start == Offset::position && file->seekable()) {
    Result<Mutex::Permit> locked = co_await file->position_lock.lock();
    position = checked(std::move(locked));
  }
  Word offset = start == Offset::given ? call[3] : file->position;
  fail_if(offset < 0, EINVAL);
  const Word count = co_await transfer(call, *file, buffers, offset);
  if (position) file->position = offset + count;
  if (count > 0) call.thread.busy = Duration();
  co_return count;
}

template <Transfer transfer, Buffers form, Offset start>
Task<Word> sys_transfer(Call& call) {
  return run_transfer(call, transfer, form, start);
}

Task<Word> sys_lseek(Call& call) {
  const std::shared_ptr<OpenFile> file = call.file(0);
  fail_if(!file->seekable(), ESPIPE);
  const Result<Mutex::Permit> locked = co_await file->position_lock.lock();
  const Word size = file->status().st_size;
  const int whence = call.integer(2);
  // lseek(2) allows a file system to report no holes.
  fail_if((whence == SEEK_DATA || whence == SEEK_HOLE) && (call[1] < 0 || call[1] >= size), ENXIO);
  const Word origin = whence == SEEK_CUR ? file->position : whence == SEEK_END ? size : 0;
  fail_if(whence < 0 || whence > SEEK_HOLE || call[1] < -origin || call[1] > INT64_MAX - origin,
          EINVAL);
  file->position = whence == SEEK_HOLE ? size : origin + call[1];
  co_return file->position;
}

Task<Word> sys_poll(Call& call) {
  Process& process = call.process;
  fail_if(static_cast<rlim_t>(call[1]) > process.limits[RLIMIT_NOFILE].rlim_cur, EINVAL);
  std::vector<pollfd> polled(call[1]);
  call.tracee.read(call[0], std::as_writable_bytes(std::span(polled)));
  const Duration patience = Duration::ms(call.integer(2));
  const Timeout timeout =
      patience < Duration() ? Timeout() : process.clock.after(patience.count_ns());
  for (bool last_round = patience == Duration();;) {
    std::vector<std::shared_ptr<OpenFile>> files;
    std::deque<WakeList::Entry> entries;
    for (pollfd& each : polled) {
      each.revents = each.fd < 0 ? 0 : POLLNVAL;
      const DescriptorTable::Entry* const found = process.descriptors.find(each.fd);
      if (found == nullptr) continue;
      OpenFile& file = *files.emplace_back(found->file);
      each.revents = static_cast<short>(file.readiness() & (each.events | POLLERR | POLLHUP));
      if (WakeList* const changes = file.readiness_changes())
        entries.emplace_back(*changes, call.thread.wake);
    }
    const Word ready = std::ranges::count_if(polled, &pollfd::revents);
    call.tracee.write(call[0], std::as_bytes(std::span(polled)));
    if (ready > 0 || last_round) co_return ready;
    const Word woken = co_await process.wait(call.thread, timeout);
    if (woken == -EINTR) co_return woken;
    last_round = woken == -ETIMEDOUT;
  }
}

}  // namespace

CallFamily io_calls() {
  return {
      {SYS_read, &sys_transfer<scatter, Buffers::one, Offset::position>},
      {SYS_readv, &sys_transfer<scatter, Buffers::several, Offset::position>},
      {SYS_pread64, &sys_transfer<scatter, Buffers::one, Offset::given>},
      {SYS_preadv, &sys_transfer<scatter, Buffers::several, Offset::given>},
      {SYS_write, &sys_transfer<gather, Buffers::one, Offset::position>},
      {SYS_writev, &sys_transfer<gather, Buffers::several, Offset::position>},
      {SYS_pwrite64, &sys_transfer<gather, Buffers::one, Offset::given>},
      {SYS_pwritev, &sys_transfer<gather, Buffers::several, Offset::given>},
      {SYS_lseek, sys_lseek},
      {SYS_poll, sys_poll},
      {SYS_preadv2, &refused<ENOSYS>},
      {SYS_pwritev2, &refused<ENOSYS>},
      {SYS_copy_file_range, &refused<ENOSYS>},
      {SYS_io_uring_setup, &refused<ENOSYS>},
      {SYS_sendfile, &refused<EINVAL>},
  };
}

}  // namespace drydock::sim::traced
