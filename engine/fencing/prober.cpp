#include "engine/fencing/prober.hpp"

#include <algorithm>

#include "engine/fencing/agent_link.hpp"
#include "engine/fencing/name_server_watch.hpp"
#include "engine/fencing/watchdog.hpp"
#include "engine/wire/request_connection.hpp"

namespace drydock {
namespace {

StepOutcome outcome_of(const Result<void>& result) {
  if (result) return StepOutcome::ok;
  if (result.error() == ErrorCode::timed_out) return StepOutcome::timed_out;
  return result.error() == ErrorCode::connection_reset ? StepOutcome::agent_lost
                                                       : StepOutcome::denied;
}

EventName event_of(FenceState state) {
  switch (state) {
    case FenceState::shadow: return EventName::fence_shadow;
    case FenceState::promoting: return EventName::fence_promoting;
    case FenceState::master: return EventName::fence_master;
    case FenceState::demoting: break;
  }
  return EventName::fence_demoting;
}

class Prober {
 public:
  Prober(Context& context, const ProberConfiguration& configuration,
         std::unique_ptr<BlockDevice> probe_device)
      : context_(context),
        configuration_(configuration),
        machine_(configuration.rules),
        agent_(context.network, configuration.agent_port),
        broker_(context, {context.network.address(), configuration.broker_port}, {}),
        area_(context, std::move(probe_device), configuration.place),
        watch_(context, configuration.name_servers, configuration.rules.interval),
        tasks_(context.scope) {}

  Task<void> run() {
    tasks_.spawn(take_steps());
    tasks_.spawn(show_recovery());
    if (configuration_.rules.health) tasks_.spawn(watch_.run(machine_.network()));
    [[maybe_unused]] Result<void> asked = co_await context_.terminate.wait();
    tasks_.cancel();
    co_await tasks_.join();
    if (configuration_.tear_down) co_await tear_down();
    co_await broker_.close();
    co_await area_.close();
  }

 private:
  MonotonicTime now() const { return context_.clock.now(); }
  Duration interval() const { return configuration_.rules.interval; }

  // A clean shutdown of RocketMQ and the unmount can take longer than a window.
  Task<void> tear_down() {
    TaskScope lease(context_.scope);
    if (machine_.state() == FenceState::master) lease.spawn(keep_lease());
    co_await configuration_.tear_down();
    lease.cancel();
    co_await lease.join();
  }

  Task<void> keep_lease() {
    const Deadline end = now() + configuration_.rules.step_timeout;
    while (now() < end) {
      Result<void> written = co_await write_lease(LeaseState::processing, end);
      Result<void> slept = co_await sleep_for(context_.clock, interval());
      if (!written || !slept) co_return;
    }
  }

  Task<void> take_steps() {
    Deadline deadline = kNever;
    MonotonicTime next_round;  // Never sooner than an interval after the last one began.
    for (bool again = false;;) {
      const FenceStep step = machine_.step();
      if (step == FenceStep::probe || step == FenceStep::renew) {
        Result<void> slept = co_await sleep_until(next_round);
        if (!slept) co_return;
        next_round = now() + interval();
        again = false;
      }
      co_await context_.chaos.reach(crash_point_of(step));
      if (!again) deadline = now() + machine_.patience();
      StepResult result;
      Result<void> done = co_await take_step(result, deadline);
      if (tasks_.cancelled()) co_return;
      result.outcome = outcome_of(done);
      result.now = now();
      tell(result);
      // An agent that stays away gets no more time than one that is slow.
      again = result.outcome == StepOutcome::agent_lost && machine_.step() == step;
      if (!done && machine_.state() == state_of(step)) {
        Result<void> slept = co_await sleep_for(context_.clock, kProberPause);
        if (!slept) co_return;
      }
    }
  }

  void tell(const StepResult& result) {
    const FenceStep step = machine_.step();
    const bool doubted = machine_.in_doubt();
    const FenceFinding finding = machine_.take(result);
    if (machine_.in_doubt() && !doubted) tell_doubt();
    context_.observer.event(EventName::fence_step, static_cast<std::int64_t>(step),
                            static_cast<std::int64_t>(result.outcome));
    if (machine_.recovering()) {
      recovering_.set();
    } else {
      recovering_.reset();
    }
    if (machine_.state() == state_of(step)) return;
    context_.observer.event(event_of(machine_.state()), static_cast<std::int64_t>(finding));
  }

  void tell_doubt() {
    const std::string way_out = configuration_.rules.quiesce
                                    ? "waiting for the disk to quiesce"
                                    : "only the peer can go on, since fencing has no quiesce";
    context_.observer.log(
        LogLevel::error,
        "a claim was cut short, and writes of its victim may still land; " + way_out);
  }

