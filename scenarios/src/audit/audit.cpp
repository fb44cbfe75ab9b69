#include "scenarios/src/audit/audit.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "engine/runtime/sync.hpp"
#include "scenarios/src/audit/log_walk.hpp"
#include "scenarios/src/audit/queue_files.hpp"
#include "scenarios/src/audit/record_decoder.hpp"
#include "scenarios/src/workload/admin_programs.hpp"

namespace drydock::scenarios {
namespace {

// A message may be acknowledged before it is in its queue: dispatch follows the log within some
// milliseconds.
constexpr Duration kDispatchTime = Duration::s(1);
// Unless it waits for a disk or for memory: then it is looked at so often.
constexpr Duration kLookInterval = Duration::ms(100);
// More than a record of the default maxMessageSize.
constexpr std::int64_t kPieceBytes = 5 << 20;

// Returns the copies in log order. Those before `middle` are in that order, and so are the others.
reports::PackedTable<reports::StoredCopy> merged(
    const reports::PackedTable<reports::StoredCopy>& copies, std::size_t middle) {
  reports::PackedTable<reports::StoredCopy> all;
  for (std::size_t left = 0, right = middle; all.size() < copies.size();) {
    const bool takes_left =
        right == copies.size() ||
        (left < middle && copies[left].physical_offset <= copies[right].physical_offset);
    all.push_back(copies[takes_left ? left++ : right++]);
  }
  return all;
}

class Audit {
 public:
  Audit(Context& context, AuditRequest request, reports::FinalStore& store)
      : context_(context),
        worker_(context.workers.add("judge")),
        request_(std::move(request)),
        store_(store),
        names_(store) {}

  Task<void> run() {
    if (request_.pool_owner) {
      store_.note =
          "the broker did not report that its log is complete; read its own log, or with a "
          "transient pool lengthen phases.judge";
      const Result<std::int64_t> end =
          co_await await_empty_pool(context_, *request_.pool_owner, request_.bypasses_pool);
      if (!end) co_return;
      request_.end_offset = *end;
    }
    Result<void> slept = co_await sleep_for(context_.clock, kDispatchTime);
    if (!slept) co_return;
    const bool dispatched = co_await wait_for_dispatch();
    if (!dispatched) co_return;
    store_.read_at_ms = context_.clock.wall_now().count_ms();
    const bool log = co_await read_log();
    if (!log) co_return;
    std::vector<QueueEntries> queues;
    const QueueFilesRequest files{request_.consume_queue_path, whole_entries()};
    const bool read = co_await read_queues(context_, worker_, files, names_, store_, queues);
    if (!read) co_return;
    if (queues.empty() && store_.copies.size() > 0) {
      const bool in_rocksdb = co_await has_queues_in_rocksdb();
      if (in_rocksdb) count_all_as_queued();
    }
    const bool followed = co_await follow_into_damage(queues);
    if (!followed) co_return;
    std::vector<std::int64_t> ends = ends_in_log(store_);
    for (const QueueEntries& queue : queues) {
      check_queue(queue, ends[static_cast<std::size_t>(queue.queue)], store_);
    }
    if (request_.consume) {
      const bool consumed = co_await request_.consume(context_, store_);
      if (!consumed) co_return;
    }
    if (request_.index) {
      const bool looked_up = co_await check_index(context_, worker_, *request_.index, store_);
      if (!looked_up) co_return;
    }
    store_.read = true;
  }

 private:
  // False: cancelled. Whoever ends the judge before that finds out why it has read nothing.
  Task<bool> wait_for_dispatch() {
    if (!request_.dispatching) co_return true;
    // A commit that has just ended is dispatched only at the next poll, so wait once more after it.
    for (bool was_busy = false;;) {
      const bool busy = request_.dispatching();
      if (!std::exchange(was_busy, busy) && !busy) break;
      store_.note = "the broker was still committing or dispatching its log; lengthen phases.judge";
      Result<void> slept = co_await sleep_for(context_.clock, kLookInterval);
      if (!slept) co_return false;
    }
    store_.note.clear();
    co_return true;
  }

