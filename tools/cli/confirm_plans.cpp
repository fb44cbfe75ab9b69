// drydock confirm --explore: generated plans on RocketMQ and in the simulator. All state is in the
// output directory:
//
//   plan-N/drill.json, plan-N/confirm.json   a plan and its result
//   disagreements/plan-N.json                a copy of each plan whose outcomes differ
#include <fmt/format.h>

#include <fcntl.h>
#include <sys/file.h>
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "engine/linux/descriptor.hpp"
#include "engine/types/file_format.hpp"
#include "engine/types/version.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/confirm/real_plans.hpp"
#include "tools/experiment/confirm_options.hpp"
#include "tools/remote/shards.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/installation.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

constexpr int kPlanCandidatesMax = 200;

struct ChosenPlan {
  std::string name;     // "plan-7"
  std::string summary;  // The cluster, and why the plan was chosen.
  std::string drill;    // The text of its file.
};

// The choice depends only on simulated runs, so each shard and each resumed command makes the same.
// A blind plan can show a loss that the simulator misses, and the others one that it invents.
ChosenPlan choose_plan(const RealPlans& plans, std::uint64_t seed, TrialPool& pool) {
  const std::uint64_t turn = seed - 1;
  const bool blind = (turn / plans.clusters() + turn % plans.clusters()) % 2 == 0;
  std::optional<scenarios::DrawnTrial> chosen;
  bool found = false;
  for (int i = 0; i < kPlanCandidatesMax && !found; ++i) {
    scenarios::DrawnTrial drawn = plans.draw(seed, i);
    const scenarios::Outcome outcome = pool.run(drawn.trial);
    // A run in which a fault misses or the store cannot be read is not compared.
    if (outcome.lost < 0 || std::ranges::count(outcome.faults_began_ns, -1) > 0) continue;
    found = blind || outcome.lost + outcome.excused > 0;
    if (found || !chosen) chosen = std::move(drawn);
  }
  if (!chosen)
    throw InputError("the simulator gives no answer for this cluster; drydock explore says why");
  const char* const aim = found ? "predicted loss" : "no loss found";
  const std::string summary = printable(chosen->drill) + ", " + (blind ? "blind" : aim);
  scenarios::ScenarioText drill = chosen->trial.drill();
  drill.set("/format", kDrillFormat);
  return {fmt::format("plan-{}", seed), summary,
          fmt::format("// Generated ({}). Run it with drydock confirm FILE --spread 0s\n{}",
                      summary, drill.readable())};
}

