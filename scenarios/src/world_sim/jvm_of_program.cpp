#include "scenarios/src/world_sim/jvm_of_program.hpp"

#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/units.hpp"
#include "sim/profiles/quantity.hpp"

namespace drydock::scenarios {
namespace {

// Legacy timing assumed that a JVM always has clean-up to do.
Duration cleanup_interval(const JvmSpec& jvm, const Behaviour& behaviour) {
  const bool always = behaviour.legacy_timing() && !jvm.states_safepoint_interval;
  return always ? Duration::s(1) : jvm.safepoint_interval;
}

std::string line_of(const std::string& program, const JvmSpec& jvm, const Behaviour& behaviour) {
  const std::string rate = sim::text_of(sim::ProfileUnit::size, jvm.allocated_per_second);
  std::string text = program + " (JVM): allocates " + rate +
                     "/s; each time its young generation of " +
                     sim::text_of(sim::ProfileUnit::size, jvm.young_bytes) +
                     " is full, it pauses for " + text_of(jvm.young_pause);
  const Duration interval = cleanup_interval(jvm, behaviour);
  text += interval > Duration() ? "; a safepoint comes " + text_of(interval) + " after the last one"
                                : "; it has no other safepoints";
  const bool coupled = behaviour.faithful(BehaviourSwitch::jvm_safepoint_coupling);
  return text + (coupled
                     ? "; a safepoint waits for threads that are blocked in mapped files"
                     : "; a safepoint does not wait for threads that are blocked in mapped files");
}

}  // namespace

sim::JvmOptions jvm_options(const JvmSpec& spec, const Behaviour& behaviour) {
  sim::JvmOptions options;
  options.heap_bytes = spec.heap_bytes;
  options.young_bytes = spec.young_bytes;
  options.direct_bytes = spec.direct_bytes;
  options.transient_pool_bytes = spec.transient_pool_bytes;
  options.native_bytes = spec.native_bytes;
  options.pre_touch = spec.pre_touch;
  options.allocated_per_second = spec.allocated_per_second;
  options.young_pause = spec.young_pause;
  options.guaranteed_interval = cleanup_interval(spec, behaviour);
  options.crashes_on_failed_copy =
      behaviour.faithful(BehaviourSwitch::jvm_crashes_on_mapped_error) &&
      !behaviour.legacy_timing();
  if (spec.jdk_17)
    options.drops_failed_writes = std::exchange(options.crashes_on_failed_copy, false);
  options.waits_for_mapped = behaviour.faithful(BehaviourSwitch::jvm_safepoint_coupling);
  options.gc_log = spec.gc_log;
  options.perf_data = spec.perf_data;
  return options;
}

std::vector<std::string> jvm_assumptions(const Drill& drill) {
  const Behaviour behaviour = behaviour_in(drill);
  std::vector<std::string> lines;
  for (const BrokerSpec& broker : drill.brokers) {
    lines.push_back(line_of(broker.name, broker.jvm, behaviour));
  }
  for (const WriterSpec& writer : drill.writers) {
    if (writer.jvm) lines.push_back(line_of(writer.name, *writer.jvm, behaviour));
  }
  return lines;
}

}  // namespace drydock::scenarios
