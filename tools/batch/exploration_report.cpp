#include "tools/batch/exploration_report.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "reports/coverage/coverage.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using Coverage = std::map<std::string, std::int64_t>;
using reports::BrokerPhase;
using reports::count_text;
using reports::counted;

constexpr std::size_t kPhases = static_cast<std::size_t>(BrokerPhase::count_);

std::string line(const std::string& label, const std::string& text) {
  constexpr std::size_t kLabelWidth = 14;
  return reports::paragraph(label, printable(text), kLabelWidth, terminal_width());
}

std::string how_often(const std::map<std::string, std::int64_t>& reasons) {
  std::int64_t total = 0;
  for (const auto& [reason, runs] : reasons) total += runs;
  const auto most =
      std::ranges::max_element(reasons, {}, [](const auto& row) { return row.second; });
  return "in " + counted(total, "run") + (reasons.size() > 1 ? "; most often: " : ": ") +
         most->first;
}

std::string runs_with(const Coverage& coverage, const std::string& feature, const char* none) {
  const auto found = coverage.find(feature);
  return found == coverage.end() ? none : count_text(found->second);
}

// Unless it would be empty.
void add_row(const Coverage& coverage, const std::string& kind, reports::Rows& rows) {
  std::vector<std::string> row = {kind};
  for (std::size_t phase = 0; phase < kPhases; ++phase) {
    row.push_back(runs_with(coverage, fault_feature(kind, static_cast<BrokerPhase>(phase)), "."));
  }
  if (std::cmp_less(std::ranges::count(row, "."), kPhases)) rows.push_back(std::move(row));
}

std::string fault_matrix(const Coverage& coverage) {
  reports::Rows rows(1, {"runs by fault and broker state"});
  for (std::size_t phase = 0; phase < kPhases; ++phase) {
    rows[0].emplace_back(name_of(static_cast<BrokerPhase>(phase)));
  }
  std::string never;
  for (int i = 0; i < static_cast<int>(faults::FaultKind::count_); ++i) {
    const std::string kind(name_of(static_cast<faults::FaultKind>(i)));
    const std::size_t before = rows.size();
    add_row(coverage, kind, rows);
    add_row(coverage, kind + std::string(reports::kElsewhere), rows);
    if (rows.size() == before) never += (never.empty() ? "" : ", ") + kind;
  }
  return reports::table_of(rows, "l" + std::string(kPhases, 'r')) +
         (never.empty() ? "" : line("not injected", never));
}

// Empty if no prober has run.
std::string step_matrix(const Coverage& coverage) {
  if (!coverage.contains(reports::step_feature(FenceStep::probe, StepOutcome::ok))) return "";
  reports::Rows rows(1, {"runs by fencing step and outcome"});
  for (std::size_t i = 0; i < kStepOutcomes; ++i)
    rows[0].emplace_back(name_of(static_cast<StepOutcome>(i)));
  for (std::size_t row = 0; row < kFenceSteps; ++row) {
    const auto step = static_cast<FenceStep>(row);
    rows.emplace_back(1, std::string(name_of(step)));
    for (std::size_t i = 0; i < kStepOutcomes; ++i) {
      rows.back().push_back(
          runs_with(coverage, reports::step_feature(step, static_cast<StepOutcome>(i)), "NEVER"));
    }
  }
  return reports::table_of(rows, "l" + std::string(kStepOutcomes, 'r')) + "\n";
}

std::string properties(const Coverage& coverage) {
  reports::Rows rows(1, {"property", "kind", "runs in which it held"});
  for (int i = 0; i < static_cast<int>(RunProperty::count_); ++i) {
    const auto property = static_cast<RunProperty>(i);
    const std::string name(name_of(property));
    rows.push_back({name, std::string(name_of(kind_of(property))),
                    runs_with(coverage, "property " + name, "NEVER")});
  }
  return reports::table_of(rows, "llr");
}

