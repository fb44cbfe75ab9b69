// scenarios/src/ledger follows the messages of the user's programs through RocketMQ's protocol.
//
//   conversation   the requests and answers of one connection (this file)
//   ledger_keeper  what happens to each message
//   message_watch  whether the consumers still have work, and what they got twice
//   replay         the ledger as a history, which the checkers and the metrics read
#pragma once

#include <map>
#include <string>

#include "engine/wire/remoting_frame.hpp"

namespace drydock::scenarios {

// A connection from one incarnation of a program to a broker.
struct BrokerLink {
  std::string program;
  int incarnation = 0;
  std::int32_t broker = 0;
  std::int32_t broker_group = 0;
  std::uint32_t address = 0;
};

struct OpenRequest {
  RemotingCommand command;
  // For a send, the index of each message in the ledger, and of its attempt.
  std::vector<std::pair<std::size_t, std::size_t>> attempts = {};
};

struct Conversation {
  BrokerLink link;
  FrameDecoder requests = {};
  FrameDecoder answers = {};                            // As the program reads them.
  FrameDecoder written_answers = {};                    // As the broker writes them.
  std::map<std::int32_t, OpenRequest> unanswered = {};  // By their opaque.
  bool has_begun = false;
};

// Returns the commands that these bytes complete.
std::vector<RemotingCommand> decode_more(FrameDecoder& decoder, const SharedBytes& bytes);

inline constexpr std::int32_t kPopMessageCode = 200'050;  // RequestCode.POP_MESSAGE
inline constexpr std::int32_t kAckMessageCode = 200'051;  // RequestCode.ACK_MESSAGE

bool is_pull_request(const RemotingCommand& request);
bool is_send_request(const RemotingCommand& request);
// Returns true if the answer says that the broker has stored the message, even without SEND_OK.
bool confirms_storing(const RemotingCommand& answer);
// These return an empty string or 0 for what is missing.
std::string header_field(const RemotingCommand& command, std::string_view name);
std::int64_t header_number(const RemotingCommand& command, std::string_view name);
std::int64_t number_or_zero(std::string_view text);
// Returns true for the topics that RocketMQ uses itself, including retry topics and traces.
bool is_internal_topic(std::string_view topic);

}  // namespace drydock::scenarios
