// Records of a CommitLog that somebody else wrote, or a disk has damaged.
#include <cstdint>

#include "engine/client/received_message.hpp"
#include "engine/store/log_entries.hpp"
#include "engine/wire/compression.hpp"
#include "engine/wire/property_crc.hpp"
#include "engine/wire/pull_message.hpp"
#include "scenarios/src/audit/queue_entry.hpp"
#include "scenarios/src/audit/record_decoder.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::record_subject {

std::vector<std::string> seeds() {
  const RecordContent content{.body = as_byte_span("body"),
                              .topic = as_byte_span("T"),
                              .properties = as_byte_span("KEYS\x01k\x02")};
  SharedBytes record = encode_record(content);
  place_record(record.writable(), {QueueOffset(3), PhysicalOffset(0), 1'700'000'000'000});
  const std::string one = text_of(record.span());
  RecordContent covered = content;
  covered.property_crc = PropertyCrc::appended;
  SharedBytes whole = encode_record(covered);
  place_record(whole.writable(), {QueueOffset(3), PhysicalOffset(0), 1}, PropertyCrc::appended);
  std::string second = one;  // The same in version 2, whose topic has two bytes for its length.
  second[7] = '\xab';
  second.insert(92, 1, '\0');
  second[3] = static_cast<char>(second[3] + 1);
  return {one,
          one + one,
          second,
          std::string("\0\0\0\1\0\0\0", 7) + static_cast<char>(48 + one.size()) +
              std::string(40, '\0') + one,  // Inside a DLedger entry.
          one + text_of(encode_blank(100)),
          text_of(whole.span()),
          text_of(deflate_bytes(record.span()).span())};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  const std::span<const std::byte> bytes(reinterpret_cast<const std::byte*>(data), size);
  for (const ContentCheck content_check :
       {ContentCheck::lengths_only, ContentCheck::body_crc, ContentCheck::property_crc}) {
    RecordView view;
    const RecordCheck check =
        check_record(bytes, static_cast<std::int64_t>(size), content_check, view);
    if (!check.good()) continue;
    ENSURE(static_cast<std::size_t>(check.size) <= size);
  }
  (void)first_store_timestamp(bytes);
  (void)for_each_record(bytes, [](std::span<const std::byte> record, const RecordView& view) {
    (void)check_property_crc(record, view.properties);
  });
  (void)read_records(SharedBytes::copy_of(bytes), MessageQueue(), TagSet("*"));
  const RecordContent compressed{
      .sys_flag = sys_flag::kCompressed, .body = bytes, .topic = as_byte_span("T")};
  if (size > 0) (void)read_records(encode_record(compressed), MessageQueue(), TagSet("*"));
  // The judge has decoders of its own.
  RecordView in_entry;
  ENSURE(check_entry(bytes, std::ssize(bytes), ContentCheck::body_crc, in_entry).size <=
         std::ssize(bytes));
  ENSURE(scenarios::whole_messages(bytes).bytes <= bytes.size());
  ENSURE(scenarios::decode_record(bytes).total_bytes <= std::ssize(bytes));
  if (std::ssize(bytes) >= scenarios::kQueueEntryBytes) (void)scenarios::decode_queue_entry(bytes);
  return 0;
}

const Subject kSubject("record", seeds, try_input);

}  // namespace drydock::fuzz::record_subject
