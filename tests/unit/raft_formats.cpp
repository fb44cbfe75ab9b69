// DLedger's formats. The expected bytes and texts were printed by the classes of DLedger 0.3.1.2.
#include <gtest/gtest.h>

#include "engine/raft/dledger_formats.hpp"
#include "engine/raft/dledger_wire.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/remoting_frame.hpp"
#include "tests/support/bytes_text.hpp"

namespace drydock::test::raft_formats_test {

constexpr std::string_view kEntry =
    "00000001 00000035 0000000000000007 0000000000000002 000000000000012c "
    "00000000 00000000 00000000 00000005 68656c6c6f";
constexpr std::string_view kIndex =
    "00000001 000000000000012c 00000035 0000000000000007 0000000000000002";
constexpr std::string_view kPush =
    R"({"batch":false,"batchEntry":[],"code":200,"commitIndex":6,"count":1,"entry":{"body":)"
    R"("aGVsbG8=","bodyCrc":0,"chainCrc":0,"channel":0,"index":7,"magic":1,"pos":300,"size":53,)"
    R"("term":2},"firstEntryIndex":7,"group":"g","lastEntryIndex":7,"leaderId":"n0",)"
    R"("localId":"n0","remoteId":"n1","term":3,"totalSize":0,"type":"APPEND"})";
constexpr std::string_view kVote =
    R"({"code":200,"group":"g","leaderId":"n0","ledgerEndIndex":7,"ledgerEndTerm":2,)"
    R"("localId":"n0","remoteId":"n1","term":3})";

RaftNames names_of(RaftMember self) { return {"g", {"n0", "n1"}, self}; }

TEST(RaftFormats, AnEntryDiffersFromDLedgersOnlyInItsCrc) {
  const RaftEntry entry = present(decode_dledger_entry(unhex(kEntry)));
  std::vector<std::byte> written(53 + 32);
  BigEndianWriter writer(written);
  write_dledger_entry(writer, entry);
  write_dledger_index(writer, entry);
  std::string expected = hex(unhex(kEntry)) + hex(unhex(kIndex));
  expected.replace(2 * 40, 8, "3610a686");  // The CRC-32 of "hello".
  EXPECT_EQ(hex(written), expected);

  EXPECT_FALSE(decode_dledger_entry(std::span(written).first(52)));
  written[52] = std::byte{0};
  EXPECT_FALSE(decode_dledger_entry(written));
}

TEST(RaftFormats, TheTextFilesAreReadInAnyOrderButNotWhenTorn) {
  EXPECT_EQ(present(decode_dledger_term("voteLeader=n1\ncurrTerm=12\n")).term, 12);
  EXPECT_EQ(present(decode_dledger_term(encode_dledger_term({3, "n1"}))).voted_for, "n1");
  EXPECT_FALSE(decode_dledger_term("voteLeader=n1\ncurrTerm=1"));
  EXPECT_EQ(present(decode_dledger_checkpoint("committedIndex=5\nendIndex=7\n")).committed, 5);
  EXPECT_FALSE(decode_dledger_checkpoint("committedIndex=-2\nendIndex=7\n"));
}

TEST(RaftFormats, DLedgersRequestsAreDecoded) {
  const RaftMessage push = present(decode_dledger_request(names_of(1), 51'004, kPush));
  EXPECT_EQ(push.call, RaftCall::append);
  EXPECT_EQ(std::tuple(push.peer, push.term, push.committed), std::tuple(0, 3, 6));
  EXPECT_EQ(std::tuple(push.entry.index, push.entry.term, push.entry.position),
            std::tuple(7, 2, 300));
  EXPECT_EQ(as_text(push.entry.body.span()), "hello");
  const RaftMessage vote = present(decode_dledger_request(names_of(1), 51'001, kVote));
  EXPECT_EQ(std::tuple(vote.term, vote.last_index, vote.last_term), std::tuple(3, 7, 2));
  EXPECT_FALSE(decode_dledger_request(names_of(0), 51'001, kVote));  // It is meant for n1.
}

TEST(RaftFormats, DLedgersResponsesAreDecoded) {
  const auto vote = decode_dledger_response(
      {}, R"({"code":200,"group":"g","leaderId":"n0","localId":"n0","remoteId":"n1","term":3,)"
          R"("voteResult":"REJECT_ALREADY_HAS_LEADER"})");
  EXPECT_EQ(present(vote).vote, RaftVoteResult::already_has_leader);
  const auto push = decode_dledger_response(
      {}, R"({"beginIndex":0,"code":406,"count":1,"endIndex":4,"group":"g","index":7,"term":3})");
  EXPECT_EQ(present(push).code, RaftCode::inconsistent_state);
  EXPECT_EQ(
      std::tuple(present(push).first_index, present(push).last_index, present(push).entry.index),
      std::tuple(0, 4, 7));
}

TEST(RaftFormats, ABodyOfAnyLengthSurvivesTheWire) {
  for (const std::string_view body : {"", "\xff", "\xfb\xfe", "abc", "hello"}) {
    const RaftMessage sent{.call = RaftCall::truncate,
                           .peer = 1,
                           .term = 3,
                           .entry = {7, 2, 300, SharedBytes::copy_of(body)}};
    const SharedBytes frame = encode_dledger_message(names_of(0), sent, 5);
    RemotingCommand command;
    ASSERT_EQ(decode_command(frame.slice(4, frame.size() - 4), command), FrameFault::none);
    const auto received =
        decode_dledger_request(names_of(1), command.head.code, as_text(command.body.span()));
    EXPECT_EQ(present(received).call, RaftCall::truncate);
    EXPECT_EQ(as_text(present(received).entry.body.span()), body);
  }
}

}  // namespace drydock::test::raft_formats_test
