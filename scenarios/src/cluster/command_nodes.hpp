// The user's own programs in a cluster: when they start, whether they are ready, and what they have
// printed. run/application_run takes them through the phases.
#pragma once

#include <deque>

#include "reports/facts/facts.hpp"
#include "reports/record/run_timeline.hpp"
#include "scenarios/src/cluster/nodes.hpp"
#include "scenarios/src/drill/line_pattern.hpp"
#include "scenarios/src/world/command.hpp"

namespace drydock::scenarios {

class Cluster;
class CommandNodes;

class CommandNode final : CommandWatcher {
 public:
  CommandNode(CommandNodes& all, const CommandSpec& its_spec, Node& its_node);

  // Starts a new incarnation. Returns false if one is alive, or if the host is powered off.
  bool launch();
  // Returns true if a server is running and has shown its sign, or if another program has exited
  // with 0 after showing it.
  bool is_ready() const;
  // These two say how the latest incarnation has ended, unless the end of the load has stopped it.
  bool was_killed() const { return ended_early_ && !status_; }
  bool has_left_load() const { return ended_early_ && status_ && spec.role == CommandRole::client; }
  // Returns why it is not ready, with its last lines.
  std::string obstacle() const;
  // Returns a sentence with its last lines.
  std::string last_lines() const;

  const CommandSpec& spec;
  Node& node;
  std::int64_t launched_ns = 0;
  reports::ProgramSummary summary;

 private:
  friend class CommandNodes;

  ProgramSpec next_incarnation();
  void ended();
  std::string ending_text() const;
  void printed(int stream, const std::string& line, const Secrets& secrets) override;
  void listens(std::uint16_t port) override { has_sign_ = has_sign_ || port == spec.ready_port; }
  void will_sync() override;
  bool take_due_fault() override;
  void exited(int status, const std::string& hint) override;
  void child_failed(const std::string& what) override;

  CommandNodes& all_;
  std::optional<LinePattern> ready_pattern_;
  std::vector<std::pair<std::string, LinePattern>> patterns_;
  std::function<void()> on_end_;  // It ends the fault that has started a step.
  // The rest is about the latest incarnation.
  bool ended_early_ = false;
  bool has_sign_ = false;
  std::optional<int> status_;
  std::string hint_;
  std::deque<std::string> last_lines_;
};

class CommandNodes {
 public:
  // Adds a node for each program of the drill, and starts none.
  explicit CommandNodes(Cluster& cluster);

  std::deque<CommandNode>& all() { return nodes_; }
  const std::deque<CommandNode>& all() const { return nodes_; }
  const CommandNode& named(const std::string& name) const;
  void process_ended(const ProcessHandle& process);
  // Applies operator.run, and returns nothing for other faults.
  std::optional<faults::Undo> apply(const faults::Hit& hit);

  reports::Facts facts;
  // If it is not empty, it says which program has failed before any fault.
  std::string failure;
  std::vector<std::string> failed_steps;
  bool has_lost_power = false;  // The final power loss of after_power_loss has come.
  // If it is set, it gets every line.
  std::function<void(reports::TimelineLine)> on_line;

 private:
  friend class CommandNode;

  Cluster& cluster_;
  std::deque<CommandNode> nodes_;
};

}  // namespace drydock::scenarios
