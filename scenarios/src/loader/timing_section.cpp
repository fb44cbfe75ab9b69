#include "scenarios/src/loader/timing_section.hpp"

#include <algorithm>

#include "engine/types/file_format.hpp"
#include "engine/types/json_input.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/loader/versions.hpp"

namespace drydock::scenarios {
namespace {

// docs/reference/timing.md says how these were measured. The last three are assumed.
constexpr const char* kDefaultTiming = R"({
  "source": "measured with RocketMQ 5.3.3 and OpenJDK 17 on two cores",
  "broker_start": ["3.4 s", "3.5 s", "3.61 s", "3.95 s", "4.48 s", "4.67 s", "4.82 s", "4.83 s",
    "4.85 s", "5.23 s"],
  "broker_stop": ["5.81 s", "8.3 s", "8.47 s", "9.29 s", "10.17 s", "10.66 s", "11.97 s",
    "12.17 s", "12.93 s", "17.43 s"],
  "name_server_start": ["1.47 s", "1.74 s", "1.76 s", "1.86 s", "2.1 s", "2.12 s", "2.2 s",
    "2.2 s", "2.29 s", "2.58 s"],
  "first_send": ["60 ms", "230 ms"],
  "pre_touch": "910 MiB/s",
  "host_boot": ["30 s", "60 s"],
  "operator_delay": ["60 s", "180 s"],
  "first_registration_lost": "5%"
})";
constexpr const char* kInstantTiming = R"({
  "source": "instant", "broker_start": "0 s", "broker_stop": "0 s", "name_server_start": "0 s",
  "pre_touch": "instant", "host_boot": "0 s", "operator_delay": "0 s", "timers": "fresh",
  "first_registration_lost": "0%", "first_send": "0 s"
})";
constexpr std::size_t kTimeSamplesMax = 1'000;
constexpr Duration kTimeSampleMax = Duration::s(24 * 3'600);

TimeSamples read_samples(const JsonAt& json) {
  TimeSamples samples;
  const auto add = [&samples](const JsonAt& item) {
    samples.push_back(item.duration());
    if (samples.back() > kTimeSampleMax) item.refuse("must be at most 24 h");
  };
  if (!json.is_array()) {
    add(json);
    return samples;
  }
  if (const std::size_t count = json.items().size(); count == 0 || count > kTimeSamplesMax) {
    json.refuse(R"(must be a time, or a list of 1 to 1000 times such as ["4 s", "6 s"])");
  }
  json.each_item(add);
  std::ranges::sort(samples);
  return samples;
}

std::int64_t read_pre_touch(const JsonAt& json) {
  if (json.any_text() == "instant") return 0;
  const std::int64_t rate = json.bytes_per_second();
  if (rate < (1 << 20)) json.refuse("must be at least 1 MiB/s, or instant");
  return rate;
}

std::int64_t read_full_check(const JsonAt& json) {
  const std::int64_t rate = json.bytes_per_second();
  if (rate < (1 << 20)) json.refuse("must be at least 1 MiB/s");
  return rate;
}

}  // namespace

void open_timing(Json& scenario) {
  const auto timing = scenario.emplace("timing", "measured").first;
  if (*timing == "measured") *timing = Json::object();
  if (*timing == "instant") *timing = Json::parse(kInstantTiming);
}

void fill_timing(Json& scenario) {
  static const Json defaults = Json::parse(kDefaultTiming);
  open_timing(scenario);
  Json& timing = scenario["timing"];
  if (!timing.is_object()) return;
  if (timing.contains("broker_start") || timing.contains("broker_stop")) {
    timing.emplace("source", "set by the scenario");
  }
  for (const auto& member : defaults.items()) timing.emplace(member.key(), Json(member.value()));
}

void read_timing(const JsonAt& json, TimingProfile& timing) {
  if (!json.is_object()) {
    if (json.any_text() != "legacy") {
      json.refuse(
          R"(must be "measured", "instant", "legacy" or an object; for a file, use --timing FILE)");
    }
    timing.legacy = true;
    timing.fresh_timers = true;
    return;
  }
  check_stated_format(json, kTimingFormat);  // A profile can be pasted into a scenario.
  json.allow_only({"format", "source", "broker_start", "broker_stop", "name_server_start",
                   "pre_touch", "host_boot", "operator_delay", "first_registration_lost",
                   "first_send", "full_check", "timers"});
  json.with("timers", [&timing](const JsonAt& timers) {
    timing.fresh_timers = read_choice(timers, {"random", "fresh"}, "") == "fresh";
  });
  json.read("source", timing.source, &JsonAt::text);
  json.read("broker_start", timing.broker_start, read_samples);
  json.read("broker_stop", timing.broker_stop, read_samples);
  json.read("name_server_start", timing.name_server_start, read_samples);
  json.read("first_send", timing.first_send, read_samples);
  json.read("pre_touch", timing.pre_touch_bytes_per_second, read_pre_touch);
  json.read("full_check", timing.full_check_bytes_per_second, read_full_check);
  json.read("host_boot", timing.host_boot, read_samples);
  json.read("operator_delay", timing.operator_delay, read_samples);
  json.read("first_registration_lost", timing.first_registration_lost_percent, &JsonAt::percent);
}

std::vector<PathSetting> timing_settings(const std::string& file, const std::string& text) {
  const Source source{file, utf8_text(text)};
  const Json json = parse_versioned(source, kTimingFormat);
  Problems problems(source);
  const JsonAt root(problems, json);
  root.attempt([&root] {
    if (!root.is_object())
      root.refuse("must be an object, as drydock confirm --save-profile writes");
    TimingProfile checked;
    read_timing(root, checked);
  });
  problems.throw_if_any();
  std::vector<PathSetting> settings;
  for (const auto& member : json.items()) {
    const Json& value = member.value();
    settings.push_back(
        {"timing/" + member.key(), value.is_string() ? value.get<std::string>() : value.dump()});
  }
  return settings;
}

}  // namespace drydock::scenarios
