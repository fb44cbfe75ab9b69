#include "tools/batch/branches.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <numeric>
#include <tuple>

#include "scenarios/src/traced/drill_node.hpp"
#include "tools/batch/snapshot_holder.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {

struct KeptSnapshot {
  KeptSnapshot(const WantedRun& first, bool keeps_log)
      : holder(*first.experiment, *first.cell, first.seed, keeps_log) {}

  SnapshotHolder holder;
  std::chrono::steady_clock::time_point started = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point used = started;
  std::int64_t users = 0;   // The runs that use it now.
  bool is_ready = false;    // Its beginning is over.
  bool is_awaited = false;  // A run of the current batch will need it.
};

namespace {

// `shrink` tries up to three steps at once, and continues from one of them.
constexpr std::int64_t kSpareSnapshotsMax = 3;

// The digest of a beginning, its seed, and whether its log is kept.
using BeginningKey = std::tuple<std::string, std::uint64_t, bool>;

struct CommandSnapshots {
  pid_t process = ::getpid();
  std::map<BeginningKey, std::shared_ptr<KeptSnapshot>> kept;
  bool lacks_memory = false;
  Duration cpu_of_branches;  // It grows only in a worker.
};

CommandSnapshots& snapshots() {
  static CommandSnapshots all;
  return all;
}

// "all" is for tests. It lets runs of the model branch too, although that does not pay.
std::string_view wanted_snapshots() {
  const char* const variable = std::getenv("DRYDOCK_SNAPSHOTS");
  const std::string_view text = variable == nullptr ? "" : variable;
  if (text.empty() || text == "off" || text == "all") return text;
  throw scenarios::InputError(printable(
      fmt::format("DRYDOCK_SNAPSHOTS: '{}' is not valid; use off, or unset the variable", text)));
}

BeginningKey key_of(const WantedRun& run, bool keeps_log) {
  return {beginning_of(*run.experiment, *run.cell),
          seed_of_beginning(*run.experiment, *run.cell, run.seed), keeps_log};
}

std::vector<std::uint64_t> groups_of(const std::vector<WantedRun>& runs) {
  std::map<const scenarios::Cell*, std::string> digests;
  std::map<std::pair<std::string, std::uint64_t>, std::uint64_t> numbers;
  std::vector<std::uint64_t> groups;
  for (const WantedRun& run : runs) {
    std::string& digest = digests[run.cell];
    if (digest.empty()) digest = beginning_of(*run.experiment, *run.cell);
    const std::uint64_t seed = seed_of_beginning(*run.experiment, *run.cell, run.seed);
    groups.push_back(numbers.try_emplace({digest, seed}, numbers.size()).first->second);
  }
  return groups;
}

// A beginning that nobody waits for may hang. Of the others, the latest ones stay.
void drop_spare_snapshots() {
  auto& kept = snapshots().kept;
  std::erase_if(kept, [](const auto& entry) {
    return entry.second->users == 0 &&
           (!entry.second->is_ready || entry.second->holder.has_ended());
  });
  const auto rank = [](const auto& entry) {
    const KeptSnapshot& each = *entry.second;
    return std::tuple(each.users > 0 || each.is_awaited, each.used);
  };
  const auto is_spare = [&rank](const auto& entry) { return !std::get<0>(rank(entry)); };
  while (std::ranges::count_if(kept, is_spare) > kSpareSnapshotsMax)
    kept.erase(std::ranges::min_element(kept, {}, rank));
}

}  // namespace

bool may_branch(const scenarios::Experiment& experiment) {
  return runs_real_code(experiment) ||
         (experiment.world().virtual_time && wanted_snapshots() == "all");
}

Branches::Branches(std::vector<WantedRun> runs, BranchOptions options)
    : options_(options), groups_(groups_of(runs)) {
  run_at_ = [runs = std::move(runs)](std::uint64_t number) { return runs.at(number); };
  plan();
}

Branches::Branches(std::vector<std::uint64_t> groups, RunAt run_at, BranchOptions options)
    : run_at_(std::move(run_at)), options_(options), groups_(std::move(groups)) {
  plan();
}

Branches::~Branches() {
  while (!running_.empty()) end(running_.begin()->first, false);
  for (const auto& [key, snapshot] : snapshots().kept) snapshot->is_awaited = false;
  drop_spare_snapshots();
}

// It takes as many groups as there are jobs, and gives each of those a turn until all have run.
void Branches::plan() {
  // A log of system calls belongs to one run, from its start.
  if (wanted_snapshots() == "off" || scenarios::wants_call_logs())
    run_at_ = [](std::uint64_t) { return std::nullopt; };
  std::map<std::uint64_t, std::uint64_t> arrivals;
  std::vector<std::pair<std::uint64_t, std::int64_t>> places;
  for (const std::uint64_t group : groups_) {
    const std::uint64_t arrival = arrivals.try_emplace(group, arrivals.size()).first->second;
    places.emplace_back(arrival / static_cast<std::uint64_t>(options_.jobs), unrun_[group]++);
  }
  order_.resize(groups_.size());
  std::ranges::iota(order_, 0);
  std::ranges::stable_sort(order_, {}, [&places](std::uint64_t number) { return places[number]; });
  for (const auto& [group, runs] : unrun_) {
    if (runs == 1) single_groups_.insert(group);
  }
  untouched_groups_ = std::ssize(unrun_) - std::ssize(single_groups_);
}

