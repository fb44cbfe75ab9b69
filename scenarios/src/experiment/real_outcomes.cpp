#include "scenarios/src/experiment/real_outcomes.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <sstream>
#include <string>

#include "scenarios/src/drill/json_at.hpp"
#include "scenarios/src/experiment/jobs.hpp"

namespace drydock::scenarios {
namespace {

using RecordedLoss = std::array<std::string, 4>;  // The entry, the mode, the gap and the release.

std::set<RecordedLoss> read_recorded_losses() {
  const auto file = std::ranges::find(job_files(), std::string_view("real-outcomes.jsonl"),
                                      &sim::EmbeddedFile::name);
  std::istringstream lines((std::string(file->text)));
  std::set<RecordedLoss> losses;
  for (std::string line; std::getline(lines, line);) {
    if (!line.contains(R"("entry":)")) continue;  // Most lines are runs of other drills.
    const Json record = Json::parse(line);
    if (record.at("outcomes").value("acked_loss", 0) == 0) continue;
    const Json& entry = record.at("entry");
    losses.insert(
        RecordedLoss{entry.at("name"), entry.at("mode"), entry.at("gap"), record.at("rocketmq")});
  }
  return losses;
}

}  // namespace

bool has_recorded_loss(const reports::StudiedFault& fault, RocketMqRelease release) {
  static const std::set<RecordedLoss> losses = read_recorded_losses();
  return losses.contains(
      {fault.name, fault.mode, fault.gap_name, std::string(version_of(release))});
}

}  // namespace drydock::scenarios
