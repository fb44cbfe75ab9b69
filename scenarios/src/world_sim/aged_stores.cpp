#include "scenarios/src/world_sim/aged_stores.hpp"

#include <algorithm>
#include <deque>

#include "engine/store/message_store.hpp"
#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/world_sim/pool_of_broker.hpp"
#include "sim/disk/slow_time.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kWholePpm = 1'000'000;
constexpr std::int64_t kInodesInBlock = 16;
// The reads that a backlog has in flight at most. RocketMQ has at least this many pull threads.
constexpr std::size_t kBacklogReadsMax = 16;
constexpr Duration kBacklogPoll = Duration::ms(100);

struct AgedReadEnd {
  Event done;
  Result<void> outcome;
};
using PendingAgedRead = std::shared_ptr<AgedReadEnd>;

class AgedRead final : public sim::DiskCommand {
 public:
  AgedRead(std::int64_t offset, std::int64_t length, PendingAgedRead end)
      : DiskCommand(Read{.offset = offset, .length = length}), end_(std::move(end)) {}
  void completed(Result<void> outcome) override {
    end_->outcome = std::move(outcome);
    end_->done.set();
  }

 private:
  PendingAgedRead end_;
};

Task<Result<void>> outcome_of_read(PendingAgedRead read) {
  Result<void> ended = co_await read->done.wait();
  co_return ended ? read->outcome : ended;
}

std::int64_t page_cache_bytes(const HostSpec& host, const JvmSpec& jvm,
                              const BrokerConfiguration& configuration) {
  std::int64_t memory = configuration.store.total_memory_bytes;
  if (host.memory && host.memory->group_limit_bytes > 0) memory = host.memory->group_limit_bytes;
  const std::int64_t taken =
      jvm.heap_bytes + jvm.transient_pool_bytes + pool_bytes_of(configuration);
  return std::max<std::int64_t>(memory - taken, 0);
}

}  // namespace

// The aged store as one broker process sees it.
class AgedStores::Incarnation {
 public:
  Incarnation(AgedStores& all, Context& context, SimMachine& machine, const JvmSpec& jvm,
              const BrokerConfiguration& configuration)
      : all_(all),
        context_(context),
        machine_(machine),
        shape_(*machine.drill.store),
        costs_(shape_.costs),
        store_(configuration.store),
        layout_(shape_, store_),
        cache_bytes_(page_cache_bytes(machine.spec(), jvm, configuration)),
        worker_(context.workers.add("AgedStoreRecovery")),
        cores_(static_cast<std::uint64_t>(machine.host->options().cores)) {}

  Task<Result<void>> load() {
    // This call also waits until the file system is mounted.
    AbortFile abort(context_, store_.store_path_root, store_.behaviour);
    Result<bool> crashed = co_await abort.exists(worker_);
    if (!crashed) co_return crashed.error();
    Result<sim::MountTable::Place> place = machine_.files->table().find(store_.store_path_root);
    if (!place || place->mount == nullptr || place->mount->image().occupied() == 0) {
      co_return Result<void>();
    }
    mount_ = place->mount;
    window_ = std::clamp<std::int64_t>(mount_->read_ahead_pages(), 1, mount_->image().occupied()) *
              sim::kPageBytes;
    const auto [entry, first] =
        all_.kept_.try_emplace({mount_->path().disk().id(), store_.store_path_root});
    kept_ = &entry->second;
    if (first) {
      begin_long_ago();
      co_return Result<void>();
    }
    const StopKind last_stop = *crashed ? StopKind::crash : StopKind::orderly;
    Result<void> recovered = co_await recover(last_stop);
    co_return recovered;
  }

  // The consumer group reads from the master. It repeats no read that has failed.
  Task<void> read_backlog(const BrokerGauges& gauges) {
    std::deque<PendingAgedRead> pending;
    Duration pause = kBacklogPoll;
    while (kept_ == nullptr || kept_->backlog_bytes > 0) {
      Result<void> slept = co_await sleep_for(context_.clock, pause);
      if (!slept) co_return;
      pause = kBacklogPoll;
      if (kept_ == nullptr || gauges.store == nullptr || gauges.store->configuration().replica ||
          context_.terminate.is_set()) {
        continue;
      }
      if (pending.size() == kBacklogReadsMax) {
        Result<void> ended = co_await pending.front()->done.wait();
        if (!ended) co_return;
        pending.pop_front();
      }
      pending.push_back(submit(window_));
      kept_->backlog_bytes -= window_;
      pause = Duration::s(1) * window_ / (shape_.backlog_rate * shape_.message_bytes);
    }
  }

 private:
  // The first incarnation has written the store, so the page cache has its newest part.
  void begin_long_ago() {
    kept_->mount = mount_;
    kept_->cached_ppm =
        std::min(sim::scaled(cache_bytes_, kWholePpm, shape_.disk_bytes()), kWholePpm);
    const std::int64_t behind = shape_.backlog.count_ms() * shape_.rate / 1000;
    kept_->backlog_bytes = (behind - cached(layout_.messages())) * shape_.message_bytes;
  }

  std::int64_t cached(std::int64_t count) const {
    return sim::scaled(count, kept_->cached_ppm, kWholePpm);
  }

