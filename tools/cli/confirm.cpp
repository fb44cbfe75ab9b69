// drydock confirm: a drill on Apache RocketMQ and in the simulator, side by side.
#include <fmt/format.h>

#include <chrono>
#include <cmath>
#include <deque>
#include <filesystem>

#include "engine/types/present.hpp"
#include "reports/agreement/confirmation.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"
#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"
#include "tools/batch/runs.hpp"
#include "tools/cli/run_jars.hpp"
#include "tools/confirm/real_runs.hpp"
#include "tools/experiment/confirm_subject.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/installation.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::cli {
namespace {

constexpr const char* kTimingDrill = "confirm/timing";
// The estimate adds this to a simulated run, for the JVMs of the client and the first start.
constexpr Duration kRealRunOverhead = Duration::s(15);
// The estimate assumes that an aged store is written at this speed.
constexpr std::int64_t kAgedBytesPerSecond = 500'000'000;

// Returns the cell with processes that have just started, like those of a real run. A JVM that is
// still compiling makes a safepoint about every second.
scenarios::Cell with_new_processes(const scenarios::Experiment& experiment, scenarios::Cell cell,
                                   Duration spread) {
  auto drill = std::make_shared<scenarios::Drill>(drill_of(experiment, cell));
  if (spread == Duration()) drill->timing.fresh_timers = true;
  for (scenarios::BrokerSpec& broker : drill->brokers) {
    if (broker.jvm.safepoint_interval == Duration()) broker.jvm.safepoint_interval = Duration::s(1);
  }
  cell.variant = std::move(drill);
  return cell;
}

class ConfirmCommand {
 public:
  explicit ConfirmCommand(const ConfirmOptions& options)
      : options_(options),
        jobs_(jobs_of(options.jobs)),
        spread_(duration_of("--spread", options.spread)),
        subject_(subject_to_confirm(options)),
        result_{subject_.experiment.facts, std::string(version_of(subject_.release)),
                *options.world} {
    for (const CellToConfirm& chosen : subject_.cells) {
      result_.cells.push_back({chosen.cell.id, chosen.obstacle});
      if (aged_store_of(chosen) != nullptr) result_.cells.back().real_recovery_ns.emplace();
      for (const reports::StudiedFault& fault : subject_.faults) {
        if (fault.cell == chosen.cell.id.at("fault")) result_.cells.back().entry = fault;
      }
      real_count_ += std::ssize(chosen.real_seeds);
      simulated_count_ += std::ssize(chosen.simulated_seeds);
    }
  }

  int execute() {
    if (options_.out) {
      make_directory(*options_.out);
      check_output_file("--out", *options_.out + "/confirm.json", OutputKind::confirmation);
    }
    write_result();  // An older result must not be taken for that of this command.
    options_.world->traced ? prepare_jars() : prepare_real_runs();
    const InterruptScope interrupts;
    try {
      announce();
      simulate();
      jars_ ? run_on_jars(*jars_) : run_on_rocketmq();
      if (options_.save_profile) complete_profile();
      result_.finished = true;
    } catch (const Interrupted&) {
      result_.finished = false;
    }
    defer_write_error([this] { write_result(); });
    if (!options_.silent) print_plain(reports::confirmation_text(result_, terminal_width()));
    if (options_.save_profile && result_.finished) save_profile();
    return reports::verdict_of(result_).status;
  }

 private:
  const scenarios::AgedStore* aged_store_of(const CellToConfirm& chosen) const {
    return drill_of(subject_.experiment, chosen.cell).store.get();
  }

  void write_result() const {
    if (!options_.out) return;
    write_file(std::filesystem::path(*options_.out) / "confirm.json",
               reports::confirmation_json(result_));
  }

