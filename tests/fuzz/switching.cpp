// Bytes of the HA port in Controller mode, and the epoch and identity files. What a decoder
// accepts, encoded again, decodes to the same value.
#include "engine/replication/autoswitch/switch_frames.hpp"
#include "engine/types/ensure.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::switching_subject {

ByteChain chain_of(std::span<const std::byte> bytes) {
  return ByteChain(SharedBytes::copy_of(bytes));
}

// These return false when the reader needs more bytes or has met an impossible frame.
bool read_slave_frame(SwitchFrameReader& reader) {
  const SlaveFrame frame = reader.decode_slave_frame();
  if (const auto* const hello = std::get_if<SlaveHello>(&frame)) ENSURE(hello->id > 0);
  if (const auto* const report = std::get_if<SlaveReport>(&frame)) ENSURE(report->end.value() >= 0);
  return std::holds_alternative<SlaveHello>(frame) || std::holds_alternative<SlaveReport>(frame);
}

bool read_master_frame(SwitchFrameReader& reader) {
  const MasterFrame frame = reader.decode_master_frame();
  if (const auto* const hello = std::get_if<MasterHello>(&frame)) {
    ENSURE(decode_epoch_file(encode_epoch_file(hello->epochs)) == hello->epochs);
    const auto point = consistent_point(hello->epochs, hello->end, hello->epochs, hello->end);
    ENSURE(hello->epochs.empty() || point == hello->end);
    return true;
  }
  const auto* const transfer = std::get_if<LogTransfer>(&frame);
  if (transfer != nullptr) ENSURE(std::ssize(transfer->body) <= kTransferBytesMax);
  return transfer != nullptr;
}

void read_in_two_parts(std::span<const std::byte> bytes, std::size_t cut,
                       bool (*read)(SwitchFrameReader&)) {
  SwitchFrameReader reader;
  for (const auto part : {bytes.first(cut), bytes.subspan(cut)}) {
    reader.feed(chain_of(part));
    while (read(reader)) {
    }
  }
}

std::vector<std::string> seeds() {
  const Epochs epochs = {{1, PhysicalOffset()}, {4, PhysicalOffset(900)}};
  const LogTransfer transfer{PhysicalOffset(950), epochs.back(), PhysicalOffset(940)};
  const std::string from_master =
      text_of(encode_frame(MasterHello{PhysicalOffset(1000), epochs}).span()) +
      text_of(encode_frame(transfer, ByteChain(SharedBytes::copy_of("bytes"))).span());
  const std::string from_slave = text_of(encode_frame(SlaveHello{.id = 2}).span()) +
                                 text_of(encode_frame(SlaveReport{PhysicalOffset(7)}).span());
  return {"\x15" + from_master, "\x0d" + from_slave, "\x01" + encode_epoch_file(epochs),
          "\x01" + encode_identity({"cluster", "broker-a", 2, "10.0.0.2:10911;17"})};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::span<const std::byte> bytes = bytes_of(data + 1, size - 1);
  read_in_two_parts(bytes, data[0] % size, read_slave_frame);
  read_in_two_parts(bytes, data[0] % size, read_master_frame);
  const std::string text = text_of(bytes);
  if (const auto epochs = decode_epoch_file(text)) {
    ENSURE(decode_epoch_file(encode_epoch_file(*epochs)) == epochs);
  }
  if (const auto identity = decode_identity(text)) {
    ENSURE(decode_identity(encode_identity(*identity)) == identity);
  }
  return 0;
}

const Subject kSubject("switching", seeds, try_input);

}  // namespace drydock::fuzz::switching_subject
