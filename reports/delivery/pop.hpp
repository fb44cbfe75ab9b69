// The checker of pop consumers. It uses only what the clients saw and what the final queues have.
//
//   - A stored message must be offered to each consumer group until the group processes it.
//   - A message must not come back before its invisible time has passed.
#pragma once

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"

namespace drydock::reports {

// One request of a pop consumer.
struct PopRequest {
  std::uint32_t consumer = 0;  // The first member of its group (History::first_member).
  std::int32_t broker_group = 0;
  std::int64_t began_ns = 0;
  std::int64_t ended_ns = 0;
};

struct PoppedMessage {
  std::uint64_t key = kNoKey;
  bool revived = false;    // The broker has copied it to the group's retry topic.
  bool processed = false;  // The consumer acknowledges it. That request can still fail.
};

class PopChecker {
 public:
  // `may_return_sooner` is true for a push consumer, whose client and proxy change the time.
  void expect(std::uint32_t consumer, std::int64_t invisible_ns, bool may_return_sooner = false) {
    groups_[consumer].invisible_ns = invisible_ns;
    groups_[consumer].may_return_sooner = may_return_sooner;
  }
  // Returns true if the message has come back because it was left unacknowledged.
  bool popped(const PopRequest& request, const PoppedMessage& message, const History& history);
  void found_nothing(const PopRequest& request);
  // Records that a request has failed, or has gone to another master than the one before.
  void interrupted(const PopRequest& request, std::string error);
  // Records that an operator moves the group's offsets, which can repeat any message that was sent
  // by `until_ns`.
  void rewound(std::uint32_t consumer, std::int64_t until_ns);

  std::int64_t returned() const { return counts_.returned; }
  // Returns why the requests to some broker group fail at present, or an empty string.
  std::string error() const;
  // Returns nothing if no consumer pops. `store` must not have the brokers' own records. Lost
  // messages are added to `store.dropped`.
  std::optional<PopReport> check(const History& history, FinalStore& store) const;

 private:
  struct Progress {
    PopRequest first;
    bool returned = false;
    bool processed = false;
  };
  // What a consumer group has seen of one broker group.
  struct Source {
    std::optional<std::int64_t> empty_since_ns;  // All answers since then were empty.
    std::int64_t empty_for_ns = 0;
    std::string error;
  };
  struct Group {
    std::int64_t invisible_ns = 0;
    bool may_return_sooner = false;
    std::int64_t interrupted_ns = -1;
    std::int64_t rewound_ns = -1;
    std::map<std::uint64_t, Progress> messages;
    std::map<std::int32_t, Source> sources;
  };

  std::map<std::uint32_t, Group> groups_;
  PopReport counts_;
};

}  // namespace drydock::reports
