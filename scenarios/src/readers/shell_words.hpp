// Expands the words of a shell command: quotes, variables, arithmetic and substitutions.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "scenarios/src/readers/shell_text.hpp"

namespace drydock::readers {

// Returns the length of the variable name with which `text` starts.
std::size_t variable_name_length(std::string_view text);

struct WordExpander {
  enum class Context : std::uint8_t {
    word,      // Quotes are removed.
    fields,    // In addition, NUL replaces the blanks in the value of an unquoted variable.
    quoted,    // The text is in double quotes.
    document,  // The text is a here-document.
    envsubst,  // Only $NAME and ${NAME} are replaced.
  };

  WorkBudget& budget;
  std::function<std::string(const std::string& name)> variable;
  std::function<std::string(const std::string& script)> output_of;
  std::function<void(const std::string& construct)> doubt;

  std::string text(std::string_view word, Context context = Context::word, int depth = 0) const;
  Words fields(const std::string& word) const;
  // A pattern is unknown if it has both quotes and special characters.
  std::string pattern(const std::string& word, Context context = Context::word,
                      int depth = 0) const;
  // `part` starts with $ or a backtick.
  std::string substitution(std::string_view part, int depth) const;
};

}  // namespace drydock::readers
