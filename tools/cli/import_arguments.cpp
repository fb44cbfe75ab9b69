// The options of `drydock import` and `drydock lint-k8s`, and the option that uses a cluster file.
#include "tools/cli/arguments.hpp"
#include "tools/cli/import_options.hpp"
#include "tools/lint/commands.hpp"

namespace drydock::cli {

void add_lint_k8s(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("lint-k8s", "Check the Kubernetes manifests of brokers for mistakes");
  const auto options = options_for(command, chosen, lint_k8s);
  add_linted_files(*command, options->files, options->json,
                   "The manifests with the brokers and their ConfigMaps, their directory, or - for "
                   "standard input");
  command->add_flag("--strict", options->strict, "Exit with status 2 if there is a warning");
  command->footer(
      "It checks probes, the grace period, the store's volume, anti-affinity, and all that "
      "lint-conf checks. Its errors are warnings here, so use --strict in CI. "
      "A warning about a pod names a drill that shows the effect. See "
      "docs/reference/manifests.md.\n"
      "Exit status: 0 if the manifest was checked; 2 if it cannot be read or has no broker.\n"
      "Example: helm template mq ./chart | drydock lint-k8s -");
}

void add_import(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand(
      "import", "Describe your cluster in one file, from its configuration and measurements");
  const auto options = options_for(command, chosen, import_files);
  command
      ->add_option("--conf", options->conf,
                   "The files or the directory of a deployment; see docs/reference/deployments.md")
      ->type_name("FILE...");
  command
      ->add_option("--from", options->from,
                   "Read the brokers of a running cluster, with read-only requests to this name "
                   "server and to the brokers that it lists")
      ->type_name("HOST:PORT");
  command
      ->add_option("--k8s", options->k8s,
                   "Kubernetes manifests with the brokers and their ConfigMaps, or - for standard "
                   "input; see docs/reference/manifests.md")
      ->type_name("FILE...");
  command
      ->add_option(
          "--jvm", options->jvm,
          "A broker's command line, or the output of jcmd PID VM.flags (default: the flags "
          "of runbroker.sh)")
      ->type_name("FILE");
  command->add_option("--sysctl", options->sysctl, "The output of sysctl -a on a broker's host")
      ->type_name("FILE");
  command
      ->add_option(
          "--memory", options->memory,
          "The memory of that host, such as 64G. It is needed for vm.dirty_ratio (default: "
          "unlimited)")
      ->type_name("SIZE");
  command
      ->add_option("--file-system", options->file_system,
                   "The file system of the store, as findmnt -no FSTYPE,OPTIONS -T STORE prints it "
                   "(default: ext4)")
      ->type_name("TYPE[,OPTION...]");
  command
      ->add_option(
          "--jdk", options->jdk,
          "The brokers' JDK: 8, 11, 17, 21 or 25 (default: the one in the path of java in --jvm, "
          "or else 8)")
      ->type_name("VERSION");
  CLI::Option* const fio =
      command->add_option("--fio", options->fio, "The JSON output of fio for a broker's disk")
          ->type_name("FILE...");
  command
      ->add_option("--base", options->base,
                   "The disk profile that supplies the values that fio does not measure (default: "
                   "local-nvme)")
      ->type_name("PROFILE")
      ->needs(fio);
  command
      ->add_option("--store", options->store,
                   "A broker's store directory. Drills then start from a store of its shape; see "
                   "docs/reference/aged-stores.md")
      ->type_name("DIR");
  add_rocketmq(*command, options->rocketmq);
  command->add_option("--out", options->out, "File to write")->type_name("FILE")->required();
  offer(*command, "--file-system", file_system_values);
  offer(*command, "--jdk", jdk_values);
  offer(*command, "--base", disk_values);
  command->footer(
      "The file records the source of each value, and what was ignored. It has no passwords. See "
      "docs/reference/cluster-file.md.\n"
      "Exit status: 0 if the file was written; 2 if an input cannot be read or simulated.\n"
      "Example:\n"
      "  drydock import --conf conf --jvm jvm.txt --sysctl sysctl.txt --memory 64G --out my.json\n"
      "  drydock run partition --cluster my.json");
}

}  // namespace drydock::cli
