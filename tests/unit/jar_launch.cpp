// What RocketMQ's servers are started with, and how their traffic and their failures are read.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "engine/wire/register_broker.hpp"
#include "scenarios/src/drill/jvm_options.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/rocketmq/machine_faults.hpp"
#include "scenarios/src/rocketmq/replaced_keys.hpp"
#include "scenarios/src/rocketmq/server_events.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"

namespace drydock::scenarios::jar_launch_test {
namespace {

using Texts = std::vector<std::string>;
constexpr Endpoint kNameServer{0x0a00'0009, 9876};

Experiment on_jars(const std::string& drill, const UserConfigurations& files) {
  return make_experiment(parse_drill("drill.json", drill), files, {}, {}, {&reports::kJarWorld});
}

ProgramSpec spec_of(const std::string& name, const BrokerConfiguration& broker) {
  return {.program = BrokerProgram{&broker, nullptr}, .node = name};
}

SharedBytes registration(std::int32_t opaque, std::int64_t broker_id, std::int64_t epoch) {
  const RegisterBrokerHeader header{.broker = {"a", "10.0.0.1:10911", "c", broker_id},
                                    .ha_server_addr = "10.0.0.1:10912"};
  const SharedBytes body =
      encode_register_broker_body({.data_version = {.state_version = epoch}}, BodyForm::json);
  return encode_command(request_head(RequestCode::register_broker, opaque), header, {},
                        body.span());
}

SharedBytes response(std::int32_t opaque, ResponseCode code) {
  return encode_command(response_head({.opaque = opaque}, code), NoFields(), {}, {});
}

struct EventList final : ServerWatcher, Clock {
  std::vector<std::byte> read_file(const std::string& /*path*/, std::int64_t /*offset*/,
                                   std::int64_t /*length*/) const override {
    return {};
  }
  Texts list(const std::string& /*directory*/) const override { return {}; }
  void happened(MonotonicTime /*time*/, LoggedEvent event) override {
    if (event.name == EventName::broker_role_changed) roles.emplace_back(event.a, event.b);
  }
  MonotonicTime now() const override { return {}; }
  WallTime wall_now() const override { return {}; }
  void arm(Wakeup& /*wakeup*/, MonotonicTime /*at*/) override {}

  std::vector<std::pair<std::int64_t, std::int64_t>> roles;  // The epoch and the broker's id.
};

TEST(JarSettings, TheManualListsEveryReplacedKeyWithItsReason) {
  std::stringstream page;
  page << std::ifstream(DRYDOCK_SOURCE_ROOT "/docs/reference/jar-launch.md").rdbuf();
  for (const ReplacedKeys& row : replaced_keys()) {
    const std::string keys = row.keys.empty() ? std::string(row.words)
                                              : fmt::format("`{}`", fmt::join(row.keys, "`, `"));
    EXPECT_TRUE(page.str().contains("| " + keys + " |")) << keys;
    EXPECT_TRUE(page.str().contains(fmt::format("| {} |", row.reason))) << row.reason;
  }
}

TEST(JarSettings, AnElectedBrokerKeepsItsRoleAndItsPool) {
  const Experiment experiment = on_jars(
      R"({"topology": {"name_servers": {"n": {}}, "controllers": {},
                       "brokers": {"a": {}, "b": {"role": "slave"}}}})",
      {{"b.conf", "transientStorePoolEnable=true\nbrokerRole=SYNC_MASTER\n", ""}});
  const Cell& cell = experiment.cells.front();
  const BrokerSettings settings = settings_of(experiment, cell, spec_of("b", cell.brokers[1]), {});
  EXPECT_EQ(settings.given.at("transientStorePoolEnable"), "true");
  EXPECT_EQ(settings.given.at("brokerRole"), "SYNC_MASTER");
  EXPECT_EQ(settings.given.at("enableControllerMode"), "true");
}

TEST(JarSettings, APromotedSlaveGetsTheMastersLinesAndKeepsItsOthers) {
  const Experiment experiment = on_jars(
      R"({"topology": {"name_servers": {"n": {}}, "brokers": {"a": {}, "b": {"role": "slave"}}}})",
      {{"a.conf", "brokerRole=SYNC_MASTER\ninSyncReplicas=+2\n", "a"},
       {"b.conf", "brokerRole=SLAVE\nbrokerId=1\nslaveTimeout=5\nflushDiskType=SYNC_FLUSH\n",
        "b"}});
  const Cell& cell = experiment.cells.front();
  BrokerConfiguration promoted = cell.brokers[1];
  promoted.ha = cell.brokers[0].ha;
  promoted.broker_id = 0;
  const ConfValues given = settings_of(experiment, cell, spec_of("b", promoted), {}).given;
  EXPECT_EQ(given.at("brokerRole"), "SYNC_MASTER");
  EXPECT_EQ(given.at("brokerId"), "0");
  EXPECT_EQ(given.at("inSyncReplicas"), "+2");
  EXPECT_EQ(given.at("flushDiskType"), "SYNC_FLUSH");
  EXPECT_FALSE(given.contains("slaveTimeout"));
}

