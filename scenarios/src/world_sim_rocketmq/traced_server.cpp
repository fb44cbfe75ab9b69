// One incarnation of a RocketMQ server, as a traced program.
#include <fmt/format.h>

#include <csignal>
#include <filesystem>

#include "engine/config/release_keys.hpp"
#include "engine/wire/request_connection.hpp"
#include "scenarios/src/audit/queue_files.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/rocketmq/server_launch.hpp"
#include "scenarios/src/world_sim/pool_of_broker.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"
#include "sim/fs/process_files.hpp"
#include "sim/host/host.hpp"

namespace drydock::scenarios {
namespace {

constexpr Duration kTurnPoll = Duration::ms(10);
// RocketMQ 5 loses its first registration if its start overtakes a timer of 100 ms; see
// docs/reference/timing.md. The timing profile decides that race, by delaying one of the two.
constexpr Duration kComputeBeforeRegistration = Duration::ms(200);
constexpr Duration kLateConnection = Duration::s(1);
// A loop that only logs one error would otherwise write gigabytes in a virtual minute.
constexpr int kFreeRepeats = 100;
constexpr Duration kRepeatedErrorTime = Duration::ms(2);
constexpr std::array kStateFiles = {"topics.json", "subscriptionGroup.json", "consumerOffset.json",
                                    "delayOffset.json"};

class TracedServer final : RocketMqNode, ServerWatcher {
 public:
  TracedServer(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
               Observer& observer)
      : RocketMqNode(run, process, spec),
        observer_(observer),
        events_(run.group, spec, process.host().address(), process.clock(), *this),
        helpers_(process.context().scope) {}
  ~TracedServer() {
    events_.end_turn();
    events_.ended();
    end_program();
  }

  Task<void> run() {
    while (!events_.may_start()) {
      const Result<void> slept = co_await sleep_for(process_.clock(), kTurnPoll);
      if (!slept) co_return;
    }
    const ServerConf conf = events_.start({.address = process_.host().address(),
                                           .simulated = true,
                                           .checks_access = run_.group.checks_access});
    note("the JVM starts with RocketMQ " + install_.version);
    if (events_.is_broker()) begin_broker();
    sim::traced::Options command = jvm(has_timer_wheel(conf));
    if (is_witnessed())
      run_.witness->starts({spec_, install_, command, conf.own, has_timer_wheel(conf)});
    if (events_.is_broker() && !is_mounted("/tmp"))
      command.arguments.push_back("-Djava.io.tmpdir=" + mount_point_of_store());
    add_server(install_, spec_, conf, command);
    if (run_.group.checks_access) add_access_files(spec_, command);
    if (!start(process_, std::move(command))) co_return;
    const sim::traced::Ending ending = co_await program_->run();
    report_end(ending);
  }

 private:
  bool is_witnessed() const { return run_.witness != nullptr && events_.is_broker(); }

  bool has_timer_wheel(const ServerConf& conf) const {
    if (!events_.is_broker()) return false;
    const Drill& drill = drill_of(run_.group.experiment, run_.group.cell);
    return has_key(release_after(drill, spec_.upgrade), "timerWheelEnable") &&
           !("\n" + conf.own).contains("\ntimerWheelEnable=false\n");
  }

  // The page cache competes with the heap of the user's broker, which is larger than the real one.
  void begin_broker() {
    const JvmSpec& jvm = *spec_.jvm;
    process_.charge_memory((jvm.pre_touch ? jvm.heap_bytes : jvm.young_bytes) + jvm.native_bytes +
                           jvm.transient_pool_bytes +
                           pool_bytes_of(*std::get<BrokerProgram>(spec_.program).configuration));
    observer_.event(EventName::broker_loading, 0, 0);
  }

  void report_end(sim::traced::Ending ending) {
    if (events_.crashed() || (ending.signal != 0 && ending.signal != SIGTERM))
      process_.note_crash();
    if (process_.context().terminate.is_set() && !process_.crashed()) return;
    const std::optional<std::string> fault = events_.serving() || ending.signal != 0
                                                 ? std::nullopt
                                                 : machine_faults_.failed_start(ending.status);
    if (fault) return give_up(*fault);
    const std::string how =
        fmt::format("RocketMQ {} with {}", events_.serving() ? "ended" : "did not start; it ended",
                    text_of(ending));
    if (events_.must_not_end()) return give_up(how);
    observer_.log(LogLevel::error, how);
  }

