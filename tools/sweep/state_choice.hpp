// Decides the order in which the states of a sweep are recovered. A run has more of them than its
// share of the time allows, so each choice is the state that resembles the earlier ones least.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace drydock::cli {

class StateChoice {
 public:
  // Each state is described by its traits, such as the call before which it was taken.
  explicit StateChoice(const std::vector<std::vector<std::string>>& traits);

  // Returns the index of a state that has not been chosen yet.
  std::optional<std::size_t> next();
  // The latest choice has shown something new, so states with its traits are preferred again.
  void reward();

 private:
  std::vector<std::vector<std::size_t>> traits_;  // By state. They are indexes of `uses_`.
  std::vector<int> uses_;
  std::vector<bool> is_chosen_;
  std::size_t latest_ = 0;
};

}  // namespace drydock::cli
