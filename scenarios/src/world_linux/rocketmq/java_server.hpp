// RocketMQ's name server, controller and broker as programs of a drill. Their events are derived
// from the lines that they log and from the broker's CommitLog, so the drill sends them no requests
// of its own.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "scenarios/src/world_linux/child_program.hpp"
#include "scenarios/src/world_linux/rocketmq/controller_lines.hpp"
#include "scenarios/src/world_linux/rocketmq/entry_follower.hpp"
#include "scenarios/src/world_linux/rocketmq/jvm.hpp"
#include "scenarios/src/world_linux/rocketmq/log_follower.hpp"

namespace drydock::scenarios {

// What the servers of a run share.
struct JavaServers {
  const Experiment& experiment;
  const Cell& cell;
  const JvmEnvironment& environment;
  const Clock& clock;
  std::vector<ProcessTime> times = {};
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
};

class JavaServer final : public ChildProgram {
 public:
  // `spec` is a broker, a name server or a controller.
  JavaServer(JavaServers& all, const LinuxHost& host, ProgramSpec spec);

  bool may_start() const override { return !turn_ || *turn_ == all_.first_starts_done; }
  pid_t start() override;
  std::vector<ChannelRecord> read() override;
  void signalled(int number) override;
  // A broker that ends without a signal is a result of the drill, except at its first start. In all
  // other cases the call throws.
  std::string ended(int status) override;
  bool crashed() const override { return crashed_; }

 private:
  std::vector<std::string> broker_arguments(const std::string& file) const;
  std::vector<std::string> name_server_arguments(const std::string& file) const;
  std::vector<std::string> controller_arguments(const std::string& file) const;
  void report_serving();
  void await_master(std::string_view line);
  void take_line(std::string_view line);
  void take_store_line(std::string_view line);
  void take_replication_line(std::string_view line);
  void take_role_line(std::string_view line);
  void take_dledger_line(std::string_view line);
  // Returns true if this broker leads before the group's first master has.
  bool leads_too_early() const;
  void yield_first_leadership();
  void follow_log();
  void add(EventName name, std::int64_t a = 0, std::int64_t b = 0);
  void note_time(ProcessTime::Step step, std::optional<MonotonicTime> since);

  JavaServers& all_;
  const LinuxHost& host_;
  ProgramSpec spec_;
  std::optional<int> turn_;  // Set for a first incarnation.
  // A broker's configuration at its start, with its current role.
  std::optional<BrokerConfiguration> broker_;
  const ControllerConfiguration* controller_;  // Null unless the server is a controller.
  std::uint16_t port_ = 0;
  std::unique_ptr<Jvm> jvm_;
  std::optional<LogFollower> follower_;   // Set when the recovery has ended.
  std::optional<EntryFollower> entries_;  // In DLedger mode, it replaces `follower_`.
  std::int64_t term_ = 0;
  MonotonicTime next_transfer_;
  MonotonicTime last_append_at_;  // Before the first append, the end of the recovery.
  std::vector<ChannelRecord> records_;
  // A signal clears these two, because the time would no longer be that of a normal start or stop.
  std::optional<MonotonicTime> starting_since_;
  std::optional<MonotonicTime> stopping_since_;
  bool serving_ = false;
  // A slave of release 5 connects up to 5 s after it has registered. At its first start, it counts
  // as serving only then, so that the load begins with replication.
  bool awaits_master_ = false;
  std::optional<int> connect_attempts_;  // Failed ones, counted from the first registration.
  bool crashed_ = false;
  bool told_to_end_ = false;
  Settings unlogged_keys_;  // The part of RocketMqInstall::new_keys that the broker has not logged.
  int failed_tables_ = 0;   // In the slave's current round of copying metadata.
};

}  // namespace drydock::scenarios
