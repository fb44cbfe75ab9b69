// tools/cli is the `drydock` program: one file per command, and what only a command needs. Nothing
// includes it. Its libraries are tools/batch (runs in worker processes), tools/store (stores on
// disk) and tools/support (files, the terminal, signals).
//
//   main          options, and which command they mean
//   run           runs a drill over seeds and cells
//   confirm       runs a drill on Apache RocketMQ and in the simulator, and compares the two
//   check         whether a scenario is accepted, and what it says with everything folded in
//   init          writes a drill to start from
//   search_commands  explore, shrink, replay, why, sensitivity, runs, merge: see there
//   list          what scenarios can refer to
//   configuration_page  what becomes of the keys of broker.conf
//   calibrate     from fio's measurements of a disk to a profile
//   fidelity      the simulated storage beside what was measured
//   arguments     which options each command has, and their help
//   describe_command, command_help, completions  --help, docs/reference/cli.md, man page and
//   completions
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/experiment/experiment.hpp"
#include "tools/lint/commands.hpp"
#include "tools/serve/commands.hpp"
#include "tools/store/commands.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/version.hpp"

namespace drydock::cli {

struct InitOptions {
  std::optional<std::string> file;
  scenarios::ClusterOptions cluster;
  bool programs = false;
};
// Implements `init --programs`.
int init_programs(const InitOptions& options);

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

// Each returns the exit status. Wrong input is thrown as scenarios::InputError.
int check(const ExperimentOptions& options);
int init(const InitOptions& options);
int calibrate(const CalibrateOptions& options);
int fidelity(const FidelityOptions& options);
int list();
int list_behaviours();
int list_bugs();
int list_configuration();
int list_drills();
int list_events();
int list_faults();
int list_releases();
// The steps of a takeover and their transitions, as docs/reference/fencing-steps.md has them.
int list_fencing();
// Prints docs/reference/metrics.md.
int list_metrics();

}  // namespace drydock::cli
