#include "reports/render/monitoring.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "reports/evidence/monitors.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

nlohmann::json time_or_null(std::optional<std::int64_t> ns) {
  return ns ? nlohmann::json(*ns) : nlohmann::json();
}

std::optional<std::int64_t> time_or_none(const nlohmann::json& json) {
  return json.is_null() ? std::nullopt : std::optional(json.get<std::int64_t>());
}

std::string lead_in_words(std::optional<std::int64_t> lead_ns) {
  if (!lead_ns) return "no send failed";
  return *lead_ns > 0 ? duration_text(*lead_ns) + " before" : duration_text(-*lead_ns) + " after";
}

// Returns the columns after the metric's name and layer.
std::vector<std::string> reading_in_words(const MonitorInfo& monitor, const Monitoring& monitoring,
                                          const MonitorReading& reading) {
  const std::string low = value_text(monitor, reading.baseline_min);
  const std::string high = value_text(monitor, reading.baseline_max);
  const std::string baseline = low == high ? low : low + " to " + high;
  if (!reading.moved_ns) return {"did not move", reading.broker, baseline, ""};
  const std::int64_t ms = *reading.moved_ns / 1'000'000;
  return {
      lead_in_words(monitoring.lead_ns(reading)), reading.broker, baseline,
      fmt::format("{} at {}.{:03} s", value_text(monitor, reading.value), ms / 1000, ms % 1000)};
}

}  // namespace

nlohmann::json monitoring_json(const Monitoring& monitoring) {
  nlohmann::json metrics = nlohmann::json::object();
  for (const auto& [name, reading] : monitoring.readings) {
    nlohmann::json& json = metrics[name];
    json = {{"broker", reading.broker},
            {"baseline_min", reading.baseline_min},
            {"baseline_max", reading.baseline_max},
            {"moved_ns", time_or_null(reading.moved_ns)},
            {"lead_ns", time_or_null(monitoring.lead_ns(reading))}};
    if (reading.moved_ns) json["value"] = reading.value;
  }
  return {{"baseline_seconds", monitoring.baseline_seconds},
          {"first_failure_ns", time_or_null(monitoring.first_failure_ns)},
          {"metrics", metrics}};
}

Monitoring monitoring_from(const nlohmann::json& json) {
  Monitoring monitoring{json.at("baseline_seconds"), time_or_none(json.at("first_failure_ns"))};
  for (const auto& [name, each] : json.at("metrics").items()) {
    monitoring.readings[name] = {each.at("broker"), each.at("baseline_min"),
                                 each.at("baseline_max"), time_or_none(each.at("moved_ns")),
                                 each.value("value", std::int64_t{0})};
  }
  return monitoring;
}

nlohmann::json monitors_json() {
  nlohmann::json all = nlohmann::json::object();
  for (const MonitorInfo& monitor : monitors()) {
    nlohmann::json& json = all[std::string(monitor.name)];
    json["layer"] = monitor.layer;
    if (monitor.unit.empty()) {
      json["not_modelled"] = monitor.meaning;
    } else {
      json.update({{"unit", monitor.unit}, {"noise", monitor.noise}, {"meaning", monitor.meaning}});
    }
  }
  return all;
}

Rows monitoring_rows(const Monitoring& monitoring) {
  constexpr std::int64_t kNotMoved = std::numeric_limits<std::int64_t>::max();
  std::multimap<std::int64_t, std::vector<std::string>> by_time;
  for (const MonitorInfo& monitor : monitors()) {
    const auto found = monitoring.readings.find(std::string(monitor.name));
    const bool known = found != monitoring.readings.end();
    std::vector<std::string> row = {monitor.unit.empty() ? "not modelled" : "no value", "", "", ""};
    if (known) row = reading_in_words(monitor, monitoring, found->second);
    row.insert(row.begin(), {std::string(monitor.name), std::string(monitor.layer)});
    row.emplace_back(monitor.meaning);
    by_time.emplace(known ? found->second.moved_ns.value_or(kNotMoved) : kNotMoved, row);
  }
  Rows rows(1, {"Metric", "Layer", "Lead over the first failed send", "Broker", "Baseline",
                "Moved to", "Meaning"});
  for (const auto& [time, row] : by_time) rows.push_back(row);
  return rows;
}

std::vector<std::string> early_warnings(const DrillResult& result) {
  std::vector<std::string> lines;
  for (const CellResult& cell : result.cells) {
    std::size_t failing_runs = 0;
    std::map<std::string, std::vector<std::int64_t>> leads;
    for (const RunResult& run : cell.runs) {
      if (!run.monitoring || !run.monitoring->first_failure_ns) continue;
      ++failing_runs;
      const auto& monitoring = *run.monitoring;
      for (const auto& [name, reading] : monitoring.readings)
        leads[name].push_back(monitoring.lead_ns(reading).value_or(0));
    }
    if (failing_runs == 0) continue;
    std::multimap<std::int64_t, std::string, std::greater<>> earliest_first;
    for (auto& [name, sample] : leads) {
      sample.resize(failing_runs);
      earliest_first.emplace(quantile(sample, 50), name);
    }
    std::string names;
    for (const auto& [lead_ns, name] : earliest_first) {
      if (lead_ns <= 0) break;
      names += fmt::format("{}{} {}", names.empty() ? "" : ", ", name, duration_text(lead_ns));
    }
    lines.push_back(fmt::format("{}: {}", cell.id.empty() ? result.facts.id : text_of(cell.id),
                                names.empty() ? "none" : names));
  }
  return lines;
}

}  // namespace drydock::reports
