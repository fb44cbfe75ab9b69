// The cluster as the scheduler of faults sees it.
#pragma once

#include "faults/schedule/targets.hpp"

namespace drydock::scenarios {

class Cluster;

class Selectors final : public faults::Targets {
 public:
  explicit Selectors(Cluster& cluster) : cluster_(cluster) {}

  std::string process_meant(const faults::Selector& selector) override;
  std::string host_meant(const faults::Selector& selector) override;
  bool may_be_vacant(const faults::Selector& selector) override;
  std::vector<std::string> hosts_labelled(const std::string& label) override;
  std::vector<std::string> neighbours(const std::string& host) override;
  std::vector<std::string> processes_on(const std::string& host) override;
  std::string preferred_target(const faults::Fault& fault) override;
  std::vector<std::string> volumes(const std::string& host,
                                   const faults::Selector& selector) override;
  std::vector<std::uint16_t> ports_of(faults::Traffic traffic) override;
  std::int64_t level_of(faults::Gauge gauge) override;
  faults::ProcessHandle* process(const std::string& name) override;
  void terminate(const std::string& name) override;
  void aim(const faults::ProgramPoint& point, const std::string& target, std::uint64_t times,
           Wakeup& wakeup) override;
  void restart(const std::string& name) override;
  std::optional<faults::Undo> apply(const faults::Hit& hit) override;

 private:
  Cluster& cluster_;
};

}  // namespace drydock::scenarios
