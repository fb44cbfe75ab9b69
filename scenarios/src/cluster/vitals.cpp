#include "scenarios/src/cluster/vitals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {
namespace {

using reports::TroubleKind;

constexpr Duration kSampleInterval = Duration::ms(250);
// A write to a mapped page that is already dirty does not change the file's modification time, and
// Linux keeps a page dirty for about 30 s.
constexpr Duration kModificationTimeLag = Duration::s(60);

}  // namespace

std::int64_t Vitals::now_ns() const { return cluster_.world.timeline().now_ns(); }

void Vitals::add(TroubleKind kind, const Node& broker, const std::string& detail) {
  for (reports::Trouble& known : health_.troubles) {
    if (known.kind != kind || known.broker != broker.name) continue;
    ++known.count;
    return;
  }
  health_.troubles.push_back({kind, broker.name, detail, now_ns(), 1});
}

void Vitals::sample(std::int64_t now_ns) {
  next_sample_ns_ = now_ns + kSampleInterval.count_ns();
  for (const Node* const broker : cluster_.nodes.brokers()) {
    sample_disk(*broker);
    if (broker->master_since == 0 || health_.first(TroubleKind::second_master) != nullptr) continue;
    const std::vector<Node*> masters = cluster_.writable(broker->group);
    if (masters.size() > 1) add(TroubleKind::second_master, *masters[1], masters[0]->name);
  }
}

bool Vitals::sample_disk(const Node& broker) {
  const std::optional<SpaceInfo> space = broker.host.space(broker.volume);
  if (!space) return false;
  const std::int64_t used = space->total_bytes - space->free_bytes;
  const std::int64_t all = std::max<std::int64_t>(used + space->usable_bytes, 1);
  const std::int64_t percent = (used * 100 + all - 1) / all;  // Rounded up, as df does.
  std::int64_t& peak = health_.disk_used_percent[broker.name];
  peak = std::max(peak, percent);
  const Retention& rules = broker.conf().store.retention;
  const DiskLevels levels = rules.levels.within_limits();
  if (percent > std::min(levels.clean_forcibly, levels.warning_level)) {
    stores_[broker.index].forced_deletions_left = std::max(rules.delete_file_batch_max, 1);
    stores_[broker.index].full_percent = percent;
  }
  return true;
}

bool Vitals::has_expired(const Node& broker, std::int64_t offset) {
  const StoreConfiguration& store = broker.conf().store;
  const std::int64_t written_ns =
      stores_[broker.index].written_ns[offset / store.mapped_file_size_commit_log];
  const Duration age = Duration::ns(now_ns() - written_ns);
  Duration oldest = age + kModificationTimeLag;  // What the broker's clock can show at most.
  for (const FaultSpec& fault : cluster_.cell.faults) {
    oldest = oldest + Duration::ns(std::abs(fault.parameters.step.count_ns())) +
             age / 1'000'000 * std::abs(fault.parameters.drift_ppm);
  }
  return oldest >= store.retention.file_reserved_time;
}

bool Vitals::may_delete(std::size_t index, std::int64_t offset) {
  const Node& broker = cluster_.nodes.broker(index);
  if (has_expired(broker, offset)) {
    add(TroubleKind::expiry, broker, "");
    return true;
  }
  if (!broker.conf().store.retention.clean_file_forcibly_enable) return false;
  const bool measured = sample_disk(broker);
  Store& store = stores_[index];
  if (measured && store.forced_deletions_left == 0) return false;
  if (measured) --store.forced_deletions_left;
  add(TroubleKind::forced_deletion, broker,
      measured ? fmt::format("{}% full", store.full_percent) : "nearly full");
  return true;
}

void Vitals::broker_event(std::size_t index, EventName name, std::int64_t a, std::int64_t b) {
  if (index >= cluster_.drill.brokers.size()) return;  // It is a writer's file.
  const auto broker = [&]() -> const Node& { return cluster_.nodes.broker(index); };
  switch (name) {
    case EventName::store_appended:
      stores_[index]
          .written_ns[a / cluster_.cell.brokers[index].store.mapped_file_size_commit_log] =
          now_ns();
      return;
    case EventName::ha_slave_acknowledged:
      stores_[index].reports[b] = a;
      if (joined_slaves_.insert(b).second) health_.slaves_joined_ns = now_ns();
      return;
    case EventName::broker_role_changed:
    case EventName::store_recovery_finished: stores_[index].reports.clear(); return;
    case EventName::store_disk_full:
      return add(TroubleKind::disk_full, broker(), fmt::format("{}% full", a));
    case EventName::store_flush_failed:
      return add(TroubleKind::failed_write, broker(), "CommitLog");
    case EventName::store_queue_flush_failed:
    case EventName::store_queue_write_failed:
      return add(TroubleKind::failed_write, broker(), "ConsumeQueue");
    case EventName::ha_slave_stranded: return add(TroubleKind::stranded_slave, broker(), "");
    default: return;
  }
}

void Vitals::route_event(EventName name, std::int64_t a) {
  if (name == EventName::route_broker_removed) health_.route_removals += a;
  if (name != EventName::client_route_changed) return;
  if (cluster_.faults.latest_began_ns() >= 0) ++health_.route_changes;
  if (unwritable_since_ns_) {
    health_.route_unwritable_ns =
        std::max(health_.route_unwritable_ns, now_ns() - *unwritable_since_ns_);
  }
  if (a > 0) unwritable_since_ns_.reset();
  if (a == 0 && !unwritable_since_ns_) unwritable_since_ns_ = now_ns();
}

void Vitals::error_logged(const std::string& incarnation, const std::string& line) {
  first_errors_.try_emplace(incarnation, line);
}

void Vitals::broker_ended(const Node& broker) {
  const ProcessHandle& process = *broker.process;
  const std::string& error = first_errors_[fmt::format("{}#{}", broker.name, broker.incarnations)];
  if (process.crashed()) {
    add(TroubleKind::process_death, broker, error);
  } else if (!process.killed() && !process.terminating() && broker.host.powered() &&
             !cluster_.events.serving_since(process.id())) {
    add(TroubleKind::failed_start, broker, error);
  } else {
    stores_[broker.index].fatal_error.reset();
    return;
  }
  stores_[broker.index].fatal_error = error;
}

std::string Vitals::first_error(const std::string& incarnation) const {
  const auto found = first_errors_.find(incarnation);
  return found == first_errors_.end() ? "" : found->second;
}

std::optional<std::string> Vitals::why_down(const Node& broker) const {
  const auto store = stores_.find(broker.index);
  return store == stores_.end() ? std::nullopt : store->second.fatal_error;
}

void Vitals::repaired(const Node& broker, const std::string& file) {
  add(TroubleKind::repair, broker, file);
}

std::int64_t Vitals::reported_by(const Node& slave) const {
  for (const Node* const master : cluster_.writable(slave.group)) {
    const auto store = stores_.find(master->index);
    if (store == stores_.end()) continue;
    // A master knows a slave by the source of its connection, or by its configured address.
    for (const std::uint32_t address : {slave.host.address(), slave.ha_endpoint().address}) {
      const auto report = store->second.reports.find(address);
      if (report != store->second.reports.end()) return report->second;
    }
  }
  return -1;
}

reports::Health Vitals::health(std::int64_t load_end_ns) const {
  reports::Health health = health_;
  health.route_unwritable_ns = std::max(health.route_unwritable_ns,
                                        load_end_ns - unwritable_since_ns_.value_or(load_end_ns));
  return health;
}

}  // namespace drydock::scenarios
