// scenarios/src/traced connects a traced program with the run in which it is a node. RocketMQ's
// servers and clients, the programs of a drill, and the library's commands all use it.
//
//   traced_node    one incarnation of a program: its lines and its children (this file)
//   drill_node     what a drill adds: the log, the fingerprint and the crash points
//   jvm_profile    the options with which a JVM can be traced
//   isa_level      whether a program can run on the tracer's fixed processor
//   archive_cache  keeps the class archives of JVMs between runs
//   platform       the real files and the machine on which a seed depends
#pragma once

#include "sim/traced/program.hpp"

namespace drydock::scenarios {

class TracedNode : public sim::traced::Supervisor {
 protected:
  ~TracedNode() = default;

  // Returns false if the program cannot be traced. It has then called `give_up`.
  bool start(sim::SimProcess& process, sim::traced::Options options);

  // Calls `take_line` for each line that the text completes.
  void take_text(int stream, std::string_view text);
  bool has_open_line(int stream) const { return !open_lines_.at(stream).empty(); }
  const std::string& open_line(int stream) const { return open_lines_.at(stream); }
  // Treats the text after the last line feed of each stream as a line.
  void end_lines();

  // Gets a line of the standard output (1) or error (2), without its line feed.
  virtual void take_line(int stream, const std::string& line) = 0;
  // Gets a sentence about the program for the run's log.
  virtual void note(const std::string& text) = 0;
  // A process other than the first has failed, and no parent has got its status.
  virtual void child_failed(const sim::traced::ChildEnding& /*child*/) {}

  // The program can call its supervisor while it is destroyed. So a derived class whose members
  // those calls use must reset it in its own destructor.
  std::unique_ptr<sim::traced::Program> program_;

 private:
  void child_ended(const sim::traced::ChildEnding& child) final;

  std::array<std::string, sim::traced::kReportStream + 1> open_lines_;  // By stream.
};

}  // namespace drydock::scenarios
