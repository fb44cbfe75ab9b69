#include "scenarios/src/experiment/assembly.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/config/redaction.hpp"
#include "engine/types/json_input.hpp"
#include "engine/types/present.hpp"
#include "reports/record/shell_word.hpp"
#include "scenarios/src/bind/bind.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/experiment/catalogue.hpp"
#include "scenarios/src/experiment/equal_notes.hpp"
#include "scenarios/src/loader/defaults.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/loader/versions.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "scenarios/src/world_sim/memory_of_host.hpp"
#include "scenarios/src/world_sim/modelled.hpp"
#include "scenarios/src/world_sim/pool_of_broker.hpp"
#include "sim/profiles/profile_reader.hpp"

namespace drydock::scenarios {
namespace {

// Adds a note for each option that changes nothing, because the scenario states its own times.
void note_unused_times(const ClusterOptions& options, const Drill& drill,
                       reports::NoteBook& notes) {
  bool boots = false;
  bool waits_for_operator = false;
  for (const HostSpec& host : drill.hosts) {
    const bool has_disk = disk_of(drill, host.name) != nullptr;
    boots = boots || (host.boot_is_drawn && has_disk);
  }
  for (const auto& [name, set] : drill.fault_sets) {
    for (const FaultSpec& fault : set) {
      waits_for_operator = waits_for_operator || !fault.delays.empty();
    }
  }
  if (options.boot_time && !boots) {
    notes.add(
        NoteKind::difference,
        "--boot-time does not apply to the brokers' hosts, whose boot times the scenario states.");
  }
  if (options.operator_delay && !waits_for_operator) {
    notes.add(NoteKind::notice,
              "--operator-delay has no effect, because no fault waits for an operator.");
  }
}

// The thresholds become part of the scenario, so that a repro has them too.
void add_thresholds(const std::vector<std::string>& conditions, Drill& drill) {
  if (conditions.empty()) return;
  nlohmann::json scenario = nlohmann::json::parse(drill.canonical);
  for (const std::string& condition : conditions) {
    drill.expectations.push_back(parse_expectation("--expect", condition, drill));
    scenario["expectations"].push_back(nlohmann::json::object({{"every_run", condition}}));
  }
  drill.canonical = scenario.dump();
}

// Adds a note for each shared disk whose profile was written by `drydock validate device`.
void note_validated_disks(const Drill& drill, reports::NoteBook& notes) {
  for (const SharedDiskSpec& shared : drill.shared_disks) {
    if (!is_profile_text(shared.disk.profile)) continue;
    const auto profile = sim::read_profile(shared.name, shared.disk.profile);
    if (!profile || !profile->validation) continue;
    const auto& [device, target, result] = present(profile->validation);
    notes.add(NoteKind::notice,
              fmt::format("Disk {} was validated on {}: {}.", shared.name, device, result));
    if (target == shared.target) continue;
    notes.add(NoteKind::difference, fmt::format("Disk {} is simulated as {}, unlike that device; "
                                                "add --set topology/disks/{}/target={}.",
                                                shared.name, shared.target, shared.name, target));
  }
}

// Removes the lines about the model of the broker and its JVM if the drill has only programs.
std::vector<std::string> concerning(const Drill& drill, std::vector<std::string> lines) {
  constexpr auto kOfBrokers = std::to_array<std::string_view>(
      {"broadcasting", "tiered storage", "CPU time", "host: running Java", "host: the Java heap"});
  std::erase_if(lines, [&](const std::string& line) {
    const auto begins_it = [&line](std::string_view topic) { return line.starts_with(topic); };
    return drill.has_only_programs() && std::ranges::any_of(kOfBrokers, begins_it);
  });
  return lines;
}

// Adds the notes about the simulated machines.
void add_assumptions(Experiment& experiment) {
  reports::NoteBook& notes = experiment.facts.notes;
  notes.add_all(
      NoteKind::assumption,
      concerning(experiment.drill, assumptions_of(experiment.drill, !experiment.world().rocketmq)));
  for (const Cell& cell : experiment.cells) {
    note_validated_disks(drill_of(experiment, cell), notes);
    notes.add_all(NoteKind::assumption, reservation_assumptions(drill_of(experiment, cell)));
  }
  notes.add_all(NoteKind::assumption, pool_assumptions(experiment));
  std::vector<std::string> missing = not_modelled();
  if (!experiment.world().rocketmq) missing.insert(missing.begin(), "broadcasting consumers");
  notes.add_all(NoteKind::not_modelled, concerning(experiment.drill, std::move(missing)));
  if (auto tight = tight_memory_notice(experiment.drill))
    notes.add(NoteKind::difference, std::move(*tight));
}

// The loader checks a drill only after the binding, which can meet a value of the wrong type.
BoundDrill bound_or_refused(const ClusterSpec& cluster, const Source& drill,
                            const Variables& variables) {
  Json json = Json::object();
  for (const auto& variable : variables)
    std::visit([&](const auto& value) { json[variable.first] = value; }, variable.second);
  try {
    return bind_drill(cluster, drill, json);
  } catch (const Json::exception& error) {
    parse_drill(drill.file, drill.text);
    throw InputError(single_line(
        fmt::format("{}: a value has the wrong type: {}", drill.at("/cluster"), error.what())));
  }
}

// A check that fails without any fault says nothing about the faults, and a wrong pattern shows
// there first. So an application gets one more set of faults, which is empty.
void add_run_without_faults(Json& scenario) {
  if (!is_application(scenario) || !scenario.contains("faults") ||
      !scenario["faults"].is_object() || scenario["faults"].empty() ||
      std::ranges::any_of(scenario["faults"], &Json::empty) ||
      scenario["faults"].contains(kNoFaults))
    return;
  scenario["faults"][kNoFaults] = Json::array();
  if (!scenario.contains("matrix") || !scenario["matrix"].contains(kFaultAxis)) return;
  Json& axis = scenario["matrix"][kFaultAxis];
  if (axis.is_array()) axis.push_back(kNoFaults);
  if (axis.is_object()) axis[kNoFaults] = Json::object();
}

// Returns the options without the values of --set that have a secret of a program.
ClusterOptions without_program_secrets(ClusterOptions options, const Drill& drill) {
  for (std::string& setting : options.set) {
    const std::size_t equals = setting.find('=');
    for (const auto& [name, secret] : drill.application.secrets) {
      const std::string quoted = Json(secret).dump();
      if (setting.find(secret, equals) != std::string::npos ||
          setting.find(quoted.substr(1, quoted.size() - 2), equals) != std::string::npos)
        setting = setting.substr(0, equals + 1) + std::string(kRedacted);
    }
  }
  return options;
}

Assembled load_bound(const ClusterOptions& options, const ClusterSpec& cluster, Source source,
                     const ReadProfile& read_profile, const Variables& variables) {
  source.set = paths_of(options);
  BoundDrill bound = bound_or_refused(cluster, source, variables);
  Assembled result{.cluster = cluster,
                   .not_applicable = bound.not_applicable,
                   .label = bound.section.value("label", "")};
  if (!result.not_applicable.empty()) return result;
  for (const auto& [name, cause] : bound.section["causes"].items()) {
    if (cause.is_string()) result.causes[name] = cause;
  }
  result.faults =
      studied_faults(bound.section.value("rows", Json::object()), bound.cluster.release);
  for (const auto& [name, why] : bound.section["left_out"].items()) {
    if (why.is_string()) result.left_out.emplace_back(name, why);
  }
  add_run_without_faults(bound.scenario);
  Drill drill = read_scenario(bound.source, std::move(bound.scenario));
  read_disk_profiles(drill, [&read_profile](const std::string& place, const std::string& file) {
    return read_profile ? read_profile(place, file)
                        : checked_profile(file, readers::read_file(file));
  });
  reports::NoteBook of_cluster = bound.cluster.notes;
  if (cluster.values.contains(kProxyModeName) && !cluster.target.world->rocketmq &&
      !drill.proxies) {
    ClusterOptions files;
    files.conf = options.conf;
    files.cluster = options.cluster;
    of_cluster.add(
        {NoteKind::difference,
         fmt::format("Your RocketMQ proxy is not simulated here, and its clients can have "
                     "other outages and losses. To send through it: drydock run{} "
                     "--world sim-rocketmq",
                     replay_options(files, cluster.target)),
         {},
         {},
         /*about_model=*/true});
  }
  if (is_failure_of_first_release(source.text)) {
    of_cluster.add(NoteKind::notice,
                   fmt::format("The first release recorded this failure. {}",
                               drill.timing.legacy ? "It runs with --timing legacy."
                                                   : "Use --timing legacy to run it as recorded."));
  }
  if (!bound.section.contains("broker_host")) note_unused_times(options, drill, of_cluster);
  add_thresholds(options.expect, drill);
  check_simulated(drill);
  result.experiment =
      make_experiment(std::move(drill), bound.conf, bound.cluster.settings,
                      {.whole_cluster = !result.faults.empty(),
                       .separate_proxy = cluster.value(kProxyModeName) == "cluster"},
                      cluster.target);
  check_pools(result.experiment);
  if (cluster.target.world->virtual_time) add_assumptions(result.experiment);

  reports::DrillFacts& facts = result.experiment.facts;
  // The notices about the cluster come before those about its files, and its mistakes after theirs.
  facts.notes.add_all(of_cluster);
  of_cluster.erase_if(
      [](const reports::Note& note) { return list_of(note.kind) != NoteList::notices; });
  facts.notes.put_first(std::move(of_cluster));
  for (const MissingFact& fact : bound.cluster.missing)
    facts.notes.add(NoteKind::unsimulated, fact.text);
  for (const GroupSpec& group : bound.cluster.groups) {
    if (const std::string risk = traits_of(bound.cluster, group).risk; !risk.empty())
      facts.notes.add(NoteKind::known_loss, risk);
  }
  result.separate_notes = facts.notes;
  facts.notes = without_repetitions(facts.notes, bound.cluster.conf, result.experiment.drill);
  facts.group_plans = std::move(bound.group_plans);
  if (!options.conf.empty()) {
    facts.configuration_file = fmt::format("{}", fmt::join(options.conf, ", "));
  } else if (!cluster.conf.empty()) {
    facts.configuration_file = cluster.file;
  }
  facts.replay =
      "drydock run " + reports::shell_word(source.file) +
      replay_options(without_program_secrets(options, result.experiment.drill), cluster.target);
  return result;
}

}  // namespace

void Assembled::refuse_if_not_applicable(const std::string& name) const {
  if (!not_applicable.empty())
    throw InputError(fmt::format("{}: does not apply to this cluster. {}", name, not_applicable));
}

// Some drills cannot be extended, such as one that swaps roles by hand in a mode with elections.
// They still run with the user's settings, but they cannot pass.
Assembled assemble(const ClusterOptions& options, const ClusterSpec& cluster, const Source& source,
                   const ReadProfile& read_profile, const Variables& variables) {
  try {
    return load_bound(options, cluster, source, read_profile, variables);
  } catch (const InputError& error) {
    if (cluster.conf.empty() || options.ha) throw;
    const std::string why = error.what();
    ClusterSpec lent = cluster;
    lent.extends_drills = false;
    lent.missing.push_back({"The drill keeps its own brokers, because it cannot run on yours: " +
                            why.substr(0, why.find('\n'))});
    try {
      return load_bound(options, lent, source, read_profile, variables);
    } catch (const InputError&) {
      throw InputError(why);
    }
  }
}

}  // namespace drydock::scenarios
