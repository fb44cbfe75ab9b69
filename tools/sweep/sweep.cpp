#include "tools/sweep/sweep.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>

#include "tools/sweep/crash_states.hpp"
#include "tools/sweep/line_shape.hpp"
#include "tools/sweep/varied_choice.hpp"
#include "tools/sweep/warm_recovery.hpp"

namespace drydock::cli {
namespace {

using faults::FaultKind;

// The timer wheel slows a recovery by about this factor.
constexpr std::int64_t kCostOfTimerWheel = 5;

// This is a usual time for a start. The delayed messages of the generated loads are due by then.
constexpr Duration kRestartTime = Duration::s(8);

// Returns the kind of the crash before the plan's last one, or an empty text.
std::string_view earlier_crash_in(const faults::Plan& plan) {
  const faults::Fault& last = plan.faults.back();
  if (std::get<faults::AtCrashPoint>(last.when).incarnation == 0) return "";
  const auto has = [&](FaultKind kind) {
    return std::ranges::contains(plan.faults | std::views::take(plan.faults.size() - 1), kind,
                                 &faults::Fault::kind);
  };
  return has(FaultKind::host_power_loss) || has(FaultKind::host_panic) ? "power loss" : "kill";
}

// Returns those of the settings that select other code for the recovery.
std::string kind_of_store(const std::string& conf) {
  std::string kind;
  for (const char* const setting :
       {"enableDLegerCommitLog=true", "enableControllerMode=true", "storeType=defaultRocksDB"})
    kind += conf.contains(setting) ? setting : "";
  return kind;
}

std::string without_paths(std::string_view text) {
  std::string rest;
  for (const auto word : std::views::split(text, ' ')) {
    if (!std::ranges::contains(word, '/')) rest.append_range(word);
  }
  return rest;
}

class Sweep {
 public:
  Sweep(const CrashStates& taken, const SweepOptions& options, SweepResult& result)
      : taken_(taken), options_(options), known_(options.known_line_shapes), result_(result) {}

  void run() {
    // If the JVM does not survive its first recoveries, their state is the only example.
    const CrashState& healthy = healthiest();
    result_.examples = {{"failed-start while warming up", taken_.plan_for(healthy)}};
    WarmRecovery recovery(present(taken_.recovery_jvm), taken_.contents, input_for(healthy));
    result_.examples.clear();
    known_.insert_range(recovery.first().line_shapes);
    VariedChoice choice(traits());
    const std::int64_t most =
        options_.recoveries / (taken_.has_timer_wheel ? kCostOfTimerWheel : 1);
    for (; result_.recovered < most; ++result_.recovered) {
      const std::optional<std::size_t> index = choice.next();
      if (!index) break;
      const CrashState& state = taken_.states[*index];
      const Recovered recovered = recovery.recover(input_for(state));
      result_.after_restart += taken_.calls[state.call].point.incarnation > 0 ? 1 : 0;
      if (take(state, recovered)) choice.reward();
    }
  }

  // Call this after `run`, also if that has thrown.
  void add_examples() {
    const std::string store = kind_of_store(taken_.confs.front());
    for (const auto& [kind, plan] : examples_)
      result_.examples.push_back(
          {fmt::format("{} {} {}", kind, earlier_crash_in(plan), store), plan});
  }

 private:
  // Returns the last state after a kill at a sync, in the first incarnation that has any states.
  const CrashState& healthiest() const {
    const CrashState* best = &taken_.states.front();
    for (const CrashState& state : taken_.states) {
      const CallMoment& call = taken_.calls[state.call];
      if (state.crash == FaultKind::process_kill && call.conf == taken_.calls[best->call].conf &&
          call.point.own_name.text().starts_with("file.sync"))
        best = &state;
    }
    return *best;
  }

  std::vector<std::vector<std::string>> traits() const {
    std::vector<std::vector<std::string>> all;
    for (const CrashState& state : taken_.states) {
      const CallMoment& call = taken_.calls[state.call];
      std::vector<std::string>& traits = all.emplace_back(state.flaws);
      traits.push_back(fmt::format("{} {}", call.conf, fmt::join(state.flaws, ",")));
      traits.push_back(fmt::format("{} {}", call.situation, name_of(state.crash)));
      traits.push_back(fmt::format("{} second {}", call.conf, call.time_ns / 1'000'000'000));
    }
    return all;
  }

  RecoveryInput input_for(const CrashState& state) const {
    const CallMoment& call = taken_.calls[state.call];
    const Guarantees guarantees = options_.guarantees_of(taken_.plan_for(state));
    std::string messages;
    for (const reports::SendRecord& send : taken_.history.sends) {
      if (send.invoked_ns > call.time_ns) break;
      if (send.physical_offset < 0) continue;
      const reports::AttemptRecord* const acked = reports::History::acked_attempt(send);
      const bool is_owed = guarantees.keeps_acked && acked != nullptr &&
                           std::cmp_equal(acked->broker, call.broker) &&
                           send.completed_ns < call.time_ns;
      const bool was_seen = guarantees.keeps_delivered && call.delivered.contains(send.key);
      const char* const reason = is_owed ? " acked" : was_seen ? " delivered" : "";
      messages += fmt::format("{} {}{}\n", send.key, send.physical_offset, reason);
    }
    return {state.image, taken_.confs[call.conf], std::move(messages),
            call.wall_ns + (CrashStates::kDowntime + kRestartTime).count_ns()};
  }

  // Returns true if the recovery has logged a new kind of line.
  bool take(const CrashState& state, const Recovered& recovered) {
    std::size_t news = 0;
    for (const std::string& shape : recovered.line_shapes) {
      if (!known_.insert(shape).second) continue;
      result_.new_line_shapes.insert(shape);
      ++news;
    }
    faults::Plan plan = taken_.plan_for(state);
    if (recovered.symptom.empty()) {
      if (news > most_news_) result_.most_unusual = {"", std::move(plan)};
      most_news_ = std::max(most_news_, news);
      return news > 0;
    }
    ++result_.suspicious[recovered.symptom];
    const std::string kind =
        fmt::format("{} {} {}", recovered.symptom, line_shape(without_paths(recovered.text)),
                    name_of(state.crash));
    faults::Plan& example = examples_[kind];
    if (example.faults.empty() || plan.faults.size() < example.faults.size())
      example = std::move(plan);
    return news > 0;
  }

  const CrashStates& taken_;
  const SweepOptions& options_;
  std::set<std::string> known_;
  SweepResult& result_;
  std::map<std::string, faults::Plan> examples_;  // By their kind, without the earlier crash.
  std::size_t most_news_ = 0;
};

}  // namespace

SweepResult sweep(const std::function<void(const scenarios::RunMeans&)>& make_run,
                  const SweepOptions& options) {
  CrashStates taken([&options](const faults::Plan& plan) {
    return plan.faults.size() > options.faults_before && options.guarantees_of(plan).applies;
  });
  make_run({.at_start = std::bind_front(&CrashStates::begin, &taken),
            .at_end = [&taken](scenarios::SimRun& /*run*/) { taken.end(); }});
  SweepResult result;
  result.calls = taken.calls_seen;
  result.states = std::ssize(taken.states);
  result.obstacle = taken.obstacle;
  if (taken.states.empty() || taken.history.sends.empty()) return result;
  Sweep recoveries(taken, options, result);
  try {
    recoveries.run();
  } catch (const std::runtime_error& error) {
    result.obstacle = error.what();
  }
  recoveries.add_examples();
  return result;
}

}  // namespace drydock::cli