ExploredRun saved_example(const std::string& file, const nlohmann::json& group) {
  const ReproFile repro(file, group.at("repro"));
  const reports::ReproRun& run = repro.run(1);
  scenarios::Outcome outcome = recorded_outcome(repro, run);
  outcome.virtual_ns = group.at("virtual_ns");
  outcome.acked = group.at("acked");
  return {.drawn = {.trial = trial_of(repro.experiment(), repro.cell_of(run), run.seed),
                    .drill = group.at("drill"),
                    .cell = group.at("cell")},
          .outcome = std::move(outcome)};
}

using RunGroups = std::map<std::string, ExplorationReport::Group>;

void add_to_group(const ExploredRun& run, ExplorationReport::Group& group) {
  const auto size = [](const scenarios::Trial& trial) {
    return std::pair(trial.plan.faults.size(), trial.seed);
  };
  if (++group.runs == 1 || size(run.drawn.trial) < size(group.example.drawn.trial))
    group.example = run;
}

nlohmann::json saved_groups(const RunGroups& groups) {
  nlohmann::json json = nlohmann::json::object();
  for (const auto& [signature, group] : groups) {
    const scenarios::DrawnTrial& drawn = group.example.drawn;
    const scenarios::Outcome& outcome = group.example.outcome;
    json[signature] = {{"runs", group.runs},       {"faults", drawn.trial.plan.faults.size()},
                       {"seed", drawn.trial.seed}, {"drill", drawn.drill},
                       {"cell", drawn.cell},       {"virtual_ns", outcome.virtual_ns},
                       {"acked", outcome.acked},   {"repro", repro_text(drawn.trial, outcome)}};
  }
  return json;
}

void add_saved_groups(const std::string& file, const nlohmann::json& json, RunGroups& groups) {
  for (const auto& [signature, other] : json.items()) {
    ExplorationReport::Group& group = groups[signature];
    const scenarios::Trial& own = group.example.drawn.trial;
    const std::pair size(other.at("faults").get<std::size_t>(),
                         other.at("seed").get<std::uint64_t>());
    if (group.runs == 0 || size < std::pair(own.plan.faults.size(), own.seed)) {
      group.example = saved_example(file, other);
    }
    group.runs += other.at("runs").get<std::int64_t>();
  }
}

}  // namespace

bool Exclusions::has(const std::string& signature) const {
  return std::ranges::any_of(names, [&signature](const std::string& name) {
    return signature == name || signature.starts_with(name + "/") ||
           (name.starts_with("new/") && signature.ends_with(name.substr(name.find('/'))));
  });
}

reports::Status Exclusions::status_for(const scenarios::Outcome& outcome) const {
  if (outcome.failed() && has(outcome.signature)) return reports::Status::pass;
  if (outcome.signature.starts_with("unclear/") && has("known"))
    return reports::Status::inconclusive;
  return status_of(outcome.verdict);
}

void ExplorationReport::take(const ExploredRun& run) {
  const scenarios::Outcome& outcome = run.outcome;
  ++runs_;
  if (run.repeated) ++repeated_;
  faults_ +=
      std::ranges::count_if(outcome.faults_began_ns, [](std::int64_t at) { return at >= 0; });
  acked_ += outcome.acked;
  excused_ += outcome.excused;
  virtual_ms_ += outcome.virtual_ns / 1'000'000;
  cpu_us_ += outcome.cpu_ns / 1'000;
  for (const auto& [guarantee, reason] : run.drawn.suspended) {
    ++suspended_[guarantee][reason];
  }
  for (const std::string& cause : outcome.causes) add_to_group(run, causes_[cause]);
  if (outcome.failed() && outcome.causes.empty()) ++unexplained_;
  if (outcome.verdict == reports::Verdict::pass) {
    ++passed_;
    return;
  }
  if (outcome.failed()) ++failed_;
  if (!outcome.failed() && !run.drawn.suspended.contains(faults::Guarantee::integrity))
    ++unexcused_;
  add_to_group(run, groups_[outcome.signature]);
}

