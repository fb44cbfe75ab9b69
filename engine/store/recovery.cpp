#include "engine/store/recovery.hpp"

#include <algorithm>

#include "engine/store/clean_pages.hpp"
#include "engine/store/record_reader.hpp"
#include "engine/types/known_losses.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock {

namespace {

// Whether the queues are taken for complete after an orderly stop.
bool trusts_queues(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::clean_start_trusts_queues) &&
         behaviour.faithful(BehaviourSwitch::recovery_skips_record_at_queue_end);
}

}  // namespace

std::int64_t recovery_timestamp(const CheckpointFields& checkpoint, IndexNeeds index) {
  constexpr std::int64_t kMarginMs = 3000;
  const std::int64_t newest_ms = std::min(checkpoint.physical_ms, checkpoint.logics_ms);
  const std::int64_t recovery_ms = std::max<std::int64_t>(0, newest_ms - kMarginMs);
  if (index == IndexNeeds::nothing) return recovery_ms;
  return std::min(recovery_ms, std::max<std::int64_t>(0, checkpoint.index_ms));
}

std::size_t normal_start_file(std::span<const PhysicalOffset> starts, std::int64_t max_physical) {
  std::size_t start = 0;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    if (starts[i].value() <= max_physical) start = i;
  }
  return start;
}

bool abnormal_start_matches(std::span<const std::byte> front, std::int64_t recovery_ms) {
  const std::optional<std::int64_t> stored = first_store_timestamp(front);
  return stored && *stored <= recovery_ms;
}

RecoveryStep recovery_step(const RecordCheck& check, bool has_next) {
  if (check.good()) return RecoveryStep::accept;
  if (check.blank() && has_next) return RecoveryStep::next_file;
  return RecoveryStep::stop;
}

bool dispatches_again(StopKind last_stop, PhysicalOffset physical, std::int64_t known_to,
                      Behaviour behaviour) {
  if (last_stop == StopKind::orderly && trusts_queues(behaviour)) return false;
  if (last_stop == StopKind::crash || physical.value() > known_to) return true;
  return physical.value() == known_to &&
         behaviour.hardened(BehaviourSwitch::recovery_skips_record_at_queue_end);
}

namespace {

constexpr int kFlushRoundsMax = 1000;  // Each one moves on by a file, so far fewer are needed.

// Follows records from the front of file `first` to where the log ends.
class Walk {
 public:
  Walk(Worker& worker, StoreParts& parts, const RecoveryOptions& options, std::int64_t known_to,
       PhysicalOffset limit)
      : worker_(worker), parts_(parts), options_(options), known_to_(known_to), limit_(limit) {}

  Task<Result<void>> run(std::size_t first) {
    const auto& files = parts_.log.files().files();
    for (std::size_t i = first; i < files.size(); ++i) {
      const LogFilePointer file = files[i];
      result_.end = end_without_headers_ = file->start;
      if (is_confirmed(file->start)) result_.dispatched_to = file->start;
      Result<bool> next = co_await walk_file(file, i + 1 < files.size());
      if (!next) co_return next.error();
      if (!*next) break;
    }
    co_return Result<void>();
  }
  const RecoveryResult& result() const { return result_; }
  // Returns the end as DLedgerCommitLog computes it, which leaves out the headers of the last
  // file's entries (apache/rocketmq#9084).
  PhysicalOffset end_without_headers() const { return end_without_headers_; }

 private:
  bool is_confirmed(PhysicalOffset end) const { return end <= options_.confirmed.value_or(end); }

  // True: go on with the next file.
  Task<Result<bool>> walk_file(LogFilePointer file, bool has_next) {
    const bool trusting = options_.bugs.has(SeededBug::recovery_keeps_torn_record);
    RecordReader reader(worker_, file,
                        trusting ? ContentCheck::lengths_only : options_.content_check,
                        options_.entries.has_value());
    std::int64_t at = 0;
    for (;;) {
      if (file->start + at >= limit_) co_return false;
      RecordView view;
      Result<RecordCheck> checked = co_await reader.check(at, file->size, view);
      if (!checked) co_return checked.error();
      if (checked->fault == RecordFault::buffer_too_short) {
        Result<bool> blank = co_await passes_for_blank(file, at);
        if (!blank) co_return blank.error();
        if (*blank) co_return has_next;
      }
      if (trusting && checked->size > 0) checked->success = true;
      switch (recovery_step(*checked, has_next)) {
        case RecoveryStep::next_file: co_return true;
        case RecoveryStep::stop: refuse(*checked); co_return false;
        case RecoveryStep::accept: break;
      }
      if (reader.record_bytes(*checked) == 0) {
        at += checked->size;
        result_.end = file->start + at;
        continue;
      }
      const DispatchRequest request =
          parts_.dispatcher.request_of(view, reader.record_bytes(*checked));
      Result<void> accepted = co_await accept(request);
      if (!accepted) co_return accepted.error();
      if (!options_.confirmed) parts_.checkpoint.set_confirm_offset(file->start + at);
      parts_.log.note_store_ms(request.store_ms);
      at += checked->size;
      result_.end = file->start + at;
      if (is_confirmed(result_.end)) result_.dispatched_to = result_.end;
      end_without_headers_ = end_without_headers_ + reader.record_bytes(*checked);
      result_.last_store_ms = request.store_ms;
      ++result_.records;
    }
  }

