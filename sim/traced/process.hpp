// What the kernel would keep for a process. The system calls work on its members.
#pragma once

#include <sys/resource.h>
#include <sys/socket.h>

#include <climits>
#include <list>

#include "sim/net/process_network.hpp"
#include "sim/traced/paths.hpp"
#include "sim/traced/signals.hpp"

namespace drydock::sim::traced {

struct ProcessTree;

struct Process {
  // It has no memory and no thread yet.
  Process(ProcessTree& its_tree, int its_id);
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Copies what a child of fork inherits, except the memory.
  void inherit(Process& its_parent);
  // A thread whose id is that of the process must be its only one that has not exited.
  Thread& add_thread(const RealThread& real, std::string thread_name, int thread_id);
  // Returns null if there is no such thread.
  Thread* thread_of(int thread_id);
  // Returns when its last thread has left the kernel.
  Task<void> join_threads();
  // Gives up its memory, because it has ended or has another executable.
  void leave_memory();

  // Waits for `thread.wake`. Returns 0, -ETIMEDOUT, or -EINTR for a signal or the thread's end.
  // A result of 0 can be spurious.
  Task<Word> wait(Thread& thread, Timeout timeout);
  // Waits until the list is woken, or spuriously. A signal ends the call, and so does the
  // time-out, with EAGAIN.
  Task<void> wait_in(Thread& thread, WakeList& list, Timeout timeout);
  Task<void> wait_in(Thread& thread, WakeList& list) { return wait_in(thread, list, {}); }
  // Does the same for a list that only the processes with `awaited` can wake; see deadlocks.hpp.
  using Awaited = std::function<bool(const Process&)>;
  Task<void> wait_for(Thread& thread, WakeList& list, Awaited awaited);
  // Waits for `changes`, but only the thread's end interrupts it. Returns false in that case.
  Task<bool> wait_unless_killed(Thread& thread, Awaited awaited);
  // The thread has made another one runnable. The seed decides which of them continues first.
  void maybe_yield(Thread& thread);

  // No code of the process runs afterwards. Only the first call counts.
  void end(Ending how);
  bool ended() const { return ending.has_value(); }
  bool is_zombie() const { return ended() && memory == nullptr; }

  ProcessTree& tree;
  // These belong to the tree.
  SimProcess& owner;
  const Options& options;
  Supervisor& supervisor;
  ProcessNetwork& network;
  HostTables& host;
  RandomStream& random;
  ProgramClock& clock;
  Paths& paths;

  const int id;               // What getpid returns.
  Process* parent = nullptr;  // It is null for a child of init.
  int group = id;
  int session = id;
  std::string name;               // The last part of the path that it has executed.
  bool has_executed = false;      // Whether it has called execve since its fork.
  bool adopts_orphans = false;    // See PR_SET_CHILD_SUBREAPER(2const).
  int signal_at_parents_end = 0;  // See PR_SET_PDEATHSIG(2const).
  std::optional<Ending> ending;
  bool is_overdue = false;    // Whether it has been a zombie for a second, apart from pauses.
  Word excused_until_ns = 0;  // Until then, its exit status does not matter; see hand_over.
  std::string last_errors;    // The end of what it has written to the program's standard error.
  // It is woken when a thread or a child has ended, and when a child of vfork returns the memory.
  WakeList changes;

  Duration cpu_time;  // The virtual time that its calls and clock readings have taken.
  Duration cpu_time_of_children;
  std::array<rlimit, RLIM_NLIMITS> limits;
  std::string working_directory;
  bool has_lost_directory = false;  // Whether its working directory has been removed.
  mode_t creation_mask = 022;
  std::list<Thread> threads;
  Signals signals;
  DescriptorTable descriptors;
  std::shared_ptr<AddressSpace> memory;  // It is null for a zombie.
  // The real process, while this is a child of vfork that uses its parent's memory.
  std::optional<Child> borrower;

 private:
  Task<void> run_thread(Thread& thread);

  TaskScope tasks_;
};

inline std::string description_of(const Process& process) {
  return "process " + std::to_string(process.id) + " (" + process.name + ")";
}

// What a message of a Unix socket has besides its bytes.
struct Envelope {
  std::optional<std::string> address = {};  // The sun_path of the receiver, or of the sender.
  std::vector<std::shared_ptr<OpenFile>> files = {};
  bool truncated = false;
};

// A system call of a thread.
struct Call {
  Process& process;
  Thread& thread;
  Tracee& tracee;
  Mappings& mappings;
  Word number;
  Arguments arguments;
  int message_flags = 0;  // The flags of send(2) and recv(2).
  Envelope envelope = {};

  Word operator[](std::size_t index) const { return arguments[index]; }
  // Returns an argument of the type int, whose register has arbitrary upper bits.
  int integer(std::size_t index) const { return static_cast<int>(arguments[index]); }
  // Returns the file of a descriptor argument, or ends the call with EBADF.
  std::shared_ptr<OpenFile> file(std::size_t index) const {
    return process.descriptors.at(integer(index)).file;
  }
  // Returns the path of two arguments: a directory's descriptor, and a name.
  Path path(std::size_t index, LastLink last = LastLink::followed) const {
    return path_at(integer(index), arguments[index + 1], last);
  }
  Path path_at(int directory, Word name, LastLink last = LastLink::followed) const {
    return process.paths.resolve(process, directory, tracee.text(name, PATH_MAX), last);
  }
  // Waits for a change of the file's readiness. Ends the call with EAGAIN if it must not block.
  Task<void> await_change(OpenFile& polled) const { return await_change(polled, {}); }
  Task<void> await_change(OpenFile& polled, Timeout timeout) const {
    fail_if((polled.flags & O_NONBLOCK) != 0 || (message_flags & MSG_DONTWAIT) != 0, EAGAIN);
    return process.wait_in(thread, *polled.readiness_changes(), timeout);
  }
  // Does the same for a pipe or a Unix socket, which only a holder of its other end can change.
  Task<void> await_peer(OpenFile& polled, Timeout timeout) const;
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
