// tools/search has the worlds of `drydock explore`, and what is special about RocketMQ's jars.
//
//   search_worlds   the interface, the model, and RocketMQ on Linux (this file)
//   traced_search   what the next two share
//   program_search  the search of a drill with the user's own programs
//   jar_search      the search of the jars in the simulator
//   jar_plans       its clusters, loads and faults
//   sweep_guide     the runs that it derives from its sweeps; see tools/sweep
//   aimed_plans     the runs with which it begins for an own build
//   release_comparison  whether the release has a failure of that build too; see symptom_test
//   findings        the symptoms of a run, and the known defects that explain them
//   finding_text    the timeline and the log lines of finding.txt; reproduction_text has its steps
//   recorded_jars   runs a repro.json of the jars or of programs; jar_replay and shrink_jars build
//   on it
#pragma once

#include <chrono>

#include "reports/render/brief.hpp"
#include "tools/batch/exploration_report.hpp"
#include "tools/batch/failure_folders.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/search/search_options.hpp"

namespace drydock::cli {

// A search stops at whichever limit it reaches first.
class StopRule {
 public:
  // The time of --for begins now. Throws scenarios::InputError.
  explicit StopRule(const ExploreOptions& options);

  std::optional<std::int64_t> runs() const { return runs_; }
  bool out_of_time() const { return end_ && Clock::now() >= *end_; }
  std::int64_t runs_left(std::int64_t made) const {
    return out_of_time() ? 0 : runs_.value_or(INT64_MAX) - made;
  }

 private:
  using Clock = std::chrono::steady_clock;
  std::optional<std::int64_t> runs_;
  std::optional<Clock::time_point> end_;
};

class SearchWorld {
 public:
  using Coverage = std::map<std::string, std::int64_t>;
  // It gets some finished runs, and the coverage of all runs so far.
  using Take = std::function<void(const std::vector<ExploredRun>&, const Coverage&)>;

  virtual ~SearchWorld() = default;

  // Makes runs until the rule stops it. Returns false after an interrupt.
  virtual bool search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) = 0;
  // Saves each step in `folder`. Returns nothing if it does not shrink. Throws Interrupted.
  virtual std::optional<scenarios::Shrunk> shrink(const ExploredRun& /*run*/,
                                                  const std::string& /*folder*/) const {
    return std::nullopt;
  }
  // May replace the example of an earlier search. Throws Interrupted.
  virtual void keep_smaller(const scenarios::Shrunk& /*example*/,
                            FailureFolders& /*folders*/) const {}
  // Returns the indented lines that tell how to see the failure in a folder.
  virtual std::string how_to_see(const std::string& folder) const = 0;
  virtual std::string summary(const ExplorationReport& report, const Coverage& coverage) const = 0;
  // Returns nothing if the summary and the exit status say enough.
  virtual std::optional<reports::Judgement> judgement(const ExplorationReport& /*report*/,
                                                      const Coverage& /*coverage*/) const {
    return std::nullopt;
  }

  std::string subject;
  reports::DrillFacts facts;  // A setting that is not simulated leaves a clean search open.
};

// Returns a text such as "single, classic; hardened; faults that the cluster should survive".
std::string search_subject(const std::vector<scenarios::Experiment>& clusters,
                           const ExploreOptions& options);

// Returns the default of --mode for --world sim-rocketmq.
std::vector<std::string> jar_search_modes(RocketMqRelease release);

// These throw scenarios::InputError.
std::unique_ptr<SearchWorld> search_model(ExploreOptions options,
                                          const std::vector<scenarios::Experiment>& clusters);
std::unique_ptr<SearchWorld> search_on_linux(const ExploreOptions& options,
                                             const std::vector<scenarios::Experiment>& clusters);
std::unique_ptr<SearchWorld> search_jars(const ExploreOptions& options,
                                         const std::vector<scenarios::Experiment>& clusters);
std::unique_ptr<SearchWorld> search_programs(const ExploreOptions& options,
                                             const scenarios::Experiment& experiment);

}  // namespace drydock::cli
