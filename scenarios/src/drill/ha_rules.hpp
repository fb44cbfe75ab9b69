// What an HA mode adds to reading a scenario and expanding it into cells. The rest of a mode is in
// scenarios/src/ha/ha_mode.hpp.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/configuration.hpp"
#include "scenarios/src/drill/drill.hpp"

namespace drydock::scenarios {

class JsonAt;

// Returns true if a file, the scenario or the command line sets this key for the broker with this
// index, so that its value is not a default.
using IsGiven = std::function<bool(std::size_t broker, std::string_view key)>;

class HaRules {
 public:
  virtual ~HaRules() = default;

  // Returns the mode's name for messages, as in "a NAME broker".
  virtual std::string_view name() const = 0;
  // Returns the key of a broker in the topology that selects this mode and holds its settings. The
  // default mode returns an empty string.
  virtual std::string_view section() const = 0;
  // Reads that key. The hosts, the shared disks and the earlier brokers have been read. A mode
  // stores its settings in BrokerSpec::ha_settings.
  virtual void read_section(const JsonAt& /*json*/, const Drill& /*drill*/,
                            BrokerSpec& /*broker*/) const {}

  // Returns the key of the topology that selects this mode, if no key of a broker does. The mode
  // reads that key in `complete`.
  virtual std::string_view topology_section() const { return ""; }
  // Adds the defaults of these keys to a topology whose brokers and name servers have hosts.
  // `movable` has the brokers, or else the programs.
  virtual void fill_defaults(nlohmann::ordered_json& /*topology*/,
                             nlohmann::ordered_json& /*movable*/) const {}
  // Returns true if one of the user's programs can have the mode's section, in place of a broker.
  virtual bool moves_programs() const { return false; }
  // Checks such a program, and adds what the mode decides. `placed` has its section.
  virtual void complete_program(const JsonAt& /*json*/, const BrokerSpec& /*placed*/,
                                CommandSpec& /*program*/) const {}
  // Returns where a scenario selects the mode, for messages such as "add fencing to a broker".
  std::string selector_text() const {
    return section().empty() ? "/topology/" + std::string(topology_section())
                             : std::string(section()) + " to a broker";
  }
  // Returns true if the mode only runs brokers, so that another mode can replicate between them. It
  // then becomes Drill::platform, and its Deployment contains that of Drill::ha.
  virtual bool is_platform() const { return false; }
  // Returns true if the topology gives only the first roles, and brokerRole means nothing.
  virtual bool elects_masters() const { return false; }
  // Returns the host of a process that has one of the mode's own roles at the start, or "".
  virtual std::string host_with_role(const Drill& /*drill*/, const std::string& /*role*/) const {
    return "";
  }

  // The loader calls the next three methods on every mode, so that a mode can also refuse its own
  // features in a drill of another mode.

  // Checks the whole topology, and adds the mode's programs to it.
  virtual void complete(const JsonAt& /*topology*/, Drill& /*drill*/) const {}
  virtual void check_load(const JsonAt& /*load*/, const Drill& /*drill*/) const {}
  virtual void check_fault(const JsonAt& /*json*/, const FaultSpec& /*fault*/,
                           const Drill& /*drill*/) const {}

  // Return true if only this mode has the seeded bug, the crash point or the metric.
  virtual bool owns_bug(SeededBug /*bug*/) const { return false; }
  virtual bool owns_point(CrashPoint /*point*/) const { return false; }
  virtual bool owns_metric(reports::Metric /*metric*/) const { return false; }
  // Returns true if an event or a crash point with this name comes from a program that stays
  // Drydock's own when the servers are RocketMQ's.
  virtual bool is_of_own_program(std::string_view /*name*/) const { return false; }
  // Returns the settings of the mode's servers that only RocketMQ obeys, as KEY=VALUE. The others
  // depend on the first.
  virtual std::vector<std::string> real_only_settings(const Drill& /*drill*/) const { return {}; }
  // Returns the names of RocketMQ's servers that the mode has besides brokers and name servers.
  virtual std::vector<std::string> further_servers(const Drill& /*drill*/) const { return {}; }
  // Returns true if the broker may ever run on this host.
  virtual bool runs_on(const BrokerSpec& broker, const std::string& host) const {
    return broker.host == host;
  }

  // Changes the brokers' configurations of a cell, after all of the user's settings are applied.
  virtual void configure(const Drill& /*drill*/, std::vector<BrokerConfiguration>& /*brokers*/,
                         const IsGiven& /*is_given*/) const {}
  // Returns false if flushDiskType does not decide what SEND_OK means.
  virtual bool obeys_flush_type() const { return true; }
  // Returns what a group with this master guarantees beyond its flush type, for the reports.
  virtual std::vector<std::string> guarantees(const Drill& /*drill*/,
                                              const BrokerConfiguration& /*master*/) const {
    return {};
  }
};

// With elections, a promotion does not answer a failure. It causes an outage of its own.
inline bool is_switchover(const Drill& drill, faults::FaultKind kind) {
  return kind == faults::FaultKind::operator_promote && drill.ha != nullptr &&
         drill.ha->elects_masters();
}

// Returns the drill's HA mode, and then its platform if that is another mode.
template <class Mode = HaRules>
std::vector<const Mode*> modes_of(const Drill& drill) {
  std::vector<const Mode*> modes;
  if (drill.ha != nullptr) modes.push_back(static_cast<const Mode*>(drill.ha));
  if (drill.platform != nullptr && drill.platform != drill.ha)
    modes.push_back(static_cast<const Mode*>(drill.platform));
  return modes;
}

}  // namespace drydock::scenarios
