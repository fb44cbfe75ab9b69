#include "tools/batch/worker_pool.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <new>
#include <stdexcept>

#include "scenarios/src/drill/units.hpp"
#include "tools/batch/branches.hpp"
#include "tools/batch/huge_pages.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/terminal.hpp"

// Only the build that tools/optimise trains has this function.
extern "C" [[gnu::weak]] void __gcov_dump();

namespace drydock::cli {
namespace {

// A worker ends with this exit status if an allocation fails.
constexpr int kAllocationFailed = 86;
// After workers were killed for their memory, one more is allowed after each of this many answers.
constexpr std::uint64_t kAnswersPerWorker = 4;
// Measuring the memory of snapshots is slow, so it is done at most this often.
constexpr int kSnapshotCheckMs = 50;

// All of `bytes`, or false if the other end is gone.
bool write_all(int descriptor, const char* bytes, std::size_t length) {
  while (length > 0) {
    const ssize_t written = ::write(descriptor, bytes, length);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes += written;
    length -= static_cast<std::size_t>(written);
  }
  return true;
}

// Exactly `length` bytes, or false if the other end is gone.
bool read_all(int descriptor, char* bytes, std::size_t length) {
  while (length > 0) {
    const ssize_t got = ::read(descriptor, bytes, length);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    bytes += got;
    length -= static_cast<std::size_t>(got);
  }
  return true;
}

// In front of everything that a worker says.
struct Heading {
  std::uint64_t parts = 0;   // Not 0: so many parts begin, and nothing follows.
  std::uint64_t length = 0;  // Of the answer that follows.
};

bool write_heading(int descriptor, const Heading& heading) {
  return write_all(descriptor, reinterpret_cast<const char*>(&heading), sizeof(heading));
}

[[noreturn]] void fail_system_call(const char* what) {
  throw std::runtime_error(std::string(what) + ": " + std::strerror(errno));
}

// Returns the descriptors with which the parent reads, and a worker writes, the worker's standard
// error. Before Linux 3.17, a pipe takes the file's place, and drops what exceeds its capacity.
std::array<int, 2> open_error_stream() {
  if (const int file = ::memfd_create("errors", 0); file >= 0) return {file, ::dup(file)};
  std::array<int, 2> ends = {};
  if (::pipe2(ends.data(), O_NONBLOCK) != 0) fail_system_call("pipe");
  return ends;
}

std::string content_of(int descriptor) {
  ::lseek(descriptor, 0, SEEK_SET);
  std::string text;
  std::array<char, 4096> piece = {};
  for (ssize_t count = 0; (count = ::read(descriptor, piece.data(), piece.size())) > 0;)
    text.append(piece.data(), static_cast<std::size_t>(count));
  return text;
}

// `status`: as of waitpid. `said`: on its standard error stream.
Answer crash_of(int status, const std::string& said) {
  std::string cause = WIFSIGNALED(status) ? "signal " + std::to_string(WTERMSIG(status))
                                          : "exit status " + std::to_string(WEXITSTATUS(status));
  std::string text = "its worker process ended with " + cause;
  if (const std::size_t at = said.rfind("ENSURE failed: "); at != said.npos) {
    const std::string line = said.substr(at, said.find('\n', at) - at);  // It ends with PATH:LINE.
    text += "; " + line;
    cause = "ensure " + line.substr(line.find_last_of("/ ") + 1);
  }
  std::ranges::replace_if(cause, [](char c) { return c == ' ' || c == ':'; }, '-');
  return {true, text, cause};
}

// While the pool works, a write to a dead worker must fail instead of raising SIGPIPE.
class IgnoredBrokenPipes {
 public:
  IgnoredBrokenPipes() : previous_(std::signal(SIGPIPE, SIG_IGN)) {}
  ~IgnoredBrokenPipes() { std::signal(SIGPIPE, previous_); }

