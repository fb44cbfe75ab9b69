// programs: the user's own commands.
#include <fmt/format.h>

#include <set>

#include "faults/plan/program_points.hpp"
#include "scenarios/src/drill/line_pattern.hpp"
#include "scenarios/src/drill/placeholders.hpp"
#include "scenarios/src/drill/stop_signals.hpp"
#include "scenarios/src/loader/moving_programs.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::array<Word<CommandRole>, 5> kRoleWords = {{{"server", CommandRole::server},
                                                          {"setup", CommandRole::setup},
                                                          {"client", CommandRole::client},
                                                          {"verifier", CommandRole::verifier},
                                                          {"step", CommandRole::step}}};

bool is_plain_name(std::string_view name) {
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  return !name.empty() && name.find_first_not_of(kAllowed) == std::string_view::npos &&
         name.size() <= faults::ProgramPoint::kNameLengthMax;
}

void refuse_odd_name(const std::string& name, const JsonAt& json) {
  if (!is_plain_name(name)) json.refuse("the name must have 1 to 62 letters, digits, - or _");
}

// Other placeholders may be a shell's or Spring's, so only a misspelt one is an error.
void check_placeholders(const JsonAt& json, const std::string& text, const Drill& drill) {
  std::vector<std::string> known = {kNameServersPlaceholder, kIncarnationPlaceholder};
  for (const auto& [name, host] : hosts_by_name(drill))
    known.push_back(name + std::string(kAddressSuffix));
  substituted(text, [&](const std::string& name) {
    if (name == kNameServersPlaceholder && drill.name_servers.empty())
      json.refuse("${name_servers} needs a name server; add /topology/name_servers",
                  {kNameServerNames});
    const std::string nearest = did_you_mean(name, {known.begin(), known.end()});
    if (std::ranges::count(known, name) == 0 && !nearest.empty() && name.size() > 4)
      json.refuse(fmt::format("there is no placeholder ${{{}}}{}", name, nearest));
    return std::nullopt;
  });
}

// It may be empty, and it may be written as a number.
std::string read_command_word(const JsonAt& json, const Drill& drill) {
  if (json.json().is_structured() || json.json().is_null()) json.refuse("must be a string");
  std::string text = json.any_text();
  if (text.contains('\0')) json.refuse("must not contain a null character");
  check_placeholders(json, text, drill);
  return text;
}

std::vector<std::string> read_command_line(const JsonAt& json, const Drill& drill) {
  if (!json.is_array() || json.items().empty())
    json.refuse(R"(must be a list such as ["python3", "load.py"], or ["bash", "-c", "SCRIPT"])");
  std::vector<std::string> words;
  json.each_item([&](const JsonAt& item) { words.push_back(read_command_word(item, drill)); });
  json.items().front().text();
  return words;
}

std::vector<std::string> read_texts(const JsonAt& json) {
  std::vector<std::string> texts;
  json.each_item([&texts](const JsonAt& item) { texts.push_back(item.text()); });
  return texts;
}

LinePattern compiled_pattern(const JsonAt& json) {
  try {
    return LinePattern(json.text());
  } catch (const std::invalid_argument& error) {
    json.refuse(fmt::format("is not a regular expression: {}", error.what()));
  }
}

void read_facts(const JsonAt& facts, CommandSpec& spec) {
  facts.each_member([&spec](const std::string& name, const JsonAt& json) {
    spec.facts[name] = json.any_text();
    refuse_odd_name(name, json);
    if (!compiled_pattern(json).has_captures())
      json.refuse(R"x(must capture the key in parentheses, as in "^accepted (\\d+)")x");
  });
}

void read_role_lines(const JsonAt& roles, const Drill& drill, CommandSpec& spec) {
  if (!roles.is_object() || roles.keys().empty())
    roles.refuse(R"(must be an object such as {"leader": PATTERN, "follower": PATTERN})");
  Names taken = {"nameserver", "proxy", "producer", "consumer"};
  if (!drill.brokers.empty()) append(taken, Names{"master", "slave", "controller"});
  roles.each_member([&](const std::string& name, const JsonAt& json) {
    refuse_odd_name(name, json);
    if (std::ranges::contains(taken, name)) json.refuse("this role is reserved; rename it");
    compiled_pattern(json);
    spec.role_lines[name] = json.text();
  });
}

