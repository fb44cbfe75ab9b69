// sim/traced runs unmodified Linux executables, and answers their system calls from the simulator.
// Each process of a program is a real child process under ptrace. Each of its threads is a task,
// and real code runs only inside an event of that task, so one thread runs at a time. Read
// docs/internals/tracer.md first.
//
//   program                 the interface (this file); `unavailable` implements it without x86-64
//   process_tree, deadlocks the processes of a program, and those that can never continue
//   process, thread_loop    the state of a process, and the loop of each thread
//   address_space           the memory of a process
//   host_tables             what the programs of one host share
//   calls/                  the table of system calls, with one file for each family
//   launch, filter, tracee  the real process: its start, its seccomp filter, and ptrace
//   gadget                  system calls that the tracer makes inside a program
//   snapshot*               copies of the simulator with all its programs
//   posted_calls            cheaper stops for frequent calls
//   core_binding            the real core on which all of this runs
//   watchdog, spin          threads that run without a system call
//   clock, interval_timer   time; the shim is preloaded, and reads the clocks without a stop
//   processor               the answers of CPUID
//   signals                 who gets a signal, and what it interrupts
//   paths                   the names that a program sees
//   open_file               descriptors; see simulated_file, real_file, memory_file, socket_file,
//                           unix_socket, pipe and streams
//   thread_log, call_*      the log of system calls
//   mappings, page_copies   shared mappings of simulated files
//
// The real kernel executes only calls that concern the program's private memory and signal state.
// The program owns no real descriptor. This protects against accidents, but it is no sandbox.
#pragma once

#include <algorithm>
#include <array>
#include <csignal>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/runtime/network.hpp"
#include "sim/fs/kernel_file.hpp"
#include "sim/host/process.hpp"

namespace drydock::sim {
class Inode;
}  // namespace drydock::sim

namespace drydock::sim::traced {

class CallLog;

// All paths are absolute and normalised.
struct Options {
  std::string executable;
  std::vector<std::string> arguments;    // The first one is the program's name.
  std::vector<std::string> environment;  // Entries of the form NAME=VALUE.
  std::string directory = "/";
  std::string input;
  std::vector<std::string> real_paths;  // They are visible besides the system's directories.
  Duration compute_limit;               // The real CPU time that a thread may use without a stop.

  // The other options make a run independent of the real machine.
  std::vector<std::string> system_paths = {"/bin", "/etc", "/lib", "/lib64", "/sbin", "/usr"};
  // No simulated disk is consulted below these directories.
  std::vector<std::string> special_paths = {"/dev", "/etc", "/proc", "/sys"};
  // Real files and directories, by the names that the program and `executable` use for them. They
  // show no links, permissions or times.
  std::map<std::string, std::string> renamed = {};
  std::map<std::string, std::string> texts = {};  // The contents of further read-only files.
  bool pins_processor = false;                    // See processor.hpp.

  int least_id = 0;          // No process or thread of the program gets a lower id.
  bool interactive = false;  // Standard input is a pipe that never ends; see Program::add_input.

  // SIGTERM for the simulated process becomes this signal. It goes to the processes that have no
  // parent, or with `signals_all` to every process once.
  int stop_signal = SIGTERM;
  bool signals_all = false;
  // What the program writes to this file goes to Supervisor::printed as kReportStream, so no fault
  // of a disk can hide it. It must also be in `texts`.
  std::string report_file = {};
};

inline constexpr int kReportStream = 3;

struct Ending {
  int status = 0;  // The exit status, if `signal` is 0.
  int signal = 0;
};

// Returns the status as a shell shows it.
inline int status_of(Ending ending) {
  return ending.signal == 0 ? ending.status : 128 + ending.signal;
}

// Returns false for status 0, and for the signals that are normally sent to stop a process.
inline bool is_failure(Ending ending) {
  const int status = status_of(ending);
  return status != 0 && std::ranges::count(std::array{SIGHUP, SIGINT, SIGKILL, SIGPIPE, SIGTERM},
                                           status - 128) == 0;
}

// The end of a process other than the first.
struct ChildEnding {
  std::string process;  // Its id and its name, as text.
  Ending ending;
  std::string last_errors;  // The end of what it has written to the standard error.
  enum class Status : std::uint8_t {
    handled,  // Its parent may still wait for it, or its status does not matter.
    overdue,  // Its parent had not waited for a second when it was stopped, or when the run ended.
    lost,     // No parent can get it.
  };
  Status status = Status::handled;
};

// The world that runs the program.
class Supervisor {
 public:
  // The program has written to its standard output (1), its error (2), or kReportStream.
  virtual Task<void> printed(int stream, std::string_view text) = 0;
  // These bytes must be equal in every run of the seed.
  virtual void record(std::span<const std::byte> bytes) = 0;
  // Precedes each operation on a simulated file. `point` names a crash point, or is null.
  // `path` is the name by which the file was opened. It is valid only during the call.
  virtual Task<void> enter_file_call(const char* point, std::string_view path) = 0;
  // Does File::write_at, possibly with a fault in the middle.
  virtual Task<Result<void>> write(KernelFile& file, Worker& worker, std::int64_t offset,
                                   SharedBytes bytes) = 0;
  // The program cannot be simulated. The run must end after this event, and must not pass.
  virtual void give_up(const std::string& reason) = 0;

