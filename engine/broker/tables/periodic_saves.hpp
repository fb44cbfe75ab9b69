// The jobs that save a broker's state files on a timer.
//
// RocketMQ writes these files whether they have changed or not (BrokerController,
// ScheduleMessageService). That has two effects. A write that hangs stalls the registrations on the
// same thread, and a power loss can empty a file whose content has not changed for days. A write
// that can have neither effect is left out, so that an idle broker costs few events.
#pragma once

#include "engine/broker/common/scheduled_jobs.hpp"
#include "engine/broker/tables/config_file.hpp"

namespace drydock {

class PeriodicSaves {
 public:
  // All arguments outlive it.
  PeriodicSaves(Context& context, const StoreConfiguration& store, Worker& worker,
                ScheduledJobs& jobs)
      : context_(context), store_(store), worker_(worker), jobs_(jobs) {}

  // Each of these runs until it is cancelled. `changed` must be set with every change of the file's
  // content.

  // Saves consumerOffset.json on the thread that registers the broker.
  Task<void> save_consumer_offsets(ConfigFile& file, Event& changed, Duration period);
  // Saves delayOffset.json on a thread of its own.
  Task<void> save_delay_offsets(ConfigFile& file, Event& changed, Duration period);
  // Rewrites consumerFilter.json and consumerOrderInfo.json every 10 s on the thread that
  // registers, and keeps their content.
  Task<void> rewrite_unused_files();

  // Returns true if `rewrite_unused_files` has an effect. It has none if the consumer offsets are
  // saved at least as often, because their write then stalls the thread first.
  bool rewrites_unused_files(Duration offsets_period) const;

 private:
  // `jobs` is null for a job that has its own thread.
  Task<void> keep_saving(std::string_view timer, ConfigFile& file, Event& changed, Duration period,
                         ScheduledJobs* jobs);
  bool stalls_registration(const ScheduledJobs* jobs) const;
  bool saves_unchanged(const ConfigFile& file, const ScheduledJobs* jobs) const;

  Context& context_;
  const StoreConfiguration& store_;
  Worker& worker_;
  ScheduledJobs& jobs_;
};

}  // namespace drydock
