#include "scenarios/src/world_linux/rocketmq/aged_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "engine/linux/descriptor.hpp"
#include "engine/linux/file_system.hpp"
#include "engine/store/checkpoint.hpp"
#include "engine/store/consume_queue_unit.hpp"
#include "engine/types/random_stream.hpp"
#include "engine/wire/big_endian.hpp"
#include "faults/on_linux/child_process.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kAgedQueuesPerTopic = 8;
constexpr std::int64_t kAgedFirstStoreMs = 1'500'000'000'000;  // Any date in the past will do.
constexpr std::size_t kAgedWriteBytes = 1 << 20;
// Offsets in a record with IPv4 hosts.
constexpr std::size_t kRecordQueueIdAt = 12;
constexpr std::size_t kRecordBodyAt = 88;
constexpr std::string_view kBeforeUniqueKey = "CLUSTER\001DefaultCluster\002UNIQ_KEY\001";

// All topics have one length, and so have all keys.
std::string aged_topic(std::int64_t queue) {
  return fmt::format("aged{:06}", queue / kAgedQueuesPerTopic);
}

std::string aged_key(std::int64_t message) {
  return fmt::format("7F000001000018B4AAC2{:012X}", message);
}

// A file of a fixed size that is filled from its start. The rest is a hole.
class SparseOutput {
 public:
  SparseOutput(const std::string& path, std::int64_t size) : path_(path) {
    std::filesystem::create_directories(std::filesystem::path(path).parent_path());
    file_ = on_linux::OwnedDescriptor(faults::checked_call(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644), path.c_str()));
    faults::checked_call(::ftruncate(file_.get(), size), path.c_str());
  }

  void append(std::span<const std::byte> bytes) {
    while (!bytes.empty()) {
      const ssize_t count = ::write(file_.get(), bytes.data(), bytes.size());
      if (count < 0 && errno != EINTR)
        throw std::system_error(errno, std::generic_category(), path_);
      if (count > 0) bytes = bytes.subspan(static_cast<std::size_t>(count));
    }
  }

 private:
  std::string path_;
  on_linux::OwnedDescriptor file_;
};

on_linux::OwnedDescriptor open_to_read(const std::filesystem::path& path) {
  return on_linux::OwnedDescriptor(
      faults::checked_call(::open(path.c_str(), O_RDONLY | O_CLOEXEC), path.c_str()));
}

}  // namespace

AgedFiles::AgedFiles(const AgedStore& shape, const StoreConfiguration& store, std::string root)
    : shape_(shape), store_(store), root_(std::move(root)), layout_(shape, store) {}

std::string AgedFiles::path_of(const std::string& path) const {
  return on_linux::path_in_root(root_, path);
}

std::int64_t AgedFiles::store_ms_of(std::int64_t message) const {
  return kAgedFirstStoreMs + message * 1000 / shape_.rate;
}

void AgedFiles::write() const {
  write_log();
  for (std::int64_t queue = 0; queue < shape_.queues; ++queue) write_queue(queue);
  for (std::int64_t file = 0; file + 1 < layout_.index_files(); ++file) write_index(file);
}

// All records have the same body, so its checksum is computed only once.
void AgedFiles::write_log() const {
  const std::string topic = aged_topic(0);
  const std::string properties = fmt::format("{}{}\002", kBeforeUniqueKey, aged_key(0));
  RecordContent content{.born_ms = kAgedFirstStoreMs,
                        .topic = as_byte_span(topic),
                        .properties = as_byte_span(properties),
                        .property_crc = store_.property_crc()};
  if (store_.force_verify_prop_crc) content.property_crc = PropertyCrc::appended;
  const auto size = static_cast<std::size_t>(shape_.message_bytes);
  std::vector<std::byte> body(size - record_bytes(content));
  RandomStream random(0, "aged store");
  for (std::byte& each : body) each = static_cast<std::byte>(random.below(256));
  content.body = body;
  const SharedBytes pattern = encode_record(content);
  const std::size_t topic_at = kRecordBodyAt + body.size() + 1;
  const std::size_t key_at = topic_at + topic.size() + 2 + kBeforeUniqueKey.size();

  const std::int64_t file_bytes = store_.mapped_file_size_commit_log;
  std::vector<std::byte> buffer;
  for (std::int64_t file = 0, message = 0; file < layout_.log_files(); ++file) {
    SparseOutput output(
        fmt::format("{}/{:020}", path_of(store_.commit_log_path()), file * file_bytes), file_bytes);
    const std::int64_t end = std::min(message + layout_.messages_per_file(), layout_.messages());
    for (; message < end; ++message) {
      buffer.insert(buffer.end(), pattern.span().begin(), pattern.span().end());
      const std::span<std::byte> record = std::span(buffer).last(size);
      const auto [queue, entry] = layout_.place_of(message);
      record[kRecordQueueIdAt + 3] = static_cast<std::byte>(queue % kAgedQueuesPerTopic);
      std::ranges::copy(as_byte_span(aged_topic(queue)), &record[topic_at]);
      std::ranges::copy(as_byte_span(aged_key(message)), &record[key_at]);
      place_record(
          record,
          {QueueOffset(entry), PhysicalOffset(layout_.offset_of(message)), store_ms_of(message)},
          content.property_crc);
      if (buffer.size() < kAgedWriteBytes && message + 1 < end) continue;
      output.append(buffer);
      buffer.clear();
    }
    if (end == layout_.messages()) break;
    const std::int64_t rest = file_bytes - layout_.messages_per_file() * shape_.message_bytes;
    output.append(encode_blank(static_cast<std::int32_t>(rest)));
  }
}

