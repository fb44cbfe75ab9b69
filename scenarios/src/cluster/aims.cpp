#include "scenarios/src/cluster/aims.hpp"

namespace drydock::scenarios {
namespace {

// A program that has just started first repeats earlier work, which takes other paths.
constexpr std::int64_t kCatchUpNs = Duration::s(3).count_ns();
// An effect after such a pause begins a new piece of work.
constexpr std::int64_t kWorkPauseNs = Duration::ms(20).count_ns();
// After these times, the count begins without a pause, and the fault comes without the effect.
constexpr std::int64_t kPausePatienceNs = Duration::s(2).count_ns();
constexpr std::int64_t kEffectPatienceNs = Duration::s(10).count_ns();
// A client commits one queue after another, and each request must reach the broker.
constexpr Duration kCommitTime = Duration::ms(5);

}  // namespace

void Aims::add(const faults::ProgramPoint& point, const std::string& program, std::uint64_t times,
               Wakeup& wakeup) {
  aims_.push_back({point, program, times, timeline_.now_ns(), &wakeup});
}

void Aims::fire(Aim& aim) {
  aim.times = 0;
  if (aim.point.kind == faults::ProgramPoint::Kind::message &&
      aim.point.name == faults::kAfterOffsetCommit)
    return timeline_.after(*aim.wakeup, kCommitTime);
  timeline_.post_first(*aim.wakeup);
  is_due_ = true;
}

bool Aims::reach(const faults::ProgramPoint& point, const std::string& program) {
  for (Aim& aim : aims_) {
    if (aim.point == point && (aim.program.empty() || aim.program == program) && --aim.times == 0)
      fire(aim);
  }
  return std::erase_if(aims_, [](const Aim& aim) { return aim.times == 0; }) > 0;
}

Aims::Aim* Aims::next_effect_aim(const std::string& program) {
  Aim* next = nullptr;
  for (Aim& aim : aims_) {
    if (aim.point.kind == faults::ProgramPoint::Kind::effect && aim.program == program &&
        (next == nullptr || aim.times < next->times))
      next = &aim;
  }
  return next;
}

bool Aims::reach_effect(const std::string& program) {
  Work& work = work_[program];
  const std::int64_t now_ns = timeline_.now_ns();
  const bool follows_pause = now_ns - std::exchange(work.latest_ns, now_ns) >= kWorkPauseNs;
  Aim* const aim = next_effect_aim(program);
  if (aim == nullptr || work.ready_ns < 0) return false;
  const std::int64_t waited_ns = now_ns - std::max(work.ready_ns + kCatchUpNs, aim->armed_ns);
  if (waited_ns < 0 || (work.effects == 0 && !follows_pause && waited_ns < kPausePatienceNs))
    return false;
  if (++work.effects < aim->times) return false;
  fire(*aim);
  aims_.erase(aims_.begin() + (aim - aims_.data()));
  work = {work.incarnation, -1, now_ns};
  return true;
}

void Aims::follow(const std::string& program, int incarnation, bool is_ready) {
  Work& work = work_[program];
  const std::int64_t now_ns = timeline_.now_ns();
  if (!is_ready || work.incarnation != incarnation) work = {incarnation, -1, work.latest_ns};
  if (!is_ready) return;
  if (work.ready_ns < 0) work.ready_ns = now_ns;
  Aim* const aim = next_effect_aim(program);
  if (aim == nullptr ||
      now_ns < std::max(work.ready_ns + kCatchUpNs, aim->armed_ns) + kEffectPatienceNs)
    return;
  timeline_.post(*aim->wakeup);
  aims_.erase(aims_.begin() + (aim - aims_.data()));
  work = {incarnation, -1, now_ns};
}

}  // namespace drydock::scenarios
