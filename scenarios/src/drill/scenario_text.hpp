// A scenario that can be edited place by place. It knows JSON and nothing of drills: whether an
// edit makes sense, the loader says.
#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace drydock::scenarios {

// Places are JSON pointers (RFC 6901): "/load/producers/p/rate"; "/why/-" is behind the end of a
// list. Copies are cheap until they are edited.
class ScenarioText {
 public:
  // `json` is valid.
  explicit ScenarioText(const std::string& json = "{}");

  // A string as it is, anything else as JSON; empty if nothing is there.
  std::string at(const std::string& place) const;
  // The places of the members or items there.
  std::vector<std::string> inside(const std::string& place) const;

  // Both make what is missing on the way.
  void set(const std::string& place, const std::string& text);
  void set_json(const std::string& place, const std::string& json);
  // No effect if nothing is there.
  void erase(const std::string& place);

  // As people write it: sections in the order of docs/reference/scenarios.md, a line for each
  // fault.
  std::string readable() const;

 private:
  nlohmann::json& own();

  std::shared_ptr<nlohmann::json> json_;
};

}  // namespace drydock::scenarios
