#include "scenarios/src/run/read_back.hpp"

#include <algorithm>
#include <iterator>

#include "scenarios/src/audit/record_audit.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {
namespace {

constexpr Duration kRejoinTime = Duration::s(15);

// One store of several joins what was read of the others.
void add(reports::FinalStore store, reports::FinalStore& all) {
  const auto queues = static_cast<std::int32_t>(all.queues.size());
  for (reports::StoredCopy copy : store.copies) {
    if (copy.queue >= 0) copy.queue += queues;
    all.copies.push_back(copy);
  }
  for (reports::DamagedEntries& entries : store.damaged_entries) entries.queue += queues;
  std::ranges::move(store.damaged, std::back_inserter(all.damaged));
  std::ranges::move(store.queues, std::back_inserter(all.queues));
  std::ranges::move(store.damaged_entries, std::back_inserter(all.damaged_entries));
  std::ranges::move(store.deferred, std::back_inserter(all.deferred));
  all.index_missed += store.index_missed;
  all.index_endless += store.index_endless;
  if (all.note.empty()) all.note = store.note;
}

// Says of everything in a store whose it is.
void label(reports::FinalStore& store, std::int32_t group, const std::string& broker) {
  for (std::size_t i = 0; i < store.copies.size(); ++i)
    store.copies.update(i, [group](reports::StoredCopy& copy) { copy.group = group; });
  for (reports::DeferredRecord& record : store.deferred) record.group = group;
  for (reports::DamagedRange& range : store.damaged) range.group = group;
  for (reports::StoredQueue& queue : store.queues) queue.broker = broker;
}

// Beside Drydock's own load, the history does not have the messages of the programs. No checker
// expects a key from kFirstProbeKey on.
std::uint64_t first_key_of_programs(const Drill& drill) {
  return drill.has_own_load() ? reports::kFirstProbeKey : 0;
}

// Removes the records that the history does not explain, such as traces and undecoded sends.
void leave_out_foreign_messages(const Drill& drill, reports::FinalStore& store) {
  std::set<std::int64_t> transaction_ends;
  for (const reports::DeferredRecord& record : store.deferred) {
    if (!record.ended_halves.empty()) transaction_ends.insert(record.physical_offset);
  }
  reports::PackedTable<reports::StoredCopy> own;
  for (const reports::StoredCopy& copy : store.copies) {
    const std::string topic = copy.queue < 0 ? "" : store.queues.at(copy.queue).topic;
    if (copy.intact ? copy.key < reports::kFirstProbeKey
                    : transaction_ends.contains(copy.physical_offset) ||
                          std::ranges::count(drill.producers, topic, &ProducerSpec::topic) > 0)
      own.push_back(copy);
  }
  store.copies = std::move(own);
}

// Brokers that have all returned without their stores may never get a master again. Returns one of
// them, because its store then stands for all.
const Node* one_of_empty_group(const Cluster& cluster, std::int32_t group) {
  const Node* found = nullptr;
  for (const Node* const broker : cluster.nodes.brokers()) {
    if (broker->group != group || cluster.deployment->store_destroyed(*broker)) continue;
    if (cluster.deployment->erasures_ns(broker->index).empty() ||
        cluster.events.end_of_log(broker->index) > 0)
      return nullptr;
    if (found == nullptr && broker->alive()) found = broker;
  }
  return found;
}

}  // namespace

void count_tail_as_queued(const Cluster& cluster, const Node& broker, reports::FinalStore& store) {
  // RocketMQ's jars do not show their confirm offset, so the last dispatched record stands for it.
  std::int64_t dispatched = INT64_MAX;
  if (cluster.experiment.world().traced && broker.conf().ha.is_elected() && !broker.is_master()) {
    dispatched = -1;
    for (const reports::StoredCopy& copy : store.copies) {
      if (copy.in_queue) dispatched = std::max(dispatched, copy.physical_offset);
    }
  }
  for (std::size_t i = 0; i < store.copies.size(); ++i) {
    store.copies.update(i, [&](reports::StoredCopy& copy) {
      if (copy.physical_offset > dispatched ||
          broker.stats.back()->awaits_confirmation(copy.physical_offset + copy.record_bytes))
        copy.in_queue = copy.queue >= 0;
    });
  }
}

