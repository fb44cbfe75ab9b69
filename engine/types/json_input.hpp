// Prepares the text of a user's JSON file for the parser. The parser recurses and has no limits of
// its own, so every reader of user files scans the text here first. docs/reference/limits.md lists
// the limits.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace drydock {

inline constexpr std::size_t kJsonDepthMax = 64;
inline constexpr std::size_t kJsonEntriesMax = 10'000;    // In one object or array.
inline constexpr std::size_t kJsonValuesMax = 1'000'000;  // In one document.

// Returns the text as UTF-8 without a byte order mark. UTF-16, which PowerShell's ">" writes, is
// converted. Any other input is returned unchanged.
std::string utf8_text(std::string_view bytes);

struct JsonScan {
  // The offset after the document, or the offset at which it exceeds a limit.
  std::size_t end = 0;
  // A message that names the exceeded limit. It is empty if the document is within the limits.
  std::string excess;
};

// Scans the object or array that starts at `begin`, checks the limits, and replaces trailing commas
// with blanks, so that lines and columns do not move. Syntax errors are left to the parser.
JsonScan scan_json(std::string& text, std::size_t begin = 0);

// Turns the parser's message about the byte at `offset` into "invalid JSON: ...", with a remedy for
// the common mistakes.
std::string json_syntax_error(std::string_view parser_message, std::string_view text,
                              std::size_t offset);

// Makes a message that quotes user text fit one line: replaces control characters with '?' and
// shortens the middle of a very long message.
std::string single_line(std::string message);

}  // namespace drydock
