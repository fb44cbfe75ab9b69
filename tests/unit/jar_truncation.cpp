// What Drydock observes when a slave of RocketMQ truncates its CommitLog.
#include <gtest/gtest.h>

#include "scenarios/src/rocketmq/log_follower.hpp"
#include "tests/support/hand_made_log.hpp"

namespace drydock::scenarios {
namespace {

// The slave has copied three records, and has truncated its log after the first one.
class TruncatedSlaveTest : public testing::Test, public ServerFiles {
 protected:
  static constexpr std::int64_t kFileBytes = 4'096;
  static constexpr std::uint32_t kSlaveAddress = 7;

  TruncatedSlaveTest() {
    follow();
    follower.truncate(cut, kSlaveAddress);
  }

  std::vector<std::byte> read_file(const std::string& /*path*/, std::int64_t offset,
                                   std::int64_t length) const override {
    return {file.begin() + offset, file.begin() + offset + length};
  }
  std::vector<std::string> list(const std::string& /*directory*/) const override { return {}; }

  // Returns the end of the record.
  std::int64_t write(std::int64_t offset, std::uint64_t store_ms, std::size_t body_bytes = 100) {
    constexpr std::size_t kStoreTimeAt = 56;
    test::Bytes record = test::encode({.physical_offset = offset, .body_bytes = body_bytes});
    test::overwrite(record, kStoreTimeAt, store_ms, 8);
    std::ranges::copy(record, file.begin() + offset);
    return offset + std::ssize(record);
  }
  std::int64_t follow() {
    while (follower.next()) {
    }
    return follower.end();
  }

  test::Bytes file = test::Bytes(kFileBytes);
  std::int64_t cut = write(0, 1);
  std::int64_t old_end = write(write(cut, 2), 3);
  LogFollower follower{{*this, "commitlog", kFileBytes}, 0, 0};
};

TEST_F(TruncatedSlaveTest, NewRecordsReplaceThoseThatWereReadAgain) {
  EXPECT_EQ(follow(), old_end);
  EXPECT_FALSE(follower.drop_overwritten_records());
  const std::int64_t end = write(cut, 9, 1'000);
  EXPECT_TRUE(follower.drop_overwritten_records());
  EXPECT_EQ(follow(), end);
  EXPECT_FALSE(follower.drop_overwritten_records());
}

TEST_F(TruncatedSlaveTest, AnOldRecordAfterANewOneDoesNotCount) {
  const std::int64_t end = write(cut, 9);
  EXPECT_EQ(follow(), end);
  EXPECT_FALSE(follower.drop_overwritten_records());
}

TEST_F(TruncatedSlaveTest, ANewRecordReplacesOneThatARecoveryHasRejected) {
  LogFollower restarted({*this, "commitlog", kFileBytes}, cut, 0);
  restarted.expect_leftovers();
  while (restarted.next()) {
  }
  const std::int64_t end = write(cut, 9, 1'000);
  EXPECT_TRUE(restarted.drop_overwritten_records());
  EXPECT_TRUE(restarted.next());
  EXPECT_EQ(restarted.end(), end);
}

}  // namespace
}  // namespace drydock::scenarios
