// Two probers' machines beside a disk that is a few variables. Steps come in any order, fail with
// or without their effect, probers restart, and the disk forgets or estranges registrations.
//
//   safety    a node gets the right to write only when nothing of it is mounted or runs, and
//             nobody mounts while a write may land that a claim has not waited for
//   liveness  from wherever that has led, once faults stop one Master comes within the bound and
//             stays; also if one node never acts again
//
// `drydock explore --mode fenced` asks the same of the whole stack, in far fewer states.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "engine/fencing/machine.hpp"

namespace drydock::test {
namespace {

using enum FenceStep;

constexpr int kMisses = 2;
constexpr int kRecoveryMisses = 6;
constexpr int kQuiesce = 10;
// In probe intervals: masterless_bound, of steps that take no time.
int bound(bool claims_wait) {
  return 2 * kMisses + kRecoveryMisses + 1 + (claims_wait ? kQuiesce : 0);
}

class Pair {
 public:
  explicit Pair(bool claims_wait)
      : claims_wait_(claims_wait), nodes_{{{machine(0)}, {machine(1)}}} {}

  void step(std::size_t node, StepOutcome outcome = StepOutcome::ok, bool takes_effect = true) {
    const bool preempts = nodes_[node].machine.step() == claim && !view(node).holds();
    const bool done = takes_effect && carry_out(node);
    if (claims_wait_ && preempts && done && outcome != StepOutcome::ok)
      writes_land_until_ = now_ + Duration::s(kQuiesce);
    if (!done && outcome == StepOutcome::ok) outcome = StepOutcome::denied;
    StepResult result{outcome, now_, view(node), leases_};
    if (!takes_effect) result.view.reset();
    nodes_[node].machine.take(result);
  }
  // All that it does in one interval.
  void round(std::size_t node) {
    const FenceMachine& its = nodes_[node].machine;
    do step(node);
    while (its.step() != probe && its.step() != renew);
  }
  void tick() { now_ = now_ + Duration::s(1); }
  void restart(std::size_t node) { nodes_[node].machine = machine(node); }
  void lose_registration(std::size_t node) {
    if (!view(node).holds()) nodes_[node].key.reset();
  }
  void reboot_as_another(std::size_t node) {
    if (nodes_[node].former) return;
    nodes_[node] = {.machine = machine(node), .former = nodes_[node].key};
  }
  bool is_master(std::size_t node) const {
    return nodes_[node].machine.state() == FenceState::master;
  }
  bool can_write(std::size_t node) const {
    return nodes_[node].runs && (!holder_ || view(node).holds());
  }

 private:
  struct Node {
    FenceMachine machine;
    std::optional<FenceKey> key = std::nullopt;
    std::optional<FenceKey> former = std::nullopt;
    bool mounted = false;
    bool runs = false;
  };

  FenceMachine machine(std::size_t node) const {
    return FenceMachine(
        {.self = {1, static_cast<std::uint8_t>(node)},
         .interval = Duration::s(1),
         .misses = kMisses,
         .recovery_misses = kRecoveryMisses,
         .step_timeout = Duration::s(60),
         .claims_wait = claims_wait_,
         .quiesce = claims_wait_ ? std::optional(Duration::s(kQuiesce)) : std::nullopt});
  }
  FenceView view(std::size_t node) const {
    const Node& peer = nodes_[1 - node];
    const bool by_former = peer.former && (peer.former == holder_ || !peer.key);
    return {holder_, nodes_[node].key, by_former ? peer.former : peer.key, nodes_[node].former};
  }
  void set_key(std::size_t node, FenceKey key) {
    if (view(node).holds()) holder_ = key;
    nodes_[node].key = key;
  }
  bool take_disk(std::size_t node) {
    Node& it = nodes_[node];
    if (holder_ != it.machine.victim()) return false;
    RC_ASSERT_FALSE(it.mounted || it.runs);
    for (Node& each : nodes_) {
      if (each.key == holder_) each.key.reset();
      if (each.former == holder_) each.former.reset();
    }
    holder_ = it.key = it.machine.key();
    return true;
  }

  bool carry_out(std::size_t node) {
    Node& it = nodes_[node];
    const bool holds = view(node).holds();
    switch (it.machine.step()) {
      case enrol:
        if (it.former != holder_) it.former.reset();
        if (!holds) set_key(node, it.machine.key());
        return !holds;
      case claim: return take_disk(node);
      case mark:
        if (holds) set_key(node, it.machine.key());
        if (holds) leases_[node] = it.machine.next_lease(LeaseState::processing);
        return holds;
      case confirm:
      case check: return holds;
      case mount:
        RC_ASSERT(!holds || now_ >= writes_land_until_);
        it.mounted = true;
        return true;
      case start: it.runs = true; return true;
      case unmark:
        if (it.key) set_key(node, it.key->plain());
        return true;
      case renew:
        if (holds) leases_[node] = it.machine.next_lease(LeaseState::serving);
        return holds;
      case stop_service:
      case stop_process: it.runs = false; return true;
      case unmount: it.mounted = false; return true;
      case release:
        if (it.key) set_key(node, it.key->plain());
        if (const auto last = it.machine.last_lease(view(node), leases_)) leases_[node] = last;
        return true;
      default: return true;
    }
  }

  bool claims_wait_;
  std::array<Node, 2> nodes_;
  std::optional<FenceKey> holder_;
  Leases leases_;
  MonotonicTime now_;
  MonotonicTime writes_land_until_;
};

// Some good steps of a node, then one fault.
struct Turn {
  std::size_t node = 0;
  int steps = 0;
  int fault = 0;
};

std::ostream& operator<<(std::ostream& out, const Turn& turn) {
  return out << "node " << turn.node << ": " << turn.steps << " steps, fault " << turn.fault;
}

Pair after_any_faults(bool claims_wait) {
  const auto below = [](auto end) {
    return rc::gen::resize(100, rc::gen::inRange<decltype(end)>(0, end));
  };
  const auto turns = *rc::gen::container<std::vector<Turn>>(
      rc::gen::construct<Turn>(below(std::size_t{2}), below(18), below(14)));
  Pair pair(claims_wait);
  for (const auto& [node, steps, fault] : turns) {
    for (int i = 0; i < steps; ++i) pair.step(node);
    pair.tick();
    if (fault < 6) pair.step(node, static_cast<StepOutcome>(1 + fault / 2), fault % 2 == 0);
    if (fault == 6) pair.restart(node);
    if (fault == 7) pair.lose_registration(node);
    if (fault == 8) pair.reboot_as_another(node);
  }
  return pair;
}

RC_GTEST_PROP(ProberLaws, WhenFaultsStopOneMasterComesAndStays, (bool claims_wait, bool first)) {
  Pair pair = after_any_faults(claims_wait);
  std::size_t master = 0;
  for (int interval = 1; interval < 3 * bound(claims_wait); ++interval) {
    pair.round(first);
    pair.round(!first);
    pair.tick();
    if (interval == bound(claims_wait)) master = pair.is_master(1);
    if (interval < bound(claims_wait)) continue;
    RC_ASSERT(pair.is_master(master) && pair.can_write(master) && !pair.is_master(1 - master));
  }
}

RC_GTEST_PROP(ProberLaws, ANodeThatIsLeftAloneBecomesTheMaster, (bool claims_wait, bool node)) {
  Pair pair = after_any_faults(claims_wait);
  for (int interval = 0; interval < bound(claims_wait); ++interval) {
    pair.round(node);
    pair.tick();
  }
  RC_ASSERT(pair.is_master(node) && pair.can_write(node));
}

}  // namespace
}  // namespace drydock::test
