// Drills with several of what others have one of: faults, producers, files of the user, masters.
#include "tests/drills/catch.hpp"

#include <set>

#include "reports/loss/explain.hpp"
#include "reports/rto/steady.hpp"
#include "tests/drills/drill_file.hpp"

namespace drydock::drills::several_drill_test {
namespace {

constexpr const char* kMatrix = "scenarios/ack-matrix.json";
const reports::CellId kDestroyed = {
    {"fault", "destroyed"}, {"flushDiskType", "SYNC_FLUSH"}, {"replication", "async"}};

SCENARIO("each fault of a set has its own outage, and the longest one counts", "[several]") {
  const scenarios::Experiment experiment = load(kMatrix, "", [](Json& json) {
    instant(json);
    json["faults"]["destroyed"] = Json::parse(
        R"([{"do": "process.kill", "on": "broker-a", "when": {"at": "100 ms"}, "for": "500 ms"},
            {"do": "host.destroy", "on": "master-host", "when": {"at": "3 s"}},
            {"do": "operator.promote", "on": "broker-a-s", "when": {"at": "6 s"}}])");
  });
  const reports::CellResult result = run_cell(experiment, kDestroyed, 3);
  for (const reports::RunResult& run : result.runs) {
    REQUIRE(run.faults.size() == 3);
    REQUIRE(run.faults[0].rto_fault_ns);
    CHECK(*run.faults[0].rto_fault_ns < 3'000'000'000);
    REQUIRE(run.faults[1].rto_fault_ns);
    CHECK(*run.faults[1].rto_fault_ns >= 3'000'000'000);
    CHECK(run.rto.fault_ns == run.faults[1].rto_fault_ns);
    CHECK(run.fault()->kind == "host.destroy");
    std::int64_t sum = 0;
    for (const std::int64_t stage : run.rto.stages_ns.value()) sum += stage;
    CHECK(sum == *run.rto.fault_ns);
  }
  const std::string why = reports::explain(reports::mechanism_of(result.runs));
  INFO(why);
  CHECK(why.find(" lost to host.destroy on master-host") != std::string::npos);
  CHECK(why.find("process.kill") == std::string::npos);
}

SCENARIO("a host that is destroyed in the dark keeps nothing", "[several]") {
  const scenarios::Experiment experiment = load(kMatrix, "", [](Json& json) {
    json["faults"]["destroyed"] = Json::parse(
        R"([{"do": "host.power-loss", "on": "master-host", "when": {"at": "1 s"}, "for": "2 s"},
            {"do": "host.destroy", "on": "master-host", "when": {"at": "2 s"}},
            {"do": "operator.promote", "on": "broker-a-s", "when": {"at": "6 s"}}])");
  });
  const reports::RunResult run = run_cell(experiment, kDestroyed, 1).runs.at(0);
  INFO(run.note);
  CHECK(run.faults.at(0).ended_ns == -1);  // Its power never came back.
  CHECK(run.faults.at(1).began_ns > run.faults.at(0).began_ns);
  CHECK(run.replicas.at(0).destroyed);
  CHECK(run.replicas.at(1).read);
  // SYNC_FLUSH and a disk that keeps what it has acknowledged: only the destruction takes it.
  REQUIRE(!run.loss.lost.empty());
  for (const reports::LostMessage& message : run.loss.lost) {
    CHECK(message.copies.at(0) == reports::CopyFate::destroyed);
    CHECK(message.last_copy_fault == 1);
  }
}

SCENARIO("several producers share a topic, and each keeps its own order", "[several]") {
  const scenarios::Experiment experiment = load(kMatrix, "", [](Json& json) {
    Json& producers = json["load"]["producers"];
    producers["second"] = producers["producer"];
    producers["second"]["rate"] = "40/s";
    producers["second"]["timeout"] = "1 s";
    producers["second"]["host"] = "name-host";
  });
  const reports::CellId killed = {
      {"fault", "process-kill"}, {"flushDiskType", "SYNC_FLUSH"}, {"replication", "async"}};
  const reports::CellResult both = run_cell(experiment, killed, 3);
  const reports::CellResult alone = run_cell(load(kMatrix, ""), killed, 3);
  CHECK(both.verdict == reports::Verdict::pass);
  for (std::size_t i = 0; i < both.runs.size(); ++i) {
    CHECK(both.runs[i].loss.lost.empty());
    CHECK(both.runs[i].order.violations == 0);
    // 140 instead of 100 sends per second.
    CHECK(both.runs[i].loss.acked > alone.runs[i].loss.acked * 13 / 10);
    CHECK(both.runs[i].loss.acked < alone.runs[i].loss.acked * 15 / 10);
  }
}

// A production file of a slave names its master by an address that no drill has.
SCENARIO("a slave follows the drill's master, whatever address its file has", "[several]") {
  const std::string master = "brokerRole=SYNC_MASTER\ninSyncReplicas=2\nflushDiskType=SYNC_FLUSH\n";
  const std::string slave =
      "brokerRole=SLAVE\nbrokerId=1\nhaMasterAddress=10.20.16.31:10912\nflushDiskType=SYNC_FLUSH\n";
  Json json = Json::parse(read(kMatrix), nullptr, true, true);
  json["matrix"].erase("replication");
  json["matrix"].erase("flushDiskType");
  json["expectations"] = Json::array();
  json["behaviour"]["preset"] = "hardened";  // RocketMQ 5 itself does not use the address.
  const scenarios::Experiment experiment =
      scenarios::make_experiment(scenarios::parse_drill(kMatrix, json.dump()),
                                 {{"m.conf", master, "master"}, {"s.conf", slave, "slave"}}, {});
  for (const reports::RunResult& run : run_cell(experiment, {{"fault", "destroyed"}}, 2).runs) {
    CHECK(run.loss.acked > 500);
    CHECK(run.loss.lost.empty());
    CHECK(!run.rto.fault_ns);  // Promoted, it waits for two copies as its master did.
  }
}

// RocketMQ's MappedFileQueue: a flushed position of 0 means the first file, wherever it starts.
SCENARIO("a slave whose log begins with a later file flushes it", "[several]") {
  const scenarios::Experiment experiment = load(kMatrix, "mappedFileSizeCommitLog=65536\n");
  const reports::CellId killed = {
      {"fault", "process-kill"}, {"flushDiskType", "SYNC_FLUSH"}, {"replication", "async"}};
  for (const reports::RunResult& run : run_cell(experiment, killed, 2).runs) {
    const reports::StoreFacts& slave = run.replicas.at(1).store;
    CHECK(slave.flushed_to > 65'536);
    CHECK(slave.appended_to - slave.flushed_to < 65'536);
  }
}

SCENARIO("of two masters the judge reads the one that was promoted", "[several]") {
  const scenarios::Experiment experiment = load(kMatrix, "", [](Json& json) {
    json["phases"]["hold"] = "60 s";
    json["expectations"] = Json::array();
    json["faults"]["destroyed"] = Json::parse(
        R"([{"do": "process.kill", "on": "broker-a", "when": {"at": "1 s"}, "for": "1 s"},
            {"do": "operator.promote", "on": "broker-a-s", "when": {"at": "10 s"}}])");
  });
  const reports::RunResult run = run_cell(experiment, kDestroyed, 1).runs.at(0);
  INFO(run.note);
  CHECK(run.note.find(
            "2 brokers accept writes at the end of the run; verification reads broker-a-s") !=
        std::string::npos);
  // Both register under the name and id 0, so clients go to one and to the other in turn; readers
  // of the one miss what the other has acknowledged.
  CHECK(run.verdict == reports::Verdict::safety);
}

SCENARIO("sends that are open when the judge would begin leave the run inconclusive", "[several]") {
  const scenarios::Experiment experiment = load(kMatrix, "", [](Json& json) {
    // An answer takes longer than the interval between sends, so some are always in flight.
    json["topology"]["links"] = {
        {{"from", "client-host"}, {"to", "slave-host"}, {"latency", "30 ms"}}};
    json["phases"]["settle"] = "0 s";
  });
  const reports::RunResult run = run_cell(experiment, kDestroyed, 1).runs.at(0);
  CHECK(run.verdict == reports::Verdict::inconclusive);
  CHECK(run.note.find("sends were still in flight") != std::string::npos);
}

// A broker whose files of the log are 64 KiB, and its disk 80 % full from the second 20 on: it then
// deletes the oldest ones.
reports::RunResult run_cut_log(bool deletes) {
  Json json = Json::parse(read(kMatrix), nullptr, true, true);
  instant(json);
  json["behaviour"]["preset"] = "hardened";  // RocketMQ's has more ways to lose a queue's units.
  json["conf"]["broker-a"]["mappedFileSizeCommitLog"] = 65536;
  json["conf"]["broker-a"]["fileReservedTime"] = 0;
  json["matrix"].erase("replication");
  Json faults = Json::parse(
      R"([{"do": "host.power-loss", "on": "broker-a", "when": {"at": "1 s"}, "for": "3 s"},
          {"do": "process.kill", "on": "broker-a", "when": {"at": "15 s"}, "for": "1 s"}])");
  if (deletes) {
    faults.push_back(Json::parse(
        R"({"do": "disk.fill", "on": "broker-a", "used": 80, "when": {"at": "20 s"}})"));
  }
  json["faults"] = Json::object();
  json["faults"]["several"] = faults;
  json["matrix"]["fault"] = Json::array({"several"});
  json["phases"]["hold"] = "100 s";  // A broker looks at its disk when it is a minute old.
  json["expectations"] = Json::array();
  const scenarios::Experiment experiment = scenarios::make_experiment(
      scenarios::parse_drill(kMatrix, json.dump()), {{"broker.conf", "", ""}}, {});
  return run_cell(experiment, {{"fault", "several"}, {"flushDiskType", "ASYNC_FLUSH"}}, 1)
      .runs.at(0);
}

SCENARIO("what the first of two recoveries cut stays lost when its place has expired",
         "[several]") {
  const reports::RunResult kept = run_cut_log(false);
  const reports::RunResult deleted = run_cut_log(true);
  INFO(kept.note << deleted.note);
  CHECK(kept.loss.expired == 0);
  CHECK(deleted.loss.expired > 0);
  REQUIRE(!kept.loss.lost.empty());
  REQUIRE(deleted.replicas.at(0).master_begins.size() == 3);
  CHECK(deleted.replicas[0].master_begins[1].end_of_log <= kept.loss.lost.front().physical_offset);
  std::vector<std::uint64_t> lost;
  for (const reports::LostMessage& message : deleted.loss.lost) lost.push_back(message.key);
  for (const reports::LostMessage& message : kept.loss.lost) {
    CHECK(std::ranges::find(lost, message.key) != lost.end());
  }
}

// A master and its slave with small files, a producer and a consumer, for three minutes.
reports::RunResult run_pair(const std::string& faults) {
  Json json = Json::parse(R"({
    "drill": "pair", "title": "A master and its slave", "seeds": "1..1",
    "topology": {
      "hosts": {"m": {"disk": {"profile": "local-nvme", "size": "8 GiB"}},
                "s": {"disk": {"profile": "local-nvme", "size": "8 GiB"}}, "n": {}, "c": {}},
      "brokers": {"a": {"host": "m", "role": "master"}, "b": {"host": "s", "role": "slave"}},
      "name_servers": {"ns": {"host": "n"}}},
    "conf": {"a": {"mappedFileSizeCommitLog": 262144}, "b": {"mappedFileSizeCommitLog": 262144}},
    "behaviour": {"preset": "rocketmq-5.3.3"},
    "load": {
      "producers": {"p": {"host": "c", "topic": "drill", "queues": 2, "body": "1 KiB",
                          "rate": "20/s", "in_flight": 32, "timeout": "3 s", "retries": 0}},
      "consumers": {"r": {"host": "c", "topic": "drill"}}},
    "phases": {"warm": "10 s", "inject": "120 s", "hold": "60 s", "heal": "1 s", "settle": "10 s",
               "judge": "60 s"},
    "matrix": {"fault": ["these"]}, "expectations": []})");
  json["faults"]["these"] = Json::parse("[" + faults + "]");
  const scenarios::Experiment experiment = scenarios::make_experiment(
      scenarios::parse_drill("pair.json", json.dump()), {{"broker.conf", "", ""}}, {});
  return run_cell(experiment, {{"fault", "these"}}, 1).runs.at(0);
}

// One more fault: the broker's disk is so full that it deletes files, and still takes sends.
std::string and_deletes(const std::string& broker) {
  return R"(, {"do": "disk.fill", "used": 87, "when": {"at": "30 s"}, "on": ")" + broker + "\"}";
}

