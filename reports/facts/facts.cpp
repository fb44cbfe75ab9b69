#include "reports/facts/facts.hpp"

namespace drydock::reports {

void Fact::add(FactLine line) {
  std::vector<std::size_t>& same = by_key_[line.key];
  if (same.empty()) firsts_.push_back(lines_.size());
  same.push_back(lines_.size());
  lines_.push_back(std::move(line));
}

std::span<const std::size_t> Fact::find(const std::string& key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? std::span<const std::size_t>() : found->second;
}

std::string quoted_key(const std::string& key) {
  constexpr std::size_t kShownMax = 60;
  return "'" + key.substr(0, kShownMax) + (key.size() > kShownMax ? "...'" : "'");
}

}  // namespace drydock::reports
