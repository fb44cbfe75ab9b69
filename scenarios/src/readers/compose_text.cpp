#include "scenarios/src/readers/compose_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/config/property_value.hpp"
#include "scenarios/src/readers/shell_words.hpp"

namespace drydock::readers {
namespace {

constexpr int kComposeDefaultsMax = 16;

// Returns the text between the brace that `text` starts with and the one that closes it.
std::string_view braced_expression(std::string_view text) {
  std::size_t end = 1;
  for (int open = 1; end < text.size(); ++end) {
    if (text[end] == '{') ++open;
    if (text[end] == '}' && --open == 0) break;
  }
  return text.substr(1, end - 1);
}

}  // namespace

void Interpolation::refuse(const char* why) const {
  refuse_input(fmt::format("{}: {}, or {}", place, why, kUseComposeConfig));
}

std::string Interpolation::substitute(std::string_view expression, int depth) const {
  const std::string name(expression.substr(0, variable_name_length(expression)));
  std::string_view rest = expression.substr(name.size());
  const ComposeVariables& scope =
      earlier == nullptr || variables.contains(name) ? variables : *earlier;
  const auto found = scope.find(name);
  bool set = found != scope.end();
  if (rest.starts_with(':')) {
    set = set && !found->second.text.empty();
    rest.remove_prefix(1);
  }
  if (name.empty() || (!rest.empty() && rest.find_first_of("+-?") != 0))
    refuse("Compose has no such form of ${...}; write $$ for the shell's $");
  if (depth == kComposeDefaultsMax || (set && found->second.text == kUnknownWord))
    return kUnknownWord;
  if (rest.starts_with('+')) return set ? expand(rest.substr(1), depth + 1) : "";
  if (!set)
    return rest.starts_with('-') ? expand(rest.substr(1), depth + 1) : std::string{kUnknownText};
  budget.spend(found->second.text.size());
  return found->second.text;
}

std::string Interpolation::expand(std::string_view text, int depth) const {
  budget.spend(text.size());
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = text[at] == '$' ? text.substr(at + 1) : "";
    if (rest.starts_with('{')) {
      const std::string_view expression = braced_expression(rest);
      result += substitute(expression, depth);
      at += expression.size() + 2;
    } else if (const auto name = rest.substr(0, variable_name_length(rest)); name >= "A") {
      result += substitute(name, depth);
      at += name.size();
    } else {
      result += text[at];
      if (rest.starts_with('$')) ++at;
    }
  }
  return result;
}

void Interpolation::read_env(const scenarios::Source& file, ComposeVariables& into) const {
  budget.spend(file.text.size());

  const std::vector<std::string> lines = trimmed_lines(file.text);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const Interpolation own{budget, variables, fmt::format("{}:{}", file.file, i + 1), &into};
    std::string_view line = lines[i];
    if (line.empty() || line.starts_with('#')) continue;
    if (line.starts_with("export ") || line.starts_with("export\t")) line.remove_prefix(7);
    const std::size_t equals = line.find_first_of("=:");
    const std::string name(trimmed(line.substr(0, equals)));
    std::string value =
        equals == line.npos ? "$" + name : std::string(trimmed(line.substr(equals + 1)));
    const bool quoted = value[0] == '\'' || value[0] == '"';
    std::size_t end = quoted ? 1 : std::min(value.find(" #"), value.size());
    for (; quoted; end += value[end] == '\\' ? 2U : 1U) {
      while (end >= value.size() && i + 1 < lines.size()) value += "\n" + lines[++i];
      if (end >= value.size() || value[end] == value[0]) break;
    }
    const std::size_t next = value.find_first_not_of(" \t", end + 1);
    if (name.contains(' ') ||
        (quoted && (end >= value.size() || (next != value.npos && value[next] != '#'))))
      own.refuse("this line is not NAME=VALUE; check the quotes");
    const std::string text(quoted ? value.substr(1, end - 1) : trimmed(value.substr(0, end)));
    into[name] = {quoted && text.find_first_of("\\\n") != text.npos ? kUnknownWord
                  : value[0] == '\''                                ? text
                                                                    : own.expand(text),
                  own.place};
  }
}

std::vector<std::string> take_compose_words(std::string& command) {
  std::vector<std::string> words;
  bool in_word = false;
  char quote = '\0';
  std::size_t at = 0;
  for (; at < command.size() && (quote != '\0' || !std::string_view(";&|<>").contains(command[at]));
       ++at) {
    const char c = command[at];
    const bool began =
        std::exchange(in_word, quote != '\0' || !std::string_view(" \t\r\n").contains(c));
    if (!in_word) continue;
    if (!began) words.emplace_back();
    if (c == '\\' && quote != '\'') {
      const char next = command[++at];
      words.back() += next == 'n' ? '\n' : next == 't' ? '\t' : next;
    } else if (quote == '\0' ? c == '"' || c == '\'' : c == quote) {
      quote = quote == '\0' ? c : '\0';
    } else {
      words.back() += c;
    }
  }
  command.erase(0, at);
  return words;
}

}  // namespace drydock::readers
