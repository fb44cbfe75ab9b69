// The layouts are those of MixAll.printObjectProperties and GetBrokerConfigCommand in RocketMQ:
//
//   2025-01-01 12:00:00 INFO main - brokerName=a
//
//   ============My Master: 10.0.0.1:10911=====Slave: 10.0.0.2:10911============
//   brokerName                                        =  a
#include "scenarios/src/readers/conf_dump.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/redaction.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/config/unsimulated_keys.hpp"
#include "engine/wire/remoting_command.hpp"
#include "scenarios/src/readers/properties_text.hpp"
#include "scenarios/src/readers/referenced_file.hpp"

namespace drydock::readers {
namespace {

constexpr std::string_view kDumpLogMark = " INFO main - ";

struct DumpedBroker {
  std::string name;
  std::map<std::string, PropertyLine> entries;
};

// Returns the broker's address if the line starts its section, and otherwise an empty string.
std::string dump_heading(std::string_view line) {
  if (!line.starts_with("============") || !line.ends_with("============") || !line.contains(':'))
    return "";
  line = line.substr(0, line.find_last_not_of('=') + 1);
  return std::string(line.substr(line.find_last_of("= ") + 1));
}

bool is_identity_key(const std::string& key) {
  return is_among(key, "brokerName brokerId brokerRole dLegerSelfId");
}

// A dump does not name its release, so a key with an effect is left out only if its value is the
// default of every release.
bool says_something(const PropertyLine& entry) {
  if (is_secret_key(entry.key) || entry.value.empty()) return false;
  if (is_identity_key(entry.key) || entry.key == "flushDiskType") return true;
  const bool without_effect =
      state_of(entry.key) == KeyState::accepted_without_effect &&
      std::ranges::count(unsimulated_keys(), entry.key, &UnsimulatedKey::name) == 0;
  bool differs = false;
  for (int release = 0; release < static_cast<int>(RocketMqRelease::count_); ++release) {
    const auto* const property = find_key_in(entry.key, static_cast<RocketMqRelease>(release));
    if (property == nullptr) continue;
    const bool same = property->default_text == entry.value;
    if (without_effect && (same || property->default_text.starts_with("derived"))) return false;
    differs = differs || !same;
  }
  return differs;
}

// Turns what a slave prints into what its file has.
void restore_slave_keys(DumpedBroker& broker, std::size_t free_id) {
  const auto role = broker.entries.find("brokerRole");
  if (role == broker.entries.end() || role->second.value != "SLAVE") return;
  // In RocketMQ 5, mqbroker prints neither the name nor the id.
  broker.entries.emplace("brokerId", PropertyLine{0, "brokerId", std::to_string(free_id)});
  // BrokerStartup of 5.3.3 subtracts 10 from this ratio.
  const auto ratio = broker.entries.find("accessMessageInMemoryMaxRatio");
  if (ratio == broker.entries.end()) return;
  if (const auto percent = parse_decimal<std::int16_t>(ratio->second.value))
    ratio->second.value = std::to_string(std::min(*percent + 10, 100));
}

// A key that a broker.conf omits has its default. A key that a dump omits is unknown.
void note_unprinted_keys(const DumpedBroker& broker, ClusterInput& input) {
  std::vector<std::string> needed = {"brokerRole", "flushDiskType", "transientStorePoolEnable",
                                     "enableDLegerCommitLog"};
  if (!input.conf.empty()) needed.emplace_back("brokerName");
  if (broker.entries.contains("inSyncReplicas")) {
    needed.emplace_back("enableControllerMode");
  } else if (broker.entries.contains("flushIntervalCommitLog") &&
             input.values.emplace(kReleaseName, SourcedValue{"4.9.8", broker.name}).second) {
    input.missing.push_back(
        {broker.name + ": these are the keys of RocketMQ 4; name the release with --rocketmq",
         kReleaseName});
  }
  const auto version = input.values.find(kReleaseName);
  const auto release = release_for(version == input.values.end() ? "" : version->second.text);
  for (const std::string& key : needed) {
    if (broker.entries.contains(key) || (release && !has_key(*release, key))) continue;
    input.missing.push_back({fmt::format("{0}: does not show {1}; add --set {1}=VALUE, or give the "
                                         "whole output of `mqadmin getBrokerConfig`",
                                         broker.name, key),
                             key});
  }
}

void add_dumped_broker(DumpedBroker broker, ClusterInput& input) {
  restore_slave_keys(broker, input.conf.size() + 1);
  std::vector<PropertyLine> kept;
  for (const auto& [key, entry] : broker.entries) {
    if (says_something(entry)) kept.push_back(entry);
  }
  if (kept.empty()) {
    refuse_input(broker.name +
                 ": has no broker settings; repeat the command when every broker is running");
  }
  note_unprinted_keys(broker, input);
  input.conf.push_back({broker.name, properties_text(kept), ""});
}

}  // namespace

bool is_dump(const std::string& text) {
  return std::ranges::any_of(trimmed_lines(text), [](const std::string& line) {
    return !dump_heading(line).empty() ||
           (!line.starts_with('#') && line.contains(kDumpLogMark) && line.contains('='));
  });
}

void read_dump(const scenarios::Source& dump, ClusterInput& input) {
  std::vector<DumpedBroker> brokers = {{.name = dump.file}};
  int number = 0;
  for (std::string line : trimmed_lines(dump.text)) {
    ++number;
    if (const std::string address = dump_heading(line); !address.empty()) {
      check_broker_count(dump.file, brokers.size());
      brokers.push_back({.name = fmt::format("{} ({})", dump.file, address)});
      // Only getBrokerConfig -c prints roles.
      if (line.contains("Master: ")) input.lists_all_brokers = true;
      continue;
    }
    if (const std::size_t mark = line.find(kDumpLogMark); mark != line.npos)
      line.erase(0, mark + kDumpLogMark.size());
    const std::size_t equals = line.find('=');
    if (equals == line.npos) continue;
    const PropertyLine entry{number, std::string(trimmed(line.substr(0, equals))),
                             std::string(trimmed(line.substr(equals + 1)))};
    PropertyLine& known = brokers.back().entries[entry.key];
    if (known.line > 0 && known.value != entry.value && is_identity_key(entry.key)) {
      refuse_input(
          fmt::format("{}:{}: line {} has another {}; keep each broker's output in its own file",
                      dump.file, number, known.line, entry.key));
    }
    known = entry;
  }
  // The text before the first heading is a prompt or a warning of the JVM.
  if (brokers.size() > 1) brokers.erase(brokers.begin());
  for (const DumpedBroker& broker : brokers) add_dumped_broker(broker, input);
}

}  // namespace drydock::readers