 private:
  void (*previous_)(int);
};

// Makes the kernel kill this process when its parent ends, even if the parent is killed.
void end_with_parent(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(0);  // The parent ended before the call above.
}

}  // namespace

void WorkerPool::serve(int in, int out) {
  // The terminal sends its interrupt to everybody; the parent alone decides what it means.
  std::signal(SIGINT, SIG_IGN);
  std::signal(SIGHUP, SIG_IGN);
  std::signal(SIGTERM, SIG_DFL);
  prefer_huge_pages();
  std::set_new_handler([] { ::_exit(kAllocationFailed); });
  // If other programs take the memory, the OOM killer should choose a worker and not its parent.
  std::ofstream("/proc/self/oom_score_adj") << 1000;
  for (const Worker& other : workers_) {
    if (other.to >= 0) ::close(other.to);
    if (other.from >= 0) ::close(other.from);
  }
  const NextParts next = [out](int count) {
    // Nobody reads it: then nobody reads the answer, either, and that write ends the worker.
    (void)write_heading(out, {.parts = static_cast<std::uint64_t>(count)});
  };
  std::uint64_t number = 0;
  while (read_all(in, reinterpret_cast<char*>(&number), sizeof(number))) {
    const std::string text = work_(number, next);
    if (!write_heading(out, {.length = text.size()})) break;
    if (!write_all(out, text.data(), text.size())) break;
  }
  if (__gcov_dump != nullptr) __gcov_dump();
  ::_exit(0);
}

WorkerPool::Worker WorkerPool::start() {
  int to[2];
  int from[2];
  if (::pipe(to) != 0) fail_system_call("pipe");
  if (::pipe(from) != 0) fail_system_call("pipe");
  const std::array<int, 2> errors = open_error_stream();
  if (errors[1] < 0) fail_system_call("dup");
  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid < 0) fail_system_call("fork");
  if (pid == 0) {
    end_with_parent(parent);
    ::close(to[1]);
    ::close(from[0]);
    ::dup2(errors[1], STDERR_FILENO);
    serve(to[0], from[1]);
  }
  ::close(to[0]);
  ::close(from[1]);
  ::close(errors[1]);
  Worker worker;
  worker.pid = pid;
  worker.to = to[1];
  worker.from = from[0];
  worker.errors = errors[0];
  worker.inherited = anonymous_memory(parent);
  return worker;
}

std::size_t WorkerPool::busy_count() const {
  return static_cast<std::size_t>(std::ranges::count_if(workers_, &Worker::busy));
}

void WorkerPool::give_work() {
  std::size_t busy = busy_count();
  for (Worker& worker : workers_) {
    if (worker.busy) continue;
    if (busy >= allowed_ || (repeats_.empty() && next_ == count_)) {
      if (worker.pid >= 0) bury(worker);
      continue;
    }
    std::uint64_t number = repeats_.empty() ? next_ : *repeats_.begin();
    if (repeats_.erase(number) == 0)
      number = branches_ == nullptr ? next_++ : branches_->number_at(next_++);
    if (branches_ != nullptr) {
      if (worker.pid >= 0) bury(worker);
      branches_->start(number);
    }
    if (worker.pid < 0) worker = start();
    ++busy;
    worker.busy = true;
    worker.number = number;
    worker.parts = 1;
    worker.since = std::chrono::steady_clock::now();
    // A worker that died meanwhile is noticed when its answer is read.
    (void)write_all(worker.to, reinterpret_cast<const char*>(&worker.number),
                    sizeof(worker.number));
  }
}

Answer WorkerPool::bury(Worker& worker) {
  ::close(worker.to);
  ::close(worker.from);
  int status = 0;
  while (::waitpid(worker.pid, &status, 0) < 0 && errno == EINTR) {
  }
  const std::string said = content_of(worker.errors);
  ::close(worker.errors);
  std::fputs(printable_lines(said).c_str(), stderr);
  worker = Worker();
  return crash_of(status, said);
}

std::optional<Answer> WorkerPool::take(Worker& worker) {
  Heading heading;
  Answer answer;
  while (read_all(worker.from, reinterpret_cast<char*>(&heading), sizeof(heading))) {
    if (heading.parts > 0) {
      if (worker.out_of_time) continue;  // Too late: what else it said is still there.
      if (branches_ != nullptr) branches_->leave_beginning(worker.number);
      worker.parts = heading.parts;
      worker.since = std::chrono::steady_clock::now();
      return std::nullopt;
    }
    answer.text.resize(heading.length);
    if (!read_all(worker.from, answer.text.data(), heading.length)) break;
    worker.busy = worker.fresh = false;
    // It gave its answer just before it was killed.
    if (worker.out_of_time) bury(worker);
    return answer;
  }
  const Worker ended = worker;
  answer = bury(worker);
  if (ended.out_of_time) {
    const Duration had = limit_ * static_cast<std::int64_t>(ended.parts);
    answer.text =
        "stopped after " + scenarios::text_of(had) + " of real time; --limit raises this limit";
    answer.cause = "time-limit";
  } else if (answer.cause == "exit-status-" + std::to_string(kAllocationFailed)) {
    return repeat_or_give_up(ended, false, refused_memory_text());
  } else if (answer.cause == "signal-9" && oom_kill_count() > oom_kills_) {
    return repeat_or_give_up(ended, true, oom_killed_text());
  }
  return answer;
}

