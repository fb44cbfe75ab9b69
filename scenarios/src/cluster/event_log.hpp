// What happened to the brokers and on the way back to service, with the time at which it did: what
// they told of their stores, and what their hosts and operators did.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "engine/runtime/context.hpp"
#include "faults/schedule/timeline.hpp"
#include "reports/loss/provenance.hpp"
#include "reports/record/log_origins.hpp"
#include "reports/record/run_result.hpp"
#include "reports/rto/stages.hpp"
#include "scenarios/src/cluster/vitals.hpp"

namespace drydock::scenarios {

// How much of what stores tell is kept.
enum class Provenance : std::uint8_t {
  latest,  // Between two faults or recoveries the latest append, commit and flush of each broker.
  full,    // All of it: where each copy of a message came from, and what it met.
};

class EventLog {
 public:
  // `latest_fault_ns`: when the latest fault so far took effect, -1 if none has.
  EventLog(const faults::Timeline& timeline, Provenance provenance,
           std::function<std::int64_t()> latest_fault_ns, Vitals& vitals)
      : timeline_(timeline),
        vitals_(vitals),
        provenance_(provenance),
        latest_fault_ns_(std::move(latest_fault_ns)) {}

  // Instead of a broker: the process is another one, such as a client.
  static constexpr std::size_t kNoBroker = static_cast<std::size_t>(-1);
  // Returns an observer that records events as those of a new incarnation of the broker, and then
  // passes them on to `next`. It lives as long as the log.
  Observer& tap(Observer& next, std::size_t broker, bool as_master = false,
                const std::string& host = {}, const std::string& device = {});

  // Told by the world. To the broker: it was told to start again as the master; its host has power
  // again; the file system of its host is mounted.
  void promoted(std::size_t broker) { state(broker).next.promoted_ns = timeline_.now_ns(); }
  void power_back(std::size_t broker);
  void mounted(std::size_t broker);
  // Records that the broker's current process has exited.
  void exited(std::size_t broker);
  // Masters name their slaves by the addresses of their hosts.
  void has_address(std::size_t broker, std::int64_t address) { state(broker).address = address; }

  // Where the broker's log stood when the fault came, and what the first recovery after it
  // accepted. `fault_ns` < 0: there was no fault.
  reports::StoreFacts store_facts(std::size_t broker, std::int64_t fault_ns) const;
  // Where its log ended when it began to serve as the master; all of its lives as one.
  std::vector<reports::MasterBegin> master_begins(std::size_t broker) const;
  // What lies in front of it has expired, also if its file is still there, or there again.
  std::int64_t begin_of_log(std::size_t broker) const { return states_.at(broker).begin; }
  // The end of its log as the last recovery or append left it; 0 if there was none.
  std::int64_t end_of_log(std::size_t broker) const;
  // How far the last flush or recovery has covered it. The broker has begun a life.
  std::int64_t flushed_to(std::size_t broker) const { return states_.at(broker).flushed_to; }
  // The lowest offset at which a recovery has begun, but for that of its first start.
  std::optional<std::int64_t> earliest_scan(std::size_t broker) const {
    return states_.at(broker).earliest_scan;
  }
  Provenance provenance() const { return provenance_; }
  const reports::LogOrigins& origins() const { return origins_; }
  // With full provenance: returns the events of the broker's log. It may leave out appends that
  // end at or before `from_offset`.
  std::vector<reports::StoreEvent> store_events(std::size_t broker, std::int64_t from_offset) const;
  const reports::PropertyCounts& properties() const { return properties_; }
  // For the stages of an outage.
  const reports::WayBack& way_back() const { return way_; }
  // Returns when this life of a process told that it serves, if it has.
  std::optional<std::int64_t> serving_since(ProcessId process) const;
  // The longest time in one life of the broker in which no name server took a registration of it;
  // of its latest life until `until_ns`.
  std::int64_t registration_gap_ns(std::size_t broker, std::int64_t until_ns) const;
  // Whether a name server has taken the registration of this life of a broker.
  bool registered(ProcessId process) const;
  // Whether a master has a connection from this slave, on which the slave has reported its offset.
  bool replicates(std::size_t slave) const;
  // When the slave last copied all of its master's metadata; -1 if it never did.
  std::int64_t metadata_copied_ns(std::size_t slave) const {
    return states_.at(slave).metadata_copied_ns;
  }

