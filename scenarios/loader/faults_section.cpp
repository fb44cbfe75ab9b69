// faults: what is done to whom, and when.
#include <algorithm>
#include <optional>

#include "faults/plan/catalogue.hpp"
#include "scenarios/loader/did_you_mean.hpp"
#include "scenarios/loader/sections.hpp"
#include "scenarios/loader/word.hpp"

namespace drydock::scenarios {
namespace {

using faults::Subject;

// Whether something of the topology has that role at the start.
bool has_role(const Drill& drill, const std::string& role) {
  if (role == "nameserver") return !drill.name_servers.empty();
  if (role == "producer") return !drill.producers.empty();
  if (role == "consumer") return !drill.consumers.empty();
  return std::ranges::any_of(drill.brokers,
                             [&](const BrokerSpec& broker) { return broker.role == role; });
}

Names roles_of(const Drill& drill) {
  Names roles;
  for (const char* role : {"master", "slave", "nameserver", "producer", "consumer"}) {
    if (has_role(drill, role)) roles.push_back(role);
  }
  return roles;
}

bool is_of_brokers(const std::string& role) { return role == "master" || role == "slave"; }

faults::Selector read_role(const JsonAt& json, const std::string& role, Subject subject,
                           const Drill& drill) {
  if (!has_role(drill, role)) {
    json.refuse("nothing in the topology has the role '" + role + "'" +
                did_you_mean(role, roles_of(drill)));
  }
  if (subject == Subject::producer && role != "producer") json.refuse("must be a producer");
  return {faults::Selector::By::role, role};
}

faults::Selector read_label(const JsonAt& json, const std::string& label, Subject subject,
                            const Drill& drill) {
  if (subject == Subject::broker || subject == Subject::producer) {
    json.refuse("must be one process, by its name or role: a label means hosts");
  }
  if (!label.contains('=')) json.refuse("a label is written label:KEY=VALUE");
  const faults::Selector selector{faults::Selector::By::label, label};
  if (hosts_at_start(drill, selector).empty()) {
    json.refuse("no host in /topology/hosts has the label " + label);
  }
  return selector;
}

Names names_for(Subject subject, const Drill& drill) {
  if (subject == Subject::producer) return names_of(drill.producers);
  Names names = names_of(drill.brokers);
  if (subject == Subject::broker) return names;
  append(names, names_of(drill.name_servers));
  append(names, names_of(drill.fence_programs));
  append(names, names_of(drill.producers));
  append(names, names_of(drill.consumers));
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
                             : subject == Subject::process  ? "process"
                                                            : "host or process";
    json.refuse("there is no " + what + " '" + text + "'; a role is written role:NAME" +
                did_you_mean(text, names));
  }
  // Of processes with one name the world finds brokers and name servers first.
  if (subject == Subject::producer &&
      std::ranges::count(names_for(Subject::process, drill), text) > 1) {
    json.refuse("several processes are called '" + text + "': give one of them another name");
  }
  return faults::Selector{faults::Selector::By::name, text};
}

faults::AtLevel read_level(const JsonAt& when, const Drill& drill) {
  when.allow_only({"gauge", "at_least"});
  const auto gauge = read_named<faults::Gauge>(when.at("gauge"));
  if (gauge == faults::Gauge::replication_lag && !has_role(drill, "slave")) {
    when.at("gauge").refuse("the topology has no slave");
  }
  if (gauge == faults::Gauge::unflushed && drill.brokers.empty()) {
    when.at("gauge").refuse("the topology has no broker");
  }
  const JsonAt level = when.at("at_least");
  const std::int64_t at_least = counts_bytes(gauge) ? level.size() : level.count(1, 1'000'000'000);
  if (at_least == 0) level.refuse("must be more than 0");
  return {gauge, at_least};
}

faults::AfterFault read_after(const JsonAt& when, const std::vector<FaultSpec>& earlier) {
  using Edge = faults::AfterFault::Edge;
  faults::AfterFault after;
  after.edge = when.has("after") ? Edge::begin : Edge::end;
  const char* const key = after.edge == Edge::begin ? "after" : "after_end_of";
  when.allow_only({key, "delay"});
  after.index = static_cast<std::size_t>(when.at(key).count(0, 1'000'000));
  if (after.index >= earlier.size()) {
    when.at(key).refuse("must be the number, from 0, of an earlier fault of this set");
  }
  if (after.edge == Edge::end && !earlier[after.index].lasts) {
    when.at(key).refuse("that fault has no \"for\", so it does not end while others can fire");
  }
  if (when.has("delay")) after.delay = when.at("delay").duration();
  return after;
}

void read_trigger(const JsonAt& when, const Drill& drill, const std::vector<FaultSpec>& earlier,
                  FaultSpec& fault) {
  if (when.has("at")) {
    when.allow_only({"at"});
    const Duration at = when.at("at").duration();
    fault.when = BetweenTimes{at, at};
  } else if (when.has("between")) {
    when.allow_only({"between"});
    const std::vector<JsonAt> ends = when.at("between").items();
    if (ends.size() != 2) when.at("between").refuse("must be two durations");
    const BetweenTimes between{ends[0].duration(), ends[1].duration()};
    if (between.high < between.low) when.at("between").refuse("ends before it begins");
    fault.when = between;
  } else if (when.has("event")) {
    when.allow_only({"event", "occurrence"});
    const EventName name = read_event(when.at("event"));
    fault.when = faults::AtEvent{name, read_occurrence(when)};
  } else if (when.has("crash_point")) {
    when.allow_only({"crash_point", "occurrence"});
    const auto point = faults::crash_point_named(when.at("crash_point").text());
    if (!point) {
      const std::string written = when.at("crash_point").text();
      when.at("crash_point")
          .refuse("there is no such point; drydock list shows them" +
                  did_you_mean<CrashPoint>(written));
    }
    fault.when = faults::AtCrashPoint{*point, read_occurrence(when)};
  } else if (when.has("gauge")) {
    fault.when = read_level(when, drill);
  } else if (when.has("after") || when.has("after_end_of")) {
    fault.when = read_after(when, earlier);
  } else {
    when.refuse("must have one of at, between, event, crash_point, gauge, after, after_end_of");
  }
}

// "; did you mean 'x'?" among what has a host, or nothing.
std::string nearest_host(const Drill& drill, const std::string& name) {
  Names names = {kAllOthers};
  append(names, names_for(Subject::host, drill));
  return did_you_mean(name, names);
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

// Promotions are of slaves, or of who was made one; crash points are places in a broker.
void refuse_pointless(const JsonAt& json, const FaultSpec& fault, const Drill& drill,
                      Operators operators) {
  const bool by_role = fault.on.by == faults::Selector::By::role;
  const BrokerSpec* const broker = by_role ? nullptr : find_broker(drill, fault.on.value);
  if (fault.kind == faults::FaultKind::operator_promote) {
    const std::string role = by_role ? fault.on.value : broker->role;
    if (role != "slave" && !operators.demote) {
      json.at("on").refuse("must be a slave: only a slave can be promoted");
    }
  }
  if (entry_of(fault.kind).subject == Subject::broker && by_role &&
      !is_of_brokers(fault.on.value)) {
    json.at("on").refuse("must be a broker");
  }
  if (fault.kind == faults::FaultKind::net_stray_client && !operators.promote) {
    const std::string role = by_role || broker == nullptr ? fault.on.value : broker->role;
    if (role == "slave") json.at("on").refuse("must be a master: nobody replicates from a slave");
  }
  if (fault.kind == faults::FaultKind::operator_demote && has_several_groups(drill)) {
    json.refuse("makes a slave of a master, and groups of several masters have none");
  }
  if (fault.kind == faults::FaultKind::operator_demote && drill.name_servers.empty()) {
    json.refuse("needs a name server: it says whom the slave should follow");
  }
  if (fault.kind == faults::FaultKind::operator_wipe_write_permission) {
    if (drill.name_servers.empty()) json.refuse("needs a name server: it changes routes");
    if ((by_role ? fault.on.value : broker->role) == "slave" && !operators.promote) {
      json.at("on").refuse("must be a master: nobody writes to a slave");
    }
  }
  const auto* const at = std::get_if<faults::AtCrashPoint>(&fault.when);
  if (at == nullptr || is_of_fencing(at->point)) return;
  const std::vector<std::string> hosts = hosts_at_start(drill, fault.on);
  const bool by_label = fault.on.by == faults::Selector::By::label;
  const auto on_a_host_meant = [&](const BrokerSpec& each) {
    return by_label ? std::ranges::count(hosts, each.host) > 0 : each.host == fault.on.value;
  };
  const bool has_broker =
      by_role ? is_of_brokers(fault.on.value)
              : broker != nullptr || std::ranges::any_of(drill.brokers, on_a_host_meant);
  if (!has_broker) json.at("on").refuse("runs no broker, and only brokers reach crash points");
}

faults::Traffic read_traffic(const JsonAt& json, const Drill& drill) {
  const auto traffic = read_named<faults::Traffic>(json);
  const bool none = (traffic == faults::Traffic::clients && drill.brokers.empty()) ||
                    (traffic == faults::Traffic::replication && !has_role(drill, "slave")) ||
                    (traffic == faults::Traffic::name_service && drill.name_servers.empty());
  if (none) json.refuse("the topology has no such traffic");
  return traffic;
}

faults::Separation read_separation(const JsonAt& json, const faults::Selector& on,
                                   const Drill& drill, bool roles_move) {
  faults::Separation separation;
  if (json.has("direction")) {
    const auto direction = faults::cut_direction_named(json.at("direction").text());
    if (!direction) {
      json.at("direction")
          .refuse("must be both, incoming or outgoing" +
                  did_you_mean(json.at("direction").text(), {"both", "incoming", "outgoing"}));
    }
    separation.direction = *direction;
  }
  if (json.has("traffic")) separation.traffic = read_traffic(json.at("traffic"), drill);
  if (!json.has("from")) return separation;
  const JsonAt from = json.at("from");
  const std::string name = from.text();
  if (name == kAllOthers) return separation;
  if (!name.contains(':') && host_named(drill, name).empty()) {
    from.refuse("there is no host or process '" + name + "'" + nearest_host(drill, name));
  }
  separation.from = read_selector(from, faults::FaultKind::net_partition, drill);
  if (cuts_itself_off(drill, on, *separation.from, roles_move)) {
    from.refuse("a host is never cut off from itself");
  }
  return separation;
}

// Its files are those of a disk of its own: on a shared one they are whose owner is.
void refuse_without_files(const JsonAt& on, const FaultSpec& fault, const Drill& drill) {
  for (const std::string& host : hosts_at_start(drill, fault.on)) {
    if (disk_of(drill, host) == nullptr) on.refuse("has no disk, so no files");
    if (shared_disk_of(drill, host) != nullptr) {
      on.refuse("its host shares a disk, and faults of files are of disks that one host has");
    }
  }
}

// The path of a file or directory below a root, as a host's programs name it.
std::string read_path_of_host(const JsonAt& json) {
  std::string path = json.text();
  if (!path.starts_with('/') || path.ends_with('/')) json.refuse("must be a path such as /store/x");
  return path;
}

FaultSpec read_fault(const JsonAt& json, const Drill& drill, Operators operators,
                     const std::vector<FaultSpec>& earlier) {
  json.allow_only({"do",     "on",        "when",  "for",     "from",    "direction", "part",
                   "factor", "times",     "range", "status",  "abort",   "reset",     "late_by",
                   "file",   "directory", "used",  "traffic", "latency", "loss",      "bandwidth",
                   "damage", "offset",    "size",  "by",      "ppm",     "rate",      "zero_copy"});
  FaultSpec fault;
  const auto kind = faults::fault_kind_named(json.at("do").text());
  if (!kind) {
    const std::string name = json.at("do").text();
    json.at("do").refuse("'" + name + "' is not supported; drydock list shows the kinds of faults" +
                         did_you_mean<faults::FaultKind>(name));
  }
  fault.kind = *kind;
  fault.on = read_selector(json.at("on"), fault.kind, drill);
  read_trigger(json.at("when"), drill, earlier, fault);
  refuse_misplaced_fence_fault(json, fault, drill);
  refuse_pointless(json, fault, drill, operators);
  if (json.has("for")) fault.lasts = json.at("for").duration();
  if (fault.lasts && !faults::is_taken_back(fault.kind)) {
    json.at("for").refuse(std::string(faults::name_of(fault.kind)) + " is never taken back");
  }
  for (const std::string& key : json.keys()) {
    const bool of_all = key == "do" || key == "on" || key == "when" || key == "for";
    if (of_all || takes(fault.kind, key)) continue;
    json.at(key).refuse(std::string(faults::name_of(fault.kind)) + " has no such member");
  }
  const Subject subject = entry_of(fault.kind).subject;
  if (subject == Subject::links) {
    fault.separation =
        read_separation(json, fault.on, drill, operators.promote || operators.demote);
  }
  if (fault.kind == faults::FaultKind::net_stray_client) {
    fault.separation.from =
        faults::Selector{faults::Selector::By::name, read_host_name(json.at("from"), drill)};
  }
  if (subject == Subject::files) refuse_without_files(json.at("on"), fault, drill);
  if (faults::has_path(fault.kind)) {
    const bool directory = fault.kind == faults::FaultKind::fs_lock;
    fault.file = read_path_of_host(json.at(directory ? "directory" : "file"));
  }
  if (faults::of_disk(fault.kind)) fault.trouble = read_disk_trouble(json, fault, drill);
  fault.parameters = read_parameters(json, fault, drill);
  return fault;
}

}  // namespace

void read_faults(const JsonAt& faults, Drill& drill) {
  for (const std::string& name : faults.keys()) {
    std::vector<FaultSpec>& set = drill.fault_sets[name];
    const JsonAt list = faults.at(name);
    const std::vector<JsonAt> items = list.items();
    const auto has = [&items](faults::FaultKind kind) {
      return std::ranges::any_of(items, [kind](const JsonAt& fault) {
        return fault.at("do").text() == faults::name_of(kind);
      });
    };
    const Operators operators{.promote = has(faults::FaultKind::operator_promote),
                              .demote = has(faults::FaultKind::operator_demote)};
    for (const JsonAt& fault : items) set.push_back(read_fault(fault, drill, operators, set));
    const bool breaks =
        std::ranges::any_of(set, [](const FaultSpec& fault) { return faults::breaks(fault.kind); });
    // An empty set is the cell in which nothing breaks, for comparison.
    if (!breaks && !set.empty()) {
      list.refuse("must hold a fault, not only what operators do about one");
    }
    refuse_hidden_lies(items, set);
  }
}

}  // namespace drydock::scenarios
