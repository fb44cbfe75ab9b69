#include "tools/compare/gate.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numeric>

#include "engine/types/json_input.hpp"
#include "reports/expect/metrics.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/compare/stored_result.hpp"

namespace drydock::compare {
namespace {

// Without an outage, this is only the pause between two requests of a client.
constexpr const char* kLongestPause = "check.longest_pause";

std::vector<std::string> damage_names() {
  std::vector<std::string> names;
  for (const reports::Metric metric : reports::damage_metrics()) {
    // A group's loss is part of acked_loss, and torn records are part of corruption.
    if (metric != reports::Metric::group_acked_loss && metric != reports::Metric::torn_records)
      names.emplace_back(reports::name_of(metric));
  }
  names.insert(names.end(), {"phantoms", kNeverResumed, kGroupsNeverResumed});
  return names;
}

// Returns whether the metric is a time, or nothing if there is no such metric.
std::optional<bool> is_time_metric(const std::string& name) {
  if (name == kNeverResumed || name == kGroupsNeverResumed || name == kFailedShare) return false;
  for (const std::string_view stage : reports::stage_names()) {
    if (name == fmt::format("stage.{}", stage)) return true;
  }
  for (const reports::MetricFamily& family : reports::metric_families()) {
    for (const reports::MetricDef& row : family.metrics) {
      if (row.name == name) return reports::is_time(row.metric);
    }
  }
  return std::nullopt;
}

std::optional<double> plain_number(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || end != text.end() || !std::isfinite(number) || number < 0) return {};
  return number;
}

std::optional<double> allowance_of(const Gate& gate, std::string_view amount) {
  if (gate.relative) return plain_number(amount.substr(0, amount.size() - 1));
  if (!gate.is_time) return plain_number(amount);
  const std::optional<Duration> time = scenarios::parse_duration(amount);
  return time ? std::optional(static_cast<double>(time->count_ns())) : std::nullopt;
}

}  // namespace

double Gate::figure_of(std::vector<double> values) const {
  if (!percentile) {
    const double sum = std::accumulate(values.begin(), values.end(), 0.0);
    return metric == kFailedShare ? sum / static_cast<double>(values.size()) : sum;
  }
  std::ranges::sort(values);
  return values[(values.size() * static_cast<std::size_t>(*percentile) + 99) / 100 - 1];
}

bool Gate::exceeded(double base, double next) const {
  if (base == kEndless || next == kEndless) return higher_is_worse ? next > base : next < base;
  // A share near 100% cannot grow by 10%, so the default also keeps three quarters of the rest.
  if (is_default && metric == kFailedShare &&
      next - base > std::max(allowance_min, (100 - base) / 4))
    return true;
  return (higher_is_worse ? next - base : base - next) >
         std::max(allowance_min, relative ? base * allowance / 100 : allowance);
}

Gate parse_gate(const std::string& text) {
  const auto wrong = [&text](const std::string& why) {
    return scenarios::InputError(single_line(fmt::format("--gate '{}': {}", text, why)));
  };
  std::string compact = text;
  std::erase_if(compact, [](char c) { return c == ' ' || c == '\t'; });
  const std::size_t relation = std::min(compact.find("<=+"), compact.find(">=-"));
  if (relation == std::string::npos) {
    throw wrong(
        "write METRIC <= +CHANGE or METRIC >= -CHANGE, such as 'rto.p99 <= +10%'; for a fixed "
        "limit, use `drydock run --expect`");
  }
  Gate gate{.metric = compact.substr(0, relation), .higher_is_worse = compact[relation] == '<'};
  // The whole name is tried first, because send.p99 is itself a metric.
  std::string statistic;
  if (const std::size_t dot = gate.metric.rfind('.');
      dot != std::string::npos && !is_time_metric(gate.metric).has_value()) {
    statistic = gate.metric.substr(dot + 1);
    gate.metric.resize(dot);
  }
  const std::optional<bool> is_time = is_time_metric(gate.metric);
  if (!is_time.has_value()) {
    throw wrong("unknown metric; `drydock list metrics` lists the metrics");
  }
  gate.is_time = *is_time;
  gate.is_damage = gate.higher_is_worse && std::ranges::count(damage_names(), gate.metric) > 0;
  if (statistic.empty() && gate.is_time) statistic = "p50";
  if (statistic == "p50" || statistic == "p90" || statistic == "p99") {
    gate.percentile = std::stoll(statistic.substr(1));
  } else if (gate.is_time || (!statistic.empty() && statistic != "total")) {
    throw wrong(fmt::format("'{}' cannot follow {}; use p50, p90 or p99{}", statistic, gate.metric,
                            gate.is_time ? "" : ", or total"));
  }
  const std::string amount = compact.substr(relation + 3);
  gate.relative = amount.ends_with('%');
  const std::optional<double> allowance = allowance_of(gate, amount);
  if (!allowance) {
    throw wrong(fmt::format("the change must be a percentage such as 10%, or {}",
                            gate.is_time ? "a time such as 2s" : "a number"));
  }
  gate.allowance = *allowance;
  gate.text = fmt::format("{}{} {}{}", gate.metric, gate.percentile ? "." + statistic : "",
                          gate.higher_is_worse ? "<= +" : ">= -", amount);
  return gate;
}

std::vector<Gate> gates_with_defaults(const std::vector<std::string>& texts) {
  std::vector<Gate> gates;
  for (const std::string& text : texts) {
    Gate gate = parse_gate(text);
    if (std::ranges::count(gates, gate.text, &Gate::text) == 0) gates.push_back(std::move(gate));
  }
  std::vector<std::string> defaults = damage_names();
  defaults.insert(defaults.end(), {"rto", kGroupOutage, kFailedShare, kLongestPause});
  for (const std::string& metric : defaults) {
    const auto replaces = [&metric](const Gate& gate) {
      return gate.higher_is_worse &&
             (gate.metric == metric || gate.metric.starts_with(metric + "."));
    };
    if (std::ranges::any_of(gates, replaces)) continue;
    gates.push_back(parse_gate(metric + " <= +10%"));
    Gate& gate = gates.back();
    gate.is_default = true;
    gate.is_secondary = metric == kGroupOutage || metric == kFailedShare || metric == kLongestPause;
    // These are often 0 in BASE, and then a single failed send would exceed any percentage.
    constexpr double kOutageNs = 1e9;
    constexpr double kPercentagePoints = 0.1;
    if (gate.is_secondary) gate.allowance_min = gate.is_time ? kOutageNs : kPercentagePoints;
  }
  return gates;
}

}  // namespace drydock::compare
