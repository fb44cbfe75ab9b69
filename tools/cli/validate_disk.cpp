#include "tools/cli/validate_disk.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "faults/on_linux/child_process.hpp"
#include "faults/on_linux/system_tool.hpp"
#include "faults/real_disk/loop_device.hpp"
#include "scenarios/src/world_linux/scratch_directory.hpp"
#include "sim/profiles/embedded_files.hpp"
#include "sim/profiles/profile_writer.hpp"
#include "tools/cli/calibrate.hpp"
#include "tools/experiment/confirm_options.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

// Drydock's broker starts at once and has no JVM, so the simulated one must not have one either.
ConfirmOptions drill_on_disk(const ValidateDiskOptions& options, const char* drill) {
  return {.experiment = {{.set = {R"(/timing={"broker_start": "20 ms", "broker_stop": "0 s", )"
                                  R"("pre_touch": "instant", "first_send": "0 s"})",
                                  R"(/behaviour={"set": {"jvm.safepoint-coupling": "hardened"}})"}},
                         drill},
          .simulated_seeds = options.quick ? "1..20" : "1..100",
          .spread = "0 s",
          .real = {.disk_dir = options.directory},
          .own_programs = true};
}

// fio works on files in the directory itself, without FUSE or a loop device.
sim::Calibration measure_disk(const ValidateDiskOptions& options) {
  const std::uintmax_t file_mib = options.quick ? 64 : 1024;
  if (std::filesystem::space(options.directory).available >> 20 < 3 * file_mib) {
    throw InputError(fmt::format("{}: has less than {} MiB free; free some{}",
                                 printable(options.directory), 3 * file_mib,
                                 options.quick ? "" : ", or use --quick"));
  }
  fmt::print(stderr, "drydock: measuring the disk takes about {} min\n", options.quick ? 1 : 5);
  const scenarios::ScratchDirectory scratch("", options.directory);
  const std::string script = fmt::format(
      "FIO_SIZE={}M FIO_SECONDS={}\n{}", file_mib, options.quick ? 1 : 10,
      std::ranges::find(sim::embedded_files(), "fio_script.sh", &sim::EmbeddedFile::name)->text);
  faults::Pipe output;
  const pid_t shell = faults::start_child({.program = "/bin/sh",
                                           .arguments = {"sh", "-c", script, "fio", ".", "."},
                                           .directory = scratch.path(),
                                           .group = scratch.group(),
                                           .output = output.write_end.get(),
                                           .inherited = {scratch.lifeline()}});
  output.write_end.close();
  const std::string text = faults::read_to_end(output.read_end);
  if (faults::wait_for_child(shell) != 0) {
    throw InputError(printable(fmt::format(
        "fio failed in {}; use a file system with direct I/O: {}", options.directory, text)));
  }
  CalibrateOptions results;
  for (const auto& entry : std::filesystem::directory_iterator(scratch.path()))
    results.fio.push_back(entry.path());
  std::ranges::sort(results.fio);
  return calibration_of(results, "validated-disk");
}

}  // namespace

int validate_disk(const ValidateDiskOptions& options) {
  if (!std::filesystem::is_directory(options.directory))
    throw InputError(printable(options.directory) + ": is not a directory; name one on the disk");
  if (!options.out.ends_with(".json")) throw InputError("--out: the name must end in .json");
  std::vector<ConfirmOptions> drills = {drill_on_disk(options, "ack-matrix")};
  if (options.quick) drills.front().cells = {"replication=async", "fault=power-loss"};
  const bool throttles = faults::can_limit_dirty_bytes();
  if (throttles) drills.push_back(drill_on_disk(options, "linux/throttle"));
  for (const ConfirmOptions& drill : drills) {
    const scenarios::Experiment experiment = experiment_of(drill.experiment);
    refuse_what_this_machine_lacks(experiment, experiment.cells.front(), drill.real);
  }
  if (const auto why = faults::why_missing({"fio", "fio"})) throw InputError(*why);
  check_output_file("--out", options.out, OutputKind::disk_profile);

  const sim::Calibration calibration = measure_disk(options);
  write_file(options.out, sim::write_profile(calibration.profile));
  print(fmt::format("Profile   {} (use it with --disk)\n", path_word(options.out)));
  for (const std::string& flag :
       options.quick ? std::vector<std::string>{"--quick gives only a rough profile"}
                     : calibration.flags)
    print("WARNING   " + printable(flag) + "\n");
  std::vector<int> statuses = {throttles ? 0 : kInconclusive};
  for (ConfirmOptions& drill : drills) {
    drill.experiment.disk = options.out;
    print("\n");
    statuses.push_back(confirm(drill));
    if (statuses.back() == kInterrupted) return kInterrupted;
  }
  if (!throttles) print("\nThe throttling drill was left out. It needs Linux 6.2 or later.\n");
  constexpr std::array kWorstFirst = {3, 1, 4, 0};
  const int status = *std::ranges::find_first_of(kWorstFirst, statuses);
  print(fmt::format("\n{}: the simulator agrees with this disk in {} of 2 drills.\n",
                    status == 0 ? "PASS" : (status == kInconclusive ? "INCONCLUSIVE" : "FAIL"),
                    std::count(statuses.begin() + 1, statuses.end(), 0)));
  return status;
}

}  // namespace drydock::cli
