// tools/cli is the `drydock` program: one file per command, and what only a command needs. Nothing
// includes it. Its libraries are tools/batch (runs in worker processes), tools/store (stores on
// disk) and tools/support (files, the terminal, signals).
//
//   main          options, and which command they mean
//   run           runs a drill over seeds and cells
//   capacity      the highest rates within a latency bound
//   confirm       runs a drill on Apache RocketMQ and in the simulator, and compares the two
//   check         whether a scenario is accepted, and what it says with everything folded in
//   init          writes a drill to start from
//   search_commands  explore, shrink, replay, why, sensitivity, runs, merge: see there
//   experiment    from the files that a command names to cells
//   list          what scenarios can refer to
//   configuration_page  what becomes of the keys of broker.conf
//   calibrate     from fio's measurements of a disk to a profile
//   fidelity      the simulated storage beside what was measured
//   lint_conf     what a broker.conf says, what of it counts here, and what it promises
//   serve_broker  runs a broker on real files and sockets
//   serve_nameserver  runs a name server on a real socket
//   serve_controller  runs a controller on real files and sockets
//   send          sends messages to brokers
//   consume       reads messages from brokers
//   store_dump    the records of a store, or another part of it
//   store_recover what recovery makes of a store
//   store_query   which messages a store's index has for a key
//   store_diff    what two stores hold that the other does not
//   arguments     which options each command has, and their help
//   describe_command, command_help, completions  --help, docs/reference/cli.md, man page and
//   completions served_port   where a command serves, and where it connects to
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/experiment.hpp"
#include "tools/store/verify.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/version.hpp"

namespace drydock::cli {

struct InitOptions {
  std::string file = "drill.json";
};

struct CalibrateOptions {
  std::vector<std::string> fio;     // Results of fio.
  std::optional<std::string> base;  // None: local-nvme.
  std::optional<std::string> out;
  bool journal = false;
  bool script = false;  // Print what to measure, and nothing else.
};

struct FidelityOptions {
  std::optional<std::string> only;  // "A7,A9". None: all.
  std::optional<std::string> json;
  std::optional<std::string> data;  // A directory of measurements. None: the program's own.
};

struct LintConfOptions {
  std::vector<std::string> files;       // Several files are also checked against each other.
  bool strict = false;                  // Warnings fail the check too.
  std::optional<std::string> rocketmq;  // None: the default release.
};

struct ServeBrokerOptions {
  std::string conf;
  std::optional<std::string> store;    // None: storePathRootDir of the conf.
  std::optional<std::string> listen;   // ADDR or ADDR:PORT.
  std::optional<std::string> metrics;  // ADDR:PORT. None: no metrics.
  std::optional<std::string> drill;    // Set by `run --world linux`.
  std::string behaviour = "rocketmq-5.3.3";
  std::optional<std::uint32_t> epoch;  // Set by a node agent.
};

struct ServeNameserverOptions {
  std::optional<std::string> listen;  // ADDR or ADDR:PORT.
  std::optional<std::string> drill;   // Set by `run --world linux`.
};

struct ServeControllerOptions {
  std::string conf;
  std::optional<std::string> store;
  std::optional<std::string> listen;  // ADDR.
  std::optional<std::string> drill;   // Set by `run --world linux`.
};

struct SendOptions {
  std::optional<std::string> to;       // ADDR:PORT of a broker; or
  std::optional<std::string> namesrv;  // of name servers.
  std::string topic;
  std::optional<std::int32_t> queue;  // None: the broker chooses.
  std::uint64_t count = 1;
  std::string body_size = "1 KiB";
  std::uint64_t first_key = 1;
  std::uint32_t in_flight = 16;
  std::string timeout = "3 s";
  std::optional<std::string> acked;  // None: no file.
  bool compress = false;
};

struct ConsumeOptions {
  std::optional<std::string> broker;   // ADDR:PORT; or
  std::optional<std::string> namesrv;  // of name servers.
  std::string topic;
  std::optional<std::string> group;    // None: nothing is stored.
  std::optional<std::string> from;     // None: stored with a group, else min.
  std::optional<std::uint64_t> count;  // None: all, to the end that the queues have now.
  bool follow = false;
  std::optional<std::string> timeout;  // None: 3 s, or for ever if it follows.
  bool body = false;
};

struct StoreRecoverOptions {
  StoreOptions store;
  bool write = false;                   // Without it nothing is changed.
  std::optional<std::string> rocketmq;  // None: the default release.
  bool json = false;
};

struct StoreQueryOptions {
  StoreOptions store;
  std::string topic;
  std::string key;
  std::uint32_t count = 32;
};

struct StoreDiffOptions {
  StoreOptions store;
  std::string other;  // The second directory.
};

// Each returns the exit status. Wrong input is thrown as scenarios::InputError.
int check(const ExperimentOptions& options);
int init(const InitOptions& options);
int calibrate(const CalibrateOptions& options);
int fidelity(const FidelityOptions& options);
int lint_conf(const LintConfOptions& options);
int list();
int list_behaviours();
int list_bugs();
int list_configuration();
int list_drills();
int list_faults();
// The steps of a takeover and their transitions, as docs/reference/fencing.md has them.
int list_fencing();
// Prints docs/reference/metrics.md.
int list_metrics();
int serve_broker(const ServeBrokerOptions& options);
int serve_nameserver(const ServeNameserverOptions& options);
int serve_controller(const ServeControllerOptions& options);
int send(const SendOptions& options);
int consume(const ConsumeOptions& options);
int store_dump(const StoreDumpOptions& options);
int store_recover(const StoreRecoverOptions& options);
int store_query(const StoreQueryOptions& options);
int store_diff(const StoreDiffOptions& options);

}  // namespace drydock::cli
