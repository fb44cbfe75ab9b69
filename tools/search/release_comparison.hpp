// Compares the failures of an own build with the unchanged release.
// docs/reference/contributor-gate.md has the rules.
#pragma once

#include "tools/search/recorded_jars.hpp"
#include "tools/sweep/sweep.hpp"

namespace drydock::cli {

// A failure that only the release has gives an outcome this feature, followed by its name.
inline constexpr std::string_view kClosedFailure = "closed ";

// Returns the release from which a build with this version has presumably been made.
std::string release_of_build(const std::string& version);

// The run whose sweep has found the crash that ends a trial's plan.
struct SweptPlan {
  faults::Plan plan;
  GuaranteesOf guarantees_of;
};

struct ReviewOptions {
  // If it is set, the review also looks for the failures that only the release has, except for
  // those with these features.
  std::optional<std::set<std::string>> known_closed = std::nullopt;
  std::optional<SweptPlan> swept = std::nullopt;
};

class ReleaseComparison {
 public:
  // `build.compared_with` is the release.
  ReleaseComparison(reports::JarFacts build, std::string home);

  // Downloads the release. If that fails, it returns the reason, and each failure stays unclear.
  std::string fetch_release(const scenarios::Drill& drill);

  // Returns the review for a run of the trial on the build. It makes further runs, from cold
  // starts.
  FindingReview review_of(const scenarios::Trial& trial, ReviewOptions options = {}) const;

 private:
  reports::JarFacts build_;
  std::string home_;
  std::string obstacle_;
};

}  // namespace drydock::cli
