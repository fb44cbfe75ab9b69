#include "faults/on_linux/linux_injector.hpp"

#include <algorithm>
#include <array>

#include "faults/plan/catalogue.hpp"

namespace drydock::faults {

bool LinuxInjector::offers(FaultKind kind) {
  using enum FaultKind;
  constexpr std::array kOffered = {net_partition, host_power_loss, host_panic,  host_destroy,
                                   disk_hang,     disk_slow,       disk_error,  disk_flush_lie,
                                   disk_fill,     disk_wipe,       fs_read_only};
  return entry_of(kind).subject == Subject::process || std::ranges::count(kOffered, kind) > 0;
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
