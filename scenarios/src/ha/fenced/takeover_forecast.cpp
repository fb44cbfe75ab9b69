#include "scenarios/src/ha/fenced/takeover_forecast.hpp"

#include <algorithm>

#include "engine/store/consume_queue_unit.hpp"
#include "scenarios/src/ha/fenced/fenced_spec.hpp"

namespace drydock::scenarios {
namespace {

using reports::Stage;

constexpr std::int64_t kJournalBlockBytes = 4'096;
// Claim: report, register, report, preempt. Confirm: report. Mark: report, register.
constexpr std::int64_t kReservationCommands = 7;
// Of a record without its body, with the workload's properties; rounded.
constexpr std::int64_t kRecordOverheadBytes = 200;
// The least that a commit of the journal has: descriptor, inode, commit record.
constexpr std::int64_t kCommitBytes = 3 * kJournalBlockBytes;
// Recovery goes back so far behind the checkpoint (storage reference, 5.1).
constexpr Duration kRecoveryMargin = Duration::s(3);

// What one broker gets of all producers.
struct Load {
  std::int64_t sends_per_s = 0;
  std::int64_t bytes_per_s = 0;
  std::int64_t queues = 0;
  Duration age;  // At the crash.
};

Load load_of(const Drill& drill, const BrokerSpec& broker, std::int64_t bytes_per_s_max) {
  Load load;
  load.age = drill.phases.warm.at_most + drill.phases.inject.at_most / 2;
  for (const ProducerSpec& producer : drill.producers) {
    if (!producer.broker.empty() && producer.broker != broker.name) continue;
    const std::int64_t rate =
        producer.rate_per_second / (producer.broker.empty() ? std::ssize(drill.brokers) : 1);
    load.sends_per_s += rate;
    load.bytes_per_s += rate * (producer.body_bytes + kRecordOverheadBytes);
    load.queues += producer.queues;
  }
  load.bytes_per_s = std::min(load.bytes_per_s, bytes_per_s_max);
  return load;
}

std::int64_t within(Duration time, std::int64_t per_s) {
  return per_s * (time / Duration::s(1)) + per_s * (time.count_ms() % 1'000) / 1'000;
}

Duration transfer(std::int64_t bytes, std::int64_t bytes_per_s) {
  return Duration::s(bytes / bytes_per_s) +
         Duration::us(bytes % bytes_per_s * 1'000'000 / bytes_per_s);
}

// The checkpoint is written with each thorough flush of the queues, and recovery begins at the
// front of a file.
std::int64_t bytes_to_scan(const Load& load, const StoreConfiguration& store) {
  const bool always = store.flush_consume_queue_least_pages == 0;
  const Duration period = std::max(
      always ? store.flush_interval_consume_queue : store.flush_consume_queue_thorough_interval,
      Duration::ms(1));
  const Duration checkpoint = std::max(period * (load.age / period) - kRecoveryMargin, Duration());
  const std::int64_t file = store.mapped_file_size_commit_log;
  return within(load.age, load.bytes_per_s) - within(checkpoint, load.bytes_per_s) / file * file;
}

// Its directory is read, and its last file by any thread. Then it is flushed, with a commit of the
// journal. A sync of its unchanged directories needs no command.
Duration time_of_queue(const VolumeCosts& profile, const StoreConfiguration& store) {
  const std::int64_t threads =
      store.recover_concurrently ? std::max(store.recover_thread_pool_nums, 1) : 1;
  const Duration read = profile.read;
  return read + read / threads + profile.write * 3 + profile.flush;
}

// The full files of a queue are read and flushed, too: RocketMQ two of them, a hardened store all.
Duration time_of_full_files(const VolumeCosts& profile, const StoreConfiguration& store,
                            const Load& load) {
  if (load.queues == 0) return Duration();
  const std::int64_t file = store.mapped_file_size_consume_queue;
  std::int64_t full = within(load.age, load.sends_per_s) / load.queues * kUnitBytes / file;
  if (store.behaviour.faithful(BehaviourSwitch::checkpoint_ahead_of_queues))
    full = std::min<std::int64_t>(full, 2);
  return (profile.read + transfer(file, profile.read_bytes_per_s) + profile.flush) * full;
}

}  // namespace

reports::StageTimes forecast_takeover(const Drill& drill, const BrokerSpec& broker,
                                      const StoreConfiguration& store, const VolumeCosts& profile,
                                      Duration start) {
  const FencingSpec& fencing = *broker.fencing;
  const DiskSpec& spec = volume_of(drill, fencing).disk;
  const Duration read = profile.read;
  const Duration write = profile.write;
  const Load load = load_of(drill, broker, profile.write_bytes_per_s);

  // A synchronous flush commits the journal; on average half of the journal is in use.
  const bool sync = store.flush_disk_type == FlushDiskType::sync_flush;
  const std::int64_t commits =
      load.age / fencing.interval + (sync ? within(load.age, load.sends_per_s) : 0);

  const std::int64_t replayed =
      std::min(commits, profile.journal_bytes / 2 / kCommitBytes) * kCommitBytes;
  const Duration queues =
      (time_of_queue(profile, store) + time_of_full_files(profile, store, load)) * load.queues;
  const std::int64_t scanned = std::min(bytes_to_scan(load, store), spec.bytes);

  reports::StageTimes spans{};
  const auto put = [&spans](Stage stage, Duration time) {
    spans[static_cast<std::size_t>(stage)] = time.count_ns();
  };
  put(Stage::detect, fencing.window());
  const std::int64_t disks = std::ssize(disks_of(broker));
  put(Stage::fence, read * kReservationCommands * disks + write);
  put(Stage::check, (profile.journal_replay + read + write * 4) * disks +
                        transfer(replayed, profile.read_bytes_per_s));
  put(Stage::mount, (profile.journal_replay + read + write) * disks);
  put(Stage::recover, start + queues + transfer(scanned, profile.read_bytes_per_s));
  return spans;
}

}  // namespace drydock::scenarios
