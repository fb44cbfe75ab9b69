#include "engine/broker/tables/periodic_saves.hpp"

#include "engine/runtime/poll_grid.hpp"

namespace drydock {

namespace {

constexpr Duration kFirstSave = Duration::s(10);
constexpr Duration kUnusedFilesPeriod = Duration::s(10);

// The content of a file that only RocketMQ interprets.
class KeptText final : public ConfigContent {
 public:
  bool read(std::string_view text) override {
    text_ = text;
    return true;
  }
  std::string write() const override { return text_; }
  std::uint64_t changes() const override { return 0; }

 private:
  std::string text_ = "{}";
};

}  // namespace

Task<void> PeriodicSaves::save_consumer_offsets(ConfigFile& file, Event& changed, Duration period) {
  return keep_saving("save-consumer-offsets", file, changed, period, &jobs_);
}

Task<void> PeriodicSaves::save_delay_offsets(ConfigFile& file, Event& changed, Duration period) {
  return keep_saving("save-delay-offsets", file, changed, period, nullptr);
}

bool PeriodicSaves::rewrites_unused_files(Duration offsets_period) const {
  return offsets_period > kUnusedFilesPeriod && stalls_registration(&jobs_);
}

Task<void> PeriodicSaves::rewrite_unused_files() {
  KeptText filters;
  KeptText orders;
  ConfigFile filters_file(context_, store_, "consumerFilter.json", filters);
  ConfigFile orders_file(context_, store_, "consumerOrderInfo.json", orders);
  Result<void> filters_loaded = co_await filters_file.load(worker_);
  Result<void> orders_loaded = co_await orders_file.load(worker_);
  if (!filters_loaded || !orders_loaded)
    co_return;  // A file that cannot be read is not overwritten.
  const Duration first =
      context_.random.first_tick("save-unused-files", kFirstSave, kUnusedFilesPeriod);
  const PollGrid grid(context_.clock, context_.clock.now() + first - kUnusedFilesPeriod,
                      kUnusedFilesPeriod);
  for (;;) {
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
    Result<Mutex::Permit> turn = co_await jobs_.turn();
    if (!turn) co_return;
    co_await filters_file.save_always(worker_);
    co_await orders_file.save_always(worker_);
  }
}

Task<void> PeriodicSaves::keep_saving(std::string_view timer, ConfigFile& file, Event& changed,
                                      Duration period, ScheduledJobs* jobs) {
  const Duration first = context_.random.first_tick(timer, kFirstSave, period);
  PollGrid grid(context_.clock, context_.clock.now() + first - period, period);
  const auto wanted = [&] { return file.behind() || saves_unchanged(file, jobs); };
  for (;;) {
    Result<void> due = co_await grid.until(changed, wanted);
    if (!due) co_return;
    Mutex::Permit turn;
    if (jobs != nullptr) {
      Result<Mutex::Permit> ours = co_await jobs->turn();
      if (!ours) co_return;
      turn = std::move(*ours);
    }
    if (saves_unchanged(file, jobs)) {
      co_await file.save_always(worker_);
    } else {
      co_await file.save(worker_);
    }
  }
}

bool PeriodicSaves::stalls_registration(const ScheduledJobs* jobs) const {
  return !store_.behaviour.legacy_timing() && jobs != nullptr && jobs->one_thread();
}

bool PeriodicSaves::saves_unchanged(const ConfigFile& file, const ScheduledJobs* jobs) const {
  const Behaviour& behaviour = store_.behaviour;
  const bool can_be_lost = !behaviour.legacy_timing() && file.has_content() &&
                           behaviour.faithful(BehaviourSwitch::config_rewritten_in_place);
  return can_be_lost || stalls_registration(jobs);
}

}  // namespace drydock
