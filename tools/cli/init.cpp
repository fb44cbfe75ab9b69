// drydock init: writes a commented drill to start from.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "engine/types/file_format.hpp"
#include "tools/cli/commands.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

constexpr std::string_view kStarterDrill =
    R"(// A drill describes a cluster, a load, some faults and what you expect. The format is JSON with
// comments. docs/guide/writing-a-drill.md explains it.
//
//   drydock check FILE                     reports mistakes in this file
//   drydock run FILE                       runs it
//   drydock run FILE --conf broker.conf    runs it with your broker settings
{
  "format": "drydock-drill-1",
  "drill": "my-drill",
  "title": "One broker is killed or loses power under load",

  // Each seed gives one run with its own timing. The same seed always gives the same run.
  "seeds": "1..5",

  "topology": {
    "hosts": {
      "broker-host": {
        // Other profiles are sata-ssd and cloud-essd-pl1. `drydock calibrate` makes one for your disk.
        "disk": {"profile": "local-nvme", "size": "64 GiB"},
        // The time from power-on until the broker's process starts.
        "boot": "5 s"
      },
      "client-host": {}
    },
    "brokers": {"broker-a": {"host": "broker-host", "role": "master"}}
  },

  // Keys of broker.conf. They override the file that --conf names, so remove a key here to test the
  // value in your file. With ASYNC_FLUSH, the power loss below loses acknowledged messages.
  "conf": {"broker-a": {"flushDiskType": "SYNC_FLUSH"}},

  "load": {
    "producers": {
      "producer": {
        "host": "client-host",
        "broker": "broker-a",
        "topic": "orders",
        "queues": 4,
        "body": "1 KiB",
        "rate": "100/s",
        "in_flight": 32,   // The maximum number of unanswered sends.
        "timeout": "3 s",  // The time-out of one send, including its retries.
        "retries": 2
      }
    }
  },

  // A run goes through these phases in simulated time.
  "phases": {
    "warm": "2 s",    // The load runs without faults.
    "inject": "3 s",  // The faults start. Their times count from the beginning of this phase.
    "hold": {"at_most": "120 s", "until": "writes-resume", "then": "7 s"},
    "heal": "1 s",    // Any fault that is still active ends.
    "settle": "10 s", // The load stops, and the last sends finish.
    "judge": "60 s"   // Every queue is read and compared with the acknowledged messages.
  },

  // Each entry is a named list of faults. `drydock list faults` shows every kind with an example.
  "faults": {
    "process-kill": [
      {"do": "process.kill", "on": "broker-a", "when": {"between": ["0 s", "3 s"]}, "for": "1 s"}
    ],
    "power-loss": [
      {"do": "host.power-loss", "on": "broker-host", "when": {"between": ["0 s", "3 s"]}, "for": "2 s"}
    ]
  },

  // Each combination of these values is a cell, and each cell runs with every seed. You can add keys
  // of broker.conf to compare their values.
  "matrix": {"fault": ["process-kill", "power-loss"]},

  // `drydock run` exits with status 1 if an expectation is false. See `drydock list metrics`.
  "expectations": [
    {"every_run": "acked_loss = 0"},    // No message that got SEND_OK is lost.
    {"every_run": "rto <= 60 s"}  // Writes resume within 60 s after the fault.
  ]
}
)";

// The drill must stand alone, so it cannot rest on a guess.
std::string drill_for(const scenarios::ClusterOptions& cluster) {
  const scenarios::Experiment experiment = experiment_of({cluster});
  if (const auto open = experiment.facts.notes.in(reports::NoteList::unsimulated); !open.empty())
    throw scenarios::InputError(printable(open.front()));
  print_cluster_warnings(experiment.facts);
  nlohmann::json all = nlohmann::json::parse(experiment.effective);
  all["expectations"] = {"acked_loss = 0"};
  const std::pair<const char*, const char*> parts[] = {
      {"title", "The summary begins with this text."},
      {"seeds", "Each seed gives one run with its own timing."},
      {"faults", "Each named list is one cell. `drydock list faults` shows every kind."},
      {"expectations", "`drydock run` exits with status 1 if one is false."},
      {"demands", R"(With "all", writes must also resume.)"},
      {"load", "The clients."},
      {"phases", "The times of faults count from the beginning of inject."},
      {"rocketmq", "The release."},
      {"topology", "Your hosts and processes."},
      {"conf", "Your brokers' settings. They override the files that --conf names."},
      {"store", "What each broker has stored before."},
      {"timing", "The times of starts, stops, boots and operators."}};
  std::string text = fmt::format(
      "// A drill for your cluster. docs/guide/writing-a-drill.md explains the "
      "format.\n{{\n\"format\": \"{}\"",
      kDrillFormat);
  for (const auto& [key, comment] : parts) {
    if (all.contains(key))
      text += fmt::format(",\n\n// {}\n\"{}\": {}", comment, key, all[key].dump(2));
  }
  return text + "\n}\n";
}

}  // namespace

int init(const InitOptions& options) {
  if (options.programs) return init_programs(options);
  const std::string file = options.file.value_or("drill.json");
  write_new_file(file, options.cluster == scenarios::ClusterOptions() ? std::string(kStarterDrill)
                                                                      : drill_for(options.cluster));
  print(fmt::format("Wrote {}. Edit it, and then run it:\n  drydock run {}\n", printable(file),
                    path_word(file)));
  return 0;
}

}  // namespace drydock::cli
