#include "engine/raft/dledger_wire.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "engine/raft/dledger_formats.hpp"
#include "engine/wire/json_text.hpp"
#include "engine/wire/plain_object.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock {

namespace {

// DLedgerRequestCode.
constexpr std::int32_t kMetadataCode = 50'000;
constexpr std::int32_t kGetCode = 50'002;
constexpr std::int32_t kVoteCode = 51'001;
constexpr std::int32_t kHeartbeatCode = 51'002;
constexpr std::int32_t kPullCode = 51'003;
constexpr std::int32_t kPushCode = 51'004;
constexpr std::int32_t kTransferCode = 51'005;

// These two tables are in the order of RaftCall.
constexpr std::array kCallCodes = {kVoteCode, kHeartbeatCode, kPushCode,    kPushCode,
                                   kPushCode, kPushCode,      kTransferCode};
constexpr std::array<std::string_view, 7> kPushTypes = {"",       "",       "COMPARE", "TRUNCATE",
                                                        "APPEND", "COMMIT", ""};
// This table is in the order of RaftVoteResult.
constexpr std::array<std::string_view, 12> kVoteResults = {"UNKNOWN",
                                                           "ACCEPT",
                                                           "REJECT_UNKNOWN_LEADER",
                                                           "REJECT_UNEXPECTED_LEADER",
                                                           "REJECT_EXPIRED_VOTE_TERM",
                                                           "REJECT_ALREADY_VOTED",
                                                           "REJECT_ALREADY_HAS_LEADER",
                                                           "REJECT_TERM_NOT_READY",
                                                           "REJECT_TERM_SMALL_THAN_LEDGER",
                                                           "REJECT_EXPIRED_LEDGER_TERM",
                                                           "REJECT_SMALL_LEDGER_END_INDEX",
                                                           "REJECT_TAKING_LEADERSHIP"};

constexpr JsonLimits kMessageLimits{.values = 256, .depth = 4};
constexpr std::string_view kBase64Digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// The value of each Base64 digit, and 64 for any other character.
constexpr auto kBase64Values = [] {
  std::array<std::uint8_t, 256> values{};
  values.fill(64);
  for (std::uint8_t i = 0; i < 64; ++i) values[static_cast<unsigned char>(kBase64Digits[i])] = i;
  return values;
}();

// The two digits for each value of twelve bits.
constexpr auto kBase64Pairs = [] {
  std::array<std::array<char, 2>, 4096> pairs{};
  for (std::size_t i = 0; i < pairs.size(); ++i)
    pairs[i] = {kBase64Digits[i / 64], kBase64Digits[i % 64]};
  return pairs;
}();

// For each position in a group of four digits, the bits that a character stands for. They are in
// the three high bytes. The low byte is set if the character is no digit.
constexpr auto kBase64Bits = [] {
  std::array<std::array<std::uint32_t, 256>, 4> bits{};
  for (std::size_t i = 0; i < 4; ++i) {
    for (std::size_t c = 0; c < 256; ++c)
      bits[i][c] = kBase64Values[c] == 64 ? 1 : std::uint32_t{kBase64Values[c]} << (26 - 6 * i);
  }
  return bits;
}();

// fastjson writes a byte array in Base64 (RFC 4648).
std::string to_base64(std::span<const std::byte> bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '=');
  char* out = text.data();
  for (; bytes.size() >= 8; bytes = bytes.subspan(6)) {
    const auto word = read_big_endian<std::uint64_t>(bytes.data());
#pragma GCC unroll 4
    for (int shift = 52; shift >= 16; shift -= 12, out += 2)
      std::memcpy(out, kBase64Pairs[word >> shift & 4095].data(), 2);
  }
  std::uint32_t bits = 0;
  int count = 0;
  for (const std::byte byte : bytes) {
    bits = bits << 8 | std::to_integer<std::uint32_t>(byte);
    for (count += 8; count >= 6; count -= 6) *out++ = kBase64Digits[bits >> (count - 6) & 63];
  }
  if (count > 0) *out = kBase64Digits[bits << (6 - count) & 63];
  return text;
}

