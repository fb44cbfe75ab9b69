#include "scenarios/src/world_sim/timeline_recorder.hpp"

#include <algorithm>
#include <optional>

#include "reports/record/numbers.hpp"
#include "scenarios/src/world_sim/monitor_sampler.hpp"
#include "scenarios/src/world_sim/sim_run.hpp"
#include "scenarios/src/world_sim/trace_reader.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kTimelineStepsMax = 1000;
constexpr std::size_t kTimelineLinesMax = 10'000;
// A prolonged load lasts a quarter longer, within these limits.
constexpr Duration kAddedLoadMin = Duration::s(2);
constexpr Duration kAddedLoadMax = Duration::s(30);

// Returns the shortest step of 1, 2 or 5 times a power of ten milliseconds that is long enough.
std::int64_t timeline_step_ns(std::int64_t run_ns) {
  for (std::int64_t decade_ns = 1'000'000;; decade_ns *= 10) {
    for (const std::int64_t factor : {1, 2, 5}) {
      if (run_ns / kTimelineStepsMax < factor * decade_ns) return factor * decade_ns;
    }
  }
}

std::string_view state_of_node(const Cluster& cluster, const Node& node) {
  if (node.kind == NodeKind::command && !node.alive()) {
    if (node.incarnations == 0) return "not started";
    if (node.held || (!node.moves && cluster.commands.named(node.name).is_ready()))
      return "finished";
  }
  if (!node.alive() || node.process->ending()) return "down";
  if (!node.process->running()) return "paused";
  if (node.process->terminating()) return "stopping";
  if (node.moves) return cluster.events.serving_since(node.process->id()) ? "running" : "starting";
  if (node.kind == NodeKind::command) {
    const CommandNode& command = cluster.commands.named(node.name);
    return command.spec.role != CommandRole::server || command.is_ready() ? "running" : "starting";
  }
  if (node.kind != NodeKind::broker) return "up";
  return cluster.events.serving_since(node.process->id()) ? std::string_view(node.role)
                                                          : "starting";
}

// Returns true if the load of this run ended too soon after its outage to show a steady state.
bool load_ends_at_recovery(const Phases& phases, const reports::RunResult& run) {
  return phases.hold.until == PhaseEnd::writes_resume &&
         phases.hold.then + phases.heal.at_most < kAddedLoadMin && run.fault_took_effect() &&
         run.rto.fault_ns && !run.all_sent;
}

// The state of a run just before the call of `advance` that ends its load.
struct LoadEnd {
  std::uint64_t advances = 0;
  std::uint64_t records = 0;  // The number of records in the fingerprint.
  std::size_t sends = 0;
  Duration load;  // How long the load lasted.
};

// Repeats the run unchanged, and checks its fingerprint.
LoadEnd find_load_end(const Experiment& experiment, const Cell& cell,
                      const reports::RunResult& run) {
  SimRun again(experiment, cell, run.seed);
  const Cluster& cluster = again.cluster();
  LoadEnd end;
  for (; !cluster.supervisor.writing(); ++end.advances) again.advance();
  const std::int64_t began_ns = again.kernel().now();
  for (;; ++end.advances) {
    end.records = again.kernel().fingerprint().count();
    again.advance();
    if (!cluster.supervisor.writing()) break;
  }
  end.sends = cluster.recorder.history().sends.size();
  end.load = Duration::ns(again.kernel().now() - began_ns);
  while (again.advance()) {
  }
  ENSURE(again.result().fingerprint == run.fingerprint);
  return end;
}

