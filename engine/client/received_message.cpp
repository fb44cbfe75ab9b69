#include "engine/client/received_message.hpp"

#include <algorithm>

#include "engine/wire/compression.hpp"
#include "engine/wire/pull_message.hpp"

namespace drydock {

namespace {

// Deflate spends at least 2 bits on 258 bytes. A body that fails is charged what it may have cost.
constexpr std::size_t kZlibRatioMax = 1'032;

// Undoes the compression that `flags` name, if any, and takes the result off `room_bytes`.
RecordFault inflate_body(SharedBytes& body, std::int32_t flags, std::size_t& room_bytes) {
  if ((flags & sys_flag::kCompressed) == 0) return RecordFault::none;
  const std::int32_t kind = flags & sys_flag::kCompressionMask;
  if (kind != 0 && kind != sys_flag::kCompressionZlib) return RecordFault::unknown_compression;
  const std::optional<std::string> plain = inflate_bytes(body.span(), room_bytes);
  room_bytes -= plain ? plain->size() : std::min(room_bytes, body.size() * kZlibRatioMax);
  if (!plain) return RecordFault::body_does_not_inflate;
  body = SharedBytes::copy_of(*plain);
  return RecordFault::none;
}

}  // namespace

std::string describe(const DamagedRecord& record) {
  std::string line = "queue ";
  if (!record.queue.broker_name.empty()) line += record.queue.broker_name + "/";
  line += std::to_string(record.queue.queue_id);
  line += ": a record of " + std::to_string(record.bytes) + " bytes is ";
  if (record.fault != RecordFault::unknown_compression) line += "damaged and ";
  line += "passed over (";
  line += name_of(record.fault);
  line += "); it says of itself: queue offset " + std::to_string(record.queue_offset.value());
  line += ", store offset " + std::to_string(record.physical_offset.value());
  return line;
}

ReadRecords read_records(const SharedBytes& records, const MessageQueue& queue,
                         const TagSet& tags) {
  ReadRecords read;
  const auto share = [&records](std::span<const std::byte> part) {
    if (part.empty()) return SharedBytes();
    return records.slice(static_cast<std::size_t>(part.data() - records.data()), part.size());
  };
  const auto note = [&](std::span<const std::byte> bytes, const RecordView& view,
                        RecordFault fault) {
    read.damaged.push_back(DamagedRecord{queue, QueueOffset(view.queue_offset),
                                         PhysicalOffset(view.physical_offset), bytes.size(),
                                         fault});
  };
  std::size_t room_bytes = kInflatedBytesMax;
  const auto take = [&](std::span<const std::byte> bytes, const RecordView& view) {
    ReceivedMessage message;
    message.queue = queue;
    message.queue_offset = QueueOffset(view.queue_offset);
    message.physical_offset = PhysicalOffset(view.physical_offset);
    message.store_ms = view.store_ms;
    message.record = share(bytes);
    message.body = share(view.body);
    message.properties = share(view.properties);
    if (!tags.contains_all() && !tags.contains(message.property(property::kTags))) return;
    const RecordFault fault = inflate_body(message.body, view.sys_flag, room_bytes);
    if (fault != RecordFault::none) return note(bytes, view, fault);
    read.messages.push_back(std::move(message));
  };
  for_each_record(records.span(), take, note);
  return read;
}

}  // namespace drydock