// read_file is not used, because it would protect the file as an input.
std::string content_of_state(const std::string& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

void save_plan(const std::filesystem::path& file, const ChosenPlan& plan) {
  make_directory(file.parent_path());
  if (!std::filesystem::exists(file)) return write_new_file(file, plan.drill);
  if (content_of_state(file) == plan.drill) return;
  throw InputError(
      printable(file.string()) +
      ": was edited, or is from a search with another version or other options; use another --out");
}

// Returns the content of the plan's confirm.json. It makes the runs unless they have been made.
nlohmann::json result_of_plan(const ChosenPlan& plan, const std::string& out,
                              const ConfirmOptions& options) {
  const std::string folder = out + "/" + plan.name;
  save_plan(folder + "/drill.json", plan);
  const on_linux::OwnedDescriptor lock(::open(folder.c_str(), O_RDONLY | O_CLOEXEC));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    throw InputError(printable(folder) + ": another command is running this plan; use other seeds");
  const auto stored = [&folder] {
    return nlohmann::json::parse(content_of_state(folder + "/confirm.json"), nullptr, false);
  };
  const auto answered = "/cells/0/real/0/answered"_json_pointer;
  if (nlohmann::json result = stored();
      result.contains(answered) &&
      (result[answered] == true || (options.remote.wanted() && options.remote.collects())))
    return result;
  const int status = confirm({.experiment = {{}, folder + "/drill.json"},
                              .simulated_seeds = options.simulated_seeds,
                              .spread = "0 s",
                              .jobs = options.jobs,
                              .world = options.world,
                              .real = options.real,
                              .out = folder,
                              .silent = true});
  throw_deferred_write_error();
  if (status == kInterrupted) throw Interrupted();
  return stored();
}

// A plan has only one run of the jars, so several plans run at once, each with its share of the
// memory. One that gets no answer here runs again alone, and then reports why.
void run_plans_together(const std::vector<ChosenPlan>& plans, const std::string& out,
                        ConfirmOptions options) {
  const int jobs =
      std::min(jobs_of(std::exchange(options.jobs, 1)), static_cast<int>(plans.size()));
  if (jobs == 1) return;
  const std::string share = fmt::format("{} MiB", max_memory() / jobs >> 20);
  WorkerPool pool(jobs, scenarios::kDurationMax,
                  [&](std::uint64_t number, const WorkerPool::NextParts&) -> std::string {
                    try {
                      set_max_memory(share);
                      return result_of_plan(plans[number], out, options).dump();
                    } catch (...) {
                      return "";
                    }
                  });
  Progress progress(plans.size());
  progress.print_lines();
  if (!pool.run(plans.size(), [&](std::uint64_t, const Answer&) { progress.step(); }))
    throw Interrupted();
}

// Copies the shards' results into `out`. Returns false if this process has nothing to report.
bool confirm_in_shards(const std::vector<ChosenPlan>& plans, const std::string& out,
                       const ConfirmOptions& options) {
  const auto run = [&](const Shard& shard) {
    const std::string work = std::filesystem::path(shard.file).parent_path();
    nlohmann::json results;
    for (std::int64_t i = shard.number - 1; i < std::ssize(plans); i += shard.count) {
      const ChosenPlan& plan = plans[static_cast<std::size_t>(i)];
      results[plan.name] = result_of_plan(plan, work, options);
      shard.progress(std::ssize(results));
    }
    write_file(shard.file, results.dump());
  };
  const auto files = run_shards(options.remote, {std::ssize(plans), options.jobs, "json", run});
  if (!files) return false;
  for (std::size_t i = 0; i < plans.size(); ++i) {
    const std::string& file = (*files)[i % files->size()];
    const auto results = nlohmann::json::parse(content_of_state(file), nullptr, false);
    if (!results.contains(plans[i].name))
      throw InputError(printable(file) + ": is damaged; remove it to run the shard again");
    const std::string folder = out + "/" + plans[i].name;
    save_plan(folder + "/drill.json", plans[i]);
    check_output_file("--out", folder + "/confirm.json", OutputKind::confirmation);
    write_file(folder + "/confirm.json", results[plans[i].name].dump(1) + "\n");
  }
  return true;
}

struct PlanTally {
  std::int64_t agree = 0;
  std::int64_t disagree = 0;
  std::int64_t missed_losses = 0;  // RocketMQ lost messages, and no simulated run did.
  std::int64_t unanswered = 0;
  std::int64_t errors = 0;

  // Returns the plan's result in words.
  std::string take(const nlohmann::json& result) {
    const nlohmann::json& cell = result.at("cells").at(0);
    const nlohmann::json& real = cell.at("real").at(0);
    errors += result.at("verdict") == "error" ? 1 : 0;
    if (cell.at("outcomes") == "not compared") {
      ++unanswered;
      return "no answer: " + printable(real.value("note", ""));
    }
    const auto lost = [](const nlohmann::json& run) {
      return run.at("outcomes").value("acked_loss", std::int64_t{0});
    };
    std::int64_t most = 0;
    for (const nlohmann::json& run : cell.at("simulated")) most = std::max(most, lost(run));
    missed_losses += lost(real) > 0 && most == 0 ? 1 : 0;
    std::vector<std::string> names = cell.at("differences");
    std::erase_if(names,
                  [&](const std::string& name) { return !real.at("outcomes").contains(name); });
    ++(names.empty() ? agree : disagree);
    return fmt::format("lost {} (simulated: up to {}); {}{}", lost(real), most,
                       names.empty() ? "agrees" : "DIFFERS in ", fmt::join(names, ", "));
  }
};

int report_plans(const std::vector<ChosenPlan>& plans, const std::string& out,
                 const ConfirmOptions& options) {
  PlanTally tally;
  const InterruptScope interrupts;
  try {
    if (options.world->virtual_time && !options.remote.wanted())
      run_plans_together(plans, out, options);
    for (const ChosenPlan& plan : plans) {
      const std::int64_t before = tally.disagree;
      const std::string words = tally.take(result_of_plan(plan, out, options));
      const std::string copy = fmt::format("{}/disagreements/{}.json", out, plan.name);
      if (tally.disagree > before) {
        save_plan(copy, plan);
      } else if (content_of_state(copy) == plan.drill) {
        std::filesystem::remove(copy);
      }
      print(fmt::format("{:<10} {:<27} {}\n", plan.name, plan.summary, words));
    }
  } catch (const Interrupted&) {
    print("\nINTERRUPTED: repeat the command to resume.\n");
    return kInterrupted;
  }
  const char* const without_difference = tally.unanswered > 0 ? "INCONCLUSIVE" : "AGREE";
  print(fmt::format(
      "\n{}: the outcomes agree in {} of {}, and {} gave no answer.\n"
      "Plans with a loss on RocketMQ, but in no simulated run: {}.\n",
      tally.disagree > 0 ? "DISAGREE" : without_difference, tally.agree,
      reports::counted(std::ssize(plans), "plan"), tally.unanswered, tally.missed_losses));
  if (tally.disagree > 0) print("The drills are in " + path_word(out + "/disagreements") + ".\n");
  if (tally.errors > 0) return 3;
  if (tally.disagree > 0) return 1;
  return tally.unanswered > 0 ? kInconclusive : 0;
}

}  // namespace

