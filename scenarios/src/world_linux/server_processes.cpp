#include "scenarios/src/world_linux/server_processes.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "faults/on_linux/child_process.hpp"

namespace drydock::scenarios {
namespace {

// A wake-up that calls a function.
class Callback final : public Wakeup {
 public:
  explicit Callback(std::function<void()> function)
      : Wakeup([](Wakeup& self) { static_cast<Callback&>(self).function_(); }, EventKind::host, 0),
        function_(std::move(function)) {}

 private:
  std::function<void()> function_;
};

}  // namespace

// The child is collected only here, so its pid cannot be reused while signals are sent to it. The
// object is also the observer at the end of the tap.
class ServerProcesses::Server final : public ProcessHandle,
                                      private Observer,
                                      private on_linux::ReadinessListener {
 public:
  Server(ServerProcesses& all, ProcessId id, ProgramSpec spec,
         std::unique_ptr<ChildProgram> program, faults::MemoryGroup* memory)
      : all_(all), id_(id), spec_(std::move(spec)), program_(std::move(program)), memory_(memory) {
    all_.executor_.post(start_);
  }
  ~Server() override {
    if (pid_ <= 0) return;
    ::kill(pid_, SIGKILL);
    faults::wait_for_child(pid_);
  }

  ProcessId id() const override { return id_; }
  bool alive() const override { return alive_; }
  bool ending() const override { return !alive_ || killed_at_ != kNever; }
  bool crashed() const override { return program_->crashed(); }
  bool killed() const override { return killed_at_ != kNever; }
  bool terminating() const override { return terminating_; }
  bool running() const override { return !ending() && !paused_; }

  // A second SIGTERM would end the server without a clean shutdown.
  void terminate() override {
    if (!std::exchange(terminating_, true)) signal(SIGTERM);
  }
  void kill() override {
    if (ending()) return;
    killed_at_ = all_.executor_.now();
    signal(SIGKILL);
    all_.timeline_.count(EventName::process_killed);
  }
  void pause() override {
    paused_ = true;
    signal(SIGSTOP);
  }
  void resume() override {
    paused_ = false;
    signal(SIGCONT);
  }
  // Drills with crash points are refused before they start.
  void arm(const faults::AtCrashPoint& /*at*/, Wakeup& /*wakeup*/) override { ENSURE(false); }

  void abandon_connections() const {
    std::error_code ended;
    for (std::filesystem::directory_iterator entry(fmt::format("/proc/{}/fd", pid_), ended), last;
         entry != last; entry.increment(ended)) {
      const on_linux::OwnedDescriptor copy(static_cast<int>(
          ::syscall(SYS_pidfd_getfd, pidfd_.get(), std::stoi(entry->path().filename()), 0)));
      const linger none{.l_onoff = 1, .l_linger = 0};
      ::setsockopt(copy.get(), SOL_SOCKET, SO_LINGER, &none, sizeof none);
    }
  }

  std::vector<ChannelRecord> read() {
    if (std::exchange(start_delayed_, false)) all_.executor_.post(start_);
    return pidfd_ ? program_->read() : std::vector<ChannelRecord>();
  }
  // A process runs for a moment after SIGKILL was sent. What it does then belongs before the fault.
  void report(const ChannelRecord& record) {
    all_.timeline_.backdated(std::min(record.fixed.time, killed_at_), [&] { pass_on(record); });
  }

 private:
  void signal(int number) const {
    if (pid_ <= 0) return;
    program_->signalled(number);
    ::kill(pid_, number);
  }

  void start() {
    if (ending() || terminating_) return end();
    start_delayed_ = !program_->may_start();
    if (start_delayed_) return;
    if (spec_.tap) observer_ = &spec_.tap(*this);
    pid_ = program_->start();
    if (paused_) signal(SIGSTOP);
    pidfd_ = on_linux::OwnedDescriptor(
        faults::checked_call(static_cast<int>(::syscall(SYS_pidfd_open, pid_, 0)), "pidfd_open"));
    ReadinessListener& listener = *this;
    exit_watch_.emplace(all_.executor_, pidfd_.get(), listener).await_readable();
    all_.timeline_.count(EventName::process_started);
  }

  void readable() override { all_.executor_.post(end_); }

  void end() {
    const int status = pid_ > 0 ? faults::wait_for_child(std::exchange(pid_, 0)) : 0;
    all_.deliver();
    exit_watch_.reset();
    if (WIFSIGNALED(status) && memory_ != nullptr && memory_->take_oom_kill()) {
      // The run would wait in vain for this server before its load begins.
      if (!has_served_ && spec_.name == spec_.node + "#1") {
        throw std::runtime_error(
            fmt::format("the OOM killer ended {} during its start; give its host more memory, or "
                        "use a smaller heap",
                        spec_.node));
      }
      all_.oom_kills_.push_back({spec_.node, all_.timeline_.now_ns()});
      program_->signalled(SIGKILL);
      kill();
    }
    const std::string error = pidfd_ ? program_->ended(status) : "";
    pidfd_.close();
    if (!error.empty()) log(LogLevel::error, error);
    alive_ = false;
    all_.timeline_.count(EventName::process_exited);
    all_.listener_.process_ended(*this);
  }

  void pass_on(const ChannelRecord& record) {
    const ChannelRecord::Fixed& fixed = record.fixed;
    switch (fixed.kind) {
      case ChannelRecord::Kind::event: {
        const auto name = static_cast<EventName>(fixed.code);
        has_served_ = has_served_ || name == EventName::serving_started;
        const bool has_id =
            name == EventName::serving_started || name == EventName::broker_registered;
        return observer_->event(name, has_id ? id_.value() : fixed.a, fixed.b);
      }
      case ChannelRecord::Kind::check:
        return observer_->check(static_cast<RunProperty>(fixed.code), fixed.a != 0);
      case ChannelRecord::Kind::log:
        return observer_->log(static_cast<LogLevel>(fixed.code), record.text);
      case ChannelRecord::Kind::busy: {
        StoreStats& stats = *std::get<BrokerProgram>(spec_.program).stats;
        return fixed.a != 0 ? stats.dispatch_began(0) : stats.dispatch_ended();
      }
    }
  }

  void event(EventName name, std::int64_t /*a*/, std::int64_t /*b*/) override {
    all_.timeline_.count(name);
  }
  void log(LogLevel level, std::string line) override {
    all_.listener_.logged(spec_.name, level, line);
  }

  ServerProcesses& all_;
  ProcessId id_;
  ProgramSpec spec_;
  std::unique_ptr<ChildProgram> program_;
  faults::MemoryGroup* memory_;
  Observer* observer_ = this;
  pid_t pid_ = 0;  // It is 0 before the start and after the end.
  bool alive_ = true;
  bool terminating_ = false;
  bool has_served_ = false;
  bool paused_ = false;
  bool start_delayed_ = false;
  MonotonicTime killed_at_ = kNever;
  on_linux::OwnedDescriptor pidfd_;  // It is open from the start until the last read.
  std::optional<on_linux::DescriptorWatch> exit_watch_;
  Callback start_{[this] { start(); }};
  Callback end_{[this] { end(); }};
};

ServerProcesses::ServerProcesses(on_linux::LinuxExecutor& executor, faults::LinuxTimeline& timeline,
                                 WorldListener& listener)
    : executor_(executor), timeline_(timeline), listener_(listener) {}

ServerProcesses::~ServerProcesses() = default;

ProcessHandle& ServerProcesses::spawn(ProcessId id, ProgramSpec spec,
                                      std::unique_ptr<ChildProgram> program,
                                      faults::MemoryGroup* memory) {
  return *servers_.emplace_back(
      std::make_unique<Server>(*this, id, std::move(spec), std::move(program), memory));
}

void ServerProcesses::abandon_connections(const ProcessHandle& process) {
  for (const auto& server : servers_) {
    if (server.get() == &process) server->abandon_connections();
  }
}

void ServerProcesses::deliver() {
  // A record from after this time may have a cause in a pipe that has already been read.
  const MonotonicTime complete_until = executor_.now();
  for (const auto& server : servers_) {
    for (ChannelRecord& record : server->read()) {
      undelivered_.emplace_back(server.get(), std::move(record));
    }
  }
  const auto time_of = [](const auto& entry) { return entry.second.fixed.time; };
  std::ranges::stable_sort(undelivered_, {}, time_of);
  const auto later = std::ranges::upper_bound(undelivered_, complete_until, {}, time_of);
  for (auto entry = undelivered_.begin(); entry != later; ++entry) {
    entry->first->report(entry->second);
  }
  undelivered_.erase(undelivered_.begin(), later);
}

}  // namespace drydock::scenarios
