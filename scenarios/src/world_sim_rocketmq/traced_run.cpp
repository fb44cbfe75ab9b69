#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"

#include <fmt/format.h>

#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"

namespace drydock::scenarios {

RocketMqNode::RocketMqNode(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec)
    : DrillNode(run.nodes, run.jars[run.group.install.of(spec).class_path].used, process,
                spec.node),
      run_(run),
      spec_(spec),
      install_(run.group.install.of(spec)),
      jars_(run.jars[install_.class_path]) {
  machine_faults_.run_for(spec);
}

sim::traced::Options RocketMqNode::jvm(bool has_timer_wheel) const {
  sim::traced::Options command = traced_jvm(install_, jars_.archive);
  // In a short run, only the timer wheel's scan repays the work of the optimising compiler.
  if (!has_timer_wheel && takes_shortcuts(run_.group.experiment, run_.group.cell))
    command.arguments.emplace_back("-XX:TieredStopAtLevel=1");
  if (run_.listed == &install_)
    command.arguments.emplace_back("-XX:DumpLoadedClassList=/dev/stderr");
  return command;
}

std::string RocketMqNode::text_of(sim::traced::Ending ending) const {
  return fmt::format("{} {}: {}", ending.signal == 0 ? "exit status" : "signal",
                     ending.signal == 0 ? ending.status : ending.signal, failure_.text());
}

void RocketMqNode::take_line(int stream, const std::string& line) {
  if (stream == 2 && run_.listed == &install_) run_.class_lines->push_back(line);
  if (!is_about_collection(line)) {
    if (const std::optional<std::string> fault = machine_faults_.take_line(line)) give_up(*fault);
    take_own_line(line);
  } else if (line.contains("(Allocation Failure)")) {
    // A loop that waits for another thread and allocates, such as doReput in 5.3.3, stops only
    // for collections. So the thread that asks for one pays for its computation.
    program_->delay_waker();
  }
}

}  // namespace drydock::scenarios
