#include "sim/traced/snapshot.hpp"

#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstdio>

#include "sim/traced/process_tree.hpp"
#include "sim/traced/snapshot_memory.hpp"
#include "sim/traced/snapshot_threads.hpp"

namespace drydock::sim::traced {
namespace {

pid_t real_id_of(const Process& process) { return process.memory->tracee.first_thread().id; }

// Returns the simulated processes that have a real one.
std::vector<Process*> running_processes() {
  std::vector<Process*> running;
  for (ProcessTree* const tree : ProcessTree::all()) {
    for (Process& process : tree->processes) {
      if (process.memory != nullptr && !process.borrower) running.push_back(&process);
    }
  }
  if (std::ranges::count_if(Child::all(), &Child::id) != std::ssize(running))
    throw GiveUp{"a program is in the middle of vfork or execve"};
  return running;
}

std::vector<pid_t> real_ids_of(const std::vector<Process*>& processes) {
  std::vector<pid_t> ids(processes.size());
  std::ranges::transform(processes, ids.begin(), [](Process* each) { return real_id_of(*each); });
  return ids;
}

void kill_and_reap(pid_t child) {
  kill(child, SIGKILL);
  while (waitpid(child, nullptr, __WALL) < 0 && errno == EINTR) {
  }
}

// The process waits in pause(2), with all signals blocked, until a branch attaches to it. Yama lets
// the branch do that, because it descends from the process that is named here.
void release_for_branch(pid_t copy) {
  inject_uncounted(copy, {SYS_prctl, {PR_SET_PDEATHSIG, SIGKILL}});
  inject_uncounted(copy, {SYS_prctl, {PR_SET_PTRACER, getpid()}, /*may_fail=*/true});
  user_regs_struct registers{};
  trace(PTRACE_GETREGS, copy, 0L, &registers);
  aim_at_gadget(registers, kGadgetPage, std::array{InjectedCall{SYS_pause}}, nullptr);
  trace(PTRACE_SETREGS, copy, 0L, &registers);
  trace(PTRACE_DETACH, copy, 0L, 0L);
}

void rename_threads(Process& process, pid_t copy, const std::map<pid_t, pid_t>& ids) {
  process.memory->tracee.take_copy(copy);
  for (Thread& thread : process.threads) {
    // A thread that has just exited has no real one.
    thread.real.id = ids.contains(thread.real.id) ? ids.at(thread.real.id) : 0;
    thread.real.process = copy;
    thread.real.core = -1;
    // Its place is in a file that has been replaced.
    if (thread.shared_wait) thread.shared_wait->is_resolved = false;
  }
}

}  // namespace

struct Snapshot::State {
  struct Branch {
    pid_t simulator = 0;
    std::vector<pid_t> copies =
        {};  // They are children of the original, in the order of `running`.
  };

  State() {
    for (ProcessTree* const tree : ProcessTree::all()) tree->tracer.watchdog.reset();
    for (Process* const process : running) {
      const pid_t id = real_id_of(*process);
      std::byte* const fixed = process->memory->tracee.fixed_pages();
      threads.emplace_back(id, fixed);
      inject_uncounted(id, memory.calls_before_fork(id), fixed);
    }
  }
  ~State() {
    for (ProcessTree* const tree : ProcessTree::all()) tree->tracer.watchdog.emplace();
  }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  // The copy is a child of this process, so the real kernel reports nothing about it to a program.
  void fork_program(const Tracee& tracee, const MemoryCopies& files, Branch& branch) const {
    const pid_t id = tracee.first_thread().id;
    const auto copy = static_cast<pid_t>(
        inject_uncounted(id, {SYS_clone, {CLONE_PARENT | CLONE_PTRACE | SIGCHLD}}));
    branch.copies.push_back(copy);
    await_stop(copy);
    inject_uncounted(copy, {SYS_setpgid});
    memory.map_in_fork(id, copy, tracee.shared_memory(), tracee.fixed_pages(), files);
    release_for_branch(copy);
  }

  void take_over(const Branch& branch, const MemoryCopies& files) const {
    memory.map_in_simulator(files);
    for (std::size_t i = 0; i < running.size(); ++i) {
      const pid_t copy = branch.copies[i];
      CoreBinding::bind(copy, sched_getcpu());
      trace(PTRACE_ATTACH, copy, 0L, 0L);
      await_stop(copy);
      trace(PTRACE_SETOPTIONS, copy, 0L, kTraceOptions);
      inject_uncounted(copy, memory.calls_after_fork(real_id_of(*running[i])),
                       running[i]->memory->tracee.fixed_pages());
      rename_threads(*running[i], copy, threads[i].restore_in(copy));
    }
  }

  void restore_originals() const {
    for (std::size_t i = 0; i < running.size(); ++i) {
      const pid_t id = real_id_of(*running[i]);
      inject_uncounted(id, memory.calls_after_fork(id), running[i]->memory->tracee.fixed_pages());
      threads[i].restore_original();
    }
  }

  // The branch goes first, because only a tracer can reap the threads that it traces.
  static void remove(const Branch& branch) {
    if (branch.simulator > 0) kill_and_reap(branch.simulator);
    std::ranges::for_each(branch.copies, kill_and_reap);
  }

  const std::vector<Process*> running = running_processes();
  const SavedMemory memory{real_ids_of(running)};
  const std::shared_ptr<CoreBinding> binding = CoreBinding::of_this_thread();
  std::vector<SavedThreads> threads;  // In the order of `running`.
  std::vector<Branch> branches;
};

Snapshot::Snapshot() try : state_(std::make_unique<State>()) {
} catch (const GiveUp& problem) {
  throw CannotCopy(problem.reason);
}

Snapshot::~Snapshot() {
  if (state_ == nullptr) return;
  std::ranges::for_each(state_->branches, State::remove);
  try {
    state_->restore_originals();
  } catch (const GiveUp&) {
    return;  // A process was killed from outside. Its next stop reports that.
  }
}

pid_t Snapshot::fork() {
  const pid_t original = getpid();
  State::Branch branch;
  try {
    const MemoryCopies files = state_->memory.copy();
    for (const Process* const process : state_->running)
      state_->fork_program(process->memory->tracee, files, branch);
    std::fflush(nullptr);
    state_->binding->loosen();
    branch.simulator = ::fork();
    CoreBinding::tighten();
    check_real(branch.simulator >= 0, "fork");
    if (branch.simulator > 0) return state_->branches.emplace_back(std::move(branch)).simulator;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != original) _exit(1);
    state_->take_over(branch, files);
  } catch (const GiveUp& problem) {
    if (getpid() != original) _exit(1);
    State::remove(branch);
    throw CannotCopy(problem.reason);
  }
  state_.reset();
  return 0;
}

std::vector<pid_t> Snapshot::reap() {
  std::vector<pid_t> ended;
  std::vector<State::Branch>& branches = state_->branches;
  for (pid_t child = 0; (child = waitpid(-1, nullptr, WNOHANG | __WALL)) > 0;) {
    for (State::Branch& branch : branches) std::erase(branch.copies, child);
    const auto branch = std::ranges::find(branches, child, &State::Branch::simulator);
    if (branch == branches.end()) continue;
    State::remove({.copies = branch->copies});
    branches.erase(branch);
    ended.push_back(child);
  }
  return ended;
}

}  // namespace drydock::sim::traced
