// A gate limits the change of one metric in each cell, as in "rto.fault.p99 <= +10%".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace drydock::compare {

struct Gate {
  std::string text;  // In canonical spelling.
  std::string metric;
  std::optional<std::int64_t> percentile;  // Over a cell's runs. If not set, their sum is taken.
  bool higher_is_worse = true;
  double allowance = 0;  // In percent if `relative`, otherwise in the metric's unit.
  bool relative = false;
  bool is_time = false;
  bool is_damage = false;  // One occurrence is a regression if the base had none.
  bool is_default = false;
  // Set for the default gates on each group's outage and on failed sends; see comparison.hpp.
  bool is_secondary = false;
  double allowance_min = 0;  // A change up to this size, in the metric's unit, is always allowed.

  // Returns the percentile or the sum of `values`, which must not be empty. For a share, it
  // returns the mean instead of the sum.
  double figure_of(std::vector<double> values) const;
  bool exceeded(double base, double next) const;
};

// Throws scenarios::InputError.
Gate parse_gate(const std::string& text);

// Returns the user's gates, followed by the default gates that they do not replace.
std::vector<Gate> gates_with_defaults(const std::vector<std::string>& texts);

}  // namespace drydock::compare