SCENARIO("what a master takes after its slave's promotion is lost, whoever deletes", "[several]") {
  const std::string two_masters = R"({"do": "operator.promote", "on": "b", "when": {"at": "1 s"}},
      {"do": "process.kill", "on": "a", "when": {"at": "70 s"}})";
  const reports::RunResult kept = run_pair(two_masters);
  REQUIRE(kept.loss.lost.size() > 100);
  const reports::LossMechanism mechanism = reports::mechanism_of({kept});
  CHECK(mechanism.kept_broken.empty());
  CHECK(mechanism.copies.at(1).of_fate[static_cast<std::size_t>(reports::CopyFate::flushed)] == 0);
  const reports::RunResult deleted = run_pair(two_masters + and_deletes("a") + and_deletes("b"));
  CHECK(deleted.loss.expired > 0);
  CHECK(deleted.loss.lost.size() == kept.loss.lost.size());
}

SCENARIO("a promotion loses nothing that either broker has deleted", "[several]") {
  const std::string broker = GENERATE("a", "b");
  // In its last second the master gets no sends: its slave has all that it has.
  const reports::RunResult run = run_pair(
      R"({"do": "net.partition", "on": "a", "from": "c", "when": {"at": "99 s"}, "for": "2 s"},
         {"do": "host.destroy", "on": "m", "when": {"at": "100 s"}},
         {"do": "operator.promote", "on": "b", "when": {"at": "101 s"}})" +
      and_deletes(broker));
  REQUIRE(run.loss.read);
  CHECK((run.loss.expired > 0) == (broker == "b"));
  INFO(reports::explain(reports::mechanism_of({run})));
  CHECK(run.loss.lost.empty());
  CHECK(run.deliveries.gone == 0);
}