  // The releases differ in the name of that directory.
  Task<bool> has_queues_in_rocksdb() {
    for (const char* const file : {"/CURRENT", "_rocksdb/CURRENT"}) {
      const Result<FileInfo> found =
          co_await context_.files.info(worker_, request_.consume_queue_path + file);
      if (found) co_return true;
    }
    co_return false;
  }
  // Only a read through the broker can then show that an entry is missing.
  void count_all_as_queued() {
    for (std::size_t i = 0; i < store_.copies.size(); ++i)
      store_.copies.update(i, [](reports::StoredCopy& copy) { copy.in_queue = copy.queue >= 0; });
  }

  // Configured sizes are rounded up.
  std::int64_t whole_entries() const {
    return (request_.queue_file_bytes + kQueueEntryBytes - 1) / kQueueEntryBytes * kQueueEntryBytes;
  }

  Task<bool> read_log() {
    Result<std::vector<FileInfo>> files =
        co_await context_.files.list(worker_, request_.commit_log_path);
    if (!files) co_return failed("list", request_.commit_log_path, files.error());
    const std::int64_t expired_to = request_.begin_offset ? request_.begin_offset() : 0;
    store_.begin_offset = expired_to;
    std::int64_t next = -1;
    for (const FileInfo& info : *files) {
      const std::int64_t begin = position_of_name(info.name);
      if (info.is_directory || begin < expired_to) continue;
      if (begin >= request_.end_offset) break;
      if (next < 0) store_.begin_offset = begin;
      if (next >= 0 && begin != next)
        store_.damaged.push_back({next, begin - next, "files are missing"});
      log_files_.push_back({begin, request_.commit_log_path + "/" + info.name});
      const bool read = co_await walk_file(log_files_.back());
      if (!read) co_return false;
      next = begin + request_.file_bytes;
    }
    const std::int64_t from = std::max(next, expired_to);
    if (request_.end_offset > from) {
      store_.damaged.push_back({from, request_.end_offset - from, "the last files are missing"});
    }
    store_.end_offset = request_.end_offset;
    co_return true;
  }

  struct LogFile {
    std::int64_t begin;
    std::string path;
  };

  Task<bool> walk_file(LogFile file) {
    std::int64_t at = file.begin;
    // A piece at a time: all but the front of a file may be one blank record.
    while (end_of(file) - at > kPieceBytes) {
      Result<ByteChain> piece = co_await read(file, at - file.begin, kPieceBytes);
      if (!piece) co_return failed("read", file.path, piece.error());
      const std::size_t damaged_before = store_.damaged.size();
      const WholeMessages whole = walk_whole_messages(at, *piece);
      if (store_.damaged.size() > damaged_before) {
        store_.damaged.back().bytes = end_of(file) - store_.damaged.back().physical_offset;
        co_return true;
      }
      at += static_cast<std::int64_t>(whole.bytes);
      if (at + whole.blank_bytes == end_of(file)) co_return true;
      if (whole.bytes == 0) break;
    }
    const std::int64_t length = end_of(file) - at;
    Result<ByteChain> bytes = co_await read(file, at - file.begin, length);
    if (!bytes) co_return failed("read", file.path, bytes.error());
    const auto present = static_cast<std::int64_t>(bytes->size());
    if (present != length) {
      store_.damaged.push_back({at + present, length - present, "the file ends early"});
    }
    const std::size_t damaged_before = store_.damaged.size();
    const auto walked = static_cast<std::int64_t>(walk_whole_messages(at, *bytes).bytes);
    if (store_.damaged.size() > damaged_before) {
      store_.damaged.back().bytes = at + present - store_.damaged.back().physical_offset;
    } else {
      walk_log_file(at + walked, window_, names_, store_, request_.key_of);
    }
    co_return true;
  }

