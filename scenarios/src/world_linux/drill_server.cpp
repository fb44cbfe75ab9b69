#include "scenarios/src/world_linux/drill_server.hpp"

#include "engine/broker/broker.hpp"
#include "scenarios/src/world/world.hpp"
#include "scenarios/src/world_linux/channel.hpp"

namespace drydock::scenarios {
namespace {

class ChannelObserver final : public Observer {
 public:
  ChannelObserver(Clock& clock, int channel) : clock_(clock), channel_(channel) {}

  void event(EventName name, std::int64_t a, std::int64_t b) override {
    if (name == EventName::store_appended) appended_to_ = a + b;
    if (name == EventName::store_committed) committed_to_ = a;
    if (name == EventName::store_appended || name == EventName::store_committed ||
        name == EventName::store_recovery_finished) {
      set_busy(true);
    }
    send(ChannelRecord::Kind::event, static_cast<std::uint16_t>(name), a, b);
  }
  void check(RunProperty property, bool holds) override {
    send(ChannelRecord::Kind::check, static_cast<std::uint16_t>(property), holds ? 1 : 0);
  }
  void log(LogLevel level, std::string line) override {
    send(ChannelRecord::Kind::log, static_cast<std::uint16_t>(level), 0, 0, std::move(line));
  }

  // The read-back waits until the broker is idle. Idle ticks of the broker's own loop are counted,
  // because elapsed time proves nothing if the machine is overloaded.
  Task<void> report_idleness(std::shared_ptr<StoreStats> stats) {
    constexpr Duration kTick = Duration::ms(50);
    constexpr int kIdleTicks = 4;
    for (;;) {
      Result<void> slept = co_await sleep_for(clock_, kTick);
      if (!slept) co_return;
      if (stats->dispatching() || (committed_to_ && *committed_to_ < appended_to_)) {
        set_busy(true);
      } else if (busy_ && ++idle_ticks_ == kIdleTicks) {
        set_busy(false);
      }
    }
  }

 private:
  void set_busy(bool busy) {
    idle_ticks_ = 0;
    if (std::exchange(busy_, busy) != busy) send(ChannelRecord::Kind::busy, 0, busy ? 1 : 0);
  }
  void send(ChannelRecord::Kind kind, std::uint16_t code, std::int64_t a, std::int64_t b = 0,
            std::string text = "") {
    write_record(channel_, {{clock_.now(), a, b, kind, code}, std::move(text)});
  }

  Clock& clock_;
  int channel_;
  std::int64_t appended_to_ = 0;
  std::optional<std::int64_t> committed_to_;  // Set only if the broker has a transient pool.
  bool busy_ = false;
  int idle_ticks_ = 0;
};

}  // namespace

Task<void> run_reporting_broker(Context& context, BrokerConfiguration configuration, int channel) {
  ChannelObserver observer(context.clock, channel);
  Context observed = observed_by(context, observer);
  const BrokerWatch watch;
  TaskScope reporting(context.scope);
  reporting.spawn(observer.report_idleness(watch.stats));
  co_await run_broker(observed, std::move(configuration), watch);
}

Task<void> run_reporting_name_server(Context& context, NameServerConfiguration configuration,
                                     int channel) {
  ChannelObserver observer(context.clock, channel);
  Context observed = observed_by(context, observer);
  co_await run_name_server(observed, configuration);
}

Task<void> run_reporting_controller(Context& context, ControllerConfiguration configuration,
                                    int channel) {
  ChannelObserver observer(context.clock, channel);
  Context observed = observed_by(context, observer);
  co_await run_controller(observed, std::move(configuration));
}

}  // namespace drydock::scenarios
