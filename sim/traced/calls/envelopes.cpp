#include "sim/traced/calls/envelopes.hpp"

#include <sys/un.h>

#include "sim/traced/unix_socket.hpp"

namespace drydock::sim::traced {
namespace {

constexpr int kNameAt = offsetof(sockaddr_un, sun_path);
constexpr std::size_t kFilesMax = 253;  // Linux's SCM_MAX_FD.

void take_files(Call& call, Word address, std::size_t bytes) {
  for (std::size_t at = 0; at + sizeof(cmsghdr) <= bytes;) {
    const Word begin = address + static_cast<Word>(at);
    const auto part = call.tracee.get<std::array<Word, 2>>(begin);
    const auto length = static_cast<std::size_t>(part[0]);
    fail_if(length < CMSG_LEN(0) || length > bytes - at, EINVAL);
    unsupported_if(part[1] != (Word{SCM_RIGHTS} << 32 | SOL_SOCKET),
                   "with ancillary data other than descriptors");
    const std::size_t count = (length - CMSG_LEN(0)) / sizeof(int);
    fail_if(call.envelope.files.size() + count > kFilesMax, EINVAL);
    std::vector<int> numbers(count);
    call.tracee.read(begin + Word{CMSG_LEN(0)}, std::as_writable_bytes(std::span(numbers)));
    for (const int number : numbers)
      call.envelope.files.push_back(call.process.descriptors.at(number).file);
    at += CMSG_ALIGN(length);
  }
}

// Returns the length of the ancillary data.
std::size_t give_files(Call& call, msghdr& header) {
  const std::size_t room =
      header.msg_controllen < CMSG_LEN(0) ? 0 : (header.msg_controllen - CMSG_LEN(0)) / sizeof(int);
  const int flags = (call.message_flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0;
  std::vector<int> numbers;
  try {
    for (const std::shared_ptr<OpenFile>& file : call.envelope.files) {
      fail_if(numbers.size() == room, EMSGSIZE);
      numbers.push_back(call.process.descriptors.add(file, flags));
    }
  } catch (const CallError&) {
    header.msg_flags |= MSG_CTRUNC;
  }
  if (numbers.empty()) return 0;
  const std::span bytes = std::as_bytes(std::span(numbers));
  const auto address = reinterpret_cast<Word>(header.msg_control);
  call.tracee.put(address, std::array<Word, 2>{static_cast<Word>(CMSG_LEN(bytes.size())),
                                               Word{SCM_RIGHTS} << 32 | SOL_SOCKET});
  call.tracee.write(address + Word{CMSG_LEN(0)}, bytes);
  return std::min(CMSG_SPACE(bytes.size()), header.msg_controllen);
}

}  // namespace

std::string given_unix_name(const Call& call, Word address, int length) {
  fail_if(length < kNameAt || std::cmp_greater(length, sizeof(sockaddr_un)), EINVAL);
  fail_if(call.tracee.get<sa_family_t>(address) != AF_UNIX, EINVAL);
  std::string name(length - kNameAt, '\0');
  call.tracee.read(address + kNameAt, std::as_writable_bytes(std::span(name)));
  return name.starts_with('\0') ? name : name.substr(0, name.find('\0'));
}

std::string unix_address(const std::string& name) {
  const bool is_path = !name.empty() && !name.starts_with('\0');
  return std::string{AF_UNIX, 0} + name + std::string(is_path ? 1 : 0, '\0');
}

Word report_sized(const Call& call, Word address, Word length_at, std::string_view bytes) {
  const int room = call.tracee.get<int>(length_at);
  fail_if(room < 0, EINVAL);
  call.tracee.write(address, std::as_bytes(std::span(bytes.substr(0, room))));
  call.tracee.put(length_at, static_cast<int>(bytes.size()));
  return 0;
}

// A connected socket ignores the address.
void read_envelope(Call& call, const msghdr& header) {
  const auto* const socket = dynamic_cast<UnixSocket*>(call.file(0).get());
  unsupported_if(socket == nullptr && header.msg_controllen != 0, "with ancillary data");
  if (socket == nullptr) return;
  if (header.msg_name != nullptr && header.msg_namelen != 0 && socket->type() == SOCK_DGRAM)
    call.envelope.address = given_unix_name(call, reinterpret_cast<Word>(header.msg_name),
                                            static_cast<int>(header.msg_namelen));
  take_files(call, reinterpret_cast<Word>(header.msg_control), header.msg_controllen);
}

void write_envelope(Call& call, Word address) {
  auto header = call.tracee.get<msghdr>(address);
  const std::string sender = call.envelope.address ? unix_address(*call.envelope.address) : "";
  if (header.msg_name != nullptr) {
    call.tracee.write(reinterpret_cast<Word>(header.msg_name),
                      std::as_bytes(std::span(sender))
                          .first(std::min<std::size_t>(sender.size(), header.msg_namelen)));
  }
  header.msg_namelen = header.msg_name == nullptr ? 0 : sender.size();
  header.msg_flags =
      (call.envelope.truncated ? MSG_TRUNC : 0) | (call.message_flags & MSG_CMSG_CLOEXEC);
  header.msg_controllen = give_files(call, header);
  call.tracee.put(address, header);
}

}  // namespace drydock::sim::traced
