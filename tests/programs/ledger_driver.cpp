// Runs a drill with Drydock's or RocketMQ's clients, and follows them on the network as if they
// were the user's programs. It prints their own records and the ledger as JSON, for ledger.py.
//
//   ledger-driver SCENARIO SEED WORLD
#include <cstdio>
#include <nlohmann/json.hpp>

#include "engine/wire/message_properties.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "scenarios/src/world_sim/sim_run.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::test::ledger_driver {
namespace {

using nlohmann::json;

json own_records(const scenarios::Recorder& recorder) {
  json sends = json::array();
  for (const reports::SendRecord& send : recorder.history().sends) {
    json attempts = json::array();
    for (const reports::AttemptRecord& each : send.attempts) {
      attempts.push_back({{"broker", each.broker},
                          {"queue", each.queue_id},
                          {"acked", each.outcome == reports::SendOutcome::acked},
                          {"unanswered", each.timed_out || each.disconnected}});
    }
    json deliveries = json::array();
    for (const reports::DeliveryRecord& each : recorder.deliveries().deliveries_of(send.key)) {
      deliveries.push_back({recorder.history().consumers.at(each.consumer).group, each.broker_group,
                            each.queue_id, each.queue_offset, each.physical_offset});
    }
    sends.push_back({{"key", send.key},
                     {"ended", send.completed_ns >= 0},
                     {"acked", send.outcome == reports::SendOutcome::acked},
                     {"offset", send.physical_offset},
                     {"rolled_back", send.rolled_back},
                     {"attempts", attempts},
                     {"deliveries", deliveries}});
  }
  return {{"sends", sends},
          {"retries", recorder.deferred().redeliveries()},
          {"checks", recorder.deferred().checks()}};
}

json followed(const reports::FollowedMessage& message) {
  using Kind = reports::MessageEvent::Kind;
  json attempts = json::array();
  for (const reports::WireAttempt& each : message.attempts) {
    attempts.push_back({{"broker", each.broker},
                        {"queue", each.queue_id},
                        {"acked", each.is_acked()},
                        {"offset", each.physical_offset}});
  }
  json deliveries = json::array();
  std::int64_t retries = 0;
  for (const reports::MessageEvent& each : message.events) {
    if (each.kind != Kind::delivered) continue;
    retries += each.is_retry ? 1 : 0;
    if (!each.is_retry) {
      deliveries.push_back({each.group, each.queue.broker_group, each.queue.queue_id,
                            each.queue_offset, each.physical_offset});
    }
  }
  return {{"key", scenarios::number_or_zero(find_property(message.properties, "KEYS"))},
          {"attempts", attempts},
          {"deliveries", deliveries},
          {"retries", retries},
          {"committed", message.is_committed()},
          {"checks", std::ranges::count(message.events, Kind::transaction_checked,
                                        &reports::MessageEvent::kind)}};
}

json both_records(const std::string& file, std::uint64_t seed, const reports::WorldRow& world) {
  const cli::RealOptions options;
  scenarios::Experiment experiment =
      scenarios::load_for(target_of(world, options), file, readers::read_file(file));
  prepare_world(experiment, options);
  if (world.traced) install_jars(options, "", experiment);
  scenarios::SimRun run(experiment, experiment.cells.front(), seed);
  scenarios::WireWatch& wire = run.cluster().wire;
  wire.follow(scenarios::NodeKind::producer);
  wire.follow(scenarios::NodeKind::consumer);
  while (run.advance()) {
  }
  json messages = json::array();
  for (const reports::FollowedMessage& each : wire.keeper.ledger().messages)
    messages.push_back(followed(each));
  return {{"own", own_records(run.cluster().recorder)},
          {"ledger", messages},
          {"undecoded", wire.keeper.ledger().undecoded}};
}

}  // namespace
}  // namespace drydock::test::ledger_driver

int main(int count, char** words) try {
  if (count != 4) throw std::runtime_error("usage: ledger-driver SCENARIO SEED WORLD");
  const nlohmann::json records = drydock::test::ledger_driver::both_records(
      words[1], std::stoull(words[2]), drydock::reports::world_named(words[3]));
  std::puts(records.dump().c_str());
  return 0;
} catch (const std::exception& error) {
  std::fputs(error.what(), stderr);
  return 2;
}
