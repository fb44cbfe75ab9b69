#include "engine/fencing/agent.hpp"

#include <deque>

#include "engine/fencing/agent_volume.hpp"

namespace drydock {
namespace {

// As many as wait in the backlog of a listener.
constexpr std::uint64_t kConnectionsMax = 128;
// For a connection's first request, for an answer to be taken, and after a failed accept. Assumed.
constexpr Duration kPatience = Duration::s(5);

// In a time that does not tell where they differ.
bool same(const AgentSecret& a, const AgentSecret& b) {
  return ((a[0] ^ b[0]) | (a[1] ^ b[1])) == 0;
}

bool only_looks(FenceStep step) {
  return step == FenceStep::probe || step == FenceStep::renew || step == FenceStep::ready;
}

class Agent {
 public:
  Agent(Context& context, const AgentConfiguration& configuration, AgentPowers& powers)
      : context_(context), configuration_(configuration), tasks_(context.scope) {
    for (const VolumeGrant& grant : configuration.volumes) {
      volumes_.emplace_back(context, grant, powers, configuration.bugs);
    }
  }

  Task<void> run(Listener& listener) {
    tasks_.spawn(accept(listener));
    [[maybe_unused]] Result<void> asked = co_await context_.terminate.wait();
    tasks_.cancel();
    co_await tasks_.join();
  }

 private:
  Task<void> accept(Listener& listener) {
    for (std::uint64_t number = 1; !tasks_.cancelled(); ++number) {
      Result<Semaphore::Permit> place = co_await places_.acquire();
      if (!place) co_return;
      Result<std::unique_ptr<Stream>> stream = co_await listener.accept();
      if (tasks_.cancelled()) co_return;
      if (!stream) {
        context_.observer.log(LogLevel::warning,
                              "can't accept: " + std::string(name_of(stream.error().code())));
        [[maybe_unused]] Result<void> slept = co_await sleep_for(context_.clock, kPatience);
      } else if ((*stream)->peer().address != context_.network.address()) {
        audit("refused: another host");
      } else {
        tasks_.spawn(serve(std::move(*stream), number, std::move(*place)));
      }
    }
  }

  Task<void> serve(std::unique_ptr<Stream> stream, std::uint64_t number,
                   [[maybe_unused]] Semaphore::Permit place) {
    for (Deadline idle = context_.clock.now() + kPatience; !tasks_.cancelled(); idle = kNever) {
      Result<SharedBytes> bytes = co_await receive_exactly(*stream, kAgentRequestBytes, idle);
      if (!bytes) co_return;
      const std::optional<AgentRequest> request = decode_agent_request(bytes->span());
      const std::string_view refusal = why_refused(request);
      AgentAnswer answer;
      if (refusal.empty()) {
        const AgentAnswer given = co_await carry_out(*request, number);
        answer = given;
      } else {
        audit("refused: " + std::string(refusal));
      }
      const SharedBytes reply = encode_agent_answer(answer);
      Result<void> sent = co_await stream->write(reply, context_.clock.now() + kPatience);
      if (!sent || !refusal.empty()) co_return;
    }
  }

  std::string_view why_refused(const std::optional<AgentRequest>& request) const {
    if (!request) return "no request";
    if (request->volume >= volumes_.size()) return "no such volume";
    const VolumeGrant& grant = configuration_.volumes[request->volume];
    if (!same(request->secret, grant.secret)) return "wrong secret";
    if (!request->key.same_node(grant.self)) return "the key of another node";
    const bool foreign = request->victim && request->victim->cluster != grant.self.cluster;
    return foreign && request->step == FenceStep::claim ? "a victim of another cluster" : "";
  }

  Task<AgentAnswer> carry_out(AgentRequest request, std::uint64_t connection) {
    AgentVolume& volume = volumes_[request.volume];
    const std::string what = configuration_.volumes[request.volume].device + " " +
                             std::string(name_of(request.step)) + ", incarnation " +
                             std::to_string(request.key.incarnation);
    if (!only_looks(request.step)) context_.observer.log(LogLevel::info, "begin " + what);
    Result<FenceView> view = co_await volume.carry_out(request, connection);
    audit(what + ": " + std::string(view ? "done" : name_of(view.error().code())));
    co_await context_.chaos.reach(crash_point_of(request.step));
    const AgentAnswer answer{view.has_value(), view ? *view : FenceView()};
    co_return answer;
  }

  void audit(const std::string& line) { context_.observer.log(LogLevel::info, "audit " + line); }

  Context& context_;
  const AgentConfiguration& configuration_;
  std::deque<AgentVolume> volumes_;
  Semaphore places_{kConnectionsMax};
  TaskScope tasks_;
};

}  // namespace

Task<void> run_agent(Context& context, const AgentConfiguration& configuration,
                     AgentPowers powers) {
  Result<std::unique_ptr<Listener>> listener = context.network.listen(configuration.port);
  if (!listener) {
    context.observer.log(LogLevel::error,
                         "can't listen on port " + std::to_string(configuration.port));
    co_return;
  }
  Agent agent(context, configuration, powers);
  co_await agent.run(**listener);
}

}  // namespace drydock
