#include "tools/experiment/confirm_subject.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/src/drill/real_only.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/world_linux/linux_support.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/experiment/main_job.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/installation.hpp"
#include "tools/worlds/own_programs.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

// Returns the subject without its cells. For a repro.json, `recorded` receives its runs.
ConfirmSubject experiment_to_confirm(const ExperimentOptions& options, const std::string& faults,
                                     std::vector<reports::ReproRun>& recorded) {
  if (options.scenario.empty()) {
    scenarios::Assembled job =
        load_main_job(options, read_cluster(options), faults, /*on_model=*/false).gated;
    for (const std::string& name : scenarios::faults_selected(faults)) {
      if (fmt::format(",{},", faults).contains(fmt::format(",{},", name)) &&
          std::ranges::count(job.faults, name, &reports::StudiedFault::name) == 0)
        job.experiment.facts.notes.add(reports::NoteKind::notice,
                                       name + " does not apply to your cluster.");
    }
    return {std::move(job.experiment), std::move(job.faults)};
  }
  if (!ReproFile::is_one(options.scenario)) {
    scenarios::Experiment experiment = experiment_of(options);
    refuse_programs(experiment.drill, "confirm");
    return {std::move(experiment)};
  }
  if (options.names_cluster())
    throw InputError("--conf: a repro.json includes its configuration; use --set to change a key");
  const ReproFile repro(options.scenario);
  refuse_programs(repro.experiment().drill, "confirm");
  recorded = repro.runs();
  scenarios::Experiment experiment = experiment_of(options, repro.experiment().effective);
  experiment.perturb = repro.experiment().perturb;
  return {std::move(experiment)};
}

// Values of one axis are alternatives. Different axes must all match.
std::map<std::string, std::set<std::string>> wanted_values(
    const std::vector<std::string>& options, const std::vector<scenarios::Cell>& cells) {
  std::vector<std::string> known;
  for (const scenarios::Cell& cell : cells) {
    for (const auto& [axis, value] : cell.id) {
      std::string choice = fmt::format("{}={}", axis, value);
      if (std::ranges::count(known, choice) == 0) known.push_back(std::move(choice));
    }
  }
  std::map<std::string, std::set<std::string>> wanted;
  for (const std::string& option : options) {
    if (known.empty()) throw InputError("--cell: the drill has only one cell; remove this option");
    if (std::ranges::count(known, option) == 0)
      throw InputError("--cell: " + unknown_name("cell", option, known));
    const std::size_t equals = option.find('=');
    wanted[option.substr(0, equals)].insert(option.substr(equals + 1));
  }
  return wanted;
}

std::vector<std::uint64_t> seed_list(const std::string& text, const char* option,
                                     std::size_t cells) {
  const scenarios::SeedRange range = scenarios::parse_seed_range(text, option);
  scenarios::refuse_too_many_runs(cells, range);
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t i = 0; i < range.count(); ++i) seeds.push_back(range.first + i);
  return seeds;
}

void select_cells(const ConfirmOptions& options, const std::vector<reports::ReproRun>& recorded,
                  ConfirmSubject& subject) {
  const std::vector<scenarios::Cell>& cells = subject.experiment.cells;
  const auto wanted = wanted_values(options.cells, cells);
  const auto simulated = seed_list(options.simulated_seeds, "--sim-seed", cells.size());
  const auto real = options.seeds ? seed_list(*options.seeds, "--seed", cells.size())
                                  : std::vector{subject.experiment.drill.seeds.first};
  for (const scenarios::Cell& cell : cells) {
    const auto matches = [&](const auto& axis) {
      return axis.second.contains(cell.id.at(axis.first));
    };
    const auto failure = std::ranges::find(recorded, cell.id, &reports::ReproRun::cell);
    if (!std::ranges::all_of(wanted, matches) || (!recorded.empty() && failure == recorded.end()))
      continue;
    if (const auto lines = real_only_workloads(drill_of(subject.experiment, cell)); !lines.empty())
      throw scenarios::InputError("confirm needs a drill that can be simulated. " + lines.front() +
                                  " Test it with drydock run DRILL --world sim-rocketmq.");
    CellToConfirm chosen{cell, why_not_in(*options.world, subject.experiment, cell), real,
                         simulated};
    if (failure != recorded.end()) {
      if (!options.seeds) chosen.real_seeds = {failure->seed};
      if (std::ranges::count(simulated, failure->seed) == 0)
        chosen.simulated_seeds.push_back(failure->seed);
    }
    subject.cells.push_back(std::move(chosen));
  }
  if (subject.cells.empty())
    throw InputError("--cell: the repro.json has no run in such a cell; remove this option");
}

