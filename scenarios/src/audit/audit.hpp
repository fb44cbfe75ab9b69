// The program of the judge: reads a broker's CommitLog and its consume queues through the file
// system of its host.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "engine/runtime/context.hpp"
#include "reports/record/final_store.hpp"
#include "scenarios/src/audit/index_check.hpp"
#include "scenarios/src/audit/log_walk.hpp"

namespace drydock::scenarios {

struct AuditRequest {
  std::string commit_log_path;
  std::int64_t file_bytes = 0;  // mappedFileSizeCommitLog
  std::int64_t end_offset =
      0;  // The broker's max offset: what lies behind it is no part of the log.
  std::string consume_queue_path;
  std::int64_t queue_file_bytes = 0;  // mappedFileSizeConsumeQueue
  std::optional<IndexRequest> index;  // None: nobody asks for what the index finds.
  // Whether the broker has a round of its dispatch under way. Empty: there is no such broker.
  std::function<bool()> dispatching;
  // Files in front of it have expired, and wait for their removal. Empty: none do.
  std::function<std::int64_t()> begin_offset = {};
  // If set, it reads the queues again through the broker; see World::final_consumer.
  std::function<Task<bool>(Context&, reports::FinalStore&)> consume = {};
  // A real RocketMQ broker, whose transient pool cannot be observed. It is asked until the pool is
  // empty, and its answer replaces `end_offset`.
  std::optional<Endpoint> pool_owner = {};
  bool bypasses_pool = false;  // True if that broker's log is not written through its pool.
  KeyOfRecord key_of = {};
};

// Lets a second pass, in which the broker dispatches the end of its log, and waits for as long as
// it is still at that: a message that is stuck on its way into its queue is not lost. Then reads
// from the first file to the end, buffered, as a broker on that host would see it: the log, each
// queue, what the queues lead to where no walk of the log could go on, and the index. `store` is
// complete once `store.read` is set; otherwise `store.note` says what went wrong.
Task<void> run_audit(Context& context, AuditRequest request, reports::FinalStore& store);

}  // namespace drydock::scenarios
