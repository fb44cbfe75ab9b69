// The keys that a proxy gets, the signatures of access control, and the records of gRPC deliveries.
#include <gtest/gtest.h>

#include "scenarios/src/drill/proxy_spec.hpp"
#include "scenarios/src/rocketmq/access_control.hpp"
#include "scenarios/src/rocketmq/record_finder.hpp"

namespace drydock::scenarios::jar_proxy_test {
namespace {

// The first two cases of RFC 2202, section 3, in Base64.
TEST(AccessControl, TheSignatureIsAnHmacSha1) {
  EXPECT_EQ(signature_of("Hi There", std::string(20, '\x0b')), "thcxhlUFcmTii8C2+zeMjvFGvgA=");
  EXPECT_EQ(signature_of("what do ya want for nothing?", "Jefe"), "7/zfauXrL6LSdBbV8YTfnCWafHk=");
}

TEST(RecordFinder, CopiesWithEqualOffsetsAreEachDeliveredOnce) {
  RecordFinder records;
  records.appended({}, {.key = 1, .topic = "t", .queue_id = 2, .queue_offset = 7});
  records.appended({}, {.key = 1, .topic = "t", .queue_id = 3, .queue_offset = 7});
  const auto queue_of = [&](std::uint32_t reader, std::optional<std::int64_t> offset) {
    const RecordFinder::Found* const found = records.find_delivery(reader, 1, "t", offset);
    return found == nullptr ? -1 : found->message.queue_id;
  };
  EXPECT_EQ(queue_of(0, 7), 3);
  EXPECT_EQ(queue_of(0, 7), 2);
  EXPECT_EQ(queue_of(0, 7), 3);
  EXPECT_EQ(queue_of(0, 8), -1);
  // Another group gets the second copy from its retry topic.
  EXPECT_EQ(queue_of(1, 7), 3);
  EXPECT_EQ(queue_of(1, std::nullopt), 2);
}

TEST(ProxyKeys, NoAddressPathOrSecretOfTheUserIsPassedOn) {
  for (const char* key : {"namesrvAddr", "namesrvDomain", "grpcServerPort", "tlsKeyPath",
                          "metricCollectorAddress", "initAuthenticationUser"})
    EXPECT_EQ(use_of_proxy_key(key, "1"), ProxyKeyUse::replaced) << key;
  EXPECT_EQ(use_of_proxy_key("futureEndpoint", "example.org:80"), ProxyKeyUse::withheld);
  EXPECT_EQ(use_of_proxy_key("futurePassword", "123456"), ProxyKeyUse::withheld);
}

TEST(ProxyKeys, NumbersFlagsAndNamesArePassedOn) {
  EXPECT_EQ(use_of_proxy_key("grpcShutdownTimeSeconds", "5"), ProxyKeyUse::passed);
  EXPECT_EQ(use_of_proxy_key("enableTopicMessageTypeCheck", "false"), ProxyKeyUse::passed);
  EXPECT_EQ(use_of_proxy_key("rocketMQClusterName", "orders"), ProxyKeyUse::passed);
}

}  // namespace
}  // namespace drydock::scenarios::jar_proxy_test
