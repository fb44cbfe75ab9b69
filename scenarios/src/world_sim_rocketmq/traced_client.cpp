// One incarnation of a producer or consumer with RocketMQ's Java client, as a traced program.
#include "scenarios/src/rocketmq/client_dialogue.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"
#include "sim/host/host.hpp"

namespace drydock::scenarios {
namespace {

class TracedClient final : RocketMqNode {
 public:
  TracedClient(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
               Observer& observer)
      : RocketMqNode(run, process, spec),
        dialogue_(*spec.client, run.group,
                  [&observer](EventName name, std::int64_t a, std::int64_t b) {
                    observer.event(name, a, b);
                  }) {}
  ~TracedClient() { end_program(); }

  Task<void> run() {
    note("the JVM starts with RocketMQ " + install_.version);
    sim::traced::Options command = jvm(/*has_timer_wheel=*/false);
    add_client(install_, spec_, process_.host().address(), command);
    command.input = dialogue_.begin();
    if (!start(process_, std::move(command))) co_return;
    const sim::traced::Ending ending = co_await program_->run();
    if (!process_.context().terminate.is_set() && !process_.ending())
      give_up("RocketMQ's client ended with " + text_of(ending));
  }

 private:
  void take_own_line(const std::string& line) override {
    std::string answers;
    if (!dialogue_.take_line(line, answers)) failure_.remember(line);
    answers.empty() ? write_log(line) : program_->add_input(answers);
  }

  ClientDialogue dialogue_;
};

}  // namespace

Task<void> run_traced_client(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer) {
  TracedClient client(run, process, spec, observer);
  co_await client.run();
}

}  // namespace drydock::scenarios
