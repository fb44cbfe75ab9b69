#include "scenarios/src/loader/counts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/types/json_input.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {
namespace {

struct CountLimit {
  const char* path;
  const char* what;
  std::size_t most;
};

constexpr std::array<CountLimit, 16> kCountLimits = {{
    {"/topology/hosts", "hosts", 1'000},
    {"/topology/disks", "shared disks", 256},
    {"/topology/links", "links", 4'096},
    {"/topology/name_servers", "name servers", 64},
    {"/topology/brokers", "brokers", 256},
    {"/load/producers", "producers", 1'000},
    {"/load/consumers", "consumers", 1'000},
    {"/load/writers", "writers", 1'000},
    {"/load/readers", "readers", 1'000},
    {"/load/standbys", "standbys", 256},
    {"/programs", "programs", 100},
    {"/checks", "checks", 100},
    {"/topics", "topics", 1'000},
    {"/faults", "fault sets", 1'000},
    {"/matrix", "axes", 32},
    {"/expectations", "expectations", 1'000},
}};
constexpr std::size_t kFaultsInSetMax = 1'000;
constexpr std::size_t kAxisValuesMax = 1'000;
// Every cell has its own copy of the brokers' configurations, its faults and its expectations.
constexpr std::size_t kCellItemsMax = 250'000;

std::size_t entries_in(const Json& json) { return json.is_structured() ? json.size() : 0; }

const Json& value_or_null(const Json& scenario, const char* path) {
  static const Json kNull;
  const Json::json_pointer pointer(path);
  return scenario.contains(pointer) ? scenario.at(pointer) : kNull;
}

}  // namespace

void refuse_excessive_counts(const Source& source, const Json& scenario) {
  const auto limit = [&source](const std::string& path, std::size_t count, std::size_t most,
                               const char* what) {
    if (count <= most) return;
    throw InputError(single_line(fmt::format(
        "{}: has more than {} {}, which is the limit; use fewer", source.at(path), most, what)));
  };
  const auto count = [&scenario](const char* path) {
    return entries_in(value_or_null(scenario, path));
  };
  for (const CountLimit& each : kCountLimits) {
    limit(each.path, count(each.path), each.most, each.what);
  }
  std::size_t largest_set = 0;
  for (const auto& set : value_or_null(scenario, "/faults").items()) {
    limit("/faults/" + set.key(), entries_in(set.value()), kFaultsInSetMax, "faults");
    largest_set = std::max(largest_set, entries_in(set.value()));
  }
  std::size_t cells = 1;
  for (const auto& axis : value_or_null(scenario, "/matrix").items()) {
    limit("/matrix/" + axis.key(), entries_in(axis.value()), kAxisValuesMax, "values");
    cells *= std::max<std::size_t>(entries_in(axis.value()), 1);
    limit("/matrix", cells, kCellsMax, "cells");
  }
  const std::size_t items = count("/topology/brokers") + largest_set + count("/expectations");
  limit("/matrix", cells * items, kCellItemsMax, "brokers, faults and expectations over all cells");
}

}  // namespace drydock::scenarios