  // Everything that can be wrong with the environment is found here, before the long part.
  void prepare_real_runs() {
    if (options_.save_profile) {
      check_output_file("--save-profile", *options_.save_profile, OutputKind::timing_profile);
      timing_drill_ = experiment_of({{.rocketmq = result_.rocketmq}, kTimingDrill});
      scenarios::use_small_heaps(*timing_drill_);
      refuse_what_this_machine_lacks(*timing_drill_, timing_drill_->cells.front(), options_.real);
    }
    for (const CellToConfirm& chosen : subject_.cells) {
      if (!chosen.real_seeds.empty())
        refuse_what_this_machine_lacks(subject_.experiment, chosen.cell, options_.real);
    }
    if (!options_.world->rocketmq) {
      real_.emplace(std::nullopt, options_.real.disk_dir);
    } else if (real_count_ > 0 || timing_drill_) {
      const scenarios::Drill& drill = subject_.experiment.drill;
      scenarios::RocketMqInstall install =
          find_rocketmq(result_.rocketmq, named_jdk(drill), options_.real.home);
      describe_jvms(install, drill, scenarios::Watched::from_outside, result_.facts.notes);
      real_.emplace(std::move(install), options_.real.disk_dir);
    }
  }

  void prepare_jars() {
    if (real_count_ == 0) return;
    scenarios::Experiment& jars = jars_.emplace(subject_.experiment);
    // Both sides run the same cells, and the report needs the notes of both.
    jars.facts.world = options_.world->name;
    jars.cells.clear();
    for (const CellToConfirm& chosen : subject_.cells) {
      if (!chosen.real_seeds.empty()) jars.cells.push_back(chosen.cell);
    }
    describe_for_jars(jars);
    install_jars(options_.real, options_.out ? *options_.out + kLogFolder : "", jars);
    if (options_.out) reset_logs(*options_.out, jars);
    result_.facts.notes = jars.facts.notes;
  }

  // One simulated run of each cell shows how long the runs of both sides will take.
  void announce() const {
    if (!real_ || options_.silent) return;
    for (const reports::ConfirmedCell& cell : result_.cells) {
      if (!cell.obstacle) continue;
      fmt::print(stderr, "drydock: {} is left out, because real runs do not support {}\n",
                 printable(reports::text_of(cell.id)), printable(*cell.obstacle));
    }
    double seconds = 0;
    for (const CellToConfirm& chosen : subject_.cells) {
      if (chosen.real_seeds.empty()) continue;
      const auto began = std::chrono::steady_clock::now();
      const reports::RunResult sample =
          run_each(subject_.experiment, {{&chosen.cell, chosen.real_seeds.front()}}, 1, {}).front();
      const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
      seconds += took.count() * static_cast<double>(chosen.simulated_seeds.size()) / jobs_;
      for (const std::uint64_t seed : chosen.real_seeds) {
        const scenarios::AgedStore* const store = aged_store_of(chosen);
        const Duration run =
            kRealRunOverhead +
            (store != nullptr ? Duration::s(store->log_bytes / kAgedBytesPerSecond)
                              : Duration::ns(sample.virtual_ns) + fault_delay_of(seed, spread_));
        seconds += static_cast<double>(run.count_ms()) / 1000;
      }
    }
    fmt::print(stderr, "drydock: {} on {} and {} in the simulator take about {:.0f} min{}\n",
               reports::counted(real_count_, "run"), result_.real_side(),
               reports::count_text(simulated_count_), std::ceil(seconds / 60),
               timing_drill_ ? ", and the profile takes up to 1 min more" : "");
  }

  void simulate() {
    for (std::size_t i = 0; i < subject_.cells.size(); ++i) {
      const CellToConfirm& chosen = subject_.cells[i];
      const scenarios::Cell fresh = with_new_processes(subject_.experiment, chosen.cell, spread_);
      // The size of a loss can depend on the length of the log, so even seeds share a real delay.
      std::vector<scenarios::Cell> like_real;
      for (const std::uint64_t seed : chosen.real_seeds.empty()
                                          ? std::vector{subject_.experiment.drill.seeds.first}
                                          : chosen.real_seeds)
        like_real.push_back(
            with_longer_warm_up(subject_.experiment, fresh, fault_delay_of(seed, spread_)));
      std::vector<WantedRun> wanted;
      for (const std::uint64_t seed : chosen.simulated_seeds)
        wanted.push_back(
            {seed % 2 == 0 ? &like_real[seed / 2 % like_real.size()] : &chosen.cell, seed});
      if (!wanted.empty())
        result_.cells[i].simulated = run_each(subject_.experiment, wanted, jobs_, {});
    }
  }

