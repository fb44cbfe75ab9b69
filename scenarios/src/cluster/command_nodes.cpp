#include "scenarios/src/cluster/command_nodes.hpp"

#include <fmt/format.h>

#include "engine/wire/endpoint_text.hpp"
#include "faults/plan/catalogue.hpp"
#include "reports/facts/assertions.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/cluster/cluster.hpp"
#include "scenarios/src/cluster/readiness.hpp"
#include "scenarios/src/drill/placeholders.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::size_t kLastLines = 4;
constexpr std::size_t kShownLineBytes = 240;
// The pause before a restart doubles with each crash, up to this time.
constexpr Duration kRestartPauseMax = Duration::s(16);
// After each start of a server, its ready_command is repeated with these times until it succeeds.
constexpr Duration kReadinessPause = Duration::ms(200);
constexpr Duration kReadinessLimit = Duration::s(10);

// The frames of a stack trace would push its message out of the last lines.
bool is_stack_frame(std::string_view line) {
  return line.starts_with('\t') || line.find_first_not_of(' ') == std::string_view::npos;
}

}  // namespace

CommandNode::CommandNode(CommandNodes& all, const CommandSpec& its_spec, Node& its_node,
                         reports::ProgramSummary& its_summary)
    : spec(its_spec), node(its_node), summary(its_summary), all_(all) {
  node.program = [this] { return next_incarnation(); };
  node.supervised = spec.restarts && !spec.moves;
  node.held = !spec.moves;
  for (const auto& [name, pattern] : spec.role_lines)
    role_patterns_.emplace_back(name, LinePattern(pattern));
  if (!spec.ready_line.empty()) ready_pattern_.emplace(spec.ready_line);
  for (const auto& [name, pattern] : spec.facts) {
    patterns_.emplace_back(name, LinePattern(pattern));
    all.facts[name].of_verifier = spec.role == CommandRole::verifier;
  }
}

bool CommandNode::launch() {
  if (node.alive() || !node.host.powered()) return false;
  node.held = false;
  all_.cluster_.supervisor.launch(node);
  return true;
}

ProgramSpec CommandNode::next_incarnation() {
  ended_early_ = false;
  launched_ns = all_.cluster_.world.timeline().now_ns();
  has_sign_ = spec.ready_port == 0 && !ready_pattern_ && spec.ready_command.empty();
  observer_ = nullptr;
  role_.clear();
  readiness_failure_.clear();
  status_.reset();
  hint_.clear();
  last_lines_.clear();
  ++summary.starts;
  return {.command = std::make_shared<const CommandProgram>(described())};
}

CommandProgram CommandNode::described() {
  Cluster& cluster = all_.cluster_;
  CommandProgram command{spec, {}, "127.0.0.1 localhost\n", *this};
  command.values[kIncarnationPlaceholder] = std::to_string(summary.starts);
  std::string& servers = command.values[kNameServersPlaceholder];
  for (const Endpoint server : cluster.name_servers)
    servers += fmt::format("{}{}:{}", servers.empty() ? "" : ";", address_text(server.address),
                           server.port);
  for (const auto& [name, host] : hosts_by_name(cluster.drill)) {
    const CommandSpec* const program = cluster.drill.application.program(name);
    const std::string address = address_text(
        program != nullptr && program->moves
            ? kFirstStableAddress + static_cast<std::uint32_t>(all_.named(name).node.index)
            : cluster.world.host(host).address());
    command.values[name + std::string(kAddressSuffix)] = address;
    command.hosts += fmt::format("{} {}\n", address, name);
  }
  return command;
}

bool CommandNode::is_current() const {
  return !spec.moves || &all_.cluster_.nodes.movable(node.index) == &node;
}

bool CommandNode::is_lost() const {
  return spec.moves ? all_.cluster_.deployment->store_destroyed(node) : node.host.destroyed();
}

// The HA modes follow a program by the events that a broker has.
void CommandNode::began(Observer& observer) {
  observer_ = &observer;
  if (spec.moves) observer.event(EventName::broker_loading, 0, 0);
  if (spec.ready_command.empty()) return;
  const Program waiting = [this, &process = *node.process](Context& context) {
    return await_readiness(context, process);
  };
  all_.cluster_.supervisor.run_tool(node.host, "readiness", {waiting});
}

void CommandNode::show_sign() {
  if (std::exchange(has_sign_, true) || !spec.moves) return;
  observer_->event(EventName::serving_started,
                   static_cast<std::int64_t>(node.process->id().value()), 0);
}

void CommandNode::listens(std::uint16_t port) {
  if (port == spec.ready_port) show_sign();
}

