// Device identifiers and reservation reports with anything in them. An identifier is refused in one
// line or survives a round trip. A report survives one through the simulator's encoder.
#include "engine/linux/nvme/commands.hpp"
#include "engine/types/ensure.hpp"
#include "sim/disk/reservation_report.hpp"
#include "tests/fuzz/fuzzer.hpp"

namespace drydock::fuzz::nvme_subject {

std::vector<std::string> seeds() {
  std::string report(192, '\1');
  report[5] = 2;
  report[6] = 0;
  return {"nguid:fcd78e20-c918-32f7-90bb-13702ebaf1a8,partition=1",
          "eui64:0025388b91025a7f,host-id=aaaaaaaa-0000-4000-8000-00000000000a",
          "serial:vol1,namespace=2,host-nqn=nqn.2026-01.test:a", report};
}

int try_input(const std::uint8_t* data, std::size_t size) {
  using namespace on_linux;
  const auto id = parse_device_id(text_of(data, size));
  ENSURE(id ? parse_device_id(to_string(*id)) == id : !id.error().contains('\n'));

  const std::span<const std::byte> bytes = bytes_of(data, size);
  const auto wide = decode_reservation_status(bytes, HostIdentifierBits::bits_128);
  if (wide) {
    const sim::ReportBytes again = sim::encode_report(*wide, {.length = size}, {});
    ENSURE(decode_reservation_status(again.bytes, HostIdentifierBits::bits_128).value() == *wide);
  }
  const auto narrow = decode_reservation_status(bytes, HostIdentifierBits::bits_64);
  if (narrow) ENSURE(24 * (1 + narrow->registrants.size()) <= size);
  return 0;
}

const Subject kSubject("nvme", seeds, try_input);

}  // namespace drydock::fuzz::nvme_subject
