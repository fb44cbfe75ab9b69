#include "scenarios/src/drill/secrets.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <ranges>

#include "engine/config/redaction.hpp"

namespace drydock::scenarios {
namespace {

constexpr auto kSecretEndings = std::to_array<std::string_view>(
    {"password", "passwd", "passphrase", "pass", "pwd", "secret", "secrets", "token", "credential",
     "credentials", "secretkey", "accesskey", "accesskeyid", "apikey", "privatekey", "signingkey",
     "encryptionkey", "auth", "authorization"});
constexpr std::string_view kBlanks = " \t\n";

bool is_word_character(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_name_character(char c) {
  return is_word_character(c) || std::string_view("_-.").contains(c);
}

// Returns the letters of a name in lower case, so that DB_PASSWORD_2 and --db.password are alike.
std::string letters_of(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    if (is_word_character(c) && c > '9') letters += static_cast<char>(c | 0x20);
  }
  return letters;
}

bool names_secret(std::string_view name) {
  const std::string letters = letters_of(name);
  if (name.starts_with("--no-") || letters.ends_with("bypass") || name == "PWD") return false;
  return std::ranges::any_of(kSecretEndings,
                             [&](std::string_view end) { return letters.ends_with(end); });
}

class SecretExtractor {
 public:
  explicit SecretExtractor(std::string scenario) : scenario_(std::move(scenario)) {}

  // `name` is that of the variable, or the argument before this one.
  void extract(std::string_view name, nlohmann::ordered_json& value) {
    if (value.is_number() && names_secret(name)) value = value.dump();
    if (!value.is_string()) return;
    auto& text = value.get_ref<std::string&>();
    const std::size_t equals = text.find('=');
    const std::string_view own_name = std::string_view(text).substr(0, equals);
    if (names_secret(name) && !(name.starts_with('-') && text.starts_with('-'))) {
      replace(text, 0, text.size());
    } else if (equals != std::string::npos && own_name.starts_with('-') &&
               std::ranges::all_of(own_name, is_name_character) && names_secret(own_name)) {
      replace(text, equals + 1, text.size());
    } else if ((name == "-u" || name == "--user") && text.contains(':')) {
      replace(text, text.find(':') + 1, text.size());
    }
    extract_from_urls(text);
    extract_after_names(text);
  }

  std::map<std::string, std::string> secrets;

 private:
  // Returns the end of the text that now stands there. A reference to a variable is no secret.
  std::size_t replace(std::string& text, std::size_t begin, std::size_t end) {
    const std::string value = text.substr(begin, end - begin);
    const bool is_reference =
        value.contains("${") || (value.size() > 1 && value.front() == '$' &&
                                 scenario_.contains('"' + value.substr(1) + "\":"));
    if (value.empty() || value == "true" || value == "false" || is_reference) return end;
    const auto known =
        std::ranges::find(secrets, value, [](const auto& each) { return each.second; });
    std::string name = known == secrets.end() ? "" : known->first;
    while (name.empty() || scenario_.contains(name + "}"))
      name = "DRYDOCK_SECRET_" + std::to_string(++count_);
    secrets[name] = value;
    const std::string placeholder = "${env:" + name + "}";
    text.replace(begin, end - begin, placeholder);
    return begin + placeholder.size();
  }

  // Finds SCHEME://USER:PASSWORD@HOST.
  void extract_from_urls(std::string& text) {
    for (std::size_t at = text.find("://"); at != std::string::npos;
         at = text.find("://", at + 1)) {
      const std::string rest = text.substr(at + 3, text.find_first_of("/ \t\n", at + 3) - at - 3);
      const std::size_t colon = rest.find(':');
      if (rest.contains('@') && colon < rest.rfind('@'))
        replace(text, at + 3 + colon + 1, at + 3 + rest.rfind('@'));
    }
  }

  // Finds NAME=VALUE, "NAME": "VALUE", --NAME VALUE, PASSWORD 'VALUE' and Bearer VALUE in a script,
  // a URL or a header.
  void extract_after_names(std::string& text) {
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t begin = at;
      while (at < text.size() && is_name_character(text[at])) ++at;
      const std::string name = text.substr(begin, at - begin);
      const std::size_t start = std::min(text.find_first_not_of("=: \t\"'\\", at), text.size());
      const std::string joint = text.substr(at, start - at);
      const bool is_scheme = name == "Bearer" || name == "Basic";
      const bool is_quoted = joint.ends_with('"') || joint.ends_with('\'');
      const bool introduces = joint.contains('=') || joint.contains(':') || is_quoted ||
                              is_scheme || name.starts_with('-');
      const std::string_view rest = std::string_view(text).substr(start);
      if (joint.empty() || !introduces || !(is_scheme || names_secret(name)) ||
          (rest.starts_with('-') && kBlanks.contains(joint.back())) ||
          rest.starts_with("Bearer ") || rest.starts_with("Basic ")) {
        at += name.empty() ? 1 : 0;
        continue;
      }
      const std::string ends = is_quoted ? std::string{joint.back(), '\\'} : " \t\n&;\"'";
      at = replace(text, start, std::min(text.find_first_of(ends, start), text.size()));
    }
  }

  std::string scenario_;
  int count_ = 0;
};

void extract_from_command(nlohmann::ordered_json& command, SecretExtractor& extractor) {
  std::string option;
  for (nlohmann::ordered_json& argument : command) {
    extractor.extract(option, argument);
    option = argument.is_string() ? argument.get<std::string>() : "";
    if (!option.starts_with('-') || !std::ranges::all_of(option, is_name_character)) option.clear();
  }
}

}  // namespace

std::map<std::string, std::string> extract_secrets(nlohmann::ordered_json& scenario) {
  if (!scenario.contains("programs")) return {};
  SecretExtractor extractor(scenario["programs"].dump());
  for (nlohmann::ordered_json& program : scenario["programs"]) {
    if (program.contains("environment") && program["environment"].is_object()) {
      for (const auto& variable : program["environment"].items())
        extractor.extract(variable.key(), variable.value());
    }
    if (program.contains("run")) extract_from_command(program["run"], extractor);
    if (program.contains("ready") && program["ready"].contains("run"))
      extract_from_command(program["ready"]["run"], extractor);
  }
  return std::move(extractor.secrets);
}

// Output is read line by line, so each line of a value counts by itself.
void Secrets::add(const std::string& value) {
  for (const auto line : std::views::split(value, '\n')) {
    if (!line.empty()) values_.emplace_back(line.begin(), line.end());
  }
  std::ranges::stable_sort(values_, std::greater(), &std::string::size);
}

// A very short value would be part of many words, so it is hidden only where it stands alone.
std::string Secrets::hidden(std::string text) const {
  constexpr std::size_t kDistinctiveLength = 4;
  for (const std::string& value : values_) {
    for (std::size_t at = text.find(value); at != std::string::npos; at = text.find(value, at)) {
      const bool is_in_word =
          (at > 0 && is_word_character(text[at - 1])) || is_word_character(text[at + value.size()]);
      if (value.size() < kDistinctiveLength && is_in_word) {
        ++at;
        continue;
      }
      text.replace(at, value.size(), kRedacted);
      at += kRedacted.size();
    }
  }
  return text;
}

}  // namespace drydock::scenarios
