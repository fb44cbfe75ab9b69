#include "scenarios/src/run/application_run.hpp"

#include <fmt/format.h>

#include "reports/facts/checks.hpp"
#include "scenarios/src/drill/units.hpp"

namespace drydock::scenarios {
namespace {

constexpr Duration kApplicationTick = Duration::ms(50);
constexpr Duration kReadyLimit = Duration::s(120);
constexpr Duration kClientGrace = Duration::s(10);  // From SIGTERM to SIGKILL.
// A push consumer commits its offsets this often (persistConsumerOffsetInterval).
constexpr Duration kQuietTime = Duration::s(5);
constexpr Duration kRoundPause = Duration::s(15);
// After a crash, the load continues for this time to see whether it repeats.
constexpr Duration kCrashWatch = Duration::s(30);
// A verifier can fail because it meets a lock of the application.
constexpr int kFailedRoundsMax = 3;

}  // namespace

std::vector<reports::FactCheck> checks_of(const Cluster& cluster) {
  const auto applying = [&cluster](bool with_any_fault) {
    std::vector<reports::FactCheck> checks = cluster.drill.application.checks;
    std::erase_if(checks, [&](reports::FactCheck check) {
      if (with_any_fault) check.cells.erase(kFaultAxis);
      return !std::ranges::includes(cluster.cell.id, check.cells);
    });
    return checks;
  };
  std::vector<reports::FactCheck> checks = applying(false);
  // The run without faults is the control of the others, so it needs their checks.
  if (checks.empty() && cluster.cell.faults.empty()) checks = applying(true);
  return checks;
}

std::set<std::string> progress_facts_of(const Cluster& cluster) {
  std::set<std::string> names;
  for (const reports::FactCheck& check : checks_of(cluster)) {
    for (const std::string& name : {check.fact, check.in}) {
      for (const CommandSpec* const source : cluster.drill.application.sources_of(name)) {
        if (check.at_least > 0 &&
            (source->role == CommandRole::server || source->role == CommandRole::client))
          names.insert(name);
      }
    }
  }
  return names;
}

std::vector<KeyStream> streams_of(const Cluster& cluster, const std::string& fact) {
  const reports::Fact& whole = cluster.commands.facts.at(fact);
  if (!cluster.drill.has_only_programs() || whole.of_verifier) return {};
  std::vector<KeyStream> streams = {{fact, whole, 0}};
  const std::vector<const CommandSpec*> sources = cluster.drill.application.sources_of(fact);
  for (const CommandSpec* const source : sources) {
    const CommandNode& program = cluster.commands.named(source->name);
    const bool is_client = source->role == CommandRole::client;
    const bool has_ended = is_client && (program.was_killed() || program.has_left_load());
    const std::int64_t until_ns = has_ended ? program.ended_ns : INT64_MAX;
    streams.front().until_ns = std::max(streams.front().until_ns, until_ns);
    if (!is_client || sources.size() == 1) continue;
    streams.push_back({fmt::format("{} from {}", fact, source->name), {}, until_ns});
    for (const reports::FactLine& line : whole.lines()) {
      if (line.program == source->name) streams.back().keys.add(line);
    }
  }
  return streams;
}

ApplicationRun::ApplicationRun(Cluster& cluster)
    : Wakeup([](Wakeup& self) { static_cast<ApplicationRun&>(self).tick(); }, EventKind::host, 0),
      cluster_(cluster),
      commands_(cluster.commands),
      checks_(checks_of(cluster)),
      progress_facts_(progress_facts_of(cluster)) {}

void ApplicationRun::check() const {
  if (commands_.failure.empty()) return;
  std::string text = commands_.failure;
  const auto& refused = cluster_.wire.work.refused_requests();
  if (!refused.empty() && !cluster_.experiment.world().rocketmq) {
    text +=
        fmt::format(". {} has used the request {}, which the model lacks; use --world sim-rocketmq",
                    refused.begin()->second, refused.begin()->first);
  }
  for (const auto& [program, what] : cluster_.wire.keeper.ledger().undecoded)
    text += fmt::format(
        ". {} uses {}, which is not checked, and which the simulated servers do not accept",
        program, what);
  throw ProgramFailed(text);
}

void ApplicationRun::start() { tick(); }

void ApplicationRun::tick() {
  for (const CommandNode& each : commands_.all()) {
    const bool works = each.spec.role == CommandRole::client ? each.node.alive() : each.is_ready();
    cluster_.wire.aims.follow(each.spec.name, each.node.incarnations, works);
  }
  if (stage_ == Stage::starting) start_due_programs();
  if (stage_ == Stage::stopping && now_ns() > changed_ns_ + kClientGrace.count_ns()) {
    for (CommandNode& each : commands_.all()) {
      if (each.spec.role == CommandRole::client && each.node.alive()) each.node.process->kill();
    }
  }
  if (stage_ == Stage::dark) {
    set_power(true);
    wait_from_now();
  } else if (stage_ == Stage::waiting) {
    if ((now_ns() >= round_ns_ && can_verify()) || now_ns() >= deadline_ns_) begin_round();
  } else if (stage_ == Stage::verifying) {
    const Duration limit = cluster_.drill.phases.judge.at_most;
    if (!runs(CommandRole::verifier) || now_ns() > round_ns_ + limit.count_ns()) end_round();
  }
  if (stage_ != Stage::over) cluster_.world.timeline().after(*this, kApplicationTick);
}

void ApplicationRun::start_due_programs() {
  const auto is_ready = [this](const std::string& name) {
    return commands_.named(name).is_ready();
  };
  for (CommandNode& each : commands_.all()) {
    if (!each.spec.precedes_load()) continue;
    // An HA mode starts its program again and again.
    const std::int64_t began_ns = each.spec.moves ? 0 : each.launched_ns;
    if (each.summary.starts == 0 && !each.spec.moves) {
      if (std::ranges::all_of(each.spec.after, is_ready)) each.launch();
    } else if (!has_started(each) && now_ns() > began_ns + kReadyLimit.count_ns() &&
               commands_.failure.empty()) {
      commands_.failure = fmt::format("{} was not ready after {}: {}", each.spec.name,
                                      text_of(kReadyLimit), each.obstacle());
    }
  }
}

bool ApplicationRun::has_started(const CommandNode& program) const {
  return program.is_ready() && (!program.spec.moves || cluster_.deployment->settled());
}

bool ApplicationRun::has_started() const {
  return std::ranges::all_of(commands_.all(), [this](const CommandNode& each) {
    return !each.spec.precedes_load() || has_started(each);
  });
}

void ApplicationRun::start_clients() {
  if (!has_started()) throw ProgramFailed("the programs did not get ready");
  stage_ = Stage::load;
  for (CommandNode& each : commands_.all()) {
    if (each.spec.role == CommandRole::client) each.launch();
  }
}

bool ApplicationRun::runs(CommandRole role) const {
  return std::ranges::any_of(commands_.all(), [role](const CommandNode& each) {
    const bool returns = each.spec.restarts && !each.node.held && !each.node.host.destroyed();
    return each.spec.role == role && (each.node.alive() || returns);
  });
}

// Nothing starts a server again that has no restarts, or that has lost its host.
bool ApplicationRun::are_servers_ready() const {
  return std::ranges::all_of(commands_.all(), [](const CommandNode& each) {
    return each.spec.role != CommandRole::server || each.is_ready() || !each.spec.restarts ||
           each.is_lost();
  });
}

bool ApplicationRun::has_new_messages(std::int64_t since_ns) const {
  if (!is_judged_by_messages()) return true;
  const LedgerKeeper& keeper = cluster_.wire.keeper;
  return keeper.latest_send_ns() > since_ns &&
         (keeper.latest_delivery_ns() < 0 || keeper.latest_delivery_ns() > since_ns);
}

bool ApplicationRun::has_first_keys() const {
  // A consumer can miss its first rebalance, and the next one comes 20 s later.
  const reports::MessageLedger& ledger = cluster_.wire.keeper.ledger();
  const auto waits = [&](const reports::FollowedReader& reader) {
    return !cluster_.wire.work.groups().contains(reader.group) &&
           std::ranges::count(ledger.messages, reader.topic, &reports::FollowedMessage::topic) > 0;
  };
  if (!has_new_messages(-1) || std::ranges::any_of(ledger.readers, waits)) return false;
  return std::ranges::all_of(progress_facts_, [this](const std::string& name) {
    return commands_.facts.at(name).keys() > 0;
  });
}

bool ApplicationRun::has_resumed(std::int64_t since_ns) const {
  if (!are_servers_ready() || runs(CommandRole::step)) return false;
  if (cluster_.drill.application.has(CommandRole::client) && !runs(CommandRole::client))
    return true;
  return has_new_messages(since_ns) &&
         std::ranges::all_of(progress_facts_, [&](const std::string& name) {
           const reports::Fact& fact = commands_.facts.at(name);
           return fact.keys() == 0 || fact.last_new_ns() > since_ns;
         });
}

bool ApplicationRun::is_unsteady(std::int64_t calm_ns) const {
  if (!cluster_.drill.has_only_programs() || !runs(CommandRole::client)) return false;
  if (!commands_.crashes.empty() &&
      now_ns() < commands_.crashes.back().at_ns + kCrashWatch.count_ns())
    return true;
  return std::ranges::any_of(progress_facts_, [&](const std::string& name) {
    return std::ranges::any_of(streams_of(cluster_, name), [&](const KeyStream& stream) {
      return stream.until_ns > now_ns() && reports::is_silent(stream.keys, calm_ns, now_ns());
    });
  });
}

// A host that is still booting has no network, and a server that has just crashed may return.
bool ApplicationRun::can_verify() const {
  if (cluster_.drill.has_only_programs() && !commands_.crashes.empty() && !are_servers_ready() &&
      now_ns() < commands_.crashes.back().at_ns + kApplicationPatience.count_ns() &&
      commands_.crashes.back().was_ready)
    return false;
  return is_quiet() && std::ranges::all_of(commands_.all(), [this](const CommandNode& each) {
           return each.spec.role != CommandRole::verifier ||
                  cluster_.supervisor.has_booted(each.node.host);
         });
}

void ApplicationRun::stop_clients() {
  end_.load_ran = !cluster_.drill.application.has(CommandRole::client) || runs(CommandRole::client);
  stage_ = Stage::stopping;
  changed_ns_ = now_ns();
  for (CommandNode& each : commands_.all()) {
    if (each.spec.role != CommandRole::client) continue;
    each.node.held = true;
    if (each.node.alive()) each.node.process->terminate();
  }
}

std::int64_t ApplicationRun::idle_since_ns() const {
  std::int64_t since_ns = std::max(changed_ns_, cluster_.wire.work.active_until_ns());
  for (const CommandNode& each : commands_.all()) {
    // A server that keeps crashing would never let the application come to rest.
    if (each.spec.role == CommandRole::server && each.is_ready() && each.summary.crashes == 0)
      since_ns = std::max(since_ns, each.launched_ns);
  }
  for (const reports::FactCheck& check : checks_) {
    for (const std::string& name : {check.fact, check.in, check.deliveries}) {
      const auto fact = commands_.facts.find(name);
      if (fact != commands_.facts.end() && !fact->second.of_verifier)
        since_ns = std::max(since_ns, fact->second.last_ns());
    }
  }
  return since_ns;
}

bool ApplicationRun::is_quiet() const {
  if (checks_.empty() && !is_judged_by_messages()) return !runs(CommandRole::client);
  // A consumer that has not found a new master yet does not know of its backlog.
  const bool has_work =
      is_judged_by_messages() || cluster_.wire.work.has_backlog() || !are_servers_ready();
  return !runs(CommandRole::client) &&
         now_ns() >= idle_since_ns() + (has_work ? kApplicationPatience : kQuietTime).count_ns();
}

void ApplicationRun::verify() {
  if (checks_.empty()) return finish(!is_judged_by_messages() || is_quiet());
  // If the phase settle has ended by its time, the application gets no further time.
  deadline_ns_ = now_ns() + (is_quiet() ? cluster_.drill.phases.settle.at_most.count_ns() : 0);
  begin_round();
}

void ApplicationRun::wait_from_now() {
  stage_ = Stage::waiting;
  changed_ns_ = now_ns();
  missing_.reset();
  deadline_ns_ = now_ns() + cluster_.drill.phases.settle.at_most.count_ns();
}

void ApplicationRun::begin_round() {
  stage_ = Stage::verifying;
  round_ns_ = now_ns();
  end_.is_idle = is_quiet();
  end_.failed_verifiers.clear();
  for (auto& [name, fact] : commands_.facts) {
    if (!fact.of_verifier) continue;
    fact = {};
    fact.of_verifier = true;
  }
  for (CommandNode& each : commands_.all()) {
    if (each.spec.role == CommandRole::verifier && !each.launch())
      end_.failed_verifiers[each.spec.name] = each.obstacle();
  }
}

void ApplicationRun::end_round() {
  bool has_hung = false;
  for (CommandNode& each : commands_.all()) {
    if (each.spec.role != CommandRole::verifier) continue;
    if (!each.is_ready()) end_.failed_verifiers.try_emplace(each.spec.name, each.obstacle());
    if (!each.node.alive()) continue;
    has_hung = true;
    each.node.process->kill();
  }
  stage_ = Stage::waiting;
  const bool has_time = now_ns() < deadline_ns_;
  if (!end_.failed_verifiers.empty()) {
    if (has_hung || !has_time || ++failed_rounds_ == kFailedRoundsMax) return finish(end_.is_idle);
    round_ns_ = now_ns() + Duration::s(1).count_ns();
    return;
  }
  std::int64_t missing = 0;
  for (const reports::FactCheck& check : checks_) {
    if (check.kind == reports::CheckKind::every)
      missing += reports::run_check(check, commands_.facts).failed;
  }
  if (std::exchange(missing_, missing).value_or(missing) != missing) changed_ns_ = round_ns_;
  // A periodic job or a retry can still add, repeat or remove a key. But the page cache would not
  // keep unsynced data for that long, so the final power loss does not wait.
  const std::int64_t last_round_ns =
      idle_since_ns() + (missing == 0 && is_power_loss_due() ? 0 : kApplicationPatience.count_ns());
  if (end_.is_idle && round_ns_ >= last_round_ns) return finish(true);
  if (!has_time) return finish(missing == 0 && end_.is_idle && idle_since_ns() <= round_ns_);
  round_ns_ = missing == 0 ? last_round_ns : now_ns() + kRoundPause.count_ns();
}

bool ApplicationRun::is_power_loss_due() const {
  return !commands_.power_lost_ns &&
         std::ranges::any_of(cluster_.drill.application.programs, &CommandSpec::after_power_loss);
}

void ApplicationRun::finish(bool is_idle) {
  end_.is_idle = is_idle;
  stage_ = Stage::over;
  if (!is_idle || !end_.failed_verifiers.empty() || !is_power_loss_due()) return;
  for (const reports::FactCheck& check : checks_) {
    const reports::CheckReport report = run_check(check, commands_.facts);
    if (!doubt_of_keys(report, commands_.facts))
      end_.before_power_loss.emplace(check.text(), report);
  }
  commands_.power_lost_ns = now_ns();
  stage_ = Stage::dark;
  set_power(false);
}

void ApplicationRun::set_power(bool on) {
  std::set<std::string> hosts;
  for (const CommandNode& each : commands_.all()) {
    if (each.spec.role == CommandRole::server || each.spec.after_power_loss)
      hosts.insert(each.node.host.name());
  }
  for (const std::string& name : hosts) {
    HostHandle& host = cluster_.world.host(name);
    if (!host.destroyed()) host.set_power(on);
  }
}

}  // namespace drydock::scenarios
