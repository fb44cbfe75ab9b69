// The node table: every program of a drill's topology and load, with its current incarnation.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <optional>
#include <span>

#include "engine/types/present.hpp"
#include "scenarios/src/drill/timing.hpp"
#include "scenarios/src/world/world.hpp"

namespace drydock::scenarios {

// The table is sorted by kind. If two nodes have the same name, a selector finds the first one.
enum class NodeKind : std::uint8_t {
  broker,
  name_server,
  producer,
  consumer,
  writer,
  reader,
  owner,  // Mounts a shared disk for writers, and then exits.
  standby,
  companion,  // A program that the HA mode adds, such as a node agent.
  command,    // One of the user's own programs.
  proxy,
};

// The address that follows the first of Drill::movable from host to host: 10.96.0.1.
inline constexpr std::uint32_t kFirstStableAddress = 0x0a600001;

// A node is also the wake-up that makes its supervisor start it.
struct Node final : Wakeup {
  Node(NodeKind its_kind, std::string its_name, std::string its_role, HostHandle& its_host)
      : Wakeup(&Node::on_run, EventKind::host, its_host.number()),
        kind(its_kind),
        name(std::move(its_name)),
        role(std::move(its_role)),
        host(its_host) {}

  // Draws the start time now, and again when the seed changes.
  void draw_start_from(const TimeSamples& samples, const std::uint64_t& seed) {
    draw_times = [this, &samples, &seed] {
      start_time = draw_time(samples, seed, "start/" + name);
    };
    draw_times();
  }
  // Returns true if an incarnation exists and has not ended.
  bool alive() const { return process != nullptr && process->alive(); }
  bool is_master() const { return role == "master"; }
  bool is_slave() const { return role == "slave"; }
  // Stops the current incarnation as an operator would.
  void terminate() const { return on_terminate ? on_terminate() : process->terminate(); }
  // The configuration of a node that is known to be a broker.
  BrokerConfiguration& conf() { return present(configuration); }
  const BrokerConfiguration& conf() const { return present(configuration); }
  // Returns the address that a broker gives to name servers and controllers.
  std::uint32_t advertised_address() const {
    return conf().broker_ip1 != 0 ? conf().broker_ip1 : host.address();
  }
  // Return a broker's addresses for clients and for replication.
  Endpoint endpoint() const { return {host.address(), conf().listen_port}; }
  Endpoint ha_endpoint() const {
    return {stable_address.value_or(host.address()), conf().ha_port()};
  }

  NodeKind kind;
  std::string name;
  std::string role;  // The current role, as in the selector "role:master".
  HostHandle& host;
  std::function<ProgramSpec()> program;  // Describes the next incarnation.
  std::function<void(Node&)> on_due;     // Set by the supervisor.
  bool supervised = true;                // If false, only the HA mode starts the node.
  bool held = false;                     // If true, nothing starts the node yet.
  std::function<void()> on_terminate;    // If set, it replaces SIGTERM.
  bool start_when_ended = false;
  bool has_crashed = false;  // An incarnation has crashed, so a start that fails is repeated.
  // This seed's times. The first incarnation has been up for days, and so needs no start time.
  Duration start_time;
  Duration exit_time;  // The part of a clean shutdown that comes after the store is closed.
  std::function<void()> draw_times;  // If it is set, it draws these two for the cluster's seed.
  int incarnations = 0;
  ProcessHandle* process = nullptr;    // The current incarnation, or the last one.
  std::vector<ProcessId> process_ids;  // One for each incarnation.

  bool moves = false;  // It is one of Drill::moving_programs.

  // The remaining members apply to brokers. `index` and `volume` also apply to a moving program.
  std::size_t index = 0;  // The position in Drill::movable.
  std::int32_t group = 0;
  std::optional<BrokerConfiguration> configuration;  // Used by the next incarnation.
  std::map<std::string, std::string> reconfigured;   // What operators have changed in it.
  std::vector<std::shared_ptr<StoreStats>> stats;    // One for each incarnation.
  std::string volume;    // The shared disk with its store. If empty, the host's own disk has it.
  int master_since = 0;  // Orders promotions. It is 0 for a broker that was never promoted.
  // An address that follows the broker from host to host. It stands for a DNS name.
  std::optional<std::uint32_t> stable_address;
  std::vector<std::uint32_t> former_addresses;  // Those that host.new-address has taken away.

 private:
  static void on_run(Wakeup& wakeup) {
    auto& node = static_cast<Node&>(wakeup);
    node.on_due(node);
  }
};

class NodeTable {
 public:
  // Adds a node after the others of its kind. The reference stays valid.
  Node& add(NodeKind kind, const std::string& name, const std::string& role, HostHandle& host);
  // Makes a node for a broker or a moving program on another host. It is not listed until
  // `activate` is called.
  Node& add_spare(const Node& broker, HostHandle& host);
  void draw_times_again();
  // Lists this node in place of the current one with its index.
  void activate(Node& node) { *std::ranges::find(listed_, &movable(node.index)) = &node; }

  std::span<Node* const> all() const { return listed_; }
  std::span<Node* const> of(NodeKind kind) const;
  std::span<Node* const> brokers() const { return all().first(brokers_); }
  Node& broker(std::size_t index) const { return *listed_.at(index); }
  // Returns the listed node of one of Drill::movable.
  Node& movable(std::size_t index) const;
  // Return the first matching node, or null.
  Node* named(const std::string& name) const;
  Node* selected(const faults::Selector& selector) const;

 private:
  std::deque<Node> nodes_;
  std::vector<Node*> listed_;
  std::size_t brokers_ = 0;
};

}  // namespace drydock::scenarios
