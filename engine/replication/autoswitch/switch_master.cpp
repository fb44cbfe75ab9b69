#include "engine/replication/autoswitch/switch_master.hpp"

#include <algorithm>

#include "engine/replication/autoswitch/switch_link.hpp"
#include "engine/types/known_losses.hpp"
#include "engine/types/present.hpp"

namespace drydock {
namespace {

constexpr Duration kSwitchAcceptPause = Duration::ms(100);

std::int64_t bits_of(const ReplicaIds& ids) {
  constexpr std::int64_t kBits = 63;
  std::int64_t bits = 0;
  for (const std::int64_t id : ids) bits |= id >= 0 && id < kBits ? std::int64_t{1} << id : 0;
  return bits;
}

}  // namespace

SwitchMaster::SwitchMaster(Context& context, const HaConfiguration& configuration,
                           MessageStore& store, const ReplicaFiles& files, LinkWorkers& workers,
                           std::int64_t id)
    : context_(context),
      configuration_(configuration),
      store_(store),
      files_(files),
      workers_(workers),
      id_(id),
      waits_for_set_(configuration.waits_for_set(store.configuration().behaviour)),
      set_(hardened(BehaviourSwitch::controller_proposal_never_ends)),
      confirmed_(store.log_end()),
      scope_(context.scope) {}

SwitchMaster::~SwitchMaster() { scope_.destroy_tasks(); }

Result<void> SwitchMaster::start() {
  Result<std::unique_ptr<Listener>> listener = context_.network.listen(configuration_.listen_port);
  if (!listener) return listener.error();
  scope_.spawn(accept_slaves(std::move(*listener)));
  scope_.spawn(expire_requests());
  return {};
}

Task<void> SwitchMaster::stop() {
  scope_.cancel();
  co_await scope_.join();
  while (!requests_.empty()) {
    static_cast<ReplicaRequest&>(*requests_.front()).answer_with(ReplicaAnswer::timed_out);
  }
}

Task<void> SwitchMaster::accept_slaves(std::unique_ptr<Listener> listener) {
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = co_await listener->accept();
    if (stream) {
      scope_.spawn(serve(std::move(*stream)));
      continue;
    }
    Result<void> slept = co_await sleep_for(context_.clock, kSwitchAcceptPause);
    if (!slept) co_return;
  }
}

Task<void> SwitchMaster::serve(std::unique_ptr<Stream> stream) {
  Worker& worker = workers_.take();
  Link link(*this, std::move(stream), worker);
  const std::uint32_t address = link.address();
  links_.push_back(&link);
  context_.observer.event(EventName::ha_slave_connected, address);
  TaskScope shipping(scope_);
  shipping.spawn(link.ship());
  co_await link.read_frames();
  shipping.cancel();
  co_await shipping.join();
  std::erase(links_, &link);
  workers_.give_back(worker);
  context_.observer.event(EventName::ha_slave_disconnected, address);
  if (scope_.cancelled() || removal_is_undone(link.slave().id)) co_return;
  if (!set_.propose_to_remove(link.slave().id)) co_return;
  if (shrinks_set_early(store_.configuration().behaviour)) set_.drop(link.slave().id);
  exclusion_proposed(link.slave().id, ExclusionReason::disconnected);
  update();
}

// AutoSwitchHAService derives each removal from the installed set. If two slaves disconnect within
// one call to the controller, the later proposal restores the other slave, which then stays until
// it lags. Whether the two overlap is a race.
bool SwitchMaster::removal_is_undone(std::int64_t id) {
  constexpr Duration kCallTime = Duration::ms(20);
  if (!set_.members().contains(id) || shrinks_set_early(store_.configuration().behaviour) ||
      hardened(BehaviourSwitch::controller_proposal_never_ends))
    return false;
  const std::optional<MonotonicTime> last = std::exchange(last_removal_, context_.clock.now());
  return last && context_.clock.now() - *last < kCallTime &&
         context_.random.stream("removal-race").chance(1, 2);
}

bool SwitchMaster::is_taken(std::int64_t id, std::uint32_t address) const {
  return id == id_ || std::ranges::any_of(links_, [&](const Link* link) {
           return link->slave().id == id && link->address() != address;
         });
}

void SwitchMaster::slave_reported(const Link& link, std::optional<MonotonicTime> caught_up) {
  const std::int64_t id = link.slave().id;
  if (caught_up && !link.slave().learner) {
    set_.caught_up(id, *caught_up);
    const PhysicalOffset epoch_start =
        files_.epochs().empty() ? PhysicalOffset() : files_.epochs().back().start;
    const bool level = present(link.acknowledged()) >= std::max(confirm_offset(), epoch_start);
    if (!set_.members().contains(id) && (level || has(SeededBug::expand_before_catching_up))) {
      confirmed_ = confirm_offset();
      set_.propose_to_add(id);
      proposed_.set();
    }
  }
  update();
  if (set_.members().contains(id)) store_.save_confirm_offset(confirmed_);
}

