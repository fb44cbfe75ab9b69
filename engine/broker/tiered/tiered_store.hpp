// Tiered storage, after RocketMQ's TieredMessageStore. docs/reference/tiered-storage.md has the
// rules.
//
// Masters and slaves upload each queue in batches, and never take an upload back. A file below
// config/ names the store's objects, so they stay with the store when it moves to another host, and
// are out of reach when its disk is lost.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "engine/broker/tables/config_file.hpp"
#include "engine/broker/tiered/object_store.hpp"
#include "engine/config/configuration.hpp"
#include "engine/store/message_store.hpp"

namespace drydock {

class TieredStore : private ConfigContent {
 public:
  // All arguments outlive it.
  TieredStore(Context& context, const BrokerConfiguration& configuration, MessageStore& store,
              ObjectStore& objects);

  // Finds the store's objects. Call it once the local store is started.
  Task<void> load();
  // Spawns uploads in `uploads` until it is cancelled.
  Task<void> run(TaskScope& uploads);

  // Returns true if `get` is to answer the pull. It may read the local ConsumeQueue, but not the
  // CommitLog. Errors: those of that read.
  Task<Result<bool>> selects(Worker& worker, GetRequest request);
  // Answers a pull without the local files. Error: cancelled.
  Task<Result<GetResult>> get(GetRequest request);

  // Returns true if consumers get the topic's messages only after their upload.
  bool is_forced(std::string_view topic) const {
    return configuration_.tiered.level == TieredLevel::force && is_tiered(topic);
  }
  // Returns the first offset that the local store or the object store has.
  QueueOffset min_offset(std::string_view topic, std::int32_t queue_id) const;
  void delete_topic(std::string_view topic);

 private:
  // The messages of one read from the object store.
  struct Window {
    QueueOffset first;
    ObjectStore::Messages messages;
    MonotonicTime used;
  };

  bool read(std::string_view text) override;
  std::string write() const override;
  std::uint64_t changes() const override { return prefix_ == 0 ? 0 : 1; }

  bool is_tiered(std::string_view topic) const;
  std::string topic_prefix(std::string_view topic) const;
  std::string object_name(std::string_view topic, std::int32_t queue_id) const;

  Task<void> upload(std::string topic, std::int32_t queue_id);
  // Uploads one batch if one is due. Returns true if the next one is not to wait for a scan.
  Task<Result<bool>> upload_batch(std::string topic, std::int32_t queue_id);
  // Reads the messages of the next batch from the local store.
  Task<Result<ObjectStore::Messages>> read_batch(std::string topic, std::int32_t queue_id,
                                                 QueueOffset from);

  // Returns the cached window that has `offset`, or null.
  Window* find_window(const std::string& name, QueueOffset offset);
  void drop_expired_windows();
  void take_messages(const Window& window, const GetRequest& request, GetResult& result) const;

  Context& context_;
  const BrokerConfiguration& configuration_;
  MessageStore& store_;
  ObjectStore& objects_;
  Worker& worker_;
  Mutex worker_lock_;  // Uploads take turns in reading the local store.
  std::int64_t prefix_ = 0;
  ConfigFile prefix_file_;
  std::set<std::string> uploading_;
  std::map<std::string, std::deque<Window>> cache_;  // By object name; the newest window is last.
};

}  // namespace drydock
