// Takes the states in which crashes at the file calls of a run would leave its brokers' stores.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "scenarios/src/world_sim/sim_run.hpp"
#include "scenarios/src/world_sim_rocketmq/broker_witness.hpp"
#include "tools/sweep/store_image.hpp"

namespace drydock::cli {

// The moment just before a file call of a broker.
struct CallMoment {
  std::size_t broker = 0;  // An index of Drill::brokers.
  std::size_t conf = 0;    // An index of CrashStates::confs.
  std::int64_t time_ns = 0;
  std::int64_t wall_ns = 0;
  faults::AtCrashPoint point;
  std::vector<bool> has_fired;  // It has a value for each fault of the run's plan.
  // The keys of the newest messages that the consumers have received from each queue. Those of
  // earlier incarnations are left out, because their loss would hide all later damage.
  std::set<std::uint64_t> delivered;
  // Calls are in the same situation if they agree in their kind, their kind of file, the broker's
  // incarnation and the faults that are active.
  std::string situation;
};

struct CrashState {
  std::size_t call = 0;  // An index of CrashStates::calls.
  faults::FaultKind crash = faults::FaultKind::process_kill;
  std::vector<faults::EarlyStep> first;
  StoreImage image;
  // How it differs from a healthy store, in phrases such as "commitlog: last file is empty".
  std::vector<std::string> flaws;
};

class CrashStates final : public scenarios::BrokerWitness {
 public:
  // It takes no state for which `is_allowed` refuses the plan that leads to it.
  using PlanFilter = std::function<bool(const faults::Plan&)>;
  explicit CrashStates(PlanFilter is_allowed) : is_allowed_(std::move(is_allowed)) {}

  // Call these before the run's first event, and at its end.
  void begin(scenarios::SimRun& run);
  void end();

  // Returns the faults that had fired before the state was taken, and then its crash. A run with
  // this plan and the same seed reaches the state.
  faults::Plan plan_for(const CrashState& state) const;

  // A crashed broker is started again after this time.
  static constexpr Duration kDowntime = Duration::s(3);

  std::int64_t calls_seen = 0;
  std::vector<CallMoment> calls;   // Those at which states were taken.
  std::vector<CrashState> states;  // An incarnation has no two equal ones of one crash.
  PageContents contents;
  std::vector<std::string> confs;  // The texts of broker.conf.
  std::set<std::string> directories;
  std::optional<sim::traced::Options> recovery_jvm;
  bool has_timer_wheel = false;
  reports::History history;  // It is set by `end`.
  std::string obstacle;      // If it is not empty, it says why states are missing.

 private:
  struct Watched {
    std::size_t conf = 0;
    int armed_incarnation = 1;  // Node::incarnations at the time at which the faults are armed.
    std::uint64_t sends_before = 0;  // The messages up to this key are older than the incarnation.
    std::map<std::pair<std::string, std::string>, std::uint64_t> calls;  // By kind and path.
  };

  void starts(const scenarios::BrokerStart& start) override;
  void calls_file(const std::string& broker, std::string_view call, std::string_view path) override;

  bool is_armed() const;
  bool is_too_late();
  CallMoment moment_of(const scenarios::Node& node, std::string_view call, std::string_view path);
  void take_states(const scenarios::Node& node, CallMoment moment);
  void take_in_child(const scenarios::Node& node, CrashState power_loss, bool with_kill);
  void add(CrashState state, const StoreImage& cached);

  PlanFilter is_allowed_;
  scenarios::SimRun* run_ = nullptr;
  faults::Plan plan_;
  std::vector<std::string> broker_names_;
  const scenarios::RocketMqInstall* install_ = nullptr;  // That of the first broker.
  std::map<std::string, Watched> watched_;
  std::optional<std::int64_t> armed_ns_;
  std::map<std::string, std::uint64_t> calls_by_situation_;
  std::map<std::string, std::size_t> by_digest_;  // The values are indexes of `states`.
};

}  // namespace drydock::cli
