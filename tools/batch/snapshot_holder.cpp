// On a worker's connection, the worker sends its Continuation. The holder sends an empty frame when
// it is about to start the branch, the branch sends its answer, and the holder then sends the CPU
// time. If any of these is missing, the worker makes the run itself.
#include "tools/batch/snapshot_holder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <map>
#include <new>

#include "scenarios/src/world_sim/runner.hpp"
#include "sim/traced/snapshot.hpp"
#include "tools/batch/connections.hpp"
#include "tools/batch/packing.hpp"
#include "tools/batch/process_family.hpp"
#include "tools/batch/runs.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using on_linux::OwnedDescriptor;

constexpr int kRequests = STDERR_FILENO + 1;  // The holder's end of SnapshotHolder::requests_.

// It leaves the holder's own run, which ends its programs. No handler of std::exception takes it.
struct NoMoreBranches {
  bool is_wanted = false;  // The command has asked for the end.
};

class Holder {
 public:
  // Returns in a branch, with the request of its worker.
  scenarios::Continuation serve() {
    try {
      sim::traced::Snapshot snapshot;
      start_branches(snapshot);
    } catch (const sim::traced::CannotCopy& obstacle) {
      fmt::print(stderr, "drydock: some runs start cold, because a snapshot has failed: {}\n",
                 printable(obstacle.what()));
      throw NoMoreBranches();
    }
    ::prctl(PR_SET_NAME, "drydock-branch");
    const std::optional<std::string> request = receive_frame(connection_.get());
    if (!request) ::_exit(1);
    return unpacked<scenarios::Continuation>(*request);
  }

  // Takes the result of this process's run. In the holder, that has ended during the beginning, and
  // so would every run with that beginning.
  void answer(const BranchAnswer& result) {
    const std::string bytes = packed(result.log) + packed_run(result.run);
    if (connection_) {
      // A run that has given up may have lacked something that a cold one has, such as memory.
      if (!result.run.fingerprint.empty()) send_frame(connection_.get(), bytes);
      ::_exit(0);
    }
    for (;;) {
      const OwnedDescriptor worker = next_worker();
      if (receive_frame(worker.get()) && send_frame(worker.get(), "") &&
          send_frame(worker.get(), bytes))
        send_cpu(worker.get());
    }
  }

  [[noreturn]] void refuse() {
    branches_.clear();
    mask_signals(SIG_UNBLOCK);
    for (;;) next_worker();
  }

 private:
  static sigset_t mask_signals(int how) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGCHLD);
    sigaddset(&signals, SIGTERM);
    sigprocmask(how, &signals, nullptr);
    return signals;
  }

  static OwnedDescriptor next_worker() {
    OwnedDescriptor worker = receive_descriptor(kRequests);
    if (!worker) ::_exit(1);
    return worker;
  }

  // It returns only in a branch.
  void start_branches(sim::traced::Snapshot& snapshot) {
    const sigset_t taken = mask_signals(SIG_BLOCK);
    const OwnedDescriptor signals(::signalfd(-1, &taken, SFD_CLOEXEC | SFD_NONBLOCK));
    if (!signals) throw sim::traced::CannotCopy("signalfd is refused");
    cpu_of_originals_ = cpu_of_family(::getpid()) - own_cpu_used();
    for (;;) {
      const bool is_asked = await_news(signals.get());
      for (const pid_t ended : snapshot.reap()) send_cpu(branches_.extract(ended).mapped().get());
      if (!is_asked) continue;
      OwnedDescriptor worker = next_worker();
      if (!send_frame(worker.get(), "")) continue;
      const pid_t branch = snapshot.fork();
      if (branch == 0) {
        connection_ = std::move(worker);
        branches_.clear();
        ::close(kRequests);
        mask_signals(SIG_UNBLOCK);
        return;
      }
      branches_.emplace(branch, std::move(worker));
    }
  }

  // Kills each branch whose worker has gone. Returns true if a worker asks for a branch.
  bool await_news(int signals) {
    std::vector<pollfd> polled = {{kRequests, POLLIN, 0}, {signals, POLLIN, 0}};
    for (const auto& [branch, worker] : branches_) polled.push_back({worker.get(), 0, 0});
    if (::poll(polled.data(), polled.size(), -1) < 0) return false;
    for (signalfd_siginfo signal{}; ::read(signals, &signal, sizeof signal) > 0;) {
      if (signal.ssi_signo == SIGTERM) throw NoMoreBranches{.is_wanted = true};
    }
    for (std::size_t i = 2; auto& [branch, worker] : branches_) {
      if (polled[i++].revents == 0) continue;
      ::kill(branch, SIGKILL);
      worker = OwnedDescriptor();
    }
    return polled.front().revents != 0;
  }

  void send_cpu(int worker) {
    const Duration used = own_cpu_used() + cpu_of_originals_;
    send_frame(worker, packed(used - std::exchange(reported_cpu_, used)));
  }

  std::map<pid_t, OwnedDescriptor> branches_;  // The connection of each one's worker.
  OwnedDescriptor connection_;                 // It is open only in a branch.
  Duration cpu_of_originals_;                  // That of the programs in the snapshot.
  Duration reported_cpu_;
};

