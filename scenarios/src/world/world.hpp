// The place where a drill runs: virtual time (world_sim) or Linux (world_linux). The cluster, the
// HA modes and the phases of a run use only the interfaces in this folder.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include "engine/config/configuration.hpp"
#include "engine/controller/controller_configuration.hpp"
#include "engine/nameserver/name_server.hpp"
#include "engine/runtime/context.hpp"
#include "engine/runtime/network_tap.hpp"
#include "engine/store/store_stats.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "faults/schedule/scheduler.hpp"
#include "reports/record/final_store.hpp"
#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/world/shared_storage.hpp"

namespace drydock::scenarios {

// The wall time at which a simulated run begins.
// 2023-11-14 22:13:20 UTC: any date does, but a store with timestamps of 1970 is refused by tools.
inline constexpr std::int64_t kWallOffsetNs = 1'700'000'000'000'000'000;

// The run cannot continue, and is inconclusive.
struct NotSimulated : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// One of the user's programs has failed before any fault, so the run is inconclusive.
struct ProgramFailed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

using faults::ProcessHandle;

// The main coroutine of a client or of an operator's tool. Every world runs it inside the drill's
// own process, with the network and the files of its host.
using Program = std::function<Task<void>(Context&)>;

// Servers are described as data, so that Linux can start a real process for them.
struct BrokerProgram {
  // The world reads the configuration when the process begins to run. It outlives the process.
  const BrokerConfiguration* configuration = nullptr;
  // The broker counts into this object, if the world can read its counters.
  std::shared_ptr<StoreStats> stats;
  // The settings of operator.reconfigure so far, or null. `configuration` already has them.
  const std::map<std::string, std::string>* reconfigured = nullptr;
  // The addresses that the brokers of the run have, or can get.
  std::vector<std::uint32_t> broker_addresses = {};
};

// What a proxy needs besides the drill's ProxiesSpec.
struct ProxyProgram {
  std::vector<Endpoint> name_servers;
  std::string cluster_name;  // That of the first master.
};

struct ClientProgram;
struct CommandProgram;

// What a simulated world adds to a process. In real time, a process takes as long as it takes.
struct ProcessTiming {
  bool long_running = false;  // It stands for a process that has been up for days.
  Duration start = {};        // From the launch until its program begins.
  Duration exit = {};         // In a clean shutdown, from the end of its program until it exits.
};

struct ProgramSpec {
  std::variant<Program, BrokerProgram, NameServerConfiguration, ControllerConfiguration> program;
  std::string name = {};  // The incarnation, such as "broker-a#2".
  std::string node = {};  // The name in the topology, or empty for a tool that runs once.
  // If set, the world calls this when the process begins to run, and then sends the process's
  // events to the returned observer. That observer passes them on to `next`.
  std::function<Observer&(Observer& next)> tap = {};
  const JvmSpec* jvm = nullptr;  // Null unless the program stands for a Java program.
  bool measure_waits = false;    // Whether its waits inside the kernel are reported.
  ProcessTiming timing = {};
  // Describes a producer or a consumer, for a world that runs RocketMQ's client in its place.
  std::shared_ptr<const ClientProgram> client = {};
  const faults::Parameters* upgrade = nullptr;  // Those of the node's latest operator.upgrade.
  std::shared_ptr<const CommandProgram> command = {};  // If it is set, `program` is unused.
  // A broker with this member runs inside a proxy. If `program` is no broker, it stands for a proxy
  // in the worlds that lack RocketMQ's jars.
  std::optional<ProxyProgram> proxy = {};
};

// Each host.new-address adds this to the address of a host.
inline constexpr std::uint32_t kNewAddressStep = 1U << 16;

class HostHandle {
 public:
  virtual ~HostHandle() = default;

  virtual const HostSpec& spec() const = 0;
  // Returns the host's position in Drill::hosts, counted from 1.
  virtual std::uint32_t number() const = 0;
  virtual std::uint32_t address() const = 0;
  virtual bool powered() const = 0;
  virtual bool destroyed() const = 0;
  // Keeps a host whose power has just returned off the network. A real machine does that itself.
  virtual void stay_silent_until(std::int64_t /*time_ns*/) {}
  // Switches the power outside of any plan. Only the worlds that run the user's programs can.
  virtual void set_power(bool /*on*/) {}
  // Returns true if the host is powered and the file exists on its own disk.
  virtual bool has_file(const std::string& path) const = 0;
  // Returns true if the file system on the host's own disk can never be mounted again.
  virtual bool files_damaged() const = 0;
  // Returns the name of the host's file system for reports, such as "ext4", or an empty string.
  virtual std::string file_system() const = 0;
  // Returns the space on a shared disk that the host has mounted, or on its own disk if `volume` is
  // empty. Returns none if the world cannot measure it now.
  virtual std::optional<SpaceInfo> space(const std::string& /*volume*/) const {
    return std::nullopt;
  }
  // Drops all clean pages, so that reads show what a clean reboot would leave. Returns false if
  // that is not possible, as after the file system of `volume` has stopped itself.
  virtual bool expose_disk(const std::string& /*volume*/) { return false; }
  // Sets what a broker would learn from this host, such as the size of its memory.
  virtual void describe_to(StoreConfiguration& store) const = 0;