AuditRequest request_to_read(const Cluster& cluster, const Node& node) {
  const std::size_t broker = node.index;
  const StoreConfiguration& store = cluster.cell.brokers[broker].store;
  AuditRequest request;
  request.commit_log_path = store.commit_log_path();
  request.file_bytes = store.mapped_file_size_commit_log;
  request.end_offset = cluster.events.end_of_log(broker);
  request.consume_queue_path = store.consume_queue_path();
  request.queue_file_bytes = store.mapped_file_size_consume_queue;
  request.begin_offset = [&cluster, broker] { return cluster.events.begin_of_log(broker); };
  if (cluster.drill.has_programs()) {
    request.key_of = [&cluster](const DecodedRecord& record) -> std::optional<std::uint64_t> {
      const std::optional<std::size_t> index = cluster.wire.keeper.find(record);
      if (!index) return std::nullopt;
      return first_key_of_programs(cluster.drill) + *index + 1;
    };
  }
  // Messages in the transient pool are not in the files before the next commit. The wait for
  // that is limited because commits can fail, and it starts again after each slow one.
  const Duration commit_time =
      store.commit_commit_log_thorough_interval + store.commit_interval_commit_log * 2;
  std::int64_t committed_by_ns = cluster.world.timeline().now_ns() + commit_time.count_ns();
  // The connection of a rebooted slave holds the confirm offset back until the master closes it.
  // The slave then joins again, and learns the offset from a heartbeat.
  const HaConfiguration& ha = node.configuration->ha;
  const Duration delay = ha.housekeeping_interval + ha.heartbeat_interval * 2 + kRejoinTime;
  const std::int64_t confirmed_by_ns = cluster.world.timeline().now_ns() + delay.count_ns();
  // A confirm offset that has just arrived is dispatched only at the next poll.
  const bool look_twice = ha.is_elected();
  // The confirm offset of a real slave cannot be observed, so it gets the time of two heartbeats.
  const bool is_unobserved =
      cluster.experiment.world().rocketmq && ha.is_elected() && !node.is_master();
  const std::int64_t told_by_ns = cluster.world.timeline().now_ns() +
                                  (is_unobserved ? ha.heartbeat_interval.count_ns() * 2 : 0);
  request.dispatching = [&cluster, broker, commit_time, committed_by_ns, confirmed_by_ns,
                         told_by_ns, first = look_twice]() mutable {
    if (std::exchange(first, false) || cluster.world.timeline().now_ns() < told_by_ns) return true;
    const Node& now = cluster.nodes.broker(broker);
    if (!now.alive() || now.stats.empty()) return false;
    if (now.stats.back()->committing())
      committed_by_ns = cluster.world.timeline().now_ns() + commit_time.count_ns();
    if (now.stats.back()->dispatching()) return true;
    const bool unconfirmed =
        now.stats.back()->awaits_confirmation(cluster.events.end_of_log(broker));
    if (unconfirmed && cluster.world.timeline().now_ns() < confirmed_by_ns) return true;
    if (cluster.world.timeline().now_ns() >= committed_by_ns) return false;
    const reports::StoreFacts log = cluster.events.store_facts(broker, -1);
    return log.committed_to >= 0 && log.committed_to < log.appended_to;
  };
  return request;
}

bool asks_for(const Cell& cell, reports::Metric metric) {
  return std::ranges::count(cell.expectations, metric, &reports::Expectation::metric) > 0;
}

bool reads_index(const Cell& cell) {
  return asks_for(cell, reports::Metric::index_missed) ||
         asks_for(cell, reports::Metric::index_endless) ||
         asks_for(cell, reports::Metric::layer_index);
}

ReadBack::ReadBack(Cluster& cluster) : cluster_(cluster) {
  if (cluster.producers_running()) {
    note_ = "sends were still in flight at the end of the run; lengthen phases.settle";
    return;
  }
  if (!cluster.drill.writers.empty()) {
    judge_writers();
    return;
  }
  stores_.resize(cluster.drill.groups.size());
  for (std::int32_t group = 0; group < std::ssize(stores_); ++group) judge_group(group);
  if (!asks_for(cluster.cell, reports::Metric::replicas_unequal)) return;
  for (const Node* const slave : cluster.serving_slaves())
    judge_broker(*slave, slaves_[slave->index]);
}

