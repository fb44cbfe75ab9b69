// Every behaviour switch has a unique name, a description and a source.
#include <gtest/gtest.h>

#include <set>
#include <string_view>

#include "engine/types/behaviour.hpp"

namespace drydock::test {
namespace {

TEST(BehaviourGaps, EverySwitchIsExplainedAndNamedOnce) {
  std::set<std::string_view> names;
  for (std::size_t i = 0; i < static_cast<std::size_t>(BehaviourSwitch::count_); ++i) {
    const auto which = static_cast<BehaviourSwitch>(i);
    const BehaviourText& text = describe(which);
    EXPECT_TRUE(names.insert(text.name).second) << text.name;
    EXPECT_EQ(behaviour_switch_named(text.name), which);
    EXPECT_FALSE(text.faithful.empty()) << text.name;
    EXPECT_EQ(text.hardened.empty(), is_withdrawn(which)) << text.name;
    EXPECT_FALSE(text.source.empty()) << text.name;
  }
}

}  // namespace
}  // namespace drydock::test
