#include "tools/validate/device_path.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

namespace drydock::validate {
namespace {

// The background writers share the last MiB of the area. Their writes are small enough for one
// NVMe command each.
constexpr std::int64_t kWriters = 16;
constexpr std::int64_t kWriterBytes = 64 << 10;
constexpr std::int64_t kWritersOffset = kAreaOffset + kAreaBytes - kWriters * kWriterBytes;

ReservationKey key_for(std::int64_t number) { return {static_cast<std::uint64_t>(number)}; }

std::string host_text(const HostIdentifier& host) {
  return fmt::format("{:02x}", fmt::join(host, ""));
}

std::string error_text(Error error) {
  if (error == ErrorCode::reservation_conflict) return "conflict";
  if (error == ErrorCode::invalid_argument) return "invalid";
  return std::string(name_of(error.code()));
}

// An argument is a number, or the name of a type.
std::optional<std::int64_t> argument_in(const std::string& word) {
  const auto* const type = std::ranges::find(kTypeNames, word);
  if (type != std::end(kTypeNames)) return type - std::begin(kTypeNames);
  return number_in(word);
}

std::int64_t offset_of(std::int64_t block) {
  return kAreaOffset + block % (kAreaBytes / kBlockBytes) * kBlockBytes;
}

SharedBytes filled_with(std::int64_t number, std::int64_t length) {
  SharedBytes bytes = SharedBytes::allocate(static_cast<std::size_t>(length));
  std::byte* const start = bytes.writable().data();
  for (std::int64_t at = 0; at < length; at += 8) std::memcpy(start + at, &number, 8);
  return bytes;
}

std::uint64_t number_at(const SharedBytes& bytes, std::size_t offset) {
  std::uint64_t number = 0;
  if (offset + 8 <= bytes.size()) std::memcpy(&number, bytes.data() + offset, 8);
  return number;
}

}  // namespace

DevicePath::DevicePath(Context& context, OpenDevice device)
    : context_(context),
      device_(std::move(device)),
      worker_(context.workers.add(device_.name)),
      background_(context.scope) {
  for (std::int64_t i = 0; i < kWriters; ++i) {
    writers_.push_back(&context.workers.add(fmt::format("{}-{}", device_.name, i)));
  }
}

Task<std::string> DevicePath::run(std::string command) {
  if (command.starts_with("time ")) co_return co_await timed(command.substr(5));
  const std::vector<std::string> words = split(command, ' ');
  if (words.empty()) co_return "invalid";
  const std::string& verb = words.front();
  Arguments arguments;
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::optional<std::int64_t> argument = argument_in(words[i]);
    if (!argument) co_return "invalid";
    arguments.push_back(*argument);
  }
  if (verb == "host") co_return host_text(device_.reservations->host_identifier());
  if (verb == "identity") co_return device_.identity;
  if (verb == "block-size") co_return std::to_string(device_.direct->info().block_bytes);
  if (verb == "snapshot") co_return co_await snapshot();
  if (verb == "finish-writes") co_return co_await finish_writes();
  if (verb == "refused-writes") co_return std::to_string(early_writes_refused_);
  if (verb == "report" || verb == "generation" || verb == "persists") {
    co_return co_await report(verb);
  }
  if ((verb == "read" || verb == "cached-read") && arguments.size() == 1) {
    co_return co_await read(verb, offset_of(arguments[0]));
  }
  std::optional<Task<Result<void>>> task = action(verb, arguments);
  if (!task) co_return "invalid";
  Result<void> done = co_await std::move(*task);
  if (!done) co_return error_text(done.error());
  co_return "ok";
}

std::optional<Task<Result<void>>> DevicePath::action(const std::string& verb,
                                                     const Arguments& arguments) {
  const auto is = [&](std::string_view name, std::size_t count) {
    return verb == name && arguments.size() == count;
  };
  const auto key = [&](std::size_t i) { return key_for(arguments[i]); };
  const auto type = [&] { return static_cast<ReservationType>(arguments.back()); };
  const auto block = [&] { return filled_with(arguments[1], kBlockBytes); };
  Reservations& device = *device_.reservations;
  if (is("register", 1)) return register_durably(device, worker_, key(0));
  if (is("replace", 2)) return device.replace_key(worker_, key(0), key(1));
  if (is("unregister", 1)) return device.unregister(worker_, key(0));
  if (is("clear", 1)) return device.clear(worker_, key(0));
  if (is("acquire", 2)) return device.acquire(worker_, key(0), type());
  if (is("release", 2)) return device.release(worker_, key(0), type());
  if (is("preempt", 3)) return device.preempt(worker_, key(0), key(1), type());
  if (is("abort", 3)) return device.preempt_and_abort(worker_, key(0), key(1), type());
  if (is("wipe", 0)) return wipe();
  if (is("write", 2)) {
    return device_.direct->write(worker_, offset_of(arguments[0]), block(),
                                 WriteDurability::device_cache);
  }
  if (is("flush", 0)) return device_.direct->flush(worker_);
  if (is("cached-write", 2)) {
    return device_.cached->write_at(worker_, offset_of(arguments[0]), block());
  }
  if (is("cached-sync", 0)) return device_.cached->sync_data(worker_);
  if (is("purge", 0)) return device_.control->purge_cache(worker_, device_.name);
  if (is("start-writes", 0) && !writing_) return start_writes();
  if (is("reconnect", 0)) return device_.reconnect(worker_);
  return std::nullopt;
}

