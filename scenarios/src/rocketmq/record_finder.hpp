// The gRPC client learns neither the broker nor the queue of a message, but the checkers need both.
// This class takes them from the records that the masters append.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "scenarios/src/rocketmq/log_follower.hpp"
#include "scenarios/src/workload/recorder.hpp"

namespace drydock::scenarios {

class RecordFinder {
 public:
  struct Found {
    Endpoint broker;
    LogFollower::Message message;
    std::set<std::uint32_t> readers = {};  // The consumer groups that have got this copy.
  };

  using Watch = std::shared_ptr<std::function<void()>>;

  // Registers a broker for as long as it keeps the result. `follow` makes it report the records
  // that it has appended.
  Watch watch(std::function<void()> follow);
  void appended(Endpoint master, const LogFollower::Message& message);
  // The sends whose records are still missing may have ended with this master's transient pool.
  void master_ended(Endpoint master);

  // Gives an acknowledged send its broker, queue and offset, now or when its record appears.
  void locate_send(Recorder& recorder, std::uint64_t key, std::int64_t queue_offset);
  // Returns the record of a delivery, or null. `queue_offset` is none if it came from a retry
  // topic. Copies in two queues can have the same offset, so one that the consumer group `reader`
  // has not had is preferred.
  const Found* find_delivery(std::uint32_t reader, std::uint64_t key, const std::string& topic,
                             std::optional<std::int64_t> queue_offset);

 private:
  struct AwaitedSend {
    Recorder* recorder = nullptr;
    std::int64_t queue_offset = 0;
    bool has_master = false;
  };

  // Returns the latest such record. A real broker may have appended it since the last look.
  Found* find(std::uint64_t key, const std::function<bool(const Found&)>& fits);

  std::vector<Watch::weak_type> followers_;
  std::map<std::uint64_t, std::vector<Found>> records_;  // By the key of the message.
  std::map<std::uint64_t, AwaitedSend> awaited_;
  std::optional<Endpoint> last_ended_;
};

}  // namespace drydock::scenarios
