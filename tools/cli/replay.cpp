#include <fmt/format.h>

#include <map>

#include "reports/record/numbers.hpp"
#include "reports/render/brief.hpp"
#include "reports/render/layout.hpp"
#include "reports/verdict/cell_verdict.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/search/jar_replay.hpp"
#include "tools/search/recorded_jars.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;
using scenarios::Outcome;

int replay_whole(const ReproFile& repro, const std::vector<reports::ReproRun>& recorded,
                 const ReplayOptions& options) {
  const scenarios::Experiment experiment =
      repro.is_traced() ? load_on_recorded_jars(repro, options.home) : repro.experiment();
  std::vector<WantedRun> wanted;
  for (const reports::ReproRun& run : recorded) wanted.push_back({&repro.cell_of(run), run.seed});
  const std::vector<reports::RunResult> again =
      run_each(experiment, wanted, jobs_of(options.pool.jobs), options.pool.limit);
  reports::DrillResult result{experiment.facts};
  for (std::size_t i = 0; i < again.size(); ++i) {
    // A single run cannot answer an expectation about several, and has answered the others.
    result.cells.push_back({.id = recorded[i].cell, .runs = {again[i]}});
    judge_cell(result.cells.back(), {});
    const std::string cell =
        recorded[i].cell.empty() ? "" : ", " + reports::text_of(recorded[i].cell);
    print_plain(fmt::format("--seed {}{}: {}\n", recorded[i].seed, printable(cell),
                            printable(reports::compare(recorded[i], again[i]))));
    for (const std::string& line : platform_changes(recorded[i], again[i]))
      print_plain("  differs: " + printable(line) + "\n");
  }
  const reports::Brief brief{.judgement = judge(result)};
  if (brief.judgement.status == reports::Status::inconclusive)
    print(render_verdict(brief, reports::Colour::off));
  return exit_code(brief.judgement.status);
}

std::string ending_of(const Outcome& outcome, const reports::ReproRun& recorded) {
  if (outcome.verdict == reports::Verdict::pass) return "no longer fails";
  if (!outcome.failed()) return "no answer: " + outcome.signature;
  const bool same = outcome.signature == recorded.signature;
  return (same ? "the same failure: " : "another failure: ") + outcome.signature;
}

int branch(const scenarios::Trial& trial, const reports::ReproRun& recorded,
           const ReplayOptions& options) {
  const Duration at = duration_of("--at", *options.at);
  const TrialPool pool(options.pool);
  const std::int64_t end_ns = pool.run(trial).virtual_ns;
  if (end_ns > 0 && at.count_ns() >= end_ns) {
    throw InputError("--at: must be before the end of the run, at " +
                     reports::duration_text(end_ns));
  }
  std::map<std::string, std::int64_t> endings;
  reports::Status status = reports::Status::pass;
  {
    Progress progress(options.branches);
    const auto future = [&](std::size_t i) {
      return scenarios::run_trial(trial, scenarios::Branch{at, i + 1});
    };
    for (const Outcome& outcome : pool.run(options.branches, future, [&] { progress.step(); })) {
      ++endings[ending_of(outcome, recorded)];
      status = worst(status, status_of(outcome.verdict));
    }
  }
  for (const auto& [ending, count] : endings) {
    print_plain(fmt::format("{} of {} branches from {}: {}\n", count, options.branches,
                            scenarios::text_of(at), ending));
  }
  return exit_code(status);
}

// A time, or an event with its occurrence.
struct Until {
  std::optional<Duration> time;
  EventName event = EventName::count_;
  std::uint64_t occurrence = 1;
};

Until until_of(const std::string& text) {
  if (scenarios::parse_duration(text)) return {.time = duration_of("--until", text)};
  const std::size_t colon = text.find(':');
  const std::optional<EventName> event = faults::event_named(text.substr(0, colon));
  const std::string count = colon == text.npos ? "1" : text.substr(colon + 1);
  const bool digits = count.size() < 10 && count.find_first_not_of("0123456789") == count.npos;
  if (!event || !digits || std::stoull("0" + count) == 0) {
    throw InputError(
        "--until: must be a time (12s), an event of drydock list events (store.flushed), or an "
        "occurrence of an event (store.flushed:3)");
  }
  return {.event = *event, .occurrence = std::stoull(count)};
}

void print_at(std::int64_t time_ns, std::string_view who, const std::string& what) {
  print_plain(fmt::format("{:4}.{:09}  {:<14} {}\n", time_ns / 1'000'000'000,
                          time_ns % 1'000'000'000, who, printable(what)));
}

void print_brokers(const reports::ClusterLook& cluster) {
  reports::Rows rows(1, {"broker", "role", "state", "incarnation", "CommitLog end"});
  for (const reports::BrokerLook& broker : cluster.brokers) {
    rows.push_back({broker.name, broker.master ? "master" : "-",
                    broker.serves ? "serving"
                    : broker.runs ? "running"
                                  : "down",
                    std::to_string(broker.lives), reports::count_text(broker.end_of_log)});
  }
  if (!cluster.brokers.empty()) print_plain(reports::table_of(rows, "lllrr"));
  if (!cluster.last_error.empty()) print_plain("last error: " + cluster.last_error + "\n");
}

// In this process: a debugger stops where the run does. False: the run was over first.
bool watch(const scenarios::Trial& trial, const ReplayOptions& options) {
  Until until = options.until ? until_of(*options.until) : Until();
  scenarios::Watcher watcher;
  watcher.until = until.time;
  watcher.fault = [](std::int64_t time_ns, const std::string& what) {
    print_at(time_ns, "FAULT", what);
  };
  watcher.event = [&](const reports::TraceEvent& event) {
    if (options.trace) {
      print_at(event.time_ns, event.process.empty() ? event.host : event.process,
               reports::text_of(event));
    }
    return event.name != until.event || --until.occurrence > 0;
  };
  const MemoryWatch memory;
  const scenarios::Standstill still = scenarios::watch_trial(trial, watcher);
  print_at(still.time_ns, "STOP", still.over ? "the run is over" : "at " + *options.until);
  print_brokers(still.cluster);
  return !still.over;
}

}  // namespace

int replay(const ReplayOptions& options) {
  const ReproFile repro(options.file);
  const reports::ReproRun& run = repro.run(options.run.value_or(1));
  check_home_option(repro, options.home);
  const bool needs_jars = options.rocketmq || !options.excluded.empty();
  const bool varied = options.seeds || options.out || needs_jars;
  if ((varied && !repro.is_traced()) || (needs_jars && !repro.world().traced))
    throw InputError(
        "--seed, --rocketmq, --exclude and --out need a run of --world sim-rocketmq; use drydock "
        "run "
        "with the drill.json of this failure");
  if (options.at) return branch(repro.trial_of(run), run, options);
  if (options.until) return watch(repro.trial_of(run), options) ? 0 : kInconclusive;
  if (options.trace) watch(repro.trial_of(run), options);
  if (repro.is_traced() && (varied || !run.finding.empty())) return replay_on_jars(repro, options);
  const bool one = options.trace || options.run;
  return replay_whole(repro, one ? std::vector{run} : repro.runs(), options);
}

}  // namespace drydock::cli
