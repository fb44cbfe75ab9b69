// A broker.conf with anything in it.
#include <cstdint>

#include "engine/config/configuration.hpp"
#include "engine/config/dledger_peers.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::conf_subject {

std::vector<std::string> seeds() {
  return {
      "brokerName=broker-a\nlistenPort=10911\nflushDiskType=SYNC_FLUSH\n# a comment\n"
      "brokerRole : SLAVE\nmapedFileSizeCommitLog=1\nnamesrvAddr=10.0.0.1:9876;10.0.0.2:9876\n",
      "storePathRootDir=/data/\\u00e9t\\u00e9\\\n  more\nenableDLegerCommitLog=true\n",
      "n0-10.0.0.1:40911;n1-host-b:40911",
      "\xef\xbb\xbf"
      "inSyncReplicas = 2 \nmessageDelayLevel=1s 5s\n"};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const ConfigurationResult result = parse_broker_configuration(text);
  for (const ConfigurationNote& note : result.notes) ENSURE(!describe(note).empty());
  for (const DLedgerPeer& peer : parse_dledger_peers(text)) ENSURE(peer.endpoint.port > 0);
  return 0;
}

const Subject kSubject("conf", seeds, try_input);

}  // namespace drydock::fuzz::conf_subject
