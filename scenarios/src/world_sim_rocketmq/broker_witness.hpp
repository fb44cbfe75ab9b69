// Observes the brokers of a run of RocketMQ's jars. It must not change the run.
#pragma once

#include <string>
#include <string_view>

#include "scenarios/src/rocketmq/java_command.hpp"
#include "scenarios/src/world_sim/other_servers.hpp"
#include "sim/traced/program.hpp"

namespace drydock::scenarios {

// The references are valid only during the call.
struct BrokerStart {
  const ProgramSpec& spec;
  const RocketMqInstall& install;
  const sim::traced::Options& jvm;  // It has the jars, but no main class.
  const std::string& conf;          // The text of broker.conf.
  bool has_timer_wheel = false;
};

class BrokerWitness {
 public:
  virtual void starts(const BrokerStart& start) = 0;
  // The broker is about to make one of faults::kFileCalls. A fault at that crash point would begin
  // in this state.
  virtual void calls_file(const std::string& broker, std::string_view call,
                          std::string_view path) = 0;

 protected:
  ~BrokerWitness() = default;
};

// `servers` must come from use_jars, and the witness must outlive them.
void set_witness(OtherServers& servers, BrokerWitness& witness);

}  // namespace drydock::scenarios
