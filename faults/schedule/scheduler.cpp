#include "faults/schedule/scheduler.hpp"

#include <algorithm>

#include "faults/plan/catalogue.hpp"

namespace drydock::faults {
namespace {

// Short beside flush intervals and time-outs, and cheap beside the events of a load.
constexpr Duration kLookInterval = Duration::ms(1);

std::string list_of(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

}  // namespace

std::optional<std::string> Scheduler::arm(const Plan& plan) {
  ENSURE(armed_.empty());
  for (std::size_t i = 0; i < plan.faults.size(); ++i) {
    if (std::optional<std::string> why = refuse(plan.faults[i], i)) return why;
  }
  plan_ = plan;
  statuses_.resize(plan_.faults.size());
  for (std::size_t i = 0; i < plan_.faults.size(); ++i) {
    armed_.push_back(std::make_unique<Armed>(*this, i));
    arm_trigger(i);
  }
  return std::nullopt;
}

std::vector<std::string> Scheduler::hosts_meant(const Selector& selector) {
  if (selector.by == Selector::By::label) return targets_.hosts_labelled(selector.value);
  const std::string host = targets_.host_meant(selector);
  if (host.empty()) return {};
  return {host};
}

// A host stands for its processes.
std::vector<std::string> Scheduler::processes_meant(const Selector& selector) {
  if (selector.by != Selector::By::label) {
    const std::string process = targets_.process_meant(selector);
    if (!process.empty()) return {process};
  }
  std::vector<std::string> names;
  for (const std::string& host : hosts_meant(selector)) {
    for (const std::string& name : targets_.processes_on(host)) names.push_back(name);
  }
  return names;
}

std::vector<std::string> Scheduler::meant_by(const Fault& fault) {
  const std::string preferred = targets_.preferred_target(fault);
  if (!preferred.empty()) return {preferred};
  return is_process(entry_of(fault.kind).subject) ? processes_meant(fault.on)
                                                  : hosts_meant(fault.on);
}

std::vector<std::string> Scheduler::reached_by(const Fault& fault) {
  std::vector<std::string> reached = meant_by(fault);
  if (!hits_whole_machine(fault)) return reached;
  for (const std::string& host : meant_by(fault)) {
    for (const std::string& neighbour : targets_.neighbours(host)) {
      if (std::ranges::count(reached, neighbour) == 0) reached.push_back(neighbour);
    }
  }
  return reached;
}

std::optional<std::string> Scheduler::refuse(const Fault& fault, std::size_t index) {
  const std::string what = std::string(name_of(fault.kind)) + " on " + text_of(fault.on);
  if (fault.kind >= FaultKind::count_) return what + ": there is no such kind of fault";
  const Subject subject = entry_of(fault.kind).subject;
  const std::vector<std::string> meant = meant_by(fault);
  if (meant.empty() && !targets_.may_be_vacant(fault.on))
    return what + ": there is no such " + (is_process(subject) ? "process" : "host");
  for (const std::string& target : meant) {
    if (const std::optional<std::string> why = refuse_target(fault, target))
      return what + ": " + *why;
  }
  const std::optional<Selector>& from = fault.separation.from;
  if (fault.kind == FaultKind::net_stray_client && (!from || hosts_meant(*from).empty())) {
    return what + ": there is no host for it";
  }
  if (from && hosts_meant(*from).empty() && !targets_.may_be_vacant(*from))
    return what + " from " + text_of(*from) + ": there is no such host";
  const auto* const after = std::get_if<AfterFault>(&fault.when);
  if (after != nullptr && after->index >= index) return what + ": it must follow an earlier fault";
  return std::nullopt;
}

void Scheduler::arm_trigger(std::size_t index) {
  const Fault& fault = plan_.faults[index];
  Moment& moment = armed_[index]->begin;
  if (const auto* at = std::get_if<AtTime>(&fault.when)) {
    timeline_.after(moment, at->since_armed);
  } else if (const auto* event = std::get_if<AtEvent>(&fault.when)) {
    const std::uint64_t before = timeline_.occurrences(event->name);
    timeline_.at_event(event->name, before + event->occurrence, moment);
  } else if (std::holds_alternative<AtLevel>(fault.when)) {
    timeline_.post(armed_[index]->look);
  } else if (const std::optional<ProgramPoint> aimed = program_point_of(fault.when)) {
    const auto& point = std::get<AtCrashPoint>(fault.when);
    RandomStream random(point.seed, "fact");
    targets_.aim(*aimed, targets_.process_meant(fault.on),
                 point.one_in > 0 ? draw_occurrence(random, point.one_in) : point.occurrence,
                 moment);
  } else if (std::holds_alternative<AtCrashPoint>(fault.when)) {
    for (const std::string& name : processes_meant(fault.on)) {
      if (ProcessHandle* const process = targets_.process(name)) arm_crash_point(index, *process);
    }
  }
}

void Scheduler::on_look(std::size_t index) {
  const auto& level = std::get<AtLevel>(plan_.faults[index].when);
  if (targets_.level_of(level.gauge) >= level.at_least) return on_begin(index);
  timeline_.after(armed_[index]->look, kLookInterval);
}

void Scheduler::arm_followers(std::size_t index, AfterFault::Edge edge) {
  if (disarmed_) return;
  for (std::size_t i = index + 1; i < armed_.size(); ++i) {
    const auto* const after = std::get_if<AfterFault>(&plan_.faults[i].when);
    if (after == nullptr || after->index != index || after->edge != edge) continue;
    timeline_.after(armed_[i]->begin, after->delay);
  }
}

void Scheduler::miss(std::size_t index) {
  statuses_[index].state = FaultStatus::State::missed;
  statuses_[index].began_ns = -1;
  for (std::size_t i = index + 1; i < armed_.size(); ++i) {
    const auto* const after = std::get_if<AfterFault>(&plan_.faults[i].when);
    if (after != nullptr && after->index == index &&
        statuses_[i].state == FaultStatus::State::armed)
      miss(i);
  }
}

void Scheduler::process_starting(const std::string& name, ProcessHandle& process) {
  if (disarmed_) return;
  for (std::size_t i = 0; i < armed_.size(); ++i) {
    const Fault& fault = plan_.faults[i];
    if (!std::holds_alternative<AtCrashPoint>(fault.when) || program_point_of(fault.when)) continue;
    if (std::ranges::count(processes_meant(fault.on), name) > 0) arm_crash_point(i, process);
  }
}

void Scheduler::arm_crash_point(std::size_t index, ProcessHandle& process) {
  if (statuses_[index].state != FaultStatus::State::armed) return;
  AtCrashPoint at = std::get<AtCrashPoint>(plan_.faults[index].when);
  const std::uint64_t earlier = armed_[index]->incarnations++;
  if (at.incarnation != 0 && at.incarnation != earlier + 1) return;
  if (at.one_in > 0) {
    RandomStream random(at.seed, "incarnation/" + std::to_string(earlier));
    at.occurrence = draw_occurrence(random, at.one_in);
  }
  targets_.arm(process, at, armed_[index]->begin);
}

Undo Scheduler::begin_between(std::size_t index) {
  const Fault& fault = plan_.faults[index];
  const std::optional<Selector>& from = fault.separation.from;
  Sides sides{reached_by(fault), {}, fault.separation.direction};
  if (sides.here.empty()) return nullptr;
  if (from) sides.there = hosts_meant(*from);
  statuses_[index].target =
      list_of(sides.here) + " from " + (from ? list_of(sides.there) : "all others");
  for (const std::string& host : sides.here) std::erase(sides.there, host);
  if (from && sides.there.empty()) return nullptr;
  return begin_on_links(fault, sides);
}

Undo Scheduler::begin_on_target(std::size_t index, const std::string& target) {
  const Fault& fault = plan_.faults[index];
  if (entry_of(fault.kind).subject == Subject::process && !ends_by_itself(fault.kind))
    return signal(fault.kind, target);
  Hit hit{fault, index, target, {}, [this, index, target] {
            std::erase(armed_[index]->hit, target);
            if (armed_[index]->hit.empty()) miss(index);
          }};
  hit.completed = [this, index] { end(index); };
  if (fault.separation.from) hit.from = hosts_meant(*fault.separation.from);
  std::optional<Undo> undo = targets_.apply(hit);
  return undo ? std::move(*undo) : begin_on(hit);
}

Undo Scheduler::signal(FaultKind kind, const std::string& name) {
  ProcessHandle* const process = targets_.process(name);
  if (process == nullptr || process->ending()) return nullptr;
  if (kind == FaultKind::process_pause) {
    ++pauses_[process->id()];
    process->pause();
    return [this, process] {
      if (--pauses_[process->id()] == 0) process->resume();
    };
  }
  if (kind == FaultKind::operator_restart) {
    targets_.terminate(name);
  } else {
    process->kill();
  }
  return [this, name] { targets_.restart(name); };
}

void Scheduler::on_begin(std::size_t index) {
  FaultStatus& status = statuses_[index];
  if (disarmed_ || status.state != FaultStatus::State::armed) return;
  const Fault& fault = plan_.faults[index];
  Armed& armed = *armed_[index];
  if (entry_of(fault.kind).subject == Subject::links) {
    if (Undo undo = begin_between(index)) armed.undo.push_back(std::move(undo));
  } else {
    const std::vector<std::string> meant = reached_by(fault);
    for (const std::string& target : meant) {
      Undo undo = begin_on_target(index, target);
      if (!undo) continue;
      armed.hit.push_back(target);
      armed.undo.push_back(std::move(undo));
    }
    status.target = list_of(armed.hit.empty() ? meant : armed.hit);
  }
  if (armed.undo.empty()) return miss(index);
  status.state = FaultStatus::State::active;
  status.began_ns = timeline_.now_ns();
  latest_began_ns_ = status.began_ns;
  if (fault.lasts) timeline_.after(armed_[index]->end, *fault.lasts);
  arm_followers(index, AfterFault::Edge::begin);
}

void Scheduler::measure(const Fault& fault, const char* noun, Meter meter) {
  if (!meter) return;
  const auto index = static_cast<std::size_t>(&fault - plan_.faults.data());
  const std::int64_t before = meter();
  statuses_.at(index).noun = noun;
  armed_[index]->meters.emplace_back([before, now = std::move(meter)] { return now() - before; });
}

void Scheduler::end(std::size_t index) {
  FaultStatus& status = statuses_[index];
  if (status.state != FaultStatus::State::active) return;
  status.met = 0;
  for (const Meter& meter : armed_[index]->meters) status.met += meter();
  if (!is_taken_back(plan_.faults[index].kind) || !can_end(index)) return;
  status.state = FaultStatus::State::ended;
  status.ended_ns = timeline_.now_ns();
  for (const Undo& undo : armed_[index]->undo) undo();
  arm_followers(index, AfterFault::Edge::end);
}

void Scheduler::disarm() {
  disarmed_ = true;
  for (const auto& armed : armed_) {
    armed->begin.unlink();
    armed->end.unlink();
    armed->look.unlink();
  }
}

void Scheduler::heal() {
  disarm();
  for (std::size_t i = 0; i < armed_.size(); ++i) end(i);
}

}  // namespace drydock::faults
