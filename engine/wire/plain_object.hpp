// Pure: a fast reader for the small JSON objects that DLedger's members exchange for every entry.
//
// An object is plain if it has no white space and at most 16 members, and each value is an integer,
// a string of printable ASCII characters without escapes, or such an object without inner objects.
// Any other text needs `read_json`. The two readers give the same members for a plain object.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace drydock {

// It refers to the text from which it was read.
class PlainObject {
 public:
  // Returns none if `text` is not a plain object.
  static std::optional<PlainObject> read(std::string_view text);

  // Returns a member's value as it is written, or nothing if there is no such member.
  std::string_view written(std::string_view name) const;

 private:
  struct Member {
    std::string_view name;
    std::string_view value;
  };

  // Reads the object at the start of `text`. Returns its length, or 0 if it is not plain.
  std::size_t read_members(std::string_view text, bool inner);

  std::array<Member, 16> members_;
  std::size_t count_ = 0;
};

// These behave like the functions of the same names in json_text.hpp.
std::string_view text_member(const PlainObject& object, const char* name);
std::int64_t integer_member(const PlainObject& object, const char* name, std::int64_t fallback);
std::optional<PlainObject> object_member(const PlainObject& object, const char* name);

}  // namespace drydock