  // 5.3.0 does not compare the length of a record with the rest of its file. A message fails a
  // later check then, but of a blank record only the magic is looked at.
  Task<Result<bool>> passes_for_blank(LogFilePointer file, std::int64_t at) {
    if (!options_.behaviour.has(ReleaseRule::accepts_overlong_blank)) co_return false;
    if (file->size - at < kBlankBytes) co_return false;
    Result<ByteChain> loaded = co_await file->map->load(worker_, at, kBlankBytes);
    if (!loaded) co_return loaded.error();
    const SharedBytes bytes = loaded->flatten();
    co_return read_big_endian<std::uint32_t>(bytes.data() + 4) == kMagicBlank;
  }

  Task<Result<void>> accept(DispatchRequest request) {
    // After a clean shutdown, RocketMQ also dispatches unconfirmed records.
    const bool confirmed_only =
        options_.last_stop == StopKind::crash ||
        options_.behaviour.hardened(BehaviourSwitch::recovery_skips_record_at_queue_end);
    if (confirmed_only && !is_confirmed(request.unit.end())) co_return Result<void>();
    const bool again =
        dispatches_again(options_.last_stop, request.unit.physical, known_to_, options_.behaviour);
    if (!again || options_.bugs.has(SeededBug::dispatch_skips_tail)) co_return Result<void>();
    Result<void> dispatched = co_await parts_.dispatcher.dispatch(worker_, request);
    co_return dispatched;
  }

  void refuse(const RecordCheck& check) {
    result_.fault = check.fault;
    result_.refused_bytes = check.success ? 0 : std::max(check.declared_bytes, 0);
    const bool half = check.fault == RecordFault::body_crc ||
                      check.fault == RecordFault::property_crc ||
                      check.fault == RecordFault::length_mismatch;
    parts_.context.observer.check(RunProperty::recovery_cuts_torn_record, half);
    if (half && options_.bugs.has(SeededBug::promotion_keeps_half_message)) {
      result_.end = result_.end + result_.refused_bytes;
    }
  }

