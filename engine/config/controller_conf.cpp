#include "engine/config/controller_conf.hpp"

#include <algorithm>
#include <map>

#include "engine/config/dledger_peers.hpp"
#include "engine/config/properties_file.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/redaction.hpp"
#include "engine/types/nearest_name.hpp"
#include "engine/wire/endpoint_text.hpp"

namespace drydock {

namespace {

using ControllerSeverity = ConfigurationNote::Severity;

constexpr std::string_view kEmbeddedKey = "enableControllerInNamesrv";
constexpr std::string_view kPeersKey = "controllerDLegerPeers";
constexpr std::string_view kSelfIdKey = "controllerDLegerSelfId";
constexpr std::string_view kStorePathKey = "controllerStorePath";
constexpr std::string_view kAnInterval = "a number of milliseconds from 1 to 86400000";
constexpr std::string_view kABoolean = "true or false";

bool take_peers(std::string_view text, std::vector<ControllerPeer>& into,
                std::vector<std::string>& hosts) {
  const std::vector<DLedgerPeer> peers = parse_dledger_peers(text);
  if (peers.empty() || peers.size() > kControllerPeersMax) return false;
  into.clear();
  for (const DLedgerPeer& peer : peers) {
    into.push_back({peer.id, peer.endpoint});
    hosts.push_back(peer.host);
  }
  return true;
}

bool take_flag(std::string_view value, bool& into) {
  if (!equal_ignoring_case(value, "true") && !equal_ignoring_case(value, "false")) return false;
  into = equal_ignoring_case(value, "true");
  return true;
}

template <std::integral T>
bool take_count(std::string_view value, T& into, std::int64_t least, std::int64_t most) {
  if (value.starts_with('+')) value.remove_prefix(1);
  const std::optional<std::int64_t> number = parse_decimal<std::int64_t>(value);
  if (!number || *number < least || *number > most) return false;
  into = static_cast<T>(*number);
  return true;
}

bool take_interval(std::string_view value, Duration& into) {
  std::int64_t ms = 0;
  if (!take_count(value, ms, 1, 86'400'000)) return false;
  into = Duration::ms(ms);
  return true;
}

bool take_text(std::string_view value, bool valid, std::string& into) {
  if (valid) into = value;
  return valid;
}

struct ControllerKey {
  std::string_view name;
  PropertyType type;
  std::string_view allowed;
  // Returns false, and changes nothing, if the value is not allowed.
  bool (*set)(ControllerConfiguration& configuration, std::string_view value);
  bool needs_name_server = false;
};

constexpr ControllerKey kControllerKeys[] = {
    {kEmbeddedKey, PropertyType::boolean, kABoolean,
     [](ControllerConfiguration& c, std::string_view value) {
       bool embedded = false;
       if (!take_flag(value, embedded)) return false;
       if (!embedded) c.name_server.reset();
       if (embedded && !c.name_server) {
         c.name_server.emplace().routes.support_acting_master = false;  // RocketMQ's default.
         c.name_server->scan_not_active_broker_interval = c.scan_not_active_broker_interval;
       }
       return true;
     }},
    {"controllerType", PropertyType::text, "DLedger",
     [](ControllerConfiguration&, std::string_view value) {
       return value == "DLedger" || value == "jRaft";
     }},
    {"controllerDLegerGroup", PropertyType::text, "a name such as group1",
     [](ControllerConfiguration& c, std::string_view value) {
       return take_text(value, is_plain_word(value, "._-"), c.group);
     }},
    {kPeersKey, PropertyType::text,
     "1 to 9 different peers as ID-HOST:PORT, with semicolons and no blanks between them",
     [](ControllerConfiguration& c, std::string_view value) {
       std::vector<std::string> hosts;
       return take_peers(value, c.peers, hosts);
     }},
    {kSelfIdKey, PropertyType::text, "the id of a peer, such as n0",
     [](ControllerConfiguration& c, std::string_view value) {
       return take_text(value, is_plain_word(value, "._"), c.self_id);
     }},
    {kStorePathKey, PropertyType::text, "a directory",
     [](ControllerConfiguration& c, std::string_view value) {
       const bool valid = !value.empty() && !value.contains('\0') && !has_placeholder(value) &&
                          inline_comment_at(value) == std::string_view::npos;
       return take_text(value, valid, c.store_path);
     }},
    // An embedded name server reads the same key.
    {"scanNotActiveBrokerInterval", PropertyType::int64, kAnInterval,
     [](ControllerConfiguration& c, std::string_view value) {
       if (c.name_server) take_interval(value, c.name_server->scan_not_active_broker_interval);
       return take_interval(value, c.scan_not_active_broker_interval);
     }},
    {"scanInactiveMasterInterval", PropertyType::int64, kAnInterval,
     [](ControllerConfiguration& c, std::string_view value) {
       return take_interval(value, c.scan_inactive_master_interval);
     }},
    {"electMasterMaxRetryCount", PropertyType::int32, "a number from 0 to 100",
     [](ControllerConfiguration& c, std::string_view value) {
       return take_count(value, c.elect_master_max_retry_count, 0, 100);
     }},
    {"enableElectUncleanMaster", PropertyType::boolean, kABoolean,
     [](ControllerConfiguration& c, std::string_view value) {
       return take_flag(value, c.enable_elect_unclean_master);
     }},
    {"notifyBrokerRoleChanged", PropertyType::boolean, kABoolean,
     [](ControllerConfiguration& c, std::string_view value) {
       return take_flag(value, c.notify_broker_role_changed);
     }},
    // The field is named isProcessReadEvent, but a key takes its name from the setter.
    {"processReadEvent", PropertyType::boolean, kABoolean,
     [](ControllerConfiguration& c, std::string_view value) {
       return take_flag(value, c.process_read_event);
     }},
    {"listenPort", PropertyType::int32, "a port from 1 to 65535",
     [](ControllerConfiguration& c, std::string_view value) {
       return take_count(value, c.name_server->listen_port, 1, 65'535);
     },
     true},
    {"supportActingMaster", PropertyType::boolean, kABoolean,
     [](ControllerConfiguration& c, std::string_view value) {
       return take_flag(value, c.name_server->routes.support_acting_master);
     },
     true},
};

const ControllerKey* find_controller_key(std::string_view name) {
  const ControllerKey* const key = std::ranges::find(kControllerKeys, name, &ControllerKey::name);
  return key != std::ranges::end(kControllerKeys) ? key : nullptr;
}

// A note never repeats the value of a key that Drydock does not use, because it may be a secret.
ConfigurationNote note_on_other_key(std::string_view key, std::string_view value, int line) {
  ConfigurationNote note{line, shown_key(key, value), ControllerSeverity::warning,
                         "Drydock does not use this key"};
  const std::span<const ConfigurationProperty> known = find_properties(key);
  const bool is_read = std::ranges::any_of(known, [](const ConfigurationProperty& property) {
    return !is_of_broker_conf(property.owner) || property.owner <= PropertyOwner::netty_client;
  });
  if (is_read || key.starts_with("jRaft")) return note;
  if (!known.empty()) {
    note.text = "a controller ignores this key, which belongs in broker.conf";
    return note;
  }
  NearestName nearest(key);
  for (const ControllerKey& candidate : kControllerKeys) nearest.consider(candidate.name);
  note.text = "RocketMQ does not know this key and ignores it";
  if (!nearest.name().empty()) {
    note.severity = ControllerSeverity::suspect;
    note.remedy = "write " + std::string(nearest.name());
  }
  return note;
}

// Applies a line whose key has an effect. A mistake in a file is no error for a simulation, which
// continues with the value that RocketMQ would use.
void apply_controller_line(const ControllerKey& key, const PropertyLine& entry,
                           ControllerConf& conf) {
  const std::string_view value = trimmed(entry.value);
  const std::string allowed = "write " + std::string(key.allowed);
  const bool unfilled = value.empty() || has_placeholder(value);
  const auto add = [&](ControllerSeverity severity, std::string text, std::string remedy) {
    if (value.contains('#')) remedy = "move the comment to a line of its own";
    if (has_placeholder(value)) remedy = "replace the placeholder before the controller starts";
    conf.notes.push_back(
        {entry.line, entry.key, severity, std::move(text), std::move(remedy), true});
  };
  if (key.name == kStorePathKey && value.empty()) return;
  const ConfigurationProperty property{.name = key.name, .type = key.type};
  if (!is_value_of(property, entry.value)) {
    const bool boolean = key.type == PropertyType::boolean;
    add(unfilled ? ControllerSeverity::suspect : ControllerSeverity::ignored,
        std::string("RocketMQ cannot read this value and uses ") +
            (boolean ? "false" : "the default"),
        is_value_of(property, value) ? "remove the blanks after the value" : allowed);
    if (boolean && (!key.needs_name_server || conf.configuration.name_server)) {
      key.set(conf.configuration, "false");
      conf.settings.push_back({entry.key, "false", entry.line});
    }
    return;
  }
  std::vector<ConfigurationNote> notes;
  set_controller_property(conf.configuration, key.name, value, entry.line, notes);
  if (!notes.empty() && notes.back().severity == ControllerSeverity::error) {
    const bool is_location = key.name == kPeersKey || key.name == kSelfIdKey ||
                             key.name == kStorePathKey || key.name == "controllerDLegerGroup";
    if (!is_location) {
      return add(ControllerSeverity::unsimulated, "Drydock does not support this value", allowed);
    }
    return add(unfilled ? ControllerSeverity::replaced : ControllerSeverity::no_start,
               "a controller cannot start with this value", allowed);
  }
  conf.notes.insert(conf.notes.end(), notes.begin(), notes.end());
  conf.settings.push_back({entry.key, std::string(value), entry.line});
  conf.names_store = conf.names_store || key.name == kStorePathKey;
  if (key.name != kPeersKey) return;
  take_peers(value, conf.configuration.peers, conf.peer_hosts);
  if (has_placeholder(value)) {
    add(ControllerSeverity::replaced, "a controller cannot start with this value", "");
  }
}

// Adds the notes about keys that are missing or do not fit together.
void check_quorum(const std::map<std::string_view, int>& lines, ControllerConf& conf) {
  const ControllerConfiguration& configuration = conf.configuration;
  const auto has_setting = [&](std::string_view key, std::string_view value = {}) {
    return std::ranges::any_of(conf.settings, [&](const Setting& setting) {
      return setting.key == key && (value.empty() || setting.value == value);
    });
  };
  if (has_setting("controllerType", "jRaft")) return;
  for (const std::string_view key : {kPeersKey, kSelfIdKey}) {
    if (lines.contains(key)) continue;
    conf.notes.push_back({0, std::string(key), ControllerSeverity::no_start,
                          "a controller does not start without this key",
                          "write " + std::string(find_controller_key(key)->allowed), true});
  }
  if (!has_setting(kPeersKey)) return;
  if (has_setting(kSelfIdKey) &&
      std::ranges::count(configuration.peers, configuration.self_id, &ControllerPeer::id) == 0) {
    conf.notes.push_back({lines.at(kSelfIdKey), std::string(kSelfIdKey),
                          ControllerSeverity::no_start,
                          "no peer in controllerDLegerPeers has this id",
                          "write one of their ids, such as " + configuration.peers[0].id, true});
  }
  if (configuration.peers.size() % 2 == 0) {
    conf.notes.push_back({lines.at(kPeersKey), std::string(kPeersKey), ControllerSeverity::warning,
                          "an even number of controllers survives no more failures than one fewer",
                          "use 1, 3 or 5 controllers"});
  }
}

}  // namespace

bool is_controller_key(std::string_view key) { return find_controller_key(key) != nullptr; }

void set_controller_property(ControllerConfiguration& configuration, std::string_view name,
                             std::string_view value, int line,
                             std::vector<ConfigurationNote>& notes) {
  const auto add = [&](ControllerSeverity severity, std::string text, std::string remedy,
                       bool stops) {
    notes.push_back({line, std::string(name), severity, std::move(text), std::move(remedy), stops});
  };
  const ControllerKey* const key = find_controller_key(name);
  if (key == nullptr) {
    notes.push_back(note_on_other_key(name, value, line));
    if (find_properties(name).empty()) notes.back().severity = ControllerSeverity::error;
  } else if (key->needs_name_server && !configuration.name_server) {
    add(ControllerSeverity::warning, "only a name server reads this key",
        "remove the line, or set enableControllerInNamesrv=true", false);
  } else if (!key->set(configuration, trimmed(value))) {
    add(ControllerSeverity::error, "this value is not allowed",
        "write " + std::string(key->allowed), true);
  } else if (name == "controllerType" && trimmed(value) == "jRaft") {
    add(ControllerSeverity::assumed,
        "Drydock has only the DLedger controller, and a simulation uses it in place of jRaft",
        "to serve, write DLedger and set controllerDLegerPeers", true);
  }
}

ControllerConf parse_controller_conf(std::string_view text) {
  ControllerConf conf;
  std::vector<PropertyLine> entries = read_properties(text.substr(0, kConfigurationBytesMax));
  if (text.size() > kConfigurationBytesMax || entries.size() > kConfigurationEntriesMax) {
    conf.notes.push_back({0, "", ControllerSeverity::error,
                          "a controller.conf may have at most 1 MiB and 2,000 entries", "", true});
    return conf;
  }
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
    conf.notes.push_back({1, "", ControllerSeverity::error, "RocketMQ cannot read UTF-16",
                          "save the file as UTF-8 without a byte order mark", true});
    return conf;
  }
  // This key decides whether the name server's keys have an effect, so it is applied first.
  std::ranges::stable_sort(entries, {},
                           [](const PropertyLine& entry) { return entry.key != kEmbeddedKey; });
  std::map<std::string_view, int> last_lines;
  for (const PropertyLine& entry : entries) last_lines[entry.key] = entry.line;
  for (const PropertyLine& entry : entries) {
    const ControllerKey* const key = find_controller_key(entry.key);
    if (entry.fault == PropertyLine::Fault::byte_order_mark) {
      // The mark is the first three bytes of the key. Before a comment it does no harm.
      const bool lost = is_controller_key(std::string_view(entry.key).substr(3));
      conf.notes.push_back({entry.line, lost ? entry.key.substr(3) : "",
                            lost ? ControllerSeverity::suspect : ControllerSeverity::warning,
                            "RocketMQ ignores the first line because of a byte order mark",
                            "save the file without the mark", lost});
    } else if (entry.fault == PropertyLine::Fault::malformed_escape) {
      conf.notes.push_back(
          {entry.line, shown_key(entry.key, entry.value), ControllerSeverity::error,
           "RocketMQ does not start, because \\u is not followed by four hexadecimal digits",
           "write \\\\ or / for a backslash in a path", true});
    } else if (key == nullptr) {
      conf.notes.push_back(note_on_other_key(entry.key, entry.value, entry.line));
    } else if (const int last = last_lines[entry.key]; last != entry.line) {
      conf.notes.push_back({entry.line, entry.key, ControllerSeverity::warning,
                            "line " + std::to_string(last) + " overrides this line"});
    } else {
      apply_controller_line(*key, entry, conf);
    }
  }
  check_quorum(last_lines, conf);
  std::ranges::stable_sort(conf.notes, {}, &ConfigurationNote::line);
  return conf;
}

}  // namespace drydock
