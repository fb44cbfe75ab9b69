// What the parts of the simulation do not model, and what they assume, is in every report.
#include <gtest/gtest.h>

#include <algorithm>

#include "scenarios/src/world_sim/modelled.hpp"
#include "sim/cloud/limits.hpp"
#include "sim/disk/limits.hpp"
#include "sim/fs/limits.hpp"
#include "sim/host/limits.hpp"
#include "sim/net/limits.hpp"
#include "sim/pagecache/limits.hpp"
#include "sim/profiles/limits.hpp"

namespace drydock::test {
namespace {

template <class Part>
void expect_all_of(const Part& part, const std::vector<std::string>& report) {
  EXPECT_FALSE(part.empty());
  for (const std::string_view line : part) {
    EXPECT_EQ(std::ranges::count(report, line), 1) << line;
  }
}

TEST(Limits, OfEveryPartAreReported) {
  const std::vector<std::string> report = scenarios::not_modelled();
  expect_all_of(sim::kNetNotModelled, report);
  expect_all_of(sim::kDiskNotModelled, report);
  expect_all_of(sim::kPageCacheNotModelled, report);
  expect_all_of(sim::kFsNotModelled, report);
  expect_all_of(sim::kHostNotModelled, report);
  expect_all_of(sim::kCloudNotModelled, report);
}

TEST(Limits, AssumptionsOfEveryPartAreReported) {
  const std::vector<std::string> report = scenarios::assumptions_of(scenarios::Drill());
  expect_all_of(sim::kNetAssumed, report);
  expect_all_of(sim::kDiskAssumed, report);
  expect_all_of(sim::kPageCacheAssumed, report);
  expect_all_of(sim::kFsAssumed, report);
  expect_all_of(sim::kHostAssumed, report);
  expect_all_of(sim::kProfilesAssumed, report);
}

}  // namespace
}  // namespace drydock::test