  // The agent's part of the step, then the prober's own.
  Task<Result<void>> take_step(StepResult& result, Deadline deadline) {
    if (now() >= deadline) co_return ErrorCode::timed_out;
    if (machine_.step() == FenceStep::unmark) {
      expiry_.end_recovery(now());
      if (!set_watchdog()) co_return ErrorCode::io_error;
    }
    Result<FenceView> view = co_await ask_agent(deadline);
    if (!view) co_return view.error();
    result.view = *view;
    switch (machine_.step()) {
      case FenceStep::probe: co_return co_await read_leases(result, deadline);
      case FenceStep::mark: co_return co_await write_lease(LeaseState::processing, deadline);
      case FenceStep::ready: co_return co_await await_broker(deadline);
      case FenceStep::renew: co_return co_await renew(result, deadline);
      case FenceStep::release: co_return co_await release(result, deadline);
      default: co_return Result<void>();
    }
  }

  Task<Result<FenceView>> ask_agent(Deadline deadline) {
    return agent_.ask({configuration_.secret, configuration_.volume, machine_.step(),
                       machine_.key(), machine_.victim()},
                      deadline);
  }

  Task<Result<void>> read_leases(StepResult& result, Deadline deadline) {
    Result<Leases> leases = co_await area_.read(deadline);
    if (!leases) co_return leases.error();
    result.leases = *leases;
    co_return Result<void>();
  }

  Task<Result<void>> write_lease(LeaseState state, Deadline deadline) {
    const MonotonicTime began = now();
    const Lease lease = machine_.next_lease(state);
    Result<void> written = co_await area_.write(lease, deadline);
    if (!written) co_return written;
    expiry_.lease_written(machine_.step(), began, now());
    if (!set_watchdog()) co_return ErrorCode::io_error;
    co_return written;
  }

  bool set_watchdog() const {
    const bool on = configuration_.rules.watchdog;
    return configuration_.set_watchdog(on ? expiry_.time() : kNever) || !on;
  }

  Task<Result<void>> ask_broker(Deadline deadline) {
    if (configuration_.readiness) co_return co_await configuration_.readiness(deadline);
    const bool asks_store = configuration_.asks_store;
    const RequestCode code =
        asks_store ? RequestCode::check_store_health : RequestCode::get_broker_runtime_info;
    SharedBytes request = encode_command(request_head(code, 0), NoFields(), {}, {});
    Result<RemotingCommand> answer = co_await broker_.ask(std::move(request), deadline);
    if (!answer && answer.error() == ErrorCode::timed_out) co_return answer.error();
    if (!answer || (asks_store && !answer->is(ResponseCode::success)))
      co_return ErrorCode::io_error;
    co_return Result<void>();
  }

  // For as long as the agent says that its process is there.
  Task<Result<void>> await_broker(Deadline deadline) {
    for (;;) {
      Result<void> healthy = co_await ask_broker(deadline);
      if (healthy) co_return healthy;
      // A long interval indicates a slow host, on which these requests would delay the start.
      const Duration pause = std::max(kProberPause, interval() / 20);
      Result<void> slept = co_await sleep_for(context_.clock, pause);
      if (!slept || now() >= deadline) co_return ErrorCode::timed_out;
      Result<FenceView> there = co_await ask_agent(deadline);
      if (!there) co_return there.error();
    }
  }

  Task<Result<void>> renew(StepResult& result, Deadline deadline) {
    const SeededBugs& bugs = configuration_.rules.bugs;
    if (bugs.has(SeededBug::lease_alone)) {
      Result<void> read = co_await read_leases(result, deadline);
      if (!read) co_return read;
    }
    if (machine_.is_fenced(*result.view, result.leases)) co_return ErrorCode::reservation_conflict;
    Result<void> healthy = co_await ask_broker(deadline);
    if (!healthy) co_return healthy;
    if (!bugs.has(SeededBug::lease_ignores_data_path)) {
      Result<void> proven = co_await area_.prove_data_path(deadline);
      if (!proven) co_return proven;
    }
    co_return co_await write_lease(LeaseState::serving, deadline);
  }

  Task<Result<void>> release(StepResult& result, Deadline deadline) {
    if (!result.view->holds()) co_return Result<void>();
    Result<void> read = co_await read_leases(result, deadline);
    if (!read) co_return read;
    const std::optional<Lease> last = machine_.last_lease(*result.view, result.leases);
    if (!last) co_return Result<void>();
    co_return co_await area_.write(*last, deadline);
  }

  // A write that fails is a sign of life that the peer does not get; nothing else follows from it.
  Task<void> show_recovery() {
    for (;;) {
      Result<void> begun = co_await recovering_.wait();
      Result<void> slept = co_await sleep_for(context_.clock, interval());
      if (!begun || !slept) co_return;
      if (!machine_.recovering()) continue;
      [[maybe_unused]] Result<void> shown =
          co_await write_lease(LeaseState::processing, now() + interval());
    }
  }

  Context& context_;
  const ProberConfiguration& configuration_;
  FenceMachine machine_;
  WatchdogExpiry expiry_{configuration_.rules};
  AgentLink agent_;
  RequestConnection broker_;
  ProbeArea area_;
  NameServerWatch watch_;
  Event recovering_;
  TaskScope tasks_;
};

}  // namespace

Task<void> run_prober(Context& context, ProberConfiguration configuration,
                      std::unique_ptr<BlockDevice> probe_device) {
  Prober prober(context, configuration, std::move(probe_device));
  co_await prober.run();
}

}  // namespace drydock