void ReadBack::judge_group(std::int32_t group) {
  const std::string& name = cluster_.drill.groups[static_cast<std::size_t>(group)];
  reports::FinalStore& store = stores_[static_cast<std::size_t>(group)];
  const bool all_lost = std::ranges::all_of(cluster_.nodes.brokers(), [&](const Node* broker) {
    return broker->group != group || cluster_.deployment->store_destroyed(*broker);
  });
  if (all_lost) {  // The store counts as empty.
    store.read = true;
    store.note = cluster_.deployment->destroyed_note(name);
    return;
  }
  const std::vector<Node*> writable = cluster_.writable(group);
  const Node* survivor = writable.empty() ? cluster_.deployment->survivor(group) : nullptr;
  if (writable.empty() && survivor == nullptr) survivor = one_of_empty_group(cluster_, group);
  if (survivor != nullptr) {
    if (note_.empty()) {
      note_ = "too few brokers are left to elect a master; verification reads the log of " +
              survivor->name;
    }
    survivors_.push_back(survivor);
    judged_.push_back(survivor->index);
    judge_broker(*survivor, store);
    return;
  }
  if (writable.empty()) {
    note_ = stores_.size() > 1 ? name + " accepts no writes at the end of the run"
                               : "no broker accepts writes at the end of the run";
    const std::string& error = cluster_.last_error;
    const Node* const from = cluster_.nodes.named(error.substr(0, error.find('#')));
    const bool of_another_group =
        from != nullptr && from->kind == NodeKind::broker && from->group != group;
    if (!error.empty() && !of_another_group) note_ += "; " + error;
    return;
  }
  const Node& master = *writable.front();
  if (writable.size() > 1) {
    note_ = std::to_string(writable.size()) +
            " brokers accept writes at the end of the run; verification reads " + master.name +
            ", which became the master last";
  }
  judged_.push_back(master.index);
  judge_broker(master, store);
}

void ReadBack::judge_broker(const Node& node, reports::FinalStore& findings) {
  const StoreConfiguration& store = cluster_.cell.brokers[node.index].store;
  AuditRequest request = request_to_read(cluster_, node);
  if (reads_index(cluster_.cell) && !slaves_.contains(node.index)) {
    request.index = IndexRequest{.directory = store.index_path(),
                                 .slots = store.index.slots,
                                 .entries_max = store.index.entries};
  }
  if (node.is_master()) request.consume = cluster_.world.final_consumer(node.host, node.endpoint());
  // Under simulated faults, a real broker can append after a record that it has damaged.
  // A mode with a log of its own has neither the flushes nor the pool of the CommitLog. With
  // elections, only a real broker can have a pool.
  const reports::WorldRow& world = cluster_.experiment.world();
  const HaRules& mode = *cluster_.drill.ha;
  request.bypasses_pool = !mode.obeys_flush_type();
  const bool may_use_pool = store.has_transient_pool() ||
                            (world.rocketmq && mode.elects_masters() && !request.bypasses_pool);
  if (request.consume && (may_use_pool || world.traced)) request.pool_owner = node.endpoint();
  const Program audit = [request, &findings](Context& context) {
    return run_audit(context, request, findings);
  };
  if (node.host.powered()) judges_.push_back(&cluster_.world.spawn(node.host, {audit, "judge"}));
}

std::string ReadBack::final_owner(const std::string& host) const {
  const Drill& drill = cluster_.drill;
  for (std::size_t i = 0; i < drill.standbys.size(); ++i) {
    const std::string& standby = drill.standbys[i].host;
    const bool same_disk = shared_disk_of(drill, host) == shared_disk_of(drill, standby);
    if (cluster_.takeovers[i].completed && same_disk) return standby;
  }
  return host;
}

void ReadBack::judge_writers() {
  files_.resize(cluster_.drill.writers.size());
  for (std::size_t i = 0; i < files_.size(); ++i) {
    const WriterSpec& writer = cluster_.drill.writers[i];
    reports::FinalStore& file = files_[i];
    // What is on a shared disk counts, not what its owner has in memory of it.
    const bool shared = shared_disk_of(cluster_.drill, writer.host) != nullptr;
    const RecordFile records{.path = writer.file,
                             .record_bytes = writer.record_bytes,
                             .caching = shared ? Caching::direct : Caching::buffered};
    HostHandle& host = cluster_.world.host(final_owner(writer.host));
    const Program audit = [records, &file](Context& context) {
      return run_record_audit(context, records, file);
    };
    if (host.powered()) {
      judges_.push_back(&cluster_.world.spawn(host, {audit, "judge"}));
    } else {
      note_ =
          host.name() + " is powered off at the end of the run, so it cannot read " + writer.file;
    }
  }
}

