// The part of a running cluster that belongs to its HA mode. HaMode::deploy makes one per run,
// after the brokers are in the node table and before anything starts. The defaults describe brokers
// that stay on their hosts and keep their roles.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "faults/schedule/targets.hpp"
#include "reports/record/final_store.hpp"
#include "reports/record/run_result.hpp"
#include "reports/rto/stages.hpp"
#include "scenarios/src/cluster/nodes.hpp"

namespace drydock::scenarios {

// When the phases of a run began, in nanoseconds since its start.
struct PhaseTimes {
  std::int64_t warm_ns = 0;
  std::int64_t inject_ns = 0;
  std::int64_t hold_ns = 0;
  std::int64_t heal_ns = 0;
  std::int64_t settle_ns = 0;  // The end of the load.
  std::int64_t judge_ns = 0;
  bool load_ended_early =
      false;  // The clients of the user's application have exited by themselves.
};

class Deployment {
 public:
  virtual ~Deployment() = default;

  // Starts the mode's own programs, after the supervised servers.
  virtual void start() {}
  virtual void process_ended(const ProcessHandle& /*process*/) {}
  // A platform calls this before each start of a broker. The node has just got a new `program`, and
  // it may have replaced another node with the same index.
  virtual void adopt(Node& /*broker*/) {}
  // Returns false while a failover is in progress or due.
  virtual bool settled() const { return true; }
  virtual std::string why_unsettled() const { return "a takeover or a failback never completes"; }
  // Returns what keeps the mode from starting a broker, or an empty string.
  virtual std::string why_not_started() const { return ""; }
  // Returns the node that a selector means if the mode decides that, and otherwise null.
  virtual const Node* selected(const faults::Selector& /*selector*/) const { return nullptr; }
  // Returns what a serving broker still lacks before the load may start, or an empty string.
  // `topics_created_ns` is when the preparation last created topics.
  virtual std::string why_not_in_sync(const Node& /*broker*/,
                                      std::int64_t /*topics_created_ns*/) const {
    return "";
  }
  // Returns true if a client that connects to `endpoint` reaches this broker.
  virtual bool listens_at(const Node& broker, Endpoint endpoint) const {
    return broker.host.address() == endpoint.address;
  }

  // Applies one of the mode's own faults. Returns nothing for a fault of another kind.
  virtual std::optional<faults::Undo> apply(const faults::Hit& /*hit*/) { return std::nullopt; }
  // Returns when a broker that kept serving after it was told to stop was last killed, or the
  // current time if one is still serving, or -1. Earlier sends do not show that writes have
  // resumed.
  virtual std::int64_t delayed_stop_ns() const { return -1; }
  // Implement the methods of faults::Targets with the same names.
  virtual std::string preferred_target(const faults::Fault& /*fault*/) const { return ""; }
  virtual std::vector<std::string> volumes(const std::string& /*host*/,
                                           const faults::Selector& /*selector*/) const {
    return {};
  }

  // Returns true if the disk with this broker's store is permanently lost.
  virtual bool store_destroyed(const Node& broker) const { return broker.host.destroyed(); }
  // Returns the times at which the broker was found without its store, although its disk may exist.
  virtual std::vector<std::int64_t> erasures_ns(std::size_t /*broker*/) const { return {}; }
  // Returns the note for a group whose stores are all destroyed.
  virtual std::string destroyed_note(const std::string& group) const {
    return "every host that stored the messages of " + group + " was destroyed";
  }
  // If a group has permanently lost the ability to elect a master, returns the serving broker whose
  // store is read instead. Otherwise returns null.
  virtual const Node* survivor(std::int32_t /*group*/) const { return nullptr; }
  // Corrects the hosts of the masters' incarnations, if brokers move between hosts.
  virtual void place(std::vector<reports::MasterLife>& /*lives*/) const {}
  // Adds the mode's failovers to a result that has its faults.
  virtual void record(const PhaseTimes& /*times*/, reports::RunResult& /*run*/) const {}
  // Refines the stages of the outage from `fault_ns` to `served_ns`. Called after `record`.
  virtual void refine_stages(const reports::RunResult& /*run*/, std::int64_t /*fault_ns*/,
                             std::int64_t /*served_ns*/, reports::StageTimes& /*ends*/) const {}
  // Returns the detailed stages from `fault_ns` until a broker served, if the mode's own failover
  // ended that outage. Otherwise returns an empty timeline. Called after `record`.
  virtual reports::StageTimeline failover_timeline(const reports::RunResult& /*run*/,
                                                   std::int64_t /*fault_ns*/,
                                                   std::int64_t /*served_ns*/) const {
    return {};
  }
  // Returns when the failover began that has made this broker or program serve at `serving_ns`, if
  // the mode knows its cause. Called after `record`.
  virtual std::optional<std::int64_t> failover_began_ns(const reports::RunResult& /*run*/,
                                                        const std::string& /*name*/,
                                                        std::int64_t /*serving_ns*/) const {
    return std::nullopt;
  }
  // Runs the mode's own checkers on a result that has its losses.
  virtual void check(reports::RunResult& /*run*/) const {}
};

}  // namespace drydock::scenarios
