// Statements that the engine makes about its own paths: `observer.check(property, condition)`.
//
// Unlike ENSURE they do not end the process, and they are counted. A run fails if an `always` was
// false. An exploration names each `sometimes` that was never true and each `reachable` that it
// never came to: its silence says nothing about those paths.
#pragma once

#include <cstdint>
#include <string_view>

namespace drydock {

enum class RunProperty : std::uint8_t {
  copy_wait_lasts_to_deadline,
  pull_goes_on_inside_queue,
  append_during_flush,
  flush_wait_fails,
  recovery_cuts_torn_record,
  recovery_cuts_queues,
  recovery_skips_files,
  recovery_after_orderly_stop,
  slave_resumes_inside_log,
  count_,
};

enum class PropertyKind : std::uint8_t { always, sometimes, reachable };

std::string_view name_of(RunProperty property);
PropertyKind kind_of(RunProperty property);
std::string_view name_of(PropertyKind kind);

}  // namespace drydock
