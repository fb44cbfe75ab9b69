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

enum class PatternSyntax : std::uint8_t { glob, basic, extended };
struct PatternMatch {
  Truth found = Truth::no;
  std::size_t start = 0;
  Words groups = {};  // The whole match comes first.
};
// A glob has to match the whole text.
PatternMatch find_pattern(const std::string& pattern, PatternSyntax syntax, const std::string& text,
                          WorkBudget& budget);

// Applies the rest of ${NAME#PATTERN}, and of the forms with ##, % and %%.
std::string without_affix(const std::string& value, const std::string& rest, WorkBudget& budget);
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
                                    WorkBudget& budget);

}  // namespace drydock::readers