std::optional<Answer> WorkerPool::repeat_or_give_up(const Worker& worker, bool others_matter,
                                                    std::string why) {
  const std::size_t others = busy_count();
  if (others_matter) allowed_ = std::max<std::size_t>(others, 1);
  const bool is_too_large = worker.fresh && (others == 0 || !others_matter);
  const bool had_snapshot = branches_ != nullptr && branches_->has_snapshot(worker.number);
  if (is_too_large && !had_snapshot) return Answer{true, std::move(why), "out-of-memory"};
  if (branches_ != nullptr) branches_->end(worker.number, /*has_finished=*/false);
  if (is_too_large) stop_using_snapshots();
  repeats_.insert(worker.number);
  return std::nullopt;
}

WorkerPool::MemoryUse WorkerPool::memory_use(Accuracy accuracy) {
  MemoryUse use{.room = max_memory() - anonymous_memory(::getpid()) - memory_of_idle_snapshots()};
  for (Worker& worker : workers_) {
    if (!worker.busy || worker.out_of_time) continue;
    const std::int64_t own =
        anonymous_memory(worker.pid) + memory_of_tracees(worker.pid) - worker.inherited;
    const std::int64_t shared =
        branches_ == nullptr ? 0 : branches_->memory_of(worker.number, accuracy);
    use.room -= use.sizes.emplace_back(std::max<std::int64_t>(own, 0) + shared, &worker).first;
  }
  return use;
}

void WorkerPool::report(std::uint64_t number, const Answer& answer, const Done& done) {
  if (branches_ != nullptr) branches_->end(number, /*has_finished=*/true);
  give_work();
  done(number, answer);
}

void WorkerPool::limit_memory(const Done& done) {
  MemoryUse use = memory_use(Accuracy::quick);
  if (use.room < 0 && branches_ != nullptr) use = memory_use(Accuracy::exact);
  if (use.room < 0 && memory_of_idle_snapshots() > 0) {
    drop_idle_snapshots();
    use = memory_use(Accuracy::exact);
  }
  auto& [room, sizes] = use;
  const int interval_ms = std::max(memory_check_interval_ms(room, allowed_),
                                   branches_ == nullptr ? 0 : kSnapshotCheckMs);
  next_look_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(interval_ms);
  std::ranges::sort(sizes);
  for (const auto& [size, worker] : sizes) {
    if (room >= 0) break;
    room += size;
    const Worker ended = *worker;
    ::kill(ended.pid, SIGKILL);
    bury(*worker);
    if (const auto answer = repeat_or_give_up(ended, true, over_limit_text()))
      report(ended.number, *answer, done);
  }
}

void WorkerPool::end_stuck_workers() {
  const auto now = std::chrono::steady_clock::now();
  for (Worker& worker : workers_) {
    const std::chrono::nanoseconds limit(limit_.count_ns() *
                                         static_cast<std::int64_t>(worker.parts));
    if (!worker.busy || now - worker.since <= limit) continue;
    worker.out_of_time = true;
    ::kill(worker.pid, SIGKILL);
  }
}

bool WorkerPool::run(std::uint64_t count, const Done& done, Branches* branches) {
  const InterruptScope interrupts;
  const IgnoredBrokenPipes broken_pipes;
  branches_ = branches;
  count_ = count;
  next_ = 0;
  repeats_.clear();
  allowed_ = std::min<std::uint64_t>(jobs_, count);
  oom_kills_ = oom_kill_count();
  next_look_ = {};
  workers_.resize(allowed_);
  std::vector<pollfd> polled(workers_.size());
  for (give_work(); busy_count() > 0; give_work()) {
    for (std::size_t i = 0; i < workers_.size(); ++i) {
      polled[i] = {workers_[i].busy ? workers_[i].from : -1, POLLIN, 0};
    }
    const auto now = std::chrono::steady_clock::now();
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(std::max(next_look_, now) - now);
    const int ready = ::poll(polled.data(), polled.size(), static_cast<int>(wait.count()));
    if (interrupts.interrupted()) return stop(), false;
    if (ready < 0 && errno != EINTR) fail_system_call("poll");
    for (std::size_t i = 0; i < workers_.size(); ++i) {
      if (ready <= 0 || polled[i].revents == 0) continue;
      const std::uint64_t number = workers_[i].number;
      const std::optional<Answer> answer = take(workers_[i]);
      if (!answer) continue;
      if (++answers_ % kAnswersPerWorker == 0) allowed_ = std::min(allowed_ + 1, workers_.size());
      report(number, *answer, done);
    }
    if (std::chrono::steady_clock::now() >= next_look_) limit_memory(done);
    end_stuck_workers();  // After their answers: one that has come is no longer stuck.
  }
  stop();
  return !interrupts.interrupted();
}

void WorkerPool::stop() {
  for (Worker& worker : workers_) {
    if (worker.pid < 0) continue;
    // An idle worker ends when its pipe does; a busy one has nothing left that anybody wants.
    if (worker.busy) ::kill(worker.pid, SIGKILL);
    bury(worker);
  }
  workers_.clear();
}

}  // namespace drydock::cli
