// DLedger's requests and responses: JSON bodies in remoting frames. The request codes do not fit
// into the binary header, so the header is JSON too. Source: DLedgerRpcNettyService and the classes
// in DLedger's package `protocol`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/raft/raft_message.hpp"
#include "engine/wire/remoting_command.hpp"

namespace drydock {

// The names by which the members of a group refer to each other.
struct RaftNames {
  std::string group;
  std::vector<std::string> ids;
  RaftMember self = 0;

  // Returns kNoMember for an unknown id.
  RaftMember member_named(std::string_view id) const;
  // Returns an empty id for kNoMember.
  std::string_view id_of(RaftMember member) const;
};

// Returns true for the codes that members send to each other.
bool is_dledger_peer_request(std::int32_t code);
// Returns true for the codes of DLedger's own client: metadata, append, get and pull.
bool is_dledger_client_request(std::int32_t code);

// Returns the whole frame of a request or a response.
SharedBytes encode_dledger_message(const RaftNames& names, const RaftMessage& message,
                                   std::int32_t opaque);

// Decodes a request, except for its id. Returns none if it is malformed, or is meant for another
// group or member. The core checks the sender and the numbers.
std::optional<RaftMessage> decode_dledger_request(const RaftNames& names, std::int32_t code,
                                                  std::string_view body);
// Decodes the response to `request`. Returns none if it is malformed.
std::optional<RaftMessage> decode_dledger_response(const RaftMessage& request,
                                                   std::string_view body);

}  // namespace drydock
