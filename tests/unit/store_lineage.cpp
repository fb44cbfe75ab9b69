// Lineages against a model: logs whose bytes say which epoch wrote them.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/store/lineage.hpp"
#include "engine/types/random_stream.hpp"

namespace drydock::test::store_lineage_test {
namespace {

struct ModelLog {
  Lineage lineage;
  std::vector<std::uint64_t> bytes;

  PhysicalOffset end() const { return PhysicalOffset(std::ssize(bytes)); }
};

TEST(Lineage, TheCommonEndIsWhereTwoLogsFirstDiffer) {
  RandomStream random(1, "lineage");
  std::uint64_t id = 1;
  ModelLog master{with_new_epoch({}, {id, PhysicalOffset()}), {id}};
  ModelLog slave = master;
  int truncations = 0;
  for (int step = 0; step < 3'000; ++step) {
    if (random.chance(1, 8)) std::swap(master, slave);  // A promotion.
    for (ModelLog* const log : {&master, &slave}) {
      log->bytes.resize(log->bytes.size() -
                        random.below(std::min<std::size_t>(log->bytes.size(), 4)));
    }
    master.lineage = with_new_epoch(master.lineage, {++id, master.end()});
    master.bytes.insert(master.bytes.end(), random.below(6), id);
    if (random.chance(1, 2)) continue;

    const auto differs = std::ranges::mismatch(slave.bytes, master.bytes).in1 - slave.bytes.begin();
    ASSERT_EQ(common_end(master.lineage, slave.lineage, slave.end()), PhysicalOffset(differs));
    truncations += differs < std::ssize(slave.bytes) ? 1 : 0;
    slave = master;
    slave.bytes.resize(static_cast<std::size_t>(random.between(differs, std::ssize(master.bytes))));
  }
  EXPECT_GT(truncations, 100);
}

TEST(Lineage, AWipedMasterHasADifferentLog) {
  const Lineage old = with_new_epoch({}, {1, PhysicalOffset()});
  const Lineage wiped = with_new_epoch({}, {2, PhysicalOffset()});
  EXPECT_EQ(common_end(wiped, old, PhysicalOffset(10)), std::nullopt);
  EXPECT_EQ(common_end(wiped, old, PhysicalOffset()), PhysicalOffset());
}

TEST(Lineage, OnlyDamageExplainsThatAMasterLacksWhatItHadFlushed) {
  const Lineage slave = {{1, PhysicalOffset(), 7}};
  const PhysicalOffset end(100);
  EXPECT_TRUE(lost_flushed_data(with_new_epoch(slave, {2, PhysicalOffset(60), 7}), slave, end));
  EXPECT_FALSE(lost_flushed_data(with_new_epoch(slave, {2, end, 7}), slave, end));
  // A slave that lagged was promoted.
  EXPECT_FALSE(lost_flushed_data(with_new_epoch(slave, {2, PhysicalOffset(60), 8}), slave, end));
  // A promoted slave has lost records of the master before it.
  const Lineage promoted = with_new_epoch(slave, {2, PhysicalOffset(80), 8});
  EXPECT_TRUE(
      lost_flushed_data(with_new_epoch(promoted, {3, PhysicalOffset(60), 8}), promoted, end));
  const Lineage async = {{1, PhysicalOffset()}};
  EXPECT_FALSE(lost_flushed_data(with_new_epoch(async, {2, PhysicalOffset(60)}), async, end));
}

TEST(Lineage, AChangedByteIsNoticed) {
  const Lineage lineage = {{7, PhysicalOffset()}, {9, PhysicalOffset(50)}};
  EXPECT_EQ(decode_lineage(encode_lineage(lineage).span()), lineage);
  for (std::size_t i = 0; i < encode_lineage(lineage).size(); ++i) {
    SharedBytes bytes = encode_lineage(lineage);
    bytes.writable()[i] ^= std::byte{1};
    EXPECT_EQ(decode_lineage(bytes.span()), std::nullopt) << i;
  }
}

}  // namespace
}  // namespace drydock::test::store_lineage_test