class TimelineRecorder {
 public:
  TimelineRecorder(SimRun& run, std::int64_t step_ns)
      : run_(run), cluster_(run.cluster()), step_ns_(step_ns) {
    for (const auto& machine : run.world().hardware().machines()) watch_host(*machine);
    for (const Node* const node : cluster_.nodes.all()) {
      if (node->kind != NodeKind::producer) watch_node(*node);
      if (node->kind == NodeKind::broker || node->moves) brokers_.push_back(node);
      if (node->kind != NodeKind::broker) continue;
      gauges_.push_back({{"lag", node->name}, [this, node] {
                           return replication_lag(cluster_, cluster_.nodes.broker(node->index));
                         }});
      gauges_.push_back({{"unflushed", node->name}, [this, node]() -> std::int64_t {
                           const Node& broker = cluster_.nodes.broker(node->index);
                           if (!cluster_.serving(broker)) return -1;
                           return std::max<std::int64_t>(
                               0, cluster_.events.end_of_log(node->index) -
                                      cluster_.events.flushed_to(node->index));
                         }});
    }
    if (!cluster_.drill.producers.empty()) {
      gauges_.push_back(
          {{"waiting", "all producers"}, [this] { return cluster_.recorder.unanswered_sends(); }});
    }
    for (const SharedDiskSpec& disk : cluster_.drill.shared_disks) watch_reservation(disk);
    cluster_.commands.on_line = [this](reports::TimelineLine line) {
      if (output_.size() < kTimelineLinesMax) return output_.push_back(std::move(line));
      ++omitted_lines_;
    };
  }
  ~TimelineRecorder() { cluster_.commands.on_line = nullptr; }

  // Call it after each event.
  void sample() {
    end_ns_ = run_.kernel().now();
    const auto step = static_cast<std::size_t>(end_ns_ / step_ns_);
    // A broker or a program gets another lane when it moves to another host.
    for (std::size_t i = 0; i < cluster_.drill.movable().size(); ++i) {
      const Node* const broker = &cluster_.nodes.movable(i);
      if (std::ranges::count(brokers_, broker) > 0) continue;
      brokers_.push_back(broker);
      watch_node(*broker);
    }
    for (auto& [lane, read, node] : lanes_) {
      const std::string_view state = read();
      if (lane.changes.empty() || lane.changes.back().state != state)
        lane.changes.push_back({end_ns_, std::string(state)});
    }
    for (Gauge& gauge : gauges_) {
      gauge.peaks.values.resize(step + 1, gauge.last);
      gauge.last = gauge.read();
      gauge.peaks.values[step] = std::max(gauge.peaks.values[step], gauge.last);
    }
    if (step > static_cast<std::size_t>(queues_read_ns_ / step_ns_)) average_queues(step);
  }

  void hear(const reports::TraceEvent& event) {
    if (event.name == EventName::route_broker_added) count_listed(event, 1);
    if (event.name == EventName::route_broker_removed) count_listed(event, -event.a);
    const bool identified = event.name == EventName::broker_identified;
    if (!identified && event.name != EventName::ha_sync_state_set_changed) return;
    const Node* const broker = cluster_.nodes.named(std::string(event.process));
    if (broker == nullptr) return;
    SyncStateSets& sets = sets_[broker->group];
    if (identified) {
      sets.names[event.a] = broker->name;
    } else if (sets.reported.empty() || event.a >= sets.reported.back().a) {
      sets.reported.push_back(event);  // A deposed master may still report an older epoch.
    }
  }

  // The first `judged_sends` sends are those of the run whose losses are `loss`.
  reports::RunTimeline finish(const reports::LossReport& loss, std::size_t judged_sends) {
    const auto steps = static_cast<std::size_t>(end_ns_ / step_ns_) + 1;
    average_queues(steps);
    reports::RunTimeline timeline{.step_ns = step_ns_, .end_ns = end_ns_};
    for (const WatchedLane& watched : lanes_) timeline.lanes.push_back(watched.lane);
    for (const auto& [group, sets] : sets_) timeline.lanes.push_back(lane_of(group, sets));
    for (const auto& [name, listed] : listed_) timeline.lanes.push_back(listed.lane);
    add_destinations(timeline);
    add_sends(steps, loss, judged_sends, timeline);
    add_facts(steps, timeline);
    for (const Gauge& gauge : gauges_) timeline.series.push_back(gauge.peaks);
    for (const HostQueues& host : queues_) timeline.series.push_back(host.means);
    std::erase_if(timeline.series, [](const reports::TimelineSeries& series) {
      return std::ranges::count(series.values, -1) == std::ssize(series.values);
    });
    return timeline;
  }

