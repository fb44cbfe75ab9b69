#include "tools/sweep/warm_recovery.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include "scenarios/src/traced/traced_node.hpp"
#include "scenarios/src/world/world.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "sim/fs/host_files.hpp"
#include "sim/net/network.hpp"
#include "sim/traced/snapshot.hpp"
#include "tools/batch/connections.hpp"
#include "tools/batch/packing.hpp"
#include "tools/sweep/line_shape.hpp"

namespace drydock::cli {
namespace {

// The first recovery loads the classes, and the others compile the loops.
constexpr int kWarmRecoveries = 4;
// A recovery that exceeds one of these does not end.
constexpr Duration kRecoveryTimeMax = Duration::s(60);
constexpr std::uint64_t kRecoveryEventsMax = 400'000;
constexpr Duration kRecoveryComputeMax = Duration::s(20);
constexpr std::int64_t kRecoveryDiskBytes = std::int64_t{256} << 30;
constexpr std::string_view kAnswerPrefix = "recovery: ";

// The JVM that runs Recovery.java.
class RecoveryNode final : public scenarios::TracedNode {
 public:
  ~RecoveryNode() { program_.reset(); }

  Task<void> run(sim::SimProcess& process, sim::traced::Options jvm) {
    if (!start(process, std::move(jvm))) co_return;
    const sim::traced::Ending ending = co_await program_->run();
    fail(fmt::format("the JVM ends with status {}", status_of(ending)));
    has_ended = true;
  }
  void ask(const char* line) {
    answer = {};
    is_answered = false;
    program_->add_input(line);
  }
  void fail(const std::string& text) {
    answer.symptom = "failed-start";
    answer.text = text;
    is_answered = true;
  }
  void discard() { program_.reset(); }

  Recovered answer;
  bool is_answered = false;
  bool has_ended = false;

 private:
  void take_line(int /*stream*/, const std::string& line) override {
    if (scenarios::is_about_collection(line)) {
      if (line.contains("(Allocation Failure)")) program_->delay_waker();
    } else if (!line.starts_with(kAnswerPrefix)) {
      if (!line.starts_with('\t')) answer.line_shapes.insert(line_shape(line));
      if (line.starts_with("ERROR ") || line.starts_with("WARN ")) last_complaint_ = line;
    } else if (const std::string words = line.substr(kAnswerPrefix.size()); words == "end") {
      is_answered = true;
    } else {
      answer.symptom = words.substr(0, words.find(' '));
      answer.text = words.substr(answer.symptom.size() + 1);
      if (answer.text.ends_with("does not load")) answer.text = last_complaint_;
    }
  }
  void give_up(const std::string& reason) override {
    fail(reason);
    has_ended = true;
  }
  Task<void> printed(int stream, std::string_view text) override {
    take_text(stream, text);
    co_return;
  }
  Task<Result<void>> write(sim::KernelFile& file, Worker& worker, std::int64_t offset,
                           SharedBytes bytes) override {
    return file.write_at(worker, offset, std::move(bytes));
  }
  Task<void> enter_file_call(const char* /*point*/, std::string_view /*path*/) override {
    co_return;
  }
  void note(const std::string& /*text*/) override {}
  void record(std::span<const std::byte> /*bytes*/) override {}

  std::string last_complaint_;
};

// Fills the file system as a program would. Its disk has no faults, so an error is Drydock's own.
class ImageWriter {
 public:
  ImageWriter(Context& context, const PageContents& contents)
      : files_(context.files), worker_(context.workers.add("writer")), contents_(contents) {}

  Task<void> write(const RecoveryInput& input) {
    for (const auto& [path, file] : input.image) co_await write_file(path, file);
    co_await write_text("/sweep/broker.conf", input.conf);
    co_await write_text("/sweep/messages", input.messages);
  }

  // It leaves /tmp, where the JVM has its native libraries.
  Task<void> clear(std::string directory) {
    const Result<std::vector<FileInfo>> entries = co_await files_.list(worker_, directory + "/");
    ENSURE(entries);
    for (const FileInfo& entry : *entries) {
      const std::string path = directory + "/" + entry.name;
      if (path == "/tmp") continue;
      if (entry.is_directory) co_await clear(path);
      const Result<void> removed = co_await files_.remove(worker_, path);
      ENSURE(removed);
    }
  }

 private:
  Task<void> make_directory(std::string path) {
    const Result<void> made = co_await files_.create_directories(worker_, std::move(path));
    ENSURE(made);
  }
  Task<std::unique_ptr<File>> create(std::string path) {
    co_await make_directory(std::filesystem::path(path).parent_path());
    const OpenOptions options{.create = Create::must_be_new};
    Result<std::unique_ptr<File>> file = co_await files_.open(worker_, path, options);
    ENSURE(file);
    co_return std::move(*file);
  }
  Task<void> put(File& file, std::int64_t offset, std::string_view bytes) {
    const Result<void> written =
        co_await file.write_at(worker_, offset, SharedBytes::copy_of(bytes));
    ENSURE(written);
  }
  Task<void> write_text(std::string path, std::string_view text) {
    const std::unique_ptr<File> file = co_await create(std::move(path));
    if (!text.empty()) co_await put(*file, 0, text);
  }
  Task<void> write_file(std::string path, const StoredFile& stored) {
    if (stored.is_directory) co_return co_await make_directory(std::move(path));
    const std::unique_ptr<File> file = co_await create(std::move(path));
    const Result<void> resized = co_await file->truncate(worker_, stored.size);
    ENSURE(resized);
    for (const auto [page, content] : stored.pages)
      co_await put(*file, page * sim::kPageBytes,
                   contents_.all()[static_cast<std::size_t>(content)]);
  }

