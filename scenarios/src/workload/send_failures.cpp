#include "scenarios/src/workload/send_failures.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"

namespace drydock::scenarios {
namespace {

// Completes "N sends ...". Responses have the names that RocketMQ gives them.
std::string_view what_happened(SendDetail detail) {
  switch (detail) {
    case SendDetail::flush_disk_timeout: return "got FLUSH_DISK_TIMEOUT";
    case SendDetail::slave_not_available: return "got SLAVE_NOT_AVAILABLE";
    case SendDetail::flush_slave_timeout: return "got FLUSH_SLAVE_TIMEOUT";
    case SendDetail::system_error: return "got SYSTEM_ERROR";
    case SendDetail::system_busy: return "got SYSTEM_BUSY";
    case SendDetail::message_illegal: return "got MESSAGE_ILLEGAL";
    case SendDetail::service_not_available: return "got SERVICE_NOT_AVAILABLE";
    case SendDetail::no_permission: return "got NO_PERMISSION";
    case SendDetail::topic_not_exist: return "got TOPIC_NOT_EXIST";
    case SendDetail::invalid_parameter: return "got INVALID_PARAMETER";
    case SendDetail::other_refusal: return "were refused";
    case SendDetail::timed_out: return "timed out";
    case SendDetail::connection_lost: return "lost their connection";
    case SendDetail::malformed_response: return "got a malformed response";
    case SendDetail::cancelled: return "were cancelled";
    case SendDetail::not_connected: return "could not connect";
    case SendDetail::not_sent_in_time: return "timed out before they left the client";
    case SendDetail::no_route: return "found no route to a writable queue of their topic";
    case SendDetail::no_broker: return "found no master in the route";
    case SendDetail::none:
    case SendDetail::count_: break;
  }
  return "failed";
}

}  // namespace

void SendFailures::add(const SendOutcome& outcome, const reports::ProducerRecord& producer,
                       std::int64_t now_ns) {
  const std::string_view what = what_happened(outcome.detail);
  // A send without an answer may still carry the remark of an earlier attempt.
  const bool answered = what.starts_with("got ") || outcome.detail == SendDetail::other_refusal;
  const std::string remark = !answered || what.ends_with(outcome.remark) ? "" : outcome.remark;
  // A proxy puts "CODE: 2  DESC: " in front of a broker's remark.
  const std::size_t passed_on = remark.find("DESC: ");
  const std::size_t figure =
      remark.find_first_of("0123456789", passed_on == std::string::npos ? 0 : passed_on);
  reports::FailedSends& sends = counts_[{outcome.detail, remark.substr(0, figure)}];
  if (sends.count == 0) {
    sends = {std::string(name_of(outcome.detail)), std::string(what), remark, 0, now_ns};
  }
  ++sends.count;
  sends.last_ns = now_ns;
  sends.first_ns_by_topic.try_emplace(producer.topic, now_ns);
  sends.through_proxy |= producer.through_proxy;
}

std::vector<reports::FailedSends> SendFailures::all() const {
  std::vector<reports::FailedSends> sends;
  sends.reserve(counts_.size());
  for (const auto& each : counts_) sends.push_back(each.second);
  return sends;
}

bool SendFailures::include(SendDetail detail) const {
  return std::ranges::any_of(counts_, [&](const auto& each) { return each.first.first == detail; });
}

std::string SendFailures::most_frequent() const {
  if (counts_.empty()) return "";
  std::int64_t total = 0;
  for (const auto& each : counts_) total += each.second.count;
  const reports::FailedSends most = std::ranges::max(all(), {}, &reports::FailedSends::count);
  return fmt::format("{} of {} {}{}", reports::count_text(most.count),
                     reports::counted(total, "send"), most.what,
                     most.remark.empty() ? "" : ": " + most.remark);
}

}  // namespace drydock::scenarios