 private:
  struct Entry {
    EventName name;
    std::size_t broker;
    std::int64_t time_ns;
    std::int64_t a;
    std::int64_t b;
  };
  // An entry of the full trace of one broker.
  struct TracedEntry {
    EventName name = EventName::store_appended;
    std::int64_t time_ns = 0;
    std::int64_t a = 0;
    std::int64_t b = 0;
    std::int32_t author = -1;  // As in StoreEvent.

    static void fields(TracedEntry& row, auto visit) {
      visit(row.name, row.time_ns, row.a, row.b, row.author);
    }
  };
  // What is known of a broker besides the lives that it has led.
  struct BrokerState {
    reports::BrokerLife next;  // What will have led to its next life.
    std::size_t lives = 0;     // How many it has begun.
    std::size_t life = 0;      // The latest of them, in `way_`.
    // In `entries_`: what a later entry of its kind may replace. None after a recovery.
    std::optional<std::size_t> last_append;
    std::optional<std::size_t> last_flush;
    std::optional<std::size_t> last_commit;
    std::int64_t begin = 0;
    std::int64_t flushed_to = 0;
    std::int64_t address = -1;
    std::optional<std::int64_t> earliest_scan;
    std::int64_t scan_start = 0;  // Of the latest recovery.
    bool master = false;          // In its latest life.
    std::vector<reports::MasterBegin> master_begins;
    std::int64_t registered_ns = 0;  // The latest time in this life, or that of its start.
    std::int64_t registration_gap_ns = 0;
    std::vector<std::int64_t> new_slaves;        // Connected, and silent so far: their addresses.
    std::vector<std::int64_t> reporting_slaves;  // Connected, and no longer silent.
    std::int64_t metadata_copied_ns = -1;
    reports::PackedTable<TracedEntry> trace;  // Empty without full provenance.
  };

  class Tap : public Observer {
   public:
    Tap(EventLog& log, std::size_t broker, Observer& behind)
        : log_(log),
          broker_(broker),
          life_(broker == kNoBroker ? 0 : log.state(broker).lives),
          behind_(behind) {}
    void event(EventName name, std::int64_t a, std::int64_t b) override;
    void check(RunProperty property, bool holds) override;
    void log(LogLevel level, std::string line) override { behind_.log(level, std::move(line)); }

   private:
    void role_changed(bool master);

    EventLog& log_;
    std::size_t broker_;
    std::size_t life_;
    bool follows_raft_ = false;
    Observer& behind_;
  };
  void keep(Entry entry);
  void serves_slave(std::size_t master, std::int64_t address);
  void life_begins(std::size_t broker);
  BrokerState& state(std::size_t broker);
  // Null if it has none.
  reports::BrokerLife* latest_life(std::size_t broker);
  void slave_acknowledged(std::size_t broker, std::int64_t address);
  void registered_again(std::size_t broker);

  const faults::Timeline& timeline_;
  Vitals& vitals_;
  Provenance provenance_;
  std::function<std::int64_t()> latest_fault_ns_;
  std::vector<Entry> entries_;                    // As with Provenance::latest.
  std::vector<std::int64_t> ends_;                // Of logs, by broker.
  std::map<std::int64_t, std::int64_t> serving_;  // Since when, by process id.
  std::vector<std::int64_t> registered_;          // Process ids.
  std::vector<BrokerState> states_;               // By broker.
  reports::LogOrigins origins_;
  reports::WayBack way_;
  reports::PropertyCounts properties_ = {};
  std::deque<Tap> taps_;
};

}  // namespace drydock::scenarios