SCENARIO("a send without an answer that was delivered and deleted is not gone", "[several]") {
  const std::string cut_off =
      R"({"do": "net.partition", "on": "a", "from": "c", "when": {"at": "1 s"}, "for": "4 s"})";
  REQUIRE(run_pair(cut_off).loss.unknown_stored > 0);
  const reports::RunResult run = run_pair(cut_off + and_deletes("a"));
  CHECK(run.loss.unknown_stored == 0);
  CHECK(run.deliveries.delivered > run.loss.acked);
  CHECK(run.deliveries.gone == 0);
}

SCENARIO("a short outage does not hide the long one that an earlier fault brings", "[several]") {
  const reports::RunResult run = run_pair(
      R"({"do": "disk.fill", "on": "a", "used": 95, "when": {"at": "0 s"}, "for": "130 s"},
         {"do": "process.kill", "on": "a", "when": {"at": "1 s"}, "for": "1 s"})");
  CHECK(run.rto.client_ns.value() >= Duration::s(60).count_ns());
  CHECK(run.rto.client_ns == run.fault()->rto_client_ns);
  CHECK(run.rto.steady_ns.value() >= Duration::s(120).count_ns());
}

// A full disk, on which the log of files of 64 KiB gets no further one, whose room is given back
// while its host is dark: after some seconds, or in the phase `heal`.
reports::RunResult run_full_in_the_dark(bool until_heal) {
  Json json = Json::parse(read(kMatrix), nullptr, true, true);
  instant(json);
  json["behaviour"]["preset"] = "hardened";  // RocketMQ's has more ways to lose a queue's units.
  json["conf"]["broker-a"]["mappedFileSizeCommitLog"] = 65536;
  json["matrix"].erase("replication");
  Json filled = {{"do", "disk.fill"}, {"on", "broker-a"}, {"used", 100}};
  Json dark = {{"do", "host.power-loss"}, {"on", "broker-a"}};
  filled["when"]["at"] = "1 s";
  dark["when"]["at"] = "3 s";
  if (!until_heal) {
    filled["for"] = "4 s";
    dark["for"] = "5 s";
  }
  json["faults"] = Json::object();
  json["faults"]["full"] = Json::array({filled, dark});
  json["matrix"]["fault"] = Json::array({"full"});
  json["phases"]["hold"] = "30 s";
  json["phases"]["heal"] = "20 s";
  json["expectations"] = Json::array();
  const scenarios::Experiment experiment = scenarios::make_experiment(
      scenarios::parse_drill(kMatrix, json.dump()), {{"broker.conf", "", ""}}, {});
  return run_cell(experiment, {{"fault", "full"}, {"flushDiskType", "SYNC_FLUSH"}}, 1).runs.at(0);
}

