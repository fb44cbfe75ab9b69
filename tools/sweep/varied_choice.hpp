// Chooses among more candidates than there is time for, such as the states of a sweep. Each choice
// is the one that least resembles the earlier ones, and among equals the first.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace drydock::cli {

class VariedChoice {
 public:
  // Each candidate is described by its traits, such as the call before which a state was taken.
  explicit VariedChoice(const std::vector<std::vector<std::string>>& traits);

  // Returns the index of a candidate that has not been chosen yet.
  std::optional<std::size_t> next();
  // The latest choice has shown something new, so candidates with its traits are preferred again.
  void reward();

 private:
  std::vector<std::vector<std::size_t>> traits_;  // By candidate. They are indexes of `uses_`.
  std::vector<int> uses_;
  std::vector<bool> is_chosen_;
  std::size_t latest_ = 0;
};

}  // namespace drydock::cli
