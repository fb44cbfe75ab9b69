// DLedger's files and messages. Each line of the input is also given to the members of a running
// group, as a request and as a response; they must not fail an assertion.
#include "engine/raft/dledger_formats.hpp"
#include "engine/raft/dledger_wire.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/remoting_frame.hpp"
#include "tests/fuzz/fuzzer.hpp"
#include "tests/support/raft_group.hpp"

namespace drydock::fuzz::raft_subject {

RaftNames names_of(RaftMember self) { return {"g", {"n0", "n1"}, self}; }

std::string json_of(const RaftNames& names, const RaftMessage& message) {
  const SharedBytes frame = encode_dledger_message(names, message, 1);
  RemotingCommand command;
  ENSURE(decode_command(frame.slice(4, frame.size() - 4), command) == FrameFault::none);
  return text_of(command.body.span());
}

std::string stored_form(const RaftEntry& entry) {
  std::vector<std::byte> bytes(static_cast<std::size_t>(stored_bytes(entry)));
  BigEndianWriter writer(bytes);
  write_dledger_entry(writer, entry);
  return text_of(bytes);
}

void read_files(std::string_view text) {
  if (const auto entry = decode_dledger_entry(as_byte_span(text))) {
    ENSURE(text.starts_with(stored_form(*entry).substr(0, 32)));
    ENSURE(text.substr(kDLedgerHeaderBytes).starts_with(as_text(entry->body.span())));
  }
  if (const auto term = decode_dledger_term(text)) {
    ENSURE(present(decode_dledger_term(encode_dledger_term(*term))).term == term->term);
  }
  if (const auto checkpoint = decode_dledger_checkpoint(text)) ENSURE(checkpoint->committed >= -1);
}

void deliver_line(test::RaftGroup& group, std::string_view line) {
  const RaftMember self = line.contains(R"("remoteId":"n0")") ? 0 : 1;
  const std::int32_t code = line.contains("type")         ? 51'004
                            : line.contains("transferId") ? 51'005
                            : line.contains("ledgerEnd")  ? 51'001
                                                          : 51'002;
  if (auto request = decode_dledger_request(names_of(self), code, line)) {
    group.inject(self, std::move(*request));
  } else if (auto response = decode_dledger_response(RaftMessage(), line)) {
    for (std::int64_t id = 1; id < 16; ++id) {
      response->id = id;
      response->call = static_cast<RaftCall>((line.size() + static_cast<std::size_t>(id)) % 7);
      for (const RaftMember member : {0, 1}) {
        response->peer = 1 - member;
        group.inject(member, *response);
      }
    }
  }
}

std::vector<std::string> seeds() {
  const RaftEntry entry{
      .index = 1, .term = 1, .position = 49, .body = SharedBytes::copy_of("body")};
  std::vector<std::string> all = {stored_form(entry), encode_dledger_term({3, "n1"}),
                                  encode_dledger_checkpoint({7, 5})};
  for (int call = 0; call < 7; ++call) {
    std::string lines;
    for (const RaftMember self : {0, 1}) {
      const RaftMessage request{.call = static_cast<RaftCall>(call),
                                .peer = 1 - self,
                                .term = 1,
                                .entry = entry,
                                .committed = 1,
                                .last_index = 1,
                                .last_term = 1};
      lines += json_of(names_of(self), request) + "\n";
      lines += json_of(names_of(self), response_to(request, RaftCode::success)) + "\n";
    }
    all.push_back(lines);
  }
  return all;
}

int try_input(const std::uint8_t* data, std::size_t size) {
  std::string_view text = text_of(data, size);
  read_files(text);
  test::RaftGroup group(
      {.members = 2, .behaviour = size % 2 == 0 ? Behaviour() : test::hardened_raft()}, 1);
  ENSURE(group.run_until([&] { return group.leader() != kNoMember; }, Duration::s(30)));
  ENSURE(group.append(group.leader(), "a").has_value());
  group.run_for(Duration::ms(size % 3 == 0 ? 0 : 600));
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    deliver_line(group, line);
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  group.run_for(Duration::s(1));
  return 0;
}

const Subject kSubject("raft", seeds, try_input);

}  // namespace drydock::fuzz::raft_subject
