#include "tools/support/broker_conf.hpp"

#include <fmt/format.h>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/settings.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

bool concerns_store(const ConfigurationNote& note) {
  return note.key == "storePathCommitLog" ||
         !(is_location_key(note.key) || is_access_control_key(note.key) ||
           note.key == "messageStorePlugIn");
}

// Says why a line that a simulation may accept cannot be used on real files and sockets.
std::string why_refused(ConfigurationNote note) {
  using enum ConfigurationNote::Severity;
  const HonouredKey* const key = find_honoured(note.key);
  if (note.severity == assumed && is_access_control_key(note.key)) {
    note.text = "Drydock has no access control and would serve every client";
    note.remedy = "remove the line";
  } else if (note.severity == assumed && note.key == "messageStorePlugIn") {
    note.text = "tiered storage needs an object store, which only a simulation has";
    note.remedy = "remove the line";
  } else if ((note.severity == replaced || note.severity == assumed) && key != nullptr &&
             note.key != "enableControllerMode") {
    note.text = "only a simulation can run with this value";
    note.remedy = fmt::format("write {}", key->allowed);
  }
  return describe(note);
}

}  // namespace

ServedConfiguration read_broker_conf(const std::string& file, ConfUse use,
                                     RocketMqRelease release) {
  if (file.empty()) throw scenarios::InputError("--conf: names no file");
  const ConfigurationResult result =
      parse_broker_configuration(readers::read_file(file), defaults_of(release));
  ServedConfiguration served;
  for (const ConfigurationNote& note : result.notes) {
    if (note.stops_real_broker && (use == ConfUse::serve || concerns_store(note))) {
      throw scenarios::InputError(printable(fmt::format("{}: {}", file, why_refused(note))));
    }
    ++served.without_effect;
  }
  served.configuration = result.configuration;
  served.names_store = Settings(result.settings).is_given("storePathRootDir");
  return served;
}

RocketMqRelease release_of(const std::optional<std::string>& version) {
  if (!version) return kDefaultRelease;
  if (const auto release = release_named(*version)) return *release;
  if (const auto nearest = release_for(*version)) {
    throw scenarios::InputError(
        fmt::format("--rocketmq: Drydock does not know {}; the nearest known release is {}",
                    *version, version_of(*nearest)));
  }
  throw scenarios::InputError(printable(
      fmt::format("--rocketmq: unknown version '{}'; use {}", *version, kSupportedVersions)));
}

}  // namespace drydock::cli
