// A program: its first process, and all processes that descend from it.
//
// They are a part of one simulated process, so a fault that kills or pauses that one hits them all.
// A process lives in `processes` from its fork until it is reaped, and goes through three states:
//
//   running   It has memory and threads.
//   ended     Its code never runs again, but some threads are still inside a call.
//   zombie    It has no memory and no descriptors, and waits for its parent.
#pragma once

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

struct ProcessTree final : Program, Listed<ProcessTree> {
  // Each process is a real one, so these limits protect the real machine. The first is well above
  // the 100 connections that PostgreSQL allows by default. The second is about a minute of CPU
  // time.
  static constexpr int kProcessesMax = 256;
  static constexpr int kStartsMax = 20'000;

  ProcessTree(SimProcess& its_owner, Options its_options, Supervisor& its_supervisor);
  ~ProcessTree() override;

  Task<Ending> run() override;
  bool has_processes() const override;
  Task<void> run_rest() override;
  bool can_print(int stream) const override { return !outputs_.at(stream - 1).expired(); }
  void check_progress() override;
  void delay_waker() override;
  void delay_caller(Duration delay) override { thread_of(running_thread)->yields_for += delay; }
  void add_input(std::string_view text) override;
  std::int64_t stops() const override { return tracer.stops; }
  void discard() override;

  // Returns a new id for a process or a thread.
  int next_id();
  // Counts a fork or an execve of the process, and gives up at the limits.
  void count_start(const Process& process, bool adds_process);
  // Returns a child without a thread. It uses `memory`, and must get its thread before any wait.
  Process& add_child(Process& parent, std::shared_ptr<AddressSpace> memory);
  // Removes a zombie.
  void reap(Process& process);

  // Runs the task, and ends the program if that throws GiveUp. If it throws Died, `process` ends.
  Task<void> guarded(Task<void> task, Process* process = nullptr);
  // Adds a value to the fingerprint.
  void record(Word value);

  SimProcess& owner;
  const Options options;
  Supervisor& supervisor;
  ProcessNetwork& network;
  const std::shared_ptr<HostTables> host;
  const int first_id;
  RandomStream random;
  ProgramClock clock;
  Tracer tracer;
  Paths paths;
  int running_thread = 0;  // The id of the one that has run last.
  int thread_count = 0;
  std::list<Process> processes;

 private:
  void start_first();
  Thread* thread_of(int thread_id);
  Task<Ending> supervise(Process& process);
  Task<void> supervise_child(Process& process);
  void retire(Process& process);
  void hand_over(Process& orphan, Process* adopter);
  void report_end(Process& zombie);
  void report(const Process& zombie, ChildEnding::Status status);
  Task<void> watch_zombie(int id);
  void report_overdue_zombies();
  void give_up(const std::string& reason);
  Task<void> forward_sigterm();
  void flush_records();

  std::shared_ptr<OpenFile> input_;
  std::array<std::weak_ptr<OpenFile>, 2> outputs_;
  bool first_has_failed_ = false;
  int starts_ = 0;
  bool terminating_ = false;
  std::vector<Word> records_;
  TaskScope watchers_;
  TaskScope children_;
};

}  // namespace drydock::sim::traced
