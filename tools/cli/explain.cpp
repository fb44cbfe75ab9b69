#include "tools/cli/explain.hpp"
#include "tools/batch/memory_limit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "engine/types/file_format.hpp"
#include "reports/facts/message_fate.hpp"
#include "reports/loss/message_life.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/chrome_trace.hpp"
#include "reports/render/layout.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "scenarios/world_sim/record_run.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/own_programs.hpp"

namespace drydock::cli {
namespace {

constexpr std::int64_t kExplainedBytesMax = std::int64_t{1} << 30;

struct ListedRun {
  std::string cell;
  std::uint64_t seed = 0;
  std::string fingerprint;
  // The lost messages, and those of the keys that failed a check. A repro.json does not list them.
  std::vector<std::uint64_t> lost;
  // A sentence about a key, by the number of its first message. That is kNoKey if it has none.
  std::map<std::uint64_t, std::string> failed_keys = {};
};

struct ListedRuns {
  scenarios::Experiment experiment;
  std::vector<ListedRun> runs;
};

// Their messages come first, because a check matters more than a loss that did no harm.
void add_failed_keys(const nlohmann::json& application, ListedRun& run) {
  std::vector<std::uint64_t> numbers;
  for (const nlohmann::json& check : application.at("checks")) {
    for (const nlohmann::json& key : check.at("keys")) {
      const std::vector<std::uint64_t> messages = key.at("messages");
      numbers.insert(numbers.end(), messages.begin(), messages.end());
      run.failed_keys.emplace(
          messages.empty() ? reports::kNoKey : messages.front(),
          printable(fmt::format("The key '{}' fails '{}'. It was {}: {}.",
                                key.at("key").get<std::string>(),
                                check.at("check").get<std::string>(),
                                reports::words_of_stage(key.at("stage").get<std::string>()),
                                key.at("where").get<std::string>())));
    }
  }
  run.lost.insert(run.lost.begin(), numbers.begin(), numbers.end());
}

ListedRuns runs_of_result(const std::string& file, const nlohmann::json& json) {
  if (!reports::world_of_result(json.value("world", "")).cheap)
    throw scenarios::InputError(file + ": only a run of --world sim can be explained");
  if (!json.contains("scenario")) {
    throw scenarios::InputError(file +
                                ": this result does not contain its scenario; run the drill "
                                "again with --out");
  }
  ListedRuns listed{scenarios::load_scenario(file + "#/scenario", json.at("scenario").dump()), {}};
  listed.experiment.perturb = json.value("perturb", false);
  for (const nlohmann::json& cell : json.at("cells")) {
    for (const nlohmann::json& run : cell.at("runs")) {
      listed.runs.push_back({cell.at("id"), run.at("seed"), run.at("fingerprint"), {}});
      const nlohmann::json& lost = run.at("loss").at("lost");
      for (const nlohmann::json& message : lost)
        listed.runs.back().lost.push_back(message.at("key"));
      if (listed.experiment.drill.measures_programs() && run.contains("application"))
        add_failed_keys(run.at("application"), listed.runs.back());
    }
  }
  return listed;
}

ListedRuns runs_of_file(const std::string& file) {
  try {
    const auto json = nlohmann::json::parse(readers::read_file(file, kExplainedBytesMax));
    const std::string format = json.at("format");
    if (format == kResultFormat) return runs_of_result(file, json);
    if (is_same_file_kind(format, kResultFormat))
      throw scenarios::InputError(file + ": " + unknown_format_text(format, kResultFormat));
    if (format == "drydock-suite-1") {
      throw scenarios::InputError(
          file + ": combines several drills; name the result.json in the directory of one drill");
    }
  } catch (const nlohmann::json::exception&) {
    throw scenarios::InputError(file +
                                ": not a complete result.json or repro.json; write one with "
                                "drydock run --out DIR");
  }
  const ReproFile repro(file);
  if (repro.world().traced) repro.require_model();
  ListedRuns listed{repro.experiment(), {}};
  for (const reports::ReproRun& run : repro.runs())
    listed.runs.push_back({reports::text_of(run.cell), run.seed, run.fingerprint, {}});
  return listed;
}

const ListedRun& choose_run(const std::vector<ListedRun>& runs, const ExplainOptions& options) {
  const auto rank = [&options](const ListedRun& run) {
    if (options.seed.value_or(run.seed) != run.seed || options.cell.value_or(run.cell) != run.cell)
      return 0;
    if (options.message && std::ranges::count(run.lost, *options.message) > 0) return 3;
    return run.lost.empty() && run.failed_keys.empty() ? 1 : 2;
  };
  const auto best = std::ranges::max_element(runs, {}, rank);
  if (best == runs.end()) throw scenarios::InputError(options.result + ": it has no finished run");
  if (rank(*best) > 0) return *best;
  std::vector<std::string> cells;
  for (const ListedRun& run : runs) {
    if (std::ranges::count(cells, run.cell) == 0) cells.push_back(run.cell);
  }
  if (options.cell && std::ranges::count(cells, *options.cell) == 0)
    throw scenarios::InputError("--cell: " + unknown_name("cell", *options.cell, cells));
  throw scenarios::InputError(fmt::format("--seed: {} has no such run; its first seed is {}",
                                          options.result, runs.front().seed));
}

std::string life_text(const reports::RunRecording& recording, const reports::SendRecord& send) {
  reports::Rows rows(1, {"time (s)", "who", "what"});
  for (const reports::LifeStep& step : reports::life_steps(recording, send)) {
    const std::int64_t us = step.time_ns / 1'000;
    rows.push_back({fmt::format("{}.{:06}", us / 1'000'000, us % 1'000'000), printable(step.who),
                    printable(step.what)});
  }
  std::set<std::string> topics;
  const reports::FollowedMessage followed = recording.followed.value_or(reports::FollowedMessage());
  for (const reports::FinalPlace& place : followed.places) topics.insert(place.topic);
  return reports::table_of(rows, "rll") + "\n" + reports::fate_of_message(recording, send) +
         (topics.empty() ? ""
                         : printable(fmt::format(" At the end, it is stored in {}.",
                                                 fmt::join(topics, " and ")))) +
         "\n";
}

}  // namespace

int explain(const ExplainOptions& options) {
  std::error_code unknown;
  const bool is_folder = std::filesystem::is_directory(options.result, unknown);
  const std::string file = options.result + (is_folder ? "/result.json" : "");
  ListedRuns listed = runs_of_file(file);
  install_programs({}, "", listed.experiment);
  if (options.trace_out) check_output_file("--trace-out", *options.trace_out, OutputKind::trace);
  const ListedRun& run = choose_run(listed.runs, options);
  const std::string name =
      fmt::format("seed {}{}{}", run.seed, run.cell.empty() ? "" : ", ", run.cell);
  std::optional<std::uint64_t> key = options.message;
  if (!key && !options.trace_out) {
    if (run.failed_keys.size() == 1 && run.failed_keys.contains(reports::kNoKey)) {
      print_plain(fmt::format("{}\nNo message of {} can be shown for it.\n",
                              run.failed_keys.begin()->second, printable(name)));
      return 0;
    }
    if (run.lost.empty())
      throw scenarios::InputError(file +
                                  " lists no lost message; add --message KEY or --trace-out FILE");
    key = run.lost.front();
  }
  const auto cell = std::ranges::find(listed.experiment.cells, run.cell,
                                      [](const auto& each) { return reports::text_of(each.id); });
  if (cell == listed.experiment.cells.end())
    throw scenarios::InputError(file + ": its scenario has no cell " + run.cell);
  std::optional<MemoryWatch> memory(std::in_place);
  const reports::RunRecording recording =
      scenarios::record_run(listed.experiment, *cell, run.seed, key.value_or(reports::kNoKey));
  memory.reset();
  if (recording.result.fingerprint != run.fingerprint) {
    throw scenarios::InputError(fmt::format(
        "{}: this version of Drydock {}does not repeat {} exactly; run the drill again with --out",
        file, listed.experiment.programs ? "or of your programs " : "", name));
  }
  if (key) {
    const std::optional<reports::SendRecord> send = recording.history.find(*key);
    if (!send) {
      throw scenarios::InputError(
          fmt::format("--message: must be 1 to {} for {}", recording.history.sends.size(), name));
    }
    print_plain(
        fmt::format("Message {} of {}\n\n{}", *key, printable(name), life_text(recording, *send)));
    if (run.failed_keys.contains(*key)) print_plain(run.failed_keys.at(*key) + "\n");
  }
  if (options.trace_out) {
    write_file(*options.trace_out, reports::render_chrome_trace(recording));
    print_plain(fmt::format("Wrote the trace of {} to {}. Open it at https://ui.perfetto.dev.\n",
                            printable(name), printable(*options.trace_out)));
  }
  return 0;
}

}  // namespace drydock::cli
