#include "scenarios/src/drill/release_findings.hpp"

#include <algorithm>

#include "engine/config/release_keys.hpp"
#include "engine/types/known_losses.hpp"
#include "scenarios/src/drill/conf_findings.hpp"

namespace drydock::scenarios {
namespace {

// RocketMQ 5 asks for message.type on the topics of transactional, delayed and ordered messages.
bool may_have_attributes(const Drill& drill) {
  return std::ranges::any_of(drill.topics,
                             [](const TopicSpec& topic) { return !topic.attributes.empty(); }) ||
         std::ranges::any_of(drill.producers,
                             [](const ProducerSpec& producer) {
                               return producer.transaction || producer.delay_level > 0;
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
  const bool controlled = master.ha.controller_mode;
  const auto add = [&facts](bool applies, std::string_view text) {
    if (applies && !text.empty()) add_once(facts.risks, std::string(text));
  };
  const auto add_rule = [&](bool applies, ReleaseRule rule) {
    add(applies && behaviour.has(rule),
        rocketmq_name(behaviour.release())
            .append(": ")
            .append(release_rules()[static_cast<std::size_t>(rule)].text));
  };
  add(controlled && shrinks_set_early(behaviour), kEarlyShrinkLoss);
  add(controlled && slaves && reuses_queue_offsets(behaviour), kReusedOffsetsLoss);
  add(master.store.dledger, dledger_queue_loss(behaviour));
  add(slaves && slave_loses_topics(behaviour) && may_have_attributes(drill), kLostTopics);
  add_rule(master.store.dledger && slaves &&
               behaviour.faithful(BehaviourSwitch::raft_commits_earlier_terms),
           ReleaseRule::dledger_claims_current_term);
  add_rule(true, ReleaseRule::clean_start_keeps_stale_entries);
  add_rule(slaves && !master.store.dledger, ReleaseRule::slave_skips_partial_record);
  add_rule(controlled, ReleaseRule::first_controller);
}

}  // namespace drydock::scenarios