int confirm_plans(const ConfirmOptions& options) {
  ExploreOptions clusters{
      .experiment = options.experiment, .modes = options.modes, .world = options.world};
  clusters.experiment.rocketmq = simulated_version(options.experiment.rocketmq, options.real);
  const auto seeds = scenarios::parse_seed_range(options.seeds.value_or("1..20"), "--seed");
  scenarios::refuse_too_many_runs(1, seeds);
  scenarios::parse_seed_range(options.simulated_seeds, "--sim-seed");
  const std::string out = options.out.value_or("drydock-confirmed");
  std::vector<scenarios::Experiment> experiments = experiments_to_explore(clusters, {});
  const std::string version = real_version(experiments.front().drill, options.real);
  if (options.remote.collects()) {
    check_directory(out);
    if (options.experiment.names_cluster()) print_cluster_warnings(experiments.front().facts);
  }
  // A stored result is used only if its plan has the same text, including this line.
  const std::string origin =
      printable(fmt::format(
          "// Drydock {}; --sim-seed {}{}{}", kVersion, options.simulated_seeds,
          flags_of(options.real),
          options.world->virtual_time ? fmt::format(" --world {}", options.world->name) : "")) +
      "\n";
  const RealPlans generator(std::move(experiments), false, *options.world);
  if (!options.remote.wanted()) {
    generator.check_machine(options.real);
    find_rocketmq(version, 0, options.real.home);
    fmt::print(stderr, "drydock: each plan takes {} 5 min on RocketMQ {}\n",
               options.world->virtual_time ? "up to" : "1 to", version);
  }
  TrialPool pool({options.jobs, {}});
  std::vector<ChosenPlan> plans;
  for (std::uint64_t i = 0; i < seeds.count(); ++i)
    plans.push_back(choose_plan(generator, seeds.first + i, pool));
  for (ChosenPlan& plan : plans) plan.drill.insert(0, origin);
  if (options.remote.wanted() && !confirm_in_shards(plans, out, options)) return 0;
  return report_plans(plans, out, options);
}

}  // namespace drydock::cli
