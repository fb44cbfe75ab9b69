#include "sim/traced/unix_socket.hpp"

#include <fmt/format.h>

#include <bit>

#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kDatagramsMax = 10;       // The kernel's default of net.unix.max_dgram_qlen.
constexpr std::size_t kPieceBytesMax = 36'544;  // A longer write to a stream takes several buffers.

// Linux charges a message with the memory of its struct sk_buff and its data, so the default buffer
// holds only 278 small ones. This approximates that.
Word charge_of(Word bytes) {
  constexpr Word kHeaderBytes = 256;
  constexpr Word kTrailerBytes = 320;
  const Word data = bytes + kTrailerBytes;
  return kHeaderBytes + (data > kPageBytes ? pages_of(0, data).end * kPageBytes
                                           : static_cast<Word>(std::bit_ceil<std::size_t>(data)));
}

bool is_abstract(const std::string& name) { return name.starts_with('\0'); }

}  // namespace

UnixSocket::UnixSocket(Process& process, int type, int its_flags)
    : SocketBase(process.host, AF_UNIX, type, its_flags),
      tree_(&process.tree),
      process_(process.id) {}

UnixSocket::~UnixSocket() {
  room_.wake_all();
  const std::shared_ptr<UnixSocket> peer = peer_.lock();
  if (peer == nullptr || type_ == SOCK_DGRAM) return;
  if (!queue_.empty()) peer->error_ = ECONNRESET;
  peer->input_ended_ = peer->output_ended_ = true;
  peer->changes_.wake_all();
}

void UnixSocket::pair(UnixSocket& first, UnixSocket& second) {
  for (const auto& [own, other] : {std::pair(&first, &second), std::pair(&second, &first)}) {
    ENSURE(!own->connected_);
    own->connected_ = true;
    own->peer_ = other->weak_from_this();
    own->peer_name_ = other->name_;
    own->peer_process_ = other->process_;
  }
}

bool UnixSocket::has_room_for(const UnixSocket& sender) const {
  return charged_bytes_ < sender.option({SOL_SOCKET, SO_SNDBUF}) &&
         (peer_.lock().get() == &sender || queue_.size() <= kDatagramsMax);
}

int UnixSocket::readiness() const {
  if (is_listening()) return backlog_.empty() ? 0 : POLLIN;
  const std::shared_ptr<UnixSocket> peer = peer_.lock();
  int events = error_ == 0 ? 0 : POLLERR;
  if (!queue_.empty()) events |= POLLIN;
  if (input_ended_) events |= POLLIN | POLLRDHUP;
  if ((input_ended_ && output_ended_) || (!connected_ && type_ != SOCK_DGRAM)) events |= POLLHUP;
  // A receiver of datagrams wakes only the socket to which it is connected itself.
  if (peer == nullptr || peer->has_room_for(*this) || peer->peer_.lock().get() != this)
    events |= POLLOUT;
  return events;
}

bool UnixSocket::is_peer(const OpenFile& other) const {
  return type_ != SOCK_DGRAM && peer_.lock().get() == &other;
}

Word UnixSocket::unread_bytes() const {
  return type_ == SOCK_DGRAM && !queue_.empty() ? std::ssize(queue_.front().bytes) : queued_bytes_;
}

const std::string& UnixSocket::peer_name() const {
  fail_if(!connected_, ENOTCONN);
  return peer_name_;
}

// A socket exists only while its host is up, so its name is in the cache and takes no I/O.
std::shared_ptr<UnixSocket> UnixSocket::find(Call& call, const std::string& name) const {
  Process& process = call.process;
  std::string key = name;
  if (!is_abstract(name)) {
    const Path path = process.paths.resolve(process, AT_FDCWD, name, LastLink::followed);
    fail_if(!path.simulated() || process.paths.inode_at(path.name) == nullptr, ENOENT);
    key = process.paths.identity_of(path.name);
  }
  const auto found = process.host.sockets.find(key);
  std::shared_ptr<UnixSocket> socket =
      found == process.host.sockets.end() ? nullptr : found->second.lock();
  fail_if(socket == nullptr, ECONNREFUSED);
  fail_if(socket->type_ != type_, EPROTOTYPE);
  return socket;
}