std::optional<SharedBytes> from_base64(std::string_view text) {
  while (text.ends_with('=')) text.remove_suffix(1);
  SharedBytes bytes = SharedBytes::allocate(text.size() * 6 / 8);
  std::byte* out = bytes.writable().data();
  // Each step writes one byte too many, which the next group overwrites.
  for (; text.size() >= 8; text.remove_prefix(4), out += 3) {
    const auto value = [text](std::size_t i) {
      return kBase64Bits[i][static_cast<unsigned char>(text[i])];
    };
    const std::uint32_t group = value(0) | value(1) | value(2) | value(3);
    if ((group & 1) != 0) return std::nullopt;
    write_big_endian(out, group);
  }
  std::uint32_t bits = 0;
  int count = 0;
  for (const char digit : text) {
    const std::uint32_t value = kBase64Values[static_cast<unsigned char>(digit)];
    if (value == 64) return std::nullopt;
    bits = bits << 6 | value;
    for (count += 6; count >= 8; count -= 8) *out++ = static_cast<std::byte>(bits >> (count - 8));
  }
  return bytes;
}

std::int32_t code_of_call(RaftCall call) { return kCallCodes[static_cast<std::size_t>(call)]; }

void write_request_fields(JsonWriter& json, const RaftNames& names, const RaftMessage& request) {
  json.key("leaderId").text(names.id_of(names.self));
  json.key("localId").text(names.id_of(names.self));
  json.key("remoteId").text(names.id_of(request.peer));
  if (request.call == RaftCall::vote) {
    json.key("ledgerEndIndex").number(request.last_index);
    json.key("ledgerEndTerm").number(request.last_term);
  } else if (request.call == RaftCall::take_leadership) {
    json.key("takeLeadershipLedgerIndex").number(request.last_index);
    json.key("transferId").text(names.id_of(names.self));
    json.key("transfereeId").text(names.id_of(request.peer));
  } else if (request.call != RaftCall::heartbeat) {
    json.key("commitIndex").number(request.committed);
    json.key("type").text(kPushTypes[static_cast<std::size_t>(request.call)]);
  }
  if (!carries_entry(request.call)) return;
  const RaftEntry& entry = request.entry;
  json.key("entry").begin_object();
  json.key("body").raw('"' + to_base64(entry.body.span()) + '"');
  json.key("index").number(entry.index);
  json.key("magic").number(kDLedgerMagic);
  json.key("pos").number(entry.position);
  json.key("size").number(stored_bytes(entry));
  json.key("term").number(entry.term);
  json.end_object();
}

void write_response_fields(JsonWriter& json, const RaftMessage& response) {
  if (response.call == RaftCall::vote) {
    json.key("voteResult").text(kVoteResults[static_cast<std::size_t>(response.vote)]);
  } else if (code_of_call(response.call) == kPushCode) {
    json.key("beginIndex").number(response.first_index);
    json.key("endIndex").number(response.last_index);
  }
  if (!carries_entry(response.call)) return;
  json.key("count").number(1);
  json.key("index").number(response.entry.index);
}

template <class Object>
bool read_push_fields(const Object& json, RaftMessage& request) {
  const auto type = text_member(json, "type");
  const auto* found = std::ranges::find(kPushTypes, type);
  if (type.empty() || found == kPushTypes.end()) return false;
  request.call = static_cast<RaftCall>(found - kPushTypes.begin());
  request.committed = integer_member(json, "commitIndex", -1);
  if (!carries_entry(request.call)) return true;
  const auto entry = object_member(json, "entry");
  if (!entry) return false;
  std::optional<SharedBytes> body = from_base64(text_member(*entry, "body"));
  if (!body || body->size() > kRaftBodyBytesMax) return false;
  request.entry = {.index = integer_member(*entry, "index", -1),
                   .term = integer_member(*entry, "term", -1),
                   .position = integer_member(*entry, "pos", -1),
                   .body = std::move(*body)};
  return integer_member(*entry, "size", -1) == stored_bytes(request.entry);
}

