#include "scenarios/src/drill/defect_findings.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "engine/config/release_keys.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/drill/jvm_options.hpp"

namespace drydock::scenarios {
namespace {

using reports::DefectSeverity;
using DefectRows = std::vector<const DefectRow*>;

void add_message_kinds(const Drill& drill, bool on_rocketmq, std::set<std::string>& kinds) {
  for (const ProducerSpec& producer : drill.producers) {
    kinds.insert(producer.transaction            ? "transactional"
                 : producer.delay_level > 0      ? "delayed"
                 : producer.delay && on_rocketmq ? "timed"
                                                 : "ordinary");
  }
  for (const ConsumerSpec& consumer : drill.consumers) {
    if (consumer.ordered) kinds.insert("ordered");
    if (consumer.fails && !consumer.broadcast) kinds.insert("retried");
    if (consumer.pops() && on_rocketmq) kinds.insert("popped");
  }
}

// One broker of one cell, with everything that the terms of a defect can ask about.
struct ExposedBroker {
  Behaviour behaviour;
  std::vector<Setting> settings;
  std::set<std::string> terms;  // Those that hold, apart from the keys of broker.conf.
  std::set<std::string> kinds;  // The kinds of message. It is empty if the user may have any.

  bool meets(std::string_view term, const drydock::Settings& values) const {
    if (term.starts_with("not ")) return !meets(term.substr(4), values);
    const std::string_view key = term.substr(0, term.find('='));
    if (find_key_anywhere(key) == nullptr) return terms.contains(std::string(term));
    return values.is(key, term.substr(key.size() + 1));
  }

