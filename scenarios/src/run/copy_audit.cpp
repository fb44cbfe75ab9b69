#include "scenarios/src/run/copy_audit.hpp"

#include <algorithm>
#include <deque>
#include <optional>
#include <string>

#include "engine/broker/broker.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/run/repair.hpp"

namespace drydock::scenarios {
namespace {

using reports::CopyState;

// A slave learns of a new master at its next registration, which is at most a minute away. The old
// connection must time out too.
constexpr Duration kRejoinLimit = Duration::s(150);
constexpr Duration kAuditPoll = Duration::ms(250);

// The results of the programs that examine one broker.
struct Examination {
  const Node& broker;
  reports::CopyAudit audit;
  bool catching_up = false;
  reports::FinalStore store = {};
  std::optional<Result<std::int64_t>> loaded = {};
};

// `error` is the broker's own line of log. Like RocketMQ, it names the file that it could not load.
void record_failed_start(const std::string& error, reports::CopyAudit& audit) {
  audit.state = CopyState::no_start;
  audit.detail = error;
  audit.state_file = error.contains(".json");
}

// Without the abort file, recovery takes the store for one that was shut down cleanly.
Task<void> try_restart(Context& context, Examination& copy) {
  const BrokerConfiguration configuration = copy.broker.conf();
  const std::string abort_file = configuration.store.store_path_root + "/abort";
  Worker& worker = context.workers.add("audit");
  [[maybe_unused]] const Result<void> removed = co_await context.files.remove(worker, abort_file);
  const Result<std::int64_t> end = co_await load_broker(context, configuration);
  copy.loaded = end;
}

class CopyAuditor {
 public:
  CopyAuditor(Cluster& cluster, const ReadBack& read_back)
      : cluster_(cluster), read_back_(read_back), targets_(cluster.drill.groups.size(), -1) {
    for (const Node* const broker : cluster.nodes.brokers()) {
      if (read_back.read_broker(broker->index) && broker->is_master())
        targets_[group_index(*broker)] = end_of(*broker);
    }
  }
  // The programs refer to `copies_`.
  ~CopyAuditor() { cluster_.shut_down(); }
  CopyAuditor(const CopyAuditor&) = delete;
  CopyAuditor& operator=(const CopyAuditor&) = delete;

  std::vector<reports::CopyAudit> run() {
    await_brokers();
    repair_brokers();
    for (const Node* const broker : cluster_.nodes.brokers()) {
      if (survives(*broker)) start_reading(*broker);
    }
    await_programs();
    for (Examination& copy : copies_) start_loading(copy);
    await_programs();
    std::vector<reports::CopyAudit> all;
    for (Examination& copy : copies_) all.push_back(conclude(copy));
    return all;
  }

 private:
  static std::size_t group_index(const Node& broker) {
    return static_cast<std::size_t>(broker.group);
  }
  static std::string loader_name(const Node& broker) { return "audit of " + broker.name; }
  std::int64_t now_ns() const { return cluster_.world.timeline().now_ns(); }
  std::int64_t end_of(const Node& broker) const { return cluster_.events.end_of_log(broker.index); }
  bool survives(const Node& broker) const {
    return !broker.host.destroyed() && !cluster_.deployment->store_destroyed(broker);
  }

  bool has_rejoined(const Node& broker) const {
    if (!survives(broker) || read_back_.read_broker(broker.index)) return true;
    if (!cluster_.serving(broker)) return cluster_.cannot_start(broker);
    const std::int64_t target = targets_[group_index(broker)];
    if (target <= 0) return true;
    if (!ha_mode_of(cluster_.drill).elects_masters())
      return broker.is_master() || end_of(broker) >= target;
    // A former master has a long enough log before it has truncated it.
    return broker.is_slave() && cluster_.vitals.reported_by(broker) >= target;
  }

  void await_brokers() {
    const Duration boot = std::ranges::max(cluster_.drill.hosts, {}, &HostSpec::boot).boot;
    const std::int64_t end_ns =
        std::max(now_ns() + boot.count_ns(), cluster_.supervisor.restarts_end_ns().value_or(0)) +
        kRejoinLimit.count_ns();
    const auto rejoined = [this](const Node* broker) { return has_rejoined(*broker); };
    while (now_ns() < end_ns && !std::ranges::all_of(cluster_.nodes.brokers(), rejoined)) {
      if (earlier_ends_.empty() && now_ns() > end_ns - kRejoinLimit.count_ns() / 5) {
        for (const Node* const broker : cluster_.nodes.brokers())
          earlier_ends_.push_back(end_of(*broker));
      }
      cluster_.world.run_until(now_ns() + kAuditPoll.count_ns());
    }
  }

