#include "scenarios/src/world_sim/runner.hpp"

#include <exception>

#include "reports/verdict/run_verdict.hpp"
#include "scenarios/src/world_sim/monitor_sampler.hpp"
#include "scenarios/src/world_sim/sim_run.hpp"

namespace drydock::scenarios {
namespace {

// A run that leaves its fingerprint behind.
class FingerprintedRun : public SimRun {
 public:
  FingerprintedRun(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                   std::string& fingerprint)
      : SimRun(experiment, cell, seed), fingerprint_(fingerprint) {}
  bool advance() override {
    const bool more = SimRun::advance();
    if (!more) fingerprint_ = kernel().fingerprint().digest().hex();
    return more;
  }

 private:
  std::string& fingerprint_;
};

using Traced = std::vector<std::shared_ptr<OtherServers>>;

std::string first_different_calls(const Traced& one, const Traced& other) {
  std::string text;
  for (std::size_t i = 0; i < one.size(); ++i) text += one[i]->first_different_call(*other[i]);
  return text;
}

// The first difference between two runs side by side, or between them and one that was alone; empty
// if there is none. `traced` are the programs of the latter.
std::string compare(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                    const std::string& alone, const Traced& traced) {
  std::string beside;
  std::vector<Traced> copies;
  const auto divergence = sim::verify([&]() {
    auto run = std::make_unique<FingerprintedRun>(experiment, cell, seed, beside);
    for (const auto& each : copies.emplace_back(run->traced()))
      each->log_calls(static_cast<int>(copies.size()));
    return run;
  });
  if (divergence) return divergence->describe() + first_different_calls(copies[0], copies[1]);
  if (beside == alone) return "";
  const std::string call = first_different_calls(traced, copies[0]);
  return "two runs side by side agree (" + beside + "), but a separate run does not (" + alone +
         ")" + (call.empty() ? "" : "\n" + call);
}

}  // namespace

reports::RunResult run_one(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                           Verification verification, const FurtherRuns& further) {
  return run_one(experiment, cell, seed,
                 RunMeans{.verification = verification, .further = further});
}

reports::RunResult run_one(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                           const RunMeans& means) {
  reports::RunResult result;
  result.seed = seed;
  try {
    bool consulted = false;
    Cell own = cell;
    if (!experiment.servers) {
      for (BrokerConfiguration& broker : own.brokers)
        broker.store.retention.clean_file_forcibly_enable.note_reads_in(consulted);
    }
    const auto drill = means.branch ? std::make_shared<Drill>(drill_of(experiment, cell)) : nullptr;
    if (drill != nullptr) own.variant = drill;
    SimRun run(experiment, own, seed, Provenance::full);
    for (const auto& each : run.traced()) {
      if (means.verification == Verification::side_by_side) each->log_calls(0);
      if (means.log != nullptr) each->copy_log_to(*means.log);
    }
    if (drill != nullptr) {
      run.at_end_of_beginning([&] {
        for (const auto& each : run.traced()) each->remember_log();
        Continuation next = means.branch();
        result.seed = next.seed;
        apply(std::move(next), *drill, own);
        for (const auto& each : run.traced()) each->continue_log(own.id, result.seed);
        return result.seed;
      });
    }
    if (means.at_start) means.at_start(run);
    MonitorSampler sampler(run);
    while (run.advance() && !run.judging()) sampler.tick();
    while (run.advance()) {
    }
    if (means.at_end) means.at_end(run);
    result = run.result();
    if (!experiment.servers && result.has_own_load()) result.monitoring = sampler.finish(result);
    run.audit(result);
    if (means.verification == Verification::side_by_side) {
      means.further(2);
      result.divergence = compare(experiment, cell, seed, result.fingerprint, run.traced());
    }
    run.judge(result);
    if (!experiment.servers && !consulted) result.unconsulted_keys = {kWatchedKey};
  } catch (const ProgramFailed& failure) {
    reports::give_up_for_program(result, failure.what());
  } catch (const NotSimulated& limit) {
    reports::give_up_unsimulated(result, limit.what());
  } catch (const std::exception& error) {
    reports::give_up(result, error.what());
  }
  return result;
}

}  // namespace drydock::scenarios
