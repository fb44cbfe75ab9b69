// The adviser's search, against invented clusters whose right answer is known.
#include "scenarios/src/advice/adviser.hpp"

#include <gtest/gtest.h>

#include "reports/render/advice_words.hpp"
#include "scenarios/src/advice/conf_text.hpp"
#include "scenarios/world_sim/testbed.hpp"

namespace drydock::scenarios::adviser_test {
namespace {

using reports::Harm;

constexpr std::int64_t kSecond = 1'000'000'000;
// Returns the harm of two faults, given the keys of a change.
using Model = std::function<std::array<Harm, 2>(const std::string& keys, SeedChoice seeds)>;

Harm losing(bool loses) { return {.acked = 9, .lost = loses ? 1 : 0, .send_ns = 1}; }

reports::Advice advice_for(const Model& model) {
  static const auto experiment = std::make_shared<const Experiment>(mode_named("single"));
  const auto simulate = [&model](const Remedies& change, SeedChoice seeds,
                                 const Entries& /*entries*/) {
    std::string keys;
    for (const Remedy& remedy : change) keys += remedy.key;
    Observations all;
    for (const Harm& harm : model(keys, seeds)) {
      all.push_back({.name = all.empty() ? "first" : "second",
                     .entry = all.empty() ? "first" : "second",
                     .condition = all.empty() ? "it rains" : "it snows",
                     .experiment = experiment,
                     .cell = &experiment->cells.front(),
                     .harm = harm});
    }
    return all;
  };
  const auto propose = [](const Problem& /*problem*/) -> std::vector<Remedies> {
    return {{setting("a", "1")}, {setting("b", "1")}, {setting("c", "1")}};
  };
  return Adviser(simulate({}, SeedChoice::of_search, {}), simulate)
      .offer(propose, [](const Problem& /*problem*/) { return std::vector<Remedies>(); });
}

TEST(Adviser, FindsTwoSettingsThatHelpOnlyTogether) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice) {
    return std::array{losing(!keys.contains('a') || !keys.contains('c')), losing(false)};
  });
  EXPECT_TRUE(best_fix_in_words(advice).starts_with("a=1 and c=1: no loss"))
      << best_fix_in_words(advice);
  EXPECT_TRUE(lists(advice.fixes.at(0).closes, "first"));
}

TEST(Adviser, RejectsAChangeThatLosesUnderAnotherFault) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice) {
    return std::array{losing(!keys.contains('a')), losing(keys.contains('a'))};
  });
  EXPECT_FALSE(advice.best() != nullptr) << best_fix_in_words(advice);
}

TEST(Adviser, RejectsAChangeThatHelpedOnlyWithTheSeedsOfTheSearch) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice seeds) {
    return std::array{losing(keys.empty() || seeds == SeedChoice::fresh), losing(false)};
  });
  EXPECT_FALSE(advice.best() != nullptr) << best_fix_in_words(advice);
  EXPECT_TRUE(advice.fixes.empty());
}

TEST(Adviser, RejectsAClusterThatAcknowledgesNothingOrCannotBeRead) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice) {
    const Harm useless = keys.contains('a') ? Harm() : Harm{.acked = 9, .unread = true};
    return std::array{keys.empty() ? losing(true) : useless, losing(false)};
  });
  EXPECT_FALSE(advice.best() != nullptr) << best_fix_in_words(advice);
}

TEST(Adviser, PrefersAnOutageToALossAndNamesIt) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice) {
    Harm second = losing(false);
    second.outage_ns = second.shortest_outage_ns = second.longest_outage_ns =
        keys.contains('b') ? 60 * kSecond : kSecond;
    return std::array{losing(!keys.contains('b')), second};
  });
  EXPECT_TRUE(best_fix_in_words(advice).starts_with("b=1: no loss")) << best_fix_in_words(advice);
  EXPECT_TRUE(best_fix_in_words(advice).contains("stop for 60.0 s if it snows (now: 1.00 s)"))
      << best_fix_in_words(advice);
}

TEST(Adviser, AnOutageThatDependsOnlyOnTheSeedIsNoCost) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice seeds) {
    Harm second = losing(false);
    second.outage_ns = second.shortest_outage_ns = second.longest_outage_ns =
        seeds == SeedChoice::fresh ? 60 * kSecond : kSecond;
    return std::array{losing(!keys.contains('b')), second};
  });
  EXPECT_TRUE(advice.best() != nullptr);
  EXPECT_TRUE(advice.fixes.at(0).outages.empty());
  EXPECT_EQ(advice.fixes.at(0).outlook.longest_outage_ns, kSecond);
}

TEST(Adviser, ASmallDifferenceIsACostOnlyIfMoreSeedsConfirmIt) {
  for (const bool by_chance : {true, false}) {
    const reports::Advice advice =
        advice_for([by_chance](const std::string& keys, SeedChoice seeds) {
          const bool longer = keys.contains('b') || (by_chance && seeds == SeedChoice::spread);
          Harm second = losing(false);
          second.outage_ns = second.shortest_outage_ns = second.longest_outage_ns =
              (longer ? 60 : 40) * kSecond;
          return std::array{losing(!keys.contains('b')), second};
        });
    EXPECT_EQ(advice.fixes.at(0).outages.empty(), by_chance);
  }
}

TEST(Adviser, ALossThatOnlyFreshSeedsShowIsNotBlamedOnTheFix) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice seeds) {
    return std::array{losing(!keys.contains('b')), losing(seeds == SeedChoice::fresh)};
  });
  EXPECT_TRUE(advice.fixes.at(0).opens.empty());
  EXPECT_TRUE(lists(advice.now.losses, "second"));
}

TEST(Adviser, DoesNotCountAFaultWithAnUnreadStoreAsWithoutLoss) {
  const reports::Advice advice = advice_for([](const std::string& keys, SeedChoice) {
    return std::array{losing(!keys.contains('b')), Harm{.acked = 9, .unread = true}};
  });
  EXPECT_TRUE(best_fix_in_words(advice).starts_with("b=1: no loss under 1 of 2 single faults"))
      << best_fix_in_words(advice);
}

TEST(WithKey, ChangesTheLineThatCountsAndKeepsTheOthers) {
  EXPECT_EQ(with_key("# c\r\nk=1\r\nk : 2\r\nz=3", "k", "9"), "# c\r\nk=1\r\nk=9\r\nz=3");
  EXPECT_EQ(with_key("k=1\\\n  2\nz=3\n", "k", "9"), "k=9\n\nz=3\n");
  EXPECT_EQ(with_key("z=3", "k", "9"), "z=3\nk=9\n");
  EXPECT_EQ(with_key("z=3\\\n", "k", "9"), "z=3\\\n\nk=9\n");
  EXPECT_EQ(with_key("k = 9\n", "k", "9"), "k = 9\n");
}

}  // namespace
}  // namespace drydock::scenarios::adviser_test