std::vector<bool> ReadBack::groups_read() const {
  std::vector<bool> read(cluster_.drill.groups.size());
  for (std::size_t group = 0; group < stores_.size(); ++group) read[group] = stores_[group].read;
  return read;
}

bool ReadBack::running() const { return std::ranges::any_of(judges_, &ProcessHandle::alive); }

bool ReadBack::complete() const {
  if (!files_.empty()) return std::ranges::all_of(files_, &reports::FinalStore::read);
  if (cluster_.drill.brokers.empty() && cluster_.drill.has_programs()) return true;
  return !stores_.empty() && std::ranges::all_of(stores_, &reports::FinalStore::read);
}

void ReadBack::give_up_files() {
  for (std::size_t i = 0; i < files_.size(); ++i) {
    const WriterSpec& writer = cluster_.drill.writers[i];
    if (files_[i].read) continue;
    if (cluster_.world.host(writer.host).destroyed()) {
      files_[i].note = writer.host + " was destroyed, and " + writer.file + " with it";
    } else if (cluster_.world.host(writer.host).files_damaged()) {
      files_[i].note = "the file system of " + writer.host + " is damaged and cannot be mounted; " +
                       writer.file + " is lost with it";
    } else {
      continue;
    }
    files_[i].read = true;
  }
}

void ReadBack::discard_cached_store(std::size_t broker) {
  if (!read_broker(broker)) return;
  const Node& node = cluster_.nodes.broker(broker);
  reports::FinalStore& store = stores_[static_cast<std::size_t>(node.group)];
  store = {};
  store.note = node.name +
               " acknowledged messages after its file system had stopped, and has them "
               "only in memory; add a host.panic to count the loss";
}

reports::FinalStore ReadBack::take_store() {
  for (const Node* const survivor : survivors_) {
    count_tail_as_queued(cluster_, *survivor, stores_[static_cast<std::size_t>(survivor->group)]);
  }
  if (cluster_.drill.has_programs()) {
    for (std::int32_t group = 0; reports::FinalStore& store : stores_) {
      cluster_.wire.keeper.take_store(group++, store, first_key_of_programs(cluster_.drill));
      leave_out_foreign_messages(cluster_.drill, store);
    }
  }
  for (const reports::FinalStore& store : stores_)
    served_.push_back(reports::served_keys(cluster_.recorder.history(), store));
  reports::FinalStore all;
  if (stores_.size() == 1) all = std::move(stores_.front());
  if (stores_.size() > 1) {
    for (std::size_t group = 0; group < stores_.size(); ++group) {
      const std::string& broker = cluster_.drill.groups[group];
      all.logs.push_back(broker);
      label(stores_[group], static_cast<std::int32_t>(group), broker);
      add(std::move(stores_[group]), all);
    }
  }
  for (reports::FinalStore& file : files_) add(std::move(file), all);
  all.topic_deletions = cluster_.topic_deletions;
  // Only now: a broker may have deleted files while the judge was on its way to them.
  all.master_lives = cluster_.events.origins().lives(judged_);
  cluster_.deployment->place(all.master_lives);
  return all;
}

reports::ReplicaDifferences ReadBack::compare_replicas() const {
  reports::ReplicaDifferences all;
  if (!complete()) return all;
  for (const auto& [broker, store] : slaves_) {
    const auto group = static_cast<std::size_t>(group_of(cluster_.drill, broker));
    const reports::ReplicaDifferences found =
        store.read ? reports::compare_replica(stores_[group], store)
                   : reports::ReplicaDifferences{1, "cannot be read: " + store.note};
    all.records += found.records;
    all.compared += found.compared;
    all.empty_slaves += found.empty_slaves;
    if (all.first.empty() && !found.first.empty()) {
      all.first = cluster_.drill.brokers[broker].name + " " + found.first;
    }
  }
  return all;
}

}  // namespace drydock::scenarios
