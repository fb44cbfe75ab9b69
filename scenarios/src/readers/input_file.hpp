// Files that users name.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace drydock::readers {

// The limits for files that people write: scenarios, broker.conf and profiles.
inline constexpr std::int64_t kInputBytesMax = std::int64_t{4} << 20;
inline constexpr std::int64_t kInputLinesMax = 100'000;
// The limit for files that programs write: results of fio, repro.json. Their lines are not counted.
inline constexpr std::int64_t kWrittenInputBytesMax = std::int64_t{64} << 20;

// The whole content of a file or a pipe. Throws scenarios::InputError if it is neither, can't be
// read to its end, or has more than `bytes_max`. With the default, the lines are limited too.
std::string read_file(const std::string& path, std::int64_t bytes_max = kInputBytesMax);

// Returns a digest of the content of each file that read_file has returned, by its path as given.
// These are the inputs that the shards of a command must have in common.
const std::map<std::string, std::string>& files_read();

// While it exists, read_file returns these texts for the files with these canonical paths. That
// shows what a deployment would be after a patch.
class ReplacedFiles {
 public:
  explicit ReplacedFiles(std::map<std::string, std::string> texts);
  ReplacedFiles(const ReplacedFiles&) = delete;
  ReplacedFiles& operator=(const ReplacedFiles&) = delete;
  ~ReplacedFiles();
};

}  // namespace drydock::readers
