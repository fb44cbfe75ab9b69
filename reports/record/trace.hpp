// The trace of a run: the named events that happened inside it, in their order.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/types/events.hpp"

namespace drydock::reports {

struct TraceEvent {
  std::int64_t time_ns = 0;
  // The host, and the process there that told it, by their names in the topology. No process: the
  // event is the host's own. Valid for as long as the run lives.
  std::string_view host;
  std::string_view process;
  EventName name = EventName::count_;
  std::int64_t a = 0;  // See EventName.
  std::int64_t b = 0;
};

// Returns a text such as "store.appended offset=4096 bytes=1131".
std::string text_of(const TraceEvent& event);

}  // namespace drydock::reports
