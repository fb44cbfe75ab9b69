#include "scenarios/world_sim/testbed.hpp"

#include "reports/coverage/coverage.hpp"
#include "reports/loss/harm_causes.hpp"
#include "reports/loss/kinds.hpp"
#include "reports/verdict/run_verdict.hpp"
#include "scenarios/src/world_sim/embedded_modes.hpp"
#include "scenarios/src/world_sim/host_disk.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "scenarios/src/world_sim/trace_reader.hpp"

namespace drydock::scenarios {
namespace {

using State = faults::FaultStatus::State;

bool has_volatile_cache(const DiskSpec& spec) {
  sim::DiskOptions options;
  put_profile(spec, options);
  return options.profile.volatile_cache;
}

// Finds the faults that have begun, missed or ended since it was last asked.
class FaultNews {
 public:
  explicit FaultNews(SimRun& run) : run_(run), known_(run.plan().faults.size(), State::armed) {}

  template <class Tell>
  void tell(Tell tell_of) {
    const std::vector<faults::FaultStatus>& statuses = run_.cluster().faults.statuses();
    for (std::size_t i = 0; i < statuses.size(); ++i) {
      if (std::exchange(known_[i], statuses[i].state) == statuses[i].state) continue;
      tell_of(run_.plan().faults[i], statuses[i]);
    }
  }

