#include "scenarios/src/drill/timing.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "engine/types/file_format.hpp"
#include "engine/types/random_stream.hpp"

namespace drydock::scenarios {
namespace {

// Returns the time in seconds, with at most that many decimals.
std::string seconds_text(Duration time, int decimals) {
  std::string text = fmt::format("{:.{}f}", static_cast<double>(time.count_ns()) / 1e9, decimals);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text + " s";
}

}  // namespace

Duration draw_time(const TimeSamples& samples, std::uint64_t seed, const std::string& name) {
  if (samples.size() < 2) return longest(samples);
  RandomStream random(seed, "timing/" + name);
  const std::size_t lower = random.below(samples.size() - 1);
  return Duration::ns(random.between(samples[lower].count_ns(), samples[lower + 1].count_ns()));
}

Duration longest(const TimeSamples& samples) {
  return samples.empty() ? Duration() : samples.back();
}

Duration pre_touch_time(const TimingProfile& profile, std::int64_t heap_bytes) {
  if (profile.pre_touch_bytes_per_second == 0) return {};
  return Duration::ms(heap_bytes * 1'000 / profile.pre_touch_bytes_per_second);
}

std::string range_text(const TimeSamples& samples) {
  std::string high = seconds_text(longest(samples), 1);
  const std::string low = samples.empty() ? high : seconds_text(samples.front(), 1);
  return low == high ? high : low + " to " + high;
}

std::string text_of(const TimingProfile& profile) {
  nlohmann::ordered_json json = {{"format", kTimingFormat}, {"source", profile.source}};
  const auto put = [&json](const char* key, const TimeSamples& samples) {
    for (const Duration sample : samples) json[key].push_back(seconds_text(sample, 3));
  };
  put("broker_start", profile.broker_start);
  put("broker_stop", profile.broker_stop);
  put("name_server_start", profile.name_server_start);
  put("first_send", profile.first_send);
  put("host_boot", profile.host_boot);
  put("operator_delay", profile.operator_delay);
  if (profile.pre_touch_bytes_per_second > 0) {
    json["pre_touch"] = fmt::format("{} B/s", profile.pre_touch_bytes_per_second);
  }
  return json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

}  // namespace drydock::scenarios