  const std::string& name() const { return spec().name; }
};

// The world calls these methods from its event loop, never from inside a call to the world.
class WorldListener {
 public:
  virtual ~WorldListener() = default;

  virtual void process_ended(const ProcessHandle& process) = 0;
  virtual void logged(const std::string& incarnation, LogLevel level, const std::string& line) = 0;
  virtual void power_restored(HostHandle& host) = 0;
  // The file system on the host's own disk has been mounted.
  virtual void mounted(HostHandle& host) = 0;
  virtual void host_destroyed(HostHandle& host) = 0;
};

class World {
 public:
  virtual ~World() = default;

  // Connects the cluster, once, before any process starts. Returns the scheduler of its faults.
  virtual faults::Scheduler& attach(faults::Targets& targets, WorldListener& listener) = 0;
  // Ends every process. Afterwards the world calls no program, tap, listener or wake-up.
  virtual void shut_down() = 0;

  virtual faults::Timeline& timeline() = 0;
  // Runs the next event if it is due by `limit_ns`, and returns false otherwise. A world in real
  // time waits for the event.
  virtual bool step(std::int64_t limit_ns) = 0;
  // Runs all events up to `time_ns`, and moves the clock there.
  virtual void run_until(std::int64_t time_ns) = 0;

  // The rest of the run is decided by this seed. Only a simulated world can do that.
  virtual void change_seed(std::uint64_t /*seed*/) {}

  // Returns a host of the drill. The host must exist.
  virtual HostHandle& host(const std::string& name) = 0;
  // Starts a process on a powered host. It begins to run in a later event.
  virtual ProcessHandle& spawn(HostHandle& host, ProgramSpec spec) = 0;
  // Makes new connections to a further address reach this host, or no host if it is null. A world
  // that cannot do that refuses the drills that need it; see HaMode::only_simulated.
  virtual void route(std::uint32_t /*address*/, const HostHandle* /*host*/) {}
  // Gives a host its next address. Nobody has the old one afterwards. Only a simulated world can.
  virtual void change_address(HostHandle& /*host*/) {}
  // Shows the traffic of all processes to `tap`, until `shut_down`. Only a simulated world can.
  virtual void tap_network(NetworkTap& /*tap*/) {}
  // Returns a client that reads a master's queues after the audit of its files, and corrects the
  // findings. It returns false if the store could not be read. Only real RocketMQ has one.
  using FinalConsumer = std::function<Task<bool>(Context&, reports::FinalStore&)>;
  virtual FinalConsumer final_consumer(const HostHandle& /*host*/, Endpoint /*broker*/) {
    return nullptr;
  }
  // Returns false if the world knows that no client had reached that proxy by then.
  virtual bool proxy_had_request(const std::string& /*name*/, std::int64_t /*until_ns*/) const {
    return true;
  }
  // Returns the shared disks, or null if the world has none. Such a world refuses drills with them.
  virtual SharedStorage* shared_storage() = 0;

  // Returns the counters of each host's own disk since the start, or nothing without that probe.
  virtual std::vector<reports::DiskUse> disk_use() = 0;
  // Returns how many commands a host has completed on a shared disk, or on its own disk if `volume`
  // is empty. Returns 0 without that probe.
  virtual std::int64_t disk_commands(HostHandle& host, const std::string& volume) = 0;
  // Returns the bytes written and sent so far, or none if the world does not count them.
  virtual std::optional<reports::Traffic> traffic() { return std::nullopt; }
  // Adds what only the world knows to a result, such as the fingerprint and kernel waits.
  virtual void report(reports::RunResult& run) = 0;
};

// Returns a text such as "10.0.0.1".
inline std::string address_text(std::uint32_t address) {
  const std::string endpoint = to_text(Endpoint{address, 0});
  return endpoint.substr(0, endpoint.rfind(':'));
}

// Returns a copy of `context` that sends its events to `observer`.
inline Context observed_by(const Context& context, Observer& observer) {
  return {context.scope,   context.clock,   context.random, context.network, context.files,
          context.workers, context.compute, context.chaos,  observer,        context.terminate};
}

}  // namespace drydock::scenarios
