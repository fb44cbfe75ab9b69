#include "scenarios/src/rocketmq/record_finder.hpp"

#include <ranges>

namespace drydock::scenarios {

RecordFinder::Watch RecordFinder::watch(std::function<void()> follow) {
  Watch follower = std::make_shared<std::function<void()>>(std::move(follow));
  followers_.emplace_back(follower);
  return follower;
}

void RecordFinder::appended(Endpoint master, const LogFollower::Message& message) {
  if (message.key == reports::kNoKey) return;
  records_[message.key].push_back({master, message});
  const auto send = awaited_.find(message.key);
  if (send == awaited_.end() || send->second.queue_offset != message.queue_offset) return;
  send->second.recorder->locate(message.key, master, message.queue_id, message.physical_offset);
  awaited_.erase(send);
}

void RecordFinder::master_ended(Endpoint master) {
  last_ended_ = master;
  for (auto& [key, send] : awaited_) {
    if (!std::exchange(send.has_master, true))
      send.recorder->locate(key, master, reports::kUnknownQueue, -1);
  }
}

RecordFinder::Found* RecordFinder::find(std::uint64_t key,
                                        const std::function<bool(const Found&)>& fits) {
  for (const bool has_followed : {false, true}) {
    for (Found& record : std::views::reverse(records_[key])) {
      if (fits(record)) return &record;
    }
    if (has_followed) break;
    for (const Watch::weak_type& follower : followers_) {
      if (const Watch follow = follower.lock()) (*follow)();
    }
  }
  return nullptr;
}

void RecordFinder::locate_send(Recorder& recorder, std::uint64_t key, std::int64_t queue_offset) {
  const auto fits = [&](const Found& each) { return each.message.queue_offset == queue_offset; };
  if (const Found* const found = find(key, fits))
    return recorder.locate(key, found->broker, found->message.queue_id,
                           found->message.physical_offset);
  awaited_[key] = {&recorder, queue_offset};
  // The answer may have been on its way when that master ended.
  if (last_ended_) recorder.locate(key, *last_ended_, reports::kUnknownQueue, -1);
}

const RecordFinder::Found* RecordFinder::find_delivery(std::uint32_t reader, std::uint64_t key,
                                                       const std::string& topic,
                                                       std::optional<std::int64_t> queue_offset) {
  const auto fits = [&](const Found& each) {
    return each.message.topic == topic &&
           queue_offset.value_or(each.message.queue_offset) == each.message.queue_offset;
  };
  Found* found =
      find(key, [&](const Found& each) { return fits(each) && !each.readers.contains(reader); });
  if (found == nullptr) found = find(key, fits);
  if (found != nullptr) found->readers.insert(reader);
  return found;
}

}  // namespace drydock::scenarios
