#include "tools/cli/arguments.hpp"
#include "tools/batch/memory_limit.hpp"

#include <memory>

#include "tools/cli/commands.hpp"
#include "tools/node/node_commands.hpp"
#include "tools/node/serve_host.hpp"
#include "tools/store/dump_parts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/worlds/own_programs.hpp"

namespace drydock::cli {
namespace {

void add_check(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("check", "Check a scenario and print it with all settings applied");
  const auto options = options_for<ExperimentOptions>(command, chosen, check);
  add_experiment(*command, *options);
  command->footer(
      "The printed scenario includes the defaults, --conf and --set. It is a valid scenario, so "
      "you can save and edit it. Without a scenario, it is the drill of `drydock run --conf "
      "FILE`.\n"
      "Exit status: 0 if the scenario is valid; 2 if it is not.\n"
      "Example: drydock check ack-matrix --conf broker.conf > my-drill.json");
}

void add_init(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("init", "Write a commented drill or programs file to start from");
  const auto options = options_for<InitOptions>(command, chosen, init);
  command
      ->add_option("file", options->file, "File to create (default: drill.json, or programs.json)")
      ->type_name("FILE");
  command->add_flag(
      "--programs", options->programs,
      "Write a programs file, which describes your application for drydock run --conf");
  add_cluster_options(*command, options->cluster);
  command->footer(
      "With --conf or --cluster, the drill has your brokers and their settings. An existing file "
      "is never overwritten.\n"
      "Exit status: 0 if the file was written; 2 if it exists or cannot be written.\n"
      "Example: drydock init && drydock run drill.json");
}

void add_calibrate(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("calibrate", "Make a disk profile from fio measurements of your disk");
  const auto options = options_for<CalibrateOptions>(command, chosen, calibrate);
  command->add_option("--fio", options->fio, "One or more files with the JSON output of fio")
      ->type_name("FILE...");
  command
      ->add_option("--base", options->base,
                   "Built-in profile or profile file that supplies the values that fio does not "
                   "measure (default: local-nvme)")
      ->type_name("PROFILE");
  command->add_option("--out", options->out, "File to write. The profile is named after it")
      ->type_name("FILE");
  command->add_flag("--journal", options->journal,
                    "Assume that the jobs with fsync=1 ran on a journaling file system");
  command->add_flag("--script", options->script,
                    "Print a shell script that makes the measurements, and exit");
  offer(*command, "--base", disk_values);
  command->footer(
      "The output compares each fitted value with its measurement, and warns about measurements "
      "that look unreliable.\n"
      "Exit status: 0 if the profile was written; 2 if the input is wrong.\n"
      "Example:\n"
      "  drydock calibrate --script > measure.sh\n"
      "  sh measure.sh /data results\n"
      "  drydock calibrate --fio results/*.json --out my-disk.json");
}

void add_fidelity(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand(
      "fidelity", "Compare the simulated storage with measurements from a real kernel");
  const auto options = options_for<FidelityOptions>(command, chosen, fidelity);
  command
      ->add_option("--only", options->only,
                   "Experiments to run, separated by commas, such as A7,A9 (default: all)")
      ->type_name("IDS");
  command->add_option("--json", options->json, "Also write the results to this file as JSON")
      ->type_name("FILE");
  command
      ->add_option("--data", options->data,
                   "Directory with your own measurements. Each file replaces the built-in one "
                   "with the same name")
      ->type_name("DIR");
  command->footer(
      "Each line shows whether a statistic is within its tolerance, the simulated value, the "
      "measured value and the tolerance. docs/evidence/fidelity.md explains the differences.\n"
      "Exit status: 0 if at most two experiments are outside their tolerance (with --only, none); "
      "1 if more are; 2 if the input is wrong.\n"
      "Example: drydock fidelity --only A1,A10");
}

void add_lint_conf(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand(
      "lint-conf", "Check broker.conf files for mistakes and print their guarantees");
  const auto options = options_for<LintConfOptions>(command, chosen, lint_conf);
  add_linted_files(
      *command, options->files, options->json,
      "A broker.conf, or anything that run --conf takes. Several brokers are checked together");
  add_rocketmq(*command, options->rocketmq);
  command->add_flag("--strict", options->strict,
                    "Exit with status 2 for warnings too, such as an unknown or repeated key");
  command->footer(
      "Exit status: 0 if the files are valid; 2 if they have an error or cannot be read.\n"
      "Example: drydock lint-conf master.conf slave.conf");
}

void add_drill_setup(CLI::App& command, std::optional<std::string>& setup) {
  command
      .add_option("--drill", setup,
                  "For internal use: run --world linux starts its servers with this option")
      ->type_name("SETUP");
}

void add_serve_broker(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command =
      serve.add_subcommand("broker", "Run a broker for testing (not for production)");
  const auto options = options_for<ServeBrokerOptions>(command, chosen, serve_broker);
  command->add_option("--conf", options->conf, "The broker.conf to use")
      ->type_name("FILE")
      ->required();
  command
      ->add_option("--store", options->store,
                   "Store directory (default: storePathRootDir and storePathCommitLog)")
      ->type_name("DIR");
  command
      ->add_option("--listen", options->listen,
                   "IPv4 address to listen on. It replaces brokerIP1, except that 0.0.0.0 listens "
                   "on every address and announces brokerIP1 (default: 127.0.0.1 and listenPort)")
      ->type_name("ADDR[:PORT]");
  command
      ->add_option("--metrics", options->metrics,
                   "Serve Prometheus metrics at /metrics on this port. The address must be that of "
                   "--listen (default: no metrics)")
      ->type_name("ADDR:PORT");
  command
      ->add_option("--behaviour", options->behaviour,
                   "Preset of behaviour switches, such as hardened (see drydock list behaviours)")
      ->type_name("PRESET")
      ->capture_default_str();
  command
      ->add_option("--epoch", options->epoch,
                   "Epoch of a fenced master, with which the preset hardened registers; the node "
                   "agent sets it")
      ->type_name("N");
  add_drill_setup(*command, options->drill);
  offer(*command, "--behaviour", preset_values);
  command->footer(
      "When the broker is ready, it prints a line that also says what recovery truncated. SIGINT "
      "or SIGTERM starts a clean shutdown. A second signal ends the process immediately.\n"
      "Exit status: 0 after a clean shutdown; 1 if the store could not be closed; 2 if the broker "
      "could not start, for example because the port is in use, the directory is not writable or "
      "broker.conf is invalid.\n"
      "Example: drydock serve broker --conf broker.conf --store /tmp/store");
}

void add_serve_nameserver(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command =
      serve.add_subcommand("nameserver", "Run a name server for testing (not for production)");
  const auto options = options_for<ServeNameserverOptions>(command, chosen, serve_nameserver);
  command
      ->add_option("--listen", options->listen,
                   "IPv4 address to listen on, or 0.0.0.0 for every address (default: "
                   "127.0.0.1:9876)")
      ->type_name("ADDR[:PORT]");
  add_drill_setup(*command, options->drill);
  command->footer(
      "Give its address to brokers as namesrvAddr, and to send and consume as --namesrv. It "
      "stores nothing on disk; after a restart, brokers register again within 30 seconds. SIGINT "
      "or SIGTERM stops it. A second signal ends the process immediately.\n"
      "Exit status: 0 after a clean shutdown; 2 if it could not listen on the address.\n"
      "Example: drydock serve nameserver --listen 127.0.0.1:9876");
}

void add_serve_controller(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command =
      serve.add_subcommand("controller", "Run a controller for testing (not for production)");
  const auto options = options_for<ServeControllerOptions>(command, chosen, serve_controller);
  command
      ->add_option("-c,--conf", options->conf,
                   "The controller.conf to use, or a namesrv.conf with "
                   "enableControllerInNamesrv=true")
      ->type_name("FILE")
      ->required();
  command
      ->add_option("--store", options->store,
                   "Directory for the Raft log (default: controllerStorePath)")
      ->type_name("DIR");
  command
      ->add_option("--listen", options->listen,
                   "IPv4 address to listen on, or 0.0.0.0 for every address (default: its own "
                   "address in controllerDLegerPeers)")
      ->type_name("ADDR");
  add_drill_setup(*command, options->drill);
  command->footer(
      "Give the addresses of all controllers to brokers as controllerAddr. With "
      "enableControllerInNamesrv=true, the process is also a name server. It prints a line for "
      "each election. SIGINT or SIGTERM stops it. A second signal ends the process immediately.\n"
      "Exit status: 0 after a clean shutdown; 2 if it could not start, for example because the "
      "port is in use or the file is invalid.\n"
      "Example: drydock serve controller -c controller.conf --store /tmp/controller");
}

void add_node_conf(CLI::App& command, std::string& file) {
  command.add_option("--conf", file, "The node's configuration file")
      ->type_name("FILE")
      ->capture_default_str();
}

void add_serve_agent(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command =
      serve.add_subcommand("agent", "Run the privileged agent of a node with shared NVMe disks");
  const auto options = options_for<ServeAgentOptions>(command, chosen, serve_agent);
  add_node_conf(*command, options->conf);
  command->add_flag(
      "--check", options->check,
      "Check the file and its disks, print the settings with their defaults, and exit");
  command->footer(
      "The agent runs as root. At the request of a prober, it reserves, checks and mounts a disk "
      "that the file lists, and starts its broker or other application as an unprivileged user. It "
      "records every "
      "request in an audit log. SIGINT or SIGTERM stops the agent, but not its brokers. "
      "docs/reference/fenced-nodes.md describes the file.\n"
      "Exit status: 0 after a clean shutdown; 1 if --check finds a disk missing or unprepared; 2 "
      "if it could not start, for example because the file is invalid, or if --check finds a disk "
      "without reservations.\n"
      "Example: drydock serve agent --check");
}

void add_serve_prober(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command = serve.add_subcommand(
      "prober", "Watch the lease on a shared NVMe disk, and take the disk over when it expires");
  const auto options = options_for<ServeProberOptions>(command, chosen, serve_prober);
  command->add_option("volume", options->volume, "Name of a volume in the configuration file")
      ->type_name("VOLUME")
      ->required();
  add_node_conf(*command, options->conf);
  command->add_flag("--verbose", options->verbose,
                    "Also log the steps that repeat, such as every probe and renewal");
  command->footer(
      "The prober runs as the unprivileged user that the file names, and needs the node's agent. "
      "It logs each step with its time. When it starts, and after SIGINT or SIGTERM, it stops the "
      "volume's broker on this node and unmounts the disk.\n"
      "Exit status: 0 after a clean shutdown; 1 if the broker could not be stopped or the disk "
      "could not be unmounted; 2 if it could not start.\n"
      "Example: drydock serve prober broker-a");
}

void add_serve_keeper(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command = serve.add_subcommand(
      "keeper", "For internal use: the agent runs each application under this");
  const auto options = options_for<ServeKeeperOptions>(command, chosen, serve_keeper);
  command->add_option("job", options->job, "The command and its settings")
      ->type_name("JSON")
      ->required();
  command->footer(
      "It sends the stop signal to all processes of the application, and kills them when the "
      "watchdog expires.\n"
      "Exit status: 0 after a requested stop; 1 after any other end; 2 if no agent has started "
      "it.");
}

void add_serve_host(CLI::App& serve, Chosen& chosen) {
  CLI::App* const command =
      serve.add_subcommand("host", "For internal use: run --hosts starts this on each node");
  const auto options = options_for<hosts::ServeHostOptions>(command, chosen, hosts::serve_host);
  CLI::Option* const directory =
      command->add_option("--dir", options->directory, "Directory of the run on this node")
          ->type_name("DIR");
  command->add_option("--role", options->role, "Run as the drill's agent, prober or broker")
      ->type_name("ROLE")
      ->needs(directory);
  command->add_option("--epoch", options->epoch, "Epoch of the broker")->type_name("N");
  accept_only(*command, "--role", {"agent", "prober", "broker"});
  command->footer(
      "It executes a drill's requests from its standard input. At the end of the input, it stops "
      "the drill's processes and removes its mounts, faults and files.\n"
      "Exit status: 0 if everything was removed; 1 if not; 2 if the input is wrong.");
}

void add_serve(CLI::App& app, Chosen& chosen) {
  CLI::App* const serve = app.add_subcommand(
      "serve", "Run a broker or another server on real files, sockets and disks");
  serve->require_subcommand(1);
  add_serve_broker(*serve, chosen);
  add_serve_nameserver(*serve, chosen);
  add_serve_controller(*serve, chosen);
  add_serve_agent(*serve, chosen);
  add_serve_prober(*serve, chosen);
  add_serve_keeper(*serve, chosen);
  add_serve_host(*serve, chosen);
}

void add_namesrv(CLI::App& command, std::optional<std::string>& addresses) {
  command
      .add_option("--namesrv", addresses,
                  "Find the brokers through this name server. Separate several addresses with "
                  "semicolons")
      ->type_name("ADDR:PORT");
}

void add_send(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand("send", "Send test messages to running brokers");
  const auto options = options_for<SendOptions>(command, chosen, send);
  command->add_option("--to", options->to, "Send to this broker")->type_name("ADDR:PORT");
  add_namesrv(*command, options->namesrv);
  command
      ->add_option("--topic", options->topic,
                   "Topic to send to. The broker creates it if its settings allow that")
      ->required();
  command->add_option("--queue", options->queue,
                      "Queue to send to; needs --to (default: the broker chooses)");
  command->add_option("--count", options->count, "Number of messages")->capture_default_str();
  command->add_option("--body-size", options->body_size, "Size of each body, such as 200B")
      ->type_name("SIZE")
      ->capture_default_str();
  command->add_flag("--compress", options->compress,
                    "Compress bodies of 4 KiB or more with zlib, as RocketMQ's client does");
  command
      ->add_option("--keys", options->first_key,
                   "Key of the first message. Each later message gets the next number")
      ->capture_default_str();
  command->add_option("--in-flight", options->in_flight, "Maximum number of unanswered sends")
      ->capture_default_str();
  command->add_option("--timeout", options->timeout, "Time-out of one send, including its retries")
      ->type_name("DURATION")
      ->capture_default_str();
  command
      ->add_option("--acked", options->acked,
                   "Create this file, and add a line for each acknowledgement as it arrives: key, "
                   "CommitLog offset and queue offset")
      ->type_name("FILE");
  command->footer(
      "Give either --to or --namesrv. The output has a line for each send that was not "
      "acknowledged, and then a summary. The outcome \"unknown\" means that the broker may or may "
      "not have stored the message. SIGINT or SIGTERM stops sending and prints the summary.\n"
      "Exit status: 0 if every send was acknowledged; 1 if some were not; 2 if no server could be "
      "reached; 130 if interrupted.\n"
      "Example: drydock send --to 127.0.0.1:10911 --topic orders --count 1000");
}

void add_consume(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand("consume", "Read messages from running brokers");
  const auto options = options_for<ConsumeOptions>(command, chosen, consume);
  command->add_option("--broker", options->broker, "Read from this broker")->type_name("ADDR:PORT");
  add_namesrv(*command, options->namesrv);
  command->add_option("--topic", options->topic, "Topic to read. All its queues are read")
      ->required();
  command->add_option("--group", options->group,
                      "Consumer group whose offsets the broker stores (default: store no offsets)");
  command
      ->add_option("--from", options->from,
                   "Where to start in each queue: min (the first message), max (after the last "
                   "message) or stored (the group's offset, or min if it has none) (default: "
                   "stored with --group, otherwise min)")
      ->type_name("POSITION");
  command->add_option("--count", options->count,
                      "Wait for this many messages (default: read all that are stored now)");
  command->add_flag("--follow", options->follow, "Keep reading new messages until interrupted");
  command
      ->add_option("--timeout", options->timeout,
                   "How long to wait for the next message or response (default: 3 s, or no limit "
                   "with --follow)")
      ->type_name("DURATION");
  command->add_flag("--body", options->body, "Also print each body, quoted and escaped");
  offer(*command, "--from", {"min", "max", "stored"});
  command->footer(
      "Give either --broker or --namesrv. Each message gets a line with its key, broker and queue, "
      "queue offset, CommitLog offset and record size. The messages of one queue are in order. The "
      "last line gives their number.\n"
      "Exit status: 0 if everything was read; 1 if fewer than --count messages arrived or a queue "
      "could not be read to its end; 2 if no server could be reached or the topic does not exist; "
      "130 if interrupted.\n"
      "Example: drydock consume --namesrv 127.0.0.1:9876 --topic orders --group billing");
}

void add_store_options(CLI::App& command, StoreOptions& options) {
  command.add_option("directory", options.directory, "The store directory (storePathRootDir)")
      ->type_name("DIR")
      ->required();
  command
      .add_option("--conf", options.conf,
                  "The store's broker.conf. It supplies the file sizes, storePathCommitLog and the "
                  "checksum and index settings (default: derive the sizes from the files, and use "
                  "RocketMQ's defaults for the rest)")
      ->type_name("FILE");
}

void add_store_recover(CLI::App& store, Chosen& chosen) {
  CLI::App* const command =
      store.add_subcommand("recover", "Show what a store holds after a broker has recovered it");
  const auto options = options_for<StoreRecoverOptions>(command, chosen, store_recover);
  add_store_options(*command, options->store);
  add_rocketmq(*command, options->rocketmq);
  command->add_flag("--write", options->write,
                    "Apply the recovery to the files, and then shut down cleanly (default: change "
                    "nothing)");
  command->add_flag("--json", options->json, "Print the result as one line of JSON");
  command->footer(
      "The output says where the CommitLog begins and ends, and why it ends there. For each queue "
      "it gives the smallest offset, the next offset and a CRC-32 of the ConsumeQueue entries.\n"
      "Exit status: 0 if recovery succeeded; 2 if the directory is not a store, a broker is using "
      "it, or a broker would refuse to start on it.");
}

void add_store_query(CLI::App& store, Chosen& chosen) {
  CLI::App* const command = store.add_subcommand("query", "Look up a key in a store's index files");
  const auto options = options_for<StoreQueryOptions>(command, chosen, store_query);
  add_store_options(*command, options->store);
  command->add_option("--topic", options->topic, "Topic of the messages")->required();
  command->add_option("--key", options->key, "One word of the KEYS property, or a unique key")
      ->required();
  command->add_option("--count", options->count, "Print at most this many of the newest messages")
      ->capture_default_str();
  command->footer(
      "The output has the CommitLog offset of each message, in ascending order. Like RocketMQ, the "
      "lookup compares 32-bit hashes, so it also finds other keys with the same hash. The store is "
      "not changed.\n"
      "Exit status: 0 if a message was found; 1 if none was found; 2 if the directory is not a "
      "store or an index file has the wrong size.");
}

void add_store_diff(CLI::App& store, Chosen& chosen) {
  CLI::App* const command =
      store.add_subcommand("diff", "Compare what two stores would hold after recovery");
  const auto options = options_for<StoreDiffOptions>(command, chosen, store_diff);
  add_store_options(*command, options->store);
  command->add_option("other", options->other, "The store directory to compare it with")
      ->type_name("OTHER_DIR")
      ->required();
  command->footer(
      "The comparison covers where the CommitLogs begin and end, the range that both contain, and "
      "the offsets and entries of every queue. Each difference gets a line. The stores are not "
      "changed.\n"
      "Exit status: 0 if the stores hold the same; 1 if they differ; 2 if one cannot be "
      "recovered.");
}

void add_store_dump(CLI::App& store, Chosen& chosen) {
  CLI::App* const command =
      store.add_subcommand("dump", "Print the records of the CommitLog or another part of a store");
  const auto options = options_for<StoreDumpOptions>(command, chosen, store_dump);
  add_store_options(*command, options->store);
  command
      ->add_option("--part", options->part,
                   "Part to print: log, queues (ConsumeQueue entries), index, checkpoint, config "
                   "(the files in config/) or state (the abort and lock files)")
      ->type_name("PART")
      ->capture_default_str();
  accept_only(*command, "--part", OptionValues(std::begin(kDumpParts), std::end(kDumpParts)));
  command->footer(
      "Each record of the CommitLog gets a line with its offset, size, topic, queue, queue offset, "
      "store time and key. If it has a property CRC, the line says whether that is correct. Blank "
      "records, zeros and damaged ranges also get a line. The store is not changed.\n"
      "Exit status: 0 if everything could be read; 1 if something is damaged; 2 if the directory "
      "is not a readable store.");
}

void add_store_verify(CLI::App& store, Chosen& chosen) {
  CLI::App* const command = store.add_subcommand(
      "verify", "Check a store for damage and show what recovery would truncate");
  add_store_options(*command, *options_for<StoreOptions>(command, chosen, store_verify));
  command->footer(
      "The check covers the names, sizes and order of the files, every record and its checksums, "
      "the index, the checkpoint, the abort file, the state files in config and their backups, and "
      "whether a broker would start. A partly written last record counts as "
      "damage. The store is not changed.\n"
      "Exit status: 0 if the store is clean; 1 if it is damaged; 2 if the directory is not a "
      "readable store.");
}

void add_store(CLI::App& app, Chosen& chosen) {
  CLI::App* const store = app.add_subcommand("store", "Inspect a broker's store directory");
  store->require_subcommand(1);
  add_store_dump(*store, chosen);
  add_store_verify(*store, chosen);
  add_store_recover(*store, chosen);
  add_store_query(*store, chosen);
  add_store_diff(*store, chosen);
}

// CLI11 reads "010" as an octal number. This makes it ten for every integer option of `command` and
// of the commands below it.
void read_integers_as_decimal(CLI::App& command) {
  for (CLI::Option* const option : command.get_options()) {
    const std::string type = option->get_type_name();
    if (!type.starts_with("INT") && !type.starts_with("UINT") && type != "N" && type != "KEY")
      continue;
    option->transform([](std::string text) {
      const std::size_t first = text.find_first_not_of(" +-");
      while (first < text.size() && text[first] == '0' && text[first + 1] >= '0' &&
             text[first + 1] <= '9')
        text.erase(first, 1);
      return text;
    });
  }
  for (CLI::App* const child : command.get_subcommands({})) read_integers_as_decimal(*child);
}

void add_version(CLI::App& app, Chosen& chosen) {
  constexpr const char* kHelp = "Print the version, the commit and the compiler of this build";
  app.set_version_flag("--version", version_text(), kHelp);
  app.add_subcommand("version", kHelp)->callback([&chosen] {
    chosen = [] {
      print(version_text() + "\n");
      return 0;
    };
  });
}

}  // namespace

void add_rocketmq(CLI::App& command, std::optional<std::string>& version) {
  command
      .add_option("--rocketmq", version,
                  "The release of RocketMQ whose keys, defaults and behaviour apply: " +
                      std::string(kSupportedVersions) +
                      " (default: 5.3.3, unless a scenario names another)")
      ->type_name("VERSION");
  offer(command, "--rocketmq", release_values);
}

void add_allow_programs(CLI::App& command) {
  command.add_flag_callback(kAllowPrograms, allow_programs,
                            "Run the commands in the drill's \"programs\"; the simulator is no "
                            "sandbox, so allow only those that you trust");
}

void add_jobs(CLI::App& command, std::optional<int>& jobs) {
  command.add_option("-j,--jobs", jobs, "Number of worker processes (default: one per core)");
}

void add_max_memory(CLI::App& command) {
  command
      .add_option_function<std::string>(
          "--max-memory", set_max_memory,
          "Memory for all jobs together, such as 4GiB. Fewer jobs run while it is short, and "
          "a run that exceeds it alone is stopped as inconclusive (default: 90% of what "
          "the machine or its cgroup has available)")
      ->type_name("SIZE");
}

void add_limit(CLI::App& command, std::optional<std::string>& limit) {
  command
      .add_option("--limit", limit,
                  "Real time after which a run is stopped as hung. When Drydock repeats a seed to "
                  "verify it, each repetition gets this time (default: 10 min, "
                  "or the simulated duration of the phases if that is longer)")
      ->type_name("DURATION");
  add_max_memory(command);
}

void add_commands(CLI::App& app, Chosen& chosen) {
  app.name("drydock");
  app.description("Simulate faults in a RocketMQ cluster, and measure lost messages and outages");
  app.formatter_fn([](const CLI::App* command, const std::string&, CLI::AppFormatMode) {
    return help_text(describe_command(*command));
  });
  app.require_subcommand(1);

  // A command inherits the group that `app` has when the command is added.
  app.group("Test a configuration");
  add_run(app, chosen);
  add_compare(app, chosen);
  add_capacity(app, chosen);
  add_lint_conf(app, chosen);
  add_lint_k8s(app, chosen);
  add_init(app, chosen);
  add_check(app, chosen);
  add_calibrate(app, chosen);
  add_import(app, chosen);
  app.group("Find and explain failures");
  add_search_commands(app, chosen);
  app.group("Work with real processes and files");
  add_confirm(app, chosen);
  add_serve(app, chosen);
  add_send(app, chosen);
  add_consume(app, chosen);
  add_store(app, chosen);
  add_validate(app, chosen);
  app.group("Learn about Drydock");
  add_list_command(app, chosen);
  add_fidelity(app, chosen);
  add_version(app, chosen);
  read_integers_as_decimal(app);

  // The footer is set last, or the commands would inherit it too.
  app.footer(
      "Drydock runs a model of RocketMQ's brokers, disks and network in simulated time. A drill is "
      "a scenario file with faults and expectations. A cell is one combination of the settings "
      "that a drill compares. Each cell runs once for each seed, and the same seed always gives "
      "the same run. To see the options of a command, use drydock help COMMAND or drydock COMMAND "
      "--help. In a log, a command "
      "with many runs prints its progress every 10 seconds; set the environment variable "
      "DRYDOCK_PROGRESS to another number, or to off.\n"
      "Exit status: 0 if everything holds; 1 if an expectation is false or damage was found; 2 if "
      "the input or the environment is wrong; 3 after an internal error or nondeterminism; 4 if "
      "the result is inconclusive; 130 if interrupted.\n"
      "Examples:\n"
      "  drydock run --conf broker.conf\n"
      "  drydock list drills\n"
      "  drydock run ack-matrix --conf broker.conf --seed 1..10");
}

}  // namespace drydock::cli
