// scenarios/ack-matrix.json shows what SEND_OK is worth: what a process leaves behind, what a host
// does, and what only another host has. The table follows from the mechanism (HA reference, 1.6 and
// 1.4; storage reference, 7.2).
#include "tests/drills/catch.hpp"

#include "tests/drills/drill_file.hpp"

namespace drydock::drills::ack_matrix_drill_test {
namespace {

constexpr std::uint64_t kSeeds = 6;
constexpr const char* kReplications[] = {"async", "sync-default", "sync-2"};
constexpr const char* kFlushes[] = {"ASYNC_FLUSH", "SYNC_FLUSH"};

const scenarios::Experiment& experiment() {
  static const scenarios::Experiment loaded =
      load("scenarios/ack-matrix.json", read("docs/examples/broker.conf"));
  return loaded;
}

reports::CellResult run(const std::string& fault, const std::string& replication,
                        const std::string& flush,
                        const scenarios::Experiment& drill = experiment()) {
  reports::CellResult result = run_cell(
      drill, {{"fault", fault}, {"replication", replication}, {"flushDiskType", flush}}, kSeeds);
  for (const reports::RunResult& each : result.runs) {
    INFO(reports::text_of(result.id) << ", seed " << each.seed << ": " << each.note);
    CHECK(each.loss.corrupt == 0);
    CHECK(each.loss.phantoms == 0);
    CHECK(each.loss.acked > 300);
    REQUIRE(each.replicas.size() == 2);
  }
  return result;
}

std::int64_t lost(const reports::CellResult& result) {
  std::int64_t sum = 0;
  for (const reports::RunResult& each : result.runs) {
    sum += static_cast<std::int64_t>(each.loss.lost.size());
  }
  return sum;
}

SCENARIO("a killed process takes no acknowledged message with it", "[ack-matrix]") {
  for (const char* replication : kReplications) {
    for (const char* flush : kFlushes) CHECK(lost(run("process-kill", replication, flush)) == 0);
  }
}

SCENARIO("a power loss takes what no flush had covered, whatever the replication", "[ack-matrix]") {
  for (const char* replication : kReplications) {
    CHECK(lost(run("power-loss", replication, "SYNC_FLUSH")) == 0);
    const reports::CellResult result = run("power-loss", replication, "ASYNC_FLUSH");
    CHECK(lost(result) > 0);
    for (const reports::RunResult& each : result.runs) {
      for (const reports::LostMessage& message : each.loss.lost) {
        CHECK(message.copies.at(0) == reports::CopyFate::behind_last_flush);
        CHECK(message.histories.at(0).end == reports::CopyEnd::page_cache_lost);
        CHECK(message.histories.at(0).flushed_ns == -1);
        CHECK(message.last_copy_fault == (message.histories.at(1).appended_ns < 0 ? 0 : -1));
      }
    }
  }
}

SCENARIO("a master that is gone for good leaves what its slave had received", "[ack-matrix]") {
  for (const char* flush : kFlushes) {
    for (const char* replication : {"async", "sync-default"}) {
      const reports::CellResult result = run("destroyed", replication, flush);
      CHECK(lost(result) > 0);
      for (const reports::RunResult& each : result.runs) {
        for (const reports::LostMessage& message : each.loss.lost) {
          CHECK(message.copies.at(0) == reports::CopyFate::destroyed);
          CHECK(message.copies.at(1) == reports::CopyFate::not_received);
          CHECK(message.histories.at(0).end == reports::CopyEnd::destroyed);
          CHECK(message.histories.at(0).ended_ns == each.faults.at(0).began_ns);
          CHECK(message.histories.at(1).end == reports::CopyEnd::not_received);
          CHECK(message.last_copy_fault == 0);
        }
      }
    }
    CHECK(lost(run("destroyed", "sync-2", flush)) == 0);
  }
}

// Storage reference, 8: with ASYNC_FLUSH a message can be read before it is flushed, with
// SYNC_FLUSH it can't. A consumer goes on where it was: at offsets that a power loss has given to
// others, which it is put past, unless it asks before others are there; then it is put back to the
// end of the queue (3.5, OFFSET_OVERFLOW_BADLY). The topic is known again at once, so either may
// come first: its file survives because the retry topic of the group was added to it (a file that
// is rewritten in place is written out when it is closed).
SCENARIO("a consumer has read what a power loss takes, unless it was flushed", "[ack-matrix]") {
  // The broker is back before the consumer's next route poll.
  const auto drill = load("scenarios/ack-matrix.json", read("docs/examples/broker.conf"), instant);
  const reports::CellResult killed = run("process-kill", "async", "ASYNC_FLUSH", drill);
  const reports::CellResult flushed = run("power-loss", "async", "SYNC_FLUSH", drill);
  for (const reports::CellResult* const result : {&killed, &flushed}) {
    for (const reports::RunResult& each : result->runs) {
      CHECK(each.deliveries == reports::DeliveryReport{.delivered = each.loss.acked});
    }
  }
  std::int64_t skipped = 0;
  for (const reports::RunResult& each : run("power-loss", "async", "ASYNC_FLUSH", drill).runs) {
    const auto lost = static_cast<std::int64_t>(each.loss.lost.size());
    CHECK(each.deliveries.gone == lost);
    CHECK(each.deliveries.skipped <= lost);
    CHECK(each.deliveries.undelivered == each.deliveries.skipped);
    CHECK(each.deliveries.delivered == each.loss.acked - each.deliveries.skipped);
    skipped += each.deliveries.skipped;
  }
  CHECK(skipped > 0);
}

// HA reference, 5.2 and 6.1: the promoted slave takes the master's place in the route at once, and
// the client looks for it every 30 s. The operator acts 10 s after the fault at the latest, and
// the restart takes up to 35 s.
SCENARIO("clients find the promoted slave with their next look at the route", "[ack-matrix]") {
  for (const reports::RunResult& each : run("destroyed", "async", "SYNC_FLUSH").runs) {
    REQUIRE(each.rto.fault_ns);
    CHECK(*each.rto.fault_ns < 80'000'000'000);
    CHECK(each.verdict == reports::Verdict::pass);
  }
  // HA reference, 1.6: two copies can't be had from one broker, so nothing is acknowledged.
  for (const reports::RunResult& each : run("destroyed", "sync-2", "SYNC_FLUSH").runs) {
    CHECK(!each.rto.fault_ns);
    CHECK(each.verdict == reports::Verdict::pass);
  }
}

// The checker's seeded bug: a promise of two copies that is not kept.
SCENARIO("the drill notices an acknowledgement that waits for no copy", "[ack-matrix]") {
  const scenarios::Experiment broken =
      load("scenarios/ack-matrix.json", read("docs/examples/broker.conf"),
           [](Json& json) { json["load"]["producers"]["producer"]["wait_store_ok"] = false; });
  const reports::CellResult result = run_cell(
      broken, {{"fault", "destroyed"}, {"replication", "sync-2"}, {"flushDiskType", "SYNC_FLUSH"}},
      kSeeds);
  CHECK(lost(result) > 0);
  CHECK(result.verdict == reports::Verdict::safety);
}

}  // namespace
}  // namespace drydock::drills::ack_matrix_drill_test
