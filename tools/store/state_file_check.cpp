// A broker reads X.bak if X is missing, empty or damaged. It refuses to start if X.bak is damaged
// too, and starts without that state if X.bak is missing or empty (RocketMQ's ConfigManager).
#include "tools/store/state_file_check.hpp"

#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "engine/broker/tables/consumer_offsets.hpp"
#include "engine/broker/tables/delay_offsets.hpp"
#include "engine/broker/tables/deleted_topics.hpp"
#include "engine/broker/tables/state_checksum.hpp"
#include "engine/broker/tables/subscription_groups.hpp"
#include "engine/broker/tables/topics.hpp"
#include "engine/wire/big_endian.hpp"
#include "engine/wire/json_text.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/store/files.hpp"

namespace drydock::cli {
namespace {

struct StateFile {
  std::string_view name;
  bool (*accepts)(std::string_view text);
  std::string_view needed_by = {};  // Empty if every broker loads the file.
};

bool is_json_object(std::string_view text) {
  const std::optional<nlohmann::json> json = read_json(text);
  return json && json->is_object();
}

// BrokerController and ScheduleMessageService load all of these but the last.
constexpr auto kStateFiles = std::to_array<StateFile>({
    {"topics.json", [](std::string_view text) { return Topics({}, 0).read(text); }},
    {"consumerOffset.json", [](std::string_view text) { return ConsumerOffsets().read(text); }},
    {"subscriptionGroup.json",
     [](std::string_view text) { return SubscriptionGroups(true).read(text); }},
    {"delayOffset.json", [](std::string_view text) { return DelayOffsets().read(text); }},
    {"topicQueueMapping.json", is_json_object, "RocketMQ"},
    {"consumerFilter.json", is_json_object, "RocketMQ"},
    {"consumerOrderInfo.json", is_json_object, "RocketMQ"},
    {"deletedTopics.json", [](std::string_view text) { return DeletedTopics().read(text); },
     "the preset hardened"},
});

enum class CopyState : std::uint8_t { missing, empty, damaged, wrong_checksum, good };

CopyState state_of_copy(const std::string& path, const StateFile& file) {
  std::error_code unknown;
  if (!std::filesystem::exists(path, unknown) && !unknown) return CopyState::missing;
  try {
    const MappedInput input(path);
    const std::string_view text = as_text(input.bytes());
    if (text.empty()) return CopyState::empty;
    if (!file.accepts(text)) return CopyState::damaged;
    return without_checksum(text) ? CopyState::good : CopyState::wrong_checksum;
  } catch (const scenarios::InputError&) {
    return CopyState::damaged;
  }
}

std::string describe_copy(const std::string& path, CopyState state) {
  constexpr std::array kWords = {" is missing", " is empty", " is damaged or cannot be read",
                                 " has a wrong checksum", " is intact"};
  return path + kWords.at(static_cast<std::size_t>(state));
}

void check_state_file(const std::string& path, const StateFile& file, Findings& findings) {
  using enum CopyState;
  const CopyState own = state_of_copy(path, file);
  const CopyState backup = state_of_copy(path + ".bak", file);
  const std::string both =
      describe_copy(path, own) + ", and " + describe_copy(std::string(file.name) + ".bak", backup);
  if (own == wrong_checksum || own == good) {
    if (own != good || backup == damaged || backup == wrong_checksum) findings.add(both);
  } else if (backup == damaged) {
    findings.refuse(file.needed_by.empty()
                        ? both
                        : both + " (only " + std::string(file.needed_by) + " loads it)");
  } else if (backup == missing || backup == empty) {
    if (own == damaged) findings.add(both + ": a broker starts without this state");
  } else if (own == damaged || backup == wrong_checksum) {
    findings.add(both + ": a broker starts from the backup");
  } else {
    // A kill during a save leaves this.
    std::printf("note: %s: a broker starts from the backup\n", printable(both).c_str());
  }
}

}  // namespace

void check_state_files(const std::string& root, Findings& findings) {
  for (const StateFile& file : kStateFiles) {
    check_state_file(root + "/config/" + std::string(file.name), file, findings);
  }
}

}  // namespace drydock::cli
