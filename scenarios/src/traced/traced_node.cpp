#include "scenarios/src/traced/traced_node.hpp"

#include <fmt/format.h>

namespace drydock::scenarios {

bool TracedNode::start(sim::SimProcess& process, sim::traced::Options options) {
  program_ = sim::traced::start_program(process, std::move(options), *this);
  return program_ != nullptr;
}

void TracedNode::take_text(int stream, std::string_view text) {
  std::string& open = open_lines_.at(stream);
  for (const char character : text) {
    if (character == '\n') {
      take_line(stream, std::exchange(open, {}));
    } else {
      open += character;
    }
  }
}

void TracedNode::end_lines() {
  for (const int stream : {1, 2, sim::traced::kReportStream}) {
    if (has_open_line(stream)) take_text(stream, "\n");
  }
}

void TracedNode::child_ended(const sim::traced::ChildEnding& child) {
  const bool is_handled = child.status == sim::traced::ChildEnding::Status::handled;
  if (!is_failure(child.ending) || (is_handled && child.ending.signal == 0)) return;
  note(fmt::format("{} ends with status {}{}", child.process, status_of(child.ending),
                   is_handled ? "" : ", and no parent has waited for it"));
  if (!is_handled) child_failed(child);
}

}  // namespace drydock::scenarios
