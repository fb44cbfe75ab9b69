// Computes what the shell's text commands would print, for the forms that start scripts use. Any
// other form gives an unknown result.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "scenarios/src/readers/shell_syntax.hpp"

namespace drydock::readers {

// This character stands for a part of a value that the input does not show.
inline constexpr char kUnknownText = '\x01';
inline constexpr const char* kUnknownWord = "\x01";

enum class Truth : std::uint8_t { no, yes, unknown };
constexpr Truth truth_of(bool value) { return value ? Truth::yes : Truth::no; }
constexpr Truth negated(Truth value) {
  return value == Truth::unknown ? value : truth_of(value == Truth::no);
}

struct ShellResult {
  Truth success = Truth::yes;
  std::string output = {};
};

inline constexpr std::size_t kShellWorkMax = std::size_t{8} << 20;
// Limits the bytes and steps for one container, because a short script can multiply them.
struct ShellBudget {
  std::string place;
  std::size_t spent = 0;

  void spend(std::size_t amount);  // Throws scenarios::InputError at the limit.
};

enum class PatternSyntax : std::uint8_t { glob, basic, extended };
struct PatternMatch {
  Truth found = Truth::no;
  std::size_t start = 0;
  Words groups = {};  // The whole match comes first.
};
// A glob has to match the whole text.
PatternMatch find_pattern(const std::string& pattern, PatternSyntax syntax, const std::string& text,
                          ShellBudget& budget);

// `list` has words that are separated by blanks.
bool is_among(const std::string& word, std::string_view list);
// Returns the parts between the separators, without an empty last one.
Words split_at(const std::string& text, char separator);

// Applies the rest of ${NAME#PATTERN}, and of the forms with ##, % and %%.
std::string without_affix(const std::string& value, const std::string& rest, ShellBudget& budget);
// The words are numbers and operators in turn.
std::string arithmetic_of(const Words& words);
// Evaluates the arguments of `test` that compare strings or numbers.
Truth comparison_of(const Words& words);
// `words` is a call of echo or printf.
std::string printed_by(const Words& words);

// A call of cat, sed, grep, cut or awk.
struct TextFilter {
  std::string program;
  std::string flags;      // The letters of the options without a value.
  std::string script;     // The script, the pattern or the field.
  std::string separator;  // Between fields.
  Words files;
};
std::optional<TextFilter> text_filter_of(const Words& words);
// Returns nothing for a script of sed that is not understood.
std::optional<ShellResult> filtered(const TextFilter& filter, const std::string& input,
                                    ShellBudget& budget);

}  // namespace drydock::readers