  void run_on_rocketmq() {
    std::int64_t number = 0;
    for (std::size_t i = 0; i < subject_.cells.size(); ++i) {
      const CellToConfirm& chosen = subject_.cells[i];
      for (const std::uint64_t seed : chosen.real_seeds) {
        // A run takes minutes, so a log of CI gets this line too.
        if (!options_.silent) {
          fmt::print(stderr, "drydock: run {} of {} on {}{}{}\n", ++number, real_count_,
                     result_.real_side(), chosen.cell.id.empty() ? "" : ": ",
                     printable(reports::text_of(chosen.cell.id)));
        }
        if (auto& recoveries = result_.cells[i].real_recovery_ns) {
          recoveries->push_back(
              present(real_).recover(subject_.experiment, chosen.cell).count_ns());
        } else {
          result_.cells[i].real.push_back(present(real_).run(subject_.experiment, chosen.cell, seed,
                                                             fault_delay_of(seed, spread_)));
        }
        defer_write_error([this] { write_result(); });
      }
    }
  }

  void run_on_jars(const scenarios::Experiment& jars) {
    std::deque<scenarios::Cell> delayed;
    std::vector<WantedRun> wanted;
    for (const CellToConfirm& chosen : subject_.cells) {
      for (const std::uint64_t seed : chosen.real_seeds) {
        delayed.push_back(with_longer_warm_up(jars, chosen.cell, fault_delay_of(seed, spread_)));
        wanted.push_back({&delayed.back(), seed});
      }
    }
    if (!options_.silent) announce_jar_runs(wanted.size(), jobs_);
    Progress progress(wanted.size());
    if (!options_.silent) progress.print_lines();
    run_each(jars, wanted, jobs_, {}, [&](std::size_t index, reports::RunResult run) {
      auto& runs =
          std::ranges::find(result_.cells, delayed[index].id, &reports::ConfirmedCell::id)->real;
      runs.push_back(std::move(run));
      std::ranges::sort(runs, {}, &reports::RunResult::seed);
      progress.step();
      defer_write_error([this] { write_result(); });
    });
  }

  void complete_profile() {
    if (present(real_).profile()) return;
    timing_note_ =
        present(real_)
            .run(present(timing_drill_), present(timing_drill_).cells.front(), 1, Duration())
            .note;
  }

  void save_profile() const {
    const std::optional<scenarios::TimingProfile> profile = present(real_).profile();
    if (!profile) {
      throw std::runtime_error(
          fmt::format("--save-profile: the drill {} did not measure every time: {}", kTimingDrill,
                      timing_note_));
    }
    write_file(present(options_.save_profile), scenarios::text_of(*profile));
  }

  const ConfirmOptions& options_;
  int jobs_;
  Duration spread_;
  ConfirmSubject subject_;
  reports::Confirmation result_;
  std::int64_t real_count_ = 0;
  std::int64_t simulated_count_ = 0;
  std::optional<RealRuns> real_;
  std::optional<scenarios::Experiment> jars_;  // It replaces `real_` with --world sim-rocketmq.
  std::optional<scenarios::Experiment> timing_drill_;  // Set with --save-profile.
  std::string timing_note_;
};

}  // namespace

int confirm(const ConfirmOptions& options) {
  if (options.save_profile && options.only == "simulator")
    throw scenarios::InputError("--save-profile needs real runs; remove --only simulator");
  if (options.world->virtual_time && (options.save_profile || !options.real.disk_dir.empty())) {
    throw scenarios::InputError(
        fmt::format("{} needs runs on Linux; remove --world sim-rocketmq",
                    options.save_profile ? "--save-profile" : "--disk-dir"));
  }
  if (options.explore) return confirm_plans(options);
  return ConfirmCommand(options).execute();
}

}  // namespace drydock::cli
