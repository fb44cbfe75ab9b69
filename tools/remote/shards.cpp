#include "tools/remote/shards.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <thread>

#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "tools/remote/engines.hpp"
#include "tools/remote/work_directory.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;
using ShardClock = std::chrono::steady_clock;

// The pause between two questions to the engine is a tenth of the time so far, within these limits.
constexpr std::chrono::milliseconds kPollMin(200);
constexpr std::chrono::seconds kPollMax(15);
// A controller that restarts must not end a night's work.
constexpr std::chrono::minutes kEngineOutageMax(5);
constexpr std::chrono::seconds kProgressEvery(2);

std::string first_line_in(const std::string& file) {
  std::ifstream in(file);
  std::string line;
  std::getline(in, line);
  return line;
}

void run_as_shard(const WorkDirectory& directory, const ShardedWork& work, int number, int count) {
  directory.create();
  if (const std::string difference = directory.difference(); !difference.empty()) {
    write_file(directory.file(number, "refused"), difference + "\n");
    throw InputError(fmt::format("{}: has shards with {}", directory.path(), difference));
  }
  if (directory.finished().contains(number)) return;
  const InterruptScope interrupts;
  ShardClock::time_point written;
  std::int64_t runs = 0;
  // Progress is only displayed, so it is written without a sync, and errors are ignored.
  const auto write_progress = [&] {
    std::ofstream(directory.file(number, "progress")) << runs << "\n";
    written = ShardClock::now();
  };
  const auto progress = [&](std::int64_t finished) {
    runs = finished;
    if (ShardClock::now() - written >= kProgressEvery) write_progress();
  };
  write_progress();
  const Shard shard{number, count, work.jobs.value_or(1), directory.partial_result(number),
                    progress};
  try {
    work.run(shard);
    if (interrupts.interrupted()) throw Interrupted();
    write_progress();
    directory.publish(shard.file, number);
  } catch (...) {
    directory.remove_files(std::filesystem::path(shard.file).filename());
    throw;
  }
}

// Shows the state of the shards on the standard error stream. On a terminal it is one line that
// changes. Elsewhere a line is added whenever a shard starts or ends.
class ShardDisplay {
 public:
  ShardDisplay() = default;
  ~ShardDisplay() { erase(); }
  ShardDisplay(const ShardDisplay&) = delete;
  ShardDisplay& operator=(const ShardDisplay&) = delete;

  void say(const std::string& label, const std::string& text) {
    erase();
    std::fputs(fmt::format("{:14}{}\n", label, printable(text)).c_str(), stderr);
  }

  void show(const std::string& shards, const std::string& runs) {
    if (terminal_) {
      const std::string line = printable(fmt::format("{:14}{}; {}", "shards", shards, runs));
      std::fprintf(stderr, "\r\033[K%s", line.substr(0, terminal_width() - 1).c_str());
    } else if (shards != shown_) {
      say("shards", shards + "; " + runs);
    }
    shown_ = shards;
  }

 private:
  void erase() const {
    if (terminal_) std::fputs("\r\033[K", stderr);
  }

  bool terminal_ = ::isatty(STDERR_FILENO) == 1;
  std::string shown_;
};

// Waits for the shards, and submits those that have no result and that the engine does not list.
class ShardCollector {
 public:
  ShardCollector(const WorkDirectory& directory, const ShardEngine& engine, int count,
                 const RemoteOptions& options, std::optional<std::int64_t> runs)
      : directory_(directory), engine_(engine), count_(count), options_(options), runs_(runs) {}

  void collect() {
    // Without this line, old results could be taken for new ones.
    if (const std::size_t kept = directory_.finished().size(); kept > 0) {
      display_.say("resumed",
                   fmt::format("with {} of {} from earlier; to start again, remove {}", kept,
                               reports::counted(count_, "shard"), path_word(directory_.path())));
    }
    try {
      while (!poll()) pause();
    } catch (const InputError&) {
      // Ctrl-C also ends a client that is running.
      if (!interrupts_.interrupted()) throw;
    }
    if (!interrupts_.interrupted()) return;
    display_.say("interrupted", "The shards continue. Repeat the command to resume, or run " +
                                    engine_.cancel_command());
    throw Interrupted();
  }

 private:
  // Returns true when there is nothing more to wait for.
  bool poll() {
    if (interrupts_.interrupted()) return true;
    // The queue is read first. A shard that ends in between is then in both, and not in neither.
    std::optional<ShardEngine::Queue> queue = ShardEngine::Queue();
    if (std::ssize(directory_.finished()) < count_) queue = read_queue();
    if (!queue) return false;
    const std::set<int> finished = directory_.finished();
    check_refusals(finished);
    std::set<int> missing;
    int queued = 0;
    for (int shard = 1; shard <= count_; ++shard) {
      if (finished.contains(shard)) continue;
      if (queue->shards.contains(shard)) {
        ++queued;
        attempts_.try_emplace(shard, 1);  // An earlier command may have submitted it.
      } else if (attempts_[shard] <= options_.retries) {
        missing.insert(shard);
      }
    }
    // The engines limit each job by itself, so a second job must wait until the limit has room.
    const bool has_room =
        queued == 0 || queued + std::ssize(missing) <= options_.max_running.value_or(count_);
    if (!missing.empty() && has_room) {
      submit(missing);
      return false;
    }
    refused_since_.reset();
    show(static_cast<int>(finished.size()), queued, *queue);
    if (queued == 0) check_all_finished(finished);
    return queued == 0;
  }

