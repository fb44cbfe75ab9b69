#include "scenarios/src/rocketmq/access_control.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/beast/core/detail/base64.hpp>
#include <boost/beast/core/detail/sha1.hpp>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/types/release_rules.hpp"
#include "engine/wire/remoting_frame.hpp"
#include "scenarios/src/rocketmq/broker_settings.hpp"

namespace drydock::scenarios {
namespace {

namespace beast = boost::beast::detail;

std::string sha1_of(std::string_view text) {
  beast::sha1_context context{};
  beast::init(context);
  beast::update(context, text.data(), text.size());
  std::string digest(beast::sha1_context::digest_size, 0);
  beast::finish(context, digest.data());
  return digest;
}

std::string padded_key(std::string_view key, char mask) {
  std::string block(key);
  block.resize(beast::sha1_context::block_size);
  for (char& byte : block) byte = static_cast<char>(byte ^ mask);
  return block;
}

struct SortedFields {
  std::map<std::string_view, std::string_view> values;

  void for_each(auto visit) const {
    for (const auto& [key, value] : values) visit(key, value);
  }
};

bool turns_on(const std::pair<const std::string, std::string>& setting, RocketMqRelease release) {
  const bool is_read = setting.first == "aclEnable" || setting.first == "enableACL"
                           ? has_rule(release, ReleaseRule::reads_acl_enable)
                           : is_access_control_key(setting.first);
  return is_read && equal_ignoring_case(trimmed(setting.second), "true");
}

}  // namespace

bool has_access_control(const Experiment& experiment, const Cell& cell) {
  const Drill& drill = drill_of(experiment, cell);
  const RocketMqRelease release = behaviour_in(drill).release();
  if (drill.has_programs() || !has_key(release, "aclEnable")) return false;
  const auto turns_access_control_on = [release](const auto& setting) {
    return turns_on(setting, release);
  };
  if (drill.proxies && std::ranges::any_of(drill.proxies->conf, turns_access_control_on))
    return true;
  return std::ranges::any_of(drill.brokers, [&](const BrokerSpec& broker) {
    return std::ranges::any_of(values_as_written(experiment, cell, broker.name),
                               turns_access_control_on);
  });
}

std::string initial_user() {
  return fmt::format(R"({{"username":"{}","password":"{}"}})", kDrillAccessKey, kDrillSecretKey);
}

std::string inner_credentials() {
  return fmt::format(R"({{"accessKey":"{}","secretKey":"{}"}})", kDrillAccessKey, kDrillSecretKey);
}

std::map<std::string, std::string> access_files(std::span<const std::uint32_t> brokers) {
  std::vector<std::string> addresses;
  for (const std::uint32_t address : brokers) addresses.push_back(address_text(address));
  const std::string account =
      fmt::format("accessKey: {}, secretKey: {}", kDrillAccessKey, kDrillSecretKey);
  return {{"conf/plain_acl.yml",
           fmt::format("globalWhiteRemoteAddresses: [{}]\naccounts: [{{{}, admin: true}}]\n",
                       fmt::join(addresses, ", "), account)},
          {"conf/tools.yml", fmt::format("{{{}}}\n", account)}};
}

std::string signature_of(std::string_view text, std::string_view key) {
  const std::string inner = sha1_of(padded_key(key, 0x36).append(text));
  const std::string digest = sha1_of(padded_key(key, 0x5c) + inner);
  std::string encoded(beast::base64::encoded_size(digest.size()), 0);
  beast::base64::encode(encoded.data(), digest.data(), digest.size());
  return encoded;
}

// The signature covers the values of the fields, in the order of their names, and then the body.
SharedBytes signed_request(const SharedBytes& frame) {
  FrameDecoder decoder;
  decoder.feed(ByteChain(frame));
  RemotingCommand request;
  if (decoder.next(request) != FrameDecoder::Step::command) return frame;
  SortedFields fields;
  ExtFieldReader reader(request.ext_fields.span());
  // RocketMQ decodes an empty value as null, and would sign that word.
  for (std::string_view key, value; reader.next(key, value);) {
    if (!value.empty()) fields.values[key] = value;
  }
  fields.values["AccessKey"] = kDrillAccessKey;
  std::string text;
  for (const auto& [key, value] : fields.values) text += value;
  const std::string signature =
      signature_of(text.append(as_text(request.body.span())), kDrillSecretKey);
  fields.values["Signature"] = signature;
  return encode_command(request.head, fields, as_text(request.remark.span()), request.body.span());
}

}  // namespace drydock::scenarios
