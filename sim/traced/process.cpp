#include "sim/traced/process.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <filesystem>

#include "sim/host/host.hpp"
#include "sim/traced/embedded.hpp"
#include "sim/traced/streams.hpp"
#include "sim/traced/thread_loop.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kRecordsInBatch = 1024;
constexpr Duration kYieldMax = Duration::us(20);
// At the end of a run, a shorter spin counts as an ordinary wait for a lock.
constexpr Duration kFinalSpinMax = Duration::ms(10);

}  // namespace

Process::Process(SimProcess& its_owner, Options its_options, Supervisor& its_supervisor)
    : owner(its_owner),
      options(std::move(its_options)),
      supervisor(its_supervisor),
      network(dynamic_cast<ProcessNetwork&>(owner.context().network)),
      id(owner.host().task_ids().add_process()),
      random(owner.context().random.stream(fmt::format("traced/{}", id))),
      tracee(options, random),
      clock(owner.host().clock(), tracee.clock_page()),
      signals(*this),
      paths(*this),
      descriptors(limits[RLIMIT_NOFILE].rlim_cur),
      mappings(tracee, supervisor),
      tasks_(owner.context().scope) {
  const auto open_files = static_cast<rlim_t>(std::max(owner.host().options().open_files_max, 3));
  limits.fill({RLIM_INFINITY, RLIM_INFINITY});
  limits[RLIMIT_NOFILE] = {open_files, open_files};
  limits[RLIMIT_STACK] = {kStackBytes, kStackBytes};
  limits[RLIMIT_CORE] = {0, 0};
  input = options.interactive ? open_input(options.input) : open_text(options.input);
  descriptors.add(input, 0);
  descriptors.add(open_output(STDOUT_FILENO), 0);
  descriptors.add(open_output(STDERR_FILENO), 0);
}

Process::~Process() { owner.host().task_ids().remove_process(id); }

Task<Ending> Process::run() {
  add_thread(tracee.first_thread(), std::filesystem::path(options.executable).filename());
  TaskScope forwarder(tasks_);
  forwarder.spawn(guarded(forward_sigterm()));
  // As on Linux, the program's files stay open until its last thread has left the kernel.
  co_await tasks_.join();
  flush_records();
  co_return ending_.value_or(Ending());
}

void Process::add_input(std::string_view text) { append_input(*input, text); }

Task<void> Process::forward_sigterm() {
  const Result<void> asked = co_await owner.context().terminate.wait();
  signals.send(nullptr, asked ? SIGTERM : SIGKILL, SI_USER, 1);
}

void Process::check_progress() {
  flush_records();
  if (ended() || threads.empty()) return;
  std::string waits;
  bool deadlocked = ns_of(signals.alarm().it_value) == 0;
  for (const Thread& thread : threads) {
    if (thread.spun > kFinalSpinMax)
      return supervisor.give_up(spin_message(thread, "at the end of the run"));
    deadlocked = deadlocked && thread.futex != 0 && !thread.futex_times_out;
    waits += fmt::format("\n  {} is in {}", description_of(thread), call_name(thread.latest_call));
  }
  if (deadlocked) {
    supervisor.give_up(
        "every thread waits for another one without a time-out; look for a deadlock" + waits);
  } else if (owner.context().terminate.is_set()) {
    supervisor.give_up("it has not exited after SIGTERM; look for a hang, or lengthen the run" +
                       waits);
  }
}

Thread& Process::add_thread(const RealThread& real, std::string name) {
  const int thread_id = threads.empty() ? id : owner.host().task_ids().add_thread();
  Worker& worker = owner.context().workers.add(fmt::format("thread {}", thread_id));
  Thread& thread = threads.emplace_back(thread_id, std::move(name), real, worker);
  tasks_.spawn(run_thread(thread));
  return thread;
}

Task<void> Process::run_thread(Thread& thread) {
  co_await guarded(thread_loop(*this, thread));
  threads.erase(std::ranges::find(threads, thread.id, &Thread::id));
}

Task<void> Process::guarded(Task<void> task) {
  try {
    co_await std::move(task);
  } catch (const GiveUp& problem) {
    if (!ended()) supervisor.give_up(problem.reason);
    end({.signal = SIGKILL});
  } catch (const Died& death) {
    end({.signal = death.signal});
  }
}

Thread* Process::thread_of(int thread_id) {
  const auto found = std::ranges::find(threads, thread_id, &Thread::id);
  return found == threads.end() ? nullptr : &*found;
}

Task<Word> Process::wait(Thread& thread, Timeout timeout) {
  if (ended() || thread.interrupted_by != 0) co_return -EINTR;
  std::optional<WakeList::Entry> follows_jumps;
  if (timeout.clock == ClockKind::wall) follows_jumps.emplace(clock.wall_jumps(), thread.wake);
  thread.busy = Duration();
  thread.disk_errors = 0;
  thread.wake.reset();
  const Result<void> woken = co_await thread.wake.wait(clock.deadline_of(timeout));
  if (tasks_.cancelled()) end({.signal = SIGKILL});
  co_return woken ? 0 : -ETIMEDOUT;
}

Task<void> Process::wait_in(Thread& thread, WakeList& list, Timeout timeout) {
  const WakeList::Entry entry(list, thread.wake);
  const Word woken = co_await wait(thread, timeout);
  fail_if(woken == -ETIMEDOUT, EAGAIN);
  fail_if(woken != 0, timeout.at_ns == INT64_MAX ? kRestartable : EINTR);
}

void Process::maybe_yield(Thread& thread) {
  if (random.chance(1, 2))
    thread.yields_for = Duration::ns(random.between(1, kYieldMax.count_ns()));
}

void Process::delay_waker() {
  constexpr Duration kDelayMin = Duration::ms(1);
  constexpr Duration kDelayMax = Duration::ms(250);
  constexpr Duration kSeriesGapMax = Duration::us(500);
  Thread* const waker = thread_of(thread_of(running_thread)->woken_by);
  if (waker == nullptr) return;
  if (clock.now() - waker->delayed_until_ns > (kSeriesGapMax + waker->delayed / 100).count_ns())
    waker->delayed = Duration();
  const Duration delay = std::clamp(waker->delayed / 2, kDelayMin, kDelayMax);
  waker->yields_for += delay;
  waker->delayed += delay;
  waker->delayed_until_ns = clock.now() + delay.count_ns();
}

void Process::end(Ending how) {
  if (ended()) return;
  ending_ = how;
  for (Thread& thread : threads) thread.wake.set();
}

void Process::record(Word value) {
  records_.push_back(value);
  if (records_.size() == kRecordsInBatch) flush_records();
}

void Process::flush_records() {
  supervisor.record(std::as_bytes(std::span(records_)));
  records_.clear();
}

std::unique_ptr<Program> start_program(SimProcess& owner, Options options, Supervisor& supervisor) {
  try {
    return std::make_unique<Process>(owner, std::move(options), supervisor);
  } catch (const GiveUp& problem) {
    supervisor.give_up(problem.reason);
  } catch (const Died&) {
    supervisor.give_up(
        "Linux cannot load the executable; check that it runs outside the simulator");
  }
  return nullptr;
}

}  // namespace drydock::sim::traced
