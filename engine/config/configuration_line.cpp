#include "engine/config/configuration_line.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <ranges>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/redaction.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/wire/remoting_command.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock {

namespace {

using NoteSeverity = ConfigurationNote::Severity;

constexpr std::string_view kMoveComment = "move the comment to a line of its own";

LineReading faulty(const PropertyLine& line, std::optional<std::string> value,
                   NoteSeverity severity, std::string text, std::string_view remedy) {
  return {std::move(value), ConfigurationNote{line.line, line.key, severity, std::move(text),
                                              std::string(remedy), true}};
}

// Returns true if the value is left for somebody to fill in, rather than mistyped.
bool is_unfilled(std::string_view value) {
  return trimmed(value).empty() || has_placeholder(value);
}

// Returns true if `test` holds for every part between semicolons. Like Java's String.split, this
// drops empty parts at the end.
bool all_parts(std::string_view value, bool (*test)(std::string_view)) {
  while (value.ends_with(';')) value.remove_suffix(1);
  return std::ranges::all_of(std::views::split(value, ';'), [test](const auto& part) {
    return test(std::string_view(part.begin(), part.end()));
  });
}

std::string remedy_for(const ConfigurationProperty& property, std::string_view value) {
  if (has_placeholder(value)) return std::string(kReplacePlaceholder);
  if (is_value_of(property, trimmed(value))) return std::string(kRemoveBlanks);
  if (is_value_of(property, trimmed(value.substr(0, value.find('#')))))
    return std::string(kMoveComment);
  const HonouredKey* const honoured = find_honoured(property.name);
  return "write " +
         (honoured != nullptr ? std::string(honoured->allowed) : allowed_values(property));
}

// Handles a number, boolean or enumeration value that Java cannot parse.
LineReading read_unparsable(const PropertyLine& line, const ConfigurationProperty& property,
                            RocketMqRelease release) {
  const bool boolean = property.type == PropertyType::boolean;
  const std::string used(boolean ? "false" : default_of(line.key, release));
  NoteSeverity severity = NoteSeverity::ignored;
  if (is_unfilled(line.value)) {
    severity = is_location_key(line.key) ? NoteSeverity::warning : NoteSeverity::suspect;
  }
  const std::string what =
      line.value.empty() ? "the empty value" : quoted_value(line.key, line.value);
  return faulty(line, boolean ? std::optional(used) : std::nullopt, severity,
                "RocketMQ ignores " + what + " and uses " + used, remedy_for(property, line.value));
}

// Beyond these ranges, a value has the same effect as the nearest value inside: RocketMQ limits it
// too, or no run is large or long enough to show a difference.
std::string within_range(std::string_view key, std::string_view value) {
  struct Range {
    std::string_view key;
    std::int64_t low;
    std::int64_t high;
  };
  constexpr std::int64_t kNoLow = std::numeric_limits<std::int64_t>::min();
  constexpr std::int64_t kNoHigh = std::numeric_limits<std::int64_t>::max();
  constexpr Range kRanges[] = {{"diskMaxUsedSpaceRatio", 0, 100},
                               {"diskSpaceCleanForciblyRatio", 0, 100},
                               {"diskSpaceWarningLevelRatio", 0, 100},
                               {"fileReservedTime", kNoLow, 1'000'000},
                               {"flushCommitLogLeastPages", 0, kNoHigh},
                               {"flushConsumeQueueLeastPages", 0, kNoHigh},
                               {"haListenPort", 0, kNoHigh},
                               {"maxMessageSize", kNoLow, kFrameBytesMax},
                               {"pullMessageThreadPoolNums", kNoLow, 1'000},
                               {"sendMessageThreadPoolNums", kNoLow, 1'000}};
  const Range* const range = std::ranges::find(kRanges, key, &Range::key);
  const auto number = parse_decimal<std::int64_t>(value);
  if (range == std::ranges::end(kRanges) || !number) return std::string(value);
  return std::to_string(std::clamp(*number, range->low, range->high));
}

// Java accepts any host name here. One that cannot be resolved only fails at each connection.
bool can_be_host(std::string_view host) {
  // A name cannot consist of numbers, so these must be an address.
  if (host.find_first_not_of("0123456789.") == std::string_view::npos) {
    return std::ranges::count(host, '.') == 3 &&
           std::ranges::all_of(std::views::split(host, '.'), [](const auto& part) {
             return parse_decimal<std::uint8_t>(std::string_view(part)).has_value();
           });
  }
  const std::string_view address = host.substr(0, host.find('%'));  // An interface can follow.
  const bool is_ipv6 =
      std::ranges::count(host, ':') > 1 &&
      address.find_first_not_of("0123456789abcdefABCDEF:.[]") == std::string_view::npos &&
      (host.starts_with('[') || host.contains("::") || !host.contains('.'));
  return !host.contains("..") && host.find_first_of(" \t,;/\"'") == std::string_view::npos &&
         (is_ipv6 || !host.contains(':'));
}

bool can_be_endpoint(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  return colon != std::string_view::npos && can_be_host(text.substr(0, colon)) &&
         parse_decimal<std::uint16_t>(text.substr(colon + 1)).value_or(0) > 0;
}

// Returns how to write the value if it is an address that no program can connect to.
std::string_view form_of_bad_address(std::string_view key, std::string_view value) {
  if (is_unfilled(value)) return {};
  // As a server's address, this one reaches the own host. A broker cannot announce it to others.
  const bool announces_any = value == "0.0.0.0";
  if ((key == "namesrvAddr" || key == "controllerAddr") &&
      (value.starts_with(';') || !all_parts(value, can_be_endpoint)))
    return "write HOST:PORT, with only a semicolon between several";
  if (key == "haMasterAddress" && !can_be_endpoint(value)) return "write one HOST:PORT";
  if ((key == "brokerIP1" || key == "brokerIP2") && (announces_any || !can_be_host(value)))
    return "write one address or host name, without a port";
  return {};
}

LineReading read_text(const PropertyLine& line, RocketMqRelease release) {
  const std::string& key = line.key;
  std::string_view value = text_as_read(line.value, release);
  // This list is split at spaces, and Java drops the empty parts at its end.
  while (key == "messageDelayLevel" && value.ends_with(' ')) value.remove_suffix(1);
  const bool blanks = value != trimmed(value);
  if (is_secret_key(key) || (has_password(value) && !is_location_key(key)))
    return {shown_value(key, value)};
  if (has_password(value)) {
    return faulty(line, std::nullopt, NoteSeverity::no_start,
                  "the value has a user and a password, which RocketMQ cannot use here",
                  "remove them");
  }
  const bool comment = inline_comment_at(value) != std::string_view::npos;
  const std::string shown = quoted_value(key, value);
  const auto remedy = [&](std::string_view otherwise) {
    return comment ? kMoveComment : blanks ? kRemoveBlanks : otherwise;
  };

  const auto is_number = [](std::string_view part) {
    return is_value_of({.type = PropertyType::int32}, part);
  };
  if (key == "deleteWhen" && value != "never" && (value.empty() || !all_parts(value, is_number))) {
    return faulty(line, "never", is_unfilled(value) ? NoteSeverity::suspect : NoteSeverity::ignored,
                  "RocketMQ cannot read " + shown + " and never deletes CommitLog files",
                  remedy("write an hour such as 04"));
  }
  if (key == "namesrvAddr" && !has_placeholder(value) &&
      (value.empty() ? has_rule(release, ReleaseRule::rejects_empty_name_servers)
                     : !is_name_server_list(value))) {
    return faulty(line, std::nullopt, NoteSeverity::no_start,
                  "RocketMQ does not start with " + shown + " unless mqbroker -n overrides it",
                  remedy("write HOST:PORT, with semicolons between several"));
  }
  if (key == "messageDelayLevel" && !DelayLevels::parse(value)) {
    return faulty(line, std::nullopt,
                  has_placeholder(value) ? NoteSeverity::assumed : NoteSeverity::no_start,
                  "RocketMQ does not start with " + shown + "; the model uses the default levels",
                  remedy("write delays such as 1s 5s 10m 2h 1d, separated by single spaces"));
  }
  if (const std::string kept = shown_value(key, value); kept.ends_with(kRedacted)) {
    return faulty(line, kept, NoteSeverity::suspect, "the value has another entry joined to it",
                  "put a line break between them");
  }
  // A drill has its own addresses, so it does not share a mistake in one.
  const NoteSeverity severity =
      form_of_bad_address(key, value).empty() ? NoteSeverity::ignored : NoteSeverity::no_start;
  if (!comment && blanks) {
    return faulty(
        line, std::string(value), severity,
        rocketmq_name(release) + " reads the blanks as part of the value and uses " + shown,
        kRemoveBlanks);
  }
  if (const std::string_view form = form_of_bad_address(key, value); !comment && !form.empty()) {
    return faulty(line, std::string(value), NoteSeverity::no_start,
                  "nothing can connect to " + shown + ", but a drill uses its own addresses", form);
  }
  if (!comment) return {std::string(value)};
  // A name has to stay as it is, because it decides which brokers form a group.
  const bool name = key == "brokerName" || key == "brokerClusterName";
  return faulty(line, name ? std::optional(std::string(value)) : std::nullopt, severity,
                "RocketMQ reads the comment as part of the value and uses " + shown, kMoveComment);
}

}  // namespace

std::string_view text_as_read(std::string_view value, RocketMqRelease release) {
  return has_rule(release, ReleaseRule::keeps_trailing_blanks) ? value : trimmed(value);
}

LineReading read_configuration_line(const PropertyLine& line, RocketMqRelease release) {
  const ConfigurationProperty& property = *find_key_in(line.key, release);
  if (property.type == PropertyType::text) return read_text(line, release);
  const bool padded = property.type == PropertyType::choice &&
                      text_as_read(line.value, release) != trimmed(line.value);
  if (padded || !is_value_of(property, line.value)) return read_unparsable(line, property, release);
  return {within_range(line.key, trimmed(line.value))};
}

bool is_name_server_list(std::string_view value) {
  return all_parts(value, [](std::string_view part) {
    const std::size_t colon = part.rfind(':');
    return colon != std::string_view::npos &&
           parse_decimal<std::uint16_t>(part.substr(colon + 1)).has_value();
  });
}

std::string quoted_value(std::string_view key, std::string_view value) {
  constexpr std::size_t kBytesMax = 40;
  std::string text = shown_value(key, value);
  if (text.size() > kBytesMax) {
    std::size_t end = kBytesMax - 3;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80)
      --end;  // Whole characters.
    text = text.substr(0, end) + "...";
  }
  return "\"" + text + "\"";
}

}  // namespace drydock
