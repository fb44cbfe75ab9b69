// reports/facts judges the user's own programs by the keys that they have printed.
//
//   facts     the keys of a run (this file)
//   checks    every, only, once and in order
//   progress  whether the application has worked before and after the faults
//   key_stages  what became of the keys that fail; key_index and message_fate are its parts
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "reports/record/application.hpp"

namespace drydock::reports {

struct FactLine {
  std::string key;
  std::string group = {};  // The order of keys matters only within a group.
  std::int64_t at_ns = 0;
  std::string program = {};
};

class Fact {
 public:
  void add(FactLine line);

  // In the order of time.
  std::span<const FactLine> lines() const { return lines_; }
  // The index of the first line of each key, in the order of time.
  std::span<const std::size_t> firsts() const { return firsts_; }
  // Returns the indexes of the lines with this key.
  std::span<const std::size_t> find(const std::string& key) const;
  std::int64_t keys() const { return std::ssize(firsts_); }
  // These two return -1 if there is no line.
  std::int64_t last_ns() const { return lines_.empty() ? -1 : lines_.back().at_ns; }
  std::int64_t last_new_ns() const { return firsts_.empty() ? -1 : lines_[firsts_.back()].at_ns; }

  bool of_verifier = false;  // Its times then say nothing about the application.

 private:
  std::vector<FactLine> lines_;
  std::vector<std::size_t> firsts_;
  std::map<std::string, std::vector<std::size_t>> by_key_;
};

using Facts = std::map<std::string, Fact>;

// Returns the key in quotes, and shortened if it is long.
std::string quoted_key(const std::string& key);

}  // namespace drydock::reports
