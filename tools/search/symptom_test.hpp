// Decides whether only one of two sets of jars has a symptom. Any change of the jars alters the
// order of the threads, so a single run of each proves nothing.
#pragma once

#include <functional>
#include <optional>

namespace drydock::cli {

// Makes the run with this order of threads, which counts from 0. Returns whether it has the
// symptom, or nothing if it gives no answer.
using OrderedRun = std::function<std::optional<bool>(int order)>;

struct SymptomTest {
  struct Tally {
    int answers = 0;
    int with_symptom = 0;
  };

  Tally suspect;
  Tally other;

  bool both_have_it() const { return other.with_symptom > 0; }
  // Returns true if Fisher's exact test gives so uneven a split a chance of at most 1%.
  bool only_suspect_has_it() const;
};

// The suspect's run with order 0 has had the symptom. This makes further runs until one of the two
// results above holds, or until it has used 8 orders for the suspect and 12 for the other.
SymptomTest test_symptom(const OrderedRun& suspect, const OrderedRun& other);

}  // namespace drydock::cli
