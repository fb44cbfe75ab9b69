// The versions of the files that Drydock writes for later use. A file states its format as
// "drydock-KIND-VERSION". docs/reference/formats.md lists them.
#pragma once

#include <string>
#include <string_view>

namespace drydock {

inline constexpr const char* kDrillFormat = "drydock-drill-1";
inline constexpr const char* kDiskProfileFormat = "drydock-disk-1";
inline constexpr const char* kTimingFormat = "drydock-timing-1";
inline constexpr const char* kResultFormat = "drydock-result-1";

// Returns true if the two formats differ at most in their versions.
inline bool is_same_file_kind(std::string_view stated, std::string_view known) {
  return stated.starts_with(known.substr(0, known.rfind('-') + 1));
}

// Returns the message for a file whose format is `stated`, where only `known` can be read.
inline std::string unknown_format_text(const std::string& stated, const std::string& known) {
  const std::string text = "the format is " + stated;
  if (!is_same_file_kind(stated, known))
    return text + ", but " + known + " is needed here; check that it is the right file";
  return text + ", but this drydock reads " + known + "; use the version of Drydock that wrote it";
}

// Refuses an object, given as a JsonCursor, that states another format than `known`. Call it before
// reading other members, because they may mean something else in another format.
template <class Cursor>
void check_stated_format(const Cursor& object, const char* known) {
  if (!object.has("format")) return;
  const Cursor format = object.at("format");
  if (format.text() != known) format.refuse(unknown_format_text(format.text(), known));
}

}  // namespace drydock
