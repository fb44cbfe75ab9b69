// A regular expression in Perl's syntax that is searched for in the lines of a program.
#pragma once

#include <memory>
#include <optional>
#include <string>

namespace drydock::scenarios {

class LinePattern {
 public:
  // Throws std::invalid_argument with the reason.
  explicit LinePattern(const std::string& pattern);

  // The key is the text of all captures, with a blank between them. The capture with the name
  // "group" comes first. Without captures, the key is the whole match.
  struct Match {
    std::string key;
    std::string group;
    bool has_another = false;  // The rest of the line has a further match that is not empty.
  };
  // Throws std::runtime_error if the search takes too many steps.
  std::optional<Match> find(const std::string& line) const;
  bool has_captures() const;

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace drydock::scenarios
