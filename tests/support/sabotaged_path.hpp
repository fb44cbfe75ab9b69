// Negative controls for the checks of `drydock validate device`: devices with one defect each.
#pragma once

#include <gtest/gtest.h>

#include "tools/validate/checks.hpp"

namespace drydock::test {

// Replaces one command of a path by another.
class SabotagedPath final : public validate::Path {
 public:
  SabotagedPath(Path& path, std::string verb, std::string substitute)
      : path_(path), verb_(std::move(verb)), substitute_(std::move(substitute)) {}

  // An empty substitute reports success and does nothing.
  Task<std::string> run(std::string command) override {
    if (!command.starts_with(verb_)) co_return co_await path_.run(command);
    if (substitute_.empty()) co_return "ok";
    command.replace(0, verb_.size(), substitute_);
    co_return co_await path_.run(command);
  }

 private:
  Path& path_;
  std::string verb_;
  std::string substitute_;
};

inline Task<validate::Finding> check_only_writes_in_flight(validate::Session& session) {
  validate::Draining ignored{};
  co_return co_await check_writes_in_flight(session, ignored);
}

struct DeviceDefect {
  const char* verb;
  const char* substitute;
  Task<validate::Finding> (*check)(validate::Session&);
  const char* evidence;  // A part of what the check must report.
  validate::Verdict verdict = validate::Verdict::fail;
};

inline constexpr DeviceDefect kDeviceDefects[] = {
    {"replace", "", validate::check_reports, "instead of `conflict`"},
    {"acquire", "", validate::check_exclusion, "`B write 0 2` returned `ok`"},
    {"abort", "", validate::check_takeover, "returned `WE A=1* B=2`"},
    {"preempt", "", validate::check_preempt_cases, "instead of `WE A=1*`"},
    {"abort", "preempt", check_only_writes_in_flight, "A write landed late"},
    {"purge", "", validate::check_purges, "stale data"},
    {"reconnect", "wipe", validate::check_reconnects, "`B report` returned `-`"},
};
// These remove the hazard instead of the protection.
inline constexpr DeviceDefect kMissingHazards[] = {
    {"start-writes", "", check_only_writes_in_flight, "0 of 30", validate::Verdict::not_tested},
    {"cached-read", "read", validate::check_purges, "no harm", validate::Verdict::not_tested},
};

// Expects that each check finds its defect. The device's writes must be slow.
inline Task<void> expect_defects_found(Context& context, std::vector<validate::Path*> paths,
                                       std::span<const DeviceDefect> defects) {
  for (const DeviceDefect& defect : defects) {
    validate::Session sound(context, paths);
    co_await sound.reset();
    SabotagedPath a(*paths[0], defect.verb, defect.substitute);
    SabotagedPath b(*paths[1], defect.verb, defect.substitute);
    validate::Session session(context, {&a, &b});
    const validate::Finding finding = co_await defect.check(session);
    EXPECT_EQ(finding.verdict, defect.verdict) << finding.property;
    EXPECT_TRUE(finding.evidence.contains(defect.evidence)) << finding.evidence;
  }
}

}  // namespace drydock::test
