// faults: what is done to whom, and when.
#include <algorithm>
#include <optional>

#include "faults/plan/catalogue.hpp"
#include "faults/plan/file_points.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/fault_members.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/program_triggers.hpp"
#include "scenarios/src/loader/sections.hpp"
#include "scenarios/src/loader/step_checks.hpp"

namespace drydock::scenarios {
namespace {

using faults::Subject;

// Whether something of the topology has that role at the start.
bool has_role(const Drill& drill, const std::string& role) {
  if (!drill.application.with_role_line(role).empty()) return true;
  if (role == "nameserver") return !drill.name_servers.empty();
  if (role == "proxy") return !drill.separate_proxies().empty();
  if (role == "producer") return !drill.producers.empty();
  if (role == "consumer") return !drill.consumers.empty();
  if (drill.ha != nullptr && !drill.ha->host_with_role(drill, role).empty()) return true;
  return std::ranges::any_of(drill.brokers,
                             [&](const BrokerSpec& broker) { return broker.role == role; });
}

Names roles_of(const Drill& drill) {
  Names roles;
  for (const char* role :
       {"master", "slave", "nameserver", "producer", "consumer", "controller", "proxy"}) {
    if (has_role(drill, role)) roles.push_back(role);
  }
  for (const CommandSpec& program : drill.application.programs) {
    for (const auto& [role, pattern] : program.role_lines) {
      if (!std::ranges::contains(roles, role)) roles.push_back(role);
    }
  }
  return roles;
}

bool is_of_brokers(const std::string& role) { return role == "master" || role == "slave"; }

faults::Selector read_role(const JsonAt& json, const std::string& role, Subject subject,
                           const Drill& drill) {
  if (!has_role(drill, role)) {
    json.refuse(no_such("process with the role", role, roles_of(drill)),
                {kBrokerRoles, kNameServerNames, kProgramNames, "/topology/proxies", "/programs"});
  }
  if (subject == Subject::producer && role != "producer") json.refuse("must be a producer");
  if (subject == Subject::consumer && role != "consumer") json.refuse("must be a consumer");
  if (subject == Subject::broker &&
      (role == "controller" || role == "proxy" || !drill.application.with_role_line(role).empty()))
    json.refuse("must be a broker");
  return {faults::Selector::By::role, role};
}

faults::Selector read_label(const JsonAt& json, const std::string& label, Subject subject,
                            const Drill& drill) {
  if (faults::is_process(subject) && subject != Subject::process) {
    json.refuse("must be a name or a role, because a label selects hosts");
  }
  if (!label.contains('=')) json.refuse("write a label as label:KEY=VALUE");
  const faults::Selector selector{faults::Selector::By::label, label};
  if (hosts_at_start(drill, selector).empty()) {
    json.refuse("no host has the label " + label + "; add it to a host's labels",
                {"/topology/hosts/*/labels"});
  }
  return selector;
}

Names names_for(Subject subject, const Drill& drill) {
  if (subject == Subject::producer) return names_of(drill.producers);
  if (subject == Subject::consumer) return names_of(drill.consumers);
  Names names = names_of(drill.brokers);
  if (subject == Subject::broker) return names;
  append(names, names_of(drill.name_servers));
  append(names, names_of(drill.fence_programs));
  for (const ProxiesSpec::Member& proxy : drill.separate_proxies()) names.push_back(proxy.name);
  append(names, names_of(drill.producers));
  append(names, names_of(drill.consumers));
  append(names, names_of(drill.own_programs));
  if (subject != Subject::process) append(names, names_of(drill.hosts));
  return names;
}

// Whom a fault of this kind may hit: a process, for some kinds a host, too.
faults::Selector read_selector(const JsonAt& json, faults::FaultKind kind, const Drill& drill) {
  const Subject subject = entry_of(kind).subject;
  const std::string text = json.text();
  const std::string value = text.substr(text.find(':') + 1);
  if (text.starts_with("role:")) return read_role(json, value, subject, drill);
  if (text.starts_with("label:")) return read_label(json, value, subject, drill);
  const Names names = names_for(subject, drill);
  if (std::ranges::find(names, text) == names.end()) {
    const std::string what = subject == Subject::broker     ? "broker"
                             : subject == Subject::producer ? "producer"
                             : subject == Subject::consumer ? "consumer"
                             : subject == Subject::process  ? "process"
                                                            : "host or process";
    const std::string why =
        has_role(drill, text) ? "write a role as role:" + text : no_such(what, text, names);
    json.refuse(why, {kHostNames, kBrokerNames, kNameServerNames, kProgramNames,
                      "/topology/brokers/*/*/#", "/programs", "/topology/proxies"});
  }
  // Of processes with one name the world finds brokers and name servers first.
  if ((subject == Subject::producer || subject == Subject::consumer) &&
      std::ranges::count(names_for(Subject::process, drill), text) > 1) {
    json.refuse("several processes are called '" + text + "'; rename one of them");
  }
  return faults::Selector{faults::Selector::By::name, text};
}

faults::AtLevel read_level(const JsonAt& when, const Drill& drill) {
  when.allow_only({"gauge", "at_least"});
  const auto gauge = read_named<faults::Gauge>(when.at("gauge"));
  if (gauge == faults::Gauge::replication_lag && !has_role(drill, "slave")) {
    when.at("gauge").report("needs a slave; add one to the topology", {kBrokerRoles});
  }
  if (gauge == faults::Gauge::unflushed && drill.brokers.empty()) {
    when.at("gauge").report("needs a broker; add one to the topology", {kBrokerNames});
  }
  const JsonAt level = when.at("at_least");
  return {gauge, counts_bytes(gauge) ? level.positive_size() : level.count(1, 1'000'000'000)};
}

bool waits_for_operator(const JsonAt& when) {
  return when.has("delay") && when.at("delay").any_text() == "operator";
}

// `set_path` is the path of the set that the earlier faults are in.
faults::AfterFault read_after(const JsonAt& when, const std::vector<FaultSpec>& earlier,
                              const std::string& set_path) {
  using Edge = faults::AfterFault::Edge;
  faults::AfterFault after;
  after.edge = when.has("after") ? Edge::begin : Edge::end;
  const char* const key = after.edge == Edge::begin ? "after" : "after_end_of";
  when.allow_only({key, "delay"});
  if (!waits_for_operator(when)) when.read("delay", after.delay, &JsonAt::duration);
  const char* const what = "must be the number of an earlier fault of this set, counted from 0";
  if (when.at(key).is_text()) when.at(key).refuse(what + std::string("; for a time, use at"));
  after.index = static_cast<std::size_t>(when.at(key).count(0, 1'000'000));
  if (after.index >= earlier.size()) when.at(key).refuse(what);
  if (after.edge == Edge::end && !earlier[after.index].lasts &&
      !faults::ends_by_itself(earlier[after.index].kind)) {
    when.at(key).refuse("that fault does not end before heal; give it a \"for\"",
                        {set_path + "/" + std::to_string(after.index) + "/for"});
  }
  return after;
}

BetweenTimes read_between(const JsonAt& json) {
  const std::vector<JsonAt> ends = json.items();
  if (ends.size() != 2) json.refuse(R"(must be two durations, such as ["0s", "3s"])");
  BetweenTimes between;
  ends[0].attempt([&] { between.low = ends[0].duration(); });
  ends[1].attempt([&] { between.high = ends[1].duration(); });
  if (between.high < between.low) json.refuse("ends before it begins; put the earlier time first");
  return between;
}

faults::AtCrashPoint read_crash_point(const JsonAt& json, const Drill& drill) {
  const bool is_of_library = !drill.own_programs.empty() && !drill.has_programs();
  if (is_of_library || faults::is_file_point(json.text())) {
    if (json.text().size() > faults::PointName::kLengthMax)
      json.refuse(fmt::format("must have at most {} characters", faults::PointName::kLengthMax));
    return {.own_name = faults::PointName(json.text())};
  }
  const auto point = faults::crash_point_named(json.text());
  if (point) return {.point = *point};
  if (json.text().starts_with("file."))
    json.refuse(fmt::format("unknown call; use one of {}", fmt::join(faults::kFileCalls, ", ")));
  json.refuse("unknown crash point; see 'drydock list'" + did_you_mean<CrashPoint>(json.text()));
}

// Only operator.run starts a step, and the other faults of processes need one that keeps running.
void check_role_of_target(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  const CommandSpec* const program = drill.application.program(fault.on.value);
  const CommandRole role = program == nullptr ? CommandRole::server : program->role;
  if (fault.kind == faults::FaultKind::operator_run) {
    if (role != CommandRole::step)
      json.at("on").refuse("must be a program with the role step", {"/programs"});
    if (fault.lasts) json.at("for").refuse("the step ends when its program exits; remove \"for\"");
  } else if (fault.kind == faults::FaultKind::operator_upgrade &&
             (program != nullptr || !drill.application.with_role_line(fault.on.value).empty())) {
    json.at("on").refuse("must be one of RocketMQ's servers");
  } else if (entry_of(fault.kind).subject == Subject::process &&
             (role == CommandRole::setup || role == CommandRole::verifier)) {
    json.at("on").refuse("does not run during the faults; choose a server or a client");
  }
}

// Returns 0 if the trigger counts occurrences instead.
std::uint64_t read_one_in(const JsonAt& when) {
  constexpr std::int64_t kOneInMax = 1'000'000;
  std::uint64_t one_in = 0;
  if (when.read("one_in", one_in, &JsonAt::count, 1, kOneInMax) && when.has("occurrence")) {
    when.at("one_in").report("cannot be combined with occurrence; remove one of them");
  }
  return one_in;
}

void read_trigger(const JsonAt& when, const Drill& drill, const std::vector<FaultSpec>& earlier,
                  const std::string& set_path, FaultSpec& fault) {
  if (!when.is_object()) when.refuse(R"(must be a time such as "5s", or an object)");
  if (when.has("at")) {
    when.allow_only({"at"});
    const Duration at = when.at("at").duration();
    fault.when = BetweenTimes{at, at};
  } else if (when.has("between")) {
    when.allow_only({"between"});
    fault.when = read_between(when.at("between"));
  } else if (when.has("event")) {
    when.allow_only({"event", "occurrence", "one_in"});
    const std::uint64_t occurrence = read_occurrence(when);
    fault.when = faults::AtEvent{read_event(when.at("event")), occurrence, read_one_in(when)};
  } else if (when.has("crash_point")) {
    when.allow_only({"crash_point", "occurrence", "one_in", "incarnation"});
    const std::uint64_t occurrence = read_occurrence(when);
    faults::AtCrashPoint point = read_crash_point(when.at("crash_point"), drill);
    point.occurrence = occurrence;
    point.one_in = read_one_in(when);
    constexpr std::int64_t kIncarnationMax = 1'000;
    when.read("incarnation", point.incarnation, &JsonAt::count, 1, kIncarnationMax);
    fault.when = point;
  } else if (when.has("fact") || when.has("message")) {
    when.allow_only({when.has("fact") ? "fact" : "message", "occurrence", "one_in"});
    fault.when = faults::AtCrashPoint{.occurrence = read_occurrence(when),
                                      .one_in = read_one_in(when),
                                      .own_name = read_program_point(when, drill).stored()};
  } else if (when.has("effect")) {
    fault.when = read_effect_point(when);
  } else if (when.has("gauge")) {
    fault.when = read_level(when, drill);
  } else if (when.has("after") || when.has("after_end_of")) {
    faults::AfterFault after = read_after(when, earlier, set_path);
    if (waits_for_operator(when)) {
      fault.delays = drill.timing.operator_delay;
      after.delay = longest(fault.delays);
    }
    fault.when = after;
  } else {
    when.refuse(
        "must have one of at, between, event, crash_point, fact, message, effect, gauge, after, "
        "after_end_of");
  }
}

// What operators do about the faults of a set.
struct Operators {
  bool promote = false;
  bool demote = false;
};

// Whether a partition would cut a host off from itself. Only operators move a role.
bool cuts_itself_off(const Drill& drill, const faults::Selector& on, const faults::Selector& from,
                     bool roles_move) {
  if (on == from) return true;
  const bool by_names =
      on.by == faults::Selector::By::name && from.by == faults::Selector::By::name;
  if (roles_move && !by_names) return false;
  const std::vector<std::string> here = hosts_at_start(drill, on);
  return std::ranges::all_of(hosts_at_start(drill, from), [&here](const std::string& host) {
    return std::ranges::count(here, host) > 0;
  });
}

// Checks the requirements that the catalogue lists for the kind.
void refuse_unmet_requirements(const JsonAt& json, const FaultSpec& fault, const Drill& drill,
                               Operators operators) {
  const faults::KindEntry& entry = entry_of(fault.kind);
  const faults::Requirements& needs = entry.needs;
  if (needs.name_server && drill.name_servers.empty()) {
    json.at("do").refuse("needs a name server; add /topology/name_servers", {kNameServerNames});
  }
  if (entry.subject != Subject::broker) return;
  const bool by_role = fault.on.by == faults::Selector::By::role;
  const std::string& role = by_role ? fault.on.value : find_broker(drill, fault.on.value)->role;
  if (!is_of_brokers(role)) json.at("on").refuse("must be a broker", {kBrokerRoles});
  if (role == "slave" && !operators.promote && fault.parameters.settings.contains("brokerRole")) {
    json.at("set").refuse("cannot change the brokerRole of a slave; use operator.promote");
  }
  const bool gets_role = needs.role == "master" ? operators.promote : operators.demote;
  if (!needs.role.empty() && role != needs.role && !gets_role &&
      !is_switchover(drill, fault.kind)) {
    json.at("on").refuse(fmt::format("must be a {}, because {}", needs.role, needs.because),
                         {kBrokerRoles, "/faults/*/*/do"});
  }
}

void refuse_crash_point_without_broker(const JsonAt& json, const FaultSpec& fault,
                                       const Drill& drill) {
  const bool by_role = fault.on.by == faults::Selector::By::role;
  const BrokerSpec* const broker = by_role ? nullptr : find_broker(drill, fault.on.value);
  const auto* const at = std::get_if<faults::AtCrashPoint>(&fault.when);
  if (at != nullptr && at->incarnation > 0 && broker == nullptr)
    json.at("on").refuse(R"(must be the name of one broker, because "when" has an incarnation)");
  const auto owns_it = [at](const HaMode* mode) { return mode->owns_point(at->point); };
  if (at == nullptr || !at->own_name.empty() || std::ranges::any_of(ha_modes(), owns_it)) return;
  const std::vector<std::string> hosts = hosts_at_start(drill, fault.on);
  const bool by_label = fault.on.by == faults::Selector::By::label;
  const auto on_a_host_meant = [&](const BrokerSpec& each) {
    return by_label ? std::ranges::count(hosts, each.host) > 0 : each.host == fault.on.value;
  };
  const bool has_broker =
      by_role ? is_of_brokers(fault.on.value)
              : broker != nullptr || std::ranges::any_of(drill.brokers, on_a_host_meant);
  if (has_broker) return;
  json.at("on").refuse("must be a broker or its host, because only brokers reach this crash point",
                       {kBrokerHosts, "/topology/hosts/*/labels"});
}

faults::Traffic read_traffic(const JsonAt& json, const Drill& drill) {
  const auto traffic = read_named<faults::Traffic>(json);
  const bool none = (traffic == faults::Traffic::clients && drill.brokers.empty()) ||
                    (traffic == faults::Traffic::replication && !has_role(drill, "slave")) ||
                    (traffic == faults::Traffic::name_service && drill.name_servers.empty());
  if (none) {
    json.refuse("the topology has no such traffic; choose another kind",
                {kBrokerRoles, kNameServerNames});
  }
  return traffic;
}

faults::CutDirection read_cut_direction(const JsonAt& json) {
  return faults::cut_direction_named(read_choice(json, {"both", "incoming", "outgoing"})).value();
}

// `on` is empty if it could not be read.
void read_other_side(const JsonAt& from, const faults::Selector& on, const Drill& drill,
                     bool roles_move, faults::Separation& separation) {
  const std::string name = from.text();
  if (name == kAllOthers) return;
  if (host_named(drill, name).empty() && !did_you_mean(name, {kAllOthers}).empty()) {
    from.refuse(no_such("host or process", name, {kAllOthers}));
  }
  separation.from = read_selector(from, faults::FaultKind::net_partition, drill);
  if (on.value.empty() || !cuts_itself_off(drill, on, *separation.from, roles_move)) return;
  from.refuse("must be on another host than \"on\"",
              {"/topology/*/*/host", "/load/*/*/host", kBrokerRoles, "/topology/hosts/*/labels",
               "/faults/*/*/do"});
}

// Its files are those of a disk of its own: on a shared one they are whose owner is.
void refuse_without_files(const JsonAt& on, const FaultSpec& fault, const Drill& drill) {
  for (const std::string& host : hosts_at_start(drill, fault.on)) {
    refuse_diskless(on, host, drill);
    if (shared_disk_of(drill, host) != nullptr) {
      on.refuse("file faults are not supported on a shared disk; choose a host with its own disk");
    }
  }
}

faults::FaultKind read_fault_kind(const JsonAt& json) {
  const auto kind = faults::fault_kind_named(json.text());
  if (kind) return *kind;
  json.refuse("unknown fault '" + json.text() + "'; see 'drydock list faults'" +
              did_you_mean<faults::FaultKind>(json.text()));
}

// Reads the members that depend on the kind of the fault.
void read_members_of_kind(const JsonAt& json, const Drill& drill, Operators operators,
                          FaultSpec& fault) {
  const std::string kind(faults::name_of(fault.kind));
  if (fault.lasts && !faults::is_taken_back(fault.kind)) {
    json.at("for").report(kind + " is permanent or instantaneous; remove \"for\"");
  }
  for (const std::string& key : json.keys()) {
    const bool of_all = key == "do" || key == "on" || key == "when" || key == "for";
    if (!of_all && !takes(fault.kind, key))
      json.at(key).report(kind + " does not take this key; remove it");
  }
  if (entry_of(fault.kind).subject == Subject::links) {
    json.read("direction", fault.separation.direction, read_cut_direction);
    json.read("traffic", fault.separation.traffic, read_traffic, drill);
    const auto shows_role = [](const CommandSpec& each) { return !each.role_lines.empty(); };
    const bool roles_move = operators.promote || operators.demote ||
                            std::ranges::any_of(drill.application.programs, shows_role);
    json.with("from", read_other_side, fault.on, drill, roles_move, fault.separation);
  } else if (takes(fault.kind, "from")) {
    json.require("from", fault.separation.from, [&drill](const JsonAt& from) {
      return faults::Selector{faults::Selector::By::name, read_host_name(from, drill)};
    });
  }
  read_fault_members(json, drill, fault);
  if (faults::of_disk(fault.kind)) check_disks_of_fault(json, fault, drill);
}

// Returns the keys that a fault of some kind can have.
Names keys_of_faults() {
  Names keys = {"do", "on", "when", "for"};
  for (const faults::KindEntry& entry : faults::catalogue()) {
    for (const std::string_view member : members_of(entry.kind)) {
      if (std::ranges::count(keys, member) == 0) keys.push_back(member);
    }
  }
  return keys;
}

void read_fault(const JsonAt& json, const Drill& drill, Operators operators,
                const std::vector<FaultSpec>& earlier, FaultSpec& fault) {
  static const Names kKeys = keys_of_faults();
  json.allow_only(kKeys);
  const std::string set_path = json.path().substr(0, json.path().rfind('/'));
  json.with("when", read_trigger, drill, earlier, set_path, fault);
  json.read("for", fault.lasts, &JsonAt::duration);
  if (!json.require("do", fault.kind, read_fault_kind)) return;
  const bool aimed = json.read("on", fault.on, read_selector, fault.kind, drill);
  read_members_of_kind(json, drill, operators, fault);
  if (!json.has("on"))
    json.report("'on' is missing; add the host or process to hit", {kBrokerRoles});
  if (!aimed) return;
  json.with("on", [&](const JsonAt& on) {
    check_role_of_target(json, fault, drill);
    check_target_of_effect(json, fault, drill);
    check_target_of_step(json, fault, drill);
    for (const HaMode* const mode : ha_modes()) mode->check_fault(json, fault, drill);
    refuse_unmet_requirements(json, fault, drill, operators);
    refuse_crash_point_without_broker(json, fault, drill);
    if (entry_of(fault.kind).subject == Subject::files) refuse_without_files(on, fault, drill);
  });
}

}  // namespace

void read_fault_set(const JsonAt& list, const Drill& drill, std::vector<FaultSpec>& set) {
  if (!list.is_array()) list.refuse(R"(must be an array of faults: [{"do": ...}])");
  const std::vector<JsonAt> items = list.items();
  const auto has = [&items](faults::FaultKind kind) {
    return std::ranges::any_of(items, [kind](const JsonAt& fault) {
      return fault.has("do") && fault.at("do").any_text() == faults::name_of(kind);
    });
  };
  const Operators operators{.promote = has(faults::FaultKind::operator_promote),
                            .demote = has(faults::FaultKind::operator_demote)};
  // A fault with an error keeps its position, because later ones refer to it by number.
  for (const JsonAt& item : items) {
    FaultSpec fault;
    item.attempt([&] { read_fault(item, drill, operators, set, fault); });
    set.push_back(std::move(fault));
  }
  if (std::ranges::count(set, faults::FaultKind::count_, &FaultSpec::kind) > 0) return;
  refuse_hidden_lies(items, set);
}

void read_faults(const JsonAt& faults, Drill& drill) {
  if (!faults.is_object())
    faults.refuse(R"(must be an object of named sets: {"NAME": [{"do": ...}]})");
  faults.each_member([&drill](const std::string& name, const JsonAt& list) {
    read_fault_set(list, drill, drill.fault_sets[name]);
  });
}

}  // namespace drydock::scenarios
