// The pipe through which a server reports to its drill. Both ends are the same binary, so records
// are sent as they are in memory.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/types/events.hpp"
#include "engine/types/time.hpp"

namespace drydock::scenarios {

struct ChannelRecord {
  enum class Kind : std::uint16_t {
    event,  // `code` is an EventName.
    check,  // `code` is a RunProperty, and `a` is 1 if it holds.
    log,    // `code` is a LogLevel, and `text` is the line.
    busy,   // `a` is 1 while appended messages may be missing from the files or the queues.
  };
  struct Fixed {
    MonotonicTime time;
    std::int64_t a = 0;
    std::int64_t b = 0;
    Kind kind = Kind::event;
    std::uint16_t code = 0;
    std::uint32_t text_bytes = 0;  // Set by write_record.
  };
  Fixed fixed;
  std::string text = {};
};

inline ChannelRecord event_record(MonotonicTime time, EventName name, std::int64_t a = 0,
                                  std::int64_t b = 0) {
  return {{time, a, b, ChannelRecord::Kind::event, static_cast<std::uint16_t>(name)}};
}

// Writes the record in one atomic call, so it survives a SIGKILL of the writer. Long text is
// truncated. The call blocks while the pipe is full.
void write_record(int descriptor, ChannelRecord record);

// Returns all records that are in the pipe. The descriptor must be non-blocking.
std::vector<ChannelRecord> read_records(int descriptor);

}  // namespace drydock::scenarios
