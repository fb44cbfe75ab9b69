#include "scenarios/src/readers/shell_text.hpp"

#include <fmt/format.h>
#include <fnmatch.h>
#include <regex.h>

#include <algorithm>
#include <charconv>

namespace drydock::readers {
namespace {

constexpr std::size_t kPatternBytesMax = 256;
constexpr std::size_t kPatternGroupsMax = 10;

// Back references, counts, many anchors and nested repetitions make regcomp or regexec slow.
bool is_plain_pattern(const std::string& pattern) {
  int operators = 0;
  char last = '\0';
  for (std::size_t at = 0; at < pattern.size(); last = pattern[at++]) {
    const bool escaped = pattern[at] == '\\';
    if (escaped && !std::string_view(".*[]^$\\/()+?|-#=s{}").contains(pattern[++at])) return false;
    const bool repeats = std::string_view("*+?").contains(pattern[at]);
    if (repeats || std::string_view("^$|").contains(pattern[at])) ++operators;
    if (pattern[at] == '{' ? pattern[at + 1] < 'A' || pattern[at + 1] == '\\'
                           : repeats && std::string_view(")*+?").contains(last))
      return false;
  }
  return !pattern.empty() && operators <= 10;
}

// The range is so small that one operation on two numbers cannot overflow.
std::optional<std::int64_t> shell_number(const std::string& text) {
  std::int32_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return std::to_string(value) == text ? std::optional<std::int64_t>(value)
                                       : std::nullopt;  // Not octal.
}

// Returns the text up to the next delimiter without a backslash, and removes both from `rest`.
std::string take_until(std::string_view& rest, char delimiter) {
  std::string part;
  std::size_t at = 0;
  for (; at < rest.size() && rest[at] != delimiter; ++at) {
    if (rest[at] == '\\' && at + 1 < rest.size()) {
      ++at;
      if (rest[at] != delimiter) part += '\\';
    }
    part += rest[at];
  }
  rest.remove_prefix(std::min(at + 1, rest.size()));
  return part;
}

std::string sed_replacement(const std::string& text, const Words& groups, WorkBudget& budget) {
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string part = text[at] == '&' ? groups[0] : text.substr(at, 1);
    if (text[at] == '\\') {
      const auto group = static_cast<std::size_t>(text[++at] - '0');
      part = text[at] == 'n' ? "\n" : group < groups.size() ? groups[group] : text.substr(at, 1);
      if (part == text.substr(at, 1) && text[at] >= 'A' && text[at] != '\\') part = kUnknownWord;
    }
    budget.spend(part.size() + 1);
    result += part;
  }
  return result;
}

// Only the commands /PATTERN/d and s/PATTERN/TEXT/ are known.
std::optional<std::string> sed_line(std::string_view script, PatternSyntax syntax, std::string line,
                                    WorkBudget& budget) {
  budget.spend(script.size());
  std::string old;
  const bool uncertain = line.contains(kUnknownText);
  for (std::size_t at = 0; (at = script.find_first_not_of(" ;\n")) != script.npos;) {
    const bool substitutes = script[at] == 's' && at + 1 < script.size();
    if (substitutes) ++at;
    const char delimiter = script[at];
    if (substitutes && std::ranges::count(script, delimiter) < 3) return std::nullopt;
    script.remove_prefix(at + 1);
    const std::string pattern = take_until(script, delimiter);
    const std::string text = substitutes ? take_until(script, delimiter) : "";
    const std::string flags = take_until(script, ';');
    PatternMatch match = find_pattern(pattern, syntax, line, budget);
    const bool known =
        substitutes ? flags.empty() || flags == "g" : delimiter == '/' && flags == "d";
    if (!known || (pattern + text).contains('\n') || match.found == Truth::unknown)
      return std::nullopt;
    if (!substitutes && match.found == Truth::yes)
      return match.groups[0].contains(kUnknownText) ? line + "\n" : "";
    // An unknown replacement can make sed fail, which leaves the old line.
    const bool may_fail = match.found == Truth::yes && text.contains(kUnknownText);
    if (may_fail && old.empty()) old = line + kUnknownText + '\n';
    std::string done;
    for (; match.found == Truth::yes; match = find_pattern(pattern, syntax, line, budget)) {
      done += line.substr(0, match.start) + sed_replacement(text, match.groups, budget);
      line.erase(0, match.start + match.groups[0].size());
      if (flags.empty() || line.empty() || (pattern[0] == '^' && !pattern.contains('|'))) break;
      if (match.groups[0].empty() || pattern.contains('|') || pattern.contains("(^"))
        return std::nullopt;
    }
    line.insert(0, done);
  }
  return old + line + (uncertain ? kUnknownWord : "") + "\n";
}

std::string field_of_line(const TextFilter& filter, const std::string& line) {
  if (filter.separator.size() != 1 || line.contains(kUnknownText)) return kUnknownWord;
  if (filter.program == "cut" && !line.contains(filter.separator)) return line;
  std::string field = filter.script;
  std::erase_if(field, [](char c) { return std::string_view(" {}").contains(c); });
  if (filter.program == "awk" &&
      (!field.starts_with("print$") || filter.separator == " " || line.ends_with(filter.separator)))
    return kUnknownWord;
  field.erase(0, field.find('$') + 1);
  const Words fields = split_at(line, filter.separator[0]);
  const std::int64_t number = field == "NF" ? std::ssize(fields) : shell_number(field).value_or(0);
  if (number < 1 || number > std::ssize(fields)) return kUnknownWord;
  return fields[static_cast<std::size_t>(number - 1)];
}

}  // namespace

