#include "tools/library/plan_generator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "faults/nemesis/early_steps.hpp"
#include "faults/plan/catalogue.hpp"
#include "tools/library/test_run.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock::library {
namespace {

using faults::FaultKind;
using faults::Subject;

constexpr std::uint64_t kFirstRuns = 9;
constexpr int kPlanFaultsMax = 100;
constexpr Duration kAtOnce = Duration::us(20);  // Calls this close have no wait between them.

// Under these kinds, disks keep their guarantees and clocks their rate.
constexpr std::array kDefaultKinds = {FaultKind::process_kill,  FaultKind::host_power_loss,
                                      FaultKind::process_pause, FaultKind::net_partition,
                                      FaultKind::net_delay,     FaultKind::net_reset,
                                      FaultKind::disk_hang,     FaultKind::disk_slow};
constexpr std::array kFurtherKinds = {
    FaultKind::host_panic,  FaultKind::host_pause,      FaultKind::host_destroy,
    FaultKind::disk_error,  FaultKind::disk_fill,       FaultKind::disk_cut,
    FaultKind::disk_wipe,   FaultKind::fs_read_only,    FaultKind::clock_step,
    FaultKind::clock_drift, FaultKind::operator_restart};

FaultKind generated_kind(const std::string& call, const std::string& name) {
  std::vector<std::string_view> known;
  using Kinds = std::span<const FaultKind>;
  for (const Kinds kinds : {Kinds(kDefaultKinds), Kinds(kFurtherKinds)}) {
    for (const FaultKind kind : kinds) {
      if (known.emplace_back(name_of(kind)) == name) return kind;
    }
  }
  misuse(fmt::format("{}: the fault '{}' cannot be generated; choose from {}", call, name,
                     fmt::join(known, ", ")));
}

// Returns what a fault hits if it begins at a crash point of this program.
std::string target_at(FaultKind kind, const std::string& program,
                      const scenarios::Drill& topology) {
  return entry_of(kind).subject == Subject::process ? program : host_named(topology, program);
}

template <class Items>
auto one_of(RandomStream& random, const Items& items) {
  return items[random.below(items.size())];
}

// Returns a length between `longest` / 2^`octaves` and `longest`. Each octave is equally likely.
Duration draw_length(RandomStream& random, Duration longest, std::uint64_t octaves) {
  const std::int64_t high = std::max<std::int64_t>(longest.count_us() >> random.below(octaves), 2);
  return Duration::us(random.between(high / 2, high));
}

}  // namespace

PlanGenerator::PlanGenerator(const std::string& call, const SimTest& test,
                             const SearchOptions& options)
    : max_faults_(options.max_faults) {
  check_can_run(call, test);
  if (max_faults_ < 1 || max_faults_ > kPlanFaultsMax)
    misuse(fmt::format("{}: max_faults must be between 1 and {}", call, kPlanFaultsMax));
  for (const std::string& name : options.faults) kinds_.push_back(generated_kind(call, name));
  if (kinds_.empty()) kinds_.assign(kDefaultKinds.begin(), kDefaultKinds.end());

  learn(run_test(test, FaultPlan()));
  std::erase_if(kinds_, [this](FaultKind kind) { return targets_of(kind).empty(); });
  window_ = first_runs_.front()->phases.faults;
  for (const sim::EventRecord& event : first_runs_.front()->events) {
    if (EventKind(event.kind) == EventKind::resume && event.time_ns < window_.count_ns())
      busy_ns_.push_back(event.time_ns);
  }
  for (std::uint64_t seed = 1; seed < kFirstRuns && !first_runs_.back()->abandoned; ++seed)
    learn(run_test(test, of_seed(seed)));
}

void PlanGenerator::learn(std::shared_ptr<const RunRecord> run) {
  for (const auto& [point, count] : run->crash_points) {
    if (count > 0) crash_points_[point] = std::max(crash_points_[point], count);
  }
  first_runs_.push_back(std::move(run));
}

