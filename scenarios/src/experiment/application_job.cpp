#include "scenarios/src/experiment/application_job.hpp"

#include <fmt/format.h>

#include <ranges>

#include "engine/types/file_format.hpp"
#include "engine/types/json_input.hpp"
#include "faults/plan/program_points.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/bind/cluster.hpp"
#include "scenarios/src/experiment/jobs.hpp"
#include "scenarios/src/loader/versions.hpp"
#include "scenarios/src/readers/conf_directory.hpp"
#include "scenarios/src/readers/file_kind.hpp"
#include "scenarios/src/readers/input_file.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kApplicationJob = "application";
constexpr const char* kLostAnswer = "lost-answer";
constexpr const char* kEarlyCommit = "early-commit";
constexpr const char* kFailedSend = "failed-send";
constexpr const char* kHalfMessage = "half-message";
constexpr const char* kUnstoredSends = "unstored-sends";
constexpr const char* kHungBroker = "broker-hangs";
// The name of each basic fault in this job, and in the catalogue.
constexpr auto kBasicRows =
    std::to_array<std::pair<const char*, const char*>>({{"broker-killed", "process-kill"},
                                                        {"power-loss", "power-loss"},
                                                        {"host-destroyed", "destroyed"}});
// A piece of work has few effects, such as a statement, a commit and a send. A kill before the
// first one finds nothing half done.
constexpr std::array kKilledEffects = {2, 3, 4, 6};

// A file with a syntax error counts too, so that the error is reported.
bool is_programs_file(Source file) {
  if (!file.text.contains("\"programs\"")) return false;
  return readers::file_kind(file) == readers::FileKind::unknown ||
         (scan_json(file.text).excess.empty() &&
          nlohmann::json::parse(file.text, nullptr, false, true).contains("programs"));
}

void check_programs_file(const Source& file) {
  const Json json = parse_versioned(file, kDrillFormat);
  for (const char* key : {"faults", "topology", "conf", "load", "matrix"}) {
    if (!json.contains(key)) continue;
    throw InputError(single_line(fmt::format(
        "{}: a programs file does not have this key. Remove it, or run the file as a drill by "
        "naming it without --conf",
        file.at(fmt::format("/{}", key)))));
  }
  Problems problems(file);
  const JsonAt root(problems, json);
  root.attempt([&root] {
    root.allow_only({"programs", "checks", "topics", "phases", "title", "program_directory"});
    if (root.at("programs").json().empty()) root.at("programs").report("has no program");
  });
  problems.throw_if_any();
}

void allow_losses_of(const Json& entry, const std::string& cell, Json& job) {
  const std::vector<std::string> gaps = entry.at("gaps");
  job["expectations"].push_back({{"if", fmt::format("{}", fmt::join(gaps, " or "))},
                                 {"cells", {{"fault", cell}}},
                                 {"allow", Json::array({"acked_loss"})}});
}

Json job_with_cluster_faults() {
  Json job = parse_json({kApplicationJob, job_text(kApplicationJob)});
  for (const auto& [name, entry] : kBasicRows) {
    const std::string cell = std::string(name) + "${cell-suffix}";
    job["faults"][cell] = catalogue_entry(entry).at("plan");
    allow_losses_of(catalogue_entry(entry), cell, job);
  }
  for (const char* entry : {"disk-hang", "paused"})
    allow_losses_of(catalogue_entry(entry), std::string(kHungBroker) + "${cell-suffix}", job);
  return job;
}

Json kill_at(const std::string& program, Json when, const char* lasts = "1 s") {
  return {{"do", "process.kill"}, {"on", program}, {"when", std::move(when)}, {"for", lasts}};
}

// With several groups, the program may be talking to any broker.
Json cut_at(const std::string& program, const char* kind, std::string_view point, int occurrence) {
  Json fault = {{"do", kind},
                {"on", program},
                {"from", {{"if", "not group"}, {"then", "${leader}"}}},
                {"when", {{"message", point}, {"occurrence", occurrence}}}};
  if (fault["do"] == "net.partition") fault["for"] = "15 s";
  return fault;
}

