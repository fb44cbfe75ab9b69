#include "tools/node/node_conf.hpp"

#include <algorithm>
#include <filesystem>

#include "engine/types/behaviour.hpp"
#include "engine/types/json_input.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/drill/nvme_words.hpp"
#include "scenarios/src/drill/stop_signals.hpp"
#include "scenarios/src/ha/fenced/fence_rules.hpp"
#include "scenarios/src/ha/fenced/fenced_section.hpp"

namespace drydock::cli {
namespace {

using scenarios::Json;
using scenarios::JsonAt;
using scenarios::kStopSignals;

static_assert(kStopSignals[4].value == SIGUSR1, "This processor has other numbers of signals.");

// The cluster field of every reservation key: "DD". A disk belongs to one pair of nodes.
constexpr std::uint16_t kKeyCluster = 0x4444;
constexpr std::size_t kVolumesMax = 8;       // The agent looks every disk up before each step.
constexpr std::size_t kRunDirBytesMax = 96;  // The socket's path must fit into sockaddr_un.

// The message does not repeat the value, which may be a secret that was put in place of its file.
std::string read_path(const JsonAt& json) {
  std::string path = std::filesystem::path(json.text()).lexically_normal();
  if (path.ends_with('/')) path.pop_back();
  const auto is_control = [](unsigned char letter) { return letter < ' '; };
  if (!path.starts_with('/') || std::ranges::any_of(path, is_control)) {
    json.refuse("must be an absolute path below /");
  }
  return path;
}

on_linux::DeviceId read_disk_identifier(const JsonAt& json) {
  const auto id = on_linux::parse_device_id(json.text());
  if (!id) json.refuse(id.error());
  if (id->partition != 0) json.refuse("must be a whole disk; remove partition=");
  return *id;
}

// Each endpoint has the path of its value in the file.
using UsedEndpoints = std::vector<std::pair<Endpoint, std::string>>;

void reserve_endpoint(const JsonAt& json, Endpoint at, UsedEndpoints& used) {
  for (const auto& [other, path] : used) {
    const bool same_host = other.address == at.address || other.address == 0 || at.address == 0;
    if (same_host && other.port == at.port) {
      json.refuse("port " + std::to_string(at.port) + " is also used by " + path +
                  "; choose another port");
    }
  }
  used.emplace_back(at, json.path());
}

Endpoint read_node_endpoint(const JsonAt& json, const std::string& example) {
  const std::optional<Endpoint> at = parse_endpoint(json.any_text());
  if (!at) json.refuse("must be an IPv4 address and a port, such as " + example);
  return *at;
}

Endpoint read_free_endpoint(const JsonAt& json, UsedEndpoints* used) {
  const Endpoint at = read_node_endpoint(json, "127.0.0.1:10911");
  reserve_endpoint(json, at, *used);
  return at;
}

// A broker also listens for slaves on its port plus 1, and for VIP clients on its port minus 2.
Endpoint read_broker_endpoint(const JsonAt& json, UsedEndpoints* used) {
  const Endpoint at = read_free_endpoint(json, used);
  if (at.port < 1026 || at.port > 65'534) json.refuse("must have a port from 1026 to 65534");
  for (const int offset : {1, -2}) {
    reserve_endpoint(json, {at.address, static_cast<std::uint16_t>(at.port + offset)}, *used);
  }
  return at;
}

std::vector<std::string> read_command_words(const JsonAt& json) {
  if (!json.json().is_array() || json.json().empty()) {
    json.refuse(
        R"(must be a list of a program and its arguments, such as ["/bin/sh", "-c", "..."])");
  }
  std::vector<std::string> words;
  for (const JsonAt& word : json.items()) {
    if (!word.json().is_string()) word.refuse("must be a string; put it in quotes");
    words.push_back(words.empty() ? read_path(word) : word.any_text());
    if (words.back().contains('\0'))
      word.refuse("has a zero byte, which no argument can have; remove it");
  }
  return words;
}

void read_application(const JsonAt& volume, NodeApplication& application) {
  volume.with("application", [&](const JsonAt& json) {
    json.allow_only({"start", "ready", "stop_signal"});
    json.require("start", application.start, read_command_words);
    json.read("ready", application.ready, read_command_words);
    json.read("stop_signal", application.stop_signal, scenarios::one_of(kStopSignals));
    for (const char* const key : {"behaviour", "broker_metrics"}) {
      if (!volume.has(key)) continue;
      volume.at(key).report(
          "applies only to Drydock's own broker; remove it, or remove application");
    }
  });
}

// An application with a readiness command need not be a broker.
bool reads_broker_key(const JsonAt& volume, const char* key) {
  return volume.has(key) || !volume.has("application") ||
         !volume.at("application").json().contains("ready");
}

Json application_json(const NodeApplication& application) {
  Json json = {{"start", application.start}};
  if (!application.ready.empty()) json["ready"] = application.ready;
  json["stop_signal"] =
      std::ranges::find(kStopSignals, application.stop_signal, &scenarios::Word<int>::value)->text;
  return json;
}

class NodeReader {
 public:
  explicit NodeReader(NodeConf& conf) : conf_(conf) {}

  void read_node(const JsonAt& json) {
    json.allow_only({"node", "user", "run_dir", "audit_log", "agent_metrics", "volumes"});
    json.require("node", node_, &JsonAt::count, 0, 1);
    json.read("user", conf_.user, &JsonAt::text);
    json.read("run_dir", conf_.run_dir, read_path);
    if (conf_.run_dir.size() > kRunDirBytesMax) {
      json.at("run_dir").report("is too long for the path of a Unix socket; use at most 96 bytes");
    }
    json.read("audit_log", conf_.audit_log, read_path);
    json.read("agent_metrics", conf_.agent_metrics, read_free_endpoint, &endpoints_);
    const JsonAt volumes = json.at("volumes");
    if (volumes.keys().empty() || volumes.keys().size() > kVolumesMax) {
      volumes.refuse("must have 1 to 8 volumes");
    }
    volumes.each_member(
        [this](const std::string& name, const JsonAt& volume) { read_volume(name, volume); });
  }

 private:
  void read_volume(const std::string& name, const JsonAt& json) {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_'; };
    if (name.empty() || !std::ranges::all_of(name, is_plain)) {
      json.refuse("a volume's name may have only letters, digits, - and _");
    }
    json.allow_only({"disk", "target", "mount", "secret_file", "broker_conf", "behaviour", "listen",
                     "broker_metrics", "prober_metrics", "fencing", "health_servers",
                     "application"});
    NodeVolume volume;
    volume.name = name;
    const bool has_disk = json.require("disk", volume.disk, read_disk_identifier);
    json.require("target", volume.target, [](const JsonAt& target) {
      if (target.text() == "spdk-25.09")
        target.refuse(
            "has no preempt-and-abort, so no takeover can succeed; upgrade SPDK to 26.01");
      return scenarios::read_nvme_target(target);
    });
    json.require("mount", volume.mount, read_path);
    json.require("secret_file", volume.secret_file, read_path);
    read_application(json, volume.application);
    if (reads_broker_key(json, "broker_conf"))
      json.require("broker_conf", volume.broker_conf, read_path);
    const auto program = [](const auto& command) { return command.empty() ? "" : command.front(); };
    for (const std::string& file :
         {volume.secret_file, volume.broker_conf, program(volume.application.start),
          program(volume.application.ready)}) {
      if (volume.mount.empty() || !file.starts_with(volume.mount + "/")) continue;
      json.at("mount").report("would hide " + file + "; keep that file elsewhere");
    }
    json.read("behaviour", volume.behaviour, [](const JsonAt& preset) {
      const auto names = Behaviour::preset_names();
      return scenarios::read_choice(preset, {names.begin(), names.end()});
    });
    read_addresses(json, volume);
    read_rules(json, volume);
    for (const NodeVolume& other : conf_.volumes) {
      if (has_disk && volume.disk == other.disk) {
        json.at("disk").report("is also the disk of " + other.name + "; each volume needs its own");
      }
      const std::string a = volume.mount + "/", b = other.mount + "/";
      if (a != "/" && b != "/" && (a.starts_with(b) || b.starts_with(a))) {
        json.at("mount").report("overlaps the mount of " + other.name + "; choose another path");
      }
    }
    conf_.volumes.push_back(std::move(volume));
  }

  void read_addresses(const JsonAt& json, NodeVolume& volume) {
    const bool listens = reads_broker_key(json, "listen") &&
                         json.require("listen", volume.listen, read_broker_endpoint, &endpoints_);
    json.read("prober_metrics", volume.prober_metrics, read_free_endpoint, &endpoints_);
    if (json.read("broker_metrics", volume.broker_metrics, read_free_endpoint, &endpoints_) &&
        listens && present(volume.broker_metrics).address != volume.listen.address) {
      json.at("broker_metrics").report("must have the same address as listen");
    }
  }

  void read_rules(const JsonAt& json, NodeVolume& volume) const {
    scenarios::FencingSpec spec;
    spec.watchdog = !volume.runs_own_broker();
    json.with("fencing", [&spec](const JsonAt& fencing) {
      fencing.allow_only({"interval", "misses", "recovery_misses", "step_timeout", "failback",
                          "quiesce", "health", "watchdog"});
      scenarios::read_fencing_times(fencing, spec);
    });
    volume.rules = scenarios::fence_rules_of(spec, {kKeyCluster, node_}, volume.target);
    json.with("health_servers", [&](const JsonAt& list) {
      if (!spec.health)
        list.refuse("has no effect without fencing/health; set that to auto", {"fencing"});
      if (list.json().empty()) list.refuse("is empty; remove it to use namesrvAddr");
      list.each_item([&](const JsonAt& item) {
        volume.health_servers.push_back(read_node_endpoint(item, "10.0.0.9:9876"));
      });
    });
  }

  NodeConf& conf_;
  std::uint8_t node_ = 0;
  UsedEndpoints endpoints_;
};

Json volume_json(const NodeVolume& volume) {
  Json json = {{"disk", on_linux::to_string(volume.disk)},
               {"target", volume.target},
               {"mount", volume.mount},
               {"secret_file", volume.secret_file}};
  if (!volume.broker_conf.empty()) json["broker_conf"] = volume.broker_conf;
  if (volume.runs_own_broker()) json["behaviour"] = volume.behaviour;
  if (volume.listen.port != 0) json["listen"] = to_text(volume.listen);
  if (volume.broker_metrics) json["broker_metrics"] = to_text(*volume.broker_metrics);
  if (volume.prober_metrics) json["prober_metrics"] = to_text(*volume.prober_metrics);
  json["fencing"] = scenarios::fencing_times_json(volume.rules);
  if (!volume.runs_own_broker()) {
    json["fencing"]["watchdog"] = volume.rules.watchdog;
    json["application"] = application_json(volume.application);
  }
  for (const Endpoint server : volume.health_servers)
    json["health_servers"].push_back(to_text(server));
  return json;
}

}  // namespace

void NodeConf::refuse(const std::string& path, const std::string& why) const {
  throw scenarios::InputError(single_line(source.at(path) + ": " + why));
}

NodeConf parse_node_conf(const std::string& file, const std::string& text) {
  NodeConf conf;
  conf.source = {file, utf8_text(text)};
  const Json json = scenarios::parse_json(conf.source);
  scenarios::Problems problems(conf.source);
  const JsonAt root(problems, json);
  root.attempt([&] { NodeReader(conf).read_node(root); });
  problems.throw_if_any();
  return conf;
}

std::string node_conf_text(const NodeConf& conf) {
  Json json = {{"node", conf.volumes.front().rules.self.node},
               {"user", conf.user},
               {"run_dir", conf.run_dir},
               {"audit_log", conf.audit_log}};
  if (conf.agent_metrics) json["agent_metrics"] = to_text(*conf.agent_metrics);
  for (const NodeVolume& volume : conf.volumes) json["volumes"][volume.name] = volume_json(volume);
  return json.dump(2) + "\n";
}

}  // namespace drydock::cli