  // Runs `syncing`, which is an fsync or an msync of the inode.
  virtual Task<Result<void>> sync(const Inode& /*inode*/, Task<Result<void>> syncing) {
    return syncing;
  }
  // A write to a mapped file has reached the page cache.
  virtual void mapping_changed() {}
  // The program has begun to accept connections.
  virtual void listens(std::uint16_t /*port*/) {}
  // The program is about to connect to this peer.
  virtual void connects(Endpoint /*to*/) {}
  // The program has sent or received these bytes on the connection with this local port. There are
  // none when it begins a new connection.
  virtual void transferred(std::uint16_t /*port*/, Endpoint /*peer*/, bool /*sent*/,
                           const SharedBytes& /*bytes*/) {}
  // The program continues after a write or a read of a connection when this has completed.
  virtual Task<void> after_transfer() { co_return; }
  // The program has opened a real file, which it knows as `name`.
  virtual void uses_real_file(const std::string& /*name*/, const std::string& /*real*/) {}
  // The program has listed a real directory. `digest` covers the names and types of its entries.
  virtual void lists_real_directory(const std::string& /*name*/, const std::string& /*digest*/) {}
  // A child can be reported a second time, when its status turns out to be overdue or lost.
  virtual void child_ended(const ChildEnding& /*child*/) {}
  // Returns the log of the run's system calls, or null.
  virtual CallLog* call_log() { return nullptr; }

 protected:
  ~Supervisor() = default;
};

// Its destruction kills all its processes.
class Program {
 public:
  virtual ~Program() = default;
  // Returns when the first process has ended, and the others have closed the standard output and
  // error, or have had a second for that. SIGTERM for the simulated process reaches the
  // program.
  virtual Task<Ending> run() = 0;
  // After `run`, other processes can still be running. `run_rest` returns when they have ended too.
  virtual bool has_processes() const = 0;
  virtual Task<void> run_rest() = 0;
  // Returns true if a process can still write to the standard output (1) or error (2).
  virtual bool can_print(int stream) const = 0;
  // Gives up if the program spins, is deadlocked, or has not obeyed SIGTERM. Call it at the end of
  // a run.
  virtual void check_progress() = 0;
  // Delays the thread that has last woken the running one, because it has computed for long. If
  // that recurs at once, the delays grow. Call it from Supervisor::printed.
  virtual void delay_waker() = 0;
  // Delays the thread whose call the supervisor is handling.
  virtual void delay_caller(Duration delay) = 0;
  // Appends to the standard input of an interactive program.
  virtual void add_input(std::string_view text) = 0;
  // Returns how often the real processes have stopped for the tracer. A seed repeats this number.
  virtual std::int64_t stops() const = 0;
  // Kills the real processes, for an owner that cannot run destructors.
  virtual void discard() = 0;
};

// Describes the processor that a program sees on this machine.
std::string processor_of_programs(bool pins_processor);

// Starts the program as a part of `owner`. Returns null after it has given up.
std::unique_ptr<Program> start_program(SimProcess& owner, Options options, Supervisor& supervisor);

}  // namespace drydock::sim::traced
