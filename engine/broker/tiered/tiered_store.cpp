#include "engine/broker/tiered/tiered_store.hpp"

#include <algorithm>
#include <charconv>

#include "engine/broker/tables/system_topics.hpp"
#include "engine/types/present.hpp"

namespace drydock {

namespace {

constexpr std::string_view kPrefixMember = "\"prefix\":";
// RocketMQ does not upload what is older than this when it first sees a queue.
constexpr Duration kFirstUploadAge = Duration::s(120);
// RocketMQ reads ahead by this many messages for a pull of a single one.
constexpr std::int64_t kReadAheadOfSinglePull = 32;
// This bounds the cache. RocketMQ bounds it by a share of the heap, which is not modelled.
constexpr std::size_t kWindowsPerQueue = 8;

}  // namespace

TieredStore::TieredStore(Context& context, const BrokerConfiguration& configuration,
                         MessageStore& store, ObjectStore& objects)
    : context_(context),
      configuration_(configuration),
      store_(store),
      objects_(objects),
      worker_(context.workers.add("MessageStoreDispatcher")),
      prefix_file_(context, configuration.store, "tieredStorePrefix.json", *this) {}

bool TieredStore::read(std::string_view text) {
  const std::size_t at = text.find(kPrefixMember);
  if (at == std::string_view::npos || !text.ends_with('}')) return false;
  text.remove_prefix(at + kPrefixMember.size());
  return std::from_chars(text.data(), text.data() + text.size(), prefix_).ec == std::errc();
}

std::string TieredStore::write() const {
  return "{" + std::string(kPrefixMember) + std::to_string(prefix_) + "}";
}

Task<void> TieredStore::load() {
  // If the file is unreadable, that is logged, and the uploads begin anew.
  [[maybe_unused]] Result<void> loaded = co_await prefix_file_.load(worker_);
  if (prefix_ != 0) co_return;
  prefix_ = objects_.new_prefix();
  co_await prefix_file_.save(worker_);
}

bool TieredStore::is_tiered(std::string_view topic) const {
  return !is_system_topic(topic) && topic != configuration_.broker_name &&
         topic != configuration_.broker_cluster_name;
}

std::string TieredStore::topic_prefix(std::string_view topic) const {
  return std::to_string(prefix_) + "/" + std::string(topic) + "/";
}

std::string TieredStore::object_name(std::string_view topic, std::int32_t queue_id) const {
  return topic_prefix(topic) + std::to_string(queue_id);
}

QueueOffset TieredStore::min_offset(std::string_view topic, std::int32_t queue_id) const {
  const QueueOffset local = store_.range(topic, queue_id).min;
  const std::optional<ObjectStore::Range> remote = objects_.range(object_name(topic, queue_id));
  return remote ? std::min(local, remote->min) : local;
}

void TieredStore::delete_topic(std::string_view topic) {
  const std::string prefix = topic_prefix(topic);
  objects_.remove(prefix);
  std::erase_if(cache_, [&](const auto& entry) { return entry.first.starts_with(prefix); });
}

Task<void> TieredStore::run(TaskScope& uploads) {
  const Duration interval = configuration_.tiered.upload_interval;
  for (Duration pause = context_.random.first_tick("tiered-uploads", Duration(), interval);;
       pause = interval) {
    Result<void> slept = co_await sleep_for(context_.clock, pause);
    if (!slept) co_return;
    drop_expired_windows();
    for (const ConsumeQueue* const queue : store_.consume_queues().by_name()) {
      if (!is_tiered(queue->topic()) || !queue->has_files()) continue;
      if (!uploading_.insert(object_name(queue->topic(), queue->queue_id())).second) continue;
      uploads.spawn(upload(std::string(queue->topic()), queue->queue_id()));
    }
  }
}

// After an error, the next scan tries again.
Task<void> TieredStore::upload(std::string topic, std::int32_t queue_id) {
  for (bool repeat = true; repeat;) {
    Result<bool> more = co_await upload_batch(topic, queue_id);
    repeat = more && *more;
  }
  uploading_.erase(object_name(topic, queue_id));
}

Task<Result<bool>> TieredStore::upload_batch(std::string topic, std::int32_t queue_id) {
  Result<Mutex::Permit> permit = co_await worker_lock_.lock();
  if (!permit) co_return permit.error();
  const TieredConfiguration& tiered = configuration_.tiered;
  const std::string name = object_name(topic, queue_id);
  const QueueRange local = store_.range(topic, queue_id);
  const std::optional<ObjectStore::Range> remote = objects_.range(name);
  const WallTime now = context_.clock.wall_now();
  if (!remote || remote->max < local.min) {
    const TimeQuery recent{.store_ms = (now - kFirstUploadAge).count_ms()};
    Result<QueueOffset> first = co_await store_.offset_at(worker_, topic, queue_id, recent);
    if (!first) co_return first.error();
    objects_.create(name, *first);
    co_return false;
  }
  Result<std::vector<ConsumeQueueUnit>> next =
      co_await store_.units(worker_, topic, queue_id, remote->max, 1);
  if (!next || next->empty()) co_return false;
  Result<std::optional<StoredMessage>> oldest =
      co_await store_.stored_at(worker_, next->front().physical);
  if (!oldest || !oldest->has_value()) co_return false;
  const bool overdue =
      present(*oldest).view.store_ms < (now - tiered.group_commit_timeout).count_ms();
  const std::int64_t waiting = local.max - remote->max;
  if (tiered.group_commit && !overdue && waiting <= tiered.group_commit_count) co_return false;

  Result<ObjectStore::Messages> batch = co_await read_batch(topic, queue_id, remote->max);
  if (!batch || batch->empty()) co_return false;
  permit->release();
  const std::int64_t left = waiting - std::ssize(*batch);
  Result<void> appended = co_await objects_.append(context_, name, remote->max, std::move(*batch));
  co_return appended && (overdue || left > tiered.group_commit_count);
}

Task<Result<ObjectStore::Messages>> TieredStore::read_batch(std::string topic,
                                                            std::int32_t queue_id,
                                                            QueueOffset from) {
  const TieredConfiguration& tiered = configuration_.tiered;
  const QueueOffset end =
      std::min(from + tiered.group_commit_count, store_.range(topic, queue_id).max);
  ObjectStore::Messages batch;
  std::int64_t bytes = 0;
  while (from < end) {  // Each round reads from one file of the ConsumeQueue.
    Result<std::vector<ConsumeQueueUnit>> entries =
        co_await store_.units(worker_, topic, queue_id, from, end - from);
    if (!entries) co_return entries.error();
    if (entries->empty()) break;
    for (const ConsumeQueueUnit& entry : *entries) {
      bytes += entry.bytes;
      if (bytes >= tiered.group_commit_bytes && !batch.empty()) co_return batch;
      Result<ByteChain> record = co_await store_.message_at(worker_, entry.physical);
      if (!record || record->empty()) co_return batch;
      batch.push_back({std::move(*record), entry.tags_code});
      from = from + 1;
    }
  }
  co_return batch;
}

Task<Result<bool>> TieredStore::selects(Worker& worker, GetRequest request) {
  const TieredLevel level = configuration_.tiered.level;
  if (level == TieredLevel::disable || !is_tiered(request.topic)) co_return false;
  const std::optional<ObjectStore::Range> remote =
      objects_.range(object_name(request.topic, request.queue_id));
  // What is older than the first upload is read locally. RocketMQ moves the consumer past it.
  const QueueOffset local_min = store_.range(request.topic, request.queue_id).min;
  if (remote && request.offset < remote->min) co_return remote->min < local_min;
  if (level == TieredLevel::force) co_return true;
  if (!remote || request.offset >= remote->max) co_return false;
  if (request.offset < local_min) co_return true;

  Result<std::vector<ConsumeQueueUnit>> first =
      co_await store_.units(worker, request.topic, request.queue_id, request.offset, 1);
  if (!first) co_return first.error();
  if (first->empty()) co_return level == TieredLevel::not_in_mem;
  const PhysicalOffset start = first->front().physical;
  if (start < store_.commit_log().min_offset()) co_return true;
  if (level == TieredLevel::not_in_disk) co_return false;

  // Like DefaultMessageStore.checkInMemByConsumeOffset, this asks the page cache for the whole part
  // of the CommitLog that the pull spans, including the records of other queues.
  const QueueOffset after = request.offset + (request.count_max > 1 ? request.count_max : 0);
  Result<std::vector<ConsumeQueueUnit>> last =
      co_await store_.units(worker, request.topic, request.queue_id, after, 1);
  if (!last) co_return last.error();
  const ConsumeQueueUnit end = last->empty() ? first->front() : last->front();
  const LogFilePointer file = store_.commit_log().files().find(start);
  if (file == nullptr || end.physical < start || end.bytes <= 0) co_return true;
  const std::int64_t at = start - file->start;
  const std::int64_t room = file->readable() - at - end.bytes;
  co_return end.physical - start > room ||
      !file->map->resident(at, end.physical - start + end.bytes);
}

Task<Result<GetResult>> TieredStore::get(GetRequest request) {
  const TieredConfiguration& tiered = configuration_.tiered;
  const MonotonicTime began = context_.clock.now();
  std::string name = object_name(request.topic, request.queue_id);
  const std::optional<ObjectStore::Range> remote = objects_.range(name);
  GetResult result{.status = GetStatus::offset_found_null,
                   .next = request.offset,
                   .min = min_offset(request.topic, request.queue_id),
                   .max = remote ? remote->max : request.offset};
  if (!remote) co_return result;
  if (const auto answer = range_answer(remote->min, remote->max, request.offset)) {
    result.status = answer->status;
    result.next = answer->next;
    co_return result;
  }
  if (configuration_.store.bugs.has(SeededBug::tiered_reads_other_queue)) {
    name = object_name(request.topic, 0);
  }
  if (Window* const cached = find_window(name, request.offset)) {
    cached->used = began;
    take_messages(*cached, request, result);
  } else {
    const std::int64_t ahead =
        request.count_max == 1 ? kReadAheadOfSinglePull : tiered.read_ahead_count;
    const std::int64_t wanted = tiered.read_ahead ? ahead : request.count_max;
    const ObjectStore::ReadLimits limits{std::min<std::int64_t>(wanted, tiered.read_ahead_count),
                                         tiered.read_ahead_bytes};
    Result<ObjectStore::Messages> messages =
        co_await objects_.read(context_, name, request.offset, limits);
    if (!messages) co_return messages.error();
    Window window{request.offset, std::move(*messages), context_.clock.now()};
    take_messages(window, request, result);
    // The topic may have been deleted during the read.
    if (tiered.read_ahead && objects_.range(name)) {
      std::deque<Window>& windows = cache_[name];
      if (windows.size() == kWindowsPerQueue) windows.pop_front();
      windows.push_back(std::move(window));
    }
  }
  store_.stats().got(began, context_.clock.now(), std::ssize(result.records));
  co_return result;
}

TieredStore::Window* TieredStore::find_window(const std::string& name, QueueOffset offset) {
  const MonotonicTime expired = context_.clock.now() - configuration_.tiered.read_ahead_expiry;
  for (Window& window : cache_[name]) {
    const std::int64_t index = offset - window.first;
    if (index >= 0 && index < std::ssize(window.messages) && window.used > expired) return &window;
  }
  return nullptr;
}

void TieredStore::drop_expired_windows() {
  const MonotonicTime expired = context_.clock.now() - configuration_.tiered.read_ahead_expiry;
  for (auto& [name, windows] : cache_) {
    std::erase_if(windows, [expired](const Window& window) { return window.used <= expired; });
  }
}

void TieredStore::take_messages(const Window& window, const GetRequest& request,
                                GetResult& result) const {
  const std::int64_t bytes_max = configuration_.store.max_transfer_bytes_on_message_in_memory;
  const auto skipped = static_cast<std::size_t>(request.offset - window.first);
  for (const ObjectStore::Message& message : std::span(window.messages).subspan(skipped)) {
    result.next = result.next + 1;
    if (wants(request.tag_codes, message.tags_code)) {
      result.records.push_back(message.record);
      result.bytes += static_cast<std::int64_t>(message.record.size());
    }
    result.status = result.records.empty() ? GetStatus::no_matched_message : GetStatus::found;
    if (std::ssize(result.records) == request.count_max || result.bytes >= bytes_max) break;
  }
}

}  // namespace drydock
