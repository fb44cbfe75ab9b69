#include "scenarios/src/readers/input_file.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>

#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/drill/drill.hpp"

namespace drydock::readers {
namespace {

using scenarios::InputError;

[[noreturn]] void refuse_unreadable(const std::string& path) {
  throw InputError(path + ": cannot be read: " + std::strerror(errno));
}

[[noreturn]] void refuse_long(const std::string& path, std::int64_t bytes_max) {
  throw InputError(path + ": is longer than " + std::to_string(bytes_max >> 20) +
                   " MiB, which is the limit; check that it is the right file");
}

void check_line_count(const std::string& path, const std::string& text) {
  if (std::max(std::ranges::count(text, '\n'), std::ranges::count(text, '\r')) <= kInputLinesMax)
    return;
  throw InputError(path + ": has more than " + std::to_string(kInputLinesMax) +
                   " lines, which is the limit; check that it is the right file");
}

std::map<std::string, std::string>& input_digests() {
  static std::map<std::string, std::string> digests;
  return digests;
}

std::map<std::string, std::string>& replaced_texts() {
  static std::map<std::string, std::string> texts;
  return texts;
}

}  // namespace

ReplacedFiles::ReplacedFiles(std::map<std::string, std::string> texts) {
  replaced_texts() = std::move(texts);
}
ReplacedFiles::~ReplacedFiles() { replaced_texts().clear(); }

const std::map<std::string, std::string>& files_read() { return input_digests(); }

std::string read_file(const std::string& path, std::int64_t bytes_max) {
  for (const auto& [replaced, text] : replaced_texts()) {
    std::error_code unknown;
    if (std::filesystem::canonical(path, unknown) == replaced) return text;
  }
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "re"),
                                                             std::fclose);
  struct stat status = {};
  if (!file || ::fstat(::fileno(file.get()), &status) != 0) refuse_unreadable(path);
  if (S_ISDIR(status.st_mode)) throw InputError(path + ": is a directory");
  if (!S_ISREG(status.st_mode) && !S_ISFIFO(status.st_mode)) {
    throw InputError(path + ": is neither a file nor a pipe");
  }
  if (status.st_size > bytes_max) refuse_long(path, bytes_max);
  std::string text;
  char piece[65536];
  for (;;) {
    const ssize_t got = ::read(::fileno(file.get()), piece, sizeof piece);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) refuse_unreadable(path);
    if (got == 0) break;
    text.append(piece, static_cast<std::size_t>(got));
    // What a pipe gives, and a file that grows or does not know its size.
    if (static_cast<std::int64_t>(text.size()) > bytes_max) refuse_long(path, bytes_max);
  }
  if (bytes_max == kInputBytesMax) check_line_count(path, text);
  input_digests()[path] = scenarios::digest(text);
  return text;
}

}  // namespace drydock::readers