void SwitchMaster::exclusion_proposed(std::int64_t id, ExclusionReason reason) {
  if (has(SeededBug::shrink_without_controller)) ignored_.insert(id);
  context_.observer.event(EventName::ha_exclusion_proposed, id, static_cast<std::int64_t>(reason));
  proposed_.set();
}

void SwitchMaster::check_members() {
  const MonotonicTime now = context_.clock.now();
  // RocketMQ counts a slave as caught up whenever there is nothing left to send to it.
  for (const Link* const link : links_) {
    if (link->idle()) set_.caught_up(link->slave().id, now);
  }
  for (const auto& [id, reason] : set_.check(id_, now, configuration_.controlled.lag_max)) {
    exclusion_proposed(id, reason);
  }
  proposed_.set();
  update();
}

void SwitchMaster::install(const ReplicaIds& members, std::int32_t epoch) {
  const PhysicalOffset confirmed = confirm_offset();
  if (!set_.install(members, epoch)) return;
  confirmed_ = confirmed;
  ignored_.clear();
  context_.observer.event(EventName::ha_sync_state_set_changed, epoch, bits_of(members));
  proposed_.set();
  update();
  store_.save_confirm_offset(confirmed_);
}

void SwitchMaster::resume_at(PhysicalOffset confirmed) {
  confirmed_ = confirmed;
  update();
  store_.save_confirm_offset(confirmed_);
}

// RocketMQ ignores a proposed replica here, although the controller may already have accepted it.
bool SwitchMaster::confirms_everything() const {
  const bool strict = hardened(BehaviourSwitch::ha_sync_waits_for_nobody);
  const bool waits = waits_for_set_ || store_.configuration().behaviour.has(
                                           ReleaseRule::confirm_always_waits_for_set);
  return !waits || has(SeededBug::confirm_ignores_slaves) ||
         (strict ? set_.awaited() : set_.members()).size() <= 1;
}

PhysicalOffset SwitchMaster::confirm_offset() const {
  return confirms_everything() ? store_.log_end() : confirmed_;
}

void SwitchMaster::update_confirm_offset() {
  PhysicalOffset lowest = store_.log_end();
  for (const std::int64_t id : set_.awaited()) {
    bool connected = id == id_;
    for (const Link* const link : links_) {
      if (link->slave().id != id) continue;
      connected = true;
      const PhysicalOffset end = link->acknowledged().value_or(PhysicalOffset());
      const bool counts = end.value() > 0 || hardened(BehaviourSwitch::ha_sync_waits_for_nobody);
      if (counts) lowest = std::min(lowest, end);
    }
    if (!connected) return;
  }
  confirmed_ = std::max(confirmed_, lowest);
}

bool SwitchMaster::has_copies(const ReplicaRequest& request) const {
  const auto has_copy = [&request](const Link* link) {
    return link->acknowledged() && *link->acknowledged() >= request.end();
  };
  if (!waits_for_set_) return 1 + std::ranges::count_if(links_, has_copy) >= request.copies();
  if (has(SeededBug::all_ack_needs_one_slave) && std::ranges::any_of(links_, has_copy)) return true;
  // RocketMQ checks minInSyncReplicas only when a put begins.
  const bool too_few = std::ssize(set_.awaited()) < configuration_.controlled.members_min;
  if (too_few && hardened(BehaviourSwitch::ha_sync_waits_for_nobody)) return false;
  return std::ranges::all_of(set_.awaited(), [&](std::int64_t id) {
    return id == id_ || ignored_.contains(id) || std::ranges::any_of(links_, [&](const Link* link) {
             return link->slave().id == id && has_copy(link);
           });
  });
}

void SwitchMaster::update() {
  update_confirm_offset();
  store_.confirm(confirms_everything() ? std::nullopt : std::optional(confirmed_));
  store_.set_lacks_replicas(std::ssize(set_.awaited()) < configuration_.controlled.members_min);
  while (!requests_.empty()) {
    auto& request = static_cast<ReplicaRequest&>(*requests_.front());
    const bool copied = has_copies(request);
    if (!copied && context_.clock.now() < request.deadline()) return;
    if (!copied) context_.observer.check(RunProperty::copy_wait_lasts_to_deadline, true);
    request.answer_with(copied ? ReplicaAnswer::replicated : ReplicaAnswer::timed_out);
  }
}

void SwitchMaster::submit(ReplicaRequest& request) {
  for (Link* const link : links_) link->wake();
  if (has_copies(request)) return request.answer_with(ReplicaAnswer::replicated);
  if (scope_.cancelled()) return request.answer_with(ReplicaAnswer::timed_out);
  requests_.push_back(request);
  asked_.set();
}

Task<void> SwitchMaster::expire_requests() {
  for (;;) {
    asked_.reset();
    if (requests_.empty()) {
      Result<void> asked = co_await asked_.wait();
      if (!asked) co_return;
      continue;
    }
    const Deadline deadline = static_cast<ReplicaRequest&>(*requests_.front()).deadline();
    Result<void> slept = co_await sleep_until(deadline);
    if (!slept) co_return;
    update();
  }
}

}  // namespace drydock
