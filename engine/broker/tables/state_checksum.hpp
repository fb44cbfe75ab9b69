// Pure: the checksum that a hardened broker puts into a state file.
//
// It is the first member of the file's JSON object, and covers the text without that member:
//
//   {"checksum":"0badf00d","offsetTable":{}}
//
// A reader that does not know the member ignores it, and a file without it is not checked.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drydock {

// Returns the text with its checksum. A text that is not a JSON object with members is unchanged.
std::string with_checksum(std::string_view text);
// Returns the text without its checksum, or nothing if it has a wrong one.
std::optional<std::string> without_checksum(std::string_view text);

}  // namespace drydock
