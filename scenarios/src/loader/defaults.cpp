#include "scenarios/src/loader/defaults.hpp"

#include <algorithm>
#include <vector>

#include "faults/plan/catalogue.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/proxies_section.hpp"
#include "scenarios/src/loader/timing_section.hpp"

namespace drydock::scenarios {
namespace {

// Adding a member to an object invalidates all pointers to its other members.

// Returns the member, or null if `parent` is null or has no such member.
Json* find_member(Json* parent, const std::string& key) {
  if (parent == nullptr || !parent->is_object()) return nullptr;
  const auto found = parent->find(key);
  return found == parent->end() ? nullptr : &*found;
}

void set_default(Json* parent, const std::string& key, Json value) {
  if (parent != nullptr && parent->is_object()) parent->emplace(key, std::move(value));
}

// Returns a string member as it is and a number as its digits. Anything else gives "".
std::string member_text(Json* parent, const char* key) {
  const Json* const member = find_member(parent, key);
  if (member == nullptr || member->is_structured()) return "";
  return member->is_string() ? member->get<std::string>() : member->dump();
}

struct NamedValue {
  std::string name;
  Json* value;
};

// Returns the members of an object or the items of an array.
std::vector<NamedValue> children_of(Json* parent) {
  std::vector<NamedValue> children;
  if (parent == nullptr || !parent->is_structured()) return children;
  for (const auto& entry : parent->items()) children.push_back({entry.key(), &entry.value()});
  return children;
}

// Replaces the characters that a name cannot have.
std::string as_name(std::string text) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  std::ranges::replace_if(text, [&](char c) { return !kAllowed.contains(c); }, '-');
  return text.empty() ? "drill" : text;
}

// Replaces a string with an object that has it as its only member.
void expand_string(Json* value, const char* key) {
  if (value != nullptr && value->is_string()) *value = Json::object({{key, *value}});
}

// What the defaults of the other sections depend on.
struct ClusterShape {
  bool has_brokers = false;
  bool has_slaves = false;
  bool has_name_servers = false;
  std::string only_master;  // Empty unless there is exactly one master.
};

void fill_heading(const std::string& file, Json& scenario) {
  const std::string base = file.substr(file.rfind('/') + 1);
  set_default(&scenario, "drill", as_name(base.substr(0, base.rfind('.'))));
  set_default(&scenario, "title", as_name(member_text(&scenario, "drill")));
  Json* const why = find_member(&scenario, "why");
  if (why != nullptr && why->is_string()) *why = Json::array({*why});
}

// Gives a program without a host the host `host`, which is added if it does not exist.
void place_program(Json* program, const std::string& host, Json* topology) {
  if (!program->is_object() || program->contains("host")) return;
  set_default(program, "host", host);
  set_default(find_member(topology, "hosts"), host, Json::object());
}

// Returns the size of an aged store's log, or 0.
std::int64_t aged_log_bytes(Json* store) {
  return std::min(parse_size(member_text(store, "log")).value_or(0), kSizeMax / 4);
}

// Returns a generous limit for the recovery of an aged store. It allows for 50 MB/s, for queues of
// the smallest messages, and for the log of a whole index file.
Duration aged_recovery_limit(Json* store) {
  const std::int64_t log = aged_log_bytes(store);
  if (log == 0) return {};
  const std::int64_t queues = std::clamp<std::int64_t>(
      parse_rate_per_second(member_text(store, "queues")).value_or(0), 16, 1'000'000);
  const std::int64_t bytes =
      std::min(log / 10, queues * 18'000'000) + std::min(log, std::int64_t{20} << 30);
  return Duration::s(bytes / 50'000'000 + queues / 100);
}

void fill_disk(Json* disk, const char* profile, std::int64_t aged_log) {
  set_default(disk, "profile", profile);
  set_default(disk, "size", std::to_string(64 + 2 * (aged_log >> 30)) + " GiB");
  set_default(find_member(disk, "mount"), "type", "ext4");
}

// A program gets a host of its own, unless it names a host or another program. Its host has a disk.
void place_commands(Json* programs, Json* topology) {
  set_default(topology, "hosts", Json::object());
  for (const auto& [name, program] : children_of(programs))
    place_program(program, as_name(name) + "-host", topology);
  for (const auto& [name, program] : children_of(programs)) {
    Json* const hosts = find_member(topology, "hosts");
    Json* const other = find_member(programs, member_text(program, "host"));
    if (other != nullptr && find_member(hosts, member_text(program, "host")) == nullptr)
      (*program)["host"] = member_text(other, "host");
    const std::string host = member_text(program, "host");
    const Json* const shared = find_member(topology, "disks");
    if (shared == nullptr || !shared->dump().contains('"' + host + '"'))
      set_default(find_member(hosts, host), "disk", Json::object());
  }
}

ClusterShape fill_topology(Json* topology, Json* programs, std::int64_t aged_log) {
  set_default(topology, "hosts", Json::object());
  Json* const hosts = find_member(topology, "hosts");
  const std::vector<NamedValue> shared_disks = children_of(find_member(topology, "disks"));
  ClusterShape shape;
  int masters = 0;
  for (const auto& [name, broker] : children_of(find_member(topology, "brokers"))) {
    place_program(broker, as_name(name) + "-host", topology);
    if (shared_disks.empty()) {
      set_default(find_member(hosts, member_text(broker, "host")), "disk", Json::object());
    }
    shape.has_brokers = true;
    if (member_text(broker, "role") == "slave") {
      shape.has_slaves = true;
    } else {
      shape.only_master = ++masters == 1 ? name : "";
    }
  }
  for (const auto& [name, server] : children_of(find_member(topology, "name_servers"))) {
    place_program(server, as_name(name) + "-host", topology);
    shape.has_name_servers = true;
  }
  for (const HaMode* const mode : ha_modes()) {
    Json none = Json::object();
    Json* const movable = shape.has_brokers ? find_member(topology, "brokers") : programs;
    if (hosts != nullptr && hosts->is_object())
      mode->fill_defaults(*topology, movable != nullptr && movable->is_object() ? *movable : none);
  }
  if (hosts != nullptr && hosts->is_object()) fill_proxy_defaults(*topology);
  for (const auto& [name, host] : children_of(hosts)) {
    fill_disk(find_member(host, "disk"), "local-nvme", aged_log);
    set_default(find_member(host, "cpu"), "profile", "cpu-rocketmq");
    fill_dirty_defaults(host);
  }
  for (const auto& [name, disk] : shared_disks) {
    fill_disk(disk, "cloud-essd-pl1", aged_log);
    const std::vector<NamedValue> attached = children_of(find_member(disk, "attached_to"));
    if (!attached.empty()) set_default(disk, "mounted_by", *attached.front().value);
  }
  return shape;
}

void fill_producer(Json* producer) {
  set_default(producer, "topic", "drill");
  // The defaults of RocketMQ's DefaultMQProducer.
  set_default(producer, "queues", 4);
  set_default(producer, "timeout", "3 s");
  set_default(producer, "retries", 2);
  set_default(producer, "body", "1 KiB");
  // in_flight without a rate asks for a closed loop.
  if (producer->contains("in_flight")) return;
  set_default(producer, "rate", "100/s");
  // This is enough to keep the rate while a send takes up to 100 ms.
  const std::int64_t rate = parse_rate_per_second(member_text(producer, "rate")).value_or(0);
  const std::int64_t burst = parse_rate_per_second(member_text(producer, "burst")).value_or(0);
  set_default(producer, "in_flight",
              std::clamp<std::int64_t>(std::max(rate / 10, burst), 32, 65'535));
}

void fill_load(Json* load, Json* topology, const ClusterShape& shape) {
  const auto fill_client = [&](Json* client) {
    place_program(client, "client-host", topology);
    if (shape.has_name_servers || shape.only_master.empty()) return;
    set_default(client, "broker", shape.only_master);
  };
  std::vector<std::string> topics;
  for (const auto& [name, producer] : children_of(find_member(load, "producers"))) {
    fill_client(producer);
    fill_producer(producer);
    topics.push_back(member_text(producer, "topic"));
  }
  const bool one_topic =
      !topics.empty() && std::ranges::count(topics, topics.front()) == std::ssize(topics);
  for (const auto& [name, consumer] : children_of(find_member(load, "consumers"))) {
    fill_client(consumer);
    if (one_topic) set_default(consumer, "topic", topics.front());
    // A broadcast consumer keeps its offsets in a file.
    if (member_text(consumer, "broadcast") != "true") continue;
    Json* const host = find_member(find_member(topology, "hosts"), member_text(consumer, "host"));
    set_default(host, "disk", Json::object());
    fill_disk(find_member(host, "disk"), "local-nvme", 0);
  }
  for (const auto& [name, standby] : children_of(find_member(load, "standbys"))) {
    set_default(find_member(standby, "takeover"), "purge", "two");
  }
}

// `index` is the fault's position in its set.
void fill_fault(Json* fault, std::size_t index, const ClusterShape& shape) {
  using faults::FaultKind;
  if (index > 0 && member_text(fault, "do") == name_of(FaultKind::operator_promote)) {
    set_default(fault, "when", Json::object({{"after", index - 1}, {"delay", "operator"}}));
  }
  set_default(fault, "when", "0 s");
  expand_string(find_member(fault, "when"), "at");
  const auto kind = faults::fault_kind_named(member_text(fault, "do"));
  if (!kind) return;
  if (kind == FaultKind::disk_hang || kind == FaultKind::disk_error) {
    set_default(fault, "part", "all");
  }
  if (faults::entry_of(*kind).subject == faults::Subject::producer) {
    set_default(fault, "on", "role:producer");
  } else if (kind == FaultKind::operator_reset_offsets) {
    set_default(fault, "on", "role:consumer");
  } else if (kind == FaultKind::operator_promote) {
    // With several groups, the author must say whose slave is promoted.
    if (!shape.has_slaves || !shape.only_master.empty()) set_default(fault, "on", "role:slave");
  } else if (!shape.only_master.empty() && kind != FaultKind::operator_run) {
    set_default(fault, "on", "role:master");
  }
}

bool is_upgrade(Json* fault) {
  return member_text(fault, "do") == name_of(faults::FaultKind::operator_upgrade);
}

// Returns 0 for anything but a valid duration.
Duration duration_or_zero(const Json* value) {
  if (value == nullptr || !value->is_string()) return {};
  const Duration duration = parse_duration(value->get<std::string>()).value_or(Duration());
  return duration > kDurationMax ? Duration() : duration;
}

// Returns the largest of the times under this key of the timing profile.
Duration longest_time(Json* timing, const char* key) {
  Json* const samples = find_member(timing, key);
  Duration most = duration_or_zero(samples);
  for (const auto& [index, sample] : children_of(samples))
    most = std::max(most, duration_or_zero(sample));
  return std::min(most, kDurationMax / 16);
}

// Returns how long a phase should wait for the cluster to recover from these faults. Two minutes
// cover a restart with the default times, and the polls of slaves and clients.
Duration recovery_limit(Json* timing, Json* sets) {
  Duration longest_wait;
  for (const auto& [name, set] : children_of(sets)) {
    for (const auto& [index, fault] : children_of(set)) {
      const std::string kind = member_text(fault, "do");
      if (kind == "host.power-loss" || kind == "host.panic" || kind == "fs.read-only") {
        longest_wait = std::max(longest_wait, longest_time(timing, "host_boot"));
      } else if (member_text(find_member(fault, "when"), "delay") == "operator") {
        longest_wait = std::max(longest_wait, longest_time(timing, "operator_delay"));
      }
    }
  }
  const Duration restart =
      longest_time(timing, "broker_stop") + longest_time(timing, "broker_start");
  return longest_wait + Duration::s(120) + (restart > Duration::s(30) ? restart : Duration());
}

// Returns the time from the start of `inject` until the last fault of the set has ended. A fault
// that waits for an event counts as if it fired at once.
Duration schedule_length(Json* set, Json* timing) {
  std::vector<std::pair<Duration, Duration>> spans;
  Duration length;
  for (const auto& [index, fault] : children_of(set)) {
    Json* const when = find_member(fault, "when");
    Duration start = duration_or_zero(find_member(when, "at"));
    for (const auto& [position, end] : children_of(find_member(when, "between"))) {
      start = duration_or_zero(end);
    }
    for (const char* key : {"after", "after_end_of"}) {
      const Json* const earlier = find_member(when, key);
      if (earlier == nullptr || !earlier->is_number_unsigned()) continue;
      if (earlier->get<std::size_t>() >= spans.size()) continue;
      const auto [begin, end] = spans[earlier->get<std::size_t>()];
      start =
          (std::string_view(key) == "after" ? begin : end) +
          (member_text(when, "delay") == "operator" ? longest_time(timing, "operator_delay")
                                                    : duration_or_zero(find_member(when, "delay")));
    }
    // The cap keeps the phases that are derived from this length within kDurationMax.
    const Duration cap = kDurationMax / 2;
    const Duration lasts = is_upgrade(fault) ? faults::kUpgradePatience * 2
                                             : duration_or_zero(find_member(fault, "for"));
    spans.emplace_back(std::min(start, cap), std::min(start + lasts, cap));
    length = std::max(length, spans.back().second);
  }
  return length;
}

// The faults wait for the first keys of the application, and the verifiers wait until it is idle.
void fill_phases_of_application(Json* phases, const ClusterShape& shape, bool has_faults,
                                Duration wait_max) {
  const auto until_keys = [](Duration at_most, Duration then) -> Json {
    return {
        {"at_most", text_of(at_most + then)}, {"until", "writes-resume"}, {"then", text_of(then)}};
  };
  set_default(phases, "warm", until_keys(Duration::s(60), Duration::s(shape.has_slaves ? 12 : 6)));
  if (has_faults) set_default(phases, "heal", until_keys(wait_max, Duration::s(7)));
  set_default(phases, "settle", "300 s");
}

void fill_phases(Json* phases, const ClusterShape& shape, bool has_faults, Duration schedule,
                 Duration wait_max) {
  for (const auto& [name, phase] : children_of(phases)) {
    const Duration then = std::min(duration_or_zero(find_member(phase, "then")), kDurationMax / 2);
    set_default(phase, "at_most", text_of(wait_max + then));
  }
  // A topic that the first send creates would exist in only one of the groups.
  if (shape.has_slaves && shape.only_master.empty()) set_default(phases, "prepare", "120 s");
  // A slave first reports after about 5 s, and rto.steady needs 5 s of undisturbed load.
  set_default(phases, "warm", shape.has_slaves ? "12 s" : "6 s");
  set_default(phases, "inject", text_of(std::max(schedule, Duration::s(3))));
  const Duration inject = duration_or_zero(find_member(phases, "inject"));
  set_default(phases, "hold", text_of(Duration::s(10) + std::max(schedule - inject, Duration())));
  // A fault without "for" lasts until heal, so it is heal that waits for the recovery.
  const Duration steady = Duration::s(7);
  const Json recovery = {{"at_most", text_of(wait_max + steady)},
                         {"until", shape.only_master.empty() ? "groups-resume" : "writes-resume"},
                         {"then", text_of(steady)}};
  set_default(phases, "heal", has_faults && shape.has_brokers ? recovery : Json("1 s"));
  set_default(phases, "settle", "10 s");
  set_default(phases, "judge", "60 s");
}

}  // namespace

bool is_application(const Json& scenario) {
  if (!scenario.contains("programs")) return false;
  const auto is_client = [](const Json& each) {
    return each.contains("role") && each["role"] == "client";
  };
  return scenario.contains("checks") || std::ranges::any_of(scenario["programs"], is_client) ||
         scenario.value("load", Json()) == Json::object();
}

void fill_dirty_defaults(Json* host) {
  set_default(find_member(host, "dirty"), "expire", "30 s");
  set_default(find_member(host, "dirty"), "writeback", "5 s");
}

void fill_fault_defaults(Json& list) {
  if (!list.is_array()) return;
  for (std::size_t i = 0; i < list.size(); ++i) fill_fault(&list[i], i, ClusterShape());
}

void fill_defaults(const std::string& file, Json& scenario) {
  if (!scenario.is_object()) return;
  fill_heading(file, scenario);
  fill_timing(scenario);
  const bool has_writers = find_member(find_member(&scenario, "load"), "writers") != nullptr;
  const bool has_programs = scenario.contains("programs");
  const bool has_application = is_application(scenario);
  const std::size_t slash = file.rfind('/');
  if (has_programs)
    set_default(&scenario, "program_directory",
                slash == std::string::npos ? "." : file.substr(0, std::max<std::size_t>(slash, 1)));
  set_default(
      &scenario, "topology",
      Json::parse(has_writers ? "{}"
                  : has_programs
                      ? R"({"name_servers": {"name-server": {}}, "brokers": {"broker-a": {}}})"
                      : R"({"brokers": {"broker-a": {}}})"));
  if (has_programs)
    place_commands(find_member(&scenario, "programs"), find_member(&scenario, "topology"));
  const ClusterShape shape =
      fill_topology(find_member(&scenario, "topology"), find_member(&scenario, "programs"),
                    aged_log_bytes(find_member(&scenario, "store")));
  set_default(
      &scenario, "load",
      Json::parse(shape.has_brokers && !has_application ? R"({"producers": {"producer": {}}})"
                                                        : "{}"));
  fill_load(find_member(&scenario, "load"), find_member(&scenario, "topology"), shape);

  Json set_names = Json::array();
  bool has_faults = false;
  bool has_upgrades = false;
  Duration schedule;
  Json* const sets = find_member(&scenario, "faults");
  for (const auto& [name, set] : children_of(sets)) {
    if (!sets->is_object() || !set->is_array()) continue;
    set_names.push_back(name);
    for (const auto& [index, fault] : children_of(set)) fill_fault(fault, std::stoul(index), shape);
    has_upgrades =
        has_upgrades || std::ranges::any_of(children_of(set), is_upgrade, &NamedValue::value);
    has_faults = has_faults || !set->empty();
    schedule = std::max(schedule, schedule_length(set, find_member(&scenario, "timing")));
  }
  if (set_names.size() > 1) {
    set_default(&scenario, "matrix", Json::object());
    set_default(find_member(&scenario, "matrix"), kFaultAxis, std::move(set_names));
  }
  // An upgrade usually ends long before its limit.
  if (has_upgrades) {
    set_default(find_member(&scenario, "phases"), "inject",
                {{"until", "writes-resume"}, {"at_most", text_of(schedule + Duration::s(1))}});
    set_default(find_member(&scenario, "phases"), "hold", "10 s");
  }
  const Duration wait_max =
      recovery_limit(find_member(&scenario, "timing"), find_member(&scenario, "faults")) +
      aged_recovery_limit(find_member(&scenario, "store"));
  if (has_application)
    fill_phases_of_application(find_member(&scenario, "phases"), shape, has_faults, wait_max);
  fill_phases(find_member(&scenario, "phases"), shape, has_faults, schedule, wait_max);
  for (const auto& [index, expectation] : children_of(find_member(&scenario, "expectations"))) {
    expand_string(expectation, "every_run");
  }
}

}  // namespace drydock::scenarios
