#include "scenarios/src/rocketmq/client_dialogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>

#include "engine/client/send_outcome.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/real_only.hpp"
#include "scenarios/src/rocketmq/access_control.hpp"
#include "scenarios/src/rocketmq/grpc_errors.hpp"
#include "scenarios/src/workload/local_transactions.hpp"
#include "scenarios/src/workload/message_listener.hpp"
#include "scenarios/src/workload/producer_program.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::size_t kErrorBytesMax = 300;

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
          {"tag", spec.tag},
          {"keys", fmt::to_string(spec.keys)},
          {"queues", fmt::to_string(spec.queues)},
          {"body_bytes", fmt::to_string(spec.body_bytes)},
          {"rate", fmt::to_string(spec.rate_per_second)},
          {"thin_rate", fmt::to_string(std::min(thin.rate_per_second, spec.rate_per_second))},
          {"full_from_ns", fmt::to_string(thin.full_from.count_ns())},
          {"full_to_ns", fmt::to_string(thin.full_to.count_ns())},
          {"delay_level", fmt::to_string(spec.delay_level)},
          {"delay_ms", fmt::to_string(spec.delay.value_or(Duration()).count_ms())},
          {"transactional", fmt::format("{}", spec.transaction.has_value())},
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
  // The simple consumer asks the queues of all broker groups in turn.
  const auto groups = std::ssize(drill.groups);
  return {
      {"kind", spec.pop ? "pop" : "consumer"},
      {"invisible_ms", fmt::to_string(pop.invisible.count_ms())},
      {"unacked_percent", fmt::to_string(pop.unacked_percent)},
      {"name", spec.name},
      {"group", spec.group},
      {"tags", spec.tags.empty() ? "*" : fmt::to_string(fmt::join(spec.tags, "||"))},
      {"broadcast", fmt::format("{}", spec.broadcast)},
      {"receivers", fmt::to_string(groups == 1 ? 1 : std::min<std::int64_t>(groups * queues, 64))},
      {"topic", spec.topic},
      {"queues", fmt::to_string(queues)},
      {"batch", fmt::to_string(spec.batch)},
      {"ordered", fmt::format("{}", spec.ordered)},
      {"from_last", fmt::format("{}", spec.from.at == ConsumerStart::At::last)},
      {"retries", fmt::format("{}", spec.reads_retries)},
      {"max_reconsume_times", fmt::to_string(spec.fails ? spec.fails->max_reconsume_times : -1)},
      {"after_ns", fmt::to_string(spec.after.count_ns())}};
}

std::string proxies_of(const ClientProgram& program) {
  if (!std::visit([](const auto& spec) { return spec.through_proxy; }, program.spec)) return "";
  const std::uint16_t port = is_grpc(program.wanted()) ? kProxyGrpcPort : kProxyRemotingPort;
  std::vector<std::string> endpoints;
  for (const std::uint32_t address : program.destination.proxies)
    endpoints.push_back(to_text(Endpoint{address, port}));
  return fmt::to_string(fmt::join(endpoints, ";"));
}