SCENARIO("room of a disk is given back when its host has power again", "[several]") {
  for (const bool until_heal : {false, true}) {
    const reports::RunResult run = run_full_in_the_dark(until_heal);
    INFO(run.note);
    REQUIRE(run.faults.size() == 2);
    CHECK(run.faults[0].ended_ns >= run.faults[1].ended_ns);
    CHECK(run.loss.lost.empty());
    CHECK(run.rto.fault_ns.has_value());
    CHECK(run.rto.client_ns.has_value());
  }
}

// Two masters that share a topic: 100 sends a second, in turn to one and to the other.
Json two_masters() {
  Json json = Json::parse(read(kMatrix), nullptr, true, true);
  json["topology"]["brokers"] = Json::parse(
      R"({"broker-a": {"host": "master-host", "role": "master"},
          "broker-b": {"host": "slave-host", "role": "master"}})");
  json["load"].erase("consumers");
  json["load"]["producers"]["producer"]["queues"] = 1;
  json["phases"]["warm"] = "35 s";
  json["matrix"].erase("replication");
  json["faults"] = Json::parse(
      R"({"none": [],
          "kill": [{"do": "process.kill", "on": "broker-b", "when": {"at": "1 s"}, "for": "3 s"}],
          "power": [{"do": "host.power-loss", "on": "broker-b", "when": {"at": "1 s"}, "for": "3 s"}],
          "gone": [{"do": "host.destroy", "on": "broker-b", "when": {"at": "1 s"}}]})");
  json["matrix"]["fault"] = Json::parse(R"(["none", "kill", "power", "gone"])");
  json["phases"]["hold"] = "30 s";
  json["expectations"] = Json::array();
  return json;
}

