#include "scenarios/world_sim/record_run.hpp"

#include "reports/loss/provenance.hpp"
#include "scenarios/src/world_sim/trace_reader.hpp"

namespace drydock::scenarios {
namespace {

void follow_copies(const Cluster& cluster, const reports::SendRecord& send,
                   reports::RunRecording& recording) {
  const reports::History& history = recording.history;
  recording.offset = send.physical_offset;
  if (recording.offset < 0 && !recording.deliveries.empty())
    recording.offset = recording.deliveries.front().physical_offset;
  // Only an acknowledgement says which group's log the offset belongs to.
  if (send.outcome != reports::SendOutcome::acked && history.has_several_broker_groups()) return;
  std::vector<reports::StoreTrace> traces;
  for (std::size_t i = 0; i < cluster.drill.brokers.size(); ++i) {
    const BrokerSpec& broker = cluster.drill.brokers[i];
    traces.push_back({broker.name, broker.host, cluster.events.store_events(i, recording.offset),
                      cluster.world.host(broker.host).files_damaged(),
                      history.brokers.at(i).group});
  }
  reports::LossReport one;
  one.lost.push_back({.key = send.key, .physical_offset = recording.offset});
  reports::trace_copies(history, traces, recording.result.faults, -1, one);
  recording.copies = std::move(one.lost.front().histories);
}

}  // namespace

reports::RunRecording record_run(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                                 std::uint64_t key) {
  reports::RunRecording recording;
  SimRun run(experiment, cell, seed, Provenance::full);
  TraceReader trace(run, run.cluster().drill, [&recording](const reports::TraceEvent& event) {
    recording.events.push_back({event.time_ns, std::string(event.host), std::string(event.process),
                                event.name, event.a, event.b});
  });
  while (run.advance()) {
  }
  trace.catch_up();
  recording.result = run.result();
  recording.history = run.cluster().recorder.history();
  if (const std::optional<reports::SendRecord> send = recording.history.find(key)) {
    recording.deliveries = run.cluster().recorder.deliveries().deliveries_of(key);
    follow_copies(run.cluster(), *send, recording);
    if (run.cluster().drill.measures_programs())
      recording.followed = run.cluster().wire.keeper.ledger().messages.at(key - 1);
  }
  return recording;
}

}  // namespace drydock::scenarios