 private:
  struct WatchedLane {
    reports::TimelineLane lane;
    std::function<std::string_view()> read;
    const Node* node = nullptr;  // Set for the lane of a process.
  };
  struct Gauge {
    reports::TimelineSeries peaks;
    std::function<std::int64_t()> read;
    std::int64_t last = -1;
  };
  struct HostQueues {
    reports::TimelineSeries means;
    std::vector<const sim::BlockQueue*> queues = {};  // One for each disk that the host attaches.
    std::int64_t queue_ns = 0;                        // The sum of their counters when last read.
  };
  struct SyncStateSets {
    std::map<std::int64_t, std::string> names;  // By the id that the controller has assigned.
    std::vector<reports::TraceEvent> reported;
  };

  struct ListedBrokers {
    reports::TimelineLane lane;
    std::int64_t count = 0;
  };

  void watch_host(SimMachine& machine) {
    lanes_.push_back({{"host", machine.name()}, [&machine]() -> std::string_view {
                        if (machine.destroyed()) return "destroyed";
                        return machine.powered() ? "up" : "powered off";
                      }});
    if (machine.files == nullptr) return;
    gauges_.push_back({{"dirty", machine.name()}, [&machine]() -> std::int64_t {
                         if (!machine.powered()) return -1;
                         return machine.files->cache().dirty_pages() * (sim::kPageBytes / 1024);
                       }});
    HostQueues& host = queues_.emplace_back(HostQueues{{"queue", machine.name()}});
    if (machine.disk != nullptr) host.queues.push_back(&machine.disk->queue_of(machine.host->id()));
    for (const SharedDiskSpec& disk : cluster_.drill.shared_disks) {
      if (std::ranges::count(disk.attached_to, machine.name()) == 0) continue;
      host.queues.push_back(
          &run_.world().hardware().storage().disk(disk.name).queue_of(machine.host->id()));
    }
  }

  void watch_node(const Node& node) {
    lanes_.push_back({{node.kind == NodeKind::broker    ? "broker"
                       : node.kind == NodeKind::command ? "program"
                                                        : "process",
                       node.volume.empty() ? node.name : node.name + " on " + node.host.name()},
                      [this, &node] { return state_of_node(cluster_, node); },
                      &node});
  }

  void watch_reservation(const SharedDiskSpec& disk) {
    const Volume& volume = run_.world().shared_storage()->volume(disk.name);
    std::vector<HostHandle*> hosts;
    for (const std::string& name : disk.attached_to) hosts.push_back(&run_.world().host(name));
    lanes_.push_back({{"reservation", disk.name}, [&volume, hosts]() -> std::string_view {
                        for (HostHandle* const host : hosts) {
                          if (volume.held_by(*host)) return host->name();
                        }
                        return "none";
                      }});
  }

  // Gives the first `steps` steps that have no value yet the mean length since the last reading.
  void average_queues(std::size_t steps) {
    const std::int64_t elapsed_us = std::max<std::int64_t>(1, (end_ns_ - queues_read_ns_) / 1000);
    for (HostQueues& host : queues_) {
      std::int64_t sum_ns = 0;
      for (const sim::BlockQueue* const queue : host.queues) sum_ns += queue->io().queue_ns;
      host.means.values.resize(steps, (sum_ns - std::exchange(host.queue_ns, sum_ns)) / elapsed_us);
    }
    queues_read_ns_ = end_ns_;
  }

