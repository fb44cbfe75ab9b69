#include "tools/cli/run_files.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "reports/html/page.hpp"
#include "reports/render/json.hpp"
#include "reports/render/junit.hpp"
#include "reports/render/markdown.hpp"
#include "reports/render/plain_text.hpp"
#include "reports/render/repro.hpp"
#include "scenarios/src/world_sim/timeline_recorder.hpp"
#include "tools/batch/run_batch.hpp"
#include "tools/batch/worker_pool.hpp"
#include "tools/cli/run_jars.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {
namespace {

constexpr const char* kResultFile = "result.json";
constexpr const char* kJunitFile = "junit.xml";
constexpr const char* kSummaryFile = "summary.md";
constexpr const char* kReproFile = "repro.json";
constexpr const char* kPageFile = "report.html";

constexpr std::pair<const char*, OutputKind> kReportFiles[] = {{kResultFile, OutputKind::result},
                                                               {kJunitFile, OutputKind::junit},
                                                               {kSummaryFile, OutputKind::markdown},
                                                               {kPageFile, OutputKind::page}};

// Returns the names of the subdirectories that a combined result.json lists.
std::vector<std::string> folders_listed_in(const std::string& file) {
  constexpr std::uintmax_t kCombinedBytesMax = 16 << 20;  // Only a single drill's result is larger.
  std::error_code unknown;
  if (!is_earlier_output(file, OutputKind::result) ||
      std::filesystem::file_size(file, unknown) > kCombinedBytesMax)
    return {};
  const auto json = nlohmann::json::parse(std::ifstream(file), nullptr, false);
  if (!json.contains("drills")) return {};
  std::vector<std::string> folders;
  for (const nlohmann::json& drill : json.at("drills")) {
    const auto result = drill.find("result");
    if (result == drill.end() || !result->is_string()) continue;
    const std::string path = *result;
    folders.push_back(path.substr(0, path.find_first_of("./")));
  }
  return folders;
}

}  // namespace

void check_run_files(const RunOptions& options) {
  if (options.out) {
    make_directory(*options.out);
    const std::filesystem::path out(*options.out);
    for (const auto& [name, kind] : kReportFiles) check_output_file("--out", out / name, kind);
    check_output_file("--out", out / kReproFile, OutputKind::repro);
  }
  if (options.junit) check_output_file("--junit", *options.junit, OutputKind::junit);
}

RunOptions without_streams(RunOptions options) {
  std::error_code unknown;
  if (options.junit &&
      (options.junit->starts_with("/dev/") || std::filesystem::is_other(*options.junit, unknown))) {
    options.junit.reset();
  }
  return options;
}

void invalidate_run_files(const RunOptions& options, const scenarios::Experiment& experiment) {
  const RunOptions files = without_streams(options);
  reports::DrillResult result = unfinished_result(experiment);
  result.facts.notes.add(reports::NoteKind::notice, "This run has not finished.");
  write_run_files(files, experiment, result);
  write_page(files, result, reports::brief_of(result), {});
  if (options.out) reset_logs(*options.out, experiment);
}

void write_run_files(const RunOptions& options, const scenarios::Experiment& experiment,
                     const reports::DrillResult& result) {
  if (options.junit) write_file(*options.junit, reports::render_junit(result));
  if (!options.out) return;
  const std::filesystem::path out(*options.out);
  write_file(out / kJunitFile, reports::render_junit(result));
  write_file_in_parts(out / kResultFile, [&](const reports::TextSink& sink) {
    reports::write_json(result, experiment.effective, experiment.perturb, sink);
  });
  write_file(out / kSummaryFile, reports::render_markdown(result));
  if (const auto repro = reports::repro_of(result, experiment.effective, experiment.perturb)) {
    write_file(out / kReproFile, reports::render_repro(*repro));
  } else {
    std::error_code ignored;
    std::filesystem::remove(out / kReproFile, ignored);
  }
}

bool record_timelines(const scenarios::Experiment& experiment, const BatchOptions& options,
                      const reports::Brief& brief, int cells_max, reports::Timelines& timelines) {
  std::vector<const reports::CellResult*> cells;
  for (const reports::CellResult* const cell : brief.cells) {
    if (std::ssize(cells) + std::ssize(timelines) < cells_max &&
        std::ranges::count(experiment.cells, cell->id, &scenarios::Cell::id) > 0 &&
        reports::worst_run(*cell) != nullptr)
      cells.push_back(cell);
  }
  if (cells.empty()) return true;
  const auto record = [&](std::uint64_t number, const WorkerPool::NextParts& next) {
    next(2);  // Recording makes a run slower, so it gets twice the time.
    const reports::CellResult& cell = *cells[number];
    return reports::timeline_to_json(scenarios::record_timeline(
        experiment, *std::ranges::find(experiment.cells, cell.id, &scenarios::Cell::id),
        *reports::worst_run(cell)));
  };
  WorkerPool pool(options.jobs, options.limit, record);
  Progress progress(cells.size());
  return pool.run(cells.size(), [&](std::uint64_t number, const Answer& answer) {
    if (answer.crashed) {
      std::fprintf(stderr, "drydock: WARNING: report.html lacks a timeline: %s\n",
                   reports::plain_text(answer.text).c_str());
    } else {
      timelines[cells[number]->id] = answer.text;
    }
    progress.step();
  });
}

void write_page(const RunOptions& options, const reports::DrillResult& result,
                const reports::Brief& brief, const reports::Timelines& timelines) {
  if (!options.out) return;
  write_file(std::filesystem::path(*options.out) / kPageFile,
             reports::render_html(result, brief, timelines));
}

bool remove_earlier_reports(const std::string& directory) {
  const std::filesystem::path out(directory);
  std::vector<std::string> folders = folders_listed_in(out / kResultFile);
  folders.emplace_back(".");
  bool removed = false;
  for (const std::string& folder : folders) {
    for (const auto& [name, kind] : kReportFiles)
      removed |= remove_earlier_output(out / folder / name, kind);
  }
  return removed;
}

void remove_run_files(const RunOptions& options) {
  std::error_code ignored;
  if (!options.out || !std::filesystem::is_directory(*options.out, ignored)) return;
  remove_earlier_reports(*options.out);
  remove_earlier_output(std::filesystem::path(*options.out) / kReproFile, OutputKind::repro);
  if (std::filesystem::is_empty(*options.out, ignored))
    std::filesystem::remove(*options.out, ignored);
}

void write_suite_files(const RunOptions& options, const reports::Suite& suite,
                       const reports::SuiteSummary& summary) {
  if (!options.junit && !options.out) return;
  const std::string junit = reports::render_suite_junit(suite);
  if (options.junit) write_file(*options.junit, junit);
  if (!options.out) return;
  const std::filesystem::path out(*options.out);
  write_file(out / kJunitFile, junit);
  write_file(out / kResultFile, reports::render_suite_json(suite, summary));
  write_file(out / kSummaryFile, reports::render_suite_markdown(suite, summary));
  write_file(out / kPageFile, reports::render_suite_html(suite, summary));
  std::error_code ignored;
  std::filesystem::remove(out / kReproFile, ignored);
}

}  // namespace drydock::cli