  Worker& worker_;
  StoreParts& parts_;
  const RecoveryOptions& options_;
  std::int64_t known_to_;
  PhysicalOffset limit_;
  PhysicalOffset end_without_headers_;
  RecoveryResult result_;
};

std::string describe(const RecoveryResult& result) {
  std::string line = "recovered: " + std::to_string(result.records) + " records, the log ends at " +
                     std::to_string(result.end.value());
  if (result.fault != RecordFault::none) {
    line += " (";
    line += name_of(result.fault);
    line += ")";
  }
  return line;
}

// `known`: the file in which the queues end.
Task<Result<std::size_t>> orderly_start_file(Worker& worker, StoreParts& parts,
                                             RecoveryOptions options, std::size_t known) {
  constexpr std::size_t kLastFiles = 3;
  const auto& files = parts.log.files().files();
  if (trusts_queues(options.behaviour)) co_return files.size() - std::min(kLastFiles, files.size());
  if (!options.behaviour.has(ReleaseRule::clean_start_checks_first_record)) co_return known;
  for (std::size_t i = known; i > 0; --i) {
    const LogFilePointer file = files[i];
    RecordReader reader(worker, file, options.content_check, options.entries.has_value());
    RecordView view;
    Result<RecordCheck> first = co_await reader.check(0, file->size, view);
    if (!first) co_return first.error();
    if (first->good()) co_return i;
  }
  co_return std::size_t{0};
}

// Returns the bytes of a file's first record up to its store time.
Task<Result<ByteChain>> load_front(Worker& worker, LogFilePointer file, bool in_entries) {
  const std::int64_t record_at = in_entries ? kEntryHeaderBytes : 0;
  const std::int64_t length = std::min(kFirstTimestampBytes, file->size - record_at);
  Result<ByteChain> front = co_await file->map->load(worker, record_at, length);
  co_return front;
}

// Returns true if RocketMQ 5.3.4 or later may start in the file whose first record has this store
// time and offset.
bool may_start_at(std::int64_t store_ms, std::int64_t offset, const StoreParts& parts,
                  const RecoveryOptions& options) {
  const CheckpointFields& checkpoint = parts.checkpoint.fields();
  if (store_ms == 0) return false;
  if (options.index == IndexNeeds::every_message && store_ms > checkpoint.index_ms) return false;
  if (options.last_stop == StopKind::orderly) return offset <= parts.queues.known_to();
  if (!options.behaviour.has(ReleaseRule::checkpoint_has_offset))
    return store_ms <= recovery_timestamp(checkpoint, IndexNeeds::nothing);
  return checkpoint.logics_offset > 0 ? offset <= checkpoint.logics_offset
                                      : store_ms <= checkpoint.logics_ms;
}

// Since 5.3.4, CommitLog checks the whole first record of a file. Since 5.4.0, it goes back by at
// most commitLogRecoverMaxNum files. DLedgerCommitLog has neither rule.
Task<Result<std::size_t>> checked_start_file(Worker& worker, StoreParts& parts,
                                             RecoveryOptions options) {
  constexpr std::size_t kFilesByDefault = 10;
  const auto& files = parts.log.files().files();
  std::size_t earliest = 0;
  if (options.behaviour.has(ReleaseRule::recovery_limits_files) && !options.entries) {
    const std::size_t most =
        options.files_max > 0 ? static_cast<std::size_t>(options.files_max) : kFilesByDefault;
    earliest = files.size() - std::min(most, files.size());
  }
  for (std::size_t i = files.size() - 1; i > earliest; --i) {
    const LogFilePointer file = files[i];
    if (options.entries) {
      Result<ByteChain> front = co_await load_front(worker, file, true);
      if (!front) co_return front.error();
      const std::int64_t store_ms = first_store_timestamp(front->flatten().span()).value_or(0);
      if (may_start_at(store_ms, file->start.value() + kEntryHeaderBytes, parts, options))
        co_return i;
      continue;
    }
    RecordReader reader(worker, file, options.content_check, false);
    RecordView view;
    Result<RecordCheck> first = co_await reader.check(0, file->size, view);
    if (!first) co_return first.error();
    if (first->good() && may_start_at(view.store_ms, view.physical_offset, parts, options))
      co_return i;
  }
  co_return earliest;
}

Task<Result<void>> recover_queues(Worker& worker, ConsumeQueues& queues, std::int32_t threads) {
  if (threads > 0) return queues.recover_concurrently(threads);
  return queues.recover(worker);
}

Task<Result<std::size_t>> find_start_file(Worker& worker, StoreParts& parts,
                                          RecoveryOptions options) {
  const auto& files = parts.log.files().files();
  std::vector<PhysicalOffset> starts;
  for (const LogFilePointer& file : files) starts.push_back(file->start);
  if (options.behaviour.has(ReleaseRule::recovery_checks_start_file) &&
      options.behaviour.faithful(BehaviourSwitch::checkpoint_ahead_of_queues) &&
      !options.bugs.has(SeededBug::recovery_starts_at_newest_file)) {
    Result<std::size_t> start = co_await checked_start_file(worker, parts, options);
    if (!start || !options.indexed_to || options.last_stop == StopKind::orderly) co_return start;
    co_return std::min(*start, normal_start_file(starts, options.indexed_to->value()));
  }
  if (options.last_stop == StopKind::orderly) {
    const std::size_t known = normal_start_file(starts, parts.queues.known_to());
    Result<std::size_t> start = co_await orderly_start_file(worker, parts, options, known);
    co_return start;
  }
  std::int64_t recovery_ms = recovery_timestamp(parts.checkpoint.fields(), options.index);
  std::size_t latest = files.size() - 1;
  if (options.indexed_to) latest = normal_start_file(starts, options.indexed_to->value());
  if (options.bugs.has(SeededBug::recovery_starts_at_newest_file)) {
    recovery_ms = INT64_MAX;
    latest = files.size() - 1;
  }
  for (std::size_t i = latest + 1; i-- > 1;) {
    const LogFilePointer file = files[i];
    Result<ByteChain> front = co_await load_front(worker, file, options.entries.has_value());
    if (!front) co_return front.error();
    if (abnormal_start_matches(front->flatten().span(), recovery_ms)) co_return i;
  }
  co_return std::size_t{0};
}

bool damages_queues(const RecoveryOptions& options) {
  return options.entries && dledger_damages_queues(options.behaviour);
}

// Returns true if DLedger's recovery dispatches no record.
bool skips_walk(const RecoveryOptions& options) {
  const Behaviour& behaviour = options.behaviour;
  return options.entries && behaviour.faithful(BehaviourSwitch::dledger_recovery_damages_queues) &&
         (behaviour.has(ReleaseRule::dledger_recovery_dispatches_nothing) ||
          behaviour.has(ReleaseRule::dledger_recovery_rejects_records));
}

// Returns the offset up to which the entries are known to be committed. If recovery does not damage
// the queues, that includes every entry that they have.
PhysicalOffset committed_end(const RecoveryOptions& options, std::int64_t known_to) {
  const auto [committed, end] = *options.entries;
  return damages_queues(options) ? committed : std::clamp(PhysicalOffset(known_to), committed, end);
}

// Returns the offset at which the walk stops, even if good records follow.
PhysicalOffset walk_limit(const RecoveryOptions& options, std::int64_t known_to) {
  if (!options.entries) return PhysicalOffset(INT64_MAX);
  const bool all = options.last_stop == StopKind::crash && damages_queues(options);
  return all ? options.entries->end : committed_end(options, known_to);
}

template <class Offset>
Task<Result<void>> rewrite_from(Worker& worker, const MappedFileQueue<Offset>& queue,
                                std::size_t first) {
  for (std::size_t i = first; i < queue.files().size(); ++i) {
    Result<void> rewritten = co_await rewrite_cached_pages(worker, *queue.files()[i]->map);
    if (!rewritten) co_return rewritten;
  }
  co_return Result<void>();
}

// The seeded bug's: the last file is there, and nothing is written in it.
Task<Result<bool>> ends_with_unfinished_file(Worker& worker, StoreParts& parts) {
  const LogFilePointer last = parts.log.files().files().back();
  Result<ByteChain> front = co_await last->map->load(worker, 0, kFirstTimestampBytes);
  if (!front) co_return front.error();
  const SharedBytes bytes = front->flatten();
  co_return std::ranges::all_of(bytes.span(), [](std::byte b) { return b == std::byte(); });
}

// Returns the offset that recovery takes for the end of the queues when it decides whether to
// truncate them. `known_to` is their end before recovery dispatched anything.
std::int64_t assumed_queues_end(const StoreParts& parts, const RecoveryOptions& options,
                                std::int64_t known_to) {
  if (options.bugs.has(SeededBug::recovery_keeps_units_behind_log)) return -1;
  if (!options.behaviour.has(ReleaseRule::recovery_checks_start_file)) return known_to;
  if (!damages_queues(options)) return parts.queues.known_to();
  if (!options.behaviour.has(ReleaseRule::checkpoint_has_offset) ||
      options.last_stop == StopKind::orderly)
    return known_to;
  // Source: ConsumeQueueStore.getDispatchFromPhyOffset and truncateDirty.
  return std::min(parts.checkpoint.fields().logics_offset, parts.queues.known_to());
}

// Truncates the queues at `queues_at` if they reach it, and then the log at `end`. The queues must
// be truncated only once: each truncation scans their files, and would find removed entries again.
Task<Result<void>> cut(Worker& worker, StoreParts& parts, PhysicalOffset end,
                       PhysicalOffset queues_at, std::int64_t queues_end) {
  co_await parts.context.chaos.reach(CrashPoint::store_recovery_before_truncate);
  if (queues_end >= queues_at.value()) {
    parts.context.observer.reached(RunProperty::recovery_cuts_queues);
    Result<void> queues = co_await parts.queues.truncate(worker, queues_at);
    if (!queues) co_return queues;
  }
  co_await parts.context.chaos.reach(CrashPoint::store_recovery_between_truncations);
  Result<void> log = co_await parts.log.truncate(worker, end);
  if (!log) co_return log;
  co_await parts.context.chaos.reach(CrashPoint::store_recovery_after_truncate);
  co_return Result<void>();
}

}  // namespace

