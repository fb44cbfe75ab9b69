// Each planted mistake makes a drill fail, for a reason that tells what is wrong, and without the
// mistake the same drill finds nothing in the same seeds.
#include "tests/drills/catch.hpp"

#include "engine/types/seeded_bugs.hpp"
#include "tests/drills/drill_file.hpp"

namespace drydock::drills::seeded_bugs_test {
namespace {

constexpr std::uint64_t kSeeds = 200;      // To find it.
constexpr std::uint64_t kSoundSeeds = 20;  // To show that nothing is found without it, at least.

// Where a bug is looked for, and what the verdict must say of it.
struct Hunt {
  std::string drill;
  reports::CellId cell;
  std::string reason;
  std::function<void(Json&)> change;
  reports::Verdict verdict = reports::Verdict::safety;
};

Json& producer(Json& drill) { return drill["load"]["producers"]["producer"]; }
Json& disk(Json& drill, const std::string& host) {
  return drill["topology"]["hosts"][host]["disk"]["profile"];
}

// A flush that takes longer than the way of an answer.
void slow_flush(Json& drill) { disk(drill, "broker-host") = "sata-ssd"; }

// Records that reach over several pages: of the file's new pages a power loss leaves none, of the
// page that held older records the front of the new one. (The checksum covers the body alone, so if
// a page ends inside the properties nobody notices what is missing: here about one run in 300.)
void long_records(Json& drill) {
  slow_flush(drill);
  producer(drill)["body"] = "6 KiB";
}

// The master goes as it hears that its slave, which reported for the first time 5 s after its
// start, has the first of what there is: 4 MB, cut anywhere. More is under way, not all of it.
void slave_catching_up(Json& drill) {
  producer(drill)["body"] = "8 KiB";
  drill["phases"]["warm"] = "2 s";
  drill["phases"]["inject"] = "10 s";
  drill["faults"]["destroyed"][0]["when"] = {{"event", "ha.slave-acknowledged"}, {"occurrence", 2}};
}

// What is still held back when the judge reads counts as lost. The question is the order.
void loss_allowed(Json& drill) {
  drill["expectations"] = Json::parse(R"([{"every_run": "acked_loss >= 0"}])");
}

// None: exploration has found it, and its shrunk drill is in scenarios/found/bugs.
std::optional<Hunt> hunt_for(SeededBug bug) {
  const std::string power_loss = "scenarios/power-loss.json";
  const std::string ack_matrix = "scenarios/ack-matrix.json";
  const std::string incidents = "scenarios/incidents/";
  const reports::CellId sound = {{"cause", "none"}};
  switch (bug) {
    case SeededBug::ack_before_flush:
      return Hunt{power_loss,
                  {{"fault", "power-loss"}, {"flushDiskType", "SYNC_FLUSH"}},
                  "acknowledged message",
                  slow_flush};
    case SeededBug::ack_before_copy:
      return Hunt{
          ack_matrix,
          {{"fault", "destroyed"}, {"flushDiskType", "SYNC_FLUSH"}, {"replication", "sync-2"}},
          "acknowledged message",
          {}};
    case SeededBug::ack_before_append:
      return Hunt{"scenarios/partition.json",
                  {{"replication", "async"}},
                  "stored after one that was sent later",
                  loss_allowed};
    case SeededBug::recovery_keeps_torn_record:
      return Hunt{power_loss,
                  {{"fault", "power-loss"}, {"flushDiskType", "SYNC_FLUSH"}},
                  "the fields do not fill the record",
                  long_records};
    case SeededBug::dispatch_skips_tail:
      return Hunt{power_loss,
                  {{"fault", "process-kill"}, {"flushDiskType", "ASYNC_FLUSH"}},
                  "in the log but not in their queues",
                  {}};
    case SeededBug::promotion_keeps_half_message:
      return Hunt{
          ack_matrix,
          {{"fault", "destroyed"}, {"flushDiskType", "ASYNC_FLUSH"}, {"replication", "async"}},
          "the fields do not fill the record",
          slave_catching_up};
    case SeededBug::recovery_starts_at_newest_file:
      return Hunt{incidents + "b002-rollover.json", sound, "leads to the record of offset", {}};
    case SeededBug::recovery_appends_behind_hole:
      return Hunt{incidents + "b010-hole.json", sound, "no record begins here", {}};
    case SeededBug::load_refuses_unfinished_file:
      return Hunt{incidents + "b011-unfinished-file.json",
                  {{"fault", "log-file-kill"}},
                  "no broker accepts writes",
                  {},
                  reports::Verdict::liveness};
    case SeededBug::copy_wait_counts_wakeups:
      return Hunt{
          incidents + "b050-false-slave-timeouts.json", sound, "copy.wait-lasts-to-deadline", {}};
    case SeededBug::slave_pulls_no_offsets:
      return Hunt{incidents + "b149-slave-without-offsets.json",
                  {{"cause", "none"}, {"fault", "older"}},
                  "delivered_again",
                  {}};
    case SeededBug::replica_checkpoint_stays:
      return Hunt{incidents + "b017-scanned-log.json", sound, "wait.page_read.count", {}};
    case SeededBug::disk_stays_full:
      return Hunt{
          incidents + "b023-full-disk.json", sound, "rto.client", {}, reports::Verdict::slo};
    case SeededBug::index_chain_loops:
      return Hunt{incidents + "b007-forgotten-index.json",
                  {{"cause", "none"}, {"fault", "kill"}, {"index", "keeps-unfinished-file"}},
                  "index.endless",
                  {}};
    case SeededBug::load_refuses_short_queue:
      return Hunt{incidents + "b005-short-queue.json",
                  {{"fault", "power-loss"}},
                  "no broker accepts writes",
                  {},
                  reports::Verdict::liveness};
    case SeededBug::pull_answers_backwards:
      return Hunt{incidents + "b157-ordered-consumer.json",
                  {{"cause", "none"}, {"consumer", "any-order"}},
                  "delivered_out_of_order",
                  {}};
    default: return std::nullopt;
  }
}

class Cell {
 public:
  // `bug`: empty for the drill as it is.
  Cell(const Hunt& hunt, const std::string& bug)
      : experiment_(load(hunt.drill, "", [&](Json& drill) {
          if (hunt.change) hunt.change(drill);
          if (!bug.empty()) drill["behaviour"]["bugs"] = {bug};
        })) {
    for (const scenarios::Cell& each : experiment_.cells) {
      if (each.id == hunt.cell) cell_ = &each;
    }
    if (cell_ == nullptr) throw std::runtime_error("no such cell: " + reports::text_of(hunt.cell));
  }
  Cell(const Cell&) = delete;
  Cell& operator=(const Cell&) = delete;

