// The kind of a loss names the first cause, whichever broker leads in the end.
#include <gtest/gtest.h>

#include "reports/loss/kinds.hpp"
#include "reports/loss/provenance.hpp"

namespace drydock::test::loss_kinds_test {

using reports::Cause;
using reports::CopyEnd;
using reports::LossKinds;

// Broker "a" leads from 0, truncates the message at 500 and is read. Broker "b" leads from `b_ns`.
LossKinds kinds_after_truncation(reports::CopyHistory on_b, std::int64_t b_ns) {
  reports::RunResult run;
  run.replicas.resize(2);
  run.replicas[0].read = true;
  run.replicas[0].master_begins = {{.at_ns = 0}, {.at_ns = 900}};
  run.replicas[1].master_begins = {{.at_ns = b_ns}};
  run.loss.lost.emplace_back().histories = {{.end = CopyEnd::cut_by_recovery, .ended_ns = 500},
                                            on_b};
  return loss_kinds_of(run);
}

TEST(LossKinds, ATruncationThatFollowsAMasterHasThatMastersCause) {
  EXPECT_EQ(kinds_after_truncation({}, 300), LossKinds{Cause::not_replicated});
  EXPECT_EQ(kinds_after_truncation({.end = CopyEnd::page_cache_lost, .ended_ns = 200}, 300),
            LossKinds{Cause::unflushed});
}

TEST(LossKinds, AnyOtherTruncationIsDamage) {
  EXPECT_EQ(kinds_after_truncation({}, 700), LossKinds{Cause::log_damaged});
  EXPECT_EQ(kinds_after_truncation({.end = CopyEnd::kept}, 300), LossKinds{Cause::log_damaged});
}

TEST(LossKinds, ALaterIncarnationsRecordAtTheSameOffsetIsNoCopy) {
  using Kind = reports::StoreEvent::Kind;
  reports::History history;
  reports::SendRecord& send = history.sends.unpacked().emplace_back();
  send.key = 1;
  send.completed_ns = 120;
  send.outcome = decltype(send.outcome)::acked;
  send.attempts.push_back({});
  reports::LossReport loss;
  loss.lost.push_back({.key = 1, .physical_offset = 1'000});
  const reports::StoreTrace successor{
      "a", "h", {{Kind::recovered, 400, 0, 1'000}, {Kind::appended, 500, 1'000, 1'100}}};
  trace_copies(history, {successor}, {}, 100, loss);
  EXPECT_EQ(loss.lost[0].histories.at(0).end, CopyEnd::not_received);
}

}  // namespace drydock::test::loss_kinds_test
