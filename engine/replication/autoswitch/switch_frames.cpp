#include "engine/replication/autoswitch/switch_frames.hpp"

#include <algorithm>

#include "engine/wire/big_endian.hpp"

namespace drydock {
namespace {

constexpr std::int32_t kHandshakeState = 1;
constexpr std::int32_t kTransferState = 2;
constexpr std::size_t kSlaveHelloBytes = 16;
constexpr std::size_t kSlaveReportBytes = 12;
constexpr std::size_t kMasterHelloBytes = 20;
constexpr std::size_t kTransferHeaderBytes = 36;
constexpr std::size_t kEpochEntryBytes = 12;

template <class... Integers>
void write_all(BigEndianWriter& writer, Integers... values) {
  (writer.integer(values), ...);
}

MasterFrame master_hello(PhysicalOffset end, std::span<const std::byte> entries) {
  if (entries.size() % kEpochEntryBytes != 0) return ImpossibleFrame();
  MasterHello hello{end, {}};
  for (BigEndianReader reader(entries); reader.remaining() > 0;) {
    const auto epoch = reader.integer<std::int32_t>();
    hello.epochs.push_back({epoch, PhysicalOffset(reader.integer<std::int64_t>())});
  }
  if (hello.epochs.size() > kEpochsMax || !is_ordered(hello.epochs)) return ImpossibleFrame();
  return hello;
}

}  // namespace

SharedBytes encode_frame(const SlaveHello& hello) {
  SharedBytes frame = SharedBytes::allocate(kSlaveHelloBytes);
  BigEndianWriter writer(frame.writable());
  write_all(writer, kHandshakeState, std::int16_t{hello.from_last_file},
            std::int16_t{hello.learner}, hello.id);
  return frame;
}

SharedBytes encode_frame(const SlaveReport& report) {
  SharedBytes frame = SharedBytes::allocate(kSlaveReportBytes);
  BigEndianWriter writer(frame.writable());
  write_all(writer, kTransferState, report.end.value());
  return frame;
}

SharedBytes encode_frame(const MasterHello& hello) {
  const std::size_t size = hello.epochs.size() * kEpochEntryBytes;
  SharedBytes frame = SharedBytes::allocate(kMasterHelloBytes + size);
  BigEndianWriter writer(frame.writable());
  write_all(writer, kHandshakeState, static_cast<std::int32_t>(size), hello.end.value(),
            last_epoch(hello.epochs));
  for (const EpochEntry& entry : hello.epochs) write_all(writer, entry.epoch, entry.start.value());
  return frame;
}

SharedBytes encode_frame(const LogTransfer& transfer, const ByteChain& body) {
  SharedBytes frame = SharedBytes::allocate(kTransferHeaderBytes + body.size());
  BigEndianWriter writer(frame.writable());
  write_all(writer, kTransferState, static_cast<std::int32_t>(body.size()), transfer.offset.value(),
            transfer.epoch.epoch, transfer.epoch.start.value(), transfer.confirmed.value());
  for (const SharedBytes& piece : body.pieces()) writer.bytes(piece.span());
  return frame;
}

void SwitchFrameReader::feed(ByteChain bytes) {
  if (at_ > 0) bytes_ = ByteChain(peek(0, available()));
  at_ = 0;
  bytes_.append(std::move(bytes));
}

SharedBytes SwitchFrameReader::peek(std::size_t skip, std::size_t length) const {
  SharedBytes part = SharedBytes::allocate(length);
  if (length > 0) bytes_.copy_to(at_ + skip, part.writable());
  return part;
}

SlaveFrame SwitchFrameReader::decode_slave_frame() {
  if (available() < kSlaveReportBytes) return IncompleteFrame();
  const SharedBytes header = peek(0, std::min(available(), kSlaveHelloBytes));
  BigEndianReader reader(header.span());
  const auto state = reader.integer<std::int32_t>();
  if (state == kTransferState) {
    const PhysicalOffset end(reader.integer<std::int64_t>());
    at_ += kSlaveReportBytes;
    return end.value() < 0 ? SlaveFrame(ImpossibleFrame()) : SlaveReport{end};
  }
  if (state != kHandshakeState) return ImpossibleFrame();
  SlaveHello hello;
  hello.from_last_file = reader.integer<std::int16_t>() == 1;
  hello.learner = reader.integer<std::int16_t>() == 1;
  hello.id = reader.integer<std::int64_t>();
  if (!reader.ok()) return IncompleteFrame();
  at_ += kSlaveHelloBytes;
  return hello.id <= 0 ? SlaveFrame(ImpossibleFrame()) : hello;
}

MasterFrame SwitchFrameReader::decode_master_frame() {
  if (available() < kMasterHelloBytes) return IncompleteFrame();
  const SharedBytes header = peek(0, std::min(available(), kTransferHeaderBytes));
  BigEndianReader reader(header.span());
  const auto state = reader.integer<std::int32_t>();
  const auto size = reader.integer<std::int32_t>();
  const PhysicalOffset offset(reader.integer<std::int64_t>());
  const auto epoch = reader.integer<std::int32_t>();
  const bool known_state = state == kHandshakeState || state == kTransferState;
  if (!known_state || size < 0 || size > kTransferBytesMax || offset.value() < 0) {
    return ImpossibleFrame();
  }
  const std::size_t skip = state == kHandshakeState ? kMasterHelloBytes : kTransferHeaderBytes;
  if (available() < skip + static_cast<std::size_t>(size)) return IncompleteFrame();
  SharedBytes body = peek(skip, static_cast<std::size_t>(size));
  at_ += skip + body.size();
  if (state == kHandshakeState) return master_hello(offset, body.span());
  const PhysicalOffset epoch_start(reader.integer<std::int64_t>());
  const PhysicalOffset confirmed(reader.integer<std::int64_t>());
  if (epoch < 0 || epoch_start.value() < 0) return ImpossibleFrame();
  return LogTransfer{offset, {epoch, epoch_start}, confirmed, std::move(body)};
}

}  // namespace drydock
