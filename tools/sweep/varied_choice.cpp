#include "tools/sweep/varied_choice.hpp"

#include <cstdint>

namespace drydock::cli {

VariedChoice::VariedChoice(const std::vector<std::vector<std::string>>& traits)
    : is_chosen_(traits.size()) {
  std::map<std::string, std::size_t> numbers;
  for (const std::vector<std::string>& names : traits) {
    std::vector<std::size_t>& own = traits_.emplace_back();
    for (const std::string& name : names)
      own.push_back(numbers.try_emplace(name, numbers.size()).first->second);
  }
  uses_.resize(numbers.size());
}

std::optional<std::size_t> VariedChoice::next() {
  constexpr std::int64_t kWorthOfUnused = 1 << 20;
  std::optional<std::size_t> best;
  std::int64_t best_worth = -1;
  for (std::size_t candidate = 0; candidate < traits_.size(); ++candidate) {
    if (is_chosen_[candidate]) continue;
    std::int64_t worth = 0;
    for (const std::size_t trait : traits_[candidate])
      worth += kWorthOfUnused / (1 + uses_[trait]) / (1 + uses_[trait]);
    if (worth <= best_worth) continue;
    best = candidate;
    best_worth = worth;
  }
  if (!best) return best;
  latest_ = *best;
  is_chosen_[latest_] = true;
  for (const std::size_t trait : traits_[latest_]) ++uses_[trait];
  return best;
}

void VariedChoice::reward() {
  for (const std::size_t trait : traits_.at(latest_)) uses_[trait] /= 2;
}

}  // namespace drydock::cli
