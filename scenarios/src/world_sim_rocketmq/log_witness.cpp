#include "scenarios/src/world_sim_rocketmq/log_witness.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <limits>

#include "scenarios/src/drill/defect_table.hpp"

namespace drydock::scenarios {
namespace {

// Returns the first qualified name of an exception or an error, such as "java.io.IOException".
std::string_view exception_class_in(std::string_view line) {
  for (std::size_t begin = 0; begin < line.size();) {
    const std::size_t end = std::min(line.find_first_of(" :", begin), line.size());
    const std::string_view word = line.substr(begin, end - begin);
    if (word.contains('.') && (word.ends_with("Exception") || word.ends_with("Error"))) return word;
    begin = end + 1;
  }
  return {};
}

}  // namespace

LogWitness::LogWitness() {
  for (const DefectRow& row : defect_table()) {
    for (const DefectSign& sign : row.signs) {
      for (const std::string& part : sign.log) unseen_signs_.push_back("*" + part + "*");
    }
  }
}

void LogWitness::take(std::int64_t time_ns, const std::string& line) {
  const auto matches = [&line](const std::string& pattern) {
    // The text before the first wildcard rules most lines out.
    const std::string_view start =
        std::string_view(pattern).substr(1, pattern.find_first_of("*?[\\", 1) - 1);
    return line.contains(start) && ::fnmatch(pattern.c_str(), line.c_str(), 0) == 0;
  };
  if (std::erase_if(unseen_signs_, matches) > 0) sign_lines_.push_back(line);
  const std::string_view name = exception_class_in(line);
  if (!name.empty() && exception_classes_.emplace(name).second)
    exceptions_.push_back({time_ns, line});
}

void LogWitness::amend(reports::RunResult& run) const {
  std::int64_t first_ns = std::numeric_limits<std::int64_t>::max();
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.began_ns >= 0) first_ns = std::min(first_ns, fault.began_ns);
  }
  // Clients and servers also log exceptions when the run stops them.
  const auto first = std::ranges::find_if(exceptions_, [&](const Line& line) {
    return line.time_ns >= first_ns && line.time_ns < run.health.phases.settle_ns;
  });
  if (first != exceptions_.end()) run.health.first_exception = first->text;
  run.health.sign_lines = sign_lines_;
}

}  // namespace drydock::scenarios
