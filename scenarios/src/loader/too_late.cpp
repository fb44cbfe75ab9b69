// Times of a scenario against its phases: what would come too late counts for nothing.
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

// At most: phases may end earlier.
Duration length_of_load(const Phases& phases) {
  return phases.warm.at_most + phases.inject.at_most + phases.hold.at_most + phases.heal.at_most;
}

// Reports a time that does not fit the phases, unless they have an error themselves.
void report_late(const JsonAt& json, const std::string& why) {
  json.report(why, {"/phases/warm", "/phases/inject", "/phases/hold", "/phases/heal"});
}

void refuse_beyond_load(const JsonAt& parent, const char* key, Duration time, Duration load) {
  if (!parent.has(key) || time < load) return;
  report_late(parent.at(key), "must be shorter than the load, which lasts up to " + text_of(load));
}

// Of a writer or a broker.
void check_jvm(const JsonAt& program, const JvmSpec& jvm, Duration load) {
  if (!program.has("jvm") || !program.at("jvm").has("safepoint_interval")) return;
  if (jvm.safepoint_interval < load) return;
  report_late(program.at("jvm").at("safepoint_interval"),
              "must be shorter than the load, which lasts up to " + text_of(load) +
                  "; use 0 s for no periodic safepoints");
}

void check_writer(const JsonAt& json, const WriterSpec& writer, Duration load) {
  const std::int64_t ms_to_fill = writer.file_bytes / (writer.bytes_per_second / 1'000 + 1);
  if (writer.file_bytes > 0 && writer.bytes_per_second > 0 && ms_to_fill < load.count_ms()) {
    report_late(json.at("size"),
                "the file is full after " + text_of(Duration::s(ms_to_fill / 1'000)) +
                    ", but the load lasts up to " + text_of(load) + "; make it larger");
  }
  if (json.has("sync")) refuse_beyond_load(json.at("sync"), "every", writer.sync_every, load);
  refuse_beyond_load(json, "heartbeat", writer.heartbeat, load);
  if (writer.jvm) check_jvm(json, *writer.jvm, load);
}

void check_standby(const JsonAt& json, const StandbySpec& standby, Duration load) {
  if (!json.has("takeover")) return;
  const JsonAt takeover = json.at("takeover");
  refuse_beyond_load(takeover, "after", standby.takeover_after, load);
  // One before the claim, one after it.
  if (standby.takeover_after >= load || standby.takeover_after + standby.pause * 2 < load) return;
  report_late(takeover.at("pause"),
              "is taken twice and must end before the load, which lasts up to " + text_of(load));
}

void check_fault(const JsonAt& json, const FaultSpec& fault, const Phases& phases) {
  const Duration armed = phases.inject.at_most + phases.hold.at_most;
  const std::string armed_text =
      "the phases inject and hold, which last " + text_of(armed) + " at most; lengthen hold";
  const auto* const between = std::get_if<BetweenTimes>(&fault.when);
  const auto* const after = std::get_if<faults::AfterFault>(&fault.when);
  if ((between != nullptr && between->high > armed) || (after != nullptr && after->delay > armed)) {
    report_late(json.at("when"), "is later than " + armed_text);
  }
  if (fault.lasts && *fault.lasts > armed) {
    report_late(json.at("for"),
                "is longer than " + armed_text + ", or remove it to keep the fault until heal");
  }
  const Duration rest = armed + phases.heal.at_most + phases.settle.at_most;
  if (!json.has("late_by") || fault.trouble.late_by < rest) return;
  json.at("late_by").report(
      "must be shorter than the rest of the run, which lasts " + text_of(rest) + " at most",
      {"/phases"});
}

}  // namespace

void refuse_too_late(const JsonAt& root, const Drill& drill) {
  const Duration load = length_of_load(drill.phases);
  const auto program = [&root](const char* kind, const std::string& name) {
    return root.at("load").at(kind).at(name);
  };
  for (const BrokerSpec& broker : drill.brokers) {
    check_jvm(root.at("topology").at("brokers").at(broker.name), broker.jvm, load);
  }
  for (const ConsumerSpec& consumer : drill.consumers) {
    refuse_beyond_load(program("consumers", consumer.name), "after", consumer.after, load);
    if (!consumer.fails) continue;
    refuse_beyond_load(program("consumers", consumer.name).at("fails"), "after",
                       consumer.fails->after, load);
  }
  for (const WriterSpec& writer : drill.writers) {
    check_writer(program("writers", writer.name), writer, load);
  }
  for (const ReaderSpec& reader : drill.readers) {
    refuse_beyond_load(program("readers", reader.name), "after", reader.after, load);
  }
  for (const StandbySpec& standby : drill.standbys) {
    check_standby(program("standbys", standby.name), standby, load);
  }
  for (const auto& [name, set] : drill.fault_sets) {
    if (set.empty()) continue;
    const std::vector<JsonAt> items = root.at("faults").at(name).items();
    for (std::size_t i = 0; i < set.size(); ++i) check_fault(items[i], set[i], drill.phases);
  }
}

}  // namespace drydock::scenarios
