#include "sim/traced/interval_timer.hpp"

#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {

IntervalTimer::IntervalTimer(ProcessTree& tree, std::function<void(Word)> expired)
    : tree_(tree), expired_(std::move(expired)), task_(tree.owner.context().scope) {}

void IntervalTimer::set(Word delay_ns, Word interval_ns) {
  interval_ns_ = interval_ns;
  due_ns_ = delay_ns == 0 ? 0 : tree_.clock.now() + delay_ns;
  task_.destroy_tasks();
  task_.spawn(tree_.guarded(run()));
}

Word IntervalTimer::left_ns() const {
  return due_ns_ == 0 ? 0 : std::max<Word>(due_ns_ - tree_.clock.now(), 1000);
}

Task<void> IntervalTimer::run() {
  while (due_ns_ != 0) {
    const Result<void> slept = co_await sleep_until(Deadline::at_ns(due_ns_));
    if (!slept) co_return;
    const Word count = 1 + (interval_ns_ == 0 ? 0 : (tree_.clock.now() - due_ns_) / interval_ns_);
    due_ns_ = interval_ns_ == 0 ? 0 : due_ns_ + count * interval_ns_;
    expired_(count);
  }
}

}  // namespace drydock::sim::traced
