#include "scenarios/src/readers/reader_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "engine/config/property_value.hpp"
#include "engine/types/json_input.hpp"
#include "scenarios/src/drill/drill.hpp"

namespace drydock::readers {

bool is_among(const std::string& word, std::string_view list) {
  return !word.contains(' ') && fmt::format(" {} ", list).contains(" " + word + " ");
}

bool contains_any(std::string_view text, const char* list) {
  return std::ranges::any_of(split_at(list, ' '),
                             [text](const auto& word) { return text.contains(word); });
}

Words split_at(const std::string& text, char separator) {
  Words parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, separator);) parts.push_back(part);
  return parts;
}

std::string with_plain_blanks(const std::string& text) {
  std::string plain;
  for (const char c : utf8_text(text)) {
    plain += c;
    if (plain.ends_with("\u00a0")) plain.replace(plain.size() - 2, 2, " ");
  }
  return plain;
}

std::string last_path_part(const std::string& path) { return path.substr(path.rfind('/') + 1); }

bool is_at_or_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory.ends_with('/') ? directory : directory + "/");
}

Words trimmed_lines(const std::string& text) {
  Words lines = split_at(with_plain_blanks(text), text.contains('\n') ? '\n' : '\r');
  for (std::string& line : lines) line = std::string(trimmed(line));
  return lines;
}

std::string joined_path(const std::string& folder, const std::string& path) {
  std::string joined = (std::filesystem::path(folder) / path).lexically_normal().string();
  if (joined.size() > 1 && joined.ends_with('/')) joined.pop_back();
  return joined;
}

void refuse_input(const std::string& message) { throw scenarios::InputError(single_line(message)); }

}  // namespace drydock::readers
