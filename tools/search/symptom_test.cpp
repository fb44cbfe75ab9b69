#include "tools/search/symptom_test.hpp"

#include <cstdint>

namespace drydock::cli {
namespace {

constexpr int kSuspectOrdersMax = 8;
constexpr int kOtherOrdersMax = 12;
// Most symptoms are shared, and one run of the other jars can show that. So those stay ahead.
constexpr int kLeadOfOther = 2;
constexpr std::int64_t kOddsMin = 100;

}  // namespace

bool SymptomTest::only_suspect_has_it() const {
  std::int64_t within_suspect = 1;
  std::int64_t anywhere = 1;
  for (int i = 0; i < suspect.with_symptom; ++i) {
    within_suspect *= suspect.answers - i;
    anywhere *= suspect.answers + other.answers - i;
  }
  return !both_have_it() && within_suspect * kOddsMin <= anywhere;
}

SymptomTest test_symptom(const OrderedRun& suspect, const OrderedRun& other) {
  const auto add = [](std::optional<bool> has_symptom, SymptomTest::Tally& tally) {
    tally.answers += has_symptom ? 1 : 0;
    tally.with_symptom += has_symptom.value_or(false) ? 1 : 0;
  };
  SymptomTest test{.suspect = {1, 1}, .other = {}};
  int suspect_orders = 1;
  int other_orders = 0;
  while (!test.both_have_it() && !test.only_suspect_has_it()) {
    const int left = kSuspectOrdersMax - suspect_orders;
    const SymptomTest at_best{{test.suspect.answers + left, test.suspect.with_symptom + left},
                              {test.other.answers + kOtherOrdersMax - other_orders, 0}};
    const bool suspect_can_help = left > 0 && at_best.only_suspect_has_it();
    if (suspect_can_help && other_orders >= suspect_orders + kLeadOfOther) {
      add(suspect(suspect_orders++), test.suspect);
    } else if (other_orders < kOtherOrdersMax) {
      add(other(other_orders++), test.other);
    } else {
      break;
    }
  }
  return test;
}

}  // namespace drydock::cli
