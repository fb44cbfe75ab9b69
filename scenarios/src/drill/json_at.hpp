// One place in a scenario file: a value, and its path for messages.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "engine/types/json_cursor.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/drill/problems.hpp"

namespace drydock::scenarios {

// Objects keep the order of the file: the topology has one.
using Json = nlohmann::ordered_json;

// Every error names file, place and path: "scenarios/x.json:12:5: /load/rate: ...".
//
// An accessor that finds a wrong value records the error and throws Abandoned. `with`, `read`,
// `require` and the `each_` functions catch that, so that reading resumes at the next value.
class JsonAt : public JsonCursor<JsonAt> {
 public:
  // The other values that a check depends on, as patterns for Problems::affects. A pattern without
  // a leading slash is relative to the parent of the checked value.
  using Needs = std::initializer_list<std::string>;

  JsonAt(Problems& problems, const Json& value)
      : JsonCursor(value), problems_(problems), root_(&value) {}

  // Returns the value with which the reading began.
  JsonAt root() const { return {problems_, *root_}; }

  // Records an error, unless this value or one of `needs` already has one.
  void report(const std::string& why, Needs needs = {}) const;
  // Reports the error and stops reading this value.
  [[noreturn]] void refuse(const std::string& why, Needs needs = {}) const;

  // Calls `reader`. If it is abandoned, marks this value and returns false.
  template <class Reader>
  bool attempt(const Reader& reader) const {
    try {
      reader();
      return true;
    } catch (const Abandoned&) {
      problems_.mark(path_);
      return false;
    }
  }
  // Calls reader(member, arguments...) if the member exists. Returns true if it was read.
  template <class Reader, class... Arguments>
  bool with(const std::string& key, const Reader& reader, Arguments&&... arguments) const {
    if (!has(key)) return false;
    const JsonAt member = at(key);
    return member.attempt([&] { std::invoke(reader, member, arguments...); });
  }
  // Like `with`, and stores the reader's result in `target`.
  template <class Target, class Reader, class... Arguments>
  bool read(const std::string& key, Target& target, const Reader& reader,
            const Arguments&... arguments) const {
    return with(key, [&](const JsonAt& member) {
      target = static_cast<Target>(std::invoke(reader, member, arguments...));
    });
  }
  // Like `read`, and reports a missing member.
  template <class Target, class Reader, class... Arguments>
  bool require(const std::string& key, Target& target, const Reader& reader,
               const Arguments&... arguments) const {
    if (!has(key)) report_missing(key);
    return read(key, target, reader, arguments...);
  }
  void each_member(const std::function<void(const std::string&, const JsonAt&)>& reader) const;
  void each_item(const std::function<void(const JsonAt&)>& reader) const;

  std::string text() const;  // Not empty.
  std::string name() const;  // Letters, digits, - and _: usable in cell ids and paths.
  std::int64_t count(std::int64_t low, std::int64_t high) const { return integer(low, high); }
  Duration duration() const;
  Duration duration_from(Duration low) const;
  std::int64_t size() const;  // A bare number counts bytes.
  std::int64_t positive_size() const;
  std::int64_t rate_per_second() const;
  std::int64_t bytes_per_second() const;
  std::int64_t percent() const;  // 0 to 100.
  // A string, number or boolean, as broker.conf spells it.
  std::string scalar() const;
  // Any value, as --set takes it: a string as it is, the rest as JSON.
  std::string any_text() const;

  bool is_text() const { return json().is_string(); }
  bool is_object() const { return json().is_object(); }
  std::string dump() const { return json().dump(); }  // As JSON, on one line.
  bool is_array() const { return json().is_array(); }

 private:
  friend class JsonCursor<JsonAt>;
  [[noreturn]] void refuse_missing(const std::string& key) const;
  void unknown_key(const std::string& key, const std::string& why, std::string_view meant) const;
  void report_missing(const std::string& key) const;

  Problems& problems_;
  const Json* root_;
};

// Parses JSON with comments and trailing commas. Throws InputError for a syntax error, for a key
// that occurs twice in an object, and for text beyond the limits of engine/types/json_input.hpp.
Json parse_json(const Source& source);

}  // namespace drydock::scenarios
