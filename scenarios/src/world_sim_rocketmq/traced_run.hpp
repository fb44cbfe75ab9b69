// What the JVMs of a run share, and what is the same for servers and clients.
#pragma once

#include "scenarios/src/rocketmq/machine_faults.hpp"
#include "scenarios/src/rocketmq/server_events.hpp"
#include "scenarios/src/traced/drill_node.hpp"
#include "scenarios/src/world_sim_rocketmq/broker_witness.hpp"

namespace drydock::scenarios {

// What belongs to one release or build.
struct TracedJars {
  std::string archive = {};  // The real path of the class archive, or empty.
  RealUse used = {};
};

struct TracedRun {
  DrillNodes& nodes;
  ServerGroup group;
  std::map<std::string, TracedJars> jars = {};  // By their class path.
  // If they are set, `class_lines` gets a line for each class that a JVM with these jars loads.
  std::vector<std::string>* class_lines = nullptr;
  const RocketMqInstall* listed = nullptr;
  std::map<std::string, std::int64_t> first_request_ns = {};  // By the name of a proxy.
  BrokerWitness* witness = nullptr;
};

class RocketMqNode : public DrillNode {
 protected:
  RocketMqNode(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec);
  ~RocketMqNode() = default;

  // Gets each line of output that is not about a garbage collection.
  virtual void take_own_line(const std::string& line) = 0;
  // Returns a JVM with this node's jars, but without a main class.
  sim::traced::Options jvm(bool has_timer_wheel) const;
  // Returns a text such as "exit status 1: ERROR".
  std::string text_of(sim::traced::Ending ending) const;

  TracedRun& run_;
  const ProgramSpec& spec_;
  const RocketMqInstall& install_;
  TracedJars& jars_;
  FailureLine failure_;
  MachineFaults machine_faults_;

 private:
  void take_line(int stream, const std::string& line) final;
};

// Each of these runs one incarnation.
Task<void> run_traced_server(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer);
Task<void> run_traced_client(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer);

}  // namespace drydock::scenarios
