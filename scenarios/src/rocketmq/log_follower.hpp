// Finds the records that a running RocketMQ broker appends, by reading its CommitLog files.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>
#include "scenarios/src/audit/record_decoder.hpp"

namespace drydock::scenarios {

// Looks at the files of a running server, without an effect on it.
class ServerFiles {
 public:
  // Returns fewer bytes if the file is missing or ends earlier.
  virtual std::vector<std::byte> read_file(const std::string& path, std::int64_t offset,
                                           std::int64_t length) const = 0;
  virtual std::vector<std::string> list(const std::string& directory) const = 0;

 protected:
  ~ServerFiles() = default;
};

struct CommitLogFiles {
  const ServerFiles& files;
  std::string directory;
  std::int64_t file_bytes;

  // Returns fewer bytes if the file of that position is missing or ends earlier.
  std::vector<std::byte> read(std::int64_t position, std::int64_t length) const;
};

class LogFollower {
 public:
  // What a record says about its message.
  struct Message {
    std::uint64_t key = 0;  // It is 0 unless a producer of the drill has sent the message.
    std::string topic;
    std::int32_t queue_id = 0;  // While the broker holds the message back, its later queue.
    std::int64_t queue_offset = 0;
    std::int64_t physical_offset = 0;

    static Message in(const DecodedRecord& record);
  };
  struct Record {
    std::int64_t offset = 0;
    std::int64_t bytes = 0;
    std::int64_t store_ms = 0;  // When the master stored it, in ms since the Unix epoch.
    Message message = {};
  };

  // `end` is the offset at which the broker's recovery has left the log.
  // Faults can set the times of new records back by up to `clock_error_ms`.
  LogFollower(CommitLogFiles log, std::int64_t end, std::int64_t clock_error_ms)
      : log_(std::move(log)), clock_error_ms_(clock_error_ms), end_(end) {}

  // Returns the next record, or nothing if it is not complete yet.
  std::optional<Record> next();
  std::int64_t end() const { return end_; }

  // Continues at `end`, where a deposed master has truncated its log. Its own records stay in the
  // file until copies overwrite them, so those that the host `writer` has stored are ignored. A
  // later record can name that host too, because a released message keeps its first store host.
  void truncate(std::int64_t end, std::uint32_t writer);
  // A recovery can reject a record that looks whole here, such as one with torn properties. Call
  // this first, so that `drop_overwritten_records` notices when another record replaces it.
  void expect_leftovers() { first_truncated_ = LogFollower(*this).next(); }
  void accept_every_writer() { stale_.clear(); }
  // Returns to `end` if records that were truncated have been read again, and ignores them from now
  // on. Returns false if there is no need.
  bool drop_stale_records(std::int64_t end);
  // A slave's truncated copies are read again, because the same bytes may arrive again. Returns to
  // the truncation once another record is there, and returns false otherwise.
  bool drop_overwritten_records();

 private:
  CommitLogFiles log_;
  std::int64_t clock_error_ms_;
  std::int64_t end_;
  std::int64_t last_store_ms_ = 0;
  std::int64_t truncated_store_ms_ = 0;  // The time of the last record that was truncated.
  std::optional<Record> first_truncated_;
  std::uint32_t last_writer_ = 0;
  std::set<std::pair<std::int64_t, std::int64_t>>
      stale_;  // The offset and time of each such record.
};

}  // namespace drydock::scenarios