Task<void> UnixSocket::bind(Call& call, std::string name) {
  fail_if(!name_.empty(), EINVAL);
  Process& process = call.process;
  if (name.empty()) name = fmt::format("{}{:05x}", '\0', status().st_ino);
  std::string key = name;
  if (!is_abstract(name)) {
    const Path path = process.paths.resolve(process, AT_FDCWD, name, LastLink::kept);
    try {
      co_await create_special(call, path, SpecialFile::socket, ACCESSPERMS, "");
    } catch (const CallError& error) {
      throw CallError{error.number == EEXIST ? EADDRINUSE : error.number};
    }
    key = process.paths.identity_of(path.name);
  }
  std::erase_if(process.host.sockets, [](const auto& entry) { return entry.second.expired(); });
  fail_if(!process.host.sockets.emplace(key, weak_from_this()).second, EADDRINUSE);
  name_ = std::move(name);
}

void UnixSocket::listen(int backlog) {
  fail_if(type_ == SOCK_DGRAM, EOPNOTSUPP);
  fail_if(name_.empty() || connected_, EINVAL);
  backlog_max_ = 1 + std::min<unsigned>(backlog, kBacklogMax);
  room_.wake_all();
}

Task<std::shared_ptr<UnixSocket>> UnixSocket::accept(Call& call, int new_flags) {
  fail_if(type_ == SOCK_DGRAM, EOPNOTSUPP);
  fail_if(!is_listening(), EINVAL);
  const Timeout timeout = timeout_of(call, SO_RCVTIMEO);
  while (backlog_.empty() && !input_ended_) co_await call.await_change(*this, timeout);
  fail_if(backlog_.empty(), EINVAL);
  call.process.descriptors
      .lowest_free();  // Without a free descriptor, the connection stays queued.
  std::shared_ptr<UnixSocket> accepted = std::move(backlog_.front());
  backlog_.pop_front();
  room_.wake_all();
  accepted->flags = new_flags;
  co_return accepted;
}

// The list belongs to another socket, which the waiting thread must not keep open.
Task<void> UnixSocket::await_room(Call& call, WakeList& room, Timeout timeout) const {
  fail_if((flags & O_NONBLOCK) != 0 || (call.message_flags & MSG_DONTWAIT) != 0, EAGAIN);
  return call.process.wait_in(call.thread, room, timeout);
}

Task<void> UnixSocket::connect(Call& call, std::string name) {
  const Timeout timeout = timeout_of(call, SO_SNDTIMEO);
  for (;;) {
    std::shared_ptr<UnixSocket> target = find(call, name);
    if (type_ == SOCK_DGRAM) {
      connected_ = true;
      peer_ = target;
      peer_name_ = target->name_;
      co_return;
    }
    fail_if(!target->is_listening() || target->input_ended_, ECONNREFUSED);
    fail_if(connected_, EISCONN);
    fail_if(is_listening(), EINVAL);
    if (target->backlog_.size() < target->backlog_max_) {
      const auto accepted = std::make_shared<UnixSocket>(call.process, type_, O_RDWR);
      accepted->tree_ = target->tree_;
      accepted->process_ = target->process_;
      accepted->name_ = target->name_;
      process_ = call.process.id;
      pair(*this, *accepted);
      target->backlog_.push_back(accepted);
      target->changes_.wake_all();
      co_return;
    }
    WakeList& room = std::exchange(target, nullptr)->room_;
    co_await await_room(call, room, timeout);
  }
}

void UnixSocket::shutdown(int how) {
  fail_if(how < SHUT_RD || how > SHUT_RDWR, EINVAL);
  input_ended_ = input_ended_ || how != SHUT_WR;
  output_ended_ = output_ended_ || how != SHUT_RD;
  changes_.wake_all();
  const std::shared_ptr<UnixSocket> peer = peer_.lock();
  if (peer == nullptr || type_ == SOCK_DGRAM) return;
  peer->input_ended_ = peer->input_ended_ || output_ended_;
  peer->output_ended_ = peer->output_ended_ || input_ended_;
  peer->changes_.wake_all();
}

