// What all readers need for words, lines and paths.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drydock::readers {

using Words = std::vector<std::string>;

// `list` has words that are separated by blanks.
bool is_among(const std::string& word, std::string_view list);
bool contains_any(std::string_view text, const char* list);
// Returns the parts between the separators, without an empty last one.
Words split_at(const std::string& text, char separator);
// Returns `text` in UTF-8, with spaces for the no-break spaces of a copy from a web page.
std::string with_plain_blanks(const std::string& text);
// Returns the lines of that text, without the blanks around them.
Words trimmed_lines(const std::string& text);

std::string last_path_part(const std::string& path);
// The result has no needless dots, and no slash at its end unless it is the root.
std::string joined_path(const std::string& folder, const std::string& path = "");
// Returns true if `path` is `directory` or is below it.
bool is_at_or_below(const std::string& path, const std::string& directory);

// Throws scenarios::InputError with one line.
[[noreturn]] void refuse_input(const std::string& message);

// Limits the bytes and steps of a reader, because references can multiply a short input.
struct WorkBudget {
  std::string refusal;
  std::size_t limit;
  std::size_t step = 0;  // What each call costs in addition.
  std::size_t spent = 0;

  void spend(std::size_t amount) {
    spent += step + amount;
    if (spent > limit) refuse_input(refusal);
  }
};

}  // namespace drydock::readers
