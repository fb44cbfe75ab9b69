#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

#include "engine/types/random_stream.hpp"
#include "reports/record/durations.hpp"
#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::test::reports_packed_table_test {
namespace {

using reports::PackedTable;
using reports::SendOutcome;
using reports::SendRecord;
using reports::StoredCopy;

// A table packs its first rows when it has 32,768.
constexpr std::uint64_t kRows = 40'000;

// Most values are small, and a few need all eight bytes of a column.
std::int64_t any_number(RandomStream& stream) {
  if (stream.chance(1, 2'000)) return std::numeric_limits<std::int64_t>::min();
  if (stream.chance(1, 2'000)) return std::numeric_limits<std::int64_t>::max();
  return stream.between(-1, stream.chance(1, 200) ? 100'000 : 100);
}

SendRecord any_send(std::uint64_t key, RandomStream& stream) {
  const auto small = [&stream] { return static_cast<std::int32_t>(any_number(stream)); };
  SendRecord send{key,
                  static_cast<std::uint32_t>(small()),
                  any_number(stream),
                  {},
                  any_number(stream),
                  any_number(stream),
                  static_cast<std::uint64_t>(any_number(stream)),
                  static_cast<SendOutcome>(stream.below(3)),
                  any_number(stream),
                  any_number(stream),
                  stream.chance(1, 2)};
  for (std::uint64_t n = stream.chance(1, 300) ? 5 : stream.below(3); n > 0; --n) {
    send.attempts.push_back({key + n, small(), static_cast<SendOutcome>(stream.below(3)),
                             stream.chance(1, 2), small(), static_cast<std::uint32_t>(small()),
                             any_number(stream), stream.chance(1, 2), stream.chance(1, 2)});
  }
  return send;
}

TEST(PackedTable, HoldsTheSameSendsAsAVectorAfterAppendsAndUpdates) {
  RandomStream stream(1, "sends");
  PackedTable<SendRecord> table;
  std::vector<SendRecord> expected;
  for (std::uint64_t key = 1; key <= kRows; ++key) {
    expected.push_back(any_send(key, stream));
    table.push_back(expected.back());
    if (key % 20 != 0) continue;
    const std::size_t index = stream.below(key);
    expected[index] = any_send(index + 1, stream);
    table.update(index, [&](SendRecord& send) { send = expected[index]; });
  }
  ASSERT_EQ(table.size(), kRows);
  std::size_t index = 0;
  for (const SendRecord& send : table) ASSERT_EQ(send, expected.at(index++)) << index;
  EXPECT_EQ(index, kRows);
  EXPECT_EQ(table.partition_point([](const SendRecord& send) { return send.key < 700; }), 699U);
  EXPECT_TRUE(table.unpacked() == expected);
}

TEST(PackedTable, HoldsRisingAndFallingColumnsAfterSmallAndLargeUpdates) {
  RandomStream stream(1, "slopes");
  PackedTable<StoredCopy> table;
  std::vector<StoredCopy> expected(kRows);
  for (std::int64_t row = 0; StoredCopy& copy : expected) {
    copy.physical_offset = 1'200 * row + stream.between(0, 99);
    copy.queue_offset = -77 * row + stream.between(0, 9);
    table.push_back(copy);
    ++row;
  }
  for (std::size_t row = 0; row < 4'000; row += 7) {
    const std::int64_t change = row < 2'000 ? stream.between(-3, 3) : stream.between(-9'000, 9'000);
    expected[row].physical_offset += change;
    expected[row].queue_offset += change;
    table.update(row, [&](StoredCopy& copy) { copy = expected[row]; });
  }
  EXPECT_TRUE(table.unpacked() == expected);
}

TEST(PackedTable, KeepsEveryMemberOfAStoredCopy) {
  // The structured binding fails to compile when a member is added, which `fields` must then list.
  StoredCopy copy;
  auto& [key, known, intact, torn, offset, bytes, body, attempt, queue_id, queue_offset, queue,
         in_queue, group, shifted_to] = copy;
  key = attempt = 5;
  known = intact = torn = in_queue = true;
  offset = bytes = body = queue_offset = shifted_to = 6;
  queue_id = queue = group = 7;
  PackedTable<StoredCopy> table{copy};
  for (std::uint64_t i = 1; i < kRows; ++i) table.push_back({});
  EXPECT_EQ(table[0], copy);
  EXPECT_EQ(table[1], StoredCopy());
}

TEST(PackedTable, SkipsOnlySendsThatHadEnded) {
  reports::History history;
  for (std::int64_t i = 0; i < 40'000; ++i)
    history.sends.push_back(
        {.producer = 3, .invoked_ns = i, .completed_ns = i == 5'000 ? -1 : i + 1});
  const auto first_since = [&history](std::int64_t time_ns) {
    const reports::SendTimes first = *history.times_since(time_ns).begin();
    EXPECT_EQ(first.producer, 3U);
    EXPECT_EQ(first.completed_ns, first.invoked_ns + 1);
    return first.invoked_ns;
  };
  // A chunk has 256 rows.
  EXPECT_EQ(first_since(256), 0);
  EXPECT_EQ(first_since(257), 256);
  EXPECT_EQ(first_since(10'000), 5'000 / 256 * 256) << "an open send is never skipped";
  history.sends.update(300, [](SendRecord& send) { send.completed_ns = 10'000; });
  EXPECT_EQ(first_since(10'000), 256);
}

TEST(Durations, HaveTheQuantilesOfTheirValues) {
  RandomStream stream(1, "durations");
  reports::Durations durations;
  std::vector<std::int64_t> values(333);
  for (std::int64_t& value : values) {
    value = stream.between(-2'000'000'000, 9'000'000'000);
    durations.add(value);
  }
  for (int percent = 0; percent <= 100; ++percent)
    EXPECT_EQ(durations.quantile(percent), reports::quantile(values, percent)) << percent;
}

}  // namespace
}  // namespace drydock::test::reports_packed_table_test
