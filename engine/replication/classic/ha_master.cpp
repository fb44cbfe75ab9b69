#include "engine/replication/classic/ha_master.hpp"

#include <algorithm>

#include "engine/replication/classic/ha_link.hpp"
#include "engine/runtime/join.hpp"

namespace drydock {

namespace {

constexpr Duration kAcceptRetryPause = Duration::ms(100);
constexpr int kWakeUpsOfTheBug = 5;
constexpr std::size_t kStrayedMax = 1024;

}  // namespace

HaMaster::HaMaster(Context& context, HaConfiguration configuration, MessageStore& store)
    : context_(context),
      configuration_(std::move(configuration)),
      store_(store),
      scope_(context.scope) {}

HaMaster::~HaMaster() { scope_.destroy_tasks(); }

Result<void> HaMaster::start() {
  Result<std::unique_ptr<Listener>> listener = context_.network.listen(configuration_.listen_port);
  if (!listener) return listener.error();
  scope_.spawn(accept_slaves(std::move(*listener)));
  scope_.spawn(answer_requests());
  return {};
}

Task<void> HaMaster::stop() {
  scope_.cancel();
  co_await scope_.join();
}

Task<void> HaMaster::hand_over() {
  const PhysicalOffset end = store_.log_end();
  const Deadline deadline = context_.clock.now() + configuration_.slave_timeout;
  for (Link* const link : links_) link->wake();
  while (copies_up_to(end) < 1 + std::ssize(links_)) {
    acknowledged_.reset();
    Result<void> news = co_await acknowledged_.wait(deadline);
    if (!news) break;
  }
  if (copies_up_to(end) == 1) {
    context_.observer.log(LogLevel::warning,
                          "no slave has confirmed the end of this log; the new master may lack "
                          "messages that this broker has");
  }
  answer_all_now();  // The links still hold their acknowledgements.
  co_await stop();
  answer_all_now();
}

void HaMaster::answer_all_now() {
  while (!requests_.empty()) {
    auto& request = static_cast<ReplicaRequest&>(*requests_.front());
    const bool enough = copies_up_to(request.end()) >= request.copies();
    request.answer_with(enough ? ReplicaAnswer::replicated : ReplicaAnswer::timed_out);
  }
}

Task<void> HaMaster::accept_slaves(std::unique_ptr<Listener> listener) {
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = co_await listener->accept();
    if (stream) {
      scope_.spawn(serve(std::move(*stream)));
      continue;
    }
    if (stream.error().code() == ErrorCode::cancelled) co_return;
    Result<void> slept = co_await sleep_for(context_.clock, kAcceptRetryPause);
    if (!slept) co_return;
  }
}

Task<void> HaMaster::serve(std::unique_ptr<Stream> stream) {
  if (strayed_.contains(stream->peer().address)) co_return;
  Link link(context_, configuration_, store_, std::move(stream), acknowledged_, ++links_made_);
  const std::int64_t peer = link.peer().address;
  links_.push_back(&link);
  links_changed_();
  context_.observer.event(EventName::ha_slave_connected, peer);
  TaskScope shipping(scope_);
  shipping.spawn(link.ship());
  co_await link.read_reports();
  shipping.cancel();
  co_await shipping.join();
  furthest_of_closed_links_ = furthest_report();
  std::erase(links_, &link);
  links_changed_();
  if (link.strayed() && strayed_.size() < kStrayedMax) strayed_.insert(peer);
  context_.observer.event(EventName::ha_slave_disconnected, peer);
}

bool HaMaster::is_connected_to(std::uint32_t host) const {
  return std::ranges::any_of(links_, [host](Link* link) { return link->peer().address == host; });
}

// A slave that has not reported yet counts as being at offset -1 (DefaultHAConnection).
std::int32_t HaMaster::replicas_in_sync() const {
  const std::int64_t limit = store_.log_end().value() - configuration_.acting.in_sync_gap_bytes;
  return 1 + static_cast<std::int32_t>(std::ranges::count_if(links_, [limit](Link* link) {
           return (link->acknowledged() ? link->acknowledged()->value() : -1) > limit;
         }));
}

void HaMaster::submit(ReplicaRequest& request) {
  if (store_.configuration().behaviour.has(ReleaseRule::sync_master_awaits_one_slave) &&
      (links_.empty() ||
       request.end() - furthest_report() >= configuration_.slave_fall_behind_max)) {
    return request.answer_with(ReplicaAnswer::no_slave);
  }
  requests_.push_back(request);
  asked_.set();
  for (Link* const link : links_) link->wake();
}

// Answers the oldest request, then the next one: nobody overtakes.
Task<void> HaMaster::answer_requests() {
  for (;;) {
    asked_.reset();
    if (requests_.empty()) {
      Result<void> asked = co_await asked_.wait();
      if (!asked) co_return;
    }
    const bool go_on = co_await settle();
    if (!go_on) co_return;
  }
}

// Waits until the oldest request is satisfied or given up. False: cancelled.
Task<bool> HaMaster::settle() {
  const bool five_wakeups =
      store_.configuration().behaviour.has(ReleaseRule::copy_wait_ends_after_five_wakeups);
  const bool counts_wakeups =
      five_wakeups || store_.configuration().bugs.has(SeededBug::copy_wait_counts_wakeups);
  int wakeups = 0;
  while (!requests_.empty()) {
    auto& request = static_cast<ReplicaRequest&>(*requests_.front());
    // RocketMQ 4.9 keeps one offset for all slaves, which never decreases.
    const bool by_furthest =
        store_.configuration().behaviour.has(ReleaseRule::sync_master_awaits_one_slave);
    if (by_furthest ? furthest_report() >= request.end()
                    : copies_up_to(request.end()) >= request.copies()) {
      request.answer_with(ReplicaAnswer::replicated);
      wakeups = 0;
      continue;
    }
    const bool tired = counts_wakeups && wakeups >= kWakeUpsOfTheBug;
    const bool due = context_.clock.now() >= request.deadline();
    if (tired || due) {
      context_.observer.check(RunProperty::copy_wait_lasts_to_deadline, due || five_wakeups);
      request.answer_with(ReplicaAnswer::timed_out);
      wakeups = 0;
      continue;
    }
    acknowledged_.reset();
    const PhysicalOffset before = five_wakeups ? furthest_report() : PhysicalOffset();
    const Deadline until =
        std::min(request.deadline(), five_wakeups ? context_.clock.now() + Duration::s(1) : kNever);
    Result<void> news = co_await acknowledged_.wait(until);
    if (!news && news.error().code() == ErrorCode::cancelled) co_return false;
    if (!five_wakeups || !news || furthest_report() > before) ++wakeups;
  }
  co_return true;
}

PhysicalOffset HaMaster::furthest_report() const {
  PhysicalOffset furthest = furthest_of_closed_links_;
  for (const Link* const link : links_)
    furthest = std::max(furthest, link->acknowledged().value_or(furthest));
  return furthest;
}

// Every connection counts, two of one slave twice (HA reference, 1.5).
std::int32_t HaMaster::copies_up_to(PhysicalOffset end) const {
  return 1 + static_cast<std::int32_t>(std::count_if(links_.begin(), links_.end(), [&](Link* link) {
           return link->acknowledged() && *link->acknowledged() >= end;
         }));
}

}  // namespace drydock