  // Returns nullopt while an engine that has answered before is unreachable.
  std::optional<ShardEngine::Queue> read_queue() {
    try {
      ShardEngine::Queue queue = engine_.queue();
      answered_ = ShardClock::now();
      return queue;
    } catch (const InputError& error) {
      if (!answered_ || ShardClock::now() - *answered_ > kEngineOutageMax) throw;
      display_.show("state unknown, retrying", error.what());
      return std::nullopt;
    }
  }

  // The engine has accepted a lost shard before, so a failure to submit it again may be an outage.
  // The next poll lists the jobs first, and thus finds one that was accepted despite the error.
  void submit(const std::set<int>& shards) {
    const bool again = attempts_[*shards.begin()] > 0;
    std::string job;
    try {
      job = engine_.submit(shards);
    } catch (const InputError& error) {
      if (!refused_since_) refused_since_ = ShardClock::now();
      if (!again || ShardClock::now() - *refused_since_ > kEngineOutageMax) throw;
      display_.show("not resubmitted, retrying", error.what());
      return;
    }
    refused_since_.reset();
    for (const int shard : shards) ++attempts_[shard];
    display_.say(again ? "resubmitted" : "submitted",
                 fmt::format("shard{} {} of {} as job {}", shards.size() == 1 ? "" : "s",
                             shard_list(shards), count_, job));
  }

  void check_refusals(const std::set<int>& finished) const {
    for (const int shard : directory_.shards_with("refused")) {
      if (finished.contains(shard)) continue;
      throw InputError(fmt::format(
          "shard {} has {}; give every node the same program and files, and repeat the command",
          shard, first_line_in(directory_.file(shard, "refused"))));
    }
  }

  void check_all_finished(const std::set<int>& finished) const {
    for (const auto& [shard, attempts] : attempts_) {
      if (finished.contains(shard)) continue;
      throw InputError(fmt::format(
          "shard {} did not finish in {}; {} of {} shards are kept for when you repeat the "
          "command; {}",
          shard, reports::counted(attempts, "attempt"), finished.size(), count_,
          engine_.log_hint(shard)));
    }
  }

  void show(int finished, int queued, const ShardEngine::Queue& queue) {
    const int running = std::min(queue.running, queued);
    std::string shards = fmt::format("{} of {} finished", finished, count_);
    if (running > 0) shards += fmt::format(", {} running", running);
    if (queued > running) {
      shards += fmt::format(", {} waiting", queued - running);
      if (!queue.reason.empty()) shards += " (" + queue.reason + ")";
    }
    std::int64_t runs = 0;
    for (const int shard : directory_.shards_with("progress")) {
      std::int32_t own = 0;
      std::ifstream(directory_.file(shard, "progress")) >> own;
      runs += own;
    }
    display_.show(shards, runs_
                              ? reports::count_text(runs) + " of " + reports::counted(*runs_, "run")
                              : reports::counted(runs, "run"));
  }

  void pause() const {
    const auto now = ShardClock::now();
    const auto end =
        now + std::clamp<ShardClock::duration>((now - started_) / 10, kPollMin, kPollMax);
    while (!interrupts_.interrupted() && ShardClock::now() < end) {
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
  }

  const WorkDirectory& directory_;
  const ShardEngine& engine_;
  int count_;
  const RemoteOptions& options_;
  std::optional<std::int64_t> runs_;
  InterruptScope interrupts_;
  ShardDisplay display_;
  std::map<int, int> attempts_;  // By shard.
  ShardClock::time_point started_ = ShardClock::now();
  std::optional<ShardClock::time_point> answered_;       // When the engine last listed its queue.
  std::optional<ShardClock::time_point> refused_since_;  // Since when submissions have failed.
};

ShardJob job_of(const RemoteOptions& options, const WorkDirectory& directory, int count,
                int cores) {
  for (const auto& [name, digest] : readers::files_read()) {
    std::error_code unknown;
    if (std::filesystem::is_regular_file(name, unknown) && !name.starts_with("/dev/std") &&
        !name.starts_with("/dev/fd/")) {
      continue;
    }
    throw InputError(name + ": the shards cannot read a pipe; save it as a file");
  }
  ShardJob job{directory.job_name(), directory.path(), options.arguments, cores,
               options.max_running};
  job.arguments.insert(job.arguments.end(),
                       {fmt::format("--jobs={}", cores), "--on=" + options.engine,
                        fmt::format("--shards={}", count), "--work=" + directory.path()});
  return job;
}

}  // namespace

std::optional<std::vector<std::string>> run_shards(const RemoteOptions& options,
                                                   const ShardedWork& work) {
  const auto count = static_cast<int>(
      std::clamp<std::int64_t>(work.runs.value_or(options.shards), 1, options.shards));
  WorkDirectory directory(options, count, work.extension);
  if (options.as_shard) {
    run_as_shard(directory, work, selected_shard(*options.as_shard, count), count);
    return std::nullopt;
  }
  const auto engine =
      shard_engine(options, job_of(options, directory, count, work.jobs.value_or(1)));
  if (const std::string difference = directory.difference(); !difference.empty()) {
    throw InputError(fmt::format("{}: has shards with {}; remove it, or give another --work",
                                 directory.path(), difference));
  }
  std::set<int> all;
  for (int shard = 1; shard <= count; ++shard) all.insert(shard);
  if (options.dry_run) {
    print(engine->job_text(all));
    return std::nullopt;
  }
  if (directory.finished() != all) engine->check_installed();
  directory.create();
  directory.lock();
  directory.remove_files(".refused");
  ShardCollector(directory, *engine, count, options, work.runs).collect();
  directory.remove_files(".part");
  std::vector<std::string> files;
  for (const int shard : all) files.push_back(directory.result(shard));
  return files;
}

}  // namespace drydock::cli
