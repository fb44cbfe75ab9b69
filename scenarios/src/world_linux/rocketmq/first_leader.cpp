#include "scenarios/src/world_linux/rocketmq/first_leader.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "engine/linux/descriptor.hpp"

namespace drydock::scenarios {

void request_leadership_transfer(const BrokerConfiguration& leader, std::int64_t term,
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
  const Endpoint to = std::ranges::find(group.peers, id, &DLedgerPeer::id)->endpoint;
  const sockaddr_in address{AF_INET, htons(to.port), {htonl(to.address)}, {}};
  const on_linux::OwnedDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return;
  ::send(socket.get(), lengths.data(), sizeof lengths, MSG_NOSIGNAL | MSG_MORE);
  ::send(socket.get(), content.data(), content.size(), MSG_NOSIGNAL);
}

}  // namespace drydock::scenarios