  FileSystem& files_;
  Worker& worker_;
  const PageContents& contents_;
};

Task<void> replace_files(Context& context, const PageContents& contents,
                         const RecoveryInput* input) {
  ImageWriter writer(context, contents);
  co_await writer.clear("");
  if (input != nullptr) co_await writer.write(*input);
}

}  // namespace

// One simulated host, in a simulation of its own.
class WarmRecovery::Machine {
 public:
  Machine(sim::traced::Options jvm, const PageContents& contents) : contents_(contents) {
    network_.add_host(host_);
    jvm.compute_limit = kRecoveryComputeMax;
    sim::SimProcess& process = spawn();
    process.start([&](Context& /*context*/) { return node_.run(process, jvm); });
    kernel_.run_until(kernel_.now() + 1);
  }
  ~Machine() {
    snapshot.reset();
    node_.discard();
    host_.lose_power();
    kernel_.step(kernel_.now());
  }
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  // Without an input, it leaves the disk empty.
  void set_files(const RecoveryInput* input) {
    sim::SimProcess& process = spawn();
    process.start([&](Context& context) { return replace_files(context, contents_, input); });
    kernel_.run_while_not([&process] { return !process.alive(); }, INT64_MAX);
  }

  Recovered recover(const RecoveryInput& input, const char* line) {
    if (node_.has_ended) throw std::runtime_error("the JVM has failed: " + node_.answer.text);
    set_files(&input);
    host_.clock().jump_wall(Duration::ns(input.wall_ns - host_.clock().wall_now().count_ns()));
    node_.ask(line);
    const std::uint64_t last_event = kernel_.events() + kRecoveryEventsMax;
    kernel_.run_while_not([&] { return node_.is_answered || kernel_.events() > last_event; },
                          kernel_.now() + kRecoveryTimeMax.count_ns());
    if (!node_.is_answered) node_.fail("the recovery does not end");
    return node_.answer;
  }

  std::optional<sim::traced::Snapshot> snapshot;

 private:
  sim::SimProcess& spawn() {
    sim::SimProcess& process = host_.spawn("recovery");
    process.attach(network_.attach(host_, process), files_.attach(process));
    return process;
  }
  static sim::HostOptions host_options() {
    sim::HostOptions options;
    options.name = "recovery-host";
    options.address = 0x0a000001;
    options.wall_offset_ns = scenarios::kWallOffsetNs;
    return options;
  }

  const PageContents& contents_;
  sim::Kernel kernel_{sim::KernelOptions{.seed = 1}};
  RecoveryNode node_;
  sim::SimNetwork network_{kernel_};
  sim::SimDisk disk_{kernel_, DiskId(1), {.name = "disk", .capacity_bytes = kRecoveryDiskBytes}};
  sim::Host host_{kernel_, HostId(1), host_options()};
  sim::HostFiles files_{kernel_, host_, disk_, {}};
};

WarmRecovery::WarmRecovery(sim::traced::Options jvm, const PageContents& contents,
                           const RecoveryInput& healthy)
    : machine_(std::make_unique<Machine>(std::move(jvm), contents)) {
  for (int i = 0; i < kWarmRecoveries; ++i) first_ = machine_->recover(healthy, "warm\n");
  machine_->set_files(nullptr);
  machine_->snapshot.emplace();
}

WarmRecovery::~WarmRecovery() = default;

Recovered WarmRecovery::recover(const RecoveryInput& input) {
  sim::traced::Snapshot& snapshot = present(machine_->snapshot);
  auto [own, its] = socket_pair(SOCK_STREAM);
  const pid_t branch = snapshot.fork();
  if (branch == 0) {
    try {
      send_frame(its.get(), packed(machine_->recover(input, "check\n")));
    } catch (const std::exception& error) {
      send_frame(its.get(), packed(Recovered{"failed-start", error.what(), {}}));
    }
    ::_exit(0);
  }
  its = on_linux::OwnedDescriptor();
  const std::optional<std::string> answer = receive_frame(own.get());
  siginfo_t ending{};
  while (::waitid(P_PID, static_cast<id_t>(branch), &ending, WEXITED | WNOWAIT) < 0 &&
         errno == EINTR) {
  }
  snapshot.reap();
  if (!answer) throw std::runtime_error("a copy of the JVM has no result");
  return unpacked<Recovered>(*answer);
}

}  // namespace drydock::cli