// One command runs one release: that of the first cell that can be reproduced.
void select_release(ConfirmSubject& subject) {
  const auto release_in = [&](const CellToConfirm& chosen) {
    return behaviour_in(drill_of(subject.experiment, chosen.cell)).release();
  };
  const auto first = std::ranges::find_if(
      subject.cells, [](const CellToConfirm& chosen) { return !chosen.obstacle; });
  subject.release = release_in(first == subject.cells.end() ? subject.cells.front() : *first);
  for (CellToConfirm& chosen : subject.cells) {
    if (chosen.obstacle || release_in(chosen) == subject.release) continue;
    chosen.obstacle = fmt::format("{} together with {}; select this cell with --cell",
                                  rocketmq_name(release_in(chosen)), version_of(subject.release));
  }
}

// Without root or disk images, the other cells are still compared. If there are none, the command
// is refused later. So is a scenario with a partition.
void leave_out_what_this_machine_lacks(const ConfirmOptions& options, ConfirmSubject& subject) {
  std::vector<CellToConfirm> cells = subject.cells;
  for (CellToConfirm& chosen : cells) {
    if (chosen.obstacle || drill_of(subject.experiment, chosen.cell).store) continue;
    const auto why =
        why_not_on_this_machine(subject.experiment, chosen.cell, options.real.disk_dir);
    if (!why) continue;
    const bool lacks_partition =
        !scenarios::rocketmq_runs_are_isolated() &&
        std::ranges::count(chosen.cell.faults, faults::FaultKind::net_partition,
                           &scenarios::FaultSpec::kind) > 0;
    if (options.experiment.scenario.empty() || !lacks_partition)
      chosen.obstacle = "this cell on this machine: " + *why;
  }
  if (std::ranges::any_of(cells, [](const CellToConfirm& chosen) { return !chosen.obstacle; }))
    subject.cells = std::move(cells);
}

}  // namespace

ConfirmSubject subject_to_confirm(const ConfirmOptions& options) {
  std::vector<reports::ReproRun> recorded;
  ExperimentOptions named = options.experiment;
  named.rocketmq = simulated_version(named.rocketmq, options.real);
  ConfirmSubject subject = experiment_to_confirm(named, options.faults, recorded);
  const auto pre_touches = [&subject] {
    return std::ranges::count_if(subject.experiment.drill.brokers,
                                 [](const auto& broker) { return broker.jvm.pre_touch; });
  };
  const auto before = pre_touches();
  if (options.world->rocketmq) scenarios::use_small_heaps(subject.experiment);
  if (pre_touches() < before) {
    subject.experiment.facts.notes.add(
        reports::NoteKind::notice,
        "On both sides, brokers have a 512 MiB heap without pre-touch. They start sooner than in "
        "drydock run, which assumes 8 GiB.");
  }
  if (subject.experiment.drill.timing.legacy) {
    subject.experiment.facts.notes.add(
        reports::NoteKind::notice,
        "This drill has legacy timing, in which starts and stops take no time. Use --timing "
        "measured to compare times.");
  }
  select_cells(options, recorded, subject);
  select_release(subject);
  const bool on_linux = options.only != "simulator" && !options.world->virtual_time;
  if (on_linux) leave_out_what_this_machine_lacks(options, subject);
  if (on_linux && std::ranges::any_of(subject.cells, [&](const CellToConfirm& chosen) {
        return !chosen.obstacle &&
               uses_faulty_disks(subject.experiment, chosen.cell, options.real.disk_dir);
      })) {
    subject.experiment.facts.notes.add(reports::NoteKind::notice, scenarios::kEmulatedDisks);
    if (options.world->rocketmq) {
      subject.experiment.facts.notes.add(
          reports::NoteKind::notice,
          "A new JVM stops within seconds if its disk hangs. Half of the simulated runs have such "
          "a JVM; drydock run assumes an older one.");
    }
  }
  for (CellToConfirm& chosen : subject.cells) {
    if (chosen.obstacle || options.only == "simulator") chosen.real_seeds.clear();
    if (chosen.obstacle || options.only == "rocketmq") chosen.simulated_seeds.clear();
  }
  return subject;
}

}  // namespace drydock::cli