  bool has(const DefectRow& row, const Behaviour& in) const {
    const auto is_sent = [this](const std::string& kind) {
      return kinds.empty() || kinds.contains(kind);
    };
    if (!row.is_in(in) || (!row.messages.empty() && std::ranges::none_of(row.messages, is_sent)))
      return false;
    const drydock::Settings values(settings, in.release());
    return std::ranges::all_of(row.when,
                               [&](const std::string& term) { return meets(term, values); });
  }
};

void add_jvm_terms(const JvmSpec& jvm, std::set<std::string>& terms) {
  for (const int major : {11, 17, 21}) {
    if (jvm.jdk >= major) terms.insert("JDK " + std::to_string(major) + " or later");
  }
  const std::vector<std::string>& options = jvm.options;
  if (std::ranges::count(options, kOwnJavaCommand) > 0) terms.insert("own java command");
  if (std::ranges::count(options, "-XX:+IgnoreUnrecognizedVMOptions") > 0)
    terms.insert("unknown options ignored");
  for (const std::string package : {"sun.nio.ch", "jdk.internal.ref"}) {
    if (exports_package(options, package)) terms.insert(package + " exported");
  }
  // Without the two exports, that would not help.
  if (opens_package(options, "java.nio") && terms.contains("sun.nio.ch exported") &&
      terms.contains("jdk.internal.ref exported"))
    terms.insert("java.nio opened");
}

std::vector<ExposedBroker> exposed_brokers(const Drill& drill, const Cell& cell,
                                           const std::vector<BrokerFile>& files,
                                           const Settings& settings, const DefectScope& scope) {
  std::set<std::string> kinds;
  if (!scope.whole_cluster) {
    kinds.insert("ordinary");
    add_message_kinds(drill, true, kinds);
    for (const TopicSpec& topic : drill.topics) {
      if (!topic.attributes.empty()) kinds.insert("with attributes");
    }
  }
  std::vector<ExposedBroker> brokers;
  for (std::size_t i = 0; i < files.size(); ++i) {
    BrokerSpec spec = drill.brokers[i];
    std::set<std::string> terms;
    if (slaves_of(drill, spec.group) > 0) terms.insert("replicas");
    if (drill.proxies ? !drill.proxies->local : scope.whole_cluster && scope.separate_proxy)
      terms.insert("a proxy in cluster mode");
    add_jvm_terms(spec.jvm, terms);
    for (const HaRules* const mode : modes_of(drill)) {
      terms.emplace(mode->name());
      for (const std::string& line : mode->real_only_settings(drill)) terms.insert(line);
      if (mode->elects_masters()) spec.role.clear();  // Its brokerRole is that of its file.
    }
    brokers.push_back({cell.brokers[i].store.behaviour,
                       settings_in_cell(spec, files[i], cell, settings), std::move(terms), kinds});
  }
  return brokers;
}

// Lower is better. A defect of all messages outweighs those of kinds that the user may not send.
std::array<int, 4> weight_of_defects(const DefectRows& rows) {
  std::array<int, 4> counts = {};
  for (const DefectRow* const row : rows) {
    ++counts.at(row->severity == DefectSeverity::critical ? 0
                : !row->is_serious()                      ? 3
                : row->messages.empty()                   ? 1
                                                          : 2);
  }
  return counts;
}

std::vector<reports::KnownDefect> defects_only_in(const DefectRows& rows,
                                                  const DefectRows& others) {
  std::vector<reports::KnownDefect> defects;
  for (const DefectRow* const row : rows) {
    if (std::ranges::count(others, row) == 0) defects.push_back(*row);
  }
  return defects;
}

DefectRows defects_in(const std::vector<ExposedBroker>& brokers, RocketMqRelease release) {
  DefectRows rows;
  for (const DefectRow& row : defect_table()) {
    const auto has_it = [&](const ExposedBroker& broker) {
      return broker.has(row, Behaviour(release));
    };
    if (std::ranges::any_of(brokers, has_it)) rows.push_back(&row);
  }
  return rows;
}

// The first release that fixes one defect can have a worse one, so all later releases are compared.
std::optional<reports::Upgrade> best_upgrade(const std::vector<ExposedBroker>& brokers) {
  const RocketMqRelease own = brokers.front().behaviour.release();
  const DefectRows now = defects_in(brokers, own);
  std::array<int, 4> least = weight_of_defects(now);
  std::optional<reports::Upgrade> best;
  for (int i = static_cast<int>(kNewestRelease); i > static_cast<int>(own); --i) {
    const auto release = static_cast<RocketMqRelease>(i);
    const DefectRows then = defects_in(brokers, release);
    const std::array<int, 4> weight = weight_of_defects(then);
    if (release == RocketMqRelease::v5_3_4_snapshot || weight[0] > 0 || weight >= least) continue;
    least = weight;
    best = {std::string(version_of(release)), defects_only_in(now, then),
            defects_only_in(then, now)};
  }
  return best;
}

void add_defect(const DefectRow& row, reports::DrillFacts& facts) {
  facts.defects.push_back(row);
  if (row.severity == DefectSeverity::high) facts.notes.add(NoteKind::known_defect, row.text);
  if (row.severity != DefectSeverity::critical) return;
  facts.note_about_model(
      NoteKind::critical_defect,
      "A known defect of this release invalidates the simulated figures. " + row.text);
}

// The checkers cannot see every message that these consumers lose.
void add_risks_of_consumers(const Drill& drill, reports::DrillFacts& facts) {
  for (const ConsumerSpec& consumer : drill.consumers) {
    if (consumer.broadcast && consumer.fails && !consumer.ordered)
      facts.notes.add(NoteKind::known_defect,
                      "A broadcast consumer drops each message for which its listener fails. Such "
                      "a message counts as delivered here.");
    const auto differs = [&consumer](const ConsumerSpec& other) {
      return other.group == consumer.group &&
             (other.topic != consumer.topic ||
              !std::ranges::is_permutation(other.tags, consumer.tags));
    };
    if (!consumer.group.empty() && std::ranges::any_of(drill.consumers, differs))
      facts.notes.add(NoteKind::known_defect,
                      "The members of the group " + consumer.group +
                          " differ in their subscriptions. A broker keeps only one of them, so "
                          "members skip messages or stall. Give each subscription its own group.");
  }
}

}  // namespace

std::vector<std::string> message_kinds_of(const Experiment& experiment, bool on_rocketmq) {
  std::set<std::string> kinds;
  for (const Cell& cell : experiment.cells)
    add_message_kinds(drill_of(experiment, cell), on_rocketmq, kinds);
  return {kinds.begin(), kinds.end()};
}

reports::Upgrade changed_defects(const Drill& drill, const Cell& cell,
                                 const std::vector<BrokerFile>& before,
                                 const std::vector<BrokerFile>& after, RocketMqRelease release) {
  const auto defects_with = [&](const std::vector<BrokerFile>& files, RocketMqRelease its) {
    std::vector<ExposedBroker> brokers =
        exposed_brokers(drill, cell, files, {}, {.whole_cluster = true});
    for (std::size_t i = 0; i < files.size(); ++i) {
      // The first value of a key counts.
      std::ranges::copy_if(files[i].settings,
                           std::inserter(brokers[i].settings, brokers[i].settings.begin()),
                           [](const Setting& setting) { return setting.key != "brokerRole"; });
    }
    return defects_in(brokers, its);
  };
  const DefectRows now = defects_with(before, cell.brokers.front().release());
  const DefectRows then = defects_with(after, release);
  return {std::string(version_of(release)), defects_only_in(now, then), defects_only_in(then, now)};
}

void report_defects(const std::vector<BrokerFile>& files, const Settings& settings,
                    const DefectScope& scope, Experiment& experiment) {
  const auto brokers_of = [&](const Cell& cell) {
    return exposed_brokers(drill_of(experiment, cell), cell, files, settings, scope);
  };
  std::set<std::string_view> found;
  for (const Cell& cell : experiment.cells) {
    for (const ExposedBroker& broker : brokers_of(cell)) {
      for (const DefectRow& row : defect_table()) {
        if ((scope.whole_cluster || row.is_serious()) && !found.contains(row.id) &&
            broker.has(row, broker.behaviour))
          found.insert(row.id);
      }
    }
  }
  for (const DefectRow& row : defect_table()) {
    if (found.contains(row.id)) add_defect(row, experiment.facts);
  }
  for (Cell& cell : experiment.cells) {
    const Drill& drill = drill_of(experiment, cell);
    add_risks_of_consumers(drill, experiment.facts);
    const std::vector<ExposedBroker> brokers =
        exposed_brokers(drill, cell, files, settings, {.whole_cluster = true});
    for (const DefectRow& row : defect_table()) {
      const auto has_it = [&row](const ExposedBroker& each) {
        return each.has(row, each.behaviour);
      };
      if (std::ranges::any_of(brokers, has_it)) cell.possible_defects.emplace_back(row.id);
    }
  }
  if (scope.whole_cluster && !found.empty() && !experiment.facts.hardened)
    experiment.facts.upgrade = best_upgrade(brokers_of(experiment.cells.front()));
}

}  // namespace drydock::scenarios