  // Walks the whole messages at the start of `bytes`, in a window that fits the processor's cache.
  // Unless it finds damage, the other bytes are in `window_` afterwards.
  WholeMessages walk_whole_messages(std::int64_t at, const ByteChain& bytes) {
    const std::size_t damaged_before = store_.damaged.size();
    WholeMessages all;
    window_.clear();
    for (const SharedBytes& piece : bytes.pieces()) {
      window_.insert(window_.end(), piece.span().begin(), piece.span().end());
      const WholeMessages whole = whole_messages(window_);
      walk_log_file(at + static_cast<std::int64_t>(all.bytes),
                    std::span(window_).first(whole.bytes), names_, store_, request_.key_of);
      if (store_.damaged.size() > damaged_before) break;
      window_.erase(window_.begin(), window_.begin() + static_cast<std::ptrdiff_t>(whole.bytes));
      all = {all.bytes + whole.bytes, whole.blank_bytes};
    }
    return all;
  }

  // Readers do not walk the log: behind a damaged record they still get what an entry leads to.
  Task<bool> follow_into_damage(const std::vector<QueueEntries>& queues) {
    std::vector<QueueEntry> into;
    for (const QueueEntries& queue : queues) {
      std::ranges::copy_if(
          queue.entries, std::back_inserter(into), [this](const QueueEntry& entry) {
            return entry.present() && !entry.filler() && damaged(entry.physical_offset);
          });
    }
    std::ranges::sort(into, {}, &QueueEntry::physical_offset);
    const std::size_t walked = store_.copies.size();
    std::int64_t last = -1;
    for (const QueueEntry& entry : into) {
      if (std::exchange(last, entry.physical_offset) == entry.physical_offset) continue;
      const bool read = co_await read_message(entry);
      if (!read) co_return false;
    }
    if (store_.copies.size() > walked) store_.copies = merged(store_.copies, walked);
    co_return true;
  }

  bool damaged(std::int64_t physical_offset) const {
    return std::ranges::any_of(store_.damaged, [&](const reports::DamagedRange& range) {
      return physical_offset >= range.physical_offset &&
             physical_offset < range.physical_offset + range.bytes;
    });
  }

  Task<bool> read_message(QueueEntry entry) {
    const auto found = std::ranges::find_if(log_files_, [&](const LogFile& candidate) {
      return candidate.begin <= entry.physical_offset && entry.physical_offset < end_of(candidate);
    });
    if (found == log_files_.end()) co_return true;
    const LogFile file = *found;
    const std::int64_t at = entry.physical_offset - file.begin;
    const std::int64_t length =
        std::min<std::int64_t>(entry.record_bytes, end_of(file) - entry.physical_offset);
    Result<ByteChain> bytes = co_await read(file, at, length);
    if (!bytes) co_return failed("read", file.path, bytes.error());
    add_message_at(entry.physical_offset, bytes->flatten().span(), names_, store_, request_.key_of);
    co_return true;
  }

  std::int64_t end_of(const LogFile& file) const {
    return std::min(file.begin + request_.file_bytes, request_.end_offset);
  }

  Task<Result<ByteChain>> read(LogFile file, std::int64_t at, std::int64_t length) {
    const OpenOptions options{.mode = OpenMode::read_only};
    Result<std::unique_ptr<File>> opened =
        co_await context_.files.open(worker_, file.path, options);
    if (!opened) co_return opened.error();
    co_return co_await (*opened)->read_at(worker_, at, length);
  }

  bool failed(const char* what, const std::string& path, Error error) {
    store_.note =
        std::string(what) + " " + path + ": " + std::string(drydock::name_of(error.code()));
    return false;
  }

  Context& context_;
  Worker& worker_;
  AuditRequest request_;
  reports::FinalStore& store_;
  QueueNames names_;
  std::vector<std::byte> window_;
  std::vector<LogFile> log_files_;  // Of those that the log has, in order.
};

}  // namespace

Task<void> run_audit(Context& context, AuditRequest request, reports::FinalStore& store) {
  Audit audit(context, std::move(request), store);
  co_await audit.run();
}

}  // namespace drydock::scenarios
