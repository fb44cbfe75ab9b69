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

// The first difference between two runs side by side, or between them and one that was alone; empty
// if there is none. `servers` are those of the latter, or null.
std::string compare(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                    const std::string& alone, OtherServers* servers) {
  std::string beside;
  std::vector<std::shared_ptr<OtherServers>> copies;
  const auto divergence = sim::verify([&]() {
    auto run = std::make_unique<FingerprintedRun>(experiment, cell, seed, beside);
    copies.push_back(run->servers());
    if (servers != nullptr) copies.back()->log_calls(static_cast<int>(copies.size()));
    return run;
  });
  if (divergence)
    return divergence->describe() +
           (servers == nullptr ? "" : copies[0]->first_different_call(*copies[1]));
  if (beside == alone) return "";
  const std::string call = servers == nullptr ? "" : servers->first_different_call(*copies[0]);
  return "two runs side by side agree (" + beside + "), but a separate run does not (" + alone +
         ")" + (call.empty() ? "" : "\n" + call);
}

}  // namespace

reports::RunResult run_one(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                           Verification verification, const FurtherRuns& further) {
  reports::RunResult result;
  result.seed = seed;
  try {
    bool consulted = false;
    Cell watched = cell;
    for (BrokerConfiguration& broker : watched.brokers)
      broker.store.retention.clean_file_forcibly_enable.note_reads_in(consulted);
    SimRun run(experiment, experiment.servers ? cell : watched, seed, Provenance::full);
    if (verification == Verification::side_by_side && run.servers()) run.servers()->log_calls(0);
    MonitorSampler sampler(run);
    while (run.advance() && !run.judging()) sampler.tick();
    while (run.advance()) {
    }
    result = run.result();
    if (!experiment.servers) result.monitoring = sampler.finish(result);
    run.audit(result);
    if (verification == Verification::side_by_side) {
      further(2);
      result.divergence = compare(experiment, cell, seed, result.fingerprint, run.servers().get());
    }
    run.judge(result);
    if (!experiment.servers && !consulted) result.unconsulted_keys = {kWatchedKey};
  } catch (const NotSimulated& limit) {
    reports::give_up_unsimulated(result, limit.what());
  } catch (const std::exception& error) {
    reports::give_up(result, error.what());
  }
  return result;
}

}  // namespace drydock::scenarios
