#include "scenarios/src/explore/remedies.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <limits>
#include <set>

#include "reports/record/numbers.hpp"

namespace drydock::scenarios {
namespace {

using Measure = std::function<Effect(const Remedies&)>;

// `unresumed_max` is the number of runs in which writes may stay down.
std::optional<Remedies> fewest_among(Remedies remedies, const Measure& measure,
                                     std::int64_t unresumed_max) {
  const auto works = [&](const Remedies& tried) {
    // Another slave keeps a cluster writable. It prevents a loss only by chance.
    Remedies settings = tried;
    std::erase_if(settings, [](const Remedy& remedy) { return remedy.of == Remedy::Of::slaves; });
    if (!measure(settings).loses_nothing()) return false;
    const Effect effect = measure(tried);
    return effect.loses_nothing() && effect.unresumed <= unresumed_max;
  };
  std::optional<Remedies> single;
  for (const Remedy& remedy : remedies) {
    if (works({remedy}) && (!single || measure({remedy}).p99_ns < measure(*single).p99_ns)) {
      single = Remedies{remedy};
    }
  }
  if (single) return single;
  if (!works(remedies)) return std::nullopt;
  // Again until none goes: one may have been needed only by another that went later.
  for (std::size_t before = 0; before != remedies.size();) {
    before = remedies.size();
    for (std::ptrdiff_t i = std::ssize(remedies); i-- > 0;) {
      Remedies fewer = remedies;
      fewer.erase(fewer.begin() + i);
      if (works(fewer)) remedies = std::move(fewer);
    }
  }
  return remedies;
}

std::string last_part(const std::string& place) { return place.substr(place.rfind('/') + 1); }

// Each group gets a copy of its first slave, on a host of its own. An operator who has a choice
// promotes the slave with the longest log.
void add_slaves(Trial& trial) {
  ScenarioText& scenario = trial.scenario;
  std::set<std::string> groups;
  for (const std::string& slave : scenario.inside("/topology/brokers")) {
    if (scenario.at(slave + "/role") != "slave") continue;
    if (!groups.insert(scenario.at(slave + "/group")).second) continue;
    const std::string name = last_part(slave) + "-added";
    const std::string host = "/topology/hosts/" + name + "-host";
    scenario.set_json(host, scenario.at("/topology/hosts/" + scenario.at(slave + "/host")));
    scenario.set_json(slave + "-added", scenario.at(slave));
    scenario.set(slave + "-added/host", last_part(host));
    const std::string conf = scenario.at("/conf/" + last_part(slave));
    scenario.set_json("/conf/" + name, conf.empty() ? "{}" : conf);
    scenario.erase("/conf/" + name + "/brokerId");
  }
  for (faults::Fault& fault : trial.plan.faults) {
    if (fault.kind == faults::FaultKind::operator_promote) {
      fault.on = {faults::Selector::By::role, "slave"};
    }
  }
}

std::string remedy_text(const Remedy& remedy) {
  switch (remedy.of) {
    case Remedy::Of::slaves: return "one more slave";
    case Remedy::Of::producers: return fmt::format("producer {}={}", remedy.key, remedy.value);
    case Remedy::Of::jvms: return fmt::format("JVM {}={}", remedy.key, remedy.value);
    case Remedy::Of::hosts: return fmt::format("host {}={}", remedy.key, remedy.value);
    case Remedy::Of::broker_conf:
    case Remedy::Of::behaviour: break;
  }
  return remedy.key + "=" + remedy.value;
}

}  // namespace

std::string text_of(const Remedies& remedies) {
  std::string text;
  for (const Remedy& remedy : remedies) {
    text += (text.empty() ? "" : " + ") + remedy_text(remedy);
  }
  return text;
}

Remedies remedies_for(const Drill& drill, const Cell& cell) {
  const BrokerConfiguration& master = master_of(drill, cell);
  const StoreConfiguration& store = master.store;
  const auto copies = 1 + slaves_of(drill, 0);
  const bool async = store.flush_disk_type != FlushDiskType::sync_flush;
  Remedies remedies;
  const auto offer = [&remedies](bool lacks, const char* key, std::string value) {
    if (lacks) remedies.push_back({Remedy::Of::broker_conf, key, std::move(value)});
  };
  offer(async, "flushDiskType", "SYNC_FLUSH");
  offer(copies > 1 && master.ha.role != BrokerRole::sync_master, "brokerRole", "SYNC_MASTER");
  offer(!is_4_9(master.release()) && master.ha.in_sync_replicas < copies, "inSyncReplicas",
        std::to_string(copies));
  if (copies > 1) remedies.push_back({Remedy::Of::slaves, "", ""});
  offer(store.has_transient_pool(), "transientStorePoolEnable", "false");
  offer(async && store.flush_interval_commit_log > Duration::ms(10), "flushIntervalCommitLog",
        "10");
  offer(async && store.flush_commit_log_least_pages > 0, "flushCommitLogLeastPages", "0");
  offer(store.flush_consume_queue_least_pages > 0, "flushConsumeQueueLeastPages", "0");
  offer(!store.check_crc_on_recover, "checkCRCOnRecover", "true");
  if (!std::ranges::all_of(drill.producers, &ProducerSpec::wait_store_ok)) {
    remedies.push_back({Remedy::Of::producers, "wait_store_ok", "true"});
  }
  for (int i = 0; i < static_cast<int>(BehaviourSwitch::count_); ++i) {
    const auto which = static_cast<BehaviourSwitch>(i);
    if (store.behaviour.hardened(which) || is_withdrawn(which)) continue;
    remedies.push_back({Remedy::Of::behaviour, std::string(name_of(which)), "hardened"});
  }
  return remedies;
}

Trial with_remedies(Trial trial, const Remedies& remedies) {
  ScenarioText& scenario = trial.scenario;
  for (const Remedy& remedy : remedies) {
    switch (remedy.of) {
      case Remedy::Of::broker_conf:
        for (const std::string& broker : scenario.inside("/topology/brokers")) {
          scenario.set("/conf" + broker.substr(broker.rfind('/')) + "/" + remedy.key, remedy.value);
        }
        break;
      case Remedy::Of::producers:
        for (const std::string& producer : scenario.inside("/load/producers")) {
          scenario.set_json(producer + "/" + remedy.key, remedy.value);
        }
        break;
      case Remedy::Of::slaves: add_slaves(trial); break;
      case Remedy::Of::jvms:
        for (const std::string& broker : scenario.inside("/topology/brokers")) {
          scenario.set_json(broker + "/jvm/" + remedy.key, remedy.value);
        }
        break;
      case Remedy::Of::hosts:
        for (const std::string& broker : scenario.inside("/topology/brokers")) {
          const std::string host = "/topology/hosts/" + scenario.at(broker + "/host");
          scenario.set_json(host + "/" + remedy.key, remedy.value);
        }
        break;
      case Remedy::Of::behaviour: scenario.set("/behaviour/set/" + remedy.key, remedy.value); break;
    }
  }
  return trial;
}

Effect effect_of(std::span<const Outcome> outcomes) {
  constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
  Effect effect;
  std::vector<std::int64_t> rtos;
  std::vector<std::int64_t> p99s;
  for (const Outcome& outcome : outcomes) {
    effect.acked += outcome.acked;
    effect.lost += std::max<std::int64_t>(outcome.lost, 0);
    if (outcome.lost < 0) ++effect.unread;
    if (outcome.rto_ns < 0) ++effect.unresumed;
    // safety/acked_loss is an expected loss that has not come.
    const bool unsafe = outcome.verdict == reports::Verdict::safety && outcome.lost == 0;
    if (unsafe && outcome.signature != "safety/acked_loss") effect.damage = outcome.signature;
    rtos.push_back(outcome.rto_ns < 0 ? kNever : outcome.rto_ns);
    p99s.push_back(outcome.p99_ns);
  }
  const std::int64_t rto_ns = reports::quantile(std::move(rtos), 50);
  effect.rto_ns = rto_ns == kNever ? -1 : rto_ns;
  effect.p99_ns = reports::quantile(std::move(p99s), 50);
  return effect;
}

std::optional<Remedies> fewest_remedies(const Remedies& all, const Measure& measure) {
  Remedies settings = all;
  std::erase_if(settings, [](const Remedy& remedy) { return remedy.of == Remedy::Of::behaviour; });
  constexpr std::int64_t kAny = std::numeric_limits<std::int64_t>::max();
  for (const std::int64_t unresumed_max : {std::int64_t{0}, measure({}).unresumed, kAny}) {
    if (std::optional<Remedies> found = fewest_among(settings, measure, unresumed_max))
      return found;
  }
  return fewest_among(all, measure, kAny);
}

}  // namespace drydock::scenarios
