// Runs scripts on the paths of several hosts, which are called A, B and C.
//
// A script is a list of lines with semicolons between them. A line is a host and a command of
// path.hpp, and may state the answers that are correct:
//
//   A register 1; A acquire 1 WE; B write 0 7 => conflict; B abort 2 9 WE => ok|conflict
#pragma once

#include "engine/runtime/context.hpp"
#include "tools/validate/path.hpp"

namespace drydock::validate {

struct Exchange {
  std::string line;
  std::string answer;
  friend bool operator==(const Exchange&, const Exchange&) = default;
};
using Transcript = std::vector<Exchange>;

struct WrongAnswer {
  Exchange exchange;
  std::string expected;
  std::string text() const;
};

class Session {
 public:
  Session(Context& context, std::vector<Path*> paths)
      : context_(context), paths_(std::move(paths)) {}

  // Returns the answer to one line. A report names the hosts by their letters, in that order.
  // `generation` counts from the last reset.
  Task<std::string> run(std::string line);
  // Looks for other hosts. Then removes the reservation, all registrations and all cached pages.
  Task<void> reset();
  // Runs the script until an answer is wrong. A line without "=>" must return "ok".
  Task<std::optional<WrongAnswer>> expect(std::string script);
  // Resets the device, and records all answers to a script without "=>".
  Task<Transcript> record(std::string script);

  // Breaks the session if a host without a path is registered. That host may be using the device.
  Task<void> look_for_other_hosts();
  bool other_host_seen() const { return other_host_seen_; }

  // Returns true once a path was lost, another host was seen or the process was told to stop. No
  // command is sent after that, and the results of the session mean nothing.
  bool broken() const { return lost_ || other_host_seen_ || context_.terminate.is_set(); }
  MonotonicTime now() const { return context_.clock.now(); }

 private:
  std::string with_letters(const std::string& report) const;

  Context& context_;
  std::vector<Path*> paths_;
  std::vector<std::string> hosts_;  // The host identifier of each path.
  std::int64_t first_generation_ = 0;
  bool cached_ = true;  // A host may have pages of the device in its cache.
  bool lost_ = false;
  bool other_host_seen_ = false;
};

}  // namespace drydock::validate
