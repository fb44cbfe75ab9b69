#include "tools/validate/latency.hpp"

#include <algorithm>

#include "engine/types/present.hpp"
#include "reports/record/numbers.hpp"
#include "sim/profiles/builtin_profiles.hpp"

namespace drydock::validate {
namespace {

// A command is repeated for this long, within the limits on the number of samples.
constexpr Duration kTimePerCommand = Duration::ms(500);
constexpr std::size_t kSamplesMin = 5;
constexpr std::size_t kSamplesMax = 1000;

struct Measurement {
  const char* name;
  std::optional<sim::ProfileKey> key;
  const char* preparation;  // A script that runs before each sample.
  const char* command;      // A # stands for a block that changes with each sample.
};

constexpr Measurement kMeasurements[] = {
    {"4 KiB write", sim::ProfileKey::write_latency, "", "write # 1"},
    {"4 KiB read", sim::ProfileKey::read_latency, "", "read #"},
    {"flush", sim::ProfileKey::flush_latency, "A write 0 1", "flush"},
    {"report", std::nullopt, "", "generation"},
    {"preempt-and-abort", std::nullopt, "A wipe; B register 2; B acquire 2 WE; A register 1",
     "abort 1 2 WE"},
};

Task<Latency> measure(Session& session, const Measurement& what) {
  Latency latency{.command = what.name, .key = what.key};
  std::vector<std::int64_t>& samples = latency.samples_ns;
  const MonotonicTime end = session.now() + kTimePerCommand;
  while (samples.size() < kSamplesMin || (samples.size() < kSamplesMax && session.now() < end)) {
    std::string line = std::string("A time ") + what.command;
    const std::size_t block = line.find('#');
    if (block != std::string::npos)
      line.replace(block, 1, std::to_string(samples.size() * 37 % 1024));
    const std::optional<WrongAnswer> unprepared = co_await session.expect(what.preparation);
    const std::string answer = co_await session.run(line);
    const std::optional<std::int64_t> ns = number_in(answer);
    if (unprepared || !ns) break;
    samples.push_back(*ns);
  }
  co_return latency;
}

std::vector<sim::LatencyPoint> points_of(const std::vector<std::int64_t>& samples_ns) {
  const sim::Stamp stamp{sim::Evidence::measured,
                         "validate device, " + reports::counted(std::ssize(samples_ns), "command")};
  std::vector<sim::LatencyPoint> points;
  for (const std::int64_t percent : {0, 50, 90, 99, 100}) {
    points.push_back({percent * 10'000, reports::quantile(samples_ns, percent), stamp});
  }
  return points;
}

}  // namespace

Task<std::vector<Latency>> measure_latencies(Session& session) {
  co_await session.reset();
  std::vector<Latency> latencies;
  for (const Measurement& what : kMeasurements) {
    Latency latency = co_await measure(session, what);
    latencies.push_back(std::move(latency));
  }
  co_return latencies;
}

sim::Profile measured_profile(const std::vector<Latency>& latencies, std::int64_t block_bytes) {
  using enum sim::ProfileKey;
  sim::Profile profile = *sim::builtin_profile("local-nvme");
  const sim::Stamp copied{sim::Evidence::assumed, "as in local-nvme"};
  for (std::optional<sim::ProfileValue>& value : profile.values) {
    if (!value) continue;
    value->stamp = copied;
    for (sim::LatencyPoint& point : value->points) point.stamp = copied;
  }
  for (const Latency& latency : latencies) {
    if (!latency.key || latency.samples_ns.empty()) continue;
    present(profile[*latency.key]).points = points_of(latency.samples_ns);
  }
  present(profile[placement]).word = "remote";
  present(profile[placement]).stamp = {sim::Evidence::assumed, "two hosts share the device"};
  present(profile[logical_block]).low = block_bytes;
  present(profile[logical_block]).stamp = {sim::Evidence::measured, "reported by the device"};
  present(profile[atomic_write]).low = block_bytes;
  present(profile[atomic_write]).stamp = {sim::Evidence::assumed, "one logical block"};
  return profile;
}

}  // namespace drydock::validate
