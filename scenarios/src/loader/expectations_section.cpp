// expectations: what should follow.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "engine/client/producer.hpp"
#include "engine/types/json_input.hpp"
#include "reports/expect/metrics.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

using reports::MetricDef;

// Every quantity that an expectation may speak of, as an expectation that says nothing else.
std::vector<reports::Expectation> quantities() {
  std::vector<reports::Expectation> all;
  for (int i = 0; i < static_cast<int>(reports::Metric::count_); ++i) {
    const auto metric = static_cast<reports::Metric>(i);
    if (reports::is_of_stages(metric)) {
      for (const std::string_view stage : reports::stage_names()) {
        all.push_back({.metric = metric, .stage = std::string(stage)});
      }
      continue;
    }
    if (name_of(metric) == "status.NAME") {
      for (int detail = 1; detail < static_cast<int>(SendDetail::count_); ++detail) {
        all.push_back(
            {.metric = metric, .stage = std::string(name_of(static_cast<SendDetail>(detail)))});
      }
      continue;
    }
    if (!reports::is_of_waits(metric)) {
      all.push_back({.metric = metric});
      continue;
    }
    for (std::size_t place = 1; place < kWaitPlaces; ++place) {
      all.push_back({.metric = metric, .place = static_cast<WaitPlace>(place)});
    }
  }
  return all;
}

void read_quantity(const JsonAt& json, const std::string& name, reports::Expectation& expectation) {
  std::vector<std::string> known;
  for (const reports::Expectation& quantity : quantities()) {
    known.push_back(reports::quantity_of(quantity));
    if (known.back() != name) continue;
    expectation.metric = quantity.metric;
    expectation.place = quantity.place;
    expectation.stage = quantity.stage;
    return;
  }
  json.refuse("unknown metric '" + name + "'; see 'drydock list'" +
              did_you_mean(name, {known.begin(), known.end()}));
}

std::optional<reports::Comparison> comparison_named(const std::string& name) {
  using reports::Comparison;
  for (const Comparison c : {Comparison::equal, Comparison::less_equal, Comparison::less,
                             Comparison::greater_equal, Comparison::greater}) {
    if (name == reports::name_of(c)) return c;
  }
  return std::nullopt;
}

// No quantity is ever below 0: what speaks of that always holds, or never.
void refuse_negative(const JsonAt& json, const reports::Expectation& expectation) {
  const std::int64_t bound = expectation.bound.value_or(0);
  const bool below = expectation.comparison == reports::Comparison::less && bound == 0;
  if (bound < 0 || below) json.refuse("no metric is ever below 0; compare with 0 or more");
}

// Removes the first `length` characters and the blanks after them, and returns those characters.
std::string take_token(std::string_view& text, std::size_t length) {
  std::string token(text.substr(0, length));
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n", token.size()), text.size()));
  return token;
}

// "acked_loss = 0", "rto.client <= 30 s", "rto<30s".
void read_condition(const JsonAt& json, reports::Expectation& expectation) {
  const std::string text = json.text();
  std::string_view rest = std::string_view(text).substr(0, text.find_last_not_of(' ') + 1);
  take_token(rest, 0);
  const std::string metric = take_token(rest, rest.find_first_of(" \t\r\n<>=!"));
  const std::string comparison = take_token(rest, rest.find_first_not_of("<>=!"));
  const std::string bound(rest);
  read_quantity(json, metric, expectation);
  const auto known_comparison = comparison_named(comparison == "==" ? "=" : comparison);
  if (!known_comparison)
    json.refuse("must compare with =, <, <=, > or >=, as in \"acked_loss = 0\"");
  expectation.comparison = *known_comparison;
  if (reports::is_time(expectation.metric)) {
    const bool may_never_come =
        definition_of(expectation.metric).unit == MetricDef::Unit::time_or_never;
    if (may_never_come && bound == "never" && *known_comparison == reports::Comparison::equal) {
      expectation.bound.reset();
      return;
    }
    const auto time = bound == "0" ? Duration() : parse_duration(bound);
    if (!time) json.refuse("must end with a duration: " + std::string(kDurationForm));
    if (*time > kDurationMax) json.refuse("must end with at most " + text_of(kDurationMax));
    expectation.bound = time->count_ns();
    refuse_negative(json, expectation);
    return;
  }
  const auto [end, error] =
      std::from_chars(bound.data(), bound.data() + bound.size(), *expectation.bound);
  if (error != std::errc() || end != bound.data() + bound.size()) {
    json.refuse("must end with an integer");
  }
  refuse_negative(json, expectation);
}

// Over what of a cell's runs an expectation speaks: the one member that says so.
reports::Over read_over(const JsonAt& json) {
  using reports::Over;
  std::optional<Over> found;
  for (const Over over : {Over::every_run, Over::total, Over::p50, Over::p90, Over::p99}) {
    if (!json.has(std::string(reports::name_of(over)).c_str())) continue;
    if (found) json.refuse("must have only one of every_run, total, p50, p90, p99");
    found = over;
  }
  if (!found) json.refuse("must have one of every_run, total, p50, p90, p99");
  return *found;
}

