// Picks values out of the lines that RocketMQ logs.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

#include "engine/wire/endpoint_text.hpp"

namespace drydock::scenarios {

// Returns the rest of the line after `mark`, or nothing if the line does not contain it.
inline std::optional<std::string_view> text_after(std::string_view line, std::string_view mark) {
  const std::size_t at = line.find(mark);
  if (at == std::string_view::npos) return std::nullopt;
  return line.substr(at + mark.size());
}

inline std::int64_t leading_number(std::string_view text) {
  std::int64_t number = -1;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Java prints a socket address as "NAME/ADDRESS:PORT", where the name may be empty.
inline std::int64_t leading_address(std::string_view text) {
  text = text.substr(0, text.find(':'));
  return parse_address(text.substr(text.find('/') + 1)).value_or(0);
}

}  // namespace drydock::scenarios
