#include "sim/traced/call_log.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <optional>
#include <utility>

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kContextLines = 3;

// Returns the next line with its line feed, or nothing if no whole line is left.
std::optional<std::string> next_line(std::FILE* file) {
  std::string line;
  std::array<char, 1024> piece{};
  while (std::fgets(piece.data(), piece.size(), file) != nullptr) {
    line += piece.data();
    if (line.ends_with('\n')) return line;
  }
  return std::nullopt;
}

}  // namespace

std::string CallLog::wanted_directory() {
  const char* const directory = std::getenv("DRYDOCK_CALL_LOG");
  if (directory == nullptr || *directory == '\0') return "";
  std::error_code error;
  if (!std::filesystem::is_directory(directory, error) || access(directory, W_OK | X_OK) != 0) {
    throw std::runtime_error(fmt::format(
        "DRYDOCK_CALL_LOG: '{}' is not a writable directory; create it, or unset the variable",
        directory));
  }
  return directory;
}

CallLog::CallLog(const std::string& name) : path_(wanted_directory()) {
  if (!path_.empty()) path_ += "/" + name + ".calls";
}

CallLog::~CallLog() { close_line(); }

void CallLog::begin(const std::string& place, std::string_view call) {
  close_line();
  open_place_ = place;
  open_line_ = fmt::format("{} {}", place, call);
}

void CallLog::end(const std::string& place, std::string_view name, std::string_view result) {
  if (!open_line_.empty() && place == open_place_)
    return write(fmt::format("{} = {}", std::exchange(open_line_, {}), result));
  close_line();
  write(fmt::format("{} ... {} = {}", place, name, result));
}

void CallLog::note(const std::string& place, std::string_view text) {
  close_line();
  write(fmt::format("{} --- {}", place, text));
}

void CallLog::close_line() {
  if (!open_line_.empty()) write(std::exchange(open_line_, {}) + " ...");
}

void CallLog::write(std::string line) {
  if (!error_.empty()) return;
  if (file_ == nullptr) {
    file_.reset(path_.empty() ? std::tmpfile() : std::fopen(path_.c_str(), "w+e"));
    // A named log must be complete even if the simulator hangs or aborts.
    if (file_ != nullptr && !path_.empty()) std::setvbuf(file_.get(), nullptr, _IOLBF, BUFSIZ);
  }
  line += '\n';
  if (file_ != nullptr && std::fputs(line.c_str(), file_.get()) >= 0) return;
  error_ = fmt::format("{} cannot be written ({}), so the log of system calls is incomplete\n",
                       path_.empty() ? "a temporary file" : path_, std::strerror(errno));
  std::fputs(("drydock: " + error_).c_str(), stderr);
}

std::string CallLog::first_difference(CallLog& other) {
  if (!error_.empty() || !other.error_.empty()) return error_.empty() ? other.error_ : error_;
  if (file_ == nullptr || other.file_ == nullptr) return "";
  std::fseek(file_.get(), 0, SEEK_SET);
  std::fseek(other.file_.get(), 0, SEEK_SET);
  std::string text;
  std::deque<std::string> context;
  for (std::size_t number = 1; text.empty(); ++number) {
    const std::optional<std::string> own = next_line(file_.get());
    const std::optional<std::string> others = next_line(other.file_.get());
    if (!own || !others) break;
    if (*own == *others) {
      context.push_back(*own);
      if (context.size() > kContextLines) context.pop_front();
      continue;
    }
    text = fmt::format("the first system call that differs is in line {} of the log\n", number);
    for (const std::string& line : context) text += "  both    " + line;
    text += "  first   " + *own + "  second  " + *others;
  }
  std::fseek(file_.get(), 0, SEEK_END);
  std::fseek(other.file_.get(), 0, SEEK_END);
  return text;
}

}  // namespace drydock::sim::traced
