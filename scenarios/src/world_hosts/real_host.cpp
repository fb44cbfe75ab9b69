#include "scenarios/src/world_hosts/real_host.hpp"

#include <charconv>
#include <csignal>
#include <filesystem>
#include <fstream>

#include "engine/linux/file_system.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/world_hosts/system.hpp"

namespace drydock::hosts {
namespace {

constexpr Duration kPingInterval = Duration::s(30);
constexpr Duration kReconnectPause = Duration::s(2);

}  // namespace

// The object is also the observer at the end of its tap.
class RemoteProcess final : public faults::ProcessHandle, private Observer {
 public:
  RemoteProcess(RealHost& host, std::string role, ProcessId id, scenarios::ProgramSpec spec)
      : host_(host), role_(std::move(role)), id_(id), spec_(std::move(spec)) {
    if (spec_.tap) observer_ = &spec_.tap(*this);
    host_.run_.timeline.count(EventName::process_started);
  }

  ProcessId id() const override { return id_; }
  bool alive() const override { return alive_; }
  bool ending() const override { return !alive_ || killed_; }
  bool killed() const override { return killed_; }
  bool terminating() const override { return terminating_; }
  bool running() const override { return !ending() && !paused_ && host_.freezes_ == 0; }

  void terminate() override {
    if (!std::exchange(terminating_, true)) signal(SIGTERM);
  }
  void kill() override {
    if (ending()) return;
    signal(SIGKILL);
    killed_ = true;
    host_.run_.timeline.count(EventName::process_killed);
  }
  void pause() override { set_paused(true); }
  void resume() override { set_paused(false); }
  void arm(const faults::AtCrashPoint& at, Wakeup& wakeup) override {
    armed_.emplace_back(at, &wakeup);
  }

  void stop_or_continue() { signal(running() ? SIGCONT : SIGSTOP); }
  bool busy() const { return stats().dispatching(); }
  const std::string& name() const { return spec_.name; }

  // The signals of the faults are sent first, so they arrive before the process can continue.
  void reached(CrashPoint point) {
    for (auto& [at, wakeup] : armed_) {
      if (at.point == point && at.occurrence > 0 && --at.occurrence == 0) wakeup->run();
    }
    send({{"do", "release"}, {"role", role_}});
  }

  void report(const Message& record) {
    using Kind = scenarios::ChannelRecord::Kind;
    const std::int64_t a = record.at("a");
    const Message& code = record.at("code");
    switch (record.at("kind").get<Kind>()) {
      case Kind::event: {
        const EventName name = code;
        const bool has_id =
            name == EventName::serving_started || name == EventName::broker_registered;
        return observer_->event(name, has_id ? id_.value() : a, record.at("b"));
      }
      case Kind::check: return observer_->check(code, a != 0);
      case Kind::log: return observer_->log(code, record.at("text"));
      case Kind::busy: return a != 0 ? stats().dispatch_began(0) : stats().dispatch_ended();
    }
  }

  void end() {
    alive_ = false;
    host_.run_.timeline.count(EventName::process_exited);
    host_.run_.listener->process_ended(*this);
  }

 private:
  StoreStats& stats() const { return *std::get<scenarios::BrokerProgram>(spec_.program).stats; }
  void send(const Message& request) {
    if (!ending() && host_.powered()) present(host_.session_).send(request);
  }
  void signal(int number) { send({{"do", "signal"}, {"role", role_}, {"number", number}}); }
  void set_paused(bool paused) {
    paused_ = paused;
    stop_or_continue();
  }
  void event(EventName name, std::int64_t /*a*/, std::int64_t /*b*/) override {
    host_.run_.timeline.count(name);
  }
  void log(LogLevel level, std::string line) override {
    host_.run_.listener->logged(spec_.name, level, line);
  }