// Each wrong answer is what a seeded replacement outside the table would cause.
TEST(JarSettings, AnUnlistedReplacementIsFound) {
  BrokerSettings settings{.wanted = {{"transientStorePoolEnable", "TRUE"},
                                     {"slaveTimeout", "+07"},
                                     {"syncFlushTimeout", "1 "},
                                     {"listenPort", "1"}},
                          .given = {{"flushDiskType", "SYNC_FLUSH"}},
                          .replaced = {"listenPort"}};
  const SettingsCheck right = check_settings(
      settings,
      "transientStorePoolEnable=true\nslaveTimeout=7\nsyncFlushTimeout=5000\nlistenPort=2\n");
  EXPECT_EQ(right.compared, 3);
  EXPECT_EQ(right.differences, Texts());
  for (const char* const wrong : {"transientStorePoolEnable=false", "slaveTimeout=3000",
                                  "syncFlushTimeout=1", "flushDiskType=SYNC_FLUSH"})
    EXPECT_EQ(check_settings(settings, wrong).differences.size(), 1) << wrong;
}

TEST(JarRegistrations, OnlyAnAcceptedRequestOfTheSameConnectionCounts) {
  Registrations wire;
  const auto answer = [&wire](std::int32_t connection, std::int32_t opaque, ResponseCode code) {
    return wire.take({connection, kNameServer, false, response(opaque, code)}).completed;
  };
  const SharedBytes request = registration(7, 0, 3);
  EXPECT_FALSE(wire.take({1, kNameServer, true, request.slice(0, 9)}).announced);
  EXPECT_TRUE(wire.take({1, kNameServer, true, request.slice(9, request.size() - 9)}).announced);
  EXPECT_EQ(answer(2, 7, ResponseCode::success), 0);
  EXPECT_EQ(answer(1, 8, ResponseCode::success), 0);
  EXPECT_EQ(answer(1, 7, ResponseCode::success), 1);
  wire.take({1, kNameServer, true, registration(8, 0, 3)});
  EXPECT_EQ(answer(1, 8, ResponseCode::system_error), 0);
  wire.take({1, kNameServer, true, registration(9, 0, 3)});
  wire.take({1, kNameServer, true, {}});
  EXPECT_EQ(answer(1, 9, ResponseCode::success), 0);
}

TEST(JarRegistrations, RolesAreSeenWithoutAnyLogLine) {
  const Experiment experiment = on_jars(
      R"({"topology": {"name_servers": {"n": {}}, "controllers": {}, "brokers": {"a": {}}}})", {});
  const RocketMqInstall install;
  ServerGroup group{experiment, experiment.cells.front(), install};
  BrokerConfiguration broker = experiment.cells.front().brokers.front();
  broker.name_servers = {kNameServer};
  const ProgramSpec spec = spec_of("a", broker);
  EventList seen;
  ServerEvents events(group, spec, 1, seen, seen);
  events.start({});
  for (const auto& [epoch, id] : {std::pair(1, 2), {1, 2}, {2, 0}, {2, 0}, {3, 2}})
    events.take_traffic({1, kNameServer, true, registration(1, id, epoch)});
  EXPECT_EQ(seen.roles, (decltype(seen.roles){{1, 2}, {2, 0}, {3, 2}}));
}

TEST(JarOptions, NoPathOrSecretIsStored) {
  EXPECT_EQ(storable_jvm_options({"java", "-Xmx8g", "--add-opens", "java.base/java.nio=ALL-UNNAMED",
                                  "-XX:MaxMetaspaceSize=320m", "-XX:OnError=reboot", "-Dpin=1234",
                                  "-Drocketmq.sk=7", "-Drocketmq.x=10.0.0.1", "-Xloggc:/gc", "-c"}),
            (Texts{"--add-opens=java.base/java.nio=ALL-UNNAMED", "-XX:MaxMetaspaceSize=320m",
                   "-XX:OnError=<redacted>", "-Dpin=<redacted>", "-Drocketmq.sk=<redacted>",
                   "-Drocketmq.x=<redacted>", "-Xloggc:<redacted>"}));
}

TEST(JarOptions, OnlyAJdkThatStandsInGetsOpenedPackages) {
  const BrokerConfiguration broker;
  const auto opens = [&broker](int named, int installed) {
    const JvmSpec jvm{.jdk = named};
    ProgramSpec spec = spec_of("a", broker);
    spec.jvm = &jvm;
    const RocketMqInstall install{.jdk = {.major = installed}, .version = "5.3.3"};
    const bool opened =
        opens_package(server_options(install, spec, Watched::by_tracer), "java.nio");
    EXPECT_EQ(opened, stand_in_text(install.jdk, jvm).contains("--add-opens"));
    return opened;
  };
  EXPECT_FALSE(opens(17, 17));
  EXPECT_FALSE(opens(0, 8));
  EXPECT_TRUE(opens(0, 17));
  EXPECT_TRUE(opens(11, 17));
}

TEST(JarMachine, OnlyAFailureBeforeRocketMqsCodeIsTheMachines) {
  MachineFaults loader;
  EXPECT_FALSE(loader.take_line("java: CPU ISA level is lower than required"));
  EXPECT_TRUE(loader.failed_start(127));
  MachineFaults refusal;
  EXPECT_FALSE(refusal.take_line("Slave's brokerId must be > 0"));
  EXPECT_FALSE(refusal.failed_start(253));
  MachineFaults exception;
  EXPECT_FALSE(exception.take_line("\tat org.apache.rocketmq.store.TransientStorePool.init"));
  EXPECT_FALSE(exception.failed_start(1));
  EXPECT_TRUE(exception.take_line("ERROR Failed to map file java.io.IOException: Map failed"));
}

}  // namespace
}  // namespace drydock::scenarios::jar_launch_test
