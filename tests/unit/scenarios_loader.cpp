// The loader accepts a whole drill, and refuses everything else by name, file and path, with one
// line for each error.
#include <gtest/gtest.h>

#include "tests/support/scenario_text.hpp"

namespace drydock::scenarios::scenarios_loader_test {
namespace {

using test::Change;
using test::Json;
using test::kBrokerScenario;

Json valid() { return kBrokerScenario.json(); }
std::string refusal(const Change& change) { return kBrokerScenario.refusal(change); }

// What is said to a text; empty if it is accepted.
std::string refusal_of_text(const std::string& text) {
  try {
    (void)parse_drill("f.json", text);
  } catch (const InputError& error) {
    return error.what();
  }
  return "";
}

TEST(Loader, ReadsAWholeDrill) {
  const Drill drill = parse_drill("f.json", kBrokerScenario.text());
  EXPECT_EQ(drill.id, "d");
  EXPECT_EQ(drill.seeds.first, 3u);
  EXPECT_EQ(drill.seeds.last, 5u);
  ASSERT_EQ(drill.hosts.size(), 2u);
  EXPECT_EQ(drill.hosts[1].disk->bytes, 1LL << 30);
  EXPECT_EQ(drill.hosts[1].boot, Duration::s(5));
  ASSERT_EQ(drill.brokers.size(), 1u);
  EXPECT_EQ(drill.brokers[0].set[0].second, "200");
  ASSERT_EQ(drill.producers.size(), 1u);
  EXPECT_EQ(drill.producers[0].body_bytes, 1'024);
  EXPECT_EQ(drill.producers[0].rate_per_second, 50);
  EXPECT_EQ(drill.phases.inject.at_most, Duration::s(2));
  EXPECT_EQ(drill.phases.hold.until, PhaseEnd::writes_resume);
  EXPECT_EQ(drill.phases.hold.then, Duration::s(1));
  ASSERT_EQ(drill.fault_sets.at("power").size(), 1u);
  const FaultSpec& power = drill.fault_sets.at("power")[0];
  EXPECT_EQ(power.kind, faults::FaultKind::host_power_loss);
  EXPECT_EQ(std::get<faults::AtEvent>(power.when), (faults::AtEvent{EventName::store_flushed, 3}));
  const FaultSpec& kill = drill.fault_sets.at("crash")[0];
  EXPECT_EQ(std::get<faults::AtCrashPoint>(kill.when).point, CrashPoint::store_before_flush);
  EXPECT_FALSE(kill.lasts);
  ASSERT_EQ(drill.matrix.size(), 2u);
  ASSERT_EQ(drill.expectations.size(), 3u);
  EXPECT_EQ(drill.expectations[2].bound, 30'000'000'000);
}

TEST(Loader, CommentsAndTheOrderOfKeysDoNotChangeADrill) {
  EXPECT_EQ(parse_drill("f.json", kBrokerScenario.text()).canonical,
            parse_drill("f.json", nlohmann::json(valid()).dump()).canonical);
}

TEST(Loader, RefusesWhatIsNotImplementedByName) {
  EXPECT_EQ(refusal([](Json& j) { j["topology"]["hosts"]["h"]["graphics_card"] = "1"; }),
            "/topology/hosts/h/graphics_card: unknown key; the keys here are labels, disk, boot, "
            "dirty, kernel, memory, open_files, cpu, machine");
  EXPECT_EQ(refusal([](Json& j) { j["record"] = Json::object(); }),
            "/record: unknown key; the keys here are drill, title, why, seeds, demands, topology, "
            "conf, behaviour, load, topics, phases, faults, expectations, matrix, timing, "
            "rocketmq, allow, store, clients, programs, checks, program_directory, shortcuts, "
            "start_seed");
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["kill"][0]["do"] = "net.cut"; }),
            "/faults/kill/0/do: unknown fault 'net.cut'; see 'drydock list faults'");
  EXPECT_EQ(refusal([](Json& j) { j["topology"]["brokers"]["b"]["role"] = "learner"; }),
            "/topology/brokers/b/role: must be one of master, slave");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"] = Json::object(); }),
            "/load/producers: is empty; add a producer");
  EXPECT_EQ(refusal([](Json& j) { j["phases"]["hold"]["until"] = "caught-up"; }),
            "/phases/hold/until: must be one of writes-resume, groups-resume, brokers-serving, "
            "slaves-caught-up, "
            "or {\"event\": NAME}");
  EXPECT_EQ(refusal([](Json& j) { j["phases"]["hold"]["until"] = {{"event", "tea.is-ready"}}; }),
            "/phases/hold/until/event: unknown event; see 'drydock list'");
  EXPECT_EQ(refusal([](Json& j) { j["topology"]["hosts"]["h"]["disk"]["shared_by"] = {"h", "c"}; }),
            "/topology/hosts/h/disk/shared_by: a disk that several hosts attach belongs in "
            "/topology/disks");
}

