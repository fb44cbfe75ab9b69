// A real broker gets the user's own spelling of a value, so that it can disagree with Drydock.
#include <gtest/gtest.h>

#include "scenarios/src/advice/conf_text.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/rocketmq/broker_settings.hpp"

namespace drydock::scenarios::real_conf_test {
namespace {

// The master "a" and its slave "b" both have this file.
KeyValues given_to(const std::string& broker, const std::string& file,
                   const Settings& settings = {}) {
  const Drill drill = parse_drill("drill.json", R"({"rocketmq": "4.9.4",
      "topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}, "b": {"role": "slave"}}},
      "matrix": {"syncFlushTimeout": [700]}})");
  const Experiment experiment = make_experiment(drill, {{"broker.conf", file, ""}}, settings);
  const Cell& cell = experiment.cells.front();
  const ProgramSpec spec{.program = BrokerProgram{&cell.brokers.at(broker == "a" ? 0 : 1), nullptr},
                         .node = broker};
  return values_in(settings_of(experiment, cell, spec, {1, "/host"}).text());
}

TEST(RealConf, KeepsTheSpellingOfValues) {
  KeyValues values = given_to("a",
                              "flushDiskType=SYNC_FLUSH "
                              "\nbrokerRole=SYNC_MASTER\t\nslaveReadEnable="
                              "Yes\nautoCreateTopicEnable=\nslaveTimeout=\\ 9\n");
  EXPECT_EQ(values["flushDiskType"], "SYNC_FLUSH ");
  EXPECT_EQ(values["brokerRole"], "SYNC_MASTER\t");
  EXPECT_EQ(values["slaveReadEnable"], "Yes");
  EXPECT_EQ(values.at("autoCreateTopicEnable"), "");
  EXPECT_EQ(values["slaveTimeout"], " 9");
}

TEST(RealConf, TheTopologyTheMatrixAndSetOverrideTheFile) {
  KeyValues values =
      given_to("b", "flushDiskType=async\nbrokerRole=SYNC_MASTER\nsyncFlushTimeout=1 \n",
               {{"flushDiskType", "SYNC_FLUSH"}});
  EXPECT_EQ(values["flushDiskType"], "SYNC_FLUSH");
  EXPECT_EQ(values["brokerRole"], "SLAVE");
  EXPECT_EQ(values["syncFlushTimeout"], "700");
}

TEST(RealConf, HasNoCommentSecretOrAddressOfTheUser) {
  const KeyValues values = given_to("a",
                                    "flushDiskType=SYNC_FLUSH # "
                                    "private\nobjectStoreSecretKey=private\nplugInKey="
                                    "private\nbrokerIP1=private\nnamesrvAddr=private:1\n");
  EXPECT_EQ(values.at("flushDiskType"), "SYNC_FLUSH # ...");
  for (const auto& [key, value] : values) EXPECT_FALSE(value.contains("private")) << key;
}

}  // namespace
}  // namespace drydock::scenarios::real_conf_test
