#include "reports/render/repro.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "engine/types/file_format.hpp"

namespace drydock::reports {
namespace {

using Json = nlohmann::json;

constexpr const char* kFormat = "drydock-repro-2";
// Only runs of the jars get this format, because an older program would make another run.
constexpr const char* kJarFormat = "drydock-repro-4";
// The runs of these files used the jars too, but took no shortcuts.
constexpr const char* kEarlierJarFormat = "drydock-repro-3";

Verdict verdict_named(const std::string& name) {
  for (const Verdict verdict : {Verdict::pass, Verdict::safety, Verdict::slo, Verdict::liveness,
                                Verdict::inconclusive, Verdict::harness}) {
    if (name == name_of(verdict)) return verdict;
  }
  throw std::runtime_error("there is no verdict '" + name + "'");
}

Json json_of(const ReproRun& run) {
  Json json = {{"cell", run.cell},
               {"seed", run.seed},
               {"fingerprint", run.fingerprint},
               {"verdict", name_of(run.verdict)},
               {"note", run.note},
               {"signature", run.signature}};
  if (!run.platform.empty()) json["platform"] = run.platform;
  if (run.finding.empty()) return json;
  json["symptom"] = run.symptom;
  json["finding"] = run.finding;
  json["faults_began_ns"] = run.faults_began_ns;
  return json;
}

// Without the "[json.exception.out_of_range.403] " in front.
std::string reason_of(const Json::exception& error) {
  const std::string what = error.what();
  const std::size_t bracket = what.find("] ");
  return bracket == std::string::npos ? what : what.substr(bracket + 2);
}

void check_format(const Json& format) {
  if (format == kFormat || format == kJarFormat || format == kEarlierJarFormat) return;
  if (format.is_string() && is_same_file_kind(format.get<std::string>(), kFormat))
    throw std::runtime_error(unknown_format_text(format.get<std::string>(), kJarFormat));
  throw std::runtime_error(std::string("is not a repro.json, because its format is not ") +
                           kFormat);
}

}  // namespace

std::optional<Repro> repro_of(const DrillResult& result, const std::string& effective_scenario,
                              bool perturb) {
  if (!result.facts.deterministic) return std::nullopt;
  Repro repro{result.facts.version, effective_scenario, perturb, {},
              result.facts.commit,  result.facts.jars};
  for (const CellResult& cell : result.cells) {
    if (cell.verdict == Verdict::pass) continue;
    const auto run = std::ranges::find(cell.runs, cell.verdict, &RunResult::verdict);
    if (run == cell.runs.end()) continue;
    repro.runs.push_back({cell.id, run->seed, run->fingerprint, run->verdict, run->note,
                          run->signature, run->platform});
  }
  if (repro.runs.empty()) return std::nullopt;
  return repro;
}

std::string render_repro(const Repro& repro) {
  Json runs = Json::array();
  for (const ReproRun& run : repro.runs) runs.push_back(json_of(run));
  Json whole = {{"format", kFormat},      {"drydock", repro.version},
                {"commit", repro.commit}, {"perturb", repro.perturb},
                {"runs", runs},           {"scenario", Json::parse(repro.scenario)}};
  if (const std::optional<JarFacts>& jars = repro.jars) {
    whole["format"] = kJarFormat;
    whole["jars"] = {{"version", jars->version},
                     {"own_build", jars->own_build},
                     {"new_keys", jars->new_keys},
                     {"written", jars->written}};
    if (!jars->compared_with.empty()) whole["jars"]["compared_with"] = jars->compared_with;
  }
  return whole.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

Repro parse_repro(const std::string& text) {
  try {
    const Json json = Json::parse(text, nullptr, true, true);
    check_format(json.is_object() ? json.value("format", Json()) : Json());
    Repro repro;
    repro.version = json.at("drydock");
    repro.commit = json.value("commit", "");
    repro.perturb = json.at("perturb");
    const Json& format = json.at("format");
    if (format != kFormat) {
      const Json& jars = json.at("jars");
      repro.jars = JarFacts{jars.at("version"), jars.at("own_build"), jars.at("new_keys"),
                            jars.at("written"), jars.value("compared_with", "")};
    }
    // A file without a timing profile was recorded before there were any.
    Json scenario = json.at("scenario");
    if (scenario.is_object()) scenario.emplace("timing", "legacy");
    if (scenario.is_object() && format == kEarlierJarFormat) scenario.emplace("shortcuts", false);
    repro.scenario = scenario.dump(2) + "\n";
    for (const Json& run : json.at("runs")) {
      repro.runs.push_back({run.at("cell"), run.at("seed"), run.at("fingerprint"),
                            verdict_named(run.at("verdict")), run.at("note"), run.at("signature"),
                            run.value("platform", Json::object()), run.value("symptom", ""),
                            run.value("finding", std::vector<std::string>()),
                            run.value("faults_began_ns", std::vector<std::int64_t>())});
    }
    if (repro.runs.empty()) throw std::runtime_error("is not a valid repro.json: /runs is empty");
    return repro;
  } catch (const Json::exception& error) {
    throw std::runtime_error("is not a valid repro.json: " + reason_of(error));
  }
}

std::string compare(const ReproRun& recorded, const RunResult& again) {
  if (again.verdict == Verdict::pass) return "no longer fails";
  const std::string now = std::string(name_of(again.verdict)) + ": " + again.note;
  if (again.signature != recorded.signature) {
    return "another failure: " + now;
  }
  const bool equal = again.fingerprint == recorded.fingerprint;
  return (equal ? "the same failure, bit for bit: " : "the same failure, on another way: ") + now;
}

std::vector<std::string> platform_changes(const ReproRun& recorded, const RunResult& again) {
  if (recorded.platform.empty() || again.platform.empty()) return {};
  auto before = recorded.platform;
  auto now = again.platform;
  for (const auto& [name, value] : before) now.try_emplace(name);
  const bool other_jdk = before["JDK"] != now["JDK"];
  std::vector<std::string> lines;
  for (const auto& [name, value] : now) {
    const std::string& earlier = before[name];
    if (earlier == value || (other_jdk && name.starts_with("jdk/"))) continue;
    if (!name.contains('/')) {
      lines.push_back(fmt::format("{} was {}, and is {}", name, earlier, value));
    } else if (earlier.empty() || value.empty()) {
      lines.push_back(name + (value.empty() ? " is no longer used" : " is new"));
    } else {
      lines.push_back(name + " has changed");
    }
  }
  std::ranges::stable_partition(lines, [](const std::string& line) { return !line.contains('/'); });
  return lines;
}

}  // namespace drydock::reports