void AgedFiles::write_queue(std::int64_t queue) const {
  const std::int64_t per_file = layout_.entries_per_file();
  const std::int64_t entries = layout_.entries_of(queue);
  for (std::int64_t first = 0; first < entries; first += per_file) {
    std::vector<std::byte> buffer;
    for (std::int64_t entry = first; entry < std::min(first + per_file, entries); ++entry) {
      const PhysicalOffset offset(layout_.offset_of(layout_.message_at({queue, entry})));
      const UnitBytes unit = encode_unit({offset, static_cast<std::int32_t>(shape_.message_bytes)});
      buffer.insert(buffer.end(), unit.begin(), unit.end());
    }
    SparseOutput(fmt::format("{}/{}/{}/{:020}", path_of(store_.consume_queue_path()),
                             aged_topic(queue), queue % kAgedQueuesPerTopic, first * kUnitBytes),
                 per_file * kUnitBytes)
        .append(buffer);
  }
}

// Adding the number keeps the names apart, even if two files begin in the same millisecond.
std::string AgedFiles::index_path_of(std::int64_t file) const {
  return path_of(store_.index_path()) + "/" +
         index_file_name(store_ms_of(file * layout_.keys_per_index_file()) + file, "");
}

void AgedFiles::write_index(std::int64_t file) const {
  const IndexSizes& sizes = store_.index;
  const std::int64_t first = file * layout_.keys_per_index_file();
  const std::int64_t end = std::min(first + layout_.keys_per_index_file(), layout_.messages());
  std::vector<std::byte> bytes(static_cast<std::size_t>(sizes.file_bytes()));
  std::ranges::copy(encode_index_header(IndexHeader()), bytes.begin());
  for (std::int64_t message = first; message < end; ++message) {
    put_index_key(bytes, sizes,
                  index_key_hash(aged_topic(layout_.place_of(message).queue), aged_key(message)),
                  PhysicalOffset(layout_.offset_of(message)), store_ms_of(message));
  }
  const std::int64_t used = sizes.entry_at(decode_index_header(bytes).count);
  SparseOutput(index_path_of(file), sizes.file_bytes())
      .append(std::span(bytes).first(static_cast<std::size_t>(used)));
}

void AgedFiles::stop(StopKind kind) const {
  const std::string root = path_of(store_.store_path_root);
  const std::int64_t index_files = layout_.index_files();
  if (index_files > 0) {
    std::error_code missing;
    for (const auto& file :
         std::filesystem::directory_iterator(path_of(store_.index_path()), missing)) {
      if (index_files == 1 || file.path().string() > index_path_of(index_files - 2))
        std::filesystem::remove(file.path());
    }
    write_index(index_files - 1);
  }
  const std::int64_t last = layout_.messages() - 1;
  const std::int64_t safe = kind == StopKind::crash ? layout_.checkpointed_message() : last;
  const std::int64_t indexed = layout_.messages_in_full_indexes();
  SparseOutput(root + "/checkpoint", kCheckpointBytes)
      .append(encode_checkpoint({.physical_ms = store_ms_of(safe),
                                 .logics_ms = store_ms_of(safe),
                                 .index_ms = indexed > 0 ? store_ms_of(indexed - 1) : 0,
                                 .confirm_offset = layout_.offset_of(last),
                                 .logics_offset = layout_.offset_of(safe)}));
  std::filesystem::remove(root + "/abort");
  if (kind == StopKind::crash) SparseOutput(root + "/abort", 0).append(as_byte_span("1"));
  faults::checked_call(::syncfs(open_to_read(root).get()), "syncfs");
}

void AgedFiles::evict() const {
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root_)) {
    if (!entry.is_regular_file()) continue;
    const int error = ::posix_fadvise(open_to_read(entry.path()).get(), 0, 0, POSIX_FADV_DONTNEED);
    if (error != 0) throw std::system_error(error, std::generic_category(), entry.path().string());
  }
}

}  // namespace drydock::scenarios
