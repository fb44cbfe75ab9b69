#include "tools/validate/command.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "engine/types/present.hpp"
#include "reports/record/shell_word.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "sim/profiles/profile_writer.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/linux_program.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/validate/inspect.hpp"
#include "tools/validate/linux_path.hpp"
#include "tools/validate/remote_path.hpp"
#include "tools/validate/summary.hpp"

namespace drydock::validate {
namespace {

using on_linux::NvmeDevice;
using scenarios::InputError;

std::string overwritten_area(const NvmeDevice& device) {
  return fmt::format("{} MiB at offset {} MiB of {}", kAreaBytes >> 20, kAreaOffset >> 20,
                     device.path);
}

void require_consent(bool destroy_data, const NvmeDevice& device) {
  if (destroy_data) return;
  throw InputError("the tests overwrite " + overwritten_area(device) +
                   " and change its reservations; add --destroy-data to allow that");
}

// A Linux world with one process.
class LinuxRun {
 public:
  on_linux::LinuxWorld world{{.seed = 0}};
  on_linux::LinuxProcess& process = world.spawn("validate");

  void run(on_linux::Program program) {
    process.start(std::move(program));
    if (cli::run_to_end(world, process) != 0) throw cli::Interrupted();
  }
};

// One run of `validate device`. Its constructor makes the checks that need no open path.
class DeviceValidation {
 public:
  explicit DeviceValidation(const DeviceOptions& options)
      : options_(options), a_(scratch_device("--a", options.a)) {
    if (options.b_host && (options.b_host->empty() || options.b_host->starts_with('-'))) {
      throw InputError("--b-host: give an SSH destination, such as root@node-b");
    }
    if (!options.b_host) b_ = scratch_device("--b", options.b);
    if (b_ && b_->path == a_.path) {
      throw InputError("--a and --b are both " + a_.path +
                       "; connect the device a second time as another host, or use --b-host");
    }
    cli::check_output_file("--out", options.out, cli::OutputKind::disk_profile);
    require_consent(options.destroy_data, a_);
  }

  int run() {
    linux_.run([this](Context& context) { return test(context); });
    const Verdict verdict = summary_.findings.worst();
    if (verdict != Verdict::fail) cli::defer_write_error([this] { write_profile(); });
    cli::print_plain(summary_text(summary_, cli::terminal_width()));
    if (verdict == Verdict::pass) return 0;
    return verdict == Verdict::fail ? cli::kDamageFound : cli::kInconclusive;
  }

 private:
  Task<std::unique_ptr<Path>> open_b(Context& context) {
    if (b_) co_return co_await open_linux_path(linux_.world, linux_.process, *b_);
    const std::string command =
        options_.b_program + " validate path --destroy-data -- " + reports::shell_word(options_.b);
    auto remote = std::make_unique<RemotePath>(
        linux_.world.operations(), context.workers.add("ssh"), present(options_.b_host), command);
    remote_ = remote.get();
    co_return std::unique_ptr<Path>(std::move(remote));
  }

  Task<void> test(Context& context) {
    const std::unique_ptr<Path> a = co_await open_linux_path(linux_.world, linux_.process, a_);
    const std::unique_ptr<Path> b = co_await open_b(context);
    Session session(context, {a.get(), b.get()});
    co_await identify(context, session);
    Findings findings = co_await check_device(session);
    const std::vector<Transcript> cases = co_await record_cases(session);
    std::vector<Latency> latencies = co_await measure_latencies(session);
    // The device is released directly, because a broken session sends nothing.
    co_await a->run("finish-writes");
    co_await session.look_for_other_hosts();
    if (session.other_host_seen()) {
      throw InputError(
          "a third host registered with the device, so the test stopped and left "
          "the registrations as they are; detach that host");
    }
    const std::string wiped = co_await a->run("wipe");
    require_unbroken(context, session);
    if (wiped != "ok") findings.notes.push_back("The registrations could not be cleared: " + wiped);
    summary_.targets = compare_with_targets(cases, findings.draining);
    summary_.findings = std::move(findings);
    summary_.latencies = std::move(latencies);
  }

  // Verifies that the paths lead from two hosts to one device, and says what will be overwritten.
  Task<void> identify(Context& context, Session& session) {
    const std::string identity = co_await session.run("A identity");
    const std::string other = co_await session.run("B identity");
    const std::string host_a = co_await session.run("A host");
    const std::string host_b = co_await session.run("B host");
    const std::string block_size = co_await session.run("A block-size");
    require_unbroken(context, session);
    if (identity != other) {
      throw InputError(fmt::format("--a is {} but --b is {}; give two paths to one namespace",
                                   identity, cli::printable(other)));
    }
    if (host_a == host_b) {
      throw InputError("--a and --b have the same host identifier " + host_a +
                       ", so the device sees one host; connect B with another one");
    }
    device_ = cli::printable(fmt::format("{} {} ({})", a_.model, a_.firmware, identity));
    block_bytes_ = present(number_in(block_size));
    const std::size_t width = cli::terminal_width();
    const std::string b = b_ ? b_->path : "on " + present(options_.b_host);
    cli::print_plain(
        summary_line("Device", device_, width) +
        summary_line("Paths", fmt::format("A is {}, and B is {}.", a_.path, b), width) +
        summary_line("Overwriting", overwritten_area(a_) + ".", width));
  }

  void require_unbroken(Context& context, const Session& session) const {
    if (context.terminate.is_set()) throw cli::Interrupted();
    if (!session.broken()) return;
    throw InputError("--b-host " + present(options_.b_host) + ": " + remote_->last_error());
  }

  void write_profile() {
    sim::Profile profile = measured_profile(summary_.latencies, block_bytes_);
    profile.name = "validated-device";
    profile.title = "Latencies measured on " + device_;
    const Comparison& nearest = summary_.targets.front();
    std::string result = result_phrase(summary_.findings);
    if (!nearest.differences.empty()) result += "; no simulated target matches exactly";
    profile.validation = {device_, nearest.target, result};
    cli::write_file(options_.out, sim::write_profile(profile));
    summary_.profile_file = options_.out;
  }

  const DeviceOptions& options_;
  NvmeDevice a_;
  std::optional<NvmeDevice> b_;         // Set if B is on this host.
  const RemotePath* remote_ = nullptr;  // Set if it is not, while `test` runs.
  std::string device_;
  std::int64_t block_bytes_ = 0;
  Summary summary_;
  LinuxRun linux_;
};

Task<void> serve_device(LinuxRun& run, NvmeDevice device) {
  const std::unique_ptr<Path> path = co_await open_linux_path(run.world, run.process, device);
  co_await serve_path(run.world.operations(), run.process.context(), *path);
  co_await path->run("finish-writes");
}

}  // namespace

int validate_device(const DeviceOptions& options) {
  if (options.inspect) {
    cli::print_plain(inspect_device(*options.inspect));
    return 0;
  }
  if (options.a.empty() || options.b.empty()) {
    throw InputError(
        "--a and --b are required; `drydock validate device --inspect /dev/nvmeXnY` only reads a "
        "device, and says which test suits it");
  }
  return DeviceValidation(options).run();
}

int validate_path(const PathOptions& options) {
  const NvmeDevice device = scratch_device("device", options.device);
  require_consent(options.destroy_data, device);
  LinuxRun run;
  run.run([&](Context&) { return serve_device(run, device); });
  return 0;
}

}  // namespace drydock::validate
