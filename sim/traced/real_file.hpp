// Files of the real machine, such as libraries. The tracer reads them for the program.
#pragma once

#include "sim/traced/directory.hpp"
#include "sim/traced/program.hpp"
#include "sim/traced/real_handles.hpp"

namespace drydock::sim::traced {

bool is_at_or_below(std::string_view name, std::string_view directory);
// Returns the real path of a name, if Options::renamed covers it.
std::optional<std::string> original_name(const Options& options, const std::string& name);

class RealFile : public OpenFile {
 public:
  RealFile(int descriptor, std::string path, const FileStatus& status, int its_flags)
      : OpenFile(its_flags),
        descriptor_(descriptor, "open"),
        path_(std::move(path)),
        status_(status) {}

  const std::string& real_path() const { return path_; }
  FileStatus status() const override { return status_; }
  Task<SharedBytes> read(Call& call, Word offset, Word length) override;

 private:
  RealDescriptor descriptor_;
  std::string path_;
  FileStatus status_;
};

class RealFiles {
 public:
  RealFiles(const Options& options, Supervisor& supervisor)
      : options_(options), supervisor_(supervisor) {}

  // The result has nothing that depends on the machine, except the time of modification.
  FileStatus status(const std::string& name, bool follow_link);
  // Ends the call with EROFS if the flags could change anything.
  std::shared_ptr<OpenFile> open(const std::string& name, int flags);

 private:
  const Options& options_;
  Supervisor& supervisor_;
  std::map<std::pair<dev_t, ino_t>, ino_t> numbers_;  // Files are numbered as they are first seen.
  std::map<std::string, FileStatus> renamed_;         // A JVM examines each jar thousands of times.
};

}  // namespace drydock::sim::traced
