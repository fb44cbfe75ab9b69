// Parses the part of the shell's language that start scripts use. Words keep their quotes.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>

#include "scenarios/src/readers/reader_text.hpp"

namespace drydock::readers {

struct ShellCommand {
  enum class Kind : std::uint8_t {
    simple,
    list,
    subshell,
    background,
    pipeline,
    chain,  // `words` has the && or || between each two parts.
    negation,
    branch,    // The parts are the condition, the `then` list and perhaps the `else` list.
    loop,      // `words` has what follows `for`.
    choice,    // `words` has the subject of a `case`. Each part has its patterns as words.
    function,  // `words` has the name.
  };
  Kind kind = Kind::list;
  Words words = {};
  std::vector<ShellCommand> parts = {};
  std::string input = {};   // The word after <.
  std::string output = {};  // The word after > or >>.
  std::string errors = {};  // The word after 2>. It is "1" if errors go to the output.
  bool appends = false;
  std::optional<std::string> document = {};  // A here-document, which still has to be expanded.
};

// If the script has other syntax, or is nested too deeply, the error names the operator there.
std::expected<ShellCommand, std::string> parse_shell(std::string text);

// Returns the index after the character, escape, quotation or substitution that starts at `at`.
std::size_t shell_part_end(std::string_view text, std::size_t at, int depth = 0);

}  // namespace drydock::readers
