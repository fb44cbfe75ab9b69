// The kind of a line of RocketMQ's log.
#pragma once

#include <cctype>
#include <string>
#include <string_view>

namespace drydock::cli {

// Lines from the same statement differ mostly in their numbers, and towards their ends.
inline std::string line_shape(std::string_view message) {
  constexpr std::size_t kLettersMax = 28;
  std::string letters;
  for (const char c : message) {
    if (std::islower(static_cast<unsigned char>(c)) != 0) letters += c;
    if (letters.size() == kLettersMax && !message.starts_with('\t')) break;
  }
  return letters;
}

}  // namespace drydock::cli
