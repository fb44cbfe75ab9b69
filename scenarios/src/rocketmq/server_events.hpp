// Derives the events of RocketMQ's name server, controller and broker from a broker's traffic with
// its name servers, from its CommitLog, and from the lines that the servers log.
#pragma once

#include "engine/types/present.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/rocketmq/broker_settings.hpp"
#include "scenarios/src/rocketmq/controller_lines.hpp"
#include "scenarios/src/rocketmq/entry_follower.hpp"
#include "scenarios/src/rocketmq/first_leader.hpp"
#include "scenarios/src/rocketmq/java_command.hpp"
#include "scenarios/src/rocketmq/record_finder.hpp"
#include "scenarios/src/rocketmq/registrations.hpp"

namespace drydock::scenarios {

// What the servers of a run share.
struct ServerGroup {
  const Experiment& experiment;
  const Cell& cell;
  const RocketMqInstall& install;
  // First incarnations start one after another, so that a broker finds its name servers, a slave
  // finds its master, and their start times are not distorted.
  int first_starts_queued = 0;
  int first_starts_done = 0;
  ControllerLines controller_lines = {};
  // For each DLedger group that has had no master yet, the id of the member that the drill names.
  std::map<std::string, std::string> first_leaders = {};
  // RocketMQ logs only a slave's first report, so a slave's appends stand for the later ones. These
  // are the new ends of the slaves' logs, by broker name and then by address.
  std::map<std::string, std::map<std::uint32_t, std::int64_t>> slave_ends = {};
  RecordFinder records = {};  // It is used only in a drill with proxies.
  bool checks_access = false;
};

// A text is empty if the server has no such file.
struct ServerConf {
  std::string own;  // That of a broker, a name server or a controller.
  std::string proxy;
};

// The part of a world that runs one server.
class ServerWatcher : public ServerFiles {
 public:
  // Returns the name under which the server knows a path of its host.
  virtual std::string path_of(const std::string& path) const { return path; }
  virtual bool files_may_block() const { return false; }
  // In serving.started and broker.registered, the world must put the process's id into `a`.
  virtual void happened(MonotonicTime time, LoggedEvent event) = 0;

 protected:
  ~ServerWatcher() = default;
};

// Returns the request GET_BROKER_CONFIG.
SharedBytes configuration_request();

// An object stands for one incarnation. All arguments outlive it.
class ServerEvents {
 public:
  ServerEvents(ServerGroup& all, const ProgramSpec& spec, std::uint32_t address, const Clock& clock,
               ServerWatcher& watcher);

  bool is_first() const { return turn_.has_value(); }
  bool may_start() const { return !turn_ || *turn_ == all_.first_starts_done; }
  // Returns the server's configuration files. Call it when the JVM starts.
  ServerConf start(const HostPlace& host);
  // Returns true if the run cannot continue when this server ends by itself.
  bool must_not_end() const;
  // Lets the next first incarnation start, also if this one never serves.
  void end_turn();

  // Call this when the process has ended.
  void ended();

  void take_line(std::string_view line);
  void take_traffic(const Traffic& traffic);
  // Takes a broker's answer to configuration_request(), and returns a line for its log. Throws
  // std::runtime_error if the broker has other settings than the user's.
  std::string take_configuration(const RemotingCommand& answer) const;
  // The server accepts connections on this port. Returns true if that is its main one.
  bool listens(std::int64_t port);
  // Reports the records that were appended since the last call.
  void follow_log();

  bool is_broker() const { return broker_.has_value(); }
  const BrokerConfiguration& broker() const { return present(broker_); }
  // Returns the end of the last reported record, or 0 during the recovery.
  std::int64_t end_of_log() const;
  std::uint16_t port() const { return port_; }
  bool serving() const { return serving_; }
  bool crashed() const { return crashed_; }
  // Returns an error message if the broker has ignored one of RocketMqInstall::new_keys so far.
  std::optional<std::string> unlogged_key() const;

  // Returns the transfer to request now, if this DLedger member leads before the drill's master
  // has.
  std::optional<TransferRequest> due_transfer();

 private:
  void report_serving();
  void await_master(std::string_view line);
  void take_store_line(std::string_view line);
  void take_replication_line(std::string_view line);
  void take_role_line(std::string_view line);
  void take_dledger_line(std::string_view line);
  void take_announced_role(AnnouncedRole role);
  // Does nothing if the broker is the master of this epoch already.
  void change_role(std::int64_t epoch, std::int64_t broker_id);
  // Returns true if this broker leads before the group's first master has.
  bool leads_too_early() const;
  void add(EventName name, std::int64_t a = 0, std::int64_t b = 0);

  ServerGroup& all_;
  const ProgramSpec& spec_;
  std::uint32_t address_;
  const Clock& clock_;
  ServerWatcher& watcher_;
  std::optional<int> turn_;  // Set for a first incarnation.
  // A broker's configuration at its start, with its current role.
  std::optional<BrokerConfiguration> broker_;
  BrokerSettings settings_;
  Registrations registrations_;
  std::optional<AnnouncedRole> role_;  // The latest elected role that was reported.
  // These are true once the log has shown a change to that role.
  bool logs_master_role_ = false;
  bool logs_slave_role_ = false;
  const ControllerConfiguration* controller_;  // Null unless the server is a controller.
  std::uint16_t port_ = 0;
  std::optional<LogFollower> follower_;     // Set when the recovery has ended.
  std::optional<EntryFollower> entries_;    // In DLedger mode, it replaces `follower_`.
  std::int64_t first_recovered_entry_ = 0;  // The position at which DLedger began its recovery.
  std::int64_t term_ = 0;
  MonotonicTime next_transfer_;
  MonotonicTime last_append_at_;  // Before the first append, the end of the recovery.
  bool serving_ = false;
  // A slave of release 5 connects up to 5 s after it has registered. At its first start, it counts
  // as serving only then, so that the load begins with replication.
  bool awaits_master_ = false;
  std::optional<int> connect_attempts_;  // Failed ones, counted from the first registration.
  bool crashed_ = false;
  RecordFinder::Watch records_watch_;  // It is set for a broker behind a proxy.
  Settings unlogged_keys_;  // The part of RocketMqInstall::new_keys that the broker has not logged.
  int failed_tables_ = 0;   // In the slave's current round of copying metadata.
};

}  // namespace drydock::scenarios
