#include "tools/library/process.hpp"

#include <fmt/format.h>

#include "tools/library/assertions.hpp"
#include "tools/library/programs.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock {
namespace library {
namespace {

constexpr Duration kRestartDelay = Duration::ms(100);
constexpr const char* kSomeCallSucceeds = "a Process::call gets a reply";
constexpr std::size_t kReadBytes = 1 << 20;

// A message starts with its length. The end of the stream cannot mark its end, because a killed
// process also ends its streams.
SharedBytes framed(std::string_view message) {
  const std::uint64_t length = message.size();
  return to_bytes(std::string(reinterpret_cast<const char*>(&length), sizeof length) += message);
}

Task<Result<std::string>> receive_message(Stream& stream, Deadline deadline) {
  std::string received;
  for (;;) {
    Result<ByteChain> more = co_await stream.read(kReadBytes, deadline);
    if (!more) co_return more.error();
    received += to_text(*more);
    std::uint64_t length = 0;
    if (received.size() < sizeof length) continue;
    std::memcpy(&length, received.data(), sizeof length);
    if (received.size() - sizeof length >= length) co_return received.substr(sizeof length, length);
  }
}

Deadline deadline_after(MonotonicTime now, Duration length) {
  return length >= kNever - now ? kNever : now + std::max(length, Duration());
}

void check_path(const std::string& call, const Slot& slot, const std::string& path) {
  if (slot.programs.world.hardware().machine(slot.program.host).files == nullptr)
    misuse(call + ": host '" + slot.program.host + "' has no disk; use a host from Sim::host");
  if (!path.starts_with('/')) misuse(call + ": the path '" + path + "' must start with /");
}

}  // namespace
}  // namespace library

std::string to_text(const SharedBytes& bytes) {
  return std::string(std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}

std::string to_text(const ByteChain& bytes) { return to_text(bytes.flatten()); }

Process::Process(library::Programs& programs, library::Slot& slot, Context& its_context)
    : context(its_context),
      worker(context.workers.add("main")),
      random(context.random.stream("main")),
      programs_(programs),
      slot_(slot) {}

const std::string& Process::name() const { return slot_.program.name; }
int Process::incarnation() const { return slot_.incarnations; }
bool Process::healed() const { return programs_.healed; }

Task<void> Process::sleep(Duration length) {
  const Deadline end = library::deadline_after(now(), length);
  const Result<void> slept = co_await sleep_until(end);
  if (slept) co_return;
  library::misuse(
      "Process::sleep: its scope was cancelled; use sleep_for(), which returns that as an error, "
      "or destroy the scope");
}

Task<void> Process::together(std::vector<Task<void>> tasks) {
  TaskScope scope(context.scope);
  for (Task<void>& task : tasks) scope.spawn(std::move(task));
  co_await scope.join();
}

Task<Result<std::unique_ptr<File>>> Process::open(std::string path) {
  library::check_path("Process::open", slot_, path);
  return context.files.open(worker, std::move(path), {.create = Create::if_missing});
}

Task<Result<std::string>> Process::read_file(std::string path) {
  library::check_path("Process::read_file", slot_, path);
  const OpenOptions options{.mode = OpenMode::read_only};
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, path, options);
  if (!file) co_return file.error();
  std::string content;
  for (;;) {
    const std::int64_t offset = std::ssize(content);
    Result<ByteChain> more = co_await (*file)->read_at(worker, offset, library::kReadBytes);
    if (!more) co_return more.error();
    if (more->empty()) co_return content;
    content += to_text(*more);
  }
}

HostControl& Process::disks() {
  const std::string& host = slot_.program.host;
  if (const auto& control = programs_.world.hardware().machine(host).control) return *control;
  library::misuse("Process::disks: host '" + host +
                  "' has no shared disk; attach one with Sim::shared_disk");
}

Endpoint Process::endpoint(const std::string& host, std::uint16_t port) const {
  library::check_host("Process::endpoint", programs_.declared, host);
  return {programs_.world.host(host).address(), port};
}

Task<Result<std::string>> Process::call(std::string host, std::uint16_t port, std::string request,
                                        Duration timeout) {
  library::check_host("Process::call", programs_.declared, host);
  sometimes(false, library::kSomeCallSucceeds);
  co_await programs_.reach(slot_, "net.request");
  programs_.recorder.output(slot_.process->id(), std::as_bytes(std::span(request)));
  const Endpoint server = endpoint(host, port);
  const ConnectOptions options{.deadline = library::deadline_after(now(), timeout)};
  Result<std::unique_ptr<Stream>> stream = co_await context.network.connect(server, options);
  if (!stream) co_return stream.error();
  Result<void> sent = co_await (*stream)->write(library::framed(request), options.deadline);
  if (!sent) co_return sent.error();
  Result<std::string> reply = co_await library::receive_message(**stream, options.deadline);
  sometimes(reply.has_value(), library::kSomeCallSucceeds);
  co_return reply;
}

Task<void> Process::serve(std::uint16_t port, Handler handler) {
  Result<std::unique_ptr<Listener>> listener = context.network.listen(port);
  if (!listener) {
    library::misuse(fmt::format("Process::serve: {} cannot listen on port {}: {}", name(), port,
                                name_of(listener.error().code())));
  }
  TaskScope requests(context.scope);
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = co_await (*listener)->accept();
    if (stream) {
      requests.spawn(answer(std::move(*stream), handler));
    } else if (stream.error() == ErrorCode::too_many_open_files) {
      co_await sleep(Duration::ms(1));
    } else {
      co_return;  // The caller's scope was cancelled.
    }
  }
}

Task<void> Process::answer(std::unique_ptr<Stream> stream, const Handler& handler) {
  Result<std::string> request = co_await library::receive_message(*stream, kNever);
  if (!request) co_return;
  const std::string reply = co_await handler(*request);
  co_await programs_.reach(slot_, "net.reply");
  programs_.recorder.output(slot_.process->id(), std::as_bytes(std::span(reply)));
  [[maybe_unused]] const Result<void> sent = co_await stream->write(library::framed(reply));
}

Task<void> Process::crash_point(std::string point) {
  library::check_name("Process::crash_point", point, ". ");
  if (point.size() > faults::PointName::kLengthMax) {
    library::misuse(fmt::format("Process::crash_point: '{}' is too long; use at most {} characters",
                                point, faults::PointName::kLengthMax));
  }
  return programs_.reach(slot_, std::move(point));
}

Task<void> Process::crash() {
  if (slot_.program.role != library::ProgramRole::restartable)
    library::misuse("Process::crash: " + name() + " cannot restart; use require() to fail the run");
  slot_.process->kill();
  programs_.world.kernel().after(slot_, library::kRestartDelay);
  co_await sleep(Duration::max());
}

void Process::log(std::string line) {
  if (!slot_.process->ending()) programs_.recorder.log(name(), std::move(line));
}

void Process::show_state(const std::string& state) {
  if (slot_.process->ending()) return;
  if (!slot_.state_lane) slot_.state_lane = programs_.recorder.add_lane("state", name());
  if (programs_.recorder.set_state(*slot_.state_lane, state)) log("enters the state " + state);
}

}  // namespace drydock
