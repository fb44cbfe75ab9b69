#include "scenarios/src/cluster/event_log.hpp"

#include <algorithm>
#include <utility>

#include "engine/raft/raft_types.hpp"

namespace drydock::scenarios {

// Topics, consumer offsets, delay offsets and consumer groups.
constexpr std::int64_t kMetadataTables = 4;

Observer& EventLog::tap(Observer& next, std::size_t broker, bool as_master, const std::string& host,
                        const std::string& device) {
  if (broker != kNoBroker) {
    if (ends_.size() <= broker) ends_.resize(broker + 1);
    life_begins(broker);
    reports::BrokerLife& life = way_.lives.back();
    state(broker).master = life.master = as_master;
    life.host = host;
    life.device = device;
  }
  return taps_.emplace_back(*this, broker, next);
}

void EventLog::keep(Entry entry) {
  BrokerState& it = state(entry.broker);
  const bool traced = provenance_ == Provenance::full;
  if (traced && entry.name != EventName::store_appended)
    it.trace.push_back({entry.name, entry.time_ns, entry.a});
  if (entry.name == EventName::store_flushed) {
    it.flushed_to = entry.a;
    origins_.flushed(entry.broker, entry.a);
  }
  if (entry.name == EventName::store_committed) origins_.committed(entry.broker, entry.a);
  if (entry.name == EventName::store_recovery_finished) {
    // An empty log has nothing to scan.
    if (it.lives > 1 && entry.a > 0) {
      it.earliest_scan = std::min(it.earliest_scan.value_or(it.scan_start), it.scan_start);
    }
    it.flushed_to = entry.a;
    if (entry.a < it.begin) it.begin = 0;  // It is another log.
    it.last_append.reset();
    it.last_flush.reset();
    it.last_commit.reset();
    if (it.master) it.master_begins.push_back({entry.time_ns, entry.a});
    using Role = reports::LogOrigins::Role;
    origins_.recovered(entry.broker, it.master ? Role::master : Role::slave, entry.a,
                       entry.time_ns);
    entries_.push_back(entry);
    return;
  }
  if (entry.name == EventName::store_appended) {
    const reports::LogRange range{entry.a, entry.a + entry.b};
    origins_.appended(entry.broker, range, entry.time_ns);
    if (traced) {
      it.trace.push_back(
          {entry.name, entry.time_ns, entry.a, entry.b, origins_.author_of(entry.broker, range)});
    }
  }
  auto& last = entry.name == EventName::store_appended    ? it.last_append
               : entry.name == EventName::store_committed ? it.last_commit
                                                          : it.last_flush;
  // What a fault has found stays.
  const bool replaces = last && entries_[*last].time_ns > latest_fault_ns_();
  if (replaces) {
    entries_[*last] = entry;
    return;
  }
  last = entries_.size();
  entries_.push_back(entry);
}

void EventLog::Tap::role_changed(bool master) {
  BrokerState& it = log_.state(broker_);
  if (std::exchange(it.master, master) == master) return;
  const std::int64_t now_ns = log_.timeline_.now_ns();
  const std::int64_t end = log_.ends_[broker_];
  if (master) {
    it.master_begins.push_back({now_ns, end});
    log_.latest_life(broker_)->master = true;
  }
  using Role = reports::LogOrigins::Role;
  log_.origins_.changed_role(broker_, master ? Role::master : Role::slave, end, now_ns);
}

void EventLog::life_begins(std::size_t broker) {
  BrokerState& it = state(broker);
  reports::BrokerLife life = std::exchange(it.next, {});
  life.started_ns = timeline_.now_ns();
  life.broker = broker;
  it.new_slaves.clear();
  it.reporting_slaves.clear();
  it.registered_ns = timeline_.now_ns();
  ++it.lives;
  it.life = way_.lives.size();
  way_.lives.push_back(life);
}

EventLog::BrokerState& EventLog::state(std::size_t broker) {
  if (broker >= states_.size()) states_.resize(broker + 1);
  return states_[broker];
}

reports::BrokerLife* EventLog::latest_life(std::size_t broker) {
  if (broker == kNoBroker || state(broker).lives == 0) return nullptr;
  return &way_.lives[state(broker).life];
}

void EventLog::power_back(std::size_t broker) {
  state(broker).next.power_back_ns = timeline_.now_ns();
  state(broker).next.mounted_ns = -1;
}

// A process that starts before waits for it in its first call.
void EventLog::mounted(std::size_t broker) {
  reports::BrokerLife& next = state(broker).next;
  reports::BrokerLife* const life = latest_life(broker);
  if (next.power_back_ns >= 0) {
    next.mounted_ns = timeline_.now_ns();
  } else if (life != nullptr && life->power_back_ns >= 0 && life->mounted_ns < 0) {
    life->mounted_ns = timeline_.now_ns();
  }
}

void EventLog::exited(std::size_t broker) {
  reports::BrokerLife* const life = latest_life(broker);
  if (life != nullptr && life->exited_ns < 0) life->exited_ns = timeline_.now_ns();
}

void EventLog::serves_slave(std::size_t master, std::int64_t address) {
  for (std::size_t slave = 0; slave < states_.size(); ++slave) {
    if (states_[slave].address == address) origins_.follows(slave, master);
  }
}

// The first word of a slave after it has connected.
void EventLog::slave_acknowledged(std::size_t broker, std::int64_t address) {
  if (std::erase(state(broker).new_slaves, address) > 0) {
    way_.slave_acks_ns.push_back(timeline_.now_ns());
    state(broker).reporting_slaves.push_back(address);
  }
}

bool EventLog::replicates(std::size_t slave) const {
  return std::ranges::any_of(states_, [&](const BrokerState& master) {
    return std::ranges::count(master.reporting_slaves, states_.at(slave).address) > 0;
  });
}

void EventLog::registered_again(std::size_t broker) {
  BrokerState& it = state(broker);
  const std::int64_t gap = timeline_.now_ns() - it.registered_ns;
  it.registration_gap_ns = std::max(it.registration_gap_ns, gap);
  it.registered_ns = timeline_.now_ns();
  reports::BrokerLife* const life = latest_life(broker);
  if (life != nullptr && life->registered_ns < 0) life->registered_ns = timeline_.now_ns();
}

std::int64_t EventLog::registration_gap_ns(std::size_t broker, std::int64_t until_ns) const {
  if (broker >= states_.size()) return 0;
  const BrokerState& it = states_[broker];
  return std::max(it.registration_gap_ns, until_ns - it.registered_ns);
}

void EventLog::Tap::check(RunProperty property, bool holds) {
  reports::PropertyCount& count = log_.properties_[static_cast<std::size_t>(property)];
  ++count.checked;
  if (holds) ++count.held;
}

void EventLog::Tap::event(EventName name, std::int64_t a, std::int64_t b) {
  // A life that was fenced may go on beside the next one. What it does is not in the broker's log.
  if (broker_ != kNoBroker && life_ != log_.state(broker_).lives) return behind_.event(name, a, b);
  if (broker_ == kNoBroker) {
    log_.vitals_.route_event(name, a);
  } else {
    log_.vitals_.broker_event(broker_, name, a, b);
  }
  switch (name) {
    case EventName::store_recovery_finished:
    case EventName::store_appended:
      log_.ends_.at(broker_) = name == EventName::store_appended ? a + b : a;
      [[fallthrough]];
    case EventName::store_committed:
    case EventName::store_flushed: log_.keep({name, broker_, log_.timeline_.now_ns(), a, b}); break;
    case EventName::store_dispatched:
      if (BrokerState& it = log_.state(broker_);
          it.master && !it.master_begins.empty() && a < it.master_begins.back().end_of_log &&
          log_.latest_life(broker_)->started_ns <= it.master_begins.back().at_ns) {
        it.master_begins.back().dispatched_ns = log_.timeline_.now_ns();
      }
      break;
    case EventName::store_file_deleted:
      if (log_.vitals_.may_delete(broker_, a)) log_.origins_.deleted(broker_, b, a);
      log_.state(broker_).begin = std::max(log_.state(broker_).begin, b);
      break;
    case EventName::ha_log_truncated:
      log_.ends_.at(broker_) = a;
      // Raft truncates a log in place. In the other modes, a recovery follows and is traced.
      if (follows_raft_ && log_.provenance_ == Provenance::full)
        log_.state(broker_).trace.push_back({name, log_.timeline_.now_ns(), a, b});
      break;
    // In DLedger mode, a leader writes and ships entries before its broker has become the master.
    case EventName::raft_role_changed:
      follows_raft_ = broker_ != kNoBroker;
      if (follows_raft_) role_changed(a == static_cast<std::int64_t>(RaftRole::leader));
      break;
    case EventName::broker_role_changed:
      if (!follows_raft_) role_changed(b == 0);
      break;
    case EventName::store_recovery_started: log_.state(broker_).scan_start = a; break;
    case EventName::broker_loading:
      if (reports::BrokerLife* const life = log_.latest_life(broker_)) {
        life->loading_ns = log_.timeline_.now_ns();
      }
      break;
    case EventName::serving_started:
      log_.serving_.emplace(a, log_.timeline_.now_ns());
      if (reports::BrokerLife* const life = log_.latest_life(broker_)) {
        life->serving_ns = log_.timeline_.now_ns();
      }
      break;
    case EventName::ha_slave_connected:
      log_.state(broker_).new_slaves.push_back(a);
      log_.serves_slave(broker_, a);
      break;
    case EventName::ha_slave_acknowledged:
      log_.slave_acknowledged(broker_, b);
      log_.serves_slave(broker_, b);
      break;
    case EventName::ha_slave_disconnected:
      std::erase(log_.state(broker_).reporting_slaves, a);
      break;
    case EventName::slave_metadata_pulled:
      if (a == kMetadataTables) log_.state(broker_).metadata_copied_ns = log_.timeline_.now_ns();
      break;
    case EventName::client_route_changed:
      if (a > 0) log_.way_.routes_ns.push_back(log_.timeline_.now_ns());
      break;
    case EventName::broker_registered:
      log_.registered_.push_back(a);
      log_.registered_again(broker_);
      break;
    default: break;
  }
  behind_.event(name, a, b);
}

// Nothing of a killed process or a dark host is told after the fault in the same moment, so "at the
// time of the fault" is before it.
reports::StoreFacts EventLog::store_facts(std::size_t broker, std::int64_t fault_ns) const {
  reports::StoreFacts facts;
  facts.fault_ns = fault_ns;
  for (const Entry& entry : entries_) {
    if (entry.broker != broker) continue;
    const bool recovery = entry.name == EventName::store_recovery_finished;
    if (fault_ns >= 0 && entry.time_ns > fault_ns) {
      if (!recovery) continue;
      facts.recovered_to = entry.a;
      break;
    }
    if (recovery) {
      facts.appended_to = entry.a;
      facts.flushed_to = entry.a;
      facts.committed_to = -1;
    } else if (entry.name == EventName::store_appended) {
      facts.appended_to = entry.a + entry.b;
    } else if (entry.name == EventName::store_committed) {
      facts.committed_to = entry.a;
    } else {
      facts.flushed_to = entry.a;
      facts.last_flush_ns = entry.time_ns;
    }
  }
  return facts;
}

std::vector<reports::MasterBegin> EventLog::master_begins(std::size_t broker) const {
  if (broker >= states_.size()) return {};
  return states_[broker].master_begins;
}

std::vector<reports::StoreEvent> EventLog::store_events(std::size_t broker,
                                                        std::int64_t from_offset) const {
  ENSURE(provenance_ == Provenance::full);
  using Kind = reports::StoreEvent::Kind;
  std::vector<reports::StoreEvent> events;
  if (broker >= states_.size()) return events;
  std::int64_t appended_to = 0;
  for (const TracedEntry& entry : states_[broker].trace) {
    reports::StoreEvent event;
    event.time_ns = entry.time_ns;
    event.to = entry.a;
    if (entry.name == EventName::store_appended) {
      event.author = entry.author;
      event.from = entry.a;
      event.to = entry.a + entry.b;
      // An append that goes back shows where the log was truncated, so it stays.
      const bool continues = std::exchange(appended_to, event.to) <= event.to;
      if (continues && event.to <= from_offset) continue;
    } else if (entry.name == EventName::store_committed) {
      event.kind = Kind::committed;
    } else {
      event.kind = entry.name == EventName::store_flushed ? Kind::flushed : Kind::recovered;
    }
    events.push_back(event);
  }
  return events;
}

std::int64_t EventLog::end_of_log(std::size_t broker) const {
  return broker < ends_.size() ? ends_[broker] : 0;
}

namespace {

bool among(const std::vector<std::int64_t>& processes, ProcessId process) {
  return std::ranges::find(processes, static_cast<std::int64_t>(process.value())) !=
         processes.end();
}

}  // namespace

std::optional<std::int64_t> EventLog::serving_since(ProcessId process) const {
  const auto found = serving_.find(static_cast<std::int64_t>(process.value()));
  return found == serving_.end() ? std::nullopt : std::optional(found->second);
}

bool EventLog::registered(ProcessId process) const { return among(registered_, process); }

}  // namespace drydock::scenarios