Task<Result<void>> CommandNode::ask(Context& context, Deadline deadline) {
  const ProcessHandle* const asked = observer_ == nullptr ? nullptr : node.process;
  CommandProgram server = described();
  const ReadinessAnswer answer = co_await ask_readiness(context, all_.cluster_.supervisor,
                                                        node.host, std::move(server), deadline);
  if (asked == nullptr || asked != node.process || !asked->alive()) co_return answer.result;
  readiness_failure_ = answer.failure;
  if (answer.result) show_sign();
  co_return answer.result;
}

Task<void> CommandNode::await_readiness(Context& context, const ProcessHandle& process) {
  for (;;) {
    Result<void> slept = co_await sleep_for(context.clock, kReadinessPause);
    if (!slept || !process.alive() || has_sign_) co_return;
    [[maybe_unused]] Result<void> ready =
        co_await ask(context, context.clock.now() + kReadinessLimit);
  }
}

void CommandNode::take_role(const std::string& line) {
  const std::string* found = nullptr;
  for (const auto& [name, pattern] : role_patterns_) {
    if (!pattern.find(line)) continue;
    if (found != nullptr && all_.failure.empty()) {
      all_.failure = fmt::format(
          "a line of {} shows both roles {} and {}; make their patterns more specific. {}",
          spec.name, *found, name, last_lines());
    }
    found = &name;
    all_.shown_roles.insert(name);
  }
  if (found != nullptr && std::exchange(role_, *found) != *found)
    role_number_ = ++all_.roles_shown_;
}

void CommandNode::reported(const std::string& line) {
  const std::int64_t now_ns = all_.cluster_.world.timeline().now_ns();
  if (reports::take_assertion(line, spec.name, now_ns, all_.assertions) || !all_.failure.empty())
    return;
  all_.failure = fmt::format("{} wrote a line to its file of assertions that cannot be read: {}",
                             spec.name, line.substr(0, kShownLineBytes));
}

bool CommandNode::is_ready() const {
  if (spec.role != CommandRole::server) return has_sign_ && status_ == 0 && !node.alive();
  return has_sign_ && node.alive() && !node.process->ending() && !node.process->terminating();
}

std::string CommandNode::last_lines() const {
  if (last_lines_.empty()) return "It printed nothing";
  return fmt::format("Its last lines were: \"{}\"", fmt::join(last_lines_, "\", \""));
}

std::string CommandNode::ending_text() const {
  return fmt::format("it ended with status {}. {}{}", status_.value_or(0), hint_, last_lines());
}

std::string CommandNode::obstacle() const {
  if (!node.host.powered()) return "its host is powered off";
  if (status_.value_or(0) != 0 || (status_ && spec.role == CommandRole::server))
    return ending_text();
  if (!status_ && !node.alive()) return "it was killed. " + last_lines();
  if (has_sign_) return "it has not exited. " + last_lines();
  if (!spec.ready_command.empty()) {
    return fmt::format("its command in 'ready' {}. {}",
                       readiness_failure_.empty() ? "has not ended yet" : readiness_failure_,
                       last_lines());
  }
  if (spec.ready_port != 0)
    return fmt::format("it did not listen on port {}. {}", spec.ready_port, last_lines());
  return fmt::format("no line matched '{}'. {}", spec.ready_line, last_lines());
}

void CommandNode::printed(int stream, const std::string& line, const Secrets& secrets) {
  const std::int64_t now_ns = all_.cluster_.world.timeline().now_ns();
  std::string shown = secrets.hidden(line);
  if (shown.size() > kShownLineBytes) shown.replace(kShownLineBytes, std::string::npos, "...");
  if (all_.on_line) all_.on_line({now_ns, spec.name, shown});
  if (!is_stack_frame(line)) last_lines_.push_back(std::move(shown));
  if (last_lines_.size() > kLastLines) last_lines_.pop_front();
  try {
    if (!has_sign_ && ready_pattern_ && ready_pattern_->find(line)) show_sign();
    take_role(line);
    // A verifier's pattern often takes any line, so its warnings must not count.
    if (spec.role == CommandRole::verifier && stream != 1) return;
    for (const auto& [name, pattern] : patterns_) {
      const std::optional<LinePattern::Match> match = pattern.find(line);
      if (!match) continue;
      if (match->has_another && all_.failure.empty()) {
        all_.failure = fmt::format(
            "the pattern of {} matches several times in a line of {}; print one key in each line, "
            "or add the text around the key to the pattern. {}",
            name, spec.name, last_lines());
      }
      all_.facts.at(name).add(
          {secrets.hidden(match->key), secrets.hidden(match->group), now_ns, spec.name});
      all_.cluster_.wire.aims.reach({faults::ProgramPoint::Kind::fact, name}, spec.name);
    }
  } catch (const std::runtime_error&) {
    all_.failure = fmt::format(
        "a pattern of {} takes too many steps; remove its nested repetitions", spec.name);
  }
}

