// Counts why sends did not succeed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "engine/client/producer.hpp"
#include "reports/record/health.hpp"
#include "reports/record/history.hpp"

namespace drydock::scenarios {

class SendFailures {
 public:
  // Counts a send that was not acknowledged.
  void add(const SendOutcome& outcome, const reports::ProducerRecord& producer,
           std::int64_t now_ns);
  std::vector<reports::FailedSends> all() const;
  // Returns whether any send ended with this detail.
  bool include(SendDetail detail) const;
  // Describes the most frequent failure, such as "401 of 401 sends got MESSAGE_ILLEGAL". Returns an
  // empty string if none was counted.
  std::string most_frequent() const;

 private:
  // By status, and by the part of the remark before its first figure.
  std::map<std::pair<SendDetail, std::string>, reports::FailedSends> counts_;
};

}  // namespace drydock::scenarios
