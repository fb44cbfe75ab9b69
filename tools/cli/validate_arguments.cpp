// The options of `drydock validate`.
#include "tools/cli/arguments.hpp"
#include "tools/cli/validate_disk.hpp"
#include "tools/validate/command.hpp"

namespace drydock::cli {
namespace {

void add_destroy_data(CLI::App& command, bool& allowed) {
  command.add_flag("--destroy-data", allowed,
                   "Allow the tests to overwrite the device and to change its reservations");
}

void add_validate_device(CLI::App& parent, Chosen& chosen) {
  CLI::App* const command =
      parent.add_subcommand("device", "Test whether fencing can rely on a shared NVMe device");
  const auto options = options_for(command, chosen, validate::validate_device);
  command
      ->add_option(
          "--a", options->a,
          "An empty namespace on this host, as nguid:HEX, eui64:HEX or serial:TEXT. Append "
          ",host-id=UUID if this host has two connections to it")
      ->type_name("DEV");
  command->add_option("--b", options->b, "The same namespace, connected as another host")
      ->type_name("DEV");
  CLI::Option* const host =
      command
          ->add_option("--b-host", options->b_host,
                       "SSH destination of the host that has --b (default: this host)")
          ->type_name("HOST");
  command
      ->add_option("--b-program", options->b_program,
                   "Shell command that runs Drydock as root on --b-host")
      ->type_name("COMMAND")
      ->needs(host)
      ->capture_default_str();
  command->add_option("--out", options->out, "Disk profile to write, unless a test fails")
      ->type_name("FILE")
      ->capture_default_str();
  add_destroy_data(*command, options->destroy_data);
  command
      ->add_option("--inspect", options->inspect,
                   "Only read: say what this device offers, and which test to run next. It also "
                   "takes a name such as /dev/nvme0n1")
      ->type_name("DEV")
      ->excludes("--a", "--b", "--b-host", "--out", "--destroy-data");
  command->footer(
      "The tests need root, overwrite 8 MiB of the device and reset its controllers. They refuse a "
      "device that is in use or has a file system or a partition table. The output has a verdict "
      "for each property that fencing relies on, and names the simulated target that behaves like "
      "the device. See docs/reference/devices.md.\n"
      "Exit status: 0 if every property holds, or after --inspect; 1 if one does not; 2 if the "
      "input is wrong or the "
      "device is refused; 4 if a property could not be tested; 130 if interrupted.\n"
      "Example: drydock validate device --a serial:S1 --b serial:S1 --b-host root@b "
      "--destroy-data");
}

void add_validate_path(CLI::App& parent, Chosen& chosen) {
  CLI::App* const command =
      parent.add_subcommand("path", "For internal use: validate device runs this on --b-host");
  const auto options = options_for(command, chosen, validate::validate_path);
  command->add_option("device", options->device, "Identifier of an empty namespace")
      ->type_name("DEV")
      ->required();
  add_destroy_data(*command, options->destroy_data);
  command->footer(
      "It executes the test commands on its standard input, and prints one answer for each.\n"
      "Exit status: 0 at the end of the input; 2 if the device is refused.");
}

void add_validate_disk(CLI::App& parent, Chosen& chosen) {
  CLI::App* const command =
      parent.add_subcommand("disk", "Compare drills on one of your disks with the simulator");
  const auto options = options_for(command, chosen, validate_disk);
  command
      ->add_option("directory", options->directory,
                   "A directory on that disk. Its content is not changed")
      ->type_name("DIR")
      ->required();
  command->add_option("--out", options->out, "Disk profile to write")
      ->type_name("FILE")
      ->capture_default_str();
  command->add_flag(
      "--quick", options->quick,
      "Measure for 1 s instead of 10 s per job, and run only two cells of the ACK matrix");
  command->footer(
      "It needs root, fio, 3 GiB of space and about ten minutes. It measures the disk, and then "
      "runs four cells of the ACK matrix "
      "and a throttling drill with Drydock's broker on images in the directory. The power loss is "
      "emulated, so it does not test the drive's own cache.\n"
      "Exit status: as for drydock confirm.\n"
      "Example: sudo drydock validate disk /data");
}

}  // namespace

void add_validate(CLI::App& app, Chosen& chosen) {
  CLI::App* const parent = app.add_subcommand("validate", "Test your own disks");
  parent->require_subcommand(1);
  add_validate_device(*parent, chosen);
  add_validate_disk(*parent, chosen);
  add_validate_path(*parent, chosen);
}

}  // namespace drydock::cli
