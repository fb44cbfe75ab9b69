#include "reports/render/repro.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "engine/types/file_format.hpp"

namespace drydock::reports {
namespace {

using Json = nlohmann::json;

constexpr const char* kFormat = "drydock-repro-2";

Verdict verdict_named(const std::string& name) {
  for (const Verdict verdict : {Verdict::pass, Verdict::safety, Verdict::slo, Verdict::liveness,
                                Verdict::inconclusive, Verdict::harness}) {
    if (name == name_of(verdict)) return verdict;
  }
  throw std::runtime_error("there is no verdict '" + name + "'");
}

Json json_of(const ReproRun& run) {
  return {{"cell", run.cell},
          {"seed", run.seed},
          {"fingerprint", run.fingerprint},
          {"verdict", name_of(run.verdict)},
          {"note", run.note},
          {"signature", run.signature}};
}

// Without the "[json.exception.out_of_range.403] " in front.
std::string reason_of(const Json::exception& error) {
  const std::string what = error.what();
  const std::size_t bracket = what.find("] ");
  return bracket == std::string::npos ? what : what.substr(bracket + 2);
}

void check_format(const Json& format) {
  if (format == kFormat) return;
  if (format.is_string() && is_same_file_kind(format.get<std::string>(), kFormat))
    throw std::runtime_error(unknown_format_text(format.get<std::string>(), kFormat));
  throw std::runtime_error(std::string("is not a repro.json, because its format is not ") +
                           kFormat);
}

}  // namespace

std::optional<Repro> repro_of(const DrillResult& result, const std::string& effective_scenario,
                              bool perturb) {
  if (!result.facts.deterministic) return std::nullopt;
  Repro repro{result.facts.version, effective_scenario, perturb, {}, result.facts.commit};
  for (const CellResult& cell : result.cells) {
    if (cell.verdict == Verdict::pass) continue;
    const auto run = std::ranges::find(cell.runs, cell.verdict, &RunResult::verdict);
    if (run == cell.runs.end()) continue;
    repro.runs.push_back(
        {cell.id, run->seed, run->fingerprint, run->verdict, run->note, run->signature});
  }
  if (repro.runs.empty()) return std::nullopt;
  return repro;
}

std::string render_repro(const Repro& repro) {
  Json runs = Json::array();
  for (const ReproRun& run : repro.runs) runs.push_back(json_of(run));
  const Json whole = {{"format", kFormat},      {"drydock", repro.version},
                      {"commit", repro.commit}, {"perturb", repro.perturb},
                      {"runs", runs},           {"scenario", Json::parse(repro.scenario)}};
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
    // A file without a timing profile was recorded before there were any.
    Json scenario = json.at("scenario");
    if (scenario.is_object()) scenario.emplace("timing", "legacy");
    repro.scenario = scenario.dump(2) + "\n";
    for (const Json& run : json.at("runs")) {
      repro.runs.push_back({run.at("cell"), run.at("seed"), run.at("fingerprint"),
                            verdict_named(run.at("verdict")), run.at("note"), run.at("signature")});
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

}  // namespace drydock::reports
