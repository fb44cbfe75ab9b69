// The faults that wait for a point in one of the user's programs.
#pragma once

#include <map>
#include <vector>

#include "faults/plan/program_points.hpp"
#include "faults/schedule/timeline.hpp"

namespace drydock::scenarios {

class Aims {
 public:
  explicit Aims(faults::Timeline& timeline) : timeline_(timeline) {}

  // `program` is empty if the points of all programs count.
  void add(const faults::ProgramPoint& point, const std::string& program, std::uint64_t times,
           Wakeup& wakeup);
  bool is_empty() const { return aims_.empty(); }

  // These two return true if a fault is now due, which the program must wait for.
  bool reach(const faults::ProgramPoint& point, const std::string& program);
  // The program is about to send something or to sync a file.
  bool reach_effect(const std::string& program);
  // Call it regularly for each program that is meant to keep running.
  void follow(const std::string& program, int incarnation, bool is_ready);
  // Returns true, once, if a fault is due since the last call.
  bool take_due() { return std::exchange(is_due_, false); }

 private:
  struct Aim {
    faults::ProgramPoint point;
    std::string program;
    std::uint64_t times = 0;
    std::int64_t armed_ns = 0;
    Wakeup* wakeup = nullptr;
  };
  // The effects of a program's latest incarnation.
  struct Work {
    int incarnation = 0;
    std::int64_t ready_ns = -1;
    std::int64_t latest_ns = 0;
    std::uint64_t effects = 0;  // Those that have counted.
  };

  // Returns the aim at the earliest effect of the program, or null.
  Aim* next_effect_aim(const std::string& program);
  void fire(Aim& aim);

  faults::Timeline& timeline_;
  std::vector<Aim> aims_;
  std::map<std::string, Work> work_;  // By program.
  bool is_due_ = false;
};

}  // namespace drydock::scenarios
