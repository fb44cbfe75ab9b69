// What the kernel would keep for a process. The system calls work on its members.
#pragma once

#include <sys/resource.h>
#include <sys/socket.h>

#include <list>

#include "sim/net/process_network.hpp"
#include "sim/traced/mappings.hpp"
#include "sim/traced/paths.hpp"
#include "sim/traced/signals.hpp"

namespace drydock::sim::traced {

struct Process final : Program {
  Process(SimProcess& its_owner, Options its_options, Supervisor& its_supervisor);
  ~Process() override;

  Task<Ending> run() override;
  void check_progress() override;
  void delay_waker() override;
  void delay_caller(Duration delay) override { thread_of(running_thread)->yields_for += delay; }
  void add_input(std::string_view text) override;
  std::int64_t stops() const override { return tracee.stops(); }
  void discard() override { tracee.kill(); }

  Thread& add_thread(const RealThread& real, std::string name);
  // Returns null if there is no such thread.
  Thread* thread_of(int thread_id);
  // Waits for `thread.wake`. Returns 0, -ETIMEDOUT, or -EINTR for a signal or the program's end.
  // A result of 0 can be spurious.
  Task<Word> wait(Thread& thread, Timeout timeout);
  // Waits until the list is woken, or spuriously. A signal ends the call, and so does the
  // time-out, with EAGAIN.
  Task<void> wait_in(Thread& thread, WakeList& list, Timeout timeout);
  Task<void> wait_in(Thread& thread, WakeList& list) { return wait_in(thread, list, {}); }
  // The thread has made another one runnable. The seed decides which of them continues first.
  void maybe_yield(Thread& thread);

  // No code of the program runs afterwards. Only the first call counts.
  void end(Ending how);
  bool ended() const { return ending_.has_value(); }
  // Runs the task, and ends the program if that throws GiveUp or Died.
  Task<void> guarded(Task<void> task);
  // Adds a value to the fingerprint.
  void record(Word value);

  SimProcess& owner;
  const Options options;
  Supervisor& supervisor;
  ProcessNetwork& network;
  const int id;  // What getpid returns.
  RandomStream random;
  Tracee tracee;
  ProgramClock clock;
  Duration cpu_time;  // The virtual time that its calls and clock readings have taken.
  std::shared_ptr<OpenFile> input;
  std::array<rlimit, RLIM_NLIMITS> limits;
  std::list<Thread> threads;
  int& running_thread = tracee.running_thread();  // The id of the one that has run last.
  std::vector<Thread*> futex_waiters;             // In the order of their arrival.
  Signals signals;
  Paths paths;
  DescriptorTable descriptors;
  Mappings mappings;

 private:
  Task<void> run_thread(Thread& thread);
  Task<void> forward_sigterm();
  void flush_records();

  std::optional<Ending> ending_;
  std::vector<Word> records_;
  TaskScope tasks_;
};

// A system call of a thread.
struct Call {
  Process& process;
  Thread& thread;
  Tracee& tracee;
  Word number;
  Arguments arguments;
  int message_flags = 0;  // The flags of send(2) and recv(2).

  Word operator[](std::size_t index) const { return arguments[index]; }
  // Returns an argument of the type int, whose register has arbitrary upper bits.
  int integer(std::size_t index) const { return static_cast<int>(arguments[index]); }
  // Returns the file of a descriptor argument, or ends the call with EBADF.
  std::shared_ptr<OpenFile> file(std::size_t index) const {
    return process.descriptors.at(integer(index)).file;
  }
  // Returns the path of two arguments: a directory's descriptor, and a name.
  Path path(std::size_t index) const {
    return process.paths.resolve(integer(index), arguments[index + 1]);
  }
  // Waits for a change of the file's readiness. Ends the call with EAGAIN if it must not block.
  Task<void> await_change(OpenFile& polled) const { return await_change(polled, {}); }
  Task<void> await_change(OpenFile& polled, Timeout timeout) const {
    fail_if((polled.flags & O_NONBLOCK) != 0 || (message_flags & MSG_DONTWAIT) != 0, EAGAIN);
    return process.wait_in(thread, *polled.readiness_changes(), timeout);
  }
  // Ends a write that nobody can read.
  [[noreturn]] void break_pipe() const {
    if ((message_flags & MSG_NOSIGNAL) == 0)
      process.signals.send(&thread, SIGPIPE, SI_USER, process.id);
    throw CallError{EPIPE};
  }
  // See Supervisor::enter_file_call.
  Task<void> enter_file_call(const char* point, std::string_view path = "") const {
    thread.busy = Duration();
    return process.supervisor.enter_file_call(point, path);
  }
};

}  // namespace drydock::sim::traced