// How many runs it takes.
void read_seeds_at_least(const JsonAt& json, const Drill& drill,
                         reports::Expectation& expectation) {
  if (expectation.over == reports::Over::every_run) {
    json.refuse("applies only to total, p50, p90 and p99; remove it");
  }
  expectation.seeds_at_least = json.count(2, kSeedsMax);
  if (std::cmp_less(drill.seeds.count(), expectation.seeds_at_least)) {
    json.refuse(
        fmt::format("must be at most the drill's number of seeds, {}; lower it, or widen /seeds",
                    drill.seeds.count()),
        {"/seeds"});
  }
}

// Returns the names that "of" accepts.
Names names_of_owners(MetricDef::Owner owner, const Drill& drill) {
  using Owner = MetricDef::Owner;
  Names names;
  const Names programs = drill.measures_programs() ? names_of(drill.application.programs) : Names();
  switch (owner) {
    case Owner::none: break;
    case Owner::sender:
    case Owner::sender_or_broker:
      names = names_of(drill.producers);
      append(names, names_of(drill.writers));
      append(names, programs);
      if (owner == Owner::sender_or_broker) append(names, names_of(drill.brokers));
      break;
    case Owner::waiter:
      names = names_of(drill.brokers);
      append(names, names_of(drill.writers));
      append(names, names_of(drill.readers));
      append(names, names_of(drill.standbys));
      break;
    case Owner::broker: return names_of(drill.brokers);
    case Owner::consumer: return programs.empty() ? names_of(drill.consumers) : programs;
    case Owner::group: return Names(drill.groups.begin(), drill.groups.end());
    case Owner::disk_host:
      for (const HostSpec& host : drill.hosts) {
        if (host.disk) names.push_back(host.name);
      }
      break;
  }
  return names;
}

std::string read_owner(const JsonAt& json, const MetricDef& metric, const Drill& drill) {
  if (metric.owner == MetricDef::Owner::none)
    json.refuse("this metric covers the whole cluster; remove \"of\"");
  const Names owners = names_of_owners(metric.owner, drill);
  std::string name = json.name();
  const auto count = std::ranges::count(owners, name);
  if (count == 0) {
    json.refuse(no_such(std::string(text_of(metric.owner)), name, owners),
                {kBrokerNames, kProgramNames, "/topology/hosts/*/disk/#", kBrokerHosts});
  }
  if (count > 1) json.refuse("is both a producer and a broker; rename one of them");
  if (metric.has(MetricDef::kNameServer) && drill.name_servers.empty()) {
    json.refuse("registration needs a name server; add /topology/name_servers", {kNameServerNames});
  }
  return name;
}

// Reads a condition and checks that the drill can produce its metric.
void read_measurable(const JsonAt& json, const Drill& drill, reports::Expectation& expectation) {
  read_condition(json, expectation);
  expectation.seeds_of_drill = static_cast<std::int64_t>(drill.seeds.count());
  if (expectation.over == reports::Over::total && reports::is_time(expectation.metric)) {
    json.report("times have no total; use every_run, p50, p90 or p99");
  }
  if (!drill.has_own_load() &&
      !reports::applies_to_programs(expectation.metric, !drill.brokers.empty())) {
    json.report(drill.brokers.empty()
                    ? "this metric needs a broker; use a metric such as check.missing"
                    : "the network does not show this of your programs; use a metric such as rto, "
                      "or add a load of Drydock's own clients",
                {"/load"});
  }
  for (const HaMode* const mode : ha_modes()) {
    if (expectation.metric == reports::Metric::takeovers && !drill.moving_programs.empty()) break;
    if (mode == drill.platform || drill.ha->owns_metric(expectation.metric) ||
        !mode->owns_metric(expectation.metric))
      continue;
    json.report(
        drill.has_only_programs()
            ? fmt::format("this metric needs an HA mode; add {} to a program", mode->section())
            : fmt::format("this metric needs a {} broker; add {}", mode->name(),
                          mode->selector_text()),
        {kBrokerMembers});
    break;
  }
  if (definition_of(expectation.metric).owner == MetricDef::Owner::group &&
      !has_several_groups(drill)) {
    json.report("this metric needs several broker groups; with one, use acked_loss or rto",
                {kBrokerRoles});
  }
  const auto keeps_one = [](const ConsumerSpec& each) { return each.inventory.has_value(); };
  if (definition_of(expectation.metric).has(MetricDef::kInventory) &&
      std::ranges::none_of(drill.consumers, keeps_one)) {
    json.report("this metric counts orders; add an inventory to a consumer",
                {"/load/consumers/*/inventory"});
  }
}

