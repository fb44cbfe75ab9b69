#include "faults/on_linux/linux_injector.hpp"

#include <algorithm>

#include "faults/plan/catalogue.hpp"

namespace drydock::faults {

bool LinuxInjector::offers(FaultKind kind) {
  return entry_of(kind).subject == Subject::process || kind == FaultKind::net_partition;
}

Undo LinuxInjector::begin_on(const Hit& hit) {
  ENSURE(hit.fault.kind == FaultKind::host_destroy);
  // The packets are dropped first, so that peers see silence and not the resets of dying processes.
  if (network_ != nullptr) network_->isolate(addresses_.at(hit.target));
  return permanent(destroy_(hit.target));
}

Undo LinuxInjector::begin_on_links(const Fault& fault, const Sides& sides) {
  ENSURE(fault.kind == FaultKind::net_partition && network_ != nullptr);
  std::vector<std::uint32_t> here;
  std::vector<std::uint32_t> there;
  for (const auto& [host, address] : addresses_) {
    if (std::ranges::count(sides.here, host) > 0) {
      here.push_back(address);
    } else if (sides.there.empty() || std::ranges::count(sides.there, host) > 0) {
      there.push_back(address);
    }
  }
  const std::vector<std::uint16_t> ports = targets().ports_of(fault.separation.traffic);
  std::vector<Undo> rules;
  if (sides.direction != CutDirection::incoming)
    rules.push_back(network_->drop(here, there, ports));
  if (sides.direction != CutDirection::outgoing)
    rules.push_back(network_->drop(there, here, ports));
  return combined(std::move(rules));
}

}  // namespace drydock::faults
