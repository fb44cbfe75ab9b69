#include "scenarios/src/drill/release_findings.hpp"

#include <algorithm>

#include "engine/config/release_keys.hpp"
#include "engine/types/known_losses.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {
namespace {

// RocketMQ 5 asks for message.type on the topics of transactional, delayed and ordered messages.
bool may_have_attributes(const Drill& drill) {
  return std::ranges::any_of(drill.topics,
                             [](const TopicSpec& topic) { return !topic.attributes.empty(); }) ||
         std::ranges::any_of(drill.producers,
                             [](const ProducerSpec& producer) {
                               return producer.transaction || producer.delay ||
                                      producer.delay_level > 0;
                             }) ||
         std::ranges::any_of(drill.consumers, &ConsumerSpec::ordered);
}

}  // namespace

void require_mode(const Drill& drill, const std::string& path, std::string_view key) {
  const std::string missing = missing_mode_text(key, behaviour_in(drill).release());
  if (missing.empty()) return;
  throw InputError(drill.source.at(path) + ": " + missing +
                   "; choose such a release with --rocketmq");
}

void report_release(const Drill& drill, reports::DrillFacts& facts) {
  if (drill.brokers.empty()) return;
  const Behaviour behaviour = behaviour_in(drill);
  if (std::string text = unknown_version_text(drill.behaviour.version); !text.empty())
    add_once(facts.unsimulated, std::move(text));
  if (std::string text = approximation_text(behaviour.release()); !text.empty())
    add_once(facts.notices, std::move(text));
  if (behaviour.has(ReleaseRule::client_recovers_later)) {
    add_once(facts.notices,
             "Clients are assumed to be of 5.3.3. Those before 5.3.0 do not retry after "
             "SYSTEM_BUSY, and can resume 30 s later or more.");
  }
}

void report_known_losses(const Drill& drill, const BrokerConfiguration& master,
                         reports::DrillFacts& facts) {
  const Behaviour& behaviour = master.store.behaviour;
  const bool slaves = drill.brokers.size() > drill.groups.size();
  std::vector<std::string> losses;
  if (drill.ha != nullptr) losses = drill.ha->known_losses(master);
  losses.push_back(loss_by_rule(behaviour, ReleaseRule::clean_start_keeps_stale_entries));
  if (slaves && !master.ha.is_elected())
    losses.push_back(loss_by_rule(behaviour, ReleaseRule::slave_skips_partial_record));
  if (slaves && slave_loses_topics(behaviour) && may_have_attributes(drill))
    losses.emplace_back(kLostTopics);
  for (std::string& loss : losses) {
    if (!loss.empty()) add_once(facts.risks, std::move(loss));
  }
}

}  // namespace drydock::scenarios
