#include "scenarios/src/drill/drill_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

#include "reports/expect/metrics.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/expectation_doubts.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {
namespace {

bool has_part(reports::DrillPart part, const Drill& drill, const Cell& cell) {
  const auto any = [](const auto& list, const auto& member) {
    return std::ranges::any_of(
        list, [&member](const auto& each) { return static_cast<bool>(std::invoke(member, each)); });
  };
  using enum reports::DrillPart;
  // Only a run shows what the user's programs do.
  if (drill.measures_programs() &&
      (part == routed_producer || part == consumer || part == failing_consumer ||
       part == delayed_producer || part == transactional_producer))
    return true;
  switch (part) {
    case broker: return !drill.movable().empty();
    case slave: return !drill.brokers.empty() && drill.brokers.size() > drill.groups.size();
    case name_server: return !drill.name_servers.empty();
    case routed_producer:
      return any(drill.producers, [](const ProducerSpec& each) { return each.broker.empty(); });
    case consumer: return !drill.consumers.empty();
    case failing_consumer: return any(drill.consumers, &ConsumerSpec::fails);
    case pop_consumer: return any(drill.consumers, &ConsumerSpec::pops);
    case delayed_producer:
      return any(drill.producers, &ProducerSpec::delay_level) ||
             any(drill.producers, &ProducerSpec::delay);
    case transactional_producer: return any(drill.producers, &ProducerSpec::transaction);
    case shared_disk: return !drill.shared_disks.empty();
    case cpu: return any(drill.hosts, &HostSpec::cpu);
    case memory: return any(drill.hosts, &HostSpec::memory);
    case jvm: return !drill.brokers.empty() || any(drill.writers, &WriterSpec::jvm);
    case index:
      return any(cell.brokers,
                 [](const BrokerConfiguration& each) { return each.store.message_index_enable; });
    case elections: return drill.ha != nullptr && drill.ha->elects_masters();
    case topic_deletion:
      return std::ranges::count(cell.faults, faults::FaultKind::operator_delete_topic,
                                &FaultSpec::kind) > 0;
    case send_details:
      return !any(drill.producers, [](const ProducerSpec& each) { return is_grpc(each.client); });
    case retry_details:
      return !any(drill.consumers, [](const ConsumerSpec& each) {
        return each.fails && (each.broadcast || is_grpc(each.client));
      });
    case direct_sends: return !any(drill.producers, &ProducerSpec::through_proxy);
    case checked_order:
      return drill.consumers.empty() || any(drill.consumers, [](const ConsumerSpec& each) {
               return each.ordered || !is_grpc(each.client);
             });
    case count_: break;
  }
  return true;
}

}  // namespace

std::set<reports::DrillPart> parts_lacking(const Drill& drill, const Cell& cell) {
  std::set<reports::DrillPart> lacks;
  for (int i = 0; i < static_cast<int>(reports::DrillPart::count_); ++i) {
    const auto part = static_cast<reports::DrillPart>(i);
    if (!has_part(part, drill, cell)) lacks.insert(part);
  }
  return lacks;
}

std::vector<std::string> unmeasurable_conditions(const Experiment& experiment) {
  std::map<std::pair<std::int32_t, std::string>, std::vector<const Cell*>> cells_by_doubt;
  for (const Cell& cell : experiment.cells) {
    const std::set<reports::DrillPart> lacks = parts_lacking(drill_of(experiment, cell), cell);
    for (const reports::Expectation& expectation : cell.expectations) {
      if (const auto doubt = reports::doubt_before_runs(expectation, lacks))
        cells_by_doubt[{expectation.item, doubt->sentences()}].push_back(&cell);
    }
  }
  std::vector<std::string> lines;
  for (const auto& [doubt, cells] : cells_by_doubt) {
    const auto& [item, text] = doubt;
    std::string place =
        item < 0 ? "--expect" : experiment.drill.source.at(fmt::format("/expectations/{}", item));
    if (cells.size() < experiment.cells.size()) {
      place += " in " + reports::text_of(cells.front()->id);
      if (cells.size() > 1)
        place += " and " + reports::counted(std::ssize(cells) - 1, "other cell");
    }
    lines.push_back(fmt::format("{}: {}", place, text));
  }
  return lines;
}

}  // namespace drydock::scenarios
