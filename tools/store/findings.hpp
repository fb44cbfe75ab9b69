// What `drydock store verify` finds wrong with a store.
#pragma once

#include <algorithm>
#include <cstdio>
#include <string>

#include "tools/support/terminal.hpp"

namespace drydock::cli {

// Prints the first findings of each class as they come, and counts all of them.
class Findings {
 public:
  void add(const std::string& line) { print(++damage_, line); }
  // Adds damage because of which a broker does not start.
  void refuse(const std::string& line) { print(++refusals_, line + ": a broker refuses to start"); }

  std::size_t count() const { return damage_ + refusals_; }
  bool stops_broker() const { return refusals_ > 0; }
  void finish() const {
    const std::size_t hidden = count() - std::min(damage_, kShown) - std::min(refusals_, kShown);
    if (hidden > 0) std::printf("damage: and %zu more\n", hidden);
  }

 private:
  static constexpr std::size_t kShown = 20;

  static void print(std::size_t number, const std::string& line) {
    if (number <= kShown) std::printf("damage: %s\n", printable(line).c_str());
  }

  std::size_t damage_ = 0;
  std::size_t refusals_ = 0;
};

}  // namespace drydock::cli
