#include "faults/plan/fault.hpp"

namespace drydock::faults {
namespace {

// Enumerations here are dense and end with `count_`.
template <class Enum, class NameOf>
std::optional<Enum> find_by_name(std::string_view name, NameOf name_of_value) {
  for (std::size_t i = 0; i < static_cast<std::size_t>(Enum::count_); ++i) {
    const auto value = static_cast<Enum>(i);
    if (name_of_value(value) == name) return value;
  }
  return std::nullopt;
}

}  // namespace

std::optional<FaultKind> fault_kind_named(std::string_view name) {
  return find_by_name<FaultKind>(name, [](FaultKind kind) { return name_of(kind); });
}

std::string_view name_of(CutDirection direction) {
  switch (direction) {
    case CutDirection::both: return "both";
    case CutDirection::incoming: return "incoming";
    case CutDirection::outgoing: return "outgoing";
    case CutDirection::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(Traffic traffic) {
  switch (traffic) {
    case Traffic::all: return "all";
    case Traffic::clients: return "clients";
    case Traffic::replication: return "replication";
    case Traffic::name_service: return "name-service";
    case Traffic::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(Gauge gauge) {
  switch (gauge) {
    case Gauge::replication_lag: return "replication-lag";
    case Gauge::unflushed: return "unflushed";
    case Gauge::unanswered_sends: return "unanswered-sends";
    case Gauge::count_: break;
  }
  return "unnamed";
}

std::string_view name_of(Damage damage) {
  switch (damage) {
    case Damage::flip: return "flip";
    case Damage::zeros: return "zeros";
    case Damage::truncate: return "truncate";
    case Damage::count_: break;
  }
  return "unnamed";
}

std::optional<CutDirection> cut_direction_named(std::string_view name) {
  return find_by_name<CutDirection>(name,
                                    [](CutDirection direction) { return name_of(direction); });
}

std::optional<EventName> event_named(std::string_view name) {
  return find_by_name<EventName>(name, [](EventName event) { return drydock::name_of(event); });
}

std::optional<CrashPoint> crash_point_named(std::string_view name) {
  return find_by_name<CrashPoint>(name, [](CrashPoint point) { return drydock::name_of(point); });
}

std::uint64_t draw_occurrence(RandomStream& random, std::uint64_t one_in) {
  std::uint64_t occurrence = 1;
  while (!random.chance(1, one_in)) ++occurrence;
  return occurrence;
}

std::string text_of(const Selector& selector) {
  if (selector.by == Selector::By::label) return "label:" + selector.value;
  return selector.by == Selector::By::role ? "role:" + selector.value : selector.value;
}

}  // namespace drydock::faults
