#include "scenarios/src/rocketmq/first_leader.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

namespace drydock::scenarios {

TransferRequest leadership_transfer(const BrokerConfiguration& leader, std::int64_t term,
                                    const std::string& successor) {
  const DLedgerConfiguration& group = leader.ha.dledger;
  const std::string& id = leader.store.dledger_self_id;
  // The code is DLedgerRequestCode.LEADERSHIP_TRANSFER.
  const std::string header = R"({"code":51005,"flag":0,"language":"JAVA","opaque":1})";
  const nlohmann::json body = {{"group", group.group},
                               {"remoteId", id},
                               {"term", term},
                               {"transferId", id},
                               {"transfereeId", successor}};
  const std::string content = header + body.dump();
  const std::array lengths = {htonl(static_cast<std::uint32_t>(4 + content.size())),
                              htonl(static_cast<std::uint32_t>(header.size()))};
  return {std::ranges::find(group.peers, id, &DLedgerPeer::id)->endpoint,
          std::string(as_text(std::as_bytes(std::span(lengths)))) + content};
}

}  // namespace drydock::scenarios
