#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"

#include <fmt/format.h>

#include "faults/plan/file_points.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "sim/host/host.hpp"

namespace drydock::scenarios {

JvmSupervisor::JvmSupervisor(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec)
    : run_(run),
      process_(process),
      spec_(spec),
      install_(run.group.install.of(spec)),
      jars_(run.jars[install_.class_path]),
      kernel_(process.host().kernel()) {
  machine_faults_.run_for(spec);
}

void JvmSupervisor::end_jvm() {
  write_log(fmt::format("drydock: the process has ended, after {} stops for the tracer",
                        jvm_ ? jvm_->stops() : 0));
  jvm_.reset();
}

void JvmSupervisor::write_log(std::string_view line) {
  const std::int64_t us = kernel_.now() / 1000;
  std::string text =
      fmt::format("{:4}.{:06} {} {}", us / 1'000'000, us % 1'000'000, spec_.name, line);
  if (run_.log.is_open()) run_.log << text << '\n' << std::flush;
  if (run_.log_copy != nullptr) run_.log_copy->push_back(std::move(text));
}

std::string JvmSupervisor::text_of(sim::traced::Ending ending) const {
  return fmt::format("{} {}: {}", ending.signal == 0 ? "exit status" : "signal",
                     ending.signal == 0 ? ending.status : ending.signal, failure_.text());
}

void JvmSupervisor::give_up(const std::string& reason) {
  if (run_.problem.empty())
    run_.problem = (spec_.node.empty() ? spec_.name : spec_.node) + ": " + reason;
}

Task<void> JvmSupervisor::printed(int stream, std::string_view text) {
  record(std::as_bytes(std::span(text)));
  for (const char character : text) {
    if (character != '\n') {
      open_lines_[stream] += character;
      continue;
    }
    const std::string line = std::exchange(open_lines_[stream], {});
    if (stream == 2 && run_.class_lines != nullptr) run_.class_lines->push_back(line);
    if (!is_about_collection(line)) {
      if (const std::optional<std::string> fault = machine_faults_.take_line(line)) give_up(*fault);
      take_line(line);
    } else if (line.contains("(Allocation Failure)")) {
      // A loop that waits for another thread and allocates, such as doReput in 5.3.3, stops only
      // for collections. So the thread that asks for one pays for its computation.
      jvm_->delay_waker();
    }
  }
  co_return;
}

Task<void> JvmSupervisor::enter_file_call(const char* point, std::string_view path) {
  const auto matches = [&](std::string_view name) { return faults::is_at_call(name, point, path); };
  if (point == nullptr || !process_.chaos().reach_named(matches)) co_return;
  write_log(fmt::format("drydock: it reaches a crash point, before {} of {}", point, path));
  [[maybe_unused]] const Result<void> slept = co_await sleep_for(process_.clock(), Duration());
}

void JvmSupervisor::record(std::span<const std::byte> bytes) {
  kernel_.fingerprint().record_content(kernel_.now(), process_.id().value(), 0, bytes);
}

}  // namespace drydock::scenarios