  void take_own_line(const std::string& line) override {
    if (line.starts_with("ERROR ")) {
      repeats_ = std::exchange(last_error_, line) == line ? repeats_ + 1 : 0;
      if (repeats_ > kFreeRepeats) program_->delay_caller(kRepeatedErrorTime);
    }
    write_log(line);
    failure_.remember(line);
    events_.take_line(line);
    if (auto due = events_.due_transfer()) helpers_.spawn(send(std::move(*due)));
  }

  Task<void> send(TransferRequest request) {
    const ConnectOptions options;
    const auto stream = co_await process_.context().network.connect(request.to, options);
    if (!stream) co_return;
    const SharedBytes frame = SharedBytes::copy_of(request.frame);
    [[maybe_unused]] const Result<void> sent = co_await (*stream)->write(frame);
  }

  Task<void> check_configuration() {
    const Endpoint own{process_.host().address(), events_.port()};
    RequestConnection connection(process_.context(), own, RequestConnectionOptions());
    const Result<RemotingCommand> answer = co_await connection.ask(configuration_request(), kNever);
    try {
      if (answer) write_log(events_.take_configuration(*answer));
    } catch (const std::runtime_error& difference) {
      run_.nodes.internal_error = difference.what();
    }
    co_await connection.close();
  }

  // The load begins after this event. The delay lets each seed meet the flush timers in another
  // phase.
  Task<void> report_first_serving() {
    Duration delay = Duration::ms(process_.context().random.stream("phase").between(0, 999));
    if (spec_.timing.long_running) delay += broker_age_for(run_.group.cell);
    const Result<void> slept = co_await sleep_for(process_.clock(), delay);
    if (slept) observer_.event(EventName::serving_started, process_.id().value(), 0);
  }

  Task<void> reach(CrashPoint point) { co_await process_.context().chaos.reach(point); }

  // These are the files at which Drydock's own broker has the crash point config.after-write.
  bool is_state_file(const sim::Inode& inode) const {
    const std::string directory = events_.broker().store.store_path_root + "/config/";
    return std::ranges::any_of(kStateFiles, [&](const char* name) {
      return &inode == inode_at(directory + name) || &inode == inode_at(directory + name + ".tmp");
    });
  }

  Task<void> enter_file_call(const char* point, std::string_view path) override {
    if (point != nullptr && is_witnessed()) run_.witness->calls_file(spec_.node, point, path);
    return DrillNode::enter_file_call(point, path);
  }
  Task<Result<void>> write(sim::KernelFile& file, Worker& worker, std::int64_t offset,
                           SharedBytes bytes) override {
    const Result<void> written = co_await file.write_at(worker, offset, std::move(bytes));
    events_.follow_log();
    if (written && events_.is_broker() && is_state_file(file.handle()->inode()))
      helpers_.spawn(reach(CrashPoint::config_after_write));
    co_return written;
  }
  // A flush of a CommitLog file covers the records that were complete when it began.
  Task<Result<void>> sync(const sim::Inode& inode, Task<Result<void>> syncing) override {
    const std::int64_t covered = events_.is_broker() ? end_of_records_in(inode) : 0;
    const Result<void> synced = co_await std::move(syncing);
    if (covered == 0 || process_.ending()) co_return synced;
    if (synced) {
      observer_.event(EventName::store_flushed, covered, 0);
    } else {
      observer_.event(EventName::store_flush_failed, covered, synced.error().status());
    }
    co_return synced;
  }
  void mapping_changed() override { events_.follow_log(); }
  void listens(std::uint16_t port) override {
    if (!std::exchange(has_listened_, true) && events_.is_broker() &&
        !events_.broker().loses_first_registration)
      program_->delay_caller(kComputeBeforeRegistration);
    if (!events_.listens(port)) return;
    if (const std::optional<std::string> error = events_.unlogged_key()) give_up(*error);
    if (events_.is_broker()) helpers_.spawn(check_configuration());
  }
  void transferred(std::uint16_t port, Endpoint peer, bool sent,
                   const SharedBytes& bytes) override {
    if (spec_.proxy && (port == kProxyGrpcPort || port == kProxyRemotingPort))
      run_.first_request_ns.try_emplace(spec_.node, process_.host().kernel().now());
    events_.take_traffic({port, peer, sent, bytes});
  }
  // An elected broker registers only when it has its role, so it is not in the race.
  void connects(Endpoint to) override {
    if (events_.is_broker() && events_.broker().loses_first_registration &&
        !events_.broker().ha.is_elected() &&
        std::ranges::count(events_.broker().name_servers, to) > 0 &&
        !std::exchange(has_called_name_server_, true))
      program_->delay_caller(kLateConnection);
  }

