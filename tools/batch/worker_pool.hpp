// Worker processes: each takes a number, does the work for it, and answers with a text.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/types/time.hpp"
#include "tools/batch/process_family.hpp"

namespace drydock::cli {

class Branches;

// The answer to one number: the text, or how the worker ended without giving one.
struct Answer {
  bool crashed = false;
  std::string text;
  // Of a crash, the same for its like: "time-limit", "signal-11", "ensure-journal.cpp-120".
  std::string cause = {};

  bool out_of_memory() const { return cause == "out-of-memory"; }
};

// Workers are forked from this process, so they know everything that it knew, and live until the
// work is done. A crash costs the number that the worker had; another worker takes its place. So
// does work that never ends: its worker is killed if it takes more than `limit` of real time, which
// is looked at about once a second. Workers never outlive this process.
//
// This process and its workers share max_memory(). If they exceed it, the smallest workers are
// killed, and their work is repeated later with fewer workers. Work is answered as out of memory
// only if it exceeds the limit alone in a new worker, so the answers do not depend on `jobs`.
class WorkerPool {
 public:
  // Work on a number that has several parts says so when the next ones begin, `count` of them side
  // by side: they have `count` times `limit` from then on.
  using NextParts = std::function<void(int count)>;
  using Work = std::function<std::string(std::uint64_t number, const NextParts& next)>;
  using Done = std::function<void(std::uint64_t number, const Answer& answer)>;

  // `jobs` >= 1. `work` runs in the workers, `done` here.
  WorkerPool(int jobs, Duration limit, Work work)
      : jobs_(static_cast<std::size_t>(jobs)), limit_(limit), work_(std::move(work)) {}
  ~WorkerPool() { stop(); }
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  // Has the numbers 0 to count - 1 worked off; answers come in any order. False if the user
  // interrupted (SIGINT, SIGTERM); the workers are gone then. With `branches`, each number gets a
  // new worker, which knows the snapshots of that moment.
  bool run(std::uint64_t count, const Done& done, Branches* branches = nullptr);

 private:
  struct Worker {
    pid_t pid = -1;
    int to = -1;      // We write numbers.
    int from = -1;    // We read answers.
    int errors = -1;  // A file in memory, which is its standard error stream.
    bool busy = false;
    bool fresh = true;           // It has not answered yet, so it holds no memory of earlier work.
    std::int64_t inherited = 0;  // The memory that it shared with this process when it started.
    bool out_of_time = false;    // It has been killed for that.
    std::uint64_t number = 0;
    std::uint64_t parts = 1;                      // Side by side,
    std::chrono::steady_clock::time_point since;  // this time.
  };

  Worker start();
  [[noreturn]] void serve(int in, int out);
  std::size_t busy_count() const;
  // Gives work to as many workers as are allowed, and ends the others.
  void give_work();
  // Reads what a worker says: the answer, or that further parts begin (none then). If it ended
  // without an answer, finds out how; it also returns none if the work will be repeated.
  std::optional<Answer> take(Worker& worker);
  // Call this when `worker` has ended for lack of memory. Returns none if its work will be
  // repeated.
  std::optional<Answer> repeat_or_give_up(const Worker& worker, bool others_matter,
                                          std::string why);
  struct MemoryUse {
    std::int64_t room = 0;  // It is negative if the limit is exceeded.
    std::vector<std::pair<std::int64_t, Worker*>> sizes = {};
  };
  MemoryUse memory_use(Accuracy accuracy);
  // Starts the next work, and then passes the answer on.
  void report(std::uint64_t number, const Answer& answer, const Done& done);
  // Kills workers until the rest fit into the limit, and sets `next_look_`.
  void limit_memory(const Done& done);
  // Kills workers whose time is up; how they ended is found out as for a crash.
  void end_stuck_workers();
  Answer bury(Worker& worker);
  void stop();

  std::size_t jobs_;
  Duration limit_;
  Work work_;
  Branches* branches_ = nullptr;
  std::uint64_t next_ = 0;
  std::uint64_t count_ = 0;
  std::set<std::uint64_t> repeats_;  // Numbers whose workers ended for lack of memory.
  std::size_t allowed_ = 0;          // The number of workers that may be busy.
  std::uint64_t answers_ = 0;
  std::int64_t oom_kills_ = 0;                       // The machine's count when `run` began.
  std::chrono::steady_clock::time_point next_look_;  // When memory must be checked again.
  std::vector<Worker> workers_;                      // An entry without a process has the pid -1.
};

}  // namespace drydock::cli