TEST(Loader, RefusesNamesThatReferToNothing) {
  EXPECT_EQ(refusal([](Json& j) { j["topology"]["brokers"]["b"]["host"] = "x"; }),
            "/topology/brokers/b/host: there is no host 'x'; the scenario has c, h");
  EXPECT_EQ(refusal([](Json& j) { j["conf"]["x"] = Json::object(); }),
            "/conf/x: there is no broker 'x'; the scenario has b");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"]["p"]["broker"] = "x"; }),
            "/load/producers/p/broker: there is no broker 'x'; the scenario has b");
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["kill"][0]["on"] = "h"; }),
            "/faults/kill/0/on: there is no process 'h'; the scenario has b, p");
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["kill"][0]["on"] = "role:slave"; }),
            "/faults/kill/0/on: there is no process with the role 'slave'; the scenario has "
            "master, producer");
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["power"][0]["when"]["event"] = "x"; }),
            "/faults/power/0/when/event: unknown event; see 'drydock list'");
  EXPECT_EQ(refusal([](Json& j) { j["matrix"]["fault"][0] = "x"; }),
            "/matrix/fault/0: there is no fault set 'x'; the scenario has crash, kill, power");
  EXPECT_EQ(refusal([](Json& j) { j["expectations"][0]["cells"] = {{"x", "y"}}; }),
            "/expectations/0/cells/x: there is no matrix axis 'x'; the scenario has flushDiskType, "
            "fault");
  EXPECT_EQ(refusal([](Json& j) { j["expectations"][0]["every_run"] = "loss = 0"; }),
            "/expectations/0/every_run: unknown metric 'loss'; see 'drydock list'");
}

// The line and column are those of the file as its author sees it, comments and all.
TEST(Loader, NamesTheLineAndTheColumn) {
  const auto with = [](const std::string& from, const std::string& to) {
    std::string text = kBrokerScenario.text();
    return refusal_of_text(text.replace(text.find(from), from.size(), to));
  };
  EXPECT_EQ(with(R"("rate": "50/s")", R"("rate": -5)"),
            "f.json:12:11: /load/producers/p/rate: must be a rate: a whole number above 0, such as "
            "200 or 200/s");
  EXPECT_EQ(with(R"("boot": "5 s")", R"("boots": "5 s")"),
            "f.json:5:73: /topology/hosts/h/boots: unknown key; did you mean 'boot'?");
  EXPECT_EQ(with(R"(["as-in-file", "the-other"])", R"(["as-in-file", "as-in-file"])"),
            "f.json:23:46: /matrix/flushDiskType/1: occurs twice; remove one");
}

TEST(Loader, RefusesKeysThatRocketMqDoesNotHave) {
  const std::string why =
      "RocketMQ 5.3.3 does not know this key and ignores it; did you mean flushDiskType?";
  EXPECT_EQ(refusal([](Json& j) { j["conf"]["b"]["flushDiskTyp"] = "SYNC_FLUSH"; }),
            "/conf/b/flushDiskTyp: " + why);
  EXPECT_EQ(refusal([](Json& j) { j["matrix"]["flushDiskTyp"] = {"SYNC_FLUSH", "ASYNC_FLUSH"}; }),
            "/matrix/flushDiskTyp: " + why);
  EXPECT_EQ(refusal([](Json& j) { j["matrix"]["x"] = {{"one", {{"flushDiskTyp", "y"}}}}; }),
            "/matrix/x/one/flushDiskTyp: " + why);
}