  RealHost& host_;
  std::string role_;
  ProcessId id_;
  scenarios::ProgramSpec spec_;
  Observer* observer_ = this;
  std::vector<std::pair<faults::AtCrashPoint, Wakeup*>> armed_;
  bool alive_ = true;
  bool killed_ = false;
  bool terminating_ = false;
  bool paused_ = false;
};

RealHost::RealHost(RunContext& run, const scenarios::HostSpec& spec, std::uint32_t number,
                   const HostEntry& entry, std::string mirror)
    : run_(run), spec_(spec), number_(number), entry_(entry), mirror_(std::move(mirror)) {
  std::filesystem::create_directories(mirror_);
}

RealHost::~RealHost() = default;

Session& RealHost::connect(Message join) {
  join_ = std::move(join);
  return session_.emplace(entry_, run_.disk, run_.label, kLockPatience);
}

void RealHost::disconnect() {
  if (session_ && powered()) session_->close();
}

faults::ProcessHandle& RealHost::spawn(const std::string& role, ProcessId id,
                                       scenarios::ProgramSpec spec) {
  RemoteProcess& process =
      *all_.emplace_back(std::make_unique<RemoteProcess>(*this, role, id, std::move(spec)));
  alive_[role] = &process;
  if (role != "broker") present(session_).send({{"do", "start"}, {"role", role}});
  if (freezes_ > 0) signal_all_again();
  return process;
}

void RealHost::deliver() {
  if (!powered()) {
    for (const auto& [role, process] : std::exchange(alive_, {})) process->end();
    if (power_ == Power::booting) reconnect();
    return;
  }
  if (run_.timeline.now_ns() >= next_contact_ns_) {
    next_contact_ns_ = run_.timeline.now_ns() + kPingInterval.count_ns();
    present(session_).send({{"do", "ping"}});
  }
  present(session_).receive();
  while (powered() && !present(session_).notices.empty()) {
    const Message notice = std::move(present(session_).notices.front());
    present(session_).notices.pop_front();
    take(notice);
  }
}

void RealHost::take(const Message& notice) {
  const std::string what = notice.at("is");
  if (what == "started") return launch_broker_();
  if (what == "error") {
    last_error_ = notice.at("text");
    return run_.listener->logged(name(), LogLevel::error, last_error_);
  }
  if (!notice.contains("role")) return run_.volume.take(*this, notice);
  const std::string role = notice.at("role");
  RemoteProcess& process = *alive_.at(role);
  if (what == "record") return process.report(notice);
  if (what == "reached") return process.reached(notice.at("point"));
  // A broker is stopped by its agent. Nothing but a fault may end an agent or a prober.
  if (role != "broker" && !process.killed() && !process.terminating()) {
    throw std::runtime_error(process.name() + " ended unexpectedly: " + last_error_);
  }
  alive_.erase(role);
  process.end();
}

// Until the host has booted and has found its disk, an attempt fails.
void RealHost::reconnect() {
  try {
    if (!session_ && run_.timeline.now_ns() >= next_contact_ns_) {
      connect(join_).send(join_);
      present(session_).send(trouble_request());
    }
    if (session_) session_->receive();
  } catch (const std::runtime_error& error) {
    run_.listener->logged(name(), LogLevel::error, error.what());
    session_.reset();
    next_contact_ns_ = run_.timeline.now_ns() + kReconnectPause.count_ns();
  }
  if (!session_ || !session_->idle()) return;
  power_ = Power::on;
  session_->send(trouble_request());  // A fault may have ended meanwhile.
  std::filesystem::remove(power_marker(run_.directory, entry_));
  run_.listener->power_restored(*this);
}

bool RealHost::broker_busy() const {
  return alive_.contains("broker") && alive_.at("broker")->busy();
}

void RealHost::fetch(const std::string& path) {
  present(session_).call({{"do", "fetch"}, {"path", path}});
  std::erase_if(present(session_).notices, [this](const Message& notice) {
    if (!notice.contains("path")) return false;
    const std::filesystem::path file = on_linux::path_in_root(mirror_, notice.at("path"));
    if (notice.at("is") == "file") {
      std::filesystem::create_directories(file.parent_path());
      std::ofstream(file).close();
      std::filesystem::resize_file(file, notice.at("bytes").get<std::uintmax_t>());
      return true;
    }
    const std::string hex = notice.at("hex");
    std::vector<unsigned char> bytes(hex.size() / 2);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      std::from_chars(hex.data() + 2 * i, hex.data() + 2 * i + 2, bytes[i], 16);
    }
    std::fstream out(file);
    out.seekp(notice.at("at").get<std::streamoff>());
    out.write(reinterpret_cast<const char*>(bytes.data()), std::ssize(bytes)).flush();
    if (!out) throw std::runtime_error(file.string() + ": cannot be written");
    return true;
  });
}

void RealHost::signal_all_again() {
  for (const auto& [role, process] : alive_) process->stop_or_continue();
  if (!powered()) return;
  // The watchdog freezes with its host.
  present(session_).send(
      {{"do", "signal"}, {"role", "keeper"}, {"number", freezes_ > 0 ? SIGSTOP : SIGCONT}});
}

faults::Undo RealHost::freeze() {
  if (!powered()) return nullptr;
  ++freezes_;
  signal_all_again();
  return [this] {
    --freezes_;
    signal_all_again();
  };
}

faults::Undo RealHost::power_off() {
  if (!powered()) return nullptr;
  std::ofstream(power_marker(run_.directory, entry_)).close();
  run_tool({"sh", "-c", entry_.power_off});
  power_ = Power::off;
  session_.reset();
  for (const auto& [role, process] : alive_) process->kill();
  return [this] {
    run_tool({"sh", "-c", entry_.power_on});
    power_ = Power::booting;
    next_contact_ns_ = 0;
  };
}

Message RealHost::trouble_request() {
  Message disk = Message::object();
  Message network = Message::object();
  for (const Message& trouble : troubles_) {
    for (const auto& [key, value] : trouble.items()) {
      if (key == "drops") {
        for (const Message& drop : value) network[key].push_back(drop);
      } else {
        (key == "cut" ? network : disk)[key] = value;
      }
    }
  }
  if (!disk.contains("hang")) hung_since_ns_.reset();
  if (disk.contains("hang") && !hung_since_ns_) hung_since_ns_ = run_.timeline.now_ns();
  return {{"do", "trouble"}, {"disk", disk}, {"network", network}};
}

faults::Undo RealHost::add_trouble(Message trouble) {
  if (!powered()) return nullptr;
  const auto added = troubles_.insert(troubles_.end(), std::move(trouble));
  present(session_).call(trouble_request());
  return [this, added] {
    troubles_.erase(added);
    const Message request = trouble_request();
    if (powered()) session_->call(request);
  };
}

// Each renewal writes to the file system, so a write hangs soon after the disk does.
Duration RealHost::hung_for() const {
  return hung_since_ns_ ? Duration::ns(run_.timeline.now_ns() - *hung_since_ns_) : Duration();
}

}  // namespace drydock::hosts
