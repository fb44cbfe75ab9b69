// Source: AttributeUtil and SlaveSynchronize of RocketMQ 5.3.3.
#include <gtest/gtest.h>

#include "engine/broker/tables/topic_attributes.hpp"
#include "engine/broker/tables/topics.hpp"

namespace drydock::test {
namespace {

TEST(TopicAttributes, OnlyTheMessageTypeCanBeChanged) {
  TopicConfig topic{.topic = "orders"};
  topic.kept.emplace(
      "attributes", altered_attributes(nullptr, "+message.type=FIFO,+queue.type=SimpleCQ").value());
  EXPECT_EQ(altered_attributes(&topic, "+message.type=DELAY").value(),
            R"({"message.type":"DELAY","queue.type":"SimpleCQ"})");
  EXPECT_EQ(altered_attributes(&topic, "-message.type").value(), R"({"queue.type":"SimpleCQ"})");
  for (const char* request :
       {"-queue.type", "+queue.type=SimpleCQ", "message.type=FIFO", "+message.type=fifo", ","})
    EXPECT_FALSE(altered_attributes(&topic, request)) << request;
  EXPECT_FALSE(altered_attributes(nullptr, "-message.type"));
}

// Of 32 buckets, "payments" is in 7, "trades" in 9, TBW102 in 11 and "orders" in 26.
TEST(TopicAttributes, ASlaveKeepsOnlyTheTopicsBeforeTheFirstAttribute) {
  Topics master({}, 1);
  for (const char* name : {"payments", "trades", "orders"}) master.find_or_add(name, 4, 2);
  Topics slave({}, 3);
  const auto copy_with = [&](const char* attributes) {
    TopicConfig trades = *master.find("trades");
    trades.kept["attributes"] = attributes;
    return master.update(trades, 4) && slave.follow(master.write(), true);
  };
  ASSERT_TRUE(copy_with(R"({"message.type":"FIFO"})"));
  EXPECT_NE(slave.find("payments"), nullptr);
  EXPECT_EQ(slave.find("trades"), nullptr);
  EXPECT_FALSE(slave.find_or_create("orders", kAutoCreateTopic, 4, 5));
  ASSERT_TRUE(copy_with("{}"));
  EXPECT_EQ(slave.write(), master.write());
}

}  // namespace
}  // namespace drydock::test