// A stream joins messages, but not beyond one with descriptors.
std::string UnixSocket::take(Call& call, Word length) {
  const bool peeks = (call.message_flags & MSG_PEEK) != 0;
  std::string bytes;
  call.envelope = {};
  for (std::size_t next = 0; next < queue_.size();) {
    Message& message = queue_[next];
    const std::size_t count = std::min<std::size_t>(length - bytes.size(), message.bytes.size());
    bytes.append(message.bytes, 0, count);
    call.envelope = message.envelope;
    call.envelope.truncated = type_ != SOCK_STREAM && count < message.bytes.size();
    if (peeks) {
      ++next;
    } else if (type_ == SOCK_STREAM && count < message.bytes.size()) {
      queued_bytes_ -= static_cast<Word>(count);
      message.bytes.erase(0, count);
      message.envelope.files.clear();
    } else {
      queued_bytes_ -= std::ssize(message.bytes);
      charged_bytes_ -= message.charge;
      queue_.pop_front();
    }
    if (type_ != SOCK_STREAM || std::ssize(bytes) == length || !call.envelope.files.empty()) break;
  }
  ENSURE(queued_bytes_ >= 0 && charged_bytes_ >= queued_bytes_);
  if (peeks) return bytes;
  room_.wake_all();
  if (const std::shared_ptr<UnixSocket> peer = peer_.lock()) peer->changes_.wake_all();
  return bytes;
}

Task<SharedBytes> UnixSocket::read(Call& call, Word /*offset*/, Word length) {
  fail_if(!connected_ && type_ != SOCK_DGRAM, type_ == SOCK_STREAM ? EINVAL : ENOTCONN);
  if (length == 0 && type_ == SOCK_STREAM) co_return SharedBytes();
  const Timeout timeout = timeout_of(call, SO_RCVTIMEO);
  while (queue_.empty() && !input_ended_) co_await call.await_peer(*this, timeout);
  if (queue_.empty() && error_ != 0) throw CallError{take_error()};
  co_return SharedBytes::copy_of(take(call, length));
}

void UnixSocket::deliver(Call& call, UnixSocket& receiver, std::string_view bytes) const {
  // A file can refer to the network and the paths of its program, and must not outlive them.
  unsupported_if(!call.envelope.files.empty() && receiver.tree_ != &call.process.tree,
                 "to pass a descriptor to another program");
  Message& message = receiver.queue_.emplace_back();
  message.bytes = bytes;
  message.envelope.files = std::exchange(call.envelope.files, {});
  if (!name_.empty()) message.envelope.address = name_;
  message.charge = charge_of(std::ssize(bytes));
  receiver.charged_bytes_ += message.charge;
  receiver.queued_bytes_ += std::ssize(bytes);
  receiver.changes_.wake_all();
}

std::shared_ptr<UnixSocket> UnixSocket::receiver_of(Call& call) const {
  if (call.envelope.address) return find(call, *call.envelope.address);
  fail_if(!connected_, ENOTCONN);
  std::shared_ptr<UnixSocket> peer = peer_.lock();
  fail_if(peer == nullptr, ECONNREFUSED);
  return peer;
}

Task<Word> UnixSocket::write_datagram(Call& call, SharedBytes bytes) {
  const Timeout timeout = timeout_of(call, SO_SNDTIMEO);
  for (;;) {
    std::shared_ptr<UnixSocket> receiver = receiver_of(call);
    fail_if(output_ended_ || receiver->input_ended_, EPIPE);
    if (receiver->has_room_for(*this)) {
      deliver(call, *receiver, as_text(bytes));
      co_return std::ssize(bytes);
    }
    WakeList& room = std::exchange(receiver, nullptr)->room_;
    co_await await_room(call, room, timeout);
  }
}

Task<Word> UnixSocket::write(Call& call, Word& /*offset*/, SharedBytes bytes) {
  fail_if(type_ != SOCK_STREAM && std::ssize(bytes) > option({SOL_SOCKET, SO_SNDBUF}), EMSGSIZE);
  if (type_ == SOCK_DGRAM) co_return co_await write_datagram(call, bytes);
  fail_if(!connected_, ENOTCONN);
  const Timeout timeout = timeout_of(call, SO_SNDTIMEO);
  std::size_t written = 0;
  try {
    for (bool is_done = bytes.empty() && type_ == SOCK_STREAM && !output_ended_; !is_done;) {
      while (!output_ended_ && !peer_.lock()->has_room_for(*this))
        co_await call.await_peer(*this, timeout);
      if (output_ended_) call.break_pipe();
      const std::string_view part =
          as_text(bytes).substr(written, type_ == SOCK_STREAM ? kPieceBytesMax : bytes.size());
      deliver(call, *peer_.lock(), part);
      written += part.size();
      is_done = written == bytes.size();
    }
  } catch (const CallError&) {
    if (written == 0) throw;
  }
  call.process.maybe_yield(call.thread);
  co_return static_cast<Word>(written);
}

}  // namespace drydock::sim::traced
