// The parts of engine/linux/nvme that need no device. tests/kernel has the others.
#include <errno.h>
#include <gtest/gtest.h>

#include "engine/linux/nvme/commands.hpp"

namespace drydock::test::nvme_test {

using namespace on_linux;

TEST(NvmeDeviceId, AcceptsTheFormsThatSysfsPrints) {
  EXPECT_EQ(parse_device_id("nguid:FCD78E20-c918-32f7-90bb-13702ebaf1a8").value().nguid,
            "fcd78e20c91832f790bb13702ebaf1a8");
  EXPECT_EQ(parse_device_id("eui64:00 25 38 8b 91 02 5a 7f").value().eui64, "0025388b91025a7f");
  const DeviceId id = parse_device_id(
                          "serial:vol 1,partition=2,namespace=7,host-nqn=nqn.2026-01.a:b,"
                          "host-id=a1000000-0000-4000-8000-0000000000ff")
                          .value();
  EXPECT_EQ(to_string(id),
            "serial:vol 1,namespace=7,host-nqn=nqn.2026-01.a:b,"
            "host-id=a10000000000400080000000000000ff,partition=2");
}

TEST(NvmeDeviceId, RefusesNamesAndMalformedIdentifiersWithARemedy) {
  const std::pair<const char*, const char*> cases[] = {
      {"/dev/nvme0n1", "write nguid:HEX"},
      {"", "write nguid:HEX"},
      {"nguid:0123", "32 hexadecimal digits"},
      {"eui64:0000000000000000", "is not zero"},
      {"eui64:000000000000000g", "16 hexadecimal digits"},
      {"serial:", "1 to 20 characters"},
      {"serial:a\nb", "printable"},
      {"serial:a,partition=0", "a number from 1"},
      {"serial:a,partition=4294967296", "a number from 1"},
      {"serial:a,partition=1,partition=2", "once"},
      {"serial:a,host-id=1", "UUID"},
      {"serial:a,host-nqn=", "nqn."},
      {"serial:a,part=1", "unknown option \"part\""},
  };
  for (const auto& [text, remedy] : cases) {
    const auto id = parse_device_id(text);
    ASSERT_FALSE(id) << text;
    EXPECT_TRUE(id.error().contains(remedy)) << id.error();
  }
}

TEST(NvmeResult, KeepsTheStatusAndNeverCallsALostCommandFailed) {
  EXPECT_TRUE(nvme_result(0, EIO));
  const Error conflict = nvme_result(0x6083, 0).error();  // With the bits More and Do Not Retry.
  EXPECT_EQ(conflict.code(), ErrorCode::reservation_conflict);
  EXPECT_EQ(conflict.status(), 0x083);
  EXPECT_EQ(nvme_result(0x283, 0).error().code(), ErrorCode::io_error);  // It is a media error.
  for (const int status : {0x007, 0x008, 0x01b, 0x021, 0x370, 0x371})
    EXPECT_EQ(nvme_result(status, 0).error().code(), ErrorCode::outcome_unknown) << status;
  EXPECT_EQ(nvme_result(-1, EINTR).error().code(), ErrorCode::outcome_unknown);
}

// The kernel's target has only the other format. Source: NVMe Base Specification 2.1, section 7.8.
TEST(NvmeReport, ReadsTheFormatOf64BitHostIdentifiers) {
  std::array<std::uint8_t, 48> data{2, 1, 0, 0, 1, 1, 0, 0, 0, 1};
  data[24 + 2] = 1;
  data[24 + 8] = 0xaa;
  data[24 + 16] = 0x34;
  data[24 + 17] = 0x12;
  const std::span<const std::byte> bytes = std::as_bytes(std::span(data));
  const ReservationReport expected{
      0x102, ReservationType::write_exclusive, true, {{HostIdentifier{0xaa}, {0x1234}, true}}};
  EXPECT_EQ(decode_reservation_status(bytes, HostIdentifierBits::bits_64).value(), expected);
  EXPECT_EQ(decode_reservation_status(bytes.first(47), HostIdentifierBits::bits_64).error().code(),
            ErrorCode::no_space);
}

TEST(NvmeReport, MergesTheControllersOfAHostButNotHostsWithoutAnIdentifier) {
  std::array<std::uint8_t, 120> data{0, 0, 0, 0, 1, 4};
  data[24 + 8] = data[48 + 8] = 0xaa;
  data[48 + 2] = 1;
  const std::vector<Registrant> expected{{HostIdentifier{0xaa}, {}, true}, {}, {}};
  EXPECT_EQ(decode_reservation_status(std::as_bytes(std::span(data)), HostIdentifierBits::bits_64)
                .value()
                .registrants,
            expected);
}

TEST(NvmeReport, TriesTheShortFormatOnceAfterEitherRefusal) {
  for (const int status : {0x02, 0x18}) {
    ReportQuery query(HostIdentifierBits::bits_128);
    EXPECT_FALSE(query.take(nvme_result(status, 0).error()).has_value());
    EXPECT_FALSE(query.extended());
    EXPECT_TRUE(query.take(nvme_result(status, 0).error()).has_value());
  }
}

}  // namespace drydock::test::nvme_test
