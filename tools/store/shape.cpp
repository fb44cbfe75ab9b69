#include "tools/store/shape.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "engine/types/present.hpp"
#include "scenarios/src/audit/queue_entry.hpp"
#include "scenarios/src/audit/record_decoder.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/store/files.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

struct QueueTotals {
  std::int64_t queues = 0;
  std::int64_t file_bytes = 0;
  std::int64_t messages = 0;  // The entries whose records are still in the log.
  std::int64_t scanned = 0;   // The entries in the last three files of each queue.
  scenarios::QueueEntry newest;
};

std::vector<std::string> subdirectories_of(const std::string& directory) {
  std::vector<std::string> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    if (std::error_code unknown; entry->is_directory(unknown)) found.push_back(entry->path());
  }
  if (!error) return found;
  throw scenarios::InputError(
      printable(fmt::format("{}: cannot be read: {}", directory, error.message())));
}

// Expired entries are at the start of a queue, and only its last file is partly filled. The files
// between are not opened, because each access makes the kernel read ahead.
void add_queue_totals(const std::string& directory, std::int64_t log_begin, QueueTotals& totals) {
  std::vector<LogFile> files = list_log(directory);
  std::erase_if(files, [](const LogFile& file) {
    return !file.begin || file.bytes < scenarios::kQueueEntryBytes;
  });
  if (files.empty()) return;
  ++totals.queues;
  bool all_expired = true;
  for (std::size_t i = 0; i < files.size(); ++i) {
    totals.file_bytes = std::max(totals.file_bytes, files[i].bytes);
    std::int64_t present = files[i].bytes / scenarios::kQueueEntryBytes;
    std::int64_t expired = 0;
    if (all_expired || i + 1 == files.size()) {
      const MappedInput input(files[i].path);
      const auto entry = [&input](std::int64_t number) {
        return scenarios::decode_queue_entry(
            input.bytes().subspan(static_cast<std::size_t>(number * scenarios::kQueueEntryBytes)));
      };
      const auto count_while = [](std::int64_t size, const auto& holds) {
        std::int64_t low = 0;
        while (low < size) {
          const std::int64_t middle = low + (size - low) / 2;
          if (holds(middle)) {
            low = middle + 1;
          } else {
            size = middle;
          }
        }
        return low;
      };
      present = count_while(std::ssize(input.bytes()) / scenarios::kQueueEntryBytes,
                            [&](std::int64_t number) { return entry(number).present(); });
      expired = count_while(present, [&](std::int64_t number) {
        return entry(number).filler() || entry(number).physical_offset < log_begin;
      });
      if (present > expired && entry(present - 1).physical_offset >= totals.newest.physical_offset)
        totals.newest = entry(present - 1);
    }
    all_expired = present == expired;
    totals.messages += present - expired;
    if (i + 3 >= files.size()) totals.scanned += present;
  }
}

std::int64_t store_ms_at(const StoreFiles& log, std::int64_t offset) {
  for (const LogFile& file : log.files) {
    if (offset < present(file.begin) || offset - present(file.begin) >= file.bytes) continue;
    const MappedInput input(file.path);
    const scenarios::DecodedRecord record = scenarios::decode_record(input.bytes().subspan(
        std::min(static_cast<std::size_t>(offset - present(file.begin)), input.bytes().size())));
    if (record.kind == scenarios::DecodedRecord::Kind::message)
      return std::max<std::int64_t>(record.store_ms, 0);
  }
  throw scenarios::InputError(printable(
      fmt::format("{}: the log has no record at offset {}; check it with drydock store verify",
                  log.root, offset)));
}

// Chooses the number of busy queues with which recovery reads as many entries as in the real store.
// Returns the number that it then reads.
std::int64_t fit_busy_queues(scenarios::AgedStore& store, const StoreConfiguration& sizes,
                             std::int64_t scanned) {
  scenarios::AgedStore candidate = store;
  std::int64_t best = -1;
  for (candidate.busy_queues = store.queues; candidate.busy_queues > 0; --candidate.busy_queues) {
    const std::int64_t entries = scenarios::AgedLayout(candidate, sizes).scanned_entries();
    if (best >= 0 && std::abs(entries - scanned) >= std::abs(best - scanned)) continue;
    best = entries;
    store.busy_queues = candidate.busy_queues;
  }
  return best;
}

}  // namespace

MeasuredShape measure_shape(const std::string& directory) {
  StoreFiles log = list_store(directory, std::nullopt);
  std::erase_if(log.files, [](const LogFile& file) { return !file.begin; });
  const std::int64_t begin = log.files.empty() ? 0 : present(log.files.front().begin);
  QueueTotals totals;
  for (const std::string& topic : subdirectories_of(directory + "/consumequeue")) {
    for (const std::string& queue : subdirectories_of(topic))
      add_queue_totals(queue, begin, totals);
  }
  if (totals.newest.record_bytes == 0) {
    throw scenarios::InputError(printable(
        directory + ": no file in consumequeue has a message; only file-based queues can be read"));
  }
  const std::int64_t age_ms =
      store_ms_at(log, totals.newest.physical_offset) - store_ms_at(log, begin);

  MeasuredShape shape;
  scenarios::AgedStore& store = shape.store;
  store.log_bytes = totals.newest.physical_offset + totals.newest.record_bytes - begin;
  store.message_bytes =
      std::max(store.log_bytes / totals.messages, scenarios::AgedStore::kMessageBytesMin);
  store.queues = totals.queues;
  store.rate = std::clamp<std::int64_t>(totals.messages * 1000 / std::max<std::int64_t>(age_ms, 1),
                                        1, scenarios::kRateMax);
  StoreConfiguration sizes;
  sizes.mapped_file_size_commit_log = std::max<std::int64_t>(log.file_bytes, 1);
  sizes.mapped_file_size_consume_queue = totals.file_bytes;
  if (store.log_bytes < (1 << 20) ||
      scenarios::AgedLayout(store, sizes).messages() < store.queues) {
    throw scenarios::InputError(
        printable(directory + ": has too few messages to affect a drill; leave out --store"));
  }
  const std::int64_t scanned = fit_busy_queues(store, sizes, totals.scanned);

  const auto note = [&](const std::string& text) {
    shape.ignored.push_back(fmt::format("{}: {}", directory, text));
  };
  note("consumer offsets are not read; for a backlog, add the value store/backlog");
  if (std::abs(scanned - totals.scanned) > totals.scanned / 10) {
    note(fmt::format("recovery reads {} queue entries, but {} in drills", totals.scanned, scanned));
  }
  if (has_files(directory + "/batchconsumequeue")) note("batchconsumequeue is not counted");
  if (log.file_bytes != StoreConfiguration().mapped_file_size_commit_log ||
      totals.file_bytes != StoreConfiguration().mapped_file_size_consume_queue) {
    note(fmt::format("its file sizes ({} and {} bytes) are not used; drills take them from --conf",
                     log.file_bytes, totals.file_bytes));
  }
  return shape;
}

}  // namespace drydock::cli