template <class Object>
std::optional<RaftMessage> request_in(const Object& json, const RaftNames& names,
                                      std::int32_t code) {
  if (text_member(json, "group") != names.group ||
      text_member(json, "remoteId") != names.id_of(names.self)) {
    return std::nullopt;
  }
  RaftMessage request{.call = RaftCall::heartbeat,
                      .peer = names.member_named(text_member(json, "leaderId")),
                      .term = integer_member(json, "term", -1)};
  if (code == kVoteCode) {
    request.call = RaftCall::vote;
    request.last_index = integer_member(json, "ledgerEndIndex", -1);
    request.last_term = integer_member(json, "ledgerEndTerm", -1);
  } else if (code == kTransferCode) {
    if (text_member(json, "transfereeId") != names.id_of(names.self)) return std::nullopt;
    request.call = RaftCall::take_leadership;
    request.peer = names.member_named(text_member(json, "transferId"));
    request.last_index = integer_member(json, "takeLeadershipLedgerIndex", -1);
  } else if (code != kHeartbeatCode && (code != kPushCode || !read_push_fields(json, request))) {
    return std::nullopt;
  }
  return request;
}

template <class Object>
std::optional<RaftMessage> response_in(const Object& json, const RaftMessage& request) {
  const std::int64_t code = integer_member(json, "code", 0);
  if (code == 0 || !std::in_range<std::int32_t>(code)) return std::nullopt;
  RaftMessage response = response_to(request, static_cast<RaftCode>(code));
  response.term = integer_member(json, "term", -1);
  response.entry.index = integer_member(json, "index", -1);
  response.first_index = integer_member(json, "beginIndex", -1);
  response.last_index = integer_member(json, "endIndex", -1);
  const auto* vote = std::ranges::find(kVoteResults, text_member(json, "voteResult"));
  if (vote != kVoteResults.end()) {
    response.vote = static_cast<RaftVoteResult>(vote - kVoteResults.begin());
  }
  return response;
}

}  // namespace

RaftMember RaftNames::member_named(std::string_view id) const {
  const auto found = std::ranges::find(ids, id);
  return found == ids.end() ? kNoMember : static_cast<RaftMember>(found - ids.begin());
}

std::string_view RaftNames::id_of(RaftMember member) const {
  if (member == kNoMember) return {};
  return ids[static_cast<std::size_t>(member)];
}

bool is_dledger_peer_request(std::int32_t code) { return std::ranges::count(kCallCodes, code) > 0; }

bool is_dledger_client_request(std::int32_t code) {
  return (code >= kMetadataCode && code <= kGetCode) || code == kPullCode;
}

SharedBytes encode_dledger_message(const RaftNames& names, const RaftMessage& message,
                                   std::int32_t opaque) {
  CommandHead head{.code = code_of_call(message.call),
                   .language = Language::cpp,
                   .opaque = opaque,
                   .serialize_type = SerializeType::json};
  JsonWriter json;
  json.begin_object();
  json.key("code").number(static_cast<std::int32_t>(message.code));
  json.key("group").text(names.group);
  json.key("term").number(message.term);
  if (message.is_response) {
    head.code = static_cast<std::int32_t>(RaftCode::success);  // The outcome is in the body.
    head.flag = kFlagResponse;
    write_response_fields(json, message);
  } else {
    write_request_fields(json, names, message);
  }
  json.end_object();
  return encode_command(head, NoFields(), {}, as_byte_span(json.view()));
}

std::optional<RaftMessage> decode_dledger_request(const RaftNames& names, std::int32_t code,
                                                  std::string_view body) {
  if (const auto plain = PlainObject::read(body)) return request_in(*plain, names, code);
  const std::optional<nlohmann::json> json = read_json(body, kMessageLimits);
  return json ? request_in(*json, names, code) : std::nullopt;
}

std::optional<RaftMessage> decode_dledger_response(const RaftMessage& request,
                                                   std::string_view body) {
  if (const auto plain = PlainObject::read(body)) return response_in(*plain, request);
  const std::optional<nlohmann::json> json = read_json(body, kMessageLimits);
  return json ? response_in(*json, request) : std::nullopt;
}

}  // namespace drydock