void read_ready(const JsonAt& json, const Drill& drill, CommandSpec& spec) {
  if (!json.is_object() || json.keys().size() != 1)
    json.refuse(R"(must be {"port": NUMBER}, {"line": PATTERN} or {"run": COMMAND})");
  json.allow_only({"port", "line", "run"});
  json.read("run", spec.ready_command, read_command_line, drill);
  json.read("port", spec.ready_port, &JsonAt::count, 1, 65'535);
  json.with("line", [&spec](const JsonAt& line) {
    compiled_pattern(line);
    spec.ready_line = line.text();
  });
}

void refuse_keys_of_other_roles(const JsonAt& json, const CommandSpec& spec) {
  using enum CommandRole;
  const auto refuse_unless = [&json](const char* key, bool fits, const char* roles) {
    if (json.has(key) && !fits)
      json.at(key).report(fmt::format("applies only to {}; remove it", roles), {"role"});
  };
  refuse_unless("after", spec.precedes_load(), "a server or a setup");
  refuse_unless("ready", spec.precedes_load() || spec.role == step, "a server, a setup or a step");
  refuse_unless("restart", spec.role == server || spec.role == client, "a server or a client");
  refuse_unless("role_lines", spec.role == server, "a server");
  refuse_unless("stop_signal", spec.role == server || spec.role == client, "a server or a client");
  refuse_unless("after_power_loss", spec.role == verifier, "a verifier");
  if ((spec.role == setup || spec.role == step) && spec.ready_line.empty()) {
    json.report(R"(needs "ready": {"line": PATTERN} for the line that shows its success, because )"
                "tools such as mqadmin exit with 0 after an error",
                {json.path() + "/ready"});
  }
  if (spec.role == verifier && spec.facts.empty())
    json.report("a verifier needs facts for the keys that it prints", {json.path() + "/facts"});
}

void read_program(const JsonAt& json, const Drill& drill, CommandSpec& spec) {
  if (json.has("java") || json.has("arguments"))
    json.refuse(R"(write the whole command as "run": ["java", "-jar", FILE, ARGUMENT, ...])");
  Names keys = {"run",   "role",  "host",    "environment",      "files",      "after",
                "ready", "facts", "restart", "after_power_loss", "role_lines", "stop_signal"};
  append(keys, sections_of_moving_programs());
  json.allow_only(keys);
  json.require("run", spec.run, read_command_line, drill);
  json.read("role", spec.role, one_of(kRoleWords));
  json.require("host", spec.host, read_host_name, drill);
  json.with("environment", [&](const JsonAt& environment) {
    environment.each_member([&](const std::string& name, const JsonAt& value) {
      if (name.empty() || name.contains('=') || name.contains('\0'))
        value.refuse("is not the name of a variable");
      spec.environment[name] = read_command_word(value, drill);
    });
  });
  json.read("files", spec.files, read_texts);
  json.read("after", spec.after, read_texts);
  json.with("ready", read_ready, drill, spec);
  json.with("role_lines", read_role_lines, drill, spec);
  json.read("stop_signal", spec.stop_signal, one_of(kStopSignals));
  json.with("facts", read_facts, spec);
  spec.restarts = spec.role == CommandRole::server;
  json.read("restart", spec.restarts, &JsonAt::boolean);
  json.read("after_power_loss", spec.after_power_loss, &JsonAt::boolean);
  refuse_keys_of_other_roles(json, spec);
  fit_program_to_mode(json, drill, spec);
}

void check_predecessors(const JsonAt& after, const CommandSpec& spec,
                        const ApplicationSpec& application) {
  after.each_item([&](const JsonAt& item) {
    const CommandSpec* const other = application.program(item.text());
    if (other == nullptr)
      item.refuse(no_such("program", item.text(), names_of(application.programs)));
    if (!other->precedes_load()) item.refuse("must be a server or a setup", {"/programs/*/role"});
  });
  std::set<std::string> reached;
  for (std::vector<std::string> open = spec.after; !open.empty();) {
    const CommandSpec* const next = application.program(open.back());
    open.pop_back();
    if (next == &spec) after.refuse("leads back to this program, so it would never start");
    if (next != nullptr && reached.insert(next->name).second)
      open.insert(open.end(), next->after.begin(), next->after.end());
  }
}

// The lines of a verifier are replaced when it runs again, and those of other programs are not.
void refuse_mixed_sources(const JsonAt& facts, const CommandSpec& spec,
                          const ApplicationSpec& application) {
  for (const auto& [name, pattern] : spec.facts) {
    for (const CommandSpec* const other : application.sources_of(name)) {
      if (spec.role == CommandRole::verifier && other->role != CommandRole::verifier)
        facts.at(name).report(other->name + " is no verifier, and has the same fact; rename one",
                              {"/programs/*/role"});
    }
  }
}

}  // namespace

void read_programs_section(const JsonAt& programs, Drill& drill) {
  if (!programs.is_object() || programs.keys().empty())
    programs.refuse(R"(must be an object of programs: {"NAME": {"run": [...]}})");
  std::vector<CommandSpec>& all = drill.application.programs;
  for (const std::string& name : programs.keys()) all.push_back({name});
  std::ranges::sort(all, {}, &CommandSpec::name);
  for (CommandSpec& spec : all) {
    const JsonAt json = programs.at(spec.name);
    json.attempt([&] {
      refuse_odd_name(spec.name, json);
      read_program(json, drill, spec);
      const bool is_own_host = spec.name == spec.host;
      if ((!host_named(drill, spec.name).empty() && !is_own_host) || spec.name == kAllOthers)
        json.report("a host or another process has the same name; rename one of them");
    });
    drill.own_programs.push_back({spec.name, spec.host});
  }
  for (const CommandSpec& spec : all) {
    programs.at(spec.name).with("after", check_predecessors, spec, drill.application);
    programs.at(spec.name).with("facts", refuse_mixed_sources, spec, drill.application);
  }
}

}  // namespace drydock::scenarios