PatternMatch find_pattern(const std::string& pattern, PatternSyntax syntax, const std::string& text,
                          WorkBudget& budget) {
  budget.spend(8 * pattern.size() + text.size() * (1 + text.size() / 64) + 1);
  if (pattern.size() > kPatternBytesMax || pattern.contains(kUnknownText)) return {Truth::unknown};
  if (syntax == PatternSyntax::glob)
    return {truth_of(::fnmatch(pattern.c_str(), text.c_str(), 0) == 0)};
  regex_t compiled;
  const int flags = syntax == PatternSyntax::extended ? REG_EXTENDED : 0;
  if (!is_plain_pattern(pattern) || ::regcomp(&compiled, pattern.c_str(), flags) != 0)
    return {Truth::unknown};
  std::vector<regmatch_t> parts(kPatternGroupsMax);
  const bool found = ::regexec(&compiled, text.c_str(), parts.size(), parts.data(), 0) == 0;
  ::regfree(&compiled);
  if (!found) return {};
  PatternMatch match{Truth::yes, static_cast<std::size_t>(parts[0].rm_so)};
  for (const auto [from, to] : parts)
    match.groups.emplace_back(text.begin() + std::max(from, 0), text.begin() + std::max(to, 0));
  return match;
}

std::string without_affix(const std::string& value, const std::string& rest, WorkBudget& budget) {
  if ((rest[0] != '#' && rest[0] != '%') || value.contains(kUnknownText)) return kUnknownWord;
  const bool prefix = rest[0] == '#';
  const bool longest = rest[1] == rest[0];
  for (std::size_t i = 0; i <= value.size(); ++i) {
    const std::size_t cut = prefix == longest ? value.size() - i : i;
    const Truth found = find_pattern(rest.substr(longest ? 2 : 1), PatternSyntax::glob,
                                     prefix ? value.substr(0, cut) : value.substr(cut), budget)
                            .found;
    if (found == Truth::unknown) return kUnknownWord;
    if (found == Truth::yes) return prefix ? value.substr(cut) : value.substr(0, cut);
  }
  return value;
}

std::string arithmetic_of(const Words& words) {
  if (words.size() % 2 == 0) return kUnknownWord;
  std::optional<std::int64_t> left = shell_number(words[0]);
  std::string_view allowed = "+-*/%";
  for (std::size_t i = 1; i < words.size(); i += 2) {
    const std::optional<std::int64_t> right = shell_number(words[i + 1]);
    const char sign = words[i][0];
    if (!left || !right || !allowed.contains(sign)) return kUnknownWord;
    if (*right == 0 && (sign == '/' || sign == '%')) return kUnknownWord;
    // Evaluation from left to right is correct only if no product follows a sum.
    if (sign == '+' || sign == '-') allowed = "+-";
    left = shell_number(std::to_string(sign == '+'   ? *left + *right
                                       : sign == '-' ? *left - *right
                                       : sign == '*' ? *left * *right
                                       : sign == '/' ? *left / *right
                                                     : *left % *right));
  }
  return left ? std::to_string(*left) : kUnknownWord;
}