Task<std::string> DevicePath::timed(std::string command) {
  if (command.starts_with("time ")) co_return "invalid";
  const MonotonicTime start = context_.clock.now();
  std::string answer = co_await run(command);
  const Duration took = context_.clock.now() - start;
  const bool succeeded = answer == "ok" || number_in(answer);
  if (!succeeded) co_return answer;
  co_return std::to_string(took.count_ns());
}

Task<std::string> DevicePath::report(std::string verb) {
  Result<ReservationReport> state = co_await device_.reservations->report(worker_);
  if (!state) co_return error_text(state.error());
  if (verb == "generation") co_return std::to_string(state->generation);
  if (verb == "persists") co_return std::string(state->persists_through_power_loss ? "yes" : "no");
  const auto type = static_cast<std::size_t>(state->type);
  if (type >= std::size(kTypeNames)) co_return "invalid";
  std::string text(kTypeNames[type]);
  for (const Registrant& one : state->registrants) {
    text += fmt::format(" {}={}", host_text(one.host_identifier), one.key.value);
    if (one.holds) text += '*';
  }
  co_return text;
}

Task<std::string> DevicePath::read(std::string verb, std::int64_t offset) {
  if (verb == "cached-read") {
    Result<ByteChain> page = co_await device_.cached->read_at(worker_, offset, kBlockBytes);
    if (!page) co_return error_text(page.error());
    co_return std::to_string(number_at(page->flatten(), 0));
  }
  Result<SharedBytes> block = co_await device_.direct->read(worker_, offset, kBlockBytes);
  if (!block) co_return error_text(block.error());
  co_return std::to_string(number_at(*block, 0));
}

Task<std::string> DevicePath::snapshot() {
  Result<SharedBytes> bytes =
      co_await device_.direct->read(worker_, kWritersOffset, kWriters * kWriterBytes);
  if (!bytes) co_return error_text(bytes.error());
  std::uint64_t checksum = 0;
  for (std::size_t at = 0; at < bytes->size(); at += 512) {
    checksum = checksum * 1'000'003 + number_at(*bytes, at);
  }
  co_return std::to_string(checksum & (~std::uint64_t{0} >> 1));
}

Task<Result<void>> DevicePath::wipe() {
  Reservations& device = *device_.reservations;
  Result<ReservationReport> state = co_await device.report(worker_);
  if (!state) co_return state.error();
  if (state->registrants.empty()) co_return Result<void>();
  const auto own =
      std::ranges::find(state->registrants, device.host_identifier(), &Registrant::host_identifier);
  const bool registered = own != state->registrants.end();
  const ReservationKey key = registered ? own->key : key_for(1);
  if (!registered) {
    Result<void> added = co_await device.register_key(worker_, key, PersistThroughPowerLoss::keep);
    if (!added) co_return added;
  }
  co_return co_await device.clear(worker_, key);
}

// Completes about halfway through the second write of each writer.
Task<Result<void>> DevicePath::start_writes() {
  writing_ = true;
  write_aborted_ = false;
  early_writes_refused_ = 0;
  write_completed_.reset();
  const MonotonicTime start = context_.clock.now();
  for (std::size_t i = 0; i < writers_.size(); ++i) background_.spawn(keep_writing(i));
  Result<void> completed = co_await write_completed_.wait();
  if (!completed) co_return completed;
  const Duration half = (context_.clock.now() - start) / 2;
  Result<void> slept = co_await sleep_for(context_.clock, half);
  last_early_write_ = writes_started_;
  co_return slept;
}

Task<std::string> DevicePath::finish_writes() {
  writing_ = false;
  co_await background_.join();
  co_return std::string(write_aborted_ ? "aborted" : "ok");
}

Task<void> DevicePath::keep_writing(std::size_t writer) {
  const std::int64_t offset = kWritersOffset + static_cast<std::int64_t>(writer) * kWriterBytes;
  while (writing_) {
    const std::int64_t number = ++writes_started_;
    const SharedBytes bytes = filled_with(number, kWriterBytes);
    Result<void> written = co_await device_.direct->write(*writers_[writer], offset, bytes,
                                                          WriteDurability::device_cache);
    write_completed_.set();
    if (written) continue;
    const bool refused = written.error() == ErrorCode::reservation_conflict;
    write_aborted_ = write_aborted_ || !refused;
    if (refused && number <= last_early_write_) ++early_writes_refused_;
    co_return;
  }
}

}  // namespace drydock::validate
