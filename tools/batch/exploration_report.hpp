// What an exploration came to, for people.
#pragma once

#include <algorithm>
#include <array>
#include <map>

#include "reports/verdict/status.hpp"
#include "tools/batch/explorer.hpp"

namespace drydock::cli {

// The values of --exclude: signatures, or "known" for all that begin with that word.
struct Exclusions {
  std::vector<std::string> names = {};

  // "new/SYMPTOM" also excludes the other names that a comparison can give to that symptom.
  bool has(const std::string& signature) const;
  // Returns the status that a run gives to its command. An unclear failure leaves it open if that
  // run might have an excluded one.
  reports::Status status_for(const scenarios::Outcome& outcome) const;
};

// Its memory grows with the number of signatures, not with that of runs.
class ExplorationReport {
 public:
  struct Group {
    std::int64_t runs = 0;
    ExploredRun example;  // The first of those with the fewest faults.
  };

  void take(const ExploredRun& run);

  // Returns the report as JSON, which only the same build can read.
  std::string saved() const;
  // Adds the runs of a saved report, as if all runs had been taken in the order of their seeds.
  // Throws scenarios::InputError with the name `file`.
  void add_saved(const std::string& file, const std::string& text);

  // Of what did not pass, by signature.
  const std::map<std::string, Group>& groups() const { return groups_; }
  // Returns the runs with harm by the name of its cause, including the runs that pass.
  const std::map<std::string, Group>& causes() const { return causes_; }
  std::int64_t runs() const { return runs_; }
  std::int64_t passed() const { return passed_; }
  Duration virtual_time() const { return Duration::ms(virtual_ms_); }
  Duration cpu_time() const { return Duration::us(cpu_us_); }
  std::int64_t failed() const { return failed_; }
  // Returns the number of failed runs that have none of those causes.
  std::int64_t unexplained() const { return unexplained_; }
  // "safety/acked-loss 3, liveness/no-write 1"
  std::string failures() const;
  std::string summary(const std::string& checked = "acknowledged message") const;
  // Design, section 0. Drawn faults may leave nobody to read a store, so it is 4 only if no run
  // gave an answer, nothing was acknowledged, or more than 1 % gave none though their integrity was
  // in force.
  reports::Status status(const Exclusions& excluded = {}) const;

 private:
  // Returns pointers to all counters of `report`.
  static auto counters(auto& report) {
    return std::array{&report.runs_,       &report.passed_, &report.failed_,     &report.unexcused_,
                      &report.repeated_,   &report.faults_, &report.acked_,      &report.excused_,
                      &report.virtual_ms_, &report.cpu_us_, &report.unexplained_};
  }

  std::int64_t runs_ = 0;
  std::int64_t passed_ = 0;
  std::int64_t failed_ = 0;
  std::int64_t unexcused_ = 0;  // Inconclusive, and not for damage that the plan allows.
  std::int64_t unexplained_ = 0;
  std::int64_t repeated_ = 0;
  std::int64_t faults_ = 0;  // That took effect.
  std::int64_t acked_ = 0;
  std::int64_t excused_ = 0;
  std::int64_t virtual_ms_ = 0;
  std::int64_t cpu_us_ = 0;
  std::map<faults::Guarantee, std::map<std::string, std::int64_t>> suspended_;  // Runs by reason.
  std::map<std::string, Group> groups_;
  std::map<std::string, Group> causes_;
};

// The matrix of fault kinds and phases, and the properties; from the runs that had each feature.
std::string coverage_text(const std::map<std::string, std::int64_t>& coverage);

}  // namespace drydock::cli