  // The steps are those of DefaultMessageStore.load.
  Task<Result<void>> recover(StopKind last_stop) {
    // An operator may have made the files too small for the records.
    if (layout_.messages() < shape_.queues) co_return ErrorCode::invalid_argument;
    const bool remounted = kept_->mount.lock() != mount_;
    if (remounted) kept_->cached_ppm = 0;
    Result<void> opened = co_await open_files(remounted);
    if (!opened) co_return opened;
    kept_->mount = mount_;

    TaskScope pool(context_.scope);
    const std::int32_t threads = store_.recover_concurrently ? store_.recover_thread_pool_nums : 1;
    for (std::int64_t i = 0; i < std::clamp<std::int64_t>(threads, 1, shape_.queues); ++i) {
      pool.spawn(recover_queues(context_.workers.add("AgedStoreRecovery_" + std::to_string(i))));
    }
    co_await pool.join();
    if (!queues_outcome_) co_return queues_outcome_;

    const std::int64_t records = layout_.scanned_messages(last_stop);
    const std::int64_t bytes = records * shape_.message_bytes;
    Duration cpu = costs_.record * records + costs_.kib * (bytes / 1024);
    if (last_stop == StopKind::crash) cpu += costs_.dispatch * records;
    Result<void> scanned =
        co_await scan(worker_, bytes, cached(layout_.messages()) * shape_.message_bytes, cpu);
    if (scanned && bytes + layout_.scanned_entries() * kUnitBytes <= cache_bytes_) {
      kept_->cached_ppm = kWholePpm;
    }
    co_return scanned;
  }

  // On a new mount, the inodes and the directory of each queue are read first.
  Task<Result<void>> open_files(bool remounted) {
    const std::int64_t files = layout_.log_files() + layout_.queue_files() + layout_.index_files();
    const std::int64_t blocks = remounted ? shape_.queues + files / kInodesInBlock : 0;
    for (std::int64_t i = 0; i < blocks; ++i) {
      Result<void> read = co_await outcome_of_read(submit(sim::kPageBytes));
      if (!read) co_return read;
    }
    Result<void> spent =
        co_await spend(worker_, costs_.start + costs_.file * files + costs_.queue * shape_.queues);
    co_return spent;
  }

  Task<void> recover_queues(Worker& worker) {
    while (queues_outcome_ && next_queue_ < shape_.queues) {
      const std::int64_t queue = next_queue_++;
      const std::int64_t entries = layout_.scanned_entries_of(queue);
      Result<void> scanned =
          co_await scan(worker, entries * kUnitBytes,
                        cached(layout_.entries_of(queue) * kUnitBytes), costs_.entry * entries);
      if (!scanned) queues_outcome_ = scanned;
    }
  }

  // Spends `cpu` on a sequential pass over a mapped range, of which the last `cached_bytes` are in
  // the page cache. The kernel reads one window ahead. It fills whole windows, with zeros if the
  // data ends before.
  Task<Result<void>> scan(Worker& worker, std::int64_t bytes, std::int64_t cached_bytes,
                          Duration cpu) {
    const Duration per_window = Duration::ns(sim::scaled(cpu.count_ns(), window_, bytes));
    std::int64_t unread = bytes - cached_bytes;
    PendingAgedRead next = unread > 0 ? submit(std::min(unread, window_)) : nullptr;
    while (next != nullptr) {
      unread -= window_;
      PendingAgedRead current = std::move(next);
      next = unread > 0 ? submit(std::min(unread, window_)) : nullptr;
      Result<void> read = co_await outcome_of_read(std::move(current));
      if (!read) co_return read;
      const Duration part = std::min(per_window, cpu);
      cpu -= part;
      Result<void> spent = co_await spend(worker, part + costs_.cold_kib * (window_ / 1024));
      if (!spent) co_return spent;
    }
    Result<void> spent = co_await spend(worker, cpu);
    co_return spent;
  }

  // Recovery takes time even on a host whose other work takes none.
  Task<Result<void>> spend(Worker& worker, Duration cpu) {
    if (context_.compute.priced()) {
      Result<void> charged = co_await context_.compute.charge(worker, cpu);
      co_return charged;
    }
    Result<Semaphore::Permit> core = co_await cores_.acquire();
    if (!core) co_return core.error();
    Result<void> slept = co_await sleep_for(context_.clock, cpu);
    co_return slept;
  }

  // Reads the next blocks of the occupied space. `bytes` is at most one window.
  PendingAgedRead submit(std::int64_t bytes) {
    auto end = std::make_shared<AgedReadEnd>();
    if (mount_->dead()) {
      end->outcome = ErrorCode::io_error;
      end->done.set();
      return end;
    }
    const std::int64_t blocks = (bytes + sim::kPageBytes - 1) / sim::kPageBytes;
    if (next_block_ + blocks > mount_->image().occupied()) next_block_ = 0;
    const std::int64_t first = mount_->image().data_end() + next_block_;
    next_block_ += blocks;
    mount_->path().submit(
        std::make_unique<AgedRead>(first * sim::kPageBytes, blocks * sim::kPageBytes, end));
    return end;
  }

  AgedStores& all_;
  Context& context_;
  SimMachine& machine_;
  const AgedStore& shape_;
  const RecoveryCosts& costs_;
  const StoreConfiguration& store_;
  AgedLayout layout_;
  std::int64_t cache_bytes_;
  Worker& worker_;
  Semaphore cores_;
  // `load` sets the next three.
  std::shared_ptr<sim::Mount> mount_;
  Kept* kept_ = nullptr;
  std::int64_t window_ = 0;  // The size of the kernel's read-ahead.
  std::int64_t next_block_ = 0;
  std::int64_t next_queue_ = 0;
  Result<void> queues_outcome_;
};

Task<void> AgedStores::run_broker(Context& context, SimMachine& machine, const JvmSpec& jvm,
                                  BrokerConfiguration configuration, BrokerWatch watch) {
  Incarnation aged(*this, context, machine, jvm, configuration);
  watch.before_load = [&aged] { return aged.load(); };
  TaskScope backlog(context.scope);
  backlog.spawn(aged.read_backlog(*watch.gauges));
  co_await drydock::run_broker(context, configuration, std::move(watch));
  backlog.cancel();
  co_await backlog.join();
}

}  // namespace drydock::scenarios
