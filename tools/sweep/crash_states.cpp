// A child process takes each state. It has a copy of the simulator, in which it does what the fault
// would do, and it never touches the traced programs.
#include "tools/sweep/crash_states.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <bit>

#include "faults/plan/file_points.hpp"
#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "tools/batch/connections.hpp"
#include "tools/batch/packing.hpp"

namespace drydock::cli {
namespace {

using faults::EarlyStep;
using faults::FaultKind;

constexpr int kPowerLossesPerCall = 3;
// A steady load repeats the same few calls. So after this many in one situation, only four calls
// are taken each time that their number doubles.
constexpr std::uint64_t kCallsAlwaysTaken = 8;
// A crash must come before the faults are disarmed, and the first armed call is seen a little late.
constexpr Duration kMarginBeforeHealing = Duration::s(2);

bool is_taken(std::uint64_t number) {
  return number <= kCallsAlwaysTaken || number % (std::bit_floor(number) / 4) == 0;
}

// Returns the part of a path that a crash point names. Numbered files go by their directory.
std::string place_of(std::string_view path, const std::string& root) {
  if (path.starts_with(root + "/")) path.remove_prefix(root.size() + 1);
  const std::size_t slash = path.rfind('/');
  if (slash != std::string_view::npos && path.find_first_of("0123456789", slash) == slash + 1)
    path = path.substr(0, slash);
  constexpr std::size_t kLengthMax = faults::PointName::kLengthMax - sizeof("file.rename:");
  return std::string(path.substr(path.size() - std::min(path.size(), kLengthMax)));
}

// Returns a name such as "/store/consumequeue/orders", which all files with one job share.
std::string kind_of_file(std::string path) {
  std::erase_if(path, [](unsigned char c) { return std::isdigit(c) != 0; });
  return path.substr(0, path.find_last_not_of('/') + 1);
}

// The first set has none, as on a host whose kernel has just been idle.
std::vector<EarlyStep> steps_of_power_loss(int number, RandomStream& random) {
  std::vector<EarlyStep> steps;
  while (number > 0 && steps.empty()) steps = faults::draw_early_steps(random);
  if (number == 2 && random.chance(1, 2)) steps.push_back(EarlyStep::commit);
  return steps;
}

std::vector<std::string> flaws_of(const StoreImage& image, const StoreImage& cached) {
  std::set<std::string> flaws;
  for (const auto& [path, whole] : cached) {
    const auto found = image.find(path);
    const auto add = [&](const char* flaw) { flaws.insert(kind_of_file(path) + flaw); };
    if (whole.is_directory) continue;
    if (found == image.end()) {
      add(" is missing");
    } else if (const StoredFile& file = found->second; file.size == 0) {
      add(" is empty");
    } else if (file.pages.empty()) {
      add(" has only zeros");
    } else if (file != whole) {
      const auto skips = std::ranges::mismatch(file.pages, whole.pages).in1;
      add(file.pages.end() - skips > 1 ? " has a hole" : " is behind");
    }
  }
  return {flaws.begin(), flaws.end()};
}

// What a child sends. The parent numbers the new contents as the child has.
struct TakenImages {
  StoreImage cached;
  StoreImage durable;
  std::vector<std::string> new_contents;
};

}  // namespace

void CrashStates::begin(scenarios::SimRun& run) {
  run_ = &run;
  for (const scenarios::BrokerSpec& broker : run.cluster().drill.brokers)
    broker_names_.push_back(broker.name);
  set_witness(*run.traced().front(), *this);
}

void CrashStates::end() {
  history = run_->cluster().recorder.history();
  run_ = nullptr;
}

bool CrashStates::is_armed() const { return !run_->cluster().faults.statuses().empty(); }

bool CrashStates::is_too_late() {
  const std::int64_t now_ns = run_->kernel().now();
  if (!armed_ns_) {
    armed_ns_ = now_ns;
    plan_ = run_->plan();
  }
  const scenarios::Phases& phases = run_->cluster().drill.phases;
  return Duration::ns(now_ns - *armed_ns_) + kMarginBeforeHealing >
         phases.inject.at_most + phases.hold.at_most;
}

void CrashStates::starts(const scenarios::BrokerStart& start) {
  if (run_ == nullptr) return;
  if (install_ == nullptr) {
    install_ = &start.install;
    has_timer_wheel = start.has_timer_wheel;
    try {
      sim::traced::Options jvm = start.jvm;
      add_recovery(start.install, start.spec, jvm);
      recovery_jvm = std::move(jvm);
    } catch (const scenarios::InputError& error) {
      obstacle = error.what();
    }
  }
  if (&start.install != install_) return static_cast<void>(watched_.erase(start.spec.node));
  Watched& broker = watched_[start.spec.node];
  const int incarnation = run_->cluster().nodes.named(start.spec.node)->incarnations;
  broker = {confs.size(),
            is_armed() ? broker.armed_incarnation : incarnation,
            run_->cluster().recorder.history().sends.size(),
            {}};
  confs.push_back(start.conf);
}

void CrashStates::calls_file(const std::string& broker, std::string_view call,
                             std::string_view path) {
  // Nearly all opens only read. The state after the others is seen at the next call.
  if (run_ == nullptr || !recovery_jvm || call == "file.open" || !watched_.contains(broker) ||
      !is_armed() || is_too_late())
    return;
  ++watched_.at(broker).calls[{std::string(call), std::string(path)}];
  const scenarios::Node& node = *run_->cluster().nodes.named(broker);
  if (!node.volume.empty()) {
    obstacle = "the store is on a shared disk";
    return;
  }
  const StoreConfiguration& store = node.conf().store;
  directories.insert({store.store_path_root, store.commit_log_path()});
  if (!path.starts_with(store.store_path_root) && !path.starts_with(store.commit_log_path()))
    return;
  ++calls_seen;
  CallMoment moment = moment_of(node, call, path);
  if (is_taken(++calls_by_situation_[moment.situation])) take_states(node, std::move(moment));
}

CallMoment CrashStates::moment_of(const scenarios::Node& node, std::string_view call,
                                  std::string_view path) {
  const Watched& broker = watched_.at(node.name);
  const std::string name =
      fmt::format("{}:{}", call, place_of(path, node.conf().store.store_path_root));
  // It counts as the trigger does, from the one that ran when the faults were armed.
  const auto incarnation =
      static_cast<std::uint64_t>(node.incarnations - broker.armed_incarnation) + 1;
  CallMoment moment;
  moment.broker = node.index;
  moment.conf = broker.conf;
  moment.time_ns = run_->kernel().now();
  moment.wall_ns = machine_of(node.host).host->clock().wall_now().count_ns();
  moment.point = {.occurrence = 0,
                  .own_name = faults::PointName(name),
                  .incarnation = incarnation > 1 ? incarnation : 0};
  for (const auto& [earlier, count] : broker.calls) {
    if (faults::is_at_call(name, earlier.first, earlier.second)) moment.point.occurrence += count;
  }
  moment.situation =
      fmt::format("{} {} {} {}", node.name, incarnation, call, kind_of_file(std::string(path)));
  for (const faults::FaultStatus& status : run_->cluster().faults.statuses()) {
    using enum faults::FaultStatus::State;
    if (status.state == active) moment.situation += fmt::format(" {}", moment.has_fired.size());
    moment.has_fired.push_back(status.state != armed);
  }
  for (const reports::ConsumerRecord& consumer : run_->cluster().recorder.history().consumers) {
    for (const auto& [queue, key] : consumer.newest_by_queue) {
      if (key > broker.sends_before) moment.delivered.insert(key);
    }
  }
  return moment;
}

faults::Plan CrashStates::plan_for(const CrashState& state) const {
  const CallMoment& moment = calls.at(state.call);
  faults::Plan plan;
  for (std::size_t i = 0; i < plan_.faults.size(); ++i) {
    if (!moment.has_fired[i]) continue;
    faults::Fault& fault = plan.faults.emplace_back(plan_.faults[i]);
    if (auto* const after = std::get_if<faults::AfterFault>(&fault.when)) {
      const auto earlier = moment.has_fired.begin() + static_cast<std::ptrdiff_t>(after->index);
      after->index = static_cast<std::size_t>(std::count(moment.has_fired.begin(), earlier, true));
    }
  }
  plan.faults.push_back({.kind = state.crash,
                         .on = {faults::Selector::By::name, broker_names_.at(moment.broker)},
                         .when = moment.point,
                         .lasts = kDowntime,
                         .parameters = {.first = state.first}});
  return plan;
}

void CrashStates::take_states(const scenarios::Node& node, CallMoment moment) {
  calls.push_back(std::move(moment));
  CrashState state;
  state.call = calls.size() - 1;
  state.crash = FaultKind::host_power_loss;
  if (!is_allowed_(plan_for(state))) return calls.pop_back();
  RandomStream random(state.call, "sweep/steps");
  for (int number = 0; number < kPowerLossesPerCall; ++number) {
    state.first = steps_of_power_loss(number, random);
    take_in_child(node, state, number == 0);
  }
}

void CrashStates::take_in_child(const scenarios::Node& node, CrashState power_loss,
                                bool with_kill) {
  auto [own, its] = socket_pair(SOCK_STREAM);
  const pid_t child = ::fork();
  if (child == 0) {
    scenarios::SimMachine& machine = machine_of(node.host);
    const std::vector<std::string> roots(directories.begin(), directories.end());
    const std::size_t known = contents.all().size();
    TakenImages taken;
    taken.cached = cached_image(machine.files->mount(), roots, contents);
    run_->world().hardware().write_early(machine.name(), power_loss.first);
    taken.durable = image_after_power_loss(machine.files->mount(), roots, contents);
    taken.new_contents.assign_range(contents.all().subspan(known));
    send_frame(its.get(), packed(taken));
    ::_exit(0);
  }
  its = on_linux::OwnedDescriptor();
  const std::optional<std::string> answer = receive_frame(own.get());
  while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  if (!answer) {
    obstacle = "a process that copies a disk has failed";
    return;
  }
  auto taken = unpacked<TakenImages>(*answer);
  for (const std::string& content : taken.new_contents) contents.add(content);
  if (with_kill)
    add({.call = power_loss.call, .first = {}, .image = taken.cached, .flaws = {}}, taken.cached);
  power_loss.image = std::move(taken.durable);
  add(std::move(power_loss), taken.cached);
}

void CrashStates::add(CrashState state, const StoreImage& cached) {
  // Equal files can be right at one moment and wrong at a later one, when more has been
  // acknowledged or delivered. So a state stands for the last call that has it.
  const auto [known, is_new] = by_digest_.try_emplace(
      scenarios::digest(packed(state.image) + packed(state.crash) + packed(calls[state.call].conf)),
      states.size());
  state.flaws = flaws_of(state.image, cached);
  (is_new ? states.emplace_back() : states[known->second]) = std::move(state);
}

}  // namespace drydock::cli
