// The links between hosts, and what faults do to them.
#include <algorithm>

#include "scenarios/src/world_sim/sim_hardware.hpp"

namespace drydock::scenarios {
namespace {

void worsen(sim::LinkProfile& profile, const faults::LinkTrouble& trouble) {
  std::vector<sim::QuantilePoint> points = profile.latency.points();
  for (sim::QuantilePoint& point : points) point.ns += trouble.latency.count_ns();
  profile.latency = sim::QuantileTable(std::move(points));
  const std::int64_t arriving_ppm = sim::QuantileTable::kMillion - profile.loss_ppm;
  profile.loss_ppm += static_cast<std::uint32_t>(arriving_ppm * trouble.loss_percent / 100);
  if (trouble.bytes_per_second == 0) return;
  std::int64_t& bandwidth = profile.bandwidth_bytes_per_s;
  if (bandwidth == 0 || trouble.bytes_per_second < bandwidth) bandwidth = trouble.bytes_per_second;
}

}  // namespace

std::pair<std::vector<HostId>, std::vector<HostId>> SimHardware::hosts_of(
    const faults::Sides& sides) {
  std::vector<HostId> here;
  std::vector<HostId> there;
  for (const auto& machine : machines_) {
    const sim::Host& host = *machine->host;
    if (std::ranges::count(sides.here, host.name()) > 0) {
      here.push_back(host.id());
    } else if (sides.there.empty() || std::ranges::count(sides.there, host.name()) > 0) {
      there.push_back(host.id());
    }
  }
  return {here, there};
}

faults::Undo SimHardware::cut(const faults::Sides& sides, std::vector<std::uint16_t> ports) {
  sim::TrafficFilter filter;
  filter.ports = std::move(ports);
  auto [from, to] = hosts_of(sides);
  if (sides.direction == faults::CutDirection::incoming) std::swap(from, to);
  const bool both = sides.direction == faults::CutDirection::both;
  const sim::CutId id =
      network_.cut(from, to, both ? sim::Direction::both : sim::Direction::one_way, filter);
  return [this, id] { network_.heal(id); };
}

void SimHardware::set_link(const LinkSpec& spec) {
  for (const std::string& from : spec.from) {
    for (const std::string& to : spec.to) {
      if (from == to) continue;  // Its loopback device is no link of the topology.
      const HostId here = machine(from).host->id();
      const HostId there = machine(to).host->id();
      sim::LinkProfile profile = network_.link(here, there);
      if (spec.latency) profile.latency = sim::QuantileTable::constant(*spec.latency);
      if (spec.bandwidth_per_second) profile.bandwidth_bytes_per_s = *spec.bandwidth_per_second;
      if (spec.loss_ppm) profile.loss_ppm = *spec.loss_ppm;
      network_.set_link(here, there, profile);
    }
  }
}

void SimHardware::reset_connections(const faults::Sides& sides) {
  const auto [here, there] = hosts_of(sides);
  for (const HostId near : here) {
    for (const HostId far : there) network_.reset_connections(near, far);
  }
}

std::set<SimHardware::HostPair> SimHardware::links_of(const faults::Sides& sides) {
  const auto [here, there] = hosts_of(sides);
  std::set<HostPair> links;
  for (const HostId near : here) {
    for (const HostId far : there) {
      if (sides.direction != faults::CutDirection::incoming) links.emplace(near, far);
      if (sides.direction != faults::CutDirection::outgoing) links.emplace(far, near);
    }
  }
  return links;
}

faults::Meter SimHardware::segments(const faults::Sides& sides, bool dropped) {
  return [this, dropped, links = links_of(sides)] {
    std::int64_t count = 0;
    for (const auto& [from, to] : links) count += network_.segments(from, to, dropped);
    return count;
  };
}

faults::Undo SimHardware::degrade(const faults::Sides& sides, const faults::LinkTrouble& trouble) {
  const std::set<HostPair> links = links_of(sides);
  if (links.empty()) return nullptr;
  for (const HostPair& link : links)
    sound_links_.try_emplace(link, network_.link(link.first, link.second));
  const auto entry = degradations_.insert(degradations_.end(), Degradation{links, trouble});
  apply_degradations();
  return [this, entry] {
    degradations_.erase(entry);
    apply_degradations();
  };
}

void SimHardware::apply_degradations() {
  for (const auto& [link, sound] : sound_links_) {
    sim::LinkProfile profile = sound;
    for (const Degradation& each : degradations_) {
      if (each.links.contains(link)) worsen(profile, each.trouble);
    }
    network_.set_link(link.first, link.second, profile);
  }
}

}  // namespace drydock::scenarios
