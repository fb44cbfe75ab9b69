// Finds the records that a running RocketMQ broker appends, by reading its CommitLog files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/linux/descriptor.hpp"

namespace drydock::scenarios {

class LogFollower {
 public:
  struct Record {
    std::int64_t offset = 0;
    std::int64_t bytes = 0;
    std::int64_t store_ms = 0;  // When the master stored it, in ms since the Unix epoch.
  };

  // `end` is the offset at which the broker's recovery has left the log.
  LogFollower(std::string directory, std::int64_t file_bytes, std::int64_t end)
      : directory_(std::move(directory)), file_bytes_(file_bytes), end_(end) {}

  // Returns the next record, or nothing if it is not complete yet.
  std::optional<Record> next();
  std::int64_t end() const { return end_; }

  // Continues at `end`, where a deposed master has truncated its log. Its own records stay in the
  // file until copies overwrite them, so records that the host `writer` has stored are ignored.
  void truncate(std::int64_t end, std::uint32_t writer);
  void accept_every_writer() { ignored_writer_.reset(); }
  // Returns to `end` if records that were truncated have been read again, and ignores them from now
  // on. Returns false if there is no need.
  bool drop_stale_records(std::int64_t end);

 private:
  bool open_file();

  std::string directory_;
  std::int64_t file_bytes_;
  std::int64_t end_;
  std::int64_t last_store_ms_ = 0;
  std::int64_t truncated_store_ms_ = 0;  // The time of the last record that was truncated.
  std::optional<std::uint32_t> ignored_writer_;
  on_linux::OwnedDescriptor file_;  // The file that contains `end_`, once it exists.
};

}  // namespace drydock::scenarios
