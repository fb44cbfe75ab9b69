// The keys are those of RocketMQProperties in rocketmq-spring.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "engine/config/properties_file.hpp"
#include "engine/config/property_value.hpp"
#include "engine/types/json_input.hpp"
#include "scenarios/src/readers/file_kind.hpp"
#include "scenarios/src/readers/sources.hpp"
#include "scenarios/src/readers/yaml_tree.hpp"

namespace drydock::readers {
namespace {

constexpr std::size_t kSpringKeyBytesMax = 100;

struct SpringKey {
  const char* key;
  const char* value_name;
  const char* unit;  // It is null for a switch.
  const char* flag;
};
constexpr SpringKey kSpringKeys[] = {
    {"rocketmq.producer.send-message-timeout", "producer/timeout", " ms", "--send-timeout"},
    {"rocketmq.producer.retry-times-when-send-failed", "producer/retries", "", "--send-retries"},
    {"rocketmq.producer.retry-next-server", "producer/retry_not_stored", nullptr,
     "a literal value in the file"}};

// Spring's relaxed binding ignores case, dashes and underscores.
bool is_same_spring_key(std::string a, std::string b) {
  for (std::string* key : {&a, &b})
    std::erase_if(*key, [](char c) { return c == '-' || c == '_'; });
  return equal_ignoring_case(a, b);
}

void flatten_yaml(const Yaml& mapping, const std::string& prefix,
                  std::vector<PropertyLine>& lines) {
  if (prefix.size() > kSpringKeyBytesMax) return;
  for (const Yaml& member : mapping.members()) {
    if (member.members().empty())
      lines.push_back({member.line, prefix + member.key, member.text()});
    flatten_yaml(member, prefix + member.key + ".", lines);
  }
}

std::vector<PropertyLine> spring_lines(const scenarios::Source& file) {
  std::string text = utf8_text(file.text);
  // Text from a web page has no-break spaces, which would hide a key.
  for (std::size_t at = 0; (at = text.find("\u00a0", at)) != text.npos;) text.replace(at, 2, "  ");
  if (!is_nested_yaml(text)) return read_properties(text);
  // Maven replaces @name@ before Spring reads the file, and YAML does not allow it.
  std::ranges::replace(text, '@', '$');
  std::vector<PropertyLine> lines;
  for (const Yaml& document : parse_yaml(file.file, text)) flatten_yaml(document, "", lines);
  return lines;
}

// Returns the value as a scenario spells it. The words for a switch are those that Spring accepts.
std::string spring_value(const SpringKey& key, const std::string& place, std::string_view value) {
  const auto is = [value](const char* word) { return equal_ignoring_case(value, word); };
  if (key.unit == nullptr && (is("true") || is("on") || is("yes") || is("1"))) return "true";
  if (key.unit == nullptr && (is("false") || is("off") || is("no") || is("0"))) return "false";
  if (key.unit != nullptr && !value.empty() && value.find_first_not_of("0123456789") == value.npos)
    return fmt::format("{}{}", value, key.unit);
  throw scenarios::InputError(single_line(fmt::format(
      "{}: {} must be {}", place, key.key,
      key.unit == nullptr ? "true or false" : "a whole number, without quotes or a unit")));
}

// A wrong separator, such as a full-width colon, leaves the value in the key. It may be a secret.
std::string name_in_key(const std::string& key) {
  return {key.begin(), std::ranges::find_if(key, [](unsigned char c) {
            return std::isalnum(c) == 0 && c != '.' && c != '-' && c != '_';
          })};
}

bool may_affect_sends(std::string key) {
  for (char& c : key) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return key.contains("rocketmq") && key.contains("producer") &&
         (key.contains("retry") || key.contains("timeout") || key.contains("latency") ||
          key.contains("attempt"));
}

void add_spring_value(const SpringKey& key, const std::string& place, std::string_view value,
                      ClusterInput& input) {
  const auto lacks = [&](const std::string& why) {
    input.missing.push_back(
        {fmt::format("{}: {} {}; give it with {}", place, key.key, why, key.flag), key.value_name});
  };
  if (value.starts_with("${") && value.ends_with('}') && value.contains(':'))
    value = value.substr(0, value.size() - 1).substr(value.find(':') + 1);
  if (has_placeholder(value)) return lacks("is a variable");
  const SourcedValue read{spring_value(key, place, value), place};
  const SourcedValue& known = input.values.emplace(key.value_name, read).first->second;
  if (known.text != read.text) lacks("has another value in " + known.source);
}

}  // namespace

void read_spring_client(const scenarios::Source& file, ClusterInput& input) {
  std::vector<std::string> taken;
  std::set<std::string> unread;
  for (const PropertyLine& line : spring_lines(file)) {
    const std::string place = fmt::format("{}:{}", file.file, line.line);
    const auto* const key = std::ranges::find_if(
        kSpringKeys, [&](const SpringKey& each) { return is_same_spring_key(each.key, line.key); });
    if (key != std::end(kSpringKeys)) {
      add_spring_value(*key, place, trimmed(line.value), input);
      if (std::ranges::count(taken, key->key) == 0) taken.emplace_back(key->key);
      continue;
    }
    const std::string name = name_in_key(line.key);
    if (may_affect_sends(name)) unread.insert(name);
    if (name.starts_with("rocketmq."))
      input.ignored.push_back(fmt::format("{}: not simulated: {}", place, name));
  }
  if (taken.empty()) taken.emplace_back("neither a time-out nor retries");
  input.notices.push_back(fmt::format(
      "{} is a client's file. It gives {}. Not read: {}{}what only the application's code can set, "
      "such as sendLatencyFaultEnable and sendMsgMaxTimeoutPerRequest.",
      file.file, fmt::join(taken, " and "), fmt::join(unread, ", "),
      unread.empty() ? "" : ", and "));
}

}  // namespace drydock::readers