void CommandNode::will_sync() { all_.cluster_.wire.aims.reach_effect(spec.name); }

bool CommandNode::take_due_fault() { return all_.cluster_.wire.aims.take_due(); }

void CommandNode::exited(int status, const std::string& hint) {
  status_ = status;
  hint_ = hint.empty() ? "" : hint + " ";
}

void CommandNode::child_failed(const std::string& what) {
  ++summary.crashes;
  summary.last_crash = what;
}

void CommandNode::ended() {
  Cluster& cluster = all_.cluster_;
  ended_early_ = !node.process->terminating();
  ended_ns = cluster.world.timeline().now_ns();
  if (spec.moves && is_current()) cluster.events.exited(node.index);
  // Only a kill on a working host and network surely closes the connections.
  const bool may_be_unnoticed =
      !cluster.faults.statuses().empty() &&
      std::ranges::any_of(cluster.cell.faults, [](const FaultSpec& fault) {
        const faults::Subject subject = entry_of(fault.kind).subject;
        return subject == faults::Subject::host || subject == faults::Subject::links ||
               subject == faults::Subject::node;
      });
  cluster.wire.work.ended(spec.name, node.incarnations, may_be_unnoticed,
                          cluster.world.timeline().now_ns());
  if (spec.role == CommandRole::step && !is_ready())
    all_.failed_steps.push_back(
        fmt::format("the step {} did not succeed: {}", spec.name, obstacle()));
  if (on_end_) std::exchange(on_end_, nullptr)();
  if (spec.role == CommandRole::step || spec.role == CommandRole::verifier) return;
  if (!status_ || node.process->terminating()) return;  // A fault or the end of the load did that.
  if (spec.role != CommandRole::server && is_ready()) {
    node.held = true;
    return;
  }
  if (cluster.faults.latest_began_ns() < 0 && !all_.power_lost_ns) {
    const bool has_finished = spec.role == CommandRole::server && status_ == 0;
    if (all_.failure.empty()) {
      all_.failure = fmt::format(
          "{} failed before any fault: {}{}", spec.name, obstacle(),
          has_finished ? ". A program that is meant to end needs the role setup or client" : "");
    }
    return;
  }
  // A client may rightly report that some of its requests have failed.
  if (spec.role == CommandRole::server) {
    child_failed(ending_text());
    all_.crashes.push_back({spec.name, launched_ns, ended_ns, has_sign_});
  }
  const std::int64_t doublings = std::min<std::int64_t>(summary.starts - 1, 10);
  cluster.supervisor.start_soon(
      node, std::min(Duration::s(std::int64_t{1} << doublings), kRestartPauseMax));
}

CommandNodes::CommandNodes(Cluster& cluster) : cluster_(cluster) {
  // Both lists of programs are sorted by name.
  std::size_t moving = 0;
  for (const CommandSpec& spec : cluster.drill.application.programs) {
    Node& node =
        cluster.nodes.add(NodeKind::command, spec.name, "program", cluster.world.host(spec.host));
    node.moves = spec.moves;
    if (spec.moves) node.index = moving++;
    nodes_.emplace_back(*this, spec, node, summaries_[spec.name] = {spec.name});
  }
}

void CommandNodes::add_spare(Node& spare) {
  const CommandNode& first = named(spare.name);
  nodes_.emplace_back(*this, first.spec, spare, first.summary);
}

CommandNode& CommandNodes::of(const Node& node) {
  return *std::ranges::find(nodes_, &node, [](const CommandNode& each) { return &each.node; });
}

const Node* CommandNodes::with_role(const std::string& role) const {
  const CommandNode* latest = nullptr;
  for (const CommandNode& each : all()) {
    if (each.role_ != role || !each.node.alive() || each.node.process->ending()) continue;
    if (latest == nullptr || each.role_number_ > latest->role_number_) latest = &each;
  }
  return latest == nullptr ? nullptr : &latest->node;
}

const CommandNode& CommandNodes::named(const std::string& name) const {
  return *std::ranges::find_if(nodes_, [&name](const CommandNode& each) {
    return each.spec.name == name && each.is_current();
  });
}

void CommandNodes::process_ended(const ProcessHandle& process) {
  for (CommandNode& each : nodes_) {
    if (each.node.process == &process) each.ended();
  }
}

std::optional<faults::Undo> CommandNodes::apply(const faults::Hit& hit) {
  if (hit.fault.kind != faults::FaultKind::operator_run) return std::nullopt;
  for (CommandNode& each : nodes_) {
    if (each.spec.name != hit.target || !each.launch()) continue;
    each.on_end_ = hit.completed;
    return faults::permanent(true);
  }
  return faults::permanent(false);
}

}  // namespace drydock::scenarios
