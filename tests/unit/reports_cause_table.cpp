// The table of causes keeps the released names, and names no cause without its facts.
#include <gtest/gtest.h>

#include "reports/loss/harm_causes.hpp"
#include "reports/record/cause.hpp"

namespace drydock::test::cause_table_test {

using reports::Cause;

TEST(CauseTable, EachNameLeadsBackToItsRow) {
  for (int i = 0; i < static_cast<int>(Cause::count_); ++i)
    EXPECT_EQ(reports::cause_named(name_of(static_cast<Cause>(i))), static_cast<Cause>(i));
}

TEST(CauseTable, ReleasedOutputsKeepTheirNames) {
  EXPECT_EQ(name_of(Cause::deleted_unread), "deleted-unread");
  EXPECT_EQ(diagnosis_name_of(Cause::deleted_unread), "forced-deletion");
  EXPECT_EQ(diagnosis_name_of(Cause::bare_fault), "fault");
  EXPECT_EQ(search_name_of(Cause::log_damaged), "not-in-log");
  EXPECT_EQ(search_name_of(Cause::stalled_slave), "stalled-replica");
  EXPECT_EQ(search_name_of(Cause::diverged_slave), "diverged-replica");
}

TEST(CauseTable, ARunWithoutFactsSupportsNoCause) {
  reports::RunResult run;
  run.scope.lacks.insert(reports::DrillPart::shared_disk);
  for (int i = 0; i < static_cast<int>(Cause::count_); ++i) {
    const auto cause = static_cast<Cause>(i);
    EXPECT_EQ(supported(cause, run), Cause::unknown) << name_of(cause);
  }
}

TEST(CauseTable, AnUntracedLossIsUnknownUntilTheLogShowsDamage) {
  reports::RunResult run;
  run.scope.lacks.insert(reports::DrillPart::shared_disk);
  run.replicas.emplace_back().read = true;
  run.loss.lost.emplace_back();
  EXPECT_TRUE(harm_causes_of(run).contains(Cause::unknown));
  run.loss.corrupt = 1;
  EXPECT_TRUE(harm_causes_of(run).contains(Cause::log_damaged));
  EXPECT_FALSE(harm_causes_of(run).contains(Cause::unknown));
}

}  // namespace drydock::test::cause_table_test
