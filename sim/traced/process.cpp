#include "sim/traced/process.hpp"

#include <fmt/format.h>

#include "sim/host/host.hpp"
#include "sim/traced/process_tree.hpp"
#include "sim/traced/thread_loop.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Duration kYieldMax = Duration::us(20);

// Sets Thread::awaits while it exists.
class Awaiting {
 public:
  Awaiting(Thread& thread, Process::Awaited awaited) : thread_(thread) {
    ENSURE(!thread_.awaits);
    thread_.awaits = std::move(awaited);
  }
  ~Awaiting() { thread_.awaits = nullptr; }
  Awaiting(const Awaiting&) = delete;
  Awaiting& operator=(const Awaiting&) = delete;

 private:
  Thread& thread_;
};

}  // namespace

Process::Process(ProcessTree& its_tree, int its_id)
    : tree(its_tree),
      owner(tree.owner),
      options(tree.options),
      supervisor(tree.supervisor),
      network(tree.network),
      host(*tree.host),
      random(tree.random),
      clock(tree.clock),
      paths(tree.paths),
      id(its_id),
      working_directory(options.directory),
      signals(*this),
      descriptors(limits[RLIMIT_NOFILE].rlim_cur),
      tasks_(owner.context().scope) {
  const auto open_files = static_cast<rlim_t>(std::max(owner.host().options().open_files_max, 3));
  limits.fill({RLIM_INFINITY, RLIM_INFINITY});
  limits[RLIMIT_NOFILE] = {open_files, open_files};
  limits[RLIMIT_STACK] = {kStackBytes, kStackBytes};
  limits[RLIMIT_CORE] = {0, 0};
  const bool is_new = host.processes.emplace(id, this).second;
  ENSURE(is_new);
}

Process::~Process() { host.processes.erase(id); }

void Process::inherit(Process& its_parent) {
  parent = &its_parent;
  group = parent->group;
  session = parent->session;
  name = parent->name;
  limits = parent->limits;
  working_directory = parent->working_directory;
  has_lost_directory = parent->has_lost_directory;
  creation_mask = parent->creation_mask;
  signals.inherit(parent->signals);
  descriptors.inherit(parent->descriptors);
}

Thread& Process::add_thread(const RealThread& real, std::string thread_name, int thread_id) {
  ENSURE(memory != nullptr && thread_of(thread_id) == nullptr);
  Worker& worker = owner.context().workers.add(fmt::format("thread {}", thread_id));
  Thread& thread = threads.emplace_back(thread_id, std::move(thread_name), real, worker);
  ++tree.thread_count;
  tasks_.spawn(run_thread(thread));
  return thread;
}

Task<void> Process::run_thread(Thread& thread) {
  co_await tree.guarded(thread_loop(*this, thread), this);
  ENSURE(thread.futex == 0);
  --tree.thread_count;
  threads.remove_if([&thread](const Thread& each) { return &each == &thread; });
  changes.wake_all();
}

Thread* Process::thread_of(int thread_id) {
  const auto found = std::ranges::find_if(
      threads, [thread_id](const Thread& each) { return each.id == thread_id && !each.exited; });
  return found == threads.end() ? nullptr : &*found;
}

Task<void> Process::join_threads() {
  co_await tasks_.join();
  ENSURE(threads.empty());
}

void Process::leave_memory() {
  if (borrower && parent != nullptr) parent->changes.wake_all();
  borrower.reset();
  memory.reset();
}

Task<Word> Process::wait(Thread& thread, Timeout timeout) {
  if (ended() || thread.exited || thread.interrupted_by != 0) co_return -EINTR;
  std::optional<WakeList::Entry> follows_jumps;
  if (timeout.clock == ClockKind::wall) follows_jumps.emplace(clock.wall_jumps(), thread.wake);
  thread.busy = Duration();
  thread.disk_errors = 0;
  thread.wake.reset();
  const Result<void> woken = co_await thread.wake.wait(clock.deadline_of(timeout));
  if (tasks_.cancelled()) end({.signal = SIGKILL});
  // A thread that has been killed must not take what it has waited for from another process.
  if (ended() || thread.exited) co_return -EINTR;
  co_return woken ? 0 : -ETIMEDOUT;
}

Task<void> Process::wait_in(Thread& thread, WakeList& list, Timeout timeout) {
  const WakeList::Entry entry(list, thread.wake);
  const Word woken = co_await wait(thread, timeout);
  fail_if(woken == -ETIMEDOUT, EAGAIN);
  fail_if(woken != 0, timeout.at_ns == INT64_MAX ? kRestartable : EINTR);
}

Task<void> Process::wait_for(Thread& thread, WakeList& list, Awaited awaited) {
  const Awaiting awaiting(thread, std::move(awaited));
  co_await wait_in(thread, list);
}

Task<bool> Process::wait_unless_killed(Thread& thread, Awaited awaited) {
  const Awaiting awaiting(thread, std::move(awaited));
  const WakeList::Entry entry(changes, thread.wake);
  const Timeout never;
  thread.interrupted_by = 0;  // The signal stays pending.
  const Word woken = co_await wait(thread, never);
  co_return woken == 0;
}

void Process::maybe_yield(Thread& thread) {
  if (random.chance(1, 2))
    thread.yields_for = Duration::ns(random.between(1, kYieldMax.count_ns()));
}

void Process::end(Ending how) {
  if (ended()) return;
  ending = how;
  for (Thread& thread : threads) thread.wake.set();
}

Task<void> Call::await_peer(OpenFile& polled, Timeout timeout) const {
  if (timeout.at_ns != INT64_MAX) return await_change(polled, timeout);
  fail_if((polled.flags & O_NONBLOCK) != 0 || (message_flags & MSG_DONTWAIT) != 0, EAGAIN);
  return process.wait_for(thread, *polled.readiness_changes(), [&polled](const Process& other) {
    return std::ranges::any_of(other.descriptors.entries(), [&](const auto& entry) {
      return polled.is_peer(*entry.second.file);
    });
  });
}

}  // namespace drydock::sim::traced
