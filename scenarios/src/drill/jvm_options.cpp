#include "scenarios/src/drill/jvm_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <initializer_list>

#include "engine/config/redaction.hpp"

namespace drydock::scenarios {
namespace {

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> starts) {
  return std::ranges::any_of(starts,
                             [text](std::string_view one) { return text.starts_with(one); });
}

bool has_only(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [punctuation](unsigned char c) {
    return std::isalnum(c) != 0 || punctuation.contains(static_cast<char>(c));
  });
}

bool is_about_modules(std::string_view option) {
  return starts_with_any(option, {"--add-opens", "--add-exports", "--add-modules", "--add-reads",
                                  "--illegal-access", "--illegal-native-access",
                                  "--enable-native-access", "--sun-misc-unsafe-memory-access"});
}

bool is_jvm_option(std::string_view word) {
  return is_about_modules(word) || word == "-ea" || word == "-da" ||
         starts_with_any(
             word, {"-XX:", "-Xss", "-Xint", "-Xcomp", "-Xlog", "-Xdebug", "-Xrunjdwp", "-Xverify",
                    "-Xbootclasspath", "-D", "-javaagent", "-agentlib", "-agentpath"});
}

bool has_key_in_scenario(std::string_view option) {
  return option.ends_with("AlwaysPreTouch") ||
         starts_with_any(option, {"-Xms", "-Xmx", "-Xmn", "-XX:MaxHeapSize=", "-XX:MinHeapSize=",
                                  "-XX:InitialHeapSize=", "-XX:SoftMaxHeapSize=", "-XX:NewSize=",
                                  "-XX:MaxNewSize=", "-Duser.home=", "-Drocketmq.namesrv.addr="});
}

bool may_be_stored(std::string_view name, std::string_view value) {
  if (is_about_modules(name)) return has_only(value, "./=,-_");
  if (name.starts_with("-XX:"))
    return has_only(value, ".") && (value.empty() || std::isdigit(value.front()) != 0);
  // These are the properties that a broker of 4.2 to 5.5 reads, apart from its paths and addresses.
  constexpr auto kOfBroker = std::to_array<std::string_view>(
      {"-Drocketmq.broker.diskSpaceCleanForciblyRatio",
       "-Drocketmq.broker.diskSpaceWarningLevelRatio",
       "-Drocketmq.broker.rebalance.lockMaxLiveTime", "-Drocketmq.message.compressLevel",
       "-Drocketmq.message.compressType", "-Drocketmq.serialize.type", "-Drocketmq.zone",
       "-Drocketmq.zone.mode"});
  const bool is_number =
      value.find_first_not_of("-0123456789.") == value.npos && std::ranges::count(value, '.') < 2;
  if (std::ranges::count(kOfBroker, name) > 0) return is_number || has_only(value, "-_");
  return starts_with_any(name, {"-Dcom.rocketmq.remoting.", "-Dio.netty.", "-Dfastjson",
                                "-Djdk.nio.", "-Dsun.nio."}) &&
         !may_be_secret(name, "text") && (is_number || value == "true" || value == "false");
}

bool has_module_option(const std::vector<std::string>& options, std::string_view name,
                       std::string_view package) {
  const std::string start = fmt::format("{}=java.base/{}=", name, package);
  return std::ranges::any_of(options, [&start](const std::string& option) {
    return option.starts_with(start) && option.contains("ALL-UNNAMED");
  });
}

}  // namespace

std::string_view name_of_jvm_option(std::string_view option) {
  return option.substr(0, option.find_first_of("=:", option.starts_with("-XX:") ? 4 : 0));
}

std::vector<std::string> storable_jvm_options(const std::vector<std::string>& words) {
  std::vector<std::string> options;
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::string option = words[i];
    if (is_about_modules(option) && !option.contains('=') && i + 1 < words.size())
      option += "=" + words[++i];
    if (option.starts_with('@')) options.emplace_back(kUnseenJvmOptions);
    const std::string name(name_of_jvm_option(option));
    if (!is_jvm_option(option) || has_key_in_scenario(option) || !has_only(name, ".:+-_")) continue;
    if (name != option && !may_be_stored(name, std::string_view(option).substr(name.size() + 1)))
      option = option.substr(0, name.size() + 1) + std::string(kRedacted);
    options.push_back(std::move(option));
  }
  return options;
}

bool exports_package(const std::vector<std::string>& options, std::string_view package) {
  return has_module_option(options, "--add-exports", package) || opens_package(options, package);
}

bool opens_package(const std::vector<std::string>& options, std::string_view package) {
  return has_module_option(options, "--add-opens", package);
}

}  // namespace drydock::scenarios