TEST(Loader, SaysWhatMayHaveBeenMeant) {
  const auto meant = [](const Change& change) {
    const std::string said = refusal(change);
    const std::size_t at = said.rfind("did you mean '");
    return at == said.npos ? said : said.substr(at + 13);
  };
  EXPECT_EQ(meant([](Json& j) { j["topology"]["brokers"]["b"]["role"] = "mastr"; }), "'master'?");
  EXPECT_EQ(meant([](Json& j) {
              j["topology"]["hosts"]["client-host"] = Json::object();
              j["load"]["producers"]["p"]["host"] = "client-hots";
            }),
            "'client-host'?");
  EXPECT_EQ(meant([](Json& j) { j["faults"]["kill"][0]["do"] = "process.kil"; }),
            "'process.kill'?");
  EXPECT_EQ(meant([](Json& j) { j["faults"]["kill"][0]["on"] = "role:mastr"; }), "'master'?");
  EXPECT_EQ(meant([](Json& j) { j["faults"]["power"][0]["when"]["event"] = "store.flush"; }),
            "'store.flushed'?");
  EXPECT_EQ(
      meant([](Json& j) { j["faults"]["crash"][0]["when"]["crash_point"] = "store.before-flus"; }),
      "'store.before-flush'?");
  EXPECT_EQ(meant([](Json& j) { j["matrix"]["fault"][0] = "kil"; }), "'kill'?");
  EXPECT_EQ(meant([](Json& j) { j["phases"]["hold"]["until"] = "write-resume"; }),
            "'writes-resume'?");
  EXPECT_EQ(meant([](Json& j) { j["behaviour"]["preset"] = "rocketmq-5.33"; }),
            "'rocketmq-5.3.3'?");
  EXPECT_EQ(
      meant([](Json& j) { j["behaviour"]["set"] = {{"flush.errors-advance-position", "x"}}; }),
      "'flush.error-advances-position'?");
  EXPECT_EQ(meant([](Json& j) { j["behaviour"]["bugs"] = {"ack-before-flsh"}; }),
            "'ack-before-flush'?");
  EXPECT_EQ(meant([](Json& j) { j["behaviour"]["buggify"] = {{"client.retry-erly", "1%"}}; }),
            "'client.retry-early'?");
  EXPECT_EQ(meant([](Json& j) { j["expectations"][0]["every_run"] = "acked_los = 0"; }),
            "'acked_loss'?");
}

TEST(Loader, RefusesWrongUnits) {
  EXPECT_EQ(
      refusal([](Json& j) { j["phases"]["warm"] = 5; }),
      "/phases/warm: must be a duration: a number with a unit, such as 200ms, 1.5s, 1m or 2h");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"]["p"]["body"] = "1 s"; }),
            "/load/producers/p/body: must be a size: a number with a unit, such as 512B, 1KiB, 4MB "
            "or 500G");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"]["p"]["rate"] = "0/s"; }),
            "/load/producers/p/rate: must be a rate: a whole number above 0, such as 200 or 200/s");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"]["p"]["queues"] = "2"; }),
            "/load/producers/p/queues: must be an integer from 1 to 1024");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"]["p"]["queues"] = 18446744073709551615u; }),
            "/load/producers/p/queues: must be an integer from 1 to 1024");
  EXPECT_EQ(refusal([](Json& j) { j["expectations"][2]["every_run"] = "rto.client <= 30"; }),
            "/expectations/2/every_run: must end with a duration: a number with a unit, such as "
            "200ms, 1.5s, 1m or 2h");
  EXPECT_EQ(refusal([](Json& j) { j["seeds"] = "5..3"; }),
            "/seeds: '5..3' ends before it begins; put the smaller seed first");
  EXPECT_EQ(refusal([](Json& j) { j["seeds"] = 5; }),
            "/seeds: must be a string: \"1..5\" for five seeds, or \"5\" for seed 5 alone");
}

