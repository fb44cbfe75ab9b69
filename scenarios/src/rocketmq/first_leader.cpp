#include "scenarios/src/rocketmq/first_leader.hpp"

#include <algorithm>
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
  std::string lengths;
  for (const std::size_t length : {4 + content.size(), header.size()}) {
    for (const int shift : {24, 16, 8, 0}) lengths += static_cast<char>(length >> shift & 0xff);
  }
  return {std::ranges::find(group.peers, id, &DLedgerPeer::id)->endpoint, lengths + content};
}

}  // namespace drydock::scenarios
