// Keeps the secrets in the commands of a drill out of every output.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace drydock::scenarios {

// Replaces each password, token or key in /programs with ${env:DRYDOCK_SECRET_N}. Returns the
// values by the names of those variables.
std::map<std::string, std::string> extract_secrets(nlohmann::ordered_json& scenario);

class Secrets {
 public:
  void add(const std::string& value);
  // Returns the text with kRedacted in place of each value.
  std::string hidden(std::string text) const;

 private:
  std::vector<std::string> values_;  // The longest comes first.
};

}  // namespace drydock::scenarios