std::string ExplorationReport::saved() const {
  nlohmann::json json = {{"suspended", suspended_},
                         {"groups", saved_groups(groups_)},
                         {"causes", saved_groups(causes_)}};
  for (const std::int64_t* counter : counters(*this)) json["counters"].push_back(*counter);
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

void ExplorationReport::add_saved(const std::string& file, const std::string& text) try {
  const nlohmann::json json = nlohmann::json::parse(text);
  std::size_t index = 0;
  for (std::int64_t* counter : counters(*this)) {
    *counter += json.at("counters").at(index++).get<std::int64_t>();
  }
  for (const auto& [guarantee, reasons] : json.at("suspended").get<decltype(suspended_)>()) {
    for (const auto& [reason, runs] : reasons) suspended_[guarantee][reason] += runs;
  }
  add_saved_groups(file, json.at("groups"), groups_);
  add_saved_groups(file, json.value("causes", nlohmann::json::object()), causes_);
} catch (const nlohmann::json::exception&) {
  throw scenarios::InputError(file + ": its report is damaged; remove the file to run it again");
}

std::string ExplorationReport::failures() const {
  std::string text;
  for (const auto& [signature, group] : groups_) {
    if (!group.example.outcome.failed()) continue;
    text += (text.empty() ? "" : ", ") + signature + " " + count_text(group.runs);
  }
  return text;
}

std::string ExplorationReport::summary(const std::string& checked) const {
  std::string text = line("runs", count_text(runs_) + ", with " + counted(faults_, "fault") +
                                      " and " + counted(acked_, checked) + "; " +
                                      count_text(repeated_) + " were run twice and compared");
  if (failed_ > 0) text += line("failed", count_text(failed_) + ": " + failures());
  if (failed_ == 0 && passed_ > 0) {
    text += line("failed", "0 of " + std::to_string(passed_) +
                               " runs with these faults, which is not a probability in production");
  }
  for (const auto& [signature, group] : groups_) {
    if (group.example.outcome.failed()) continue;
    text += line("no answer", counted(group.runs, "run") + ", such as seed " +
                                  std::to_string(group.example.drawn.trial.seed) + ": " +
                                  group.example.outcome.note);
  }
  if (excused_ > 0) {
    const std::int64_t tenths = excused_ * 1'000 / acked_;
    text += line("excused", counted(excused_, "lost message") + " (" + std::to_string(tenths / 10) +
                                "." + std::to_string(tenths % 10) +
                                " %) that an asynchronous flush or copy had not covered yet");
  }
  for (const auto& [guarantee, reasons] : suspended_) {
    text += line("not checked", std::string(name_of(guarantee)) + " " + how_often(reasons));
  }
  if (cpu_us_ == 0) return text;
  return text + line("speed", count_text(runs_ * 3'600'000'000 / cpu_us_) + " runs per CPU hour, " +
                                  count_text(virtual_ms_ * 1'000 / cpu_us_) + " times real time");
}

// A generated plan may rightly leave a store unreadable, so a few runs without an answer are
// accepted.
reports::Status ExplorationReport::status(const Exclusions& excluded) const {
  const bool answered = passed_ > 0 && acked_ > 0 && unexcused_ * 100 <= runs_ &&
                        !groups_.contains(std::string(reports::kOutOfMemory));
  reports::Status status = answered ? reports::Status::pass : reports::Status::inconclusive;
  for (const auto& [signature, group] : groups_) {
    if (group.example.outcome.failed())
      status = worst(status, excluded.status_for(group.example.outcome));
  }
  return status;
}

std::string coverage_text(const Coverage& coverage) {
  const auto count = [&coverage](const char* prefix) {
    return std::ranges::count_if(coverage,
                                 [&](const auto& row) { return row.first.starts_with(prefix); });
  };
  return line("covered", counted(count("state "), "state") + " of the brokers, " +
                             counted(count("pair "), "pair") + " of events") +
         "\n" + fault_matrix(coverage) + "\n" + step_matrix(coverage) + properties(coverage);
}

}  // namespace drydock::cli
