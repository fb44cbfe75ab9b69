// The options of tools/remote, which `explore` and `run` share.
#include <algorithm>

#include "scenarios/src/drill/effective.hpp"
#include "tools/cli/arguments.hpp"

namespace drydock::cli {
namespace {

// Slurm's default MaxArraySize allows task numbers up to this.
constexpr int kShardsMax = 1'000;

// Other users of a cluster can read its jobs. A secret has no effect on a run, so the shards do not
// need it.
std::string setting_without_secrets(const std::string& setting) {
  const std::size_t equals = setting.find('=');
  if (equals == std::string::npos) return setting;
  const std::string name = setting.substr(0, equals);
  return name + "=" + scenarios::redacted_setting(name, setting.substr(equals + 1));
}

// Returns the parsed command line in a fixed order and spelling, without the options in `local`.
std::vector<std::string> shard_arguments(const CLI::App& command,
                                         const std::vector<std::string>& local) {
  std::vector<std::string> words = {command.get_name()};
  std::vector<std::string> options;
  for (const CLI::Option* option : command.get_options()) {
    const std::string name = option->get_name();
    if (std::ranges::count(local, name) > 0) continue;
    for (const std::string& value : option->results()) {
      if (!option->nonpositional()) {
        words.push_back(value.starts_with('-') ? "./" + value : value);
      } else if (value.empty()) {
        options.insert(options.end(), {name, value});
      } else if (name == "--set") {
        options.push_back(name + "=" + setting_without_secrets(value));
      } else {
        const bool plain_flag = option->get_expected_max() == 0 && value == "true";
        options.push_back(plain_flag ? name : name + "=" + value);
      }
    }
  }
  words.insert(words.end(), options.begin(), options.end());
  return words;
}

}  // namespace

CLI::Option* add_remote(CLI::App& command, RemoteOptions& options, std::vector<std::string> local) {
  CLI::Option* const on =
      command
          .add_option("--on", options.engine,
                      "Run in shards on slurm or kubernetes, and merge the results. Repeat the "
                      "command to resume; see docs/reference/many-machines.md")
          ->type_name("ENGINE");
  const std::vector<CLI::Option*> others = {
      command
          .add_option("--shards", options.shards,
                      "Number of shards. Each gets --jobs cores, or one")
          ->check(CLI::Range(1, kShardsMax, "N"))
          ->capture_default_str(),
      command
          .add_option("--max-running", options.max_running,
                      "Number of shards that may run at once (default: all)")
          ->check(CLI::Range(1, kShardsMax, "N")),
      command.add_option("--retries", options.retries, "How often a lost shard is submitted again")
          ->check(CLI::Range(0, 100, "N"))
          ->capture_default_str(),
      command
          .add_option("--work", options.work,
                      "Directory for the shards' results, which all nodes must share (default: a "
                      "subdirectory of drydock-shards)")
          ->type_name("DIR"),
      command
          .add_option("--engine-option", options.engine_options,
                      "Option for sbatch or kubectl, as in --engine-option=--time=60. Can be "
                      "repeated")
          ->type_name("OPTION")
          ->allow_extra_args(false),
      command.add_option("--image", options.image, "Container image with this build of drydock")
          ->type_name("IMAGE"),
      command
          .add_option("--volume", options.volume,
                      "PersistentVolumeClaim that the pods share, and where it is mounted on this "
                      "machine (default DIR: the current directory)")
          ->option_text("CLAIM[:DIR]"),
      command.add_flag("--dry-run", options.dry_run,
                       "Print the batch script or the Job manifest, and submit nothing"),
      command
          .add_option("--as-shard", options.as_shard,
                      "For internal use: --on starts its shards with this option")
          ->type_name("SHARD")};
  accept_only(command, "--on", {"slurm", "kubernetes"});
  on->group("Many machines");
  for (CLI::Option* option : others)
    local.push_back(option->needs(on)->group(on->get_group())->get_name());
  command.get_option("--as-shard")->group(kHiddenOptions);
  local.insert(local.end(), {"--on", "--jobs"});
  // The parser calls this after it has read all arguments.
  return on->each([&command, &options, local](const std::string&) {
    options.arguments = shard_arguments(command, local);
  });
}

}  // namespace drydock::cli