Task<Result<RecoveryResult>> recover_store(Worker& worker, StoreParts& parts,
                                           RecoveryOptions options) {
  Observer& observer = parts.context.observer;
  const bool after_crash = options.last_stop == StopKind::crash;
  parts.log.note_store_ms(parts.checkpoint.fields().logics_ms);
  const bool rewrites =
      after_crash && options.behaviour.hardened(BehaviourSwitch::recovery_trusts_clean_pages);
  for (std::size_t i = 0; rewrites && i < parts.queues.count(); ++i) {
    Result<void> rewritten = co_await rewrite_from(worker, parts.queues.at(i).files(), 0);
    if (!rewritten) co_return rewritten.error();
  }
  Result<void> queues = co_await recover_queues(worker, parts.queues, options.queue_threads);
  if (!queues) co_return queues.error();
  if (parts.log.files().files().empty()) {
    observer.event(EventName::store_recovery_started, 0);
    Result<void> destroyed = co_await parts.queues.destroy(worker);
    if (!destroyed) co_return destroyed.error();
    observer.event(EventName::store_recovery_finished, 0);
    co_return RecoveryResult();
  }
  if (options.behaviour.hardened(BehaviourSwitch::queue_gap_shifts_numbers)) {
    // So that each queue knows whether anything is left of it.
    Result<void> corrected = co_await parts.queues.correct_min(worker, parts.log.min_offset());
    if (!corrected) co_return corrected.error();
  }
  if (options.bugs.has(SeededBug::load_refuses_unfinished_file)) {
    Result<bool> unfinished = co_await ends_with_unfinished_file(worker, parts);
    if (!unfinished) co_return unfinished.error();
    if (*unfinished) co_return ErrorCode::invalid_argument;
  }
  Result<std::size_t> start = co_await find_start_file(worker, parts, options);
  if (!start) co_return start.error();
  const PhysicalOffset limit = walk_limit(options, parts.queues.known_to());
  while (*start > 0 && parts.log.files().files()[*start]->start >= limit) --*start;
  observer.event(EventName::store_recovery_started,
                 parts.log.files().files()[*start]->start.value());
  if (rewrites) {
    Result<void> rewritten = co_await rewrite_from(worker, parts.log.files(), *start);
    if (!rewritten) co_return rewritten.error();
  }

  const std::int64_t known_to = parts.queues.known_to();
  Walk walk(worker, parts, options, known_to, skips_walk(options) ? PhysicalOffset() : limit);
  Result<void> walked = co_await walk.run(*start);
  if (!walked) co_return walked.error();
  const bool flushes_queues =
      !options.behaviour.has(ReleaseRule::recovery_leaves_queues_unflushed) ||
      options.behaviour.legacy_timing() ||
      options.behaviour.hardened(BehaviourSwitch::checkpoint_ahead_of_queues);
  if (after_crash && flushes_queues) {
    Result<void> flushed = co_await parts.queues.flush(worker, 0, kFlushRoundsMax);
    const bool heeds = options.behaviour.hardened(BehaviourSwitch::flush_error_advances_position);
    if (!flushed && (heeds || flushed.error().code() == ErrorCode::cancelled)) {
      co_return flushed.error();
    }
  }
  RecoveryResult result = walk.result();
  result.start = parts.log.files().files()[*start]->start;
  if (options.confirmed && *options.confirmed < result.start) {
    // A confirm offset can lie inside a record, but the start of its file cannot.
    const LogFilePointer file = parts.log.files().find(*options.confirmed);
    result.dispatched_to = file != nullptr ? file->start : parts.log.min_offset();
  }
  if (options.entries) {
    const PhysicalOffset committed = committed_end(options, known_to);
    result.dispatched_to = skips_walk(options) ? committed : std::min(result.end, committed);
    result.end = options.entries->end;
  }
  if (after_crash && options.bugs.has(SeededBug::recovery_appends_behind_hole)) {
    const std::int64_t pages = (result.end.value() + kPageBytes - 1) / kPageBytes;
    result.end = PhysicalOffset(pages * kPageBytes);
  }
  observer.check(RunProperty::recovery_after_orderly_stop, !after_crash);
  observer.check(RunProperty::recovery_skips_files, after_crash && *start > 0);
  const PhysicalOffset queues_at =
      after_crash && damages_queues(options) ? walk.end_without_headers() : result.end;
  const std::int64_t queues_end = assumed_queues_end(parts, options, known_to);
  Result<void> done = co_await cut(worker, parts, result.end, queues_at, queues_end);
  if (!done) co_return done.error();
  observer.event(EventName::store_recovery_finished, result.end.value(), result.refused_bytes);
  observer.log(LogLevel::info, describe(result));
  co_return result;
}

}  // namespace drydock
