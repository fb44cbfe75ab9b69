#include "tools/validate/checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/disk/reservation_access.hpp"

namespace drydock::validate {
namespace {

// The control must show this many late writes. Preempt-and-abort then gets twice as many rounds as
// the control needed, in which a plain preempt would show about six.
constexpr int kLateWritesWanted = 3;
constexpr int kControlRoundsMax = 30;

// A device gets the note if all answers to the script are as stated.
struct Trait {
  const char* script;
  const char* note;
};
constexpr Trait kTraits[] = {
    {"B abort 2 1 WE => invalid",
     "The device has no preempt-and-abort. SPDK has it from 26.01 on."},
    {"A reconnect; A write 0 1 => conflict",
     "A reset clears the host identifier, so the holder's writes fail until its agent sets it "
     "again. Simulate that with the variation volatile-host-id."},
    {"A persists => yes", "The device reports that it keeps its reservation through a power loss."},
    {"A persists => no",
     "The device does not promise to keep its reservation through a power loss."},
};

// Runs each script on a reset device, until an answer is wrong.
Task<std::optional<WrongAnswer>> expect_each(Session& session, std::vector<std::string> scripts) {
  for (const std::string& script : scripts) {
    co_await session.reset();
    std::optional<WrongAnswer> wrong = co_await session.expect(script);
    if (wrong) co_return wrong;
  }
  co_return std::nullopt;
}

Task<Finding> judge_scripts(Session& session, Finding passed, std::vector<std::string> scripts) {
  const std::optional<WrongAnswer> wrong = co_await expect_each(session, scripts);
  if (!wrong) co_return passed;
  co_return Finding{passed.property, Verdict::fail, wrong->text()};
}

// Returns a script in which the holder A and B try to read and write. B is first unregistered and
// then registered. A verifies that a refused write has not landed.
std::string access_script(ReservationType type) {
  using enum sim::ReservationRole;
  std::string script = fmt::format("A register 1; A acquire 1 {}; A write 0 1; A read 0 => 1",
                                   kTypeNames[static_cast<std::size_t>(type)]);
  for (const sim::ReservationRole role : {stranger, registrant}) {
    const sim::Access allowed = sim::allowed_access(type, role);
    script += fmt::format("; {} B read 0 => {}; B write 0 2 => {}; A read 0 => {}",
                          role == registrant ? "B register 2; A write 0 1;" : "",
                          allowed.reads ? "1" : "conflict", allowed.writes ? "ok" : "conflict",
                          allowed.writes ? 2 : 1);
  }
  return script;
}

Task<std::string> note_other_types(Session& session) {
  std::string deviations;
  for (std::size_t type = 2; type < std::size(kTypeNames); ++type) {
    co_await session.reset();
    const std::string script = access_script(static_cast<ReservationType>(type));
    const std::optional<WrongAnswer> wrong = co_await session.expect(script);
    if (wrong) deviations += fmt::format(" Type {}: {}", type, wrong->text());
  }
  if (deviations.empty()) co_return "Types 2 to 6 also grant access as the specification says.";
  co_return "Some types that fencing does not use differ from the specification." + deviations;
}

// What happened when B preempted A while A was writing.
struct Rounds {
  int count = 0;
  int late = 0;                       // The data changed after the preempt had completed.
  int aborted = 0;                    // A write failed with another error than a conflict.
  std::vector<std::int64_t> refused;  // The answer to `refused-writes` in each round.
  std::optional<WrongAnswer> wrong;
};

Task<void> preempt_a_writer(Session& session, std::string verb, Rounds& rounds) {
  const std::string script = "A wipe; " + kHeldByA + "A start-writes; B " + verb + " 2 1 WE";
  const std::optional<WrongAnswer> wrong = co_await session.expect(script);
  const std::string before = co_await session.run("B snapshot");
  const std::string writes = co_await session.run("A finish-writes");
  const std::string after = co_await session.run("B snapshot");
  const std::string refused = co_await session.run("A refused-writes");
  rounds.refused.push_back(number_in(refused).value_or(0));
  rounds.wrong = wrong;
  for (const std::string* snapshot : {&before, &after}) {
    if (!wrong && !number_in(*snapshot)) rounds.wrong = {{"B snapshot", *snapshot}, "a checksum"};
  }
  ++rounds.count;
  rounds.late += before != after;
  rounds.aborted += writes == "aborted";
}

// Linux may repeat an aborted write, which then meets a conflict. A write that was only queued
// meets one too, so nearly every round must have more conflicts than any round of the control.
bool aborts_were_retried(const Rounds& control, const Rounds& test) {
  const std::int64_t queued = std::ranges::max(control.refused);
  const auto higher =
      std::ranges::count_if(test.refused, [queued](std::int64_t n) { return n > queued; });
  return higher > test.count * 3 / 4;
}

// What B found after a takeover, before which it had a dirty page and a clean page.
struct CacheDamage {
  bool overwritten = false;  // B's dirty page landed on newer data of A.
  bool stale = false;        // B read its cached page instead of newer data of A.
  std::optional<WrongAnswer> wrong;
};

// `before` and `after` are the scripts that B runs before and after its claim. The two blocks are
// further apart than read-ahead reaches.
Task<CacheDamage> take_over_with_cache(Session& session, std::string before, std::string after) {
  co_await session.reset();
  const std::string script = kHeldByA + "B cached-write 0 1; A write 0 2; A write 1024 3;" +
                             before + "; B cached-read 1024 => 3; A write 1024 4; B abort 2 1 WE;" +
                             after;
  std::optional<WrongAnswer> wrong = co_await session.expect(script);
  const std::string clean = co_await session.run("B cached-read 1024");
  co_await session.run("B cached-sync");  // The kernel would write a dirty page back later.
  const std::string dirty = co_await session.run("B read 0");
  if (!wrong && !number_in(clean)) wrong = {{"B cached-read 1024", clean}, "a number"};
  if (!wrong && !number_in(dirty)) wrong = {{"B read 0", dirty}, "a number"};
  co_return CacheDamage{.overwritten = dirty != "2", .stale = clean != "4", .wrong = wrong};
}

}  // namespace

Verdict Findings::worst() const {
  return std::ranges::max_element(required, {}, &Finding::verdict)->verdict;
}

Task<Finding> check_reports(Session& session) {
  return judge_scripts(session, {"A report names the holder and its current key"},
                       {kHeldByA + "B report => WE A=1* B=2; B acquire 2 WE => conflict;"
                                   "A replace 1 3; A replace 1 4 => conflict;"
                                   "B report => WE A=3* B=2"});
}

Task<Finding> check_exclusion(Session& session) {
  return judge_scripts(session,
                       {"Only the holder can write, and all hosts can read", Verdict::pass,
                        "Without a reservation, both hosts' writes landed."},
                       {"A write 0 1; B read 0 => 1; B write 0 2; A read 0 => 2",
                        access_script(ReservationType::write_exclusive)});
}

Task<Finding> check_takeover(Session& session) {
  return judge_scripts(
      session, {"A preempted host can neither write nor use its old key"},
      {kHeldByA + "B abort 2 1 WE; A report => WE B=2*; B write 0 5; A write 0 6 => conflict;"
                  "A acquire 1 WE => conflict; A abort 1 2 WE => conflict;"
                  "A release 1 WE => conflict; A clear 1 => conflict;"
                  "A register 3; A write 0 6 => conflict; A read 0 => 5"});
}

Task<Finding> check_preempt_cases(Session& session) {
  const std::string unchanged = "; A report => WE A=1* B=2";
  return judge_scripts(
      session, {"Preempts with unknown, replaced and released keys are safe"},
      {kHeldByA + "B abort 2 9 WE => ok|conflict" + unchanged,
       kHeldByA + "B abort 9 1 WE => conflict" + unchanged,
       kHeldByA + "A preempt 1 2 WE; A report => WE A=1*",
       kHeldByA + "A release 1 WE; B abort 2 1 WE; B acquire 2 WE; A report => WE B=2*",
       // The agent names both keys of a holder that has replaced its key.
       kHeldByA + "A replace 1 3; B abort 2 1 WE => ok|conflict; B abort 2 3 WE;"
                  "A report => WE B=2*"});
}

Task<Finding> check_writes_in_flight(Session& session, Draining& draining) {
  const std::string property = "No write lands after preempt-and-abort";
  co_await session.reset();
  Rounds control;
  while (control.count < kControlRoundsMax && control.late < kLateWritesWanted && !control.wrong) {
    co_await preempt_a_writer(session, "preempt", control);
  }
  if (control.wrong) co_return Finding{property, Verdict::fail, control.wrong->text()};
  Rounds test;
  while (test.count < 2 * control.count && !test.wrong) {
    co_await preempt_a_writer(session, "abort", test);
  }
  if (test.wrong) co_return Finding{property, Verdict::fail, test.wrong->text()};
  if (test.late > 0) {
    co_return Finding{
        property, Verdict::fail,
        fmt::format("A write landed late in {} of {} rounds.", test.late, test.count)};
  }
  const std::string plain = fmt::format(
      "After a plain preempt, a write landed late in {} of {} rounds", control.late, control.count);
  // A write that fails after a plain preempt, or only now and then, was probably not aborted.
  if (control.aborted > 0) {
    co_return Finding{property, Verdict::not_tested,
                      "Writes failed even without an abort. Check the device and its connection."};
  }
  const bool aborts = test.aborted >= kLateWritesWanted || aborts_were_retried(control, test);
  if (control.late < kLateWritesWanted && !aborts) {
    co_return Finding{property, Verdict::not_tested,
                      plain +
                          ", so too few were in flight. Repeat the test while the device is "
                          "slow or busy, for example with a low IOPS limit on the volume."};
  }
  draining = aborts ? Draining::aborts : Draining::waits;
  const char* const how = aborts ? "aborted" : "waited for";
  co_return Finding{
      property, Verdict::pass,
      fmt::format("In {} rounds, the device {} the writes in flight. {}.", test.count, how, plain)};
}

Task<Finding> check_purges(Session& session) {
  const std::string property = "Two purges leave no dirty or stale page";
  const CacheDamage both = co_await take_over_with_cache(session, "B purge", "B purge");
  const CacheDamage first = co_await take_over_with_cache(session, "B purge", "");
  const CacheDamage second = co_await take_over_with_cache(session, "", "B purge");
  const CacheDamage none = co_await take_over_with_cache(session, "", "");
  if (both.wrong) co_return Finding{property, Verdict::fail, both.wrong->text()};
  if (both.stale) co_return Finding{property, Verdict::fail, "The new holder read stale data."};
  if (both.overwritten) {
    co_return Finding{property, Verdict::fail, "A dirty page overwrote newer data."};
  }
  for (const CacheDamage* damage : {&first, &second, &none}) {
    if (damage->wrong) co_return Finding{property, Verdict::fail, damage->wrong->text()};
  }
  if (!first.stale || !second.overwritten || !none.stale || !none.overwritten) {
    co_return Finding{property, Verdict::not_tested,
                      "A missing purge did no harm, so something else empties B's page cache."};
  }
  co_return Finding{property, Verdict::pass,
                    "Without the first purge, a dirty page overwrote newer data. Without the "
                    "second, a read was stale. With neither, both happened."};
}

Task<Finding> check_reconnects(Session& session) {
  const std::string property = "The reservation and the fence survive a controller reset";
  co_await session.reset();
  // A report restores a PCIe host's identifier. The fence must hold both before and after that.
  const std::string script =
      kHeldByA +
      "A reconnect; B report => WE A=1* B=2; A report => WE A=1* B=2; A write 0 1;"
      "B write 0 2 => conflict; B abort 2 1 WE; A reconnect; B reconnect; A write 0 3 => conflict;"
      "A report => WE B=2*; A write 0 3 => conflict; B report => WE B=2*; B write 0 4";
  const std::optional<WrongAnswer> wrong = co_await session.expect(script);
  if (!wrong) co_return Finding{property};
  const Exchange& last = wrong->exchange;
  if (!last.line.ends_with("reconnect")) co_return Finding{property, Verdict::fail, wrong->text()};
  if (last.answer != "busy") co_return Finding{property, Verdict::not_tested, wrong->text()};
  co_return Finding{property, Verdict::not_tested,
                    "The controller was not reset, because it also serves other namespaces."};
}

Task<Findings> check_device(Session& session) {
  Findings findings;
  std::vector<Task<Finding>> checks;
  checks.push_back(check_reports(session));
  checks.push_back(check_exclusion(session));
  checks.push_back(check_takeover(session));
  checks.push_back(check_preempt_cases(session));
  checks.push_back(check_writes_in_flight(session, findings.draining));
  checks.push_back(check_purges(session));
  checks.push_back(check_reconnects(session));
  for (Task<Finding>& check : checks) {
    Finding finding = co_await std::move(check);
    findings.required.push_back(std::move(finding));
  }
  const std::string types = co_await note_other_types(session);
  findings.notes = {types};
  for (const Trait& trait : kTraits) {
    co_await session.reset();
    const std::optional<WrongAnswer> absent = co_await session.expect(kHeldByA + trait.script);
    if (!absent) findings.notes.emplace_back(trait.note);
  }
  const std::string persists = co_await session.run("A persists");
  findings.persists = persists == "yes";
  co_return findings;
}

}  // namespace drydock::validate