reports::CellResult run_two_masters(const std::string& fault, const char* flush,
                                    std::uint64_t seeds) {
  Json json = two_masters();
  instant(json);
  const scenarios::Experiment experiment = scenarios::make_experiment(
      scenarios::parse_drill(kMatrix, json.dump()), {{"broker.conf", "", ""}}, {});
  return run_cell(experiment, {{"fault", fault}, {"flushDiskType", flush}}, seeds);
}

SCENARIO("two masters share a topic, and both logs are read", "[several]") {
  for (const reports::RunResult& run : run_two_masters("none", "ASYNC_FLUSH", 2).runs) {
    INFO(run.note);
    CHECK(run.verdict == reports::Verdict::pass);
    CHECK(run.replicas.at(0).read);
    CHECK(run.replicas.at(1).read);
    CHECK(run.replicas.at(1).group == 1);
    CHECK(run.loss.duplicates == 0);
    // 34 s of inject, hold and heal.
    CHECK(run.brokers.at(0).sends_acked == 1700);
    CHECK(run.brokers.at(1).sends_acked == 1700);
    CHECK(run.brokers.at(0).recovery_ns == reports::kSteadyUntold);  // Of nothing.
  }
}

SCENARIO("what is sent goes to the master that is left, and is shared again", "[several]") {
  for (const reports::RunResult& run : run_two_masters("kill", "ASYNC_FLUSH", 2).runs) {
    INFO(run.note);
    CHECK(run.verdict == reports::Verdict::pass);
    CHECK(run.sends.at(0).acked == 3400);
    // Of the three seconds those of the last one, at most, wait for the next try to connect.
    CHECK(run.brokers.at(0).sends_acked >= 1700 + 2 * 50);
    CHECK(run.brokers.at(1).sends_acked <= 1700 - 2 * 50);
    CHECK(run.brokers.at(1).sends_acked >= 1700 - 10 * 50);
    CHECK(run.brokers.at(1).recovery_ns >= 0);
  }
}

SCENARIO("one of two masters loses what it alone had", "[several]") {
  const reports::CellResult result = run_two_masters("power", "ASYNC_FLUSH", 3);
  std::size_t lost = 0;
  for (const reports::RunResult& run : result.runs) {
    lost += run.loss.lost.size();
    CHECK(run.loss.lost.size() <= 60);  // A second's, which no flush had covered.
    for (const reports::LostMessage& message : run.loss.lost) {
      CHECK(message.copies.at(0) == reports::CopyFate::not_received);
      CHECK(message.copies.at(1) == reports::CopyFate::behind_last_flush);
      CHECK(message.histories.at(0).end == reports::CopyEnd::not_received);
      CHECK(message.histories.at(1).end == reports::CopyEnd::page_cache_lost);
      CHECK(message.last_copy_fault == 0);
    }
  }
  CHECK(lost > 0);
  const std::string why = reports::explain(reports::mechanism_of(result.runs));
  INFO(why);
  CHECK_THAT(why, Catch::Matchers::ContainsSubstring(
                      "host.power-loss discards the dirty pages of the page cache"));
  CHECK_THAT(why, !Catch::Matchers::ContainsSubstring("not of the master"));
  for (const reports::RunResult& run : run_two_masters("power", "SYNC_FLUSH", 3).runs) {
    CHECK(run.loss.lost.empty());
  }
}

SCENARIO("a destroyed master without a slave loses everything that it acknowledged", "[several]") {
  const reports::RunResult run = run_two_masters("gone", "SYNC_FLUSH", 1).runs.at(0);
  CHECK(run.loss.read);
  CHECK(run.loss.lost.size() > 0);
  CHECK(std::ssize(run.loss.lost) < run.loss.acked);  // The other master keeps its share.
  CHECK_THAT(run.note,
             Catch::Matchers::ContainsSubstring("the messages of broker-b was destroyed"));
}

}  // namespace
}  // namespace drydock::drills::several_drill_test
