#include "sim/traced/call_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/uio.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <climits>

#include "sim/traced/call_signatures.hpp"
#include "sim/traced/embedded.hpp"

namespace drydock::sim::traced {
namespace {

using Type = Parameter::Type;

constexpr std::size_t kShownBytes = 48;  // Longer data is followed by its hash.
constexpr Word kHashedBytesMax = 16 << 20;
constexpr Word kShownTextsMax = 64;
constexpr Word kErrorMax = 4095;

// Returns as many of the bytes as are accessible.
std::string bytes_at(const Tracee& tracee, Word address, Word length) {
  std::string bytes(std::clamp<Word>(length, 0, kHashedBytesMax), '\0');
  bytes.resize(tracee.peek(address, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

// An inaccessible value is zero.
template <class T>
T value_at(const Tracee& tracee, Word address) {
  T value{};
  tracee.peek(address, std::as_writable_bytes(std::span(&value, 1)));
  return value;
}

std::string string_at(const Tracee& tracee, Word address) {
  std::string text = bytes_at(tracee, address, PATH_MAX);
  text.resize(std::min(text.size(), text.find('\0')));
  return quoted_text(text);
}

std::string strings_at(const Tracee& tracee, Word list) {
  std::vector<std::string> texts;
  for (Word index = 0; index <= kShownTextsMax; ++index) {
    const Word text = value_at<Word>(tracee, list + index * Word{sizeof(Word)});
    if (text == 0) break;
    texts.push_back(index == kShownTextsMax ? "..." : string_at(tracee, text));
  }
  return fmt::format("[{}]", fmt::join(texts, ", "));
}

std::string data_text(const std::string& bytes) {
  if (bytes.size() <= kShownBytes) return quoted_text(bytes);
  return fmt::format("{}...#{:016x}", quoted_text(bytes.substr(0, kShownBytes)),
                     XXH3_64bits(bytes.data(), bytes.size()));
}

std::string gathered(const Tracee& tracee, Word buffers, Word count, Word most) {
  std::string bytes;
  for (Word index = 0; index < std::min<Word>(count, IOV_MAX); ++index) {
    const auto buffer = value_at<iovec>(tracee, buffers + index * Word{sizeof(iovec)});
    bytes += bytes_at(tracee, reinterpret_cast<Word>(buffer.iov_base),
                      std::min(static_cast<Word>(buffer.iov_len), most - std::ssize(bytes)));
  }
  return bytes;
}

// Returns at most `most` bytes of a parameter with data.
std::string data_of(const Tracee& tracee, Type type, Word address, Word next, Word most) {
  if (type == Type::bytes_in || type == Type::bytes_out) return bytes_at(tracee, address, most);
  if (type == Type::buffers_in || type == Type::buffers_out)
    return gathered(tracee, address, static_cast<int>(next), most);
  const auto header = value_at<msghdr>(tracee, address);
  return gathered(tracee, reinterpret_cast<Word>(header.msg_iov),
                  static_cast<Word>(header.msg_iovlen), most);
}

std::string address_text(const Tracee& tracee, Word address, int length) {
  const auto internet = value_at<sockaddr_in>(tracee, address);
  if (internet.sin_family == AF_INET) {
    const auto parts = std::bit_cast<std::array<std::uint8_t, 4>>(internet.sin_addr);
    return fmt::format("{}:{}", fmt::join(parts, "."), ntohs(internet.sin_port));
  }
  if (internet.sin_family != AF_UNIX) return fmt::format("(family {})", internet.sin_family);
  constexpr int kNameAt = sizeof(sa_family_t);
  const std::string name =
      bytes_at(tracee, address + kNameAt, std::min(length - kNameAt, NAME_MAX));
  return quoted_text(name.starts_with('\0') ? name : name.substr(0, name.find('\0')));
}

std::string argument_text(const Tracee& tracee, const Parameter& parameter, Word value, Word next) {
  const Type type = parameter.type;
  if (type == Type::integer && parameter.name.ends_with("dirfd") &&
      static_cast<int>(value) == AT_FDCWD)
    return "AT_FDCWD";
  if (type == Type::integer) return std::to_string(static_cast<int>(value));
  if (type == Type::wide || value == 0) return std::to_string(value);
  switch (type) {
    case Type::octal: return fmt::format("{:#o}", static_cast<unsigned>(value));
    case Type::text: return string_at(tracee, value);
    case Type::texts: return strings_at(tracee, value);
    case Type::address: return address_text(tracee, value, static_cast<int>(next));
    case Type::time: {
      const auto time = value_at<timespec>(tracee, value);
      return fmt::format("{}.{:09}", time.tv_sec, time.tv_nsec);
    }
    case Type::bytes_in: return data_text(bytes_at(tracee, value, static_cast<unsigned>(next)));
    case Type::buffers_in:
    case Type::message_in: return data_text(data_of(tracee, type, value, next, kHashedBytesMax));
    default: return fmt::format("{:#x}", static_cast<std::uint64_t>(value));
  }
}

Word argument_after(const Arguments& arguments, std::size_t index) {
  return index + 1 < arguments.size() ? arguments[index + 1] : 0;
}

}  // namespace

std::string quoted_text(std::string_view text) {
  std::string quoted = "\"";
  for (const char character : text) {
    if (character == '"' || character == '\\') quoted += '\\';
    if (character >= ' ' && character <= '~') {
      quoted += character;
    } else {
      quoted += character == '\n' ? "\\n"
                                  : fmt::format("\\x{:02x}", static_cast<std::uint8_t>(character));
    }
  }
  return quoted + '"';
}

std::string call_text(const Tracee& tracee, Word number, const Arguments& arguments) {
  std::string text = call_name(number) + "(";
  const std::vector<Parameter>& parameters = parameters_of(number);
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    text += fmt::format(
        "{}{}={}", i == 0 ? "" : ", ", parameters[i].name,
        argument_text(tracee, parameters[i], arguments.at(i), argument_after(arguments, i)));
  }
  return text + ")";
}

std::string result_text(const Tracee& tracee, Word number, const Arguments& arguments,
                        Word result) {
  if (result < 0 && result >= -kErrorMax)
    return fmt::format("-1 ({})", std::strerror(static_cast<int>(-result)));
  if (number == SYS_mmap || number == SYS_mremap || number == SYS_shmat)
    return fmt::format("{:#x}", result);
  std::string text = std::to_string(result);
  const std::vector<Parameter>& parameters = parameters_of(number);
  for (std::size_t i = 0; i < parameters.size() && result > 0; ++i) {
    const Type type = parameters[i].type;
    if (type == Type::bytes_out || type == Type::buffers_out || type == Type::message_out)
      text += " " + data_text(data_of(tracee, type, arguments.at(i), argument_after(arguments, i),
                                      result));
  }
  return text;
}

}  // namespace drydock::sim::traced
