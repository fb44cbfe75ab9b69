#include "scenarios/src/world_linux/rocketmq/java_client.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <map>
#include <stdexcept>

#include "engine/client/send_outcome.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/drill/real_only.hpp"
#include "scenarios/src/workload/producer_program.hpp"
#include "scenarios/src/world_linux/rocketmq/client_classes.hpp"
#include "scenarios/src/world_linux/server_launch.hpp"

namespace drydock::scenarios {
namespace {

using ClientSettings = std::map<std::string, std::string>;

// The read-back begins when the producers have ended. They wait for this time first, so that a
// broker with a transient pool has written their messages to its files.
Duration commit_time_of(const Cell& cell) {
  Duration longest;
  for (const BrokerConfiguration& broker : cell.brokers) {
    const StoreConfiguration& store = broker.store;
    if (!store.has_pool_as_master()) continue;
    longest = std::max(longest, store.commit_commit_log_thorough_interval +
                                    store.commit_interval_commit_log * 2 + Duration::s(1));
  }
  return longest;
}

ClientSettings settings_of(const ProducerSpec& spec, const Drill& /*drill*/, const Cell& cell) {
  const ThinLoad thin = spec.thin.value_or(ThinLoad{spec.rate_per_second, {}, {}});
  return {{"kind", "producer"},
          {"group", spec.name},
          {"topic", spec.topic},
          {"queues", fmt::to_string(spec.queues)},
          {"body_bytes", fmt::to_string(spec.body_bytes)},
          {"rate", fmt::to_string(spec.rate_per_second)},
          {"thin_rate", fmt::to_string(std::min(thin.rate_per_second, spec.rate_per_second))},
          {"full_from_ns", fmt::to_string(thin.full_from.count_ns())},
          {"full_to_ns", fmt::to_string(thin.full_to.count_ns())},
          {"delay_level", fmt::to_string(spec.delay_level)},
          {"delay_ms", fmt::to_string(spec.delay.value_or(Duration()).count_ms())},
          {"in_flight", fmt::to_string(spec.in_flight)},
          {"timeout_ms", fmt::to_string(spec.timeout.count_ms())},
          {"retries", fmt::to_string(spec.retries)},
          {"retry_not_stored", fmt::format("{}", spec.retry_not_stored)},
          {"wait_store_ok", fmt::format("{}", spec.wait_store_ok)},
          {"latency_fault_tolerance", fmt::format("{}", spec.latency_fault_tolerance)},
          // RocketMQ keeps the interval in an int.
          {"route_poll_ms",
           fmt::to_string(std::min<std::int64_t>(spec.route_poll.count_ms(), INT32_MAX))},
          {"pause_after_failure_ns", fmt::to_string(kPauseAfterFailure.count_ns())},
          {"linger_ms", fmt::to_string(commit_time_of(cell).count_ms())}};
}

ClientSettings settings_of(const ConsumerSpec& spec, const Drill& drill, const Cell& /*cell*/) {
  int queues = 1;  // Only a consumer without name servers needs the number.
  for (const ProducerSpec& producer : drill.producers) {
    if (producer.topic == spec.topic) queues = std::max(queues, producer.queues);
  }
  for (const TopicSpec& topic : drill.topics) {
    if (topic.name == spec.topic) queues = topic.queues;
  }
  const PopSpec pop = spec.pop.value_or(PopSpec());
  return {{"kind", spec.pop ? "pop" : "consumer"},
          {"invisible_ms", fmt::to_string(pop.invisible.count_ms())},
          {"unacked_percent", fmt::to_string(pop.unacked_percent)},
          {"group", spec.group},
          {"topic", spec.topic},
          {"queues", fmt::to_string(queues)},
          {"batch", fmt::to_string(spec.batch)},
          {"ordered", fmt::format("{}", spec.ordered)},
          {"after_ns", fmt::to_string(spec.after.count_ns())}};
}

std::string settings_line(const ClientProgram& program, const Drill& drill, const Cell& cell) {
  ClientSettings settings =
      std::visit([&](const auto& spec) { return settings_of(spec, drill, cell); }, program.spec);
  const Destination& to = program.destination;
  settings["broker"] = to.broker ? to_text(*to.broker) : "";
  std::string& name_servers = settings["name_servers"];
  for (const Endpoint server : to.name_servers.endpoints) name_servers += to_text(server) + ";";
  std::string line;
  for (const auto& [key, value] : settings) {
    line += fmt::format("{}={}\t", key, escaped_property(value));
  }
  return line + "\n";
}

// Returns the status, the detail and the response code that a RESULT stands for.
SendAttempt attempt_with(const std::string& result) {
  AttemptResult read;
  SendAttempt& attempt = read.attempt;
  RemotingCommand response;
  const char* const end = result.data() + result.size();
  if (std::from_chars(result.data(), end, response.head.code).ptr == end) {
    read_response(response, read);
    if (response.is(ResponseCode::success)) {  // The Java client has read the receipt.
      attempt.status = SendStatus::acked;
      attempt.detail = SendDetail::none;
    }
    return attempt;
  }
  using enum SendDetail;
  for (const SendDetail detail : {timed_out, connection_lost, malformed_response}) {
    if (result == name_of(detail)) return {.status = SendStatus::unknown, .detail = detail};
  }
  for (const SendDetail detail : {not_connected, not_sent_in_time, no_route, no_broker}) {
    if (result == name_of(detail)) return {.status = SendStatus::failed, .detail = detail};
  }
  return {.status = SendStatus::failed, .detail = other_refusal};
}

}  // namespace

std::unique_ptr<Jvm> start_client_jvm(const JvmEnvironment& environment, const LinuxHost& host) {
  const RocketMqInstall& install = environment.install;
  const std::string logging = environment.directory + "/conf/logback_client.xml";
  const std::vector<std::string> words = {
      "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
      "-Drmq.logback.configurationFile=" + logging,
      // RocketMQ 4.9 reads these two instead.
      "-Dlogback.configurationFile=" + logging, "-Drocketmq.client.logUseSlf4j=true", "-cp",
      client_classes_of(install) + ":" + install.class_path, "drydock.Client"};
  return std::make_unique<Jvm>(environment, host, words);
}

void await_client_jvm(Jvm& jvm) {
  while (!jvm.output_ended()) {
    pollfd output{.fd = jvm.output(), .events = POLLIN, .revents = 0};
    ::poll(&output, 1, -1);
    for (const std::string& line : jvm.read_lines()) {
      if (line == "ready") return;
      jvm.remember(line);
    }
  }
  throw std::runtime_error("RocketMQ's client did not start: " + jvm.failure());
}

JavaClient::JavaClient(std::unique_ptr<Jvm> jvm, on_linux::LinuxExecutor& executor,
                       std::string name, ClientProgram program, const Drill& drill,
                       const Cell& cell)
    : jvm_(std::move(jvm)),
      executor_(executor),
      name_(std::move(name)),
      program_(std::move(program)),
      settings_(settings_line(program_, drill, cell)),
      quiet_time_(quiet_time_of(drill)) {}

pid_t JavaClient::start() {
  if (const auto* const spec = std::get_if<ProducerSpec>(&program_.spec)) {
    number_ = program_.recorder->producer(spec->name, spec->timeout, spec->topic);
    program_.recorder->defers(number_, spec->delay_level, false, spec->delay.value_or(Duration()));
  }
  program_.recorder->await_quiet(quiet_time_);
  jvm_->write(settings_);
  ReadinessListener& listener = *this;
  watch_.emplace(executor_, jvm_->output(), listener).await_readable();
  return jvm_->release();
}

// A send waits for its key, so the lines are read at once and not only in `read`.
void JavaClient::readable() {
  take_lines();
  if (!jvm_->output_ended()) present(watch_).await_readable();
}

std::vector<ChannelRecord> JavaClient::read() {
  take_lines();
  return std::exchange(records_, {});
}

void JavaClient::take_lines() {
  std::string keys;
  for (const std::string& line : jvm_->read_lines()) {
    if (!take_line(line, keys)) jvm_->remember(line);
  }
  jvm_->write(keys);
}

bool JavaClient::take_line(const std::string& line, std::string& keys) {
  std::istringstream fields(line);
  std::string word;
  fields >> word;
  Recorder& recorder = *program_.recorder;
  if (word == "invoke") {
    const std::int64_t body_bytes = std::get<ProducerSpec>(program_.spec).body_bytes;
    keys += fmt::format("{}\n", recorder.invoked(number_, body_bytes));
  } else if (word == "attempt") {
    take_attempt(fields);
  } else if (word == "done") {
    take_outcome(fields);
  } else if (word == "route") {
    std::int64_t queues = 0;
    fields >> queues;
    // A client that sends to one broker has no route in the drill.
    if (program_.destination.broker) return true;
    records_.push_back(event_record(executor_.now(), EventName::client_route_changed, queues));
  } else if (word == "consuming") {
    const ConsumerSpec& spec = std::get<ConsumerSpec>(program_.spec);
    number_ = recorder.consumer(spec.name, spec.topic, spec.rebalances ? spec.group : "",
                                program_.destination.broker);
    if (spec.pop) {
      recorder.deferred().pops().expect(recorder.history().first_member(number_),
                                        spec.pop->invisible.count_ns());
    }
  } else if (word == "received") {
    recorder.delivered(read_delivery(fields));
    recorder.await_quiet(quiet_time_);
  } else if (word == "pop") {
    take_pop(fields);
  } else {
    return word == "ready";
  }
  return true;
}

void JavaClient::take_attempt(std::istringstream& fields) {
  std::uint64_t id = 0;
  std::string broker;
  std::int32_t queue_id = 0;
  std::string result;
  std::int64_t offset = -1;
  std::string remark;
  std::getline(fields >> id >> broker >> queue_id >> result >> offset >> std::ws, remark);
  SendAttempt attempt = attempt_with(result);
  attempt.id = id;
  attempt.broker = parse_endpoint(broker).value_or(Endpoint());
  attempt.queue_id = queue_id;
  note_attempt(outcome_, {attempt, std::nullopt, remark});
  if (offset >= 0) outcome_.physical_offset = PhysicalOffset(offset);
}

void JavaClient::take_outcome(std::istringstream& fields) {
  std::int64_t key = 0;
  std::string result;
  fields >> key >> result;
  SendOutcome outcome = std::exchange(outcome_, {});
  if (outcome.attempts.empty()) outcome.detail = attempt_with(result).detail;
  program_.recorder->completed(static_cast<std::uint64_t>(key), outcome);
  if (outcome.status != SendStatus::acked || !outcome.physical_offset) return;
  records_.push_back(event_record(executor_.now(), EventName::send_acknowledged, key,
                                  outcome.physical_offset->value()));
}

reports::DeliveryRecord JavaClient::read_delivery(std::istringstream& fields) const {
  reports::DeliveryRecord delivery{.consumer = number_};
  std::string broker;
  fields >> delivery.key >> broker >> delivery.queue_id >> delivery.queue_offset >>
      delivery.physical_offset;
  delivery.broker_group =
      program_.recorder->broker_group_at(parse_endpoint(broker).value_or(Endpoint()));
  return delivery;
}

void JavaClient::take_pop(std::istringstream& fields) {
  std::string broker;
  std::int64_t began_ns = 0;
  std::string result;
  fields >> broker >> began_ns >> result;
  Recorder& recorder = *program_.recorder;
  reports::PopChecker& checker = recorder.deferred().pops();
  const std::int64_t now_ns = recorder.now_ns();
  const std::chrono::nanoseconds monotonic = std::chrono::steady_clock::now().time_since_epoch();
  const reports::PopRequest request{
      recorder.history().first_member(number_),
      recorder.broker_group_at(parse_endpoint(broker).value_or(Endpoint())),
      now_ns - (monotonic.count() - began_ns), now_ns};
  if (result == "empty") return checker.found_nothing(request);
  recorder.await_quiet(quiet_time_);
  if (result == "interrupted") {
    std::string error;
    std::getline(fields >> std::ws, error);
    return checker.interrupted(request, std::move(error));
  }
  reports::PoppedMessage message;
  fields >> std::boolalpha >> message.revived >> message.processed;
  reports::DeliveryRecord delivery = read_delivery(fields);
  message.key = delivery.key;
  if (message.revived) delivery.queue_id = reports::kAnyQueue;
  // The return of an unacknowledged message is wanted, so it is no repeated delivery.
  const bool returned = checker.popped(request, message, recorder.history());
  if (!returned || !message.revived) recorder.delivered(delivery);
}

void JavaClient::signalled(int number) {
  told_to_end_ = told_to_end_ || number == SIGTERM || number == SIGKILL;
}

std::string JavaClient::ended(int status) {
  watch_.reset();
  const std::string failure = jvm_->failure();
  jvm_.reset();
  if (told_to_end_) return "";
  throw std::runtime_error(fmt::format("{} (RocketMQ's client) ended with {}: {}", name_,
                                       text_of_wait_status(status), failure));
}

}  // namespace drydock::scenarios
