// What a program under test can use of its simulated host.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/runtime/context.hpp"
#include "engine/runtime/host_control.hpp"

namespace drydock {

namespace library {
class Programs;
struct Slot;
}  // namespace library

inline SharedBytes to_bytes(std::string_view text) { return SharedBytes::copy_of(text); }
std::string to_text(const SharedBytes& bytes);
std::string to_text(const ByteChain& bytes);

// One incarnation of a program. A crash destroys it together with the program's coroutines.
class Process {
 public:
  Process(library::Programs& programs, library::Slot& slot, Context& its_context);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  Context& context;     // The complete interface: files, sockets, clocks and task scopes.
  Worker& worker;       // The thread that a call to a file or a device blocks.
  RandomStream random;  // It depends on the seed, the program and the incarnation.

  const std::string& name() const;
  // Returns 1 for the first start of the program, 2 for the second, and so on.
  int incarnation() const;
  // Returns true once the faults of the run have ended.
  bool healed() const;

  // Reads the host's monotonic clock. Readings of two hosts or two boots cannot be compared.
  MonotonicTime now() const { return context.clock.now(); }
  Task<void> sleep(Duration length);

  // Runs the tasks concurrently, and returns when all of them have returned. An exception that
  // leaves one of them fails the run.
  Task<void> together(std::vector<Task<void>> tasks);
  template <class... Tasks>
  Task<void> together(Task<void> first, Tasks... others) {
    std::vector<Task<void>> tasks;
    tasks.push_back(std::move(first));
    (tasks.push_back(std::move(others)), ...);
    return together(std::move(tasks));
  }

  // Opens a file for buffered reads and writes, and creates it if it is missing. Paths are
  // absolute.
  Task<Result<std::unique_ptr<File>>> open(std::string path);
  // Returns the whole content of a file. The error is not_found if it is missing.
  Task<Result<std::string>> read_file(std::string path);
  // Returns the host's shared disks, with their block devices, reservations and mounts.
  HostControl& disks();

  Endpoint endpoint(const std::string& host, std::uint16_t port) const;
  // Sends a request to `serve` on a new TCP connection, and returns the reply. After an error, the
  // request may have been handled, or may still be handled later.
  Task<Result<std::string>> call(std::string host, std::uint16_t port, std::string request,
                                 Duration timeout = Duration::s(1));
  // Answers requests until the process ends. Each request is handled in a task of its own.
  using Handler = std::function<Task<std::string>(std::string request)>;
  Task<void> serve(std::uint16_t port, Handler handler);

  // Marks a place at which a plan can inject a fault, before the next statement runs.
  Task<void> crash_point(std::string point);
  // Kills this process, which starts again after 100 ms. The run does not fail.
  Task<void> crash();

  // Adds a line to the run's log.
  void log(std::string line);
  // Shows a state, such as "leader", in the timeline until the next call or the end of the process.
  void show_state(const std::string& state);

 private:
  friend library::Slot& slot_of(Process& process) { return process.slot_; }
  Task<void> answer(std::unique_ptr<Stream> stream, const Handler& handler);

  library::Programs& programs_;
  library::Slot& slot_;
};

// The main coroutine of a program. Each incarnation gets a new copy of the function object.
using SimProgram = std::function<Task<void>(Process&)>;

}  // namespace drydock
