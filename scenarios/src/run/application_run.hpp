// Takes the user's own programs through the phases of a run.
#pragma once

#include "reports/facts/progress.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// An application that does nothing for this long will not continue. It is longer than the pauses of
// RocketMQ's clients, such as the 30 s of a pull that times out plus the 30 s between route polls.
inline constexpr Duration kApplicationPatience = Duration::s(75);

// How the run ended for the application, besides its facts.
struct ApplicationEnd {
  bool load_ran = true;  // See reports::FaultSpan.
  bool is_idle = true;   // If it is false, the application was still working at the end.
  std::map<std::string, std::string> failed_verifiers = {};  // The reason of each.
  // The checks that had enough keys before the final power loss, by their texts.
  std::map<std::string, reports::CheckReport> before_power_loss = {};
};

class ApplicationRun final : Wakeup {
 public:
  explicit ApplicationRun(Cluster& cluster);

  // Throws ProgramFailed.
  void check() const;
  // Starts the servers and the setups, each when those that it waits for are ready.
  void start();
  bool has_started() const;
  void start_clients();
  // Returns true if each fact that must show progress has a key.
  bool has_first_keys() const;
  // Returns true if the servers are ready, the steps have ended, and each such fact has had a new
  // key after that time, or can have none.
  bool has_resumed(std::int64_t since_ns) const;
  // Returns true if a drill without brokers still has a client, but a fact has stopped growing or
  // a server has just crashed.
  bool is_unsteady(std::int64_t calm_ns) const;
  void stop_clients();
  // Returns true if the clients have ended, and the application has no work left.
  bool is_quiet() const;
  // Runs the verifiers, and again as long as missing keys can still arrive.
  void verify();
  bool is_verified() const { return stage_ == Stage::over; }

  const ApplicationEnd& end() const { return end_; }

 private:
  enum class Stage : std::uint8_t { starting, load, stopping, waiting, verifying, dark, over };

  void tick();
  void start_due_programs();
  void wait_from_now();
  void begin_round();
  void end_round();
  void finish(bool is_idle);
  void set_power(bool on);
  bool is_judged_by_messages() const {
    return checks_.empty() && cluster_.drill.measures_programs();
  }
  // Returns true if there are checks, or if a message was sent and delivered after that time.
  bool has_new_messages(std::int64_t since_ns) const;
  bool has_started(const CommandNode& program) const;
  bool runs(CommandRole role) const;
  bool are_servers_ready() const;
  bool can_verify() const;
  bool is_power_loss_due() const;
  std::int64_t idle_since_ns() const;
  std::int64_t now_ns() const { return cluster_.world.timeline().now_ns(); }

  Cluster& cluster_;
  CommandNodes& commands_;
  std::vector<reports::FactCheck> checks_;
  std::set<std::string> progress_facts_;
  Stage stage_ = Stage::starting;
  ApplicationEnd end_;
  int failed_rounds_ = 0;
  std::optional<std::int64_t> missing_;  // The keys that the previous round has missed.
  std::int64_t changed_ns_ = 0;          // When the load, the power or that number last changed.
  std::int64_t round_ns_ = 0;            // When the latest round began, or the next one may.
  std::int64_t deadline_ns_ = 0;
};

struct KeyStream {
  std::string name;
  reports::Fact keys;
  std::int64_t until_ns = INT64_MAX;  // When its clients ended, if that was before the load did.
};

// Returns a fact of a drill without brokers, and the part of each client that shares it. One
// client's keys would otherwise hide that another one has stopped. Other drills get an empty list.
std::vector<KeyStream> streams_of(const Cluster& cluster, const std::string& fact);
// Returns the checks that apply in the cluster's cell.
std::vector<reports::FactCheck> checks_of(const Cluster& cluster);
// Returns the facts of servers and clients for which these checks demand keys.
std::set<std::string> progress_facts_of(const Cluster& cluster);

}  // namespace drydock::scenarios
