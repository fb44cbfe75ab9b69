// controller.conf, as ControllerStartup and NamesrvStartup read it.
#include <gtest/gtest.h>

#include "engine/config/controller_conf.hpp"
#include "engine/types/present.hpp"

namespace drydock::test::controller_conf_test {

using Severity = ConfigurationNote::Severity;

const std::string kQuorum =
    "controllerDLegerGroup = group1\r\n"
    "controllerDLegerPeers = n0-10.0.0.1:9878;n1-ctl-1.mq.svc:9868;n2-10.0.0.1:9858;\r\n"
    "controllerDLegerSelfId = n1 \r\n";

TEST(ControllerConf, PeersMayHaveHostNamesWithHyphens) {
  const ControllerConf conf = parse_controller_conf(kQuorum);
  EXPECT_TRUE(conf.notes.empty());
  ASSERT_EQ(conf.configuration.peers.size(), 3u);
  EXPECT_EQ(conf.configuration.peers[0].endpoint, (Endpoint{0x0a000001, 9878}));
  EXPECT_EQ(conf.peer_hosts[1], "ctl-1.mq.svc");
  EXPECT_EQ(conf.configuration.self_id, "n1");
  EXPECT_FALSE(conf.configuration.name_server);
}

TEST(ControllerConf, AnEmbeddedNameServerReadsTheSameFileInAnyOrder) {
  const ControllerConf conf = parse_controller_conf(
      kQuorum + "listenPort=9886\nscanNotActiveBrokerInterval=700\nenableControllerInNamesrv=TRUE");
  EXPECT_TRUE(conf.notes.empty());
  const NameServerConfiguration name_server = present(conf.configuration.name_server);
  EXPECT_EQ(name_server.listen_port, 9886);
  EXPECT_EQ(name_server.scan_not_active_broker_interval, Duration::ms(700));
  EXPECT_EQ(conf.configuration.scan_not_active_broker_interval, Duration::ms(700));
}

TEST(ControllerConf, EachMistakeGetsOneNoteWithItsLine) {
  const std::tuple<const char*, Severity, bool> lines[] = {
      {"controllerType=jRaft", Severity::assumed, true},
      {"scanInactiveMasterInterval=5s", Severity::ignored, true},
      {"scanInactiveMasterInterval=0", Severity::unsimulated, true},
      {"enableElectUncleanMaster=true # risky", Severity::ignored, true},
      {"enableElectUncleanMaster=${UNCLEAN}", Severity::suspect, true},
      {"isProcessReadEvent=true", Severity::suspect, false},
      {"controllerDLedgerPeers=n0-a:1", Severity::suspect, false},
      {"flushDiskType=SYNC_FLUSH", Severity::warning, false},
      {"listenPort=9876", Severity::warning, false},
      {"controllerDLegerSelfId=n7", Severity::no_start, true},
      {"controllerDLegerPeers=n1-a:1,n2-b:1", Severity::no_start, true},
      {"controllerDLegerPeers=n1-a:1;n1-b:1", Severity::no_start, true},
      {"controllerDLegerPeers=n1-a:1;n2-b:1", Severity::warning, false}};
  for (const auto& [line, severity, stops] : lines) {
    ControllerConf conf = parse_controller_conf(kQuorum + line);
    std::erase_if(conf.notes, [](const ConfigurationNote& note) { return note.line != 4; });
    ASSERT_EQ(conf.notes.size(), 1u) << line;
    EXPECT_EQ(conf.notes[0].severity, severity) << line;
    EXPECT_EQ(conf.notes[0].stops_real_broker, stops) << line;
    EXPECT_FALSE(conf.configuration.enable_elect_unclean_master);
    EXPECT_EQ(conf.configuration.scan_inactive_master_interval, Duration::s(5));
  }
}

TEST(ControllerConf, AScenarioMayNotSetAnUnknownKeyOrAnInvalidValue) {
  ControllerConfiguration configuration;
  std::vector<ConfigurationNote> notes;
  set_controller_property(configuration, "electMasterMaxRetryCount", "1", 0, notes);
  set_controller_property(configuration, "electMasterMaxRetryCount", "many", 0, notes);
  set_controller_property(configuration, "electMasterRetries", "2", 0, notes);
  EXPECT_EQ(configuration.elect_master_max_retry_count, 1);
  EXPECT_EQ(std::ranges::count(notes, Severity::error, &ConfigurationNote::severity), 2);
}

}  // namespace drydock::test::controller_conf_test
