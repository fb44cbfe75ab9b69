// What a run has examined. A figure of 0 means "none" only together with these records.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace drydock::reports {

// A part of a drill without which some metrics have no source.
enum class DrillPart : std::uint8_t {
  broker,
  slave,
  name_server,
  routed_producer,
  consumer,
  failing_consumer,
  pop_consumer,
  delayed_producer,
  transactional_producer,
  shared_disk,
  cpu,
  memory,
  jvm,
  index,
  elections,
  topic_deletion,
  send_details,   // Every producer reports its attempts, and the code of each refusal.
  retry_details,  // No consumer with the key `fails` is a gRPC or broadcast consumer.
  direct_sends,   // No producer sends through a proxy.
  checked_order,  // The drill has no consumer, or one that is not an unordered gRPC consumer.
  count_,
};

// The parts that a drill lacks, and the counts that no checker's report has.
struct RunScope {
  std::set<DrillPart> lacks;
  std::int64_t replica_records = 0;  // The records that were compared with a master's.
  std::int64_t empty_replicas = 0;   // Serving slaves that have none of their master's records.
  std::int64_t recoveries = 0;       // Brokers that have scanned their log in a recovery.

  friend bool operator==(const RunScope&, const RunScope&) = default;
};

// What a fault of the plan has met.
struct FaultReach {
  bool fired = false;                      // Its trigger came.
  std::optional<std::int64_t> planned_ns;  // Its "for".
  // The number of things that it affected, and their noun, such as "disk command". The noun is
  // empty if the world does not count them for this kind of fault.
  std::int64_t met = 0;
  std::string noun;
  std::int64_t sends = 0;   // The sends that were open when it began, or began later.
  bool deliveries = false;  // A consumer got a message after it had begun.
  // The time from the last SEND_OK before it until it began. It is unset if there was none.
  std::optional<std::int64_t> since_ack_ns;

  friend bool operator==(const FaultReach&, const FaultReach&) = default;
};

// What became of the acknowledged messages of one topic, for one consumer group. Each of them is in
// exactly one of the seven counts after `acked`.
struct Account {
  std::string topic;
  std::string group;       // It is empty if the topic has no consumer.
  std::int64_t sends = 0;  // All sends to the topic, whatever their outcome.
  std::int64_t acked = 0;
  std::int64_t delivered = 0;
  std::int64_t waiting = 0;  // Stored, and not delivered yet.
  std::int64_t skipped = 0;
  std::int64_t deleted_unread = 0;
  std::int64_t lost = 0;       // This includes excused losses, and those that were delivered first.
  std::int64_t unchecked = 0;  // Nobody read them, and verification could not look for them.
  // Rolled back, sent before the group's start position, or stored on a broker that it does not
  // read.
  std::int64_t not_owed = 0;
  // The part of `waiting` that a group could have read for several seconds.
  std::int64_t overdue = 0;

  void add(const Account& other) {
    sends += other.sends;
    acked += other.acked;
    delivered += other.delivered;
    waiting += other.waiting;
    skipped += other.skipped;
    deleted_unread += other.deleted_unread;
    lost += other.lost;
    unchecked += other.unchecked;
    not_owed += other.not_owed;
    overdue += other.overdue;
  }
  friend bool operator==(const Account&, const Account&) = default;
};

}  // namespace drydock::reports
