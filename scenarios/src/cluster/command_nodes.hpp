// The user's own programs in a cluster: when they start, whether they are ready, and what they have
// printed. run/application_run takes them through the phases.
#pragma once

#include <deque>
#include <ranges>

#include "reports/facts/facts.hpp"
#include "reports/record/run_timeline.hpp"
#include "scenarios/src/cluster/nodes.hpp"
#include "scenarios/src/drill/line_pattern.hpp"
#include "scenarios/src/world/command.hpp"

namespace drydock::scenarios {

class Cluster;
class CommandNodes;

// A program that moves has one of these on each of its hosts, and they share the summary.
class CommandNode final : CommandWatcher {
 public:
  CommandNode(CommandNodes& all, const CommandSpec& its_spec, Node& its_node,
              reports::ProgramSummary& its_summary);

  // Starts a new incarnation. Returns false if one is alive, or if the host is powered off.
  bool launch();
  // Returns true if a server is running and has shown its sign, or if another program has exited
  // with 0 after showing it.
  bool is_ready() const;
  // Returns true if it cannot run again, because its host or its shared disk is destroyed.
  bool is_lost() const;
  // Returns true if the program's name means this node.
  bool is_current() const;
  // Runs the ready_command, on behalf of a process on the same host. Errors: timed_out, io_error.
  Task<Result<void>> ask(Context& context, Deadline deadline);
  ProgramSpec next_incarnation();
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
  std::int64_t ended_ns = -1;
  reports::ProgramSummary& summary;

 private:
  friend class CommandNodes;

  CommandProgram described();
  void show_sign();
  void take_role(const std::string& line);
  Task<void> await_readiness(Context& context, const ProcessHandle& process);
  void ended();
  void began(Observer& observer) override;
  void reported(const std::string& line) override;
  std::string ending_text() const;
  void printed(int stream, const std::string& line, const Secrets& secrets) override;
  void listens(std::uint16_t port) override;
  void will_sync() override;
  bool take_due_fault() override;
  void exited(int status, const std::string& hint) override;
  void child_failed(const std::string& what) override;

  CommandNodes& all_;
  std::optional<LinePattern> ready_pattern_;
  std::vector<std::pair<std::string, LinePattern>> patterns_;
  std::vector<std::pair<std::string, LinePattern>> role_patterns_;
  std::function<void()> on_end_;  // It ends the fault that has started a step.
  // The rest is about the latest incarnation.
  bool ended_early_ = false;
  bool has_sign_ = false;
  std::optional<int> status_;
  Observer* observer_ = nullptr;
  std::string role_;
  std::int64_t role_number_ = 0;  // It is higher if the role was shown later.
  std::string readiness_failure_;
  std::string hint_;
  std::deque<std::string> last_lines_;
};

// A server has ended by itself, after a fault had begun.
struct ServerCrash {
  std::string program;
  std::int64_t launched_ns = 0;
  std::int64_t at_ns = 0;
  bool was_ready = false;
};

class CommandNodes {
 public:
  // Adds a node for each program of the drill, and starts none.
  explicit CommandNodes(Cluster& cluster);

  // Adds a further node of a program that moves.
  void add_spare(Node& spare);

  // These two return the current node of each program.
  auto all() { return std::views::filter(nodes_, &CommandNode::is_current); }
  auto all() const { return std::views::filter(nodes_, &CommandNode::is_current); }
  const CommandNode& named(const std::string& name) const;
  CommandNode& of(const Node& node);
  // Returns the living program that has most recently taken this role, or null.
  const Node* with_role(const std::string& role) const;
  void process_ended(const ProcessHandle& process);
  // Applies operator.run, and returns nothing for other faults.
  std::optional<faults::Undo> apply(const faults::Hit& hit);

  reports::Facts facts;
  std::vector<reports::AssertionReport> assertions;
  // If it is not empty, it says which program has failed before any fault.
  std::string failure;
  std::vector<std::string> failed_steps;
  std::set<std::string> shown_roles;
  std::vector<ServerCrash> crashes;
  std::optional<std::int64_t> power_lost_ns;  // When the final power loss of after_power_loss came.
  // If it is set, it gets every line.
  std::function<void(reports::TimelineLine)> on_line;

 private:
  friend class CommandNode;

  Cluster& cluster_;
  std::map<std::string, reports::ProgramSummary> summaries_;
  std::deque<CommandNode> nodes_;
  std::int64_t roles_shown_ = 0;
};

}  // namespace drydock::scenarios