TEST(Loader, SaysWhatIsTheMost) {
  const auto producer = [](const char* key, const char* value) {
    return refusal([&](Json& j) { j["load"]["producers"]["p"][key] = value; });
  };
  const std::string at = "/load/producers/p/";
  for (const char* large : {"99999999999 h", "99999999999999999999999 ms", "36000001 s"}) {
    EXPECT_EQ(producer("timeout", large), at + "timeout: must be at most 10000 h");
  }
  EXPECT_EQ(producer("body", "99999999999999 GiB"), at + "body: must be at most 1048576 GiB");
  EXPECT_EQ(producer("rate", "99999999999999999999/s"), at + "rate: must be at most 1000000/s");
  EXPECT_EQ(refusal([](Json& j) {
              j["topology"]["links"] =
                  Json::parse(R"([{"from": "h", "to": "c", "bandwidth": "9999999999 GiB/s"}])");
            }),
            "/topology/links/0/bandwidth: must be at most 1048576 GiB/s");
  EXPECT_EQ(
      refusal([](Json& j) { j["expectations"][2]["every_run"] = "rto.client <= 99999999999 h"; }),
      "/expectations/2/every_run: must end with at most 10000 h");
}

TEST(Loader, RefusesWhatContradictsItself) {
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["kill"][0]["when"]["between"] = {"2 s", "1 s"}; }),
            "/faults/kill/0/when/between: ends before it begins; put the earlier time first");
  EXPECT_EQ(refusal([](Json& j) { j["expectations"][0]["total"] = "acked_loss = 0"; }),
            "/expectations/0: must have only one of every_run, total, p50, p90, p99");
  EXPECT_EQ(refusal([](Json& j) { j["expectations"][1]["total"] = "rto.client <= 1 s"; }),
            "/expectations/1/total: times have no total; use every_run, p50, p90 or p99");
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["kill"][0] = {{"do", "disk.hang"}, {"on", "c"}}; }),
            "/faults/kill/0/on: host 'c' has no disk; add one, or choose another host");
  EXPECT_EQ(refusal([](Json& j) { j["load"]["producers"]["p"]["timeout"] = "0 s"; }),
            "/load/producers/p/timeout: must be at least 1 ms");
  EXPECT_EQ(refusal([](Json& j) { j["topology"]["hosts"]["h"]["boot"] = "10001 h"; }),
            "/topology/hosts/h/boot: must be at most 10000 h");
  EXPECT_EQ(refusal([](Json& j) { j["topology"]["brokers"].clear(); }),
            "/topology/brokers: must have a broker with the role master");
}

TEST(Loader, ParsesAnExpectationFromTheCommandLine) {
  const Drill drill = kBrokerScenario.read();
  const reports::Expectation outage = parse_expectation("--expect", "rto<1.5m", drill);
  EXPECT_EQ(outage.metric, reports::Metric::rto);
  EXPECT_EQ(outage.comparison, reports::Comparison::less);
  EXPECT_EQ(outage.bound, 90'000'000'000);
  for (const char* wrong : {"", "loss = 0", "acked_loss != 0", "rto < 30", "pull.missed = 0"}) {
    try {
      (void)parse_expectation("--expect", wrong, drill);
      ADD_FAILURE() << wrong;
    } catch (const InputError& error) {
      EXPECT_TRUE(std::string(error.what()).starts_with("--expect '" + std::string(wrong) + "': "));
    }
  }
}

TEST(Loader, RefusesWhatIsMissingOrNoJson) {
  EXPECT_EQ(refusal([](Json& j) { j["load"].erase("producers"); }),
            "/load: 'producers' is missing; add it");
  EXPECT_EQ(refusal([](Json& j) { j["faults"]["kill"][0].erase("do"); }),
            "/faults/kill/0: 'do' is missing; add it");
  EXPECT_EQ(refusal_of_text("[]"), "f.json:1:1: /: must be an object");
  EXPECT_TRUE(refusal_of_text("{").starts_with("f.json:1:2: invalid JSON: unexpected end of input"))
      << refusal_of_text("{");
  EXPECT_TRUE(
      refusal_of_text("// a comment\n{\n  \"drill\" 5}").starts_with("f.json:3:11: invalid JSON: "))
      << refusal_of_text("// a comment\n{\n  \"drill\" 5}");
  EXPECT_EQ(refusal_of_text(R"({"drill": "a", "drill": "b"})"),
            "f.json:1:2: /drill: this key occurs twice in one object; remove one of them");
  EXPECT_TRUE(refusal_of_text(R"({"drill": 1e999})").starts_with("f.json:1:15: invalid JSON: "))
      << refusal_of_text(R"({"drill": 1e999})");
}

}  // namespace
}  // namespace drydock::scenarios::scenarios_loader_test
