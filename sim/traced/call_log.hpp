// The system calls of all traced programs of one run, as lines of text. Writing it has no effect on
// the run. docs/internals/tracer.md describes the format.
#pragma once

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

namespace drydock::sim::traced {

class CallLog {
 public:
  // Returns the directory in DRYDOCK_CALL_LOG, or an empty text. Throws std::runtime_error if no
  // file can be created there.
  static std::string wanted_directory();

  // The log is the file `name`.calls in the wanted directory, or else a temporary file. The file is
  // created with the first line.
  explicit CallLog(const std::string& name);
  ~CallLog();
  CallLog(const CallLog&) = delete;
  CallLog& operator=(const CallLog&) = delete;

  // `place` has the time and the thread, and `call` has the name and the arguments.
  void begin(const std::string& place, std::string_view call);
  // If nothing has happened since `begin`, the result completes its line.
  void end(const std::string& place, std::string_view name, std::string_view result);
  // Adds something other than a call, such as a signal.
  void note(const std::string& place, std::string_view text);

  bool empty() const { return file_ == nullptr && open_line_.empty(); }
  // Describes the first line in which the logs differ, in several lines that each end with a line
  // feed. The result is empty if one log is the beginning of the other.
  std::string first_difference(CallLog& other);

 private:
  void close_line();
  void write(std::string line);

  std::string path_;  // It is empty for a temporary file.
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
  std::string error_;  // Why lines are missing, or empty.
  std::string open_place_;
  std::string open_line_;  // The latest call, while its result can still complete the line.
};

}  // namespace drydock::sim::traced
