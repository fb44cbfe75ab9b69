#include "scenarios/src/explore/moves.hpp"

#include <algorithm>
#include <array>

#include "scenarios/src/drill/units.hpp"

namespace drydock::scenarios {
namespace {

using faults::AtTime;
using faults::Fault;

constexpr std::array kRoundUnits = {Duration::s(1), Duration::ms(100), Duration::ms(10),
                                    Duration::ms(1)};
// What an odd time may stand for.
constexpr std::array kTellingEvents = {EventName::store_appended, EventName::store_flushed,
                                       EventName::store_file_created, EventName::send_acknowledged,
                                       EventName::store_recovery_finished};

Duration rounded_down(Duration time, Duration unit) { return unit * (time / unit); }

// Rounder, or as round and smaller.
std::vector<Duration> plainer_than(Duration time) {
  std::vector<Duration> times;
  for (const Duration unit : kRoundUnits) {
    const Duration below = rounded_down(time, unit);
    if (below == time) {
      if (time > unit * 3) times.push_back(unit);
      if (time > unit) times.push_back(rounded_down(time / 2, unit));
      break;
    }
    times.push_back(below);
    times.push_back(below + unit);
  }
  return times;
}

// From the begin of the first to the end of the second; none if they are not alike.
std::optional<Fault> merged(Fault first, const Fault& second) {
  const auto* const begin = std::get_if<AtTime>(&first.when);
  const auto* const later = std::get_if<AtTime>(&second.when);
  if (first.kind != second.kind || first.on != second.on || !second.lasts) return std::nullopt;
  if (!begin || !later || later->since_armed <= begin->since_armed) return std::nullopt;
  const Duration to_its_end = later->since_armed - begin->since_armed + *second.lasts;
  if (!first.lasts || *first.lasts >= to_its_end) return std::nullopt;
  first.lasts = to_its_end;
  return first;
}

template <class Counted>
void add_earlier_occurrences(const faults::Trigger& when, std::vector<faults::Trigger>& triggers) {
  const auto* const counted = std::get_if<Counted>(&when);
  if (counted == nullptr || counted->occurrence == 1) return;
  for (const std::uint64_t occurrence : {std::uint64_t{1}, counted->occurrence / 2}) {
    std::get<Counted>(triggers.emplace_back(when)).occurrence = occurrence;
  }
}

std::vector<faults::Trigger> plainer_than(const faults::Trigger& when) {
  std::vector<faults::Trigger> triggers;
  add_earlier_occurrences<faults::AtEvent>(when, triggers);
  add_earlier_occurrences<faults::AtCrashPoint>(when, triggers);
  const auto* const point = std::get_if<faults::AtCrashPoint>(&when);
  if (point != nullptr && point->incarnation > 1) {
    std::get<faults::AtCrashPoint>(triggers.emplace_back(when)).incarnation =
        point->incarnation == 2 ? 0 : point->incarnation - 1;
  }
  const auto* const at = std::get_if<AtTime>(&when);
  if (at == nullptr) return triggers;
  for (const Duration time : plainer_than(at->since_armed)) triggers.emplace_back(AtTime{time});
  if (rounded_down(at->since_armed, Duration::ms(100)) == at->since_armed) return triggers;
  for (const EventName event : kTellingEvents) triggers.emplace_back(faults::AtEvent{event, 1});
  return triggers;
}

std::vector<Fault> plainer_than(const Fault& fault) {
  std::vector<Fault> plainer;
  for (const Duration span : plainer_than(fault.lasts.value_or(Duration()))) {
    if (span > Duration()) plainer.emplace_back(fault).lasts = span;
  }
  for (const faults::Trigger& when : plainer_than(fault.when))
    plainer.emplace_back(fault).when = when;
  plainer.emplace_back(fault).parameters.first.clear();
  for (std::size_t i = 0; i < fault.parameters.first.size(); ++i) {
    std::vector<faults::EarlyStep>& steps = plainer.emplace_back(fault).parameters.first;
    steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(i));
  }
  plainer.emplace_back(fault).trouble.part = faults::DiskPart::all;
  plainer.emplace_back(fault).separation.direction = faults::CutDirection::both;
  std::erase(plainer, fault);
  return plainer;
}

// As a story is told: by time, then those that wait for something.
void add_in_order(Trial trial, std::vector<Trial>& trials) {
  std::vector<Fault>& all = trial.plan.faults;
  const auto names_another = [](const Fault& fault) {
    return std::holds_alternative<faults::AfterFault>(fault.when);
  };
  const auto time_of = [](const Fault& fault) {
    const auto* const at = std::get_if<AtTime>(&fault.when);
    return at == nullptr ? kDurationMax : at->since_armed;
  };
  if (std::ranges::any_of(all, names_another) || std::ranges::is_sorted(all, {}, time_of)) return;
  std::ranges::stable_sort(all, {}, time_of);
  trials.push_back(std::move(trial));
}

// All faults earlier by the same whole seconds, so that they keep their distances.
void add_shifts(const Trial& trial, std::vector<Trial>& trials) {
  std::optional<Duration> first;
  for (const Fault& fault : trial.plan.faults) {
    const auto* const at = std::get_if<AtTime>(&fault.when);
    if (at != nullptr && (!first || at->since_armed < *first)) first = at->since_armed;
  }
  for (std::int64_t seconds = first.value_or(Duration()) / Duration::s(1); seconds > 0;
       seconds /= 2) {
    for (Fault& fault : trials.emplace_back(trial).plan.faults) {
      auto* const at = std::get_if<AtTime>(&fault.when);
      if (at != nullptr) at->since_armed = at->since_armed - Duration::s(seconds);
    }
  }
}

// And without what surrounds it, if it was alone there.
Trial without(Trial trial, const std::string& place) {
  const std::string around = place.substr(0, place.rfind('/'));
  trial.scenario.erase(trial.scenario.inside(around).size() == 1 ? around : place);
  if (around == "/topology/brokers") trial.scenario.erase("/conf" + place.substr(around.size()));
  return trial;
}

void add_lighter_loads(const Trial& trial, const std::string& producer,
                       std::vector<Trial>& trials) {
  const std::int64_t rate =
      parse_rate_per_second(trial.scenario.at(producer + "/rate")).value_or(0);
  for (const std::int64_t lower : {1, 5, 10, 20, 100, 1'000}) {
    if (lower >= rate) break;
    trials.emplace_back(trial).scenario.set(producer + "/rate", std::to_string(lower) + "/s");
  }
  if (trial.scenario.at(producer + "/queues") == "1") return;
  trials.emplace_back(trial).scenario.set_json(producer + "/queues", "1");
}

}  // namespace

Trial without_faults(Trial trial, std::size_t from, std::size_t count) {
  std::vector<Fault>& rest = trial.plan.faults;
  rest.erase(rest.begin() + from, rest.begin() + from + count);
  for (Fault& fault : rest) {
    auto* const after = std::get_if<faults::AfterFault>(&fault.when);
    if (after == nullptr || after->index < from) continue;
    if (after->index < from + count) {
      fault.when = AtTime{after->delay};
    } else {
      after->index -= count;
    }
  }
  return trial;
}

std::vector<Trial> with_fewer_faults(const Trial& trial) {
  std::vector<Trial> trials;
  const std::vector<Fault>& all = trial.plan.faults;
  for (std::size_t count = all.size(); count > 0; count /= 2) {
    for (std::size_t from = 0; from + count <= all.size(); from += count) {
      trials.push_back(without_faults(trial, from, count));
    }
  }
  for (std::size_t first = 0; first < all.size(); ++first) {
    for (std::size_t second = 0; second < all.size(); ++second) {
      const std::optional<Fault> both = merged(all[first], all[second]);
      if (!both) continue;
      Trial longer = trial;
      longer.plan.faults[first] = *both;
      trials.push_back(without_faults(std::move(longer), second, 1));
    }
  }
  return trials;
}

std::vector<Trial> with_smaller_cluster(const Trial& trial) {
  std::vector<Trial> trials;
  if (trial.perturb) trials.emplace_back(trial).perturb = false;
  for (const char* const section :
       {"/behaviour/buggify", "/load/consumers", "/load/producers", "/load/readers",
        "/load/writers", "/topology/brokers", "/topology/name_servers", "/topology/links",
        "/topology/hosts"}) {
    for (const std::string& place : trial.scenario.inside(section)) {
      trials.push_back(without(trial, place));
    }
  }
  for (const std::string& producer : trial.scenario.inside("/load/producers")) {
    add_lighter_loads(trial, producer, trials);
  }
  return trials;
}

std::vector<Trial> with_plainer_faults(const Trial& trial) {
  std::vector<Trial> trials;
  add_in_order(trial, trials);
  add_shifts(trial, trials);
  for (std::size_t i = 0; i < trial.plan.faults.size(); ++i) {
    for (Fault& fault : plainer_than(trial.plan.faults[i])) {
      trials.emplace_back(trial).plan.faults[i] = std::move(fault);
    }
  }
  return trials;
}

// Never `heal` and what follows: with too little time every cluster fails.
std::vector<Trial> with_shorter_phases(const Trial& trial) {
  std::vector<Trial> trials;
  for (const char* const phase : {"/phases/warm", "/phases/inject", "/phases/hold"}) {
    const Duration length = parse_duration(trial.scenario.at(phase)).value_or(Duration());
    for (const Duration shorter : plainer_than(length)) {
      if (shorter < length) trials.emplace_back(trial).scenario.set(phase, text_of(shorter));
    }
  }
  return trials;
}

}  // namespace drydock::scenarios
