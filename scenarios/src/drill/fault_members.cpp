#include "scenarios/src/drill/fault_members.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "faults/plan/catalogue.hpp"
#include "scenarios/src/drill/new_settings.hpp"
#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/drill/word.hpp"

namespace drydock::scenarios {
namespace {

using faults::DiskPart;
using faults::Fault;

// Zeros are written in one piece.
constexpr std::int64_t kZerosBytesMax = 64 << 20;

std::string exact_size(std::int64_t bytes) { return fmt::format("{} B", bytes); }

// The path of a file or directory below a root, as a host's programs name it.
std::string read_path_of_host(const JsonAt& json) {
  std::string path = json.text();
  if (!path.starts_with('/') || path.ends_with('/')) json.refuse("must be a path such as /store/x");
  return path;
}

faults::DiskRange read_fault_range(const JsonAt& json, DiskPart part) {
  json.allow_only({"file", "from", "size"});
  if (part == DiskPart::flushes) json.refuse("a flush has no position on the disk; remove range");
  if (part == DiskPart::reservations) {
    json.refuse("a reservation command has no position on the disk; remove range");
  }
  faults::DiskRange range;
  if (json.read("file", range.file, &JsonAt::text)) {
    if (range.file.front() != '/') json.at("file").report("must be an absolute path");
    if (part == DiskPart::journal)
      json.at("file").report("the journal is not in a file; remove file");
  }
  if (json.has("file") && !json.has("from") && !json.has("size")) return range;
  if (!json.has("file") && !json.has("from") && !json.has("size")) {
    json.refuse("must have file, or from and size");
  }
  json.require("from", range.from_bytes, &JsonAt::size);
  json.require("size", range.size_bytes, &JsonAt::positive_size);
  return range;
}

nlohmann::json range_json(const faults::DiskRange& range) {
  nlohmann::json json = nlohmann::json::object();
  if (!range.file.empty()) json["file"] = range.file;
  if (!range.size_bytes) return json;
  json["from"] = exact_size(range.from_bytes);
  json["size"] = exact_size(*range.size_bytes);
  return json;
}

faults::DiskStatus read_disk_status(const JsonAt& json, DiskPart part) {
  const auto status = read_named<faults::DiskStatus>(json);
  const bool writes =
      part == DiskPart::writes || part == DiskPart::data_writes || part == DiskPart::journal;
  if (status == faults::DiskStatus::no_space && !writes) {
    json.report("only writes need space; set part to writes, data-writes or journal", {"part"});
  }
  return status;
}

faults::ResetAnswer read_reset_answer(const JsonAt& json, faults::AbortAnswer abort) {
  const auto reset = read_named<faults::ResetAnswer>(json);
  if (abort == faults::AbortAnswer::obeyed) {
    json.report("a device that obeys aborts is never reset; remove reset");
  }
  return reset;
}

int read_used_percent(const JsonAt& json) {
  const std::int64_t percent = json.is_text() ? json.percent() : json.count(1, 100);
  if (percent == 0) json.refuse("must be at least 1%");
  return static_cast<int>(percent);
}

void read_link_trouble(const JsonAt& json, const Drill&, FaultSpec& fault) {
  faults::LinkTrouble& link = fault.parameters.link;
  json.read("latency", link.latency, &JsonAt::duration);
  json.read("loss", link.loss_percent, &JsonAt::percent);
  json.read("bandwidth", link.bytes_per_second, &JsonAt::bytes_per_second);
  if (link == faults::LinkTrouble()) json.report("must have a latency, loss or bandwidth above 0");
}

void print_link_trouble(const Fault& fault, nlohmann::json& json) {
  const faults::LinkTrouble& link = fault.parameters.link;
  if (link.latency > Duration()) json["latency"] = text_of(link.latency);
  if (link.loss_percent > 0) json["loss"] = fmt::format("{}%", link.loss_percent);
  if (link.bytes_per_second > 0) json["bandwidth"] = exact_size(link.bytes_per_second) + "/s";
}

void read_damage(const JsonAt& json, const Drill&, FaultSpec& fault) {
  faults::FileDamage& damage = fault.parameters.damage;
  json.require("offset", damage.offset_bytes, &JsonAt::size);
  if (!json.require("damage", damage.how, read_named<faults::Damage>)) return;
  if (damage.how != faults::Damage::zeros) {
    if (json.has("size")) json.at("size").report("applies only to the damage zeros; remove it");
  } else if (json.require("size", damage.size_bytes, &JsonAt::size) &&
             (damage.size_bytes == 0 || damage.size_bytes > kZerosBytesMax)) {
    json.at("size").report("must be 1 B to 64 MiB");
  }
}

void print_damage(const Fault& fault, nlohmann::json& json) {
  const faults::FileDamage& damage = fault.parameters.damage;
  json["damage"] = name_of(damage.how);
  json["offset"] = exact_size(damage.offset_bytes);
  if (damage.how == faults::Damage::zeros) json["size"] = exact_size(damage.size_bytes);
}

Duration read_step(const JsonAt& json) {
  const std::string text = json.text();
  const bool back = text.starts_with('-');
  const std::optional<Duration> step = parse_duration(text.substr(back ? 1 : 0));
  if (!step || *step == Duration() || *step > kDurationMax) {
    json.refuse("must be a duration from 1 ns to " + text_of(kDurationMax) +
                ", without a sign for a step forward and with a leading - for a step back");
  }
  return back ? -*step : *step;
}

std::int64_t read_drift(const JsonAt& json) {
  const std::int64_t ppm = json.count(-faults::kDriftPpmMax, faults::kDriftPpmMax);
  if (ppm == 0) json.refuse("must not be 0");
  return ppm;
}

std::int64_t read_rate(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  const std::int64_t rate = json.rate_per_second();
  if (fault.kind != faults::FaultKind::operator_throttle) return rate;
  const auto producer =
      fault.on.by == faults::Selector::By::role
          ? drill.producers.begin()
          : std::ranges::find(drill.producers, fault.on.value, &ProducerSpec::name);
  const std::int64_t own = producer == drill.producers.end() ? 0 : producer->rate_per_second;
  if (own > 0 && rate >= own) {
    json.refuse("must be less than the producer's own " + std::to_string(own) + "/s");
  }
  return rate;
}

std::string read_known_topic(const JsonAt& json, const Drill& drill) {
  Names known = names_of(drill.topics);
  for (const ProducerSpec& producer : drill.producers) known.push_back(producer.topic);
  std::string topic = json.text();
  if (std::ranges::count(known, topic) > 0) return topic;
  const std::string nearest = did_you_mean(topic, known);
  json.refuse(
      fmt::format(
          "the scenario has no topic '{}'{}", topic,
          nearest.empty()
              ? R"(; declare it in /topics, with "groups": [] if it does not exist at first)"
              : nearest),
      {"/topics/#", "/load/producers/*/topic"});
}

std::vector<faults::EarlyStep> read_early_steps(const JsonAt& json) {
  if (!json.is_array()) json.refuse(R"(must be a list of steps, such as ["writeback", "commit"])");
  std::vector<faults::EarlyStep> steps;
  json.each_item([&](const JsonAt& step) { steps.push_back(read_named<faults::EarlyStep>(step)); });
  return steps;
}

struct FaultMember {
  std::string_view name;
  // Both functions get the object of the whole fault.
  void (*read)(const JsonAt&, const Drill&, FaultSpec&);
  void (*print)(const Fault&, nlohmann::json&);
};

// Members are read in this order, so a row can rely on the rows before it.
constexpr FaultMember kFaultMembers[] = {
    {"file",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("file", fault.file, read_path_of_host);
     },
     [](const Fault& fault, nlohmann::json& json) { json["file"] = fault.file; }},
    {"directory",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("directory", fault.file, read_path_of_host);
     },
     [](const Fault& fault, nlohmann::json& json) { json["directory"] = fault.file; }},
    {"part",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("part", fault.trouble.part, read_named<DiskPart>);
     },
     [](const Fault& fault, nlohmann::json& json) { json["part"] = name_of(fault.trouble.part); }},
    {"range",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("range", fault.trouble.range, read_fault_range, fault.trouble.part);
     },
     [](const Fault& fault, nlohmann::json& json) {
       if (fault.trouble.range) json["range"] = range_json(*fault.trouble.range);
     }},
    {"factor",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("factor", fault.trouble.factor, &JsonAt::count, 2, 1'000'000);
     },
     [](const Fault& fault, nlohmann::json& json) { json["factor"] = fault.trouble.factor; }},
    {"times",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("times", fault.trouble.times, &JsonAt::count, 1, 1'000'000'000);
     },
     [](const Fault& fault, nlohmann::json& json) {
       if (fault.trouble.times > 0) json["times"] = fault.trouble.times;
     }},
    {"status",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("status", fault.trouble.status, read_disk_status, fault.trouble.part);
     },
     [](const Fault& fault, nlohmann::json& json) {
       json["status"] = name_of(fault.trouble.status);
     }},
    {"abort",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("abort", fault.trouble.abort, read_named<faults::AbortAnswer>);
     },
     [](const Fault& fault, nlohmann::json& json) {
       json["abort"] = name_of(fault.trouble.abort);
     }},
    {"reset",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("reset", fault.trouble.reset, read_reset_answer, fault.trouble.abort);
     },
     [](const Fault& fault, nlohmann::json& json) {
       if (fault.trouble.abort == faults::AbortAnswer::ignored) {
         json["reset"] = name_of(fault.trouble.reset);
       }
     }},
    {"late_by",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("late_by", fault.trouble.late_by, &JsonAt::duration);
     },
     [](const Fault& fault, nlohmann::json& json) {
       json["late_by"] = text_of(fault.trouble.late_by);
     }},
    {"zero_copy",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("zero_copy", fault.trouble.zero_copy, &JsonAt::boolean);
     },
     [](const Fault& fault, nlohmann::json& json) {
       if (fault.trouble.zero_copy) json["zero_copy"] = true;
     }},
    {"used",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("used", fault.trouble.used_percent, read_used_percent);
     },
     [](const Fault& fault, nlohmann::json& json) { json["used"] = fault.trouble.used_percent; }},
    {"latency", read_link_trouble, print_link_trouble},  // With "loss" and "bandwidth".
    {"damage", read_damage, print_damage},               // With "offset" and "size".
    {"by",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("by", fault.parameters.step, read_step);
     },
     [](const Fault& fault, nlohmann::json& json) {
       const Duration step = fault.parameters.step;
       json["by"] = step < Duration() ? "-" + text_of(-step) : text_of(step);
     }},
    {"ppm",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("ppm", fault.parameters.drift_ppm, read_drift);
     },
     [](const Fault& fault, nlohmann::json& json) { json["ppm"] = fault.parameters.drift_ppm; }},
    {"rate",
     [](const JsonAt& json, const Drill& drill, FaultSpec& fault) {
       json.require("rate", fault.parameters.rate_per_second, read_rate, fault, drill);
     },
     [](const Fault& fault, nlohmann::json& json) {
       json["rate"] = fmt::format("{}/s", fault.parameters.rate_per_second);
     }},
    {"topic",
     [](const JsonAt& json, const Drill& drill, FaultSpec& fault) {
       json.require("topic", fault.parameters.topic, read_known_topic, drill);
     },
     [](const Fault& fault, nlohmann::json& json) { json["topic"] = fault.parameters.topic; }},
    {"queues",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("queues", fault.parameters.queues, &JsonAt::count, 1, faults::kTopicQueuesMax);
     },
     [](const Fault& fault, nlohmann::json& json) { json["queues"] = fault.parameters.queues; }},
    {"delay",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("delay", fault.parameters.delay, &JsonAt::duration_from, Duration::ms(1));
     },
     [](const Fault& fault, nlohmann::json& json) {
       json["delay"] = text_of(fault.parameters.delay);
     }},
    {"disk",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("disk", fault.parameters.disk, &JsonAt::name);
     },
     [](const Fault& fault, nlohmann::json& json) {
       if (!fault.parameters.disk.empty()) json["disk"] = fault.parameters.disk;
     }},
    {"first",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.read("first", fault.parameters.first, read_early_steps);
     },
     [](const Fault& fault, nlohmann::json& json) {
       for (const faults::EarlyStep step : fault.parameters.first)
         json["first"].push_back(name_of(step));
     }},
    {"position",
     [](const JsonAt& json, const Drill&, FaultSpec& fault) {
       json.require("position", fault.parameters.to_last, [](const JsonAt& position) {
         return read_choice(position, {"first", "last"}) == "last";
       });
     },
     [](const Fault& fault, nlohmann::json& json) {
       json["position"] = fault.parameters.to_last ? "last" : "first";
     }},
    {"to", read_upgrade,  // With "home" and "set".
     [](const Fault& fault, nlohmann::json& json) {
       json["to"] = fault.parameters.release;
       if (!fault.parameters.home.empty()) json["home"] = fault.parameters.home;
     }},
    {"set",
     [](const JsonAt& json, const Drill& drill, FaultSpec& fault) {
       const auto read = [&](const JsonAt& set) { return read_new_settings(set, drill, fault); };
       if (!takes(fault.kind, "to")) json.require("set", fault.parameters.settings, read);
     },
     [](const Fault& fault, nlohmann::json& json) {
       if (!fault.parameters.settings.empty()) json["set"] = fault.parameters.settings;
     }},
};

}  // namespace

void read_fault_members(const JsonAt& json, const Drill& drill, FaultSpec& fault) {
  for (const FaultMember& member : kFaultMembers) {
    if (takes(fault.kind, member.name)) member.read(json, drill, fault);
  }
}

void print_fault_members(const Fault& fault, nlohmann::json& json) {
  for (const FaultMember& member : kFaultMembers) {
    if (takes(fault.kind, member.name)) member.print(fault, json);
  }
}

}  // namespace drydock::scenarios
