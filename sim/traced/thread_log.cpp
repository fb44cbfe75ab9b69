#include "sim/traced/thread_log.hpp"

#include <fmt/format.h>

#include "sim/host/host.hpp"
#include "sim/traced/call_text.hpp"
#include "sim/traced/calls/table.hpp"
#include "sim/traced/embedded.hpp"

namespace drydock::sim::traced {

// The time is that of the run, plus the program's lead over its host's clock.
std::string ThreadLog::place() const {
  Host& host = process_.owner.host();
  const Word ns = host.kernel().now() + process_.clock.now() - host.clock().now().count_ns();
  return fmt::format("{}.{:09} {} {}/{} {}", ns / kSecondNs, ns % kSecondNs, process_.owner.name(),
                     process_.id, thread_.id, quoted_text(thread_.name));
}

void ThreadLog::begin(const Call& call) {
  if (log_ == nullptr) return;
  given_ = call.arguments;
  log_->begin(place(), call_text(call.tracee, call.number, given_));
}

void ThreadLog::end(const Call& call, Word result) {
  if (log_ == nullptr) return;
  std::string text;
  if (process_.ended() || thread_.exited) {
    text = "(does not return)";
  } else if (result == kPassToKernel) {
    text = "(left to the real kernel)";
  } else if (result == kRepeatCall) {
    text = "(will be repeated)";
  } else {
    text = result_text(call.tracee, call.number, given_, result);
  }
  log_->end(place(), call_name(call.number), text);
}

void ThreadLog::signal(const siginfo_t& signal) {
  if (log_ == nullptr) return;
  note(fmt::format("signal {} ({})", signal.si_signo, strsignal(signal.si_signo)));
}

void ThreadLog::note(std::string_view text) {
  if (log_ != nullptr) log_->note(place(), text);
}

}  // namespace drydock::sim::traced