  reports::TimelineLane lane_of(std::int32_t group, const SyncStateSets& sets) const {
    reports::TimelineLane lane{"sync-state-set",
                               cluster_.drill.groups.at(static_cast<std::size_t>(group))};
    for (const reports::TraceEvent& event : sets.reported) {
      std::string members;
      for (const auto& [id, name] : sets.names) {
        if (id < 63 && ((event.b >> id) & 1) != 0) members += (members.empty() ? "" : ", ") + name;
      }
      if (lane.changes.empty() || lane.changes.back().state != members)
        lane.changes.push_back({event.time_ns, members});
    }
    return lane;
  }

  // A name server that has ended lists no broker.
  void count_listed(const reports::TraceEvent& event, std::int64_t change) {
    const std::string name(event.process);
    ListedBrokers& listed =
        listed_.try_emplace(name, ListedBrokers{{"routes", name}}).first->second;
    for (const WatchedLane& watched : lanes_) {
      if (watched.lane.name != name || watched.node == nullptr || listed.count == 0) continue;
      for (const auto& [at_ns, state] : watched.lane.changes) {
        if (state != "down" || at_ns <= listed.lane.changes.back().at_ns || at_ns > event.time_ns)
          continue;
        listed.count = 0;
        listed.lane.changes.push_back({at_ns, "0 brokers"});
      }
    }
    listed.count += change;
    listed.lane.changes.push_back({event.time_ns, reports::counted(listed.count, "broker")});
  }

  // Adds a lane for each producer and broker group, if the broker that gets its sends has changed.
  void add_destinations(reports::RunTimeline& timeline) const {
    const reports::History& history = cluster_.recorder.history();
    std::map<std::pair<std::uint32_t, std::int32_t>, reports::TimelineLane> lanes;
    for (const reports::SendRecord& send : history.sends) {
      if (send.completed_ns < 0) continue;
      const reports::AttemptRecord attempt =
          send.attempts.empty() ? reports::AttemptRecord() : send.attempts.front();
      if (attempt.broker < 0 && history.has_several_broker_groups()) continue;
      const std::string state = destination_of(attempt, send.invoked_ns);
      reports::TimelineLane& lane = lanes[{send.producer, history.group_of(attempt)}];
      if (lane.changes.empty()) lane = {"destination", history.producers[send.producer].name};
      if (lane.changes.empty() || lane.changes.back().state != state)
        lane.changes.push_back({send.invoked_ns, state});
    }
    for (const auto& [key, lane] : lanes) {
      if (lane.changes.size() > 1) timeline.lanes.push_back(lane);
    }
  }

  // A route is stale while it leads to a broker that is not a running master.
  std::string destination_of(const reports::AttemptRecord& attempt, std::int64_t at_ns) const {
    if (attempt.broker < 0) return "no route";
    for (const auto& [lane, read, node] : lanes_) {
      if (node == nullptr || node->kind != NodeKind::broker) continue;
      if (std::cmp_not_equal(node->index, attempt.broker) ||
          node->host.address() != attempt.address)
        continue;
      const auto after =
          std::ranges::upper_bound(lane.changes, at_ns, {}, &reports::StateChange::at_ns);
      const bool stale = after == lane.changes.begin() || std::prev(after)->state != "master";
      return (stale ? "stale: " : "") + lane.name;
    }
    return "no route";
  }

  void add_facts(std::size_t steps, reports::RunTimeline& timeline) const {
    timeline.output = output_;
    timeline.omitted_lines = omitted_lines_;
    for (const auto& [name, fact] : cluster_.commands.facts) {
      if (fact.of_verifier) continue;
      timeline.series.push_back({"keys", name, std::vector<std::int64_t>(steps)});
      for (const std::size_t index : fact.firsts())
        ++timeline.series.back().values.at(
            static_cast<std::size_t>(fact.lines()[index].at_ns / step_ns_));
    }
    if (cluster_.drill.has_programs()) timeline.load_ns = 0;
  }