  bool is_mounted(const std::string& path) const {
    return static_cast<bool>(
        dynamic_cast<sim::ProcessFiles&>(process_.context().files).file_at(path));
  }
  // RocksDB and JNA unpack their native libraries, which a host without a disk must keep here.
  std::string mount_point_of_store() const {
    std::filesystem::path point = events_.broker().store.store_path_root;
    while (point.has_relative_path() && is_mounted(point.parent_path()))
      point = point.parent_path();
    return point;
  }
  const sim::Inode* inode_at(const std::string& path) const {
    const auto place = dynamic_cast<sim::ProcessFiles&>(process_.context().files).file_at(path);
    return place ? place->mount->inode_at(place->path) : nullptr;
  }
  // Returns an offset in the CommitLog, or 0 if this is none of its files or has no records.
  std::int64_t end_of_records_in(const sim::Inode& inode) const {
    const StoreConfiguration& store = events_.broker().store;
    const sim::Inode* const directory = inode_at(store.commit_log_path());
    if (directory == nullptr || inode.size != store.mapped_file_size_commit_log) return 0;
    for (const auto& [name, number] : directory->record.entries) {
      if (number != inode.number || inode_at(store.commit_log_path() + "/" + name) != &inode)
        continue;
      const std::int64_t begin = position_of_name(name);
      return begin < events_.end_of_log() ? std::min(events_.end_of_log(), begin + inode.size) : 0;
    }
    return 0;
  }
  // It reads only the page cache, which has what the broker has just written.
  std::vector<std::byte> read_file(const std::string& path, std::int64_t offset,
                                   std::int64_t length) const override {
    std::vector<std::byte> bytes;
    const sim::Inode* const inode = inode_at(path);
    for (std::int64_t at = offset; inode != nullptr && at < offset + length;
         at = offset + std::ssize(bytes)) {
      const SharedBytes page = inode->content(at / sim::kPageBytes);
      if (page.empty()) break;
      const std::int64_t begin = at % sim::kPageBytes;
      const SharedBytes part =
          inode->slice_of(page, begin, std::min(sim::kPageBytes - begin, offset + length - at));
      bytes.insert(bytes.end(), part.span().begin(), part.span().end());
    }
    return bytes;
  }
  std::vector<std::string> list(const std::string& directory) const override {
    std::vector<std::string> names;
    if (const sim::Inode* const inode = inode_at(directory)) {
      for (const auto& [name, number] : inode->record.entries) names.push_back(name);
    }
    return names;
  }
  void happened(MonotonicTime /*time*/, LoggedEvent event) override {
    if (event.name == EventName::serving_started && events_.is_first() && events_.is_broker())
      return helpers_.spawn(report_first_serving());
    const bool has_id =
        event.name == EventName::serving_started || event.name == EventName::broker_registered;
    observer_.event(event.name, has_id ? process_.id().value() : event.a, event.b);
    if (event.name == EventName::store_appended && events_.broker().ha.role != BrokerRole::slave)
      helpers_.spawn(reach(CrashPoint::store_after_append));
  }

  Observer& observer_;
  ServerEvents events_;
  std::string last_error_;
  int repeats_ = 0;
  bool has_listened_ = false;
  bool has_called_name_server_ = false;
  TaskScope helpers_;
};

}  // namespace

Task<void> run_traced_server(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer) {
  TracedServer server(run, process, spec, observer);
  co_await server.run();
}

}  // namespace drydock::scenarios
