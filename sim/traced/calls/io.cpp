// Reading and writing, on every kind of descriptor.
#include <climits>

#include "sim/traced/calls/envelopes.hpp"
#include "sim/traced/calls/table.hpp"
#include "sim/traced/socket_base.hpp"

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

// Continues a read of a socket until it has `length` bytes, or ends early.
Task<SharedBytes> read_rest(Call& call, OpenFile& file, SharedBytes first, Word length) {
  ByteChain all(std::move(first));
  try {
    while (std::ssize(all) < length && call.envelope.files.empty()) {
      const SharedBytes more = co_await file.read(call, 0, length - std::ssize(all));
      if (more.empty()) break;
      all.append(more);
    }
  } catch (const CallError&) {
    if (all.empty()) throw;
  }
  co_return all.flatten();
}

Task<Word> scatter(Call& call, OpenFile& file, const std::vector<Buffer>& buffers, Word& offset) {
  fail_if(!file.readable(), EBADF);
  Word length = 0;
  for (const Buffer& buffer : buffers) length += buffer.length;
  SharedBytes bytes = co_await file.read(call, offset, length);
  if ((call.message_flags & MSG_WAITALL) != 0) {
    SharedBytes all = co_await read_rest(call, file, bytes, length);
    bytes = std::move(all);
  }
  Word done = 0;
  for (const Buffer& buffer : buffers) {
    const SharedBytes part = bytes.slice(done, std::min(buffer.length, std::ssize(bytes) - done));
    co_await call.mappings.store(call.thread.worker, buffer.address, part);
    done += std::ssize(part);
  }
  co_return done;
}

Task<Word> gather(Call& call, OpenFile& file, const std::vector<Buffer>& buffers, Word& offset) {
  fail_if(!file.writable(), EBADF);
  ByteChain chain;
  for (const Buffer& buffer : buffers) {
    const SharedBytes part =
        co_await call.mappings.load(call.thread.worker, buffer.address, buffer.length);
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

template <Transfer transfer>
Task<Word> transfer_message(Call& call, Buffers form, int flags) {
  constexpr int kKnown =
      MSG_DONTWAIT | MSG_NOSIGNAL | MSG_PEEK | MSG_WAITALL | MSG_MORE | MSG_CMSG_CLOEXEC;
  const auto* const socket = dynamic_cast<SocketBase*>(call.file(0).get());
  fail_if(socket == nullptr, ENOTSOCK);
  unsupported_if((flags & ~kKnown) != 0 || (~flags & (MSG_PEEK | MSG_WAITALL)) == 0,
                 "with these flags");
  call.message_flags = socket->type() == SOCK_STREAM ? flags : flags & ~MSG_WAITALL;
  return run_transfer(call, transfer, form, Offset::position);
}

Task<Word> sys_sendto(Call& call) {
  msghdr header{};
  header.msg_name = reinterpret_cast<void*>(call[4]);
  header.msg_namelen = call.integer(5);
  read_envelope(call, header);
  return transfer_message<gather>(call, Buffers::one, call.integer(3));
}

Task<Word> sys_recvfrom(Call& call) {
  const Word count = co_await transfer_message<scatter>(call, Buffers::one, call.integer(3));
  const std::optional<std::string>& sender = call.envelope.address;
  if (call[4] != 0) report_sized(call, call[4], call[5], sender ? unix_address(*sender) : "");
  co_return count;
}

template <Transfer transfer>
Task<Word> sys_message(Call& call) {
  const Word header_at = call[1];
  const auto header = call.tracee.get<msghdr>(header_at);
  const int flags = call.integer(2);
  if (call.number == SYS_sendmsg) read_envelope(call, header);
  call.arguments[1] = reinterpret_cast<Word>(header.msg_iov);
  call.arguments[2] = static_cast<Word>(header.msg_iovlen);
  const Word count = co_await transfer_message<transfer>(call, Buffers::several, flags);
  if (call.number == SYS_recvmsg) write_envelope(call, header_at);
  co_return count;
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
      {SYS_sendto, sys_sendto},
      {SYS_recvfrom, sys_recvfrom},
      {SYS_sendmsg, &sys_message<gather>},
      {SYS_recvmsg, &sys_message<scatter>},
      {SYS_sendmmsg, &refused<ENOSYS>},
      {SYS_recvmmsg, &refused<ENOSYS>},
      {SYS_preadv2, &refused<ENOSYS>},
      {SYS_pwritev2, &refused<ENOSYS>},
      {SYS_copy_file_range, &refused<ENOSYS>},
      {SYS_sendfile, &refused<EINVAL>},
      {SYS_splice, &refused<EINVAL>},
  };
}

}  // namespace drydock::sim::traced