  // A send counts in the step in which it ended.
  void add_sends(std::size_t steps, const reports::LossReport& loss, std::size_t judged_sends,
                 reports::RunTimeline& timeline) const {
    const reports::PackedTable<reports::SendRecord>& sends = cluster_.recorder.history().sends;
    if (sends.empty()) return;
    timeline.load_ns = sends.front().invoked_ns;
    std::vector<std::vector<std::int64_t>> latencies_us(steps);
    reports::TimelineSeries failed{"sends", "failed", std::vector<std::int64_t>(steps)};
    reports::TimelineSeries added{"sends", "added", std::vector<std::int64_t>(steps)};
    std::size_t count = 0;
    for (const reports::SendRecord& send : sends) {
      ++count;
      const std::int64_t ended_ns = std::min(send.ended_ns(end_ns_), end_ns_);
      const auto step = static_cast<std::size_t>(ended_ns / step_ns_);
      if (send.outcome == reports::SendOutcome::acked) {
        latencies_us[step].push_back((ended_ns - send.invoked_ns) / 1000);
        added.values[step] += count > judged_sends;
      } else {
        ++failed.values[step];
      }
    }
    reports::TimelineSeries acked{"sends", "acked"};
    reports::TimelineSeries median{"latency", "median"};
    reports::TimelineSeries longest{"latency", "maximum"};
    for (const std::vector<std::int64_t>& sample : latencies_us) {
      acked.values.push_back(std::ssize(sample));
      median.values.push_back(sample.empty() ? -1 : reports::quantile(sample, 50));
      longest.values.push_back(sample.empty() ? -1 : std::ranges::max(sample));
    }
    reports::TimelineSeries lost{"sends", "lost", std::vector<std::int64_t>(steps)};
    for (const reports::LostMessage& message : loss.lost)
      ++lost.values[static_cast<std::size_t>(std::min(message.acked_ns, end_ns_) / step_ns_)];
    timeline.series = {acked, failed, lost, median, longest};
    if (count > judged_sends) timeline.series.push_back(added);
  }

  SimRun& run_;
  Cluster& cluster_;
  std::int64_t step_ns_;
  std::int64_t end_ns_ = 0;  // The time of the latest sample.
  std::int64_t queues_read_ns_ = 0;
  std::vector<reports::TimelineLine> output_;
  std::int64_t omitted_lines_ = 0;
  std::vector<const Node*> brokers_;
  std::vector<WatchedLane> lanes_;
  std::vector<Gauge> gauges_;
  std::vector<HostQueues> queues_;
  std::map<std::int32_t, SyncStateSets> sets_;   // By group.
  std::map<std::string, ListedBrokers> listed_;  // By name server.
};

}  // namespace

reports::RunTimeline record_timeline(const Experiment& experiment, const Cell& cell,
                                     const reports::RunResult& run) {
  const Drill& drill = drill_of(experiment, cell);
  std::optional<LoadEnd> end;
  if (!experiment.servers && !drill.has_programs() && load_ends_at_recovery(drill.phases, run))
    end = find_load_end(experiment, cell, run);
  const Duration added = end ? std::clamp(end->load / 4, kAddedLoadMin, kAddedLoadMax) : Duration();

  SimRun again(experiment, cell, run.seed);
  TimelineRecorder recorder(again, timeline_step_ns(run.virtual_ns + added.count_ns()));
  TraceReader trace(again, drill, std::bind_front(&TimelineRecorder::hear, &recorder));
  std::uint64_t advances = 0;
  do {
    recorder.sample();
    if (end && advances++ == end->advances) {
      ENSURE(again.kernel().fingerprint().count() == end->records);
      again.prolong_phase(added);
    }
  } while (again.advance() && !again.judging());
  recorder.sample();
  trace.catch_up();
  if (end) return recorder.finish(run.loss, end->sends);
  reports::RunTimeline timeline = recorder.finish(run.loss, SIZE_MAX);
  while (again.advance()) {
  }
  ENSURE(again.result().fingerprint == run.fingerprint);
  return timeline;
}

}  // namespace drydock::scenarios