void add_message_faults(const CommandSpec& spec, const reports::ProgramSummary& seen, Json& sets) {
  // A client repeats a send at once after a reset. After a silence, it gives up, and the
  // application decides.
  if (seen.acknowledged > 0) {
    sets[kLostAnswer].push_back(cut_at(spec.name, "net.reset", faults::kBeforeAnswer, 1));
    sets[kLostAnswer].push_back(cut_at(spec.name, "net.partition", faults::kBeforeAnswer, 5));
  }
  // Without the reset, the send would arrive when the partition heals.
  if (seen.acknowledged > 0 && seen.committed > 0) {
    for (const char* kind : {"net.partition", "net.reset"})
      sets[kFailedSend].push_back(cut_at(spec.name, kind, faults::kAfterDelivery, 1));
  }
  if (seen.committed > 0 && spec.restarts) {
    sets[kRedelivery].push_back(kill_at(spec.name, {{"message", faults::kBeforeOffsetCommit}}));
    sets[kEarlyCommit].push_back(kill_at(spec.name, {{"message", faults::kAfterOffsetCommit}}));
  }
  if (seen.half_messages > 0) {
    const Json when = {{"message", faults::kBeforeTransactionEnd}};
    sets[kHalfMessage].push_back(
        spec.restarts ? kill_at(spec.name, when)
                      : Json{{"do", "net.reset"}, {"on", spec.name}, {"when", when}});
  }
}

// Adds the faults of a program that servers call, such as a database.
void add_callee_faults(const CommandSpec& callee, const ApplicationSpec& application,
                       const ApplicationJob& job, Json& sets) {
  for (const reports::ProgramSummary& caller : job.seen) {
    const CommandSpec& spec = *application.program(caller.name);
    if (spec.role != CommandRole::server || !caller.calls.contains(callee.name)) continue;
    // The outage is longer than the 30 s for which a pool such as HikariCP waits for a connection.
    if (callee.restarts)
      sets["down-" + callee.name] = Json::array({kill_at(callee.name, "0 s", "40 s")});
    if (!spec.restarts) continue;
    // While the callee is stuck, a caller can commit the offsets of work that still waits for it.
    Json& plan = sets["stuck-" + callee.name];
    if (plan.empty())
      plan.push_back(
          {{"do", "process.pause"}, {"on", callee.name}, {"when", "0 s"}, {"for", "12 s"}});
    plan.push_back(kill_at(caller.name, "8 s"));
  }
}

// A message without SEND_OK usually survives, which hides a producer that ignores the status. Here
// no disk, slave or consumer gets such a message before the master loses its power.
void add_unstored_sends(const ApplicationJob& job, Json& text) {
  if (std::ranges::max(job.seen, {}, &reports::ProgramSummary::acknowledged).acknowledged == 0)
    return;
  Json plan = Json::parse(R"([
    {"do": "host.power-loss", "on": "${master-host}", "when": "7 s", "for": "5 s"},
    {"do": "disk.hang", "on": "${master-host}", "when": "0 s", "for": "8 s"},
    {"each": "slave-hosts", "do": "net.partition", "on": "${it}", "from": "${master-host}", "when": "0 s", "for": "8 s"}])");
  for (const reports::ProgramSummary& seen : job.seen) {
    if (seen.committed == 0 || seen.acknowledged > 0) continue;
    plan.push_back({{"do", "net.partition"},
                    {"on", seen.name},
                    {"from", "${master-host}"},
                    {"when", "0 s"},
                    {"for", "8 s"}});
  }
  const std::string cell = std::string(kUnstoredSends) + "${cell-suffix}";
  text["faults"][cell] = std::move(plan);
  for (const char* entry : {"power-loss", "disk-hang", "paused"})
    allow_losses_of(catalogue_entry(entry), cell, text);
}

// Returns the programs that work with messages, and that cannot be killed.
std::vector<std::string> add_program_faults(const ApplicationSpec& application,
                                            const ApplicationJob& job, Json& sets) {
  std::vector<std::string> spared;
  for (const reports::ProgramSummary& seen : job.seen) {
    const CommandSpec& spec = *application.program(seen.name);
    if (spec.role != CommandRole::server && spec.role != CommandRole::client) continue;
    add_message_faults(spec, seen, sets);
    if (spec.role == CommandRole::server) add_callee_faults(spec, application, job, sets);
    if (spec.restarts) {
      for (const int effect : kKilledEffects)
        sets["kill-" + spec.name].push_back(kill_at(spec.name, {{"effect", effect}}));
    } else if (spec.role == CommandRole::server || seen.acknowledged + seen.committed > 0) {
      spared.push_back(spec.name);
    }
  }
  return spared;
}