  // A broker that was still booting in the phase `repair` has failed only now.
  void repair_brokers() {
    const std::optional<Duration> limit = cluster_.drill.phases.repair;
    if (!limit || repair_.advance()) return;
    for (const std::int64_t end_ns = now_ns() + limit->count_ns();
         now_ns() < end_ns && !repair_.advance();)
      cluster_.world.run_until(now_ns() + kAuditPoll.count_ns());
    earlier_ends_.clear();
    await_brokers();
  }

  void await_programs() {
    const Duration limit = std::max(cluster_.drill.phases.judge.at_most, kRejoinLimit);
    const std::int64_t end_ns = now_ns() + limit.count_ns();
    while (std::ranges::any_of(programs_, &ProcessHandle::alive) && cluster_.world.step(end_ns)) {
    }
    programs_.clear();
  }

  void start_reading(const Node& broker) {
    Examination& copy = copies_.emplace_back(Examination{
        .broker = broker,
        .audit = {broker.name, CopyState::unchecked, read_back_.read_broker(broker.index)},
        .catching_up = !earlier_ends_.empty() && end_of(broker) > earlier_ends_[broker.index]});
    if (!cluster_.serving(broker)) {
      const std::optional<std::string> error = cluster_.vitals.why_down(broker);
      copy.audit.detail = "it is not serving";
      if (error) record_failed_start(*error, copy.audit);
    } else if (!broker.host.expose_disk(broker.volume)) {
      copy.audit.detail = "its file system has stopped";
    } else {
      copy.audit.detail = "its store could not be read";
      const Program read = [request = request_to_read(cluster_, broker), &copy](Context& context) {
        return run_audit(context, request, copy.store);
      };
      programs_.push_back(&cluster_.world.spawn(broker.host, {read, "audit"}));
    }
  }

  void start_loading(Examination& copy) {
    if (!copy.store.read || !copy.broker.alive()) return;
    count_tail_as_queued(cluster_, copy.broker, copy.store);
    // Drydock's recovery says nothing about another build of RocketMQ.
    if (cluster_.experiment.world().traced) return;
    copy.broker.process->pause();
    const Program load = [&copy](Context& context) { return try_restart(context, copy); };
    programs_.push_back(&cluster_.world.spawn(copy.broker.host, {load, loader_name(copy.broker)}));
  }

  reports::CopyAudit conclude(const Examination& copy) const {
    if (!copy.store.read || (!copy.loaded && !cluster_.experiment.world().traced))
      return copy.audit;
    const Node& broker = copy.broker;
    reports::CopyAudit audit{.broker = broker.name, .leads = copy.audit.leads};
    reports::CopyDuty duty{read_back_.served().at(group_index(broker)), broker.group};
    duty.range.from = cluster_.events.begin_of_log(broker.index);
    if (copy.catching_up) duty.range.to = copy.store.end_offset;
    // A promotion restarts a slave, but an election does not.
    const bool restarts = audit.leads || !ha_mode_of(cluster_.drill).elects_masters();
    if (restarts && copy.loaded && *copy.loaded) duty.recovered_to = **copy.loaded;
    check_copy(cluster_.recorder.history(), duty, copy.store, audit);
    if (copy.loaded && !*copy.loaded)
      record_failed_start(cluster_.vitals.first_error(loader_name(broker)), audit);
    return audit;
  }

  Cluster& cluster_;
  const ReadBack& read_back_;
  std::vector<std::int64_t> targets_;  // By group, the end of its master's log, or -1.
  // By broker, the end of its log shortly before the wait timed out. Otherwise it is empty.
  std::vector<std::int64_t> earlier_ends_;
  Repair repair_{cluster_};
  std::deque<Examination> copies_;
  std::vector<ProcessHandle*> programs_;
};

}  // namespace

std::vector<reports::CopyAudit> audit_copies(Cluster& cluster, const ReadBack& read_back) {
  // A reader that has run out of time must not resume, because its findings have been taken.
  if (read_back.served().empty() || read_back.running()) return {};
  return CopyAuditor(cluster, read_back).run();
}

}  // namespace drydock::scenarios
