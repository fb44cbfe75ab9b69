// The assertions that programs report in the JSON Lines format of Antithesis's SDKs.
#pragma once

#include "reports/record/application.hpp"

namespace drydock::reports {

// Adds what a line says to `assertions`. Lines about other things than assertions are ignored.
// Returns false if the line cannot be understood.
bool take_assertion(const std::string& line, const std::string& program, std::int64_t now_ns,
                    std::vector<AssertionReport>& assertions);

// These two are for an assertion that was broken. The name can be used as that of a file.
std::string checker_name_of(const AssertionReport& assertion);
std::string failure_text(const AssertionReport& assertion);

// Collects the assertions of several runs, because one run need not reach them all.
class OpenAssertions {
 public:
  void add(const std::string& text, bool is_open, bool is_demanded);
  void add(const ApplicationReport& application);
  // Returns a doubt if no run has satisfied some assertion that must be reached.
  std::optional<Doubt> doubt() const;

 private:
  std::map<std::string, bool> is_open_;
  bool is_demanded_ = false;
};

}  // namespace drydock::reports