Truth comparison_of(const Words& words) {
  if (words.size() <= 1) return truth_of(!words.empty() && !words[0].empty());
  if (words.size() == 2 && (words[0] == "-z" || words[0] == "-n"))
    return truth_of(words[1].empty() == (words[0] == "-z"));
  if (words.size() != 3) return Truth::unknown;
  const std::string& sign = words[1];
  if (sign == "=" || sign == "==" || sign == "!=")
    return truth_of((words[0] == words[2]) != (sign == "!="));
  const std::optional<std::int64_t> left = shell_number(words[0]);
  const std::optional<std::int64_t> right = shell_number(words[2]);
  if (!left || !right || !is_among(sign, "-lt -le -ne -gt -ge -eq")) return Truth::unknown;
  const std::string_view holding = *left < *right   ? "-lt -le -ne"
                                   : *left > *right ? "-gt -ge -ne"
                                                    : "-eq -le -ge";
  return truth_of(holding.contains(sign));
}

std::string printed_by(const Words& words) {
  auto next = words.begin() + 1;
  if (next == words.end()) return "\n";
  const bool formats = words[0] == "printf";
  const std::string first = formats || *next == "-e" || *next == "-n" ? *next++ : "";
  const std::string text =
      formats ? first
              : fmt::format("{}{}", fmt::join(next, words.end(), " "), first == "-n" ? "" : "\n");
  if (text.starts_with('-') && std::string_view("neE-").contains(text[1])) return kUnknownWord;
  // Shells differ in whether a plain echo replaces escapes.
  if (!formats && first != "-e" && text.contains('\\')) return kUnknownWord;
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\\') {
      result += text[++at] == 'n' ? '\n' : kUnknownText;
    } else if (formats && text[at] == '%') {
      const bool plain =
          next != words.end() && (text[++at] == 's' || (text[at] == 'd' && shell_number(*next)));
      if (!plain) return kUnknownWord;
      result += *next++;
    } else {
      result += text[at];
    }
  }
  return formats && next != words.end() ? kUnknownWord : result;
}

std::optional<TextFilter> text_filter_of(const Words& words) {
  const std::string& name = words[0];
  if (name != "cat" && name != "sed" && name != "grep" && name != "cut" && name != "awk")
    return std::nullopt;
  TextFilter filter{.program = name};
  const std::string_view with_value = name == "sed"   ? "e"
                                      : name == "cut" ? "df"
                                      : name == "awk" ? "F"
                                                      : "";
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word.size() > 1 && word[0] == '-' && with_value.contains(word[1])) {
      std::string& value = word[1] == 'e' || word[1] == 'f' ? filter.script : filter.separator;
      if (!value.empty()) value += ';';
      value += word.size() > 2 || i + 1 == words.size() ? word.substr(2) : words[++i];
    } else if (word.size() > 1 && word[0] == '-') {
      if (word.find('i') < word.size() - 1) return std::nullopt;  // The rest names a backup.
      filter.flags += word.substr(1);
    } else if (name != "cat" && filter.script.empty()) {
      filter.script = word;
    } else {
      filter.files.push_back(word);
    }
  }
  const char* known = name == "sed" ? "Eir" : name == "grep" ? "Eoqv" : "";
  if (filter.flags.find_first_not_of(known) != std::string::npos) return std::nullopt;
  if (name == "awk" && filter.script.find_first_of(">|(") != std::string::npos) return std::nullopt;
  if (name != "cat" && filter.files.size() > 1 && !filter.flags.contains('i')) return std::nullopt;
  return filter;
}

std::optional<ShellResult> filtered(const TextFilter& filter, const std::string& input,
                                    WorkBudget& budget) {
  if (filter.program == "cat") return ShellResult{Truth::yes, input};
  const auto has = [&filter](char flag) { return filter.flags.contains(flag); };
  const PatternSyntax syntax =
      has('E') || has('r') ? PatternSyntax::extended : PatternSyntax::basic;
  std::string output;
  std::optional<std::string> edited = "";
  for (const std::string& line : split_at(input, '\n')) {
    budget.spend(filter.script.size());
    if (filter.program == "sed") {
      edited = line.starts_with(kUnknownText) ? line + "\n"
                                              : sed_line(filter.script, syntax, line, budget);
      if (!edited) return std::nullopt;
      output += *edited;
    } else if (filter.program != "grep") {
      output += field_of_line(filter, line) + "\n";
    } else {
      const PatternMatch match = find_pattern(filter.script, syntax, line, budget);
      if (match.found == Truth::unknown || line.contains(kUnknownText) ||
          (has('o') && (has('v') || !filter.script.ends_with('$'))))
        return ShellResult{Truth::unknown, kUnknownWord};
      if (match.found != truth_of(has('v'))) output += (has('o') ? match.groups[0] : line) + "\n";
    }
  }
  if (!edited->empty() && !input.ends_with('\n')) output.pop_back();
  return ShellResult{truth_of(filter.program != "grep" || !output.empty()), has('q') ? "" : output};
}

}  // namespace drydock::readers