reports::Expectation read_expectation(const JsonAt& json, const Drill& drill) {
  json.allow_only({"cells", "every_run", "total", "p50", "p90", "p99", "of", "seeds_at_least"});
  reports::Expectation expectation;
  expectation.over = read_over(json);
  json.read("cells", expectation.cells, read_cell_values, drill);
  json.with("seeds_at_least", read_seeds_at_least, drill, expectation);
  const std::string over(reports::name_of(expectation.over));
  if (!json.with(over, read_measurable, drill, expectation)) return expectation;
  const MetricDef& metric = definition_of(expectation.metric);
  json.read("of", expectation.process, read_owner, metric, drill);
  if (metric.needs_owner() && !json.has("of")) {
    json.report(fmt::format("this metric is measured for one {}; name it with \"of\"",
                            text_of(metric.owner)));
  }
  return expectation;
}

reports::Metric read_damage(const JsonAt& json) {
  const std::string name = json.text();
  if (name == "no_ack") return reports::Metric::send_acked;
  Names known = {"no_ack"};
  for (const reports::Metric metric : reports::damage_metrics()) {
    if (name == name_of(metric)) return metric;
    known.emplace_back(name_of(metric));
  }
  json.refuse(fmt::format("'{}' is not a kind of damage that can be allowed; use one of {}", name,
                          fmt::join(known, ", ")));
}

// `common` has the cells and the owner of all allowances in the list.
void read_allowances(const JsonAt& list, Drill& drill, const reports::Expectation& common) {
  list.each_item([&](const JsonAt& json) {
    reports::Expectation allowance = common;
    allowance.metric = read_damage(json);
    allowance.comparison = reports::Comparison::greater_equal;
    allowance.allowance = true;
    if (!common.process.empty() && allowance.metric != reports::Metric::group_acked_loss) {
      json.refuse("applies to the whole cluster; remove \"of\", or allow group.acked_loss");
    }
    drill.expectations.push_back(std::move(allowance));
  });
}

void read_allowing_item(const JsonAt& json, Drill& drill, std::int32_t item) {
  json.allow_only({"cells", "allow", "of"});
  reports::Expectation common{.item = item};
  json.read("cells", common.cells, read_cell_values, drill);
  json.read("of", common.process, read_owner, definition_of(reports::Metric::group_acked_loss),
            drill);
  json.with("allow", read_allowances, drill, common);
}

}  // namespace

reports::CellId read_cell_values(const JsonAt& cells, const Drill& drill) {
  reports::CellId values;
  Names axes;
  for (const Axis& axis : drill.matrix) axes.push_back(axis.key);
  cells.each_member([&](const std::string& key, const JsonAt& json) {
    const auto axis = std::ranges::find(drill.matrix, key, &Axis::key);
    if (axis == drill.matrix.end())
      json.refuse(no_such("matrix axis", key, axes), {"/matrix/#", "/faults/#"});
    const std::string value = values[key] = json.scalar();
    if (key == kFaultAxis && !drill.fault_sets.contains(value)) {
      json.refuse(no_such("fault set", value, keys_of(drill.fault_sets)),
                  {"/faults/#", "/matrix/fault"});
    }
  });
  return values;
}

reports::Metric metric_in_condition(const std::string& text) {
  const Source source;
  Problems problems(source);
  const Json json = text;
  const JsonAt condition(problems, json);
  reports::Expectation expectation;
  condition.attempt([&] { read_condition(condition, expectation); });
  return expectation.metric;
}

reports::Expectation parse_expectation(const std::string& option, const std::string& text,
                                       const Drill& drill) {
  const Source source;
  Problems problems(source);
  const Json json = text;
  const JsonAt condition(problems, json);
  reports::Expectation expectation;
  expectation.over = reports::Over::every_run;
  condition.attempt([&] {
    read_measurable(condition, drill, expectation);
    if (const MetricDef& metric = definition_of(expectation.metric); metric.needs_owner()) {
      condition.refuse(
          fmt::format("this metric is measured for one {}; put it in a scenario file, with \"of\"",
                      text_of(metric.owner)));
    }
    const auto has_faults = [](const auto& set) { return !set.second.empty(); };
    const auto varies_faults = [&](const auto& variant) {
      return std::ranges::any_of(variant.second->fault_sets, has_faults);
    };
    if (reports::is_outage(expectation.metric) &&
        std::ranges::none_of(drill.fault_sets, has_faults) &&
        std::ranges::none_of(drill.variants, varies_faults)) {
      condition.refuse("an outage needs a fault, and this drill has none; add one to the scenario");
    }
  });
  if (problems.first_reason().empty()) return expectation;
  throw InputError(single_line(fmt::format("{} '{}': {}", option, text, problems.first_reason())));
}

void read_expectations(const JsonAt& expectations, Drill& drill) {
  std::int32_t next = 0;
  expectations.each_item([&](const JsonAt& json) {
    const std::int32_t item = next++;
    if (json.is_object() && json.has("allow")) return read_allowing_item(json, drill, item);
    drill.expectations.push_back(read_expectation(json, drill));
    drill.expectations.back().item = item;
  });
}

void read_allow(const JsonAt& list, Drill& drill) { read_allowances(list, drill, {}); }

}  // namespace drydock::scenarios
