#include "scenarios/src/loader/versions.hpp"

#include <algorithm>

#include "engine/types/file_format.hpp"
#include "engine/types/json_input.hpp"

namespace drydock::scenarios {

Json parse_versioned(const Source& source, const char* known) {
  Json json = parse_json(source);
  if (!json.contains("format")) return json;
  Problems problems(source);
  const JsonAt root(problems, json);
  root.attempt([&] { check_stated_format(root, known); });
  problems.throw_if_any();
  json.erase("format");
  return json;
}

bool is_failure_of_first_release(const std::string& bytes) {
  const std::string text = utf8_text(bytes);
  const std::string heading = text.substr(0, text.find('{'));
  const auto has_signature = [&heading](std::string_view start) {
    const std::size_t at = heading.find(start);
    if (at == std::string::npos) return false;
    const std::size_t end = heading.find_first_of(" :\n", at);
    return end != std::string::npos && heading[end] == ':';
  };
  const auto starts = {"safety/", "slo/", "liveness/", "harness/"};
  return std::ranges::any_of(starts, has_signature) && text.contains("\"demands\"") &&
         !text.contains("\"format\"") && !text.contains("\"timing");
}

}  // namespace drydock::scenarios
