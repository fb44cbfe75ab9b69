#include "tools/support/interrupts.hpp"

namespace drydock::cli {
namespace {

volatile std::sig_atomic_t interrupt_arrived = 0;

extern "C" void note_interrupt(int /*signal*/) { interrupt_arrived = 1; }

}  // namespace

struct sigaction handle_hangup(const struct sigaction& action) {
  struct sigaction previous = {};
  sigaction(SIGHUP, nullptr, &previous);
  if (previous.sa_handler != SIG_IGN) sigaction(SIGHUP, &action, nullptr);
  return previous;
}

InterruptScope::InterruptScope() {
  struct sigaction action = {};
  action.sa_handler = note_interrupt;
  action.sa_flags = SA_RESTART;  // Reads and writes resume. poll() always returns.
  sigaction(SIGINT, &action, &previous_interrupt_);
  sigaction(SIGTERM, &action, &previous_termination_);
  previous_hangup_ = handle_hangup(action);
}

InterruptScope::~InterruptScope() {
  sigaction(SIGINT, &previous_interrupt_, nullptr);
  sigaction(SIGTERM, &previous_termination_, nullptr);
  sigaction(SIGHUP, &previous_hangup_, nullptr);
  const bool outermost = previous_interrupt_.sa_handler != note_interrupt;
  if (outermost) interrupt_arrived = 0;
}

bool InterruptScope::interrupted() const { return interrupt_arrived != 0; }

}  // namespace drydock::cli