// An inherited end of a worker's pipe would hide that the command has closed it.
void keep_only_requests(int requests) {
  if (requests != kRequests) ::dup3(requests, kRequests, O_CLOEXEC);
  ::closefrom(kRequests + 1);
}

[[noreturn]] void hold(const scenarios::Experiment& experiment, const scenarios::Cell& cell,
                       std::uint64_t seed, bool keeps_log) {
  std::signal(SIGINT, SIG_IGN);  // The command decides what an interrupt means.
  std::signal(SIGHUP, SIG_IGN);
  std::signal(SIGTERM, SIG_DFL);
  std::set_new_handler([] { ::_exit(1); });
  std::ofstream("/proc/self/oom_score_adj") << 1000;
  ::prctl(PR_SET_NAME, "drydock-holder");
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // It reaps the programs of a branch that was killed.
  Holder holder;
  try {
    BranchAnswer result;
    result.run = scenarios::run_one(experiment, cell, seed,
                                    scenarios::RunMeans{.log = keeps_log ? &result.log : nullptr,
                                                        .branch = [&] { return holder.serve(); }});
    holder.answer(result);
  } catch (const NoMoreBranches& end) {
    if (!end.is_wanted) holder.refuse();
  } catch (...) {
    ::_exit(1);  // The workers repeat their runs, and report the problem if it recurs.
  }
  ::_exit(0);
}

}  // namespace

SnapshotHolder::SnapshotHolder(const scenarios::Experiment& experiment, const scenarios::Cell& cell,
                               std::uint64_t seed, bool keeps_log)
    : owner_(::getpid()) {
  auto [own, its] = socket_pair(SOCK_SEQPACKET);
  requests_ = std::move(own);
  std::fflush(nullptr);
  process_ = ::fork();
  if (process_ < 0) throw std::runtime_error(std::string("fork: ") + std::strerror(errno));
  if (process_ > 0) return;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != owner_) ::_exit(0);
  keep_only_requests(its.get());
  hold(experiment, cell, seed, keeps_log);
}

// SIGTERM lets it reap its programs, so that their CPU time counts for the command. It can have
// inherited a handler that ignores the signal, so the end of the requests has the same effect.
SnapshotHolder::~SnapshotHolder() {
  if (::getpid() != owner_) return;
  ::kill(process_, SIGTERM);
  ::kill(process_, SIGCONT);
  ::shutdown(requests_.get(), SHUT_RDWR);
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

bool SnapshotHolder::has_ended() const {
  siginfo_t state{};
  return ::waitid(P_PID, static_cast<id_t>(process_), &state, WEXITED | WNOHANG | WNOWAIT) != 0 ||
         state.si_pid != 0;
}

std::optional<BranchAnswer> SnapshotHolder::ask(const scenarios::Continuation& next,
                                                const std::function<void()>& began) const {
  auto [own, its] = socket_pair(SOCK_STREAM);
  if (!send_descriptor(requests_.get(), its.get())) return std::nullopt;
  its = OwnedDescriptor();
  if (!send_frame(own.get(), packed(next)) || !receive_frame(own.get())) return std::nullopt;
  began();
  const std::optional<std::string> result = receive_frame(own.get());
  const std::optional<std::string> cpu = receive_frame(own.get());
  if (!result || !cpu) {
    fmt::print(stderr, "drydock: a branch of a snapshot has no result, so its run starts cold\n");
    return std::nullopt;
  }
  BranchAnswer answer{.run = {}, .log = {}, .cpu = unpacked<Duration>(*cpu)};
  std::string_view bytes = *result;
  unpack(bytes, answer.log);
  answer.run = take_packed_run(bytes);
  answer.run.seed = next.seed;
  return answer;
}

}  // namespace drydock::cli