 private:
  SimRun& run_;
  std::vector<State> known_;
};

std::vector<std::string> run_covered(SimRun& run, const Drill& drill,
                                     std::optional<Branch> branch) {
  reports::CoverageWatch coverage;
  // Without slaves, all brokers count as one group. Coverage guides the search, so a change here
  // would change the runs of the modes that have no slaves.
  const bool has_slaves = drill.brokers.size() > drill.groups.size();
  for (const BrokerSpec& broker : drill.brokers) {
    coverage.add_broker(broker.name, broker.host, has_slaves ? broker.group : 0);
  }
  TraceReader trace(run, drill, std::bind_front(&reports::CoverageWatch::event, &coverage));
  FaultNews news(run);
  const auto cover = [&](const faults::Fault& fault, const faults::FaultStatus& status) {
    if (status.state != State::active) return;
    trace.catch_up();
    coverage.fault(name_of(fault.kind), status.target);
  };
  if (branch) {
    while (run.advance_within(branch->at.count_ns())) news.tell(cover);
    run.world().reseed(branch->number);
  }
  while (run.advance()) news.tell(cover);
  trace.catch_up();
  return coverage.features();
}

std::optional<faults::Suspensions> survey(const Trial& trial) {
  try {
    const Experiment experiment = load_for({}, trial);
    if (experiment.drill.producers.empty()) return faults::Suspensions();
    return faults::suspended_by(
        trial.plan, arena_of(experiment.drill, experiment.cells.front(), has_volatile_cache));
  } catch (const InputError&) {
    return std::nullopt;
  }
}

std::string news_of(const faults::Fault& fault, const faults::FaultStatus& status) {
  const char* const what = status.state == State::active  ? " begins"
                           : status.state == State::ended ? " ends"
                                                          : " misses";
  return std::string(name_of(fault.kind)) + " on " + status.target + what;
}

void add_application(const reports::RunResult& result,
                     const reports::ApplicationReport& application, Outcome& outcome) {
  std::int64_t keys = 0;
  for (const reports::CheckReport& report : application.checks) {
    keys = std::max(keys, report.examined);
    if (report.tested && result.fault_took_effect())
      outcome.features.push_back(kTestedCheck + report.check.text());
  }
  for (const reports::AssertionReport& each : application.assertions) {
    if (each.must_be_reached)
      outcome.features.push_back((each.is_open() ? kOpenAssertion : kMetAssertion) + each.text());
  }
  if (application.takeovers && std::ranges::any_of(*application.takeovers, [](const auto& each) {
        return each.from != each.to;
      }))
    outcome.features.push_back(std::string(kTestedCheck) + kMoveOfProgram);
  outcome.acked += keys;
  if (std::ranges::any_of(application.programs, &reports::ProgramSummary::crashes))
    outcome.features.emplace_back(kProgramCrashed);
  const auto is_lack_of_evidence = [](const reports::Doubt& doubt) {
    return !doubt.decisive || doubt.kind == reports::DoubtKind::untested ||
           doubt.kind == reports::DoubtKind::fault_missed;
  };
  if (result.verdict == reports::Verdict::inconclusive &&
      std::ranges::all_of(result.doubts, is_lack_of_evidence))
    outcome.features.emplace_back(kOnlyLacksEvidence);
}

}  // namespace

Outcome outcome_of(const reports::RunResult& result, std::vector<std::string> features) {
  Outcome outcome{.verdict = result.verdict,
                  .signature = result.signature,
                  .note = result.note,
                  .fingerprint = result.fingerprint,
                  .virtual_ns = result.virtual_ns,
                  .acked = result.loss.acked,
                  .lost = result.loss.read ? std::ssize(result.loss.lost) : -1,
                  .rto_ns = result.rto.fault_ns.value_or(-1),
                  .p99_ns = result.baseline.latency_p99_ns,
                  .features = std::move(features),
                  .excused = result.loss.excused};
  for (const reports::Cause kind : loss_kinds_of(result))
    outcome.loss_kinds.emplace_back(name_of(kind));
  for (const auto& [cause, seen] : harm_causes_of(result))
    outcome.causes.emplace_back(definition_of(cause).name);
  for (const reports::FaultFact& fault : result.faults) {
    outcome.faults_began_ns.push_back(fault.began_ns);
  }
  for (std::size_t i = 0; i < result.properties.size(); ++i) {
    if (result.properties[i].held == 0) continue;
    outcome.features.push_back("property " + std::string(name_of(static_cast<RunProperty>(i))));
  }
  if (result.application) add_application(result, *result.application, outcome);
  return outcome;
}

std::vector<std::string> mode_names() {
  std::vector<std::string> names;
  for (const sim::EmbeddedFile& file : embedded_modes()) {
    names.emplace_back(file.name.substr(0, file.name.rfind('.')));
  }
  return names;
}

Experiment mode_named(const std::string& name) {
  for (const sim::EmbeddedFile& file : embedded_modes()) {
    if (file.name != name + ".json") continue;
    return load_scenario("scenarios/modes/" + name + ".json", std::string(file.text));
  }
  std::string known;
  for (const std::string& mode : mode_names()) known += (known.empty() ? "" : ", ") + mode;
  throw InputError("--mode: there is no '" + name + "'; known here: " + known);
}

Experiment load_scenario(const std::string& name, const std::string& text) {
  return with_released_lists(load_for({}, name, text));
}

Experiment load_trial(const Trial& trial) { return with_released_lists(load_for({}, trial)); }

Campaign campaign_of(std::vector<Experiment> experiments, CampaignOptions options) {
  for (const Experiment& experiment : experiments) {
    if (experiment.drill.store == nullptr) continue;
    throw InputError(experiment.drill.source.at("/store") +
                     ": exploration does not support an aged store; remove it");
  }
  return Campaign(std::move(experiments), std::move(options), has_volatile_cache);
}

Outcome run_trial(const Trial& trial, const std::optional<Branch>& branch) {
  const Experiment experiment = load_for({}, trial);
  reports::RunResult result;
  std::vector<std::string> features;
  try {
    // The kind of a loss follows from the history of the message's copies.
    SimRun run(experiment, experiment.cells.front(), trial.seed, Provenance::full);
    features = run_covered(run, experiment.drill, branch);
    result = run.result();
    run.audit(result);
    run.judge(result);
  } catch (const std::exception& error) {
    reports::give_up(result, error.what());
  }
  return outcome_of(result, std::move(features));
}

ShrinkMeans shrink_means() {
  return {.run = [](const Trial& trial) { return run_trial(trial); }, .survey = survey};
}

Standstill watch_trial(const Trial& trial, const Watcher& watcher) {
  const Experiment experiment = load_for({}, trial);
  SimRun run(experiment, experiment.cells.front(), trial.seed);
  bool go_on = true;
  TraceReader trace(run, experiment.drill, [&](const reports::TraceEvent& event) {
    go_on = go_on && watcher.event(event);
  });
  FaultNews news(run);
  const std::int64_t until_ns = watcher.until ? watcher.until->count_ns() : INT64_MAX;
  while (go_on && run.advance_within(until_ns)) {
    news.tell([&](const faults::Fault& fault, const faults::FaultStatus& status) {
      watcher.fault(run.kernel().now(), news_of(fault, status));
    });
    trace.catch_up();
  }
  return {run.kernel().now(), run.over(), run.cluster().look()};
}

}  // namespace drydock::scenarios