  reports::RunResult run(std::uint64_t seed) const {
    return scenarios::run_one(experiment_, *cell_, seed, scenarios::Verification::none);
  }

 private:
  scenarios::Experiment experiment_;
  const scenarios::Cell* cell_ = nullptr;
};

SCENARIO("every seeded bug is found, and the reason names it", "[seeded-bugs]") {
  for (std::uint16_t i = 0; i < static_cast<std::uint16_t>(SeededBug::count_); ++i) {
    const auto bug = static_cast<SeededBug>(i);
    if (is_of_fencing(bug)) continue;  // fenced.py hunts them.
    DYNAMIC_SECTION(name_of(bug)) {
      if (!hunt_for(bug)) {  // tests/drills/explore.py replays it.
        CHECK_NOTHROW(read("scenarios/found/bugs/" + std::string(name_of(bug)) + ".json"));
        continue;
      }
      const Hunt hunt = *hunt_for(bug);
      const Cell planted(hunt, std::string(name_of(bug)));
      std::uint64_t seed = 1;
      reports::RunResult found = planted.run(seed);
      while (found.verdict != hunt.verdict && seed < kSeeds) {
        found = planted.run(++seed);
      }
      INFO("seed " << seed);
      REQUIRE(found.verdict == hunt.verdict);
      CHECK_THAT(found.note, Catch::Matchers::ContainsSubstring(hunt.reason));

      const Cell sound(hunt, "");
      for (std::uint64_t again = 1; again <= std::max(seed, kSoundSeeds); ++again) {
        const reports::RunResult run = sound.run(again);
        INFO("without it, seed " << again << ": " << run.note);
        // A client that does not find the promoted slave ends in `liveness`.
        CHECK((run.verdict == reports::Verdict::pass || run.verdict == reports::Verdict::liveness));
      }
    }
  }
}

}  // namespace
}  // namespace drydock::drills::seeded_bugs_test
