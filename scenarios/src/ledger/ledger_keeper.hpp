// Writes the ledger from the requests and answers of the user's programs.
#pragma once

#include "engine/wire/send_message.hpp"
#include "reports/record/final_store.hpp"
#include "reports/record/message_ledger.hpp"
#include "scenarios/src/audit/record_decoder.hpp"
#include "scenarios/src/ledger/conversation.hpp"

namespace drydock::scenarios {

// The sends of one program to one topic that were acknowledged or one-way.
struct SendStream {
  std::vector<std::int64_t> sent_ns;  // In ascending order. An answer can come much later.
  std::set<std::int32_t> broker_groups;
};

class LedgerKeeper {
 public:
  // `epoch_ms` is the wall time at which the run has begun.
  explicit LedgerKeeper(std::int64_t epoch_ms) : epoch_ms_(epoch_ms) {}

  void take_request(const BrokerLink& link, OpenRequest& request, std::int64_t now_ns);
  // Returns true if the answer delivers a message of the ledger.
  bool take_answer(const BrokerLink& link, const OpenRequest& request,
                   const RemotingCommand& answer, std::int64_t now_ns);
  // Takes a request of the broker.
  void take_question(const BrokerLink& link, const RemotingCommand& question, std::int64_t now_ns);
  void end_without_answer(const OpenRequest& request, reports::WireAttempt::End end,
                          std::int64_t now_ns);
  void cannot_decode(const std::string& program, const std::string& what) {
    ledger_.undecoded.emplace(program, what);
  }
  // Notes where the final store of a broker group has the messages. The key of a message's record
  // is its number plus `first_key`.
  void take_store(std::int32_t broker_group, const reports::FinalStore& store,
                  std::uint64_t first_key);

  // Returns true if the request would commit the offset of a message that its sender has received.
  bool would_commit(const BrokerLink& link, const RemotingCommand& request) const;
  // Returns the index of the message of which this record is a copy.
  std::optional<std::size_t> find(const DecodedRecord& record) const;

  const reports::MessageLedger& ledger() const { return ledger_; }
  // By program and topic.
  const std::map<std::pair<std::string, std::string>, SendStream>& streams() const {
    return streams_;
  }
  // Returns when the latest send began that was acknowledged or one-way, or -1.
  std::int64_t latest_send_ns() const { return latest_send_ns_; }
  // Returns the earliest such time among the broker groups that have acknowledged a send.
  std::int64_t latest_send_to_every_group_ns() const;
  // Returns when a consumer group last received a message for the first time, or -1.
  std::int64_t latest_delivery_ns() const { return latest_delivery_ns_; }

 private:
  // A program, its incarnation, a consumer group, a topic as the request names it, and a queue.
  using Position = std::tuple<std::string, int, std::string, std::string, reports::QueueKey>;
  using EventIndex = std::pair<std::size_t, std::size_t>;     // Of a message, and of its event.
  using RecordPlace = std::pair<std::int32_t, std::int64_t>;  // A broker group and an offset.

  void take_send(const BrokerLink& link, OpenRequest& request);
  std::size_t message_for(const BrokerLink& link, const SendMessageHeader& header,
                          std::string_view own_properties, std::span<const std::byte> body);
  void take_receipt(const BrokerLink& link, const OpenRequest& request,
                    const RemotingCommand& answer);
  void add_to_stream(const BrokerLink& link, const OpenRequest& request);
  void take_transaction_end(const BrokerLink& link, const RemotingCommand& request);
  void take_heartbeat(const BrokerLink& link, const RemotingCommand& request);
  void take_pull(const BrokerLink& link, const RemotingCommand& request);
  bool take_delivery(const BrokerLink& link, const RemotingCommand& request,
                     const DecodedRecord& record);
  reports::MessageEvent* delivery_returned_by(const BrokerLink& link,
                                              const RemotingCommand& request);
  reports::MessageEvent* last_delivery(const BrokerLink& link, std::string_view group,
                                       std::size_t message);
  void take_send_back(const BrokerLink& link, std::string_view group, std::size_t message);
  void commit(const BrokerLink& link, const RemotingCommand& request);
  static Position position_of(const BrokerLink& link, const RemotingCommand& request);
  reports::FollowedReader& reader_for(const BrokerLink& link, const std::string& group,
                                      const std::string& topic);
  std::optional<std::size_t> find(const std::string& identity,
                                  std::span<const std::string_view> topics) const;

  std::int64_t epoch_ms_;
  std::int64_t now_ns_ = 0;
  std::int64_t latest_send_ns_ = -1;
  std::int64_t latest_delivery_ns_ = -1;
  std::map<std::int32_t, std::int64_t> latest_acked_ns_;  // By broker group.
  reports::MessageLedger ledger_;
  std::map<std::pair<std::string, std::string>, SendStream> streams_;
  std::multimap<std::string, std::size_t> by_identity_;
  std::map<RecordPlace, std::size_t> by_place_;  // The latest message that was seen there.
  std::map<Position, std::multimap<std::int64_t, EventIndex>> uncommitted_;  // By queue offset.
  std::set<std::string> broadcasting_;                                       // Consumer groups.
};

}  // namespace drydock::scenarios