std::vector<std::string> PlanGenerator::targets_of(FaultKind kind) const {
  const Subject subject = entry_of(kind).subject;
  std::vector<std::string> targets;
  if (subject == Subject::links) {
    for (const scenarios::HostSpec& host : topology().hosts) targets.push_back(host.name);
    if (targets.size() == 1) targets.clear();
    return targets;
  }
  const bool needs_own_disk = subject == Subject::files || kind == FaultKind::disk_fill;
  const bool needs_disk = needs_own_disk || subject == Subject::disk;
  for (const auto& [name, host] : first_runs_.front()->restartable) {
    if (needs_disk && disk_of(topology(), host) == nullptr) continue;
    if (needs_own_disk && shared_disk_of(topology(), host) != nullptr) continue;
    targets.push_back(subject == Subject::process ? name : host);
  }
  return targets;
}

// A test that does all its work in a few milliseconds must get its faults there too.
Duration PlanGenerator::draw_time(RandomStream& random) const {
  std::int64_t ns = random.between(0, window_.count_ns() - 1);
  if (!busy_ns_.empty() && random.chance(1, 2)) {
    const std::size_t i = random.below(busy_ns_.size());
    ns = random.between(busy_ns_[i], busy_ns_[std::min(i + 1, busy_ns_.size() - 1)]);
  }
  return Duration::us(ns / 1'000);
}

void PlanGenerator::draw_trigger(RandomStream& random, const faults::Plan& earlier,
                                 faults::Fault& fault) const {
  std::vector<decltype(crash_points_)::value_type> points;
  for (const auto& point : crash_points_) {
    if (fault.on.value == target_at(fault.kind, point.first.first, topology()))
      points.push_back(point);
  }
  if (!points.empty() && random.chance(2, 5)) {
    const auto [point, count] = one_of(random, points);
    fault.on.value = point.first;
    const std::uint64_t latest = random.chance(1, 4) ? std::min<std::uint64_t>(count, 3) : count;
    fault.when = faults::AtCrashPoint{.occurrence = 1 + random.below(latest),
                                      .own_name = faults::PointName(point.second)};
  } else if (!earlier.faults.empty() && random.chance(1, 2)) {
    // These hit a recovery, or two replicas at nearly the same time.
    faults::AfterFault after{.index = earlier.faults.size() - 1};
    if (earlier.faults.back().lasts && random.chance(1, 2))
      after.edge = faults::AfterFault::Edge::end;
    after.delay = draw_length(random, window_ / 4, 12);
    fault.when = after;
  } else {
    fault.when = faults::AtTime{draw_time(random)};
  }
}

void PlanGenerator::draw_members(RandomStream& random, faults::Fault& fault) const {
  const auto has = [&fault](std::string_view member) { return takes(fault.kind, member); };
  const std::int64_t sign = random.chance(1, 2) ? 1 : -1;
  if (is_taken_back(fault.kind)) {
    const std::uint64_t octaves = random.chance(1, 2) ? 4 : 11;
    fault.lasts = draw_length(random, window_, octaves);
  }
  if (has("from") && topology().hosts.size() > 2 && random.chance(1, 2)) {
    std::vector<std::string> others = targets_of(fault.kind);
    std::erase(others, host_named(topology(), fault.on.value));
    fault.separation.from = faults::Selector{.value = one_of(random, others)};
  }
  if (has("direction") && random.chance(1, 2)) {
    fault.separation.direction =
        sign > 0 ? faults::CutDirection::incoming : faults::CutDirection::outgoing;
  }
  if (has("latency")) fault.parameters.link.latency = draw_length(random, window_ / 4, 8);
  if (has("loss") && random.chance(1, 3))
    fault.parameters.link.loss_percent = random.between(1, 30);
  if (has("part") && random.chance(1, 2))
    fault.trouble.part = faults::DiskPart(random.below(faults::kPartsOfEveryDisk));
  if (has("factor")) fault.trouble.factor = one_of(random, std::array{10, 100});
  if (has("times")) fault.trouble.times = random.between(0, 2);
  if (has("late_by") && random.chance(1, 2))
    fault.trouble.late_by = draw_length(random, window_ / 2, 6);
  if (has("by")) fault.parameters.step = draw_length(random, Duration::s(3'600), 16) * sign;
  if (has("ppm")) fault.parameters.drift_ppm = random.between(1'000, faults::kDriftPpmMax) * sign;
}

FaultPlan PlanGenerator::of_seed(std::uint64_t seed) const {
  if (seed < first_runs_.size()) return first_runs_[seed]->plan;
  if (kinds_.empty()) return {.seed = seed};
  RandomStream random(seed, "own-code/plan");
  // Each plan uses a few kinds, so that bugs that need one kind twice are not crowded out.
  std::vector<FaultKind> swarm = kinds_;
  random.shuffle(std::span(swarm));
  swarm.resize(std::min<std::size_t>(swarm.size(), 1 + random.below(3)));
  // The first runs must show recoveries.
  if (seed < kFirstRuns && seed % 2 == 0) {
    for (const FaultKind kind : {FaultKind::process_kill, FaultKind::host_power_loss}) {
      if (std::ranges::count(kinds_, kind) > 0) swarm.assign(1, kind);
    }
  }
  faults::Plan plan;
  for (std::int64_t count = random.between(1, max_faults_); count > 0; --count) {
    faults::Fault fault{.kind = one_of(random, swarm)};
    // Generate at most one disk.slow. Slowdowns multiply and a command keeps its delay, so several
    // could outlast the healing phase.
    if (fault.kind == FaultKind::disk_slow &&
        std::ranges::count(plan.faults, fault.kind, &faults::Fault::kind) > 0)
      continue;
    fault.on.value = one_of(random, targets_of(fault.kind));
    draw_trigger(random, plan, fault);
    draw_members(random, fault);
    plan.faults.push_back(std::move(fault));
  }
  add_early_steps(plan, seed);
  return plan_of(seed, plan);
}

std::optional<FaultPlan> PlanGenerator::follow_up(const RunRecord& run) const {
  if (std::ssize(run.faults.faults) >= max_faults_) return std::nullopt;
  RandomStream random(run.plan.seed, "own-code/follow-up");
  std::vector<faults::Fault> candidates;
  for (const auto& [point, count] : run.crash_points) {
    if (count == 0 || crash_points_.contains(point)) continue;
    const faults::AtCrashPoint when{.occurrence = 1 + random.below(count),
                                    .own_name = faults::PointName(point.second)};
    for (const FaultKind kind : kinds_) {
      const std::string target = target_at(kind, point.first, topology());
      if (kind == FaultKind::disk_slow || std::ranges::count(targets_of(kind), target) == 0)
        continue;
      candidates.push_back({.kind = kind, .on = {.value = point.first}, .when = when});
    }
  }
  if (candidates.empty()) return std::nullopt;
  faults::Plan plan = run.faults;
  draw_members(random, plan.faults.emplace_back(one_of(random, candidates)));
  add_early_steps(plan, run.plan.seed);
  return plan_of(run.plan.seed, plan);
}

std::optional<FaultPlan> PlanGenerator::crash_at_file_call(const RunRecord& run) const {
  const auto kind = std::ranges::count(kinds_, FaultKind::host_power_loss) > 0
                        ? FaultKind::host_power_loss
                        : FaultKind::host_panic;
  if (run.file_calls.empty() || std::ranges::count(kinds_, kind) == 0) return std::nullopt;
  RandomStream random(run.plan.seed, "own-code/crash-at-file-call");
  const std::size_t index = random.below(run.file_calls.size());
  const RunRecord::FileCall& call = run.file_calls[index];
  const std::string host = host_named(topology(), call.program());
  if (std::ranges::count(targets_of(kind), host) == 0) return std::nullopt;
  faults::Fault crash{.kind = kind,
                      .on = {.value = host},
                      .when = faults::AtTime{Duration::us(call.time_ns / 1'000 + 1)}};
  // Unlike a time, a crash point stays at its call when shrinking removes earlier faults.
  if (index + 1 < run.file_calls.size()) {
    const RunRecord::FileCall& next = run.file_calls[index + 1];
    if (next.program() == call.program() && next.time_ns - call.time_ns < kAtOnce.count_ns()) {
      crash.on.value = call.program();
      crash.when = faults::AtCrashPoint{.occurrence = next.occurrence,
                                        .own_name = faults::PointName(next.point->second)};
    }
  }
  draw_members(random, crash);
  while (crash.parameters.first.empty()) crash.parameters.first = faults::draw_early_steps(random);
  faults::Plan plan = run.faults;
  if (std::ssize(plan.faults) >= max_faults_) plan.faults.pop_back();
  plan.faults.push_back(std::move(crash));
  return plan_of(run.plan.seed, plan);
}

}  // namespace drydock::library