Assembled assemble_with(const ClusterOptions& options, const ClusterSpec& cluster, Source file,
                        const Json& job) {
  file.job = job.dump();
  Assembled result = assemble(options, with_groups(cluster), file);
  reports::DrillFacts& facts = result.experiment.facts;
  facts.replay.insert(std::string_view("drydock run").size(), " --conf");
  facts.is_application_job = true;
  for (Cell& cell : result.experiment.cells) cell.terms.entry = true;
  return result;
}

}  // namespace

std::optional<ApplicationJob> take_programs_file(ClusterOptions& options) {
  std::optional<ApplicationJob> job;
  std::erase_if(options.conf, [&job](const std::string& path) {
    // A pipe could not be read again.
    if (!readers::is_regular_file(path)) return false;
    const Source file{path, utf8_text(readers::read_file(path))};
    if (!is_programs_file(file)) return false;
    check_programs_file(file);
    if (std::exchange(job, ApplicationJob{file}))
      throw InputError(single_line(
          fmt::format("--conf {}: is a second programs file; put all programs into one", path)));
    return true;
  });
  if (job && options.conf.empty() && !options.cluster) {
    throw InputError(single_line(fmt::format(
        "--conf {}: has only programs; add your cluster with another --conf, such as a broker.conf "
        "with the line brokerName=broker-a",
        job->file.file)));
  }
  return job;
}

Assembled assemble_application(const ClusterOptions& options, const ClusterSpec& cluster,
                               const ApplicationJob& job) {
  refuse_fixed_paths(options);
  Json text = job_with_cluster_faults();
  Assembled first = assemble_with(options, cluster, job.file, text);
  if (job.seen.empty()) return first;
  // The default phases depend on all plans.
  text["phases"] = Json::parse(first.experiment.effective).at("phases");
  add_unstored_sends(job, text);
  const std::vector<std::string> spared =
      add_program_faults(first.experiment.drill.application, job, text["faults"]);
  Assembled result = assemble_with(options, cluster, job.file, text);
  if (!spared.empty()) {
    result.experiment.facts.notes.add(
        NoteKind::notice, fmt::format(R"(No fault kills {}. To try that, add "restart": true.)",
                                      reports::in_a_list(spared)));
  }
  return result;
}

std::vector<std::string> select_application_faults(const std::string& selection,
                                                   Experiment& experiment) {
  FaultNames wanted;
  for (const auto word : std::views::split(selection, ','))
    wanted.emplace_back(word.begin(), word.end());
  if (wanted.empty()) wanted.emplace_back();
  if (std::erase(wanted, "basic") > 0)
    std::ranges::copy(kBasicRows | std::views::keys, std::back_inserter(wanted));
  const bool wants_all = std::erase(wanted, "all") > 0;
  FaultNames known = {kLostAnswer,    kRedelivery,  kHalfMessage,
                      kUnstoredSends, kEarlyCommit, kFailedSend};
  for (const CommandSpec& spec : experiment.drill.application.programs)
    known.insert(known.end(), {"kill-" + spec.name, "down-" + spec.name, "stuck-" + spec.name});
  FaultNames absent = wanted;
  std::erase_if(experiment.cells, [&](const Cell& cell) {
    const std::string& name = cell.id.at(kFaultAxis);
    const auto of_group = experiment.facts.group_plans.find(name);
    const FaultNames names = {
        name, of_group == experiment.facts.group_plans.end() ? name : of_group->second.name};
    known.push_back(names.back());
    for (const std::string& each : names) std::erase(absent, each);
    return !wants_all && name != kNoFaults &&
           std::ranges::find_first_of(wanted, names) == wanted.end();
  });
  for (const std::string& name : absent) {
    // That fault has a row for each broker group, but only in the second step.
    if (std::ranges::count(known, name) == 0 && !name.starts_with(kUnstoredSends))
      throw InputError(
          single_line("--faults: " +
                      fmt::format("an application has no fault '{}'; use basic, all, or some of {}",
                                  name, fmt::join(std::set(known.begin(), known.end()), ", "))));
  }
  return absent;
}

}  // namespace drydock::scenarios