std::string settings_line(const ClientProgram& program, const Drill& drill,
                          const ServerGroup& servers) {
  ClientSettings settings = std::visit(
      [&](const auto& spec) { return settings_of(spec, drill, servers.cell); }, program.spec);
  settings["proxies"] = proxies_of(program);
  settings["access_key"] = servers.checks_access ? kDrillAccessKey : "";
  settings["secret_key"] = servers.checks_access ? kDrillSecretKey : "";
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

// A broadcast consumer drops a failed message, and the gRPC client lets it be popped again.
bool sends_back(const ConsumerSpec& spec) {
  return spec.reads_retries && !spec.broadcast && !spec.pops();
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

ClientDialogue::ClientDialogue(ClientProgram program, ServerGroup& servers, EventSink happened)
    : program_(std::move(program)),
      servers_(servers),
      drill_(drill_of(servers.experiment, servers.cell)),
      settings_(settings_line(program_, drill_, servers)),
      quiet_time_(quiet_time_of(drill_)),
      happened_(std::move(happened)) {}

std::string ClientDialogue::begin() {
  Recorder& recorder = *program_.recorder;
  if (const auto* const spec = std::get_if<ProducerSpec>(&program_.spec)) {
    number_ = recorder.producer(spec->name, spec->timeout, spec->topic);
    reports::ProducerRecord& record = recorder.history().producers.at(number_);
    record.delay_level = spec->delay_level;
    record.delay_ms = spec->delay.value_or(Duration()).count_ms();
    record.transactional = spec->transaction.has_value();
    record.hides_attempts = is_grpc(spec->client);
    record.through_proxy = spec->through_proxy;
    record.sharding_keys = spec->keys;
    record.tag = spec->tag;
    record.sends_max = spec->messages.value_or(INT64_MAX);
  } else if (sends_back(std::get<ConsumerSpec>(program_.spec))) {
    recorder.deferred().expect_retries();
  }
  recorder.load_age();  // The first call starts that clock.
  recorder.await_quiet(quiet_time_);
  return settings_;
}

bool ClientDialogue::take_line(const std::string& line, std::string& answers) {
  std::istringstream fields(line);
  std::string word;
  fields >> word;
  if (const std::optional<std::string> answer = answer_to(word, fields)) {
    answers += *answer + "\n";
    return true;
  }
  // The gRPC push consumer shows a failed request only in its log.
  const auto* const consumer = std::get_if<ConsumerSpec>(&program_.spec);
  if (word == "ERROR" && consumer != nullptr && is_grpc(consumer->client) && !consumer->pop) {
    std::istringstream pop("* 0 interrupted" + line.substr(word.size(), kErrorBytesMax));
    take_pop(pop);
    return false;
  }
  return word == "ready" || take_from_producer(word, fields) || take_from_consumer(word, fields);
}

std::optional<std::string> ClientDialogue::answer_to(const std::string& word,
                                                     std::istringstream& fields) {
  Recorder& recorder = *program_.recorder;
  if (word == "time") return fmt::to_string(recorder.now_ns());
  if (word == "invoke") {
    const ProducerSpec& spec = std::get<ProducerSpec>(program_.spec);
    if (recorder.history().producers.at(number_).has_finished()) return "0";
    return fmt::to_string(recorder.invoked(number_, spec.body_bytes));
  }
  if (word == "execute" || word == "check") {
    const LocalTransactions local{present(std::get<ProducerSpec>(program_.spec).transaction),
                                  recorder};
    std::uint64_t key = 0;
    std::int64_t number = 0;
    fields >> key >> number;
    const TransactionEnd end = word == "check" ? local.check(key, number) : local.execute(key);
    if (end == TransactionEnd::unknown) return "UNKNOW";
    return end == TransactionEnd::commit ? "COMMIT_MESSAGE" : "ROLLBACK_MESSAGE";
  }
  if (word != "fails") return std::nullopt;
  const reports::Consumption what = read_consumption(fields);
  std::int32_t failures = 0;
  fields >> failures;
  const ConsumerSpec& spec = std::get<ConsumerSpec>(program_.spec);
  const bool fails = listener_fails(spec, recorder, what.key, failures);
  if (sends_back(spec))
    fails ? recorder.deferred().failed(what) : recorder.deferred().succeeded(what);
  return fmt::format("{}", fails);
}

bool ClientDialogue::take_from_producer(const std::string& word, std::istringstream& fields) {
  if (word == "attempt") {
    take_attempt(fields);
  } else if (word == "done") {
    take_outcome(fields);
  } else if (word == "grpc-acked" || word == "grpc-failed") {
    take_grpc_outcome(word == "grpc-acked", fields);
  } else if (word == "route") {
    std::int64_t queues = 0;
    fields >> queues;
    // A client that sends to one broker has no route in the drill.
    if (!program_.destination.broker) happened_(EventName::client_route_changed, queues, 0);
  } else {
    return false;
  }
  return true;
}

bool ClientDialogue::take_from_consumer(const std::string& word, std::istringstream& fields) {
  Recorder& recorder = *program_.recorder;
  if (word == "consuming") {
    const ConsumerSpec& spec = std::get<ConsumerSpec>(program_.spec);
    number_ = recorder.consumer(spec.name, spec.topic, spec.rebalances ? spec.group : "",
                                program_.destination.broker);
    recorder.history().consumers.at(number_).ordered = spec.ordered;
    recorder.history().consumers.at(number_).tags = spec.tags;
    if (spec.pops())
      recorder.deferred().pops().expect(recorder.history().first_member(number_),
                                        invisible_time_of(drill_, spec).count_ns(), !spec.pop);
  } else if (word == "started") {
    reports::QueueKey queue{read_broker_group(fields)};
    std::int64_t offset = 0;
    fields >> queue.queue_id >> offset;
    recorder.started_queue(number_, queue, offset, std::nullopt);
  } else if (word == "received") {
    recorder.delivered(read_delivery(fields));
  } else if (word == "retried") {
    std::int32_t times = 0;
    fields >> times;
    const reports::DeliveryRecord delivery = read_delivery(fields);
    recorder.deferred().redelivered({recorder.history().first_member(number_), delivery.key, times},
                                    {delivery.broker_group, delivery.queue_id},
                                    delivery.queue_offset);
  } else if (word == "sent-back") {
    recorder.deferred().sent_back(read_consumption(fields), recorder.now_ns());
  } else if (word == "pop") {
    take_pop(fields);
  } else {
    return false;
  }
  return true;
}

std::int32_t ClientDialogue::read_broker_group(std::istringstream& fields) const {
  std::string broker;
  fields >> broker;
  return program_.recorder->broker_group_at(parse_endpoint(broker).value_or(Endpoint()));
}

reports::Consumption ClientDialogue::read_consumption(std::istringstream& fields) const {
  reports::Consumption what{program_.recorder->history().first_member(number_)};
  fields >> what.key >> what.reconsume_times;
  return what;
}

void ClientDialogue::take_attempt(std::istringstream& fields) {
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

void ClientDialogue::take_outcome(std::istringstream& fields) {
  std::int64_t key = 0;
  std::string result;
  fields >> key >> result;
  SendOutcome outcome = std::exchange(outcome_, {});
  if (outcome.attempts.empty()) outcome.detail = attempt_with(result).detail;
  program_.recorder->completed(static_cast<std::uint64_t>(key), outcome);
  if (outcome.status != SendStatus::acked || !outcome.physical_offset) return;
  happened_(EventName::send_acknowledged, key, outcome.physical_offset->value());
}

// An error of a proxy does not show that no attempt was stored, so the outcome is unknown.
void ClientDialogue::take_grpc_outcome(bool acked, std::istringstream& fields) {
  Recorder& recorder = *program_.recorder;
  std::uint64_t key = 0;
  fields >> key;
  SendOutcome outcome;
  outcome.status = acked ? SendStatus::acked : SendStatus::unknown;
  if (!acked) {
    std::string error;
    std::getline(fields >> std::ws, error);
    outcome.detail = detail_of_grpc_error(error);
    // The text begins with a random id of the request.
    const std::size_t end = error.starts_with("[request-id") ? error.find("] ") : std::string::npos;
    outcome.remark = error.substr(end == std::string::npos ? 0 : end + 2, kErrorBytesMax);
    return recorder.completed(key, outcome);
  }
  std::int64_t queue_offset = 0;
  fields >> queue_offset;
  outcome.detail = SendDetail::none;
  SendAttempt attempt = attempt_with("0");
  attempt.queue_id = reports::kUnknownQueue;
  outcome.attempts.push_back(attempt);
  recorder.completed(key, outcome);
  servers_.records.locate_send(recorder, key, queue_offset);
  happened_(EventName::send_acknowledged, static_cast<std::int64_t>(key),
            recorder.history().sends[key - 1].physical_offset);
}

reports::DeliveryRecord ClientDialogue::read_delivery(std::istringstream& fields) const {
  reports::DeliveryRecord delivery{.consumer = number_};
  fields >> delivery.key;
  delivery.broker_group = read_broker_group(fields);
  fields >> delivery.queue_id >> delivery.queue_offset >> delivery.physical_offset;
  return delivery;
}

void ClientDialogue::take_pop(std::istringstream& fields) {
  Recorder& recorder = *program_.recorder;
  reports::PopChecker& checker = recorder.deferred().pops();
  reports::PopRequest request{recorder.history().first_member(number_), read_broker_group(fields),
                              0, recorder.now_ns()};
  std::string result;
  fields >> request.began_ns >> result;
  if (result != "empty") recorder.await_quiet(quiet_time_);
  if (result == "got") return take_popped(request, fields);
  std::string error;
  std::getline(fields >> std::ws, error);
  const auto last =
      is_grpc(program_.wanted()) ? std::ssize(drill_.groups) - 1 : request.broker_group;
  for (; request.broker_group <= last; ++request.broker_group)
    result == "empty" ? checker.found_nothing(request) : checker.interrupted(request, error);
}

void ClientDialogue::take_popped(reports::PopRequest request, std::istringstream& fields) {
  Recorder& recorder = *program_.recorder;
  const ConsumerSpec& spec = std::get<ConsumerSpec>(program_.spec);
  bool again = false;
  reports::PoppedMessage message;
  fields >> std::boolalpha >> again >> message.processed;
  reports::DeliveryRecord delivery = read_delivery(fields);
  message.key = delivery.key;
  message.revived = again && !spec.ordered;  // An ordered message comes back from its own queue.
  if (is_grpc(spec.client)) {
    delivery.unordered = !spec.ordered;
    const auto offset = message.revived ? std::nullopt : std::optional(delivery.queue_offset);
    if (const auto* const found = servers_.records.find_delivery(
            recorder.history().first_member(number_), message.key, spec.topic, offset)) {
      request.broker_group = delivery.broker_group = recorder.broker_group_at(found->broker);
      delivery.queue_id = found->message.queue_id;
      delivery.physical_offset = found->message.physical_offset;
    }
  }
  if (message.revived) delivery.queue_id = reports::kAnyQueue;
  // The return of an unacknowledged message is wanted, so it is no repeated delivery.
  const bool returned = recorder.deferred().pops().popped(request, message, recorder.history());
  if (!returned || !again) recorder.delivered(delivery);
}

}  // namespace drydock::scenarios
