#include "tools/confirm/kept_runs.hpp"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/traced/jvm_profile.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::reports {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(HarmSighting, onset, amount, seed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(JarRun, seed, fingerprint, acked, causes, problem,
                                   has_unchecked_copy)
}  // namespace drydock::reports

namespace drydock::cli {
namespace {

std::string kept_line(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

KeptRuns::KeptRuns(const scenarios::RocketMqInstall& install,
                   const scenarios::Experiment& experiment, const scenarios::Cell& cell)
    : directory_(install.cache + "/confirmed"),
      name_(scenarios::digest(kept_line(nlohmann::json::array(
          {digest_of_programs(install.jdk, shown_jars(install)), install.new_keys,
           experiment.effective, experiment.written, experiment.perturb, cell.id})))) {}

std::string KeptRuns::file_of(std::uint64_t seed) const {
  return fmt::format("{}/{}-{}", directory_, name_, seed);
}

// A file has two lines: the run, and the digest of that line.
std::optional<reports::JarRun> KeptRuns::find(std::uint64_t seed) const {
  std::ifstream file(file_of(seed));
  std::string line;
  std::string digest;
  if (!(std::getline(file, line) >> digest) || digest != scenarios::digest(line))
    return std::nullopt;
  return nlohmann::json::parse(line).get<reports::JarRun>();
}

void KeptRuns::keep(const reports::JarRun& run) const {
  const std::string line = kept_line(run);
  try {
    make_directory(directory_);
    write_file(file_of(run.seed), fmt::format("{}\n{}\n", line, scenarios::digest(line)));
  } catch (const scenarios::InputError&) {
    fmt::print(stderr, "drydock: this run is not kept, because the cache cannot be written\n");
  }
}

}  // namespace drydock::cli