void Branches::start(std::uint64_t number) {
  Running& running = running_[number] = {.since = Clock::now()};
  const bool is_awaited = --unrun_[groups_.at(number)] > 0;
  const std::optional<WantedRun> run = run_at_(number);
  if (!run || snapshots().lacks_memory) return;
  auto& kept = snapshots().kept;
  const BeginningKey key = key_of(*run, options_.keeps_log);
  if (!kept.contains(key)) {
    if (!is_awaited && !options_.more_follow) return;
    try {
      kept.emplace(key, std::make_shared<KeptSnapshot>(*run, options_.keeps_log));
    } catch (const std::runtime_error& obstacle) {
      return fmt::print(stderr, "drydock: a run starts cold, because of {}\n", obstacle.what());
    }
  }
  running.snapshot = kept.at(key);
  if (is_awaited && !running.snapshot->is_awaited) --untouched_groups_;
  running.snapshot->is_awaited = is_awaited;
  running.snapshot->used = running.since;
  ++running.snapshot->users;
}

void Branches::leave_beginning(std::uint64_t number) {
  Running& running = running_.at(number);
  if (running.snapshot == nullptr) return;
  running.since = Clock::now();
  if (!std::exchange(running.snapshot->is_ready, true))
    beginning_time_ = running.since - running.snapshot->started;
}

void Branches::end(std::uint64_t number, bool has_finished) {
  const Running ended = std::move(running_.extract(number).mapped());
  if (ended.snapshot != nullptr) --ended.snapshot->users;
  drop_spare_snapshots();
  if (!has_finished) {
    ++unrun_[groups_.at(number)];
    return;
  }
  single_groups_.erase(groups_.at(number));
  Mean& time = ended.snapshot == nullptr ? cold_time_ : branch_time_;
  time.sum += Clock::now() - ended.since;
  ++time.count;
  estimate_rest();
}

void Branches::estimate_rest() const {
  const std::int64_t left = std::ssize(groups_) - branch_time_.count - cold_time_.count;
  if (left <= 0) return;
  const Clock::duration branch = branch_time_.value_or(cold_time_.value_or({}));
  const Clock::duration cold = cold_time_.value_or(branch + beginning_time_);
  const std::int64_t singles = std::ssize(single_groups_);
  Clock::duration work = cold * singles + branch * (left - singles) +
                         beginning_time_ * std::max<std::int64_t>(untouched_groups_, 0);
  for (const auto& [number, running] : running_) {
    const Clock::duration passed = Clock::now() - running.since;
    if (running.snapshot == nullptr || running.snapshot->is_ready)
      work -= std::min(passed, single_groups_.contains(groups_.at(number)) ? cold : branch);
  }
  expect_time_per_run(work / std::min<std::int64_t>(options_.jobs, left) / left);
}

bool Branches::has_snapshot(std::uint64_t number) const {
  return running_.at(number).snapshot != nullptr;
}

std::int64_t Branches::memory_of(std::uint64_t number, Accuracy accuracy) const {
  const KeptSnapshot* const snapshot = running_.at(number).snapshot.get();
  if (snapshot == nullptr) return 0;
  return memory_of_family(snapshot->holder.process(), accuracy) / snapshot->users;
}

reports::RunResult run_from_snapshot(const scenarios::Experiment& experiment,
                                     const scenarios::Cell& cell, std::uint64_t seed,
                                     const scenarios::RunMeans& means) {
  const auto& kept = snapshots().kept;
  const auto found = kept.empty() || snapshots().lacks_memory || !may_branch(experiment) ||
                             means.verification != scenarios::Verification::none
                         ? kept.end()
                         : kept.find(key_of({&cell, seed, &experiment}, means.log != nullptr));
  if (found == kept.end()) return run_one(experiment, cell, seed, means);
  std::optional<BranchAnswer> answer = found->second->holder.ask(
      continuation_of(experiment, cell, seed), [&means] { means.further(1); });
  if (!answer) {
    means.further(1);
    return run_one(experiment, cell, seed, means);
  }
  snapshots().cpu_of_branches += answer->cpu;
  if (means.log != nullptr) *means.log = std::move(answer->log);
  return std::move(answer->run);
}

Duration cpu_of_snapshots() {
  Duration used = snapshots().cpu_of_branches;
  if (::getpid() != snapshots().process) return used;
  for (const auto& [key, snapshot] : snapshots().kept)
    used += cpu_of_family(snapshot->holder.process());
  return used;
}

std::int64_t memory_of_idle_snapshots() {
  std::int64_t bytes = 0;
  for (const auto& [key, snapshot] : snapshots().kept) {
    if (snapshot->users == 0)
      bytes += memory_of_family(snapshot->holder.process(), Accuracy::quick);
  }
  return bytes;
}

void drop_idle_snapshots() {
  std::erase_if(snapshots().kept, [](const auto& entry) { return entry.second->users == 0; });
}

void stop_using_snapshots() {
  if (!std::exchange(snapshots().lacks_memory, true))
    fmt::print(stderr,
               "drydock: further runs start cold, because a snapshot exceeds --max-memory\n");
  drop_idle_snapshots();
}

}  // namespace drydock::cli
