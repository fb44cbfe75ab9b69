#include "tools/confirm/real_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/types/present.hpp"
#include "reports/render/json.hpp"
#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/world_linux/linux_runner.hpp"
#include "scenarios/src/world_linux/linux_support.hpp"
#include "tools/batch/runs.hpp"
#include "tools/support/exit_status.hpp"

namespace drydock::cli {
namespace {

using scenarios::ProcessTime;

// This covers the start of the servers and the checkers.
constexpr Duration kBeyondPhases = Duration::s(600);
// The time limit for writing and recovering an aged store assumes this speed.
constexpr std::int64_t kSlowestStoreBytesPerSecond = 10'000'000;

std::string real_run_to_json(const scenarios::RocketMqRun& run) {
  nlohmann::json times = nlohmann::json::array();
  for (const ProcessTime& time : run.times)
    times.push_back({time.step, time.first, time.time.count_ns()});
  return times.dump() + "\n" + reports::run_to_json(run.result);
}

scenarios::RocketMqRun real_run_of(const Answer& answer, std::uint64_t seed) {
  if (answer.crashed) return {run_of(answer, seed), {}};
  const std::size_t line_end = answer.text.find('\n');
  scenarios::RocketMqRun run{reports::run_from_json(answer.text.substr(line_end + 1)), {}};
  for (const nlohmann::json& time : nlohmann::json::parse(answer.text.substr(0, line_end))) {
    run.times.push_back({time.at(0), time.at(1), Duration::ns(time.at(2).get<std::int64_t>())});
  }
  return run;
}

}  // namespace

scenarios::Cell with_longer_warm_up(const scenarios::Experiment& experiment, scenarios::Cell cell,
                                    Duration delay) {
  auto drill = std::make_shared<scenarios::Drill>(drill_of(experiment, cell));
  scenarios::PhaseSpec& warm = drill->phases.warm;
  warm.at_most = warm.at_most + delay;
  warm.then = warm.then + delay;
  for (scenarios::ProducerSpec& producer : drill->producers) {
    if (auto& thin = producer.thin)
      thin = {thin->rate_per_second, thin->full_from + delay, thin->full_to + delay};
  }
  cell.variant = std::move(drill);
  return cell;
}

// Multiples of the golden ratio spread any series of consecutive seeds evenly over the interval.
Duration fault_delay_of(std::uint64_t seed, Duration spread) {
  constexpr std::uint64_t kGoldenFraction = 0x9e37'79b9'7f4a'7c15;
  const auto fraction = static_cast<std::int64_t>((seed * kGoldenFraction) >> 48);
  return Duration::ms((spread.count_ms() * fraction) >> 16);
}

RealRuns::RealRuns(std::optional<scenarios::RocketMqInstall> install, const std::string& images)
    : install_(std::move(install)), scratch_(images) {
  if (!install_) return;
  scenarios::prepare_rocketmq(*install_, scratch_);
  measured_.source = fmt::format("measured by drydock confirm on RocketMQ {}", install_->version);
}

reports::RunResult RealRuns::run(const scenarios::Experiment& experiment,
                                 const scenarios::Cell& cell, std::uint64_t seed, Duration delay) {
  const scenarios::Cell delayed = with_longer_warm_up(experiment, cell, delay);
  WorkerPool pool(
      1, scenarios::run_time_of(experiment, delayed).at_most + kBeyondPhases,
      [&](std::uint64_t, const WorkerPool::NextParts&) {
        if (!install_)
          return real_run_to_json({run_on_linux(experiment, delayed, seed, scratch_), {}});
        return real_run_to_json(
            scenarios::run_on_rocketmq(experiment, delayed, seed, scratch_, *install_));
      });
  scenarios::RocketMqRun made;
  if (!pool.run(1, [&](std::uint64_t, const Answer& answer) { made = real_run_of(answer, seed); }))
    throw Interrupted();
  const bool pre_touch =
      std::ranges::any_of(delayed.variant->brokers,
                          [](const scenarios::BrokerSpec& broker) { return broker.jvm.pre_touch; });
  for (const ProcessTime& time : made.times) keep(time, pre_touch);
  return std::move(made.result);
}

Duration RealRuns::recover(const scenarios::Experiment& experiment, const scenarios::Cell& cell) {
  const std::int64_t bytes = drill_of(experiment, cell).store->disk_bytes();
  WorkerPool pool(1, kBeyondPhases + Duration::s(bytes / kSlowestStoreBytesPerSecond),
                  [&](std::uint64_t, const WorkerPool::NextParts&) -> std::string {
                    try {
                      return std::to_string(scenarios::recover_on_rocketmq(
                                                experiment, cell, scratch_, present(install_))
                                                .count_ns());
                    } catch (const std::exception& error) {
                      return std::string(": ") + error.what();
                    }
                  });
  std::string text;
  const auto take = [&text](std::uint64_t, const Answer& answer) {
    text = answer.crashed ? ": " + run_of(answer, 0).note : answer.text;
  };
  if (!pool.run(1, take)) throw Interrupted();
  if (text.starts_with(':')) throw std::runtime_error("the recovery on RocketMQ failed" + text);
  return Duration::ns(std::stoll(text));
}

// An outage includes a broker's restart under load, so its first start is not a sample. Neither is
// a start with pre-touch, because the simulator adds that time itself.
void RealRuns::keep(const ProcessTime& time, bool pre_touch) {
  const auto insert = [&](scenarios::TimeSamples& samples) {
    samples.insert(std::ranges::upper_bound(samples, time.time), time.time);
  };
  if (time.step == ProcessTime::Step::broker_stop) return insert(measured_.broker_stop);
  if (time.step == ProcessTime::Step::name_server_start) return insert(measured_.name_server_start);
  if (!time.first && !pre_touch) insert(measured_.broker_start);
}

std::optional<scenarios::TimingProfile> RealRuns::profile() const {
  const bool complete = !measured_.broker_start.empty() && !measured_.broker_stop.empty() &&
                        !measured_.name_server_start.empty();
  return complete ? std::optional(measured_) : std::nullopt;
}

}  // namespace drydock::cli
