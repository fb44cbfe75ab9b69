#include "reports/record/trace.hpp"

#include <algorithm>
#include <array>

#include "engine/types/fence_steps.hpp"

namespace drydock::reports {
namespace {

// The names of an event's two numbers. A number without a name is not shown.
struct EventFields {
  EventName event;
  std::string_view a;
  std::string_view b = {};
};

constexpr auto kEventFields = std::to_array<EventFields>({
    {EventName::process_started, "pid"},
    {EventName::process_killed, "pid"},
    {EventName::process_exited, "pid"},
    {EventName::host_power_lost, "host"},
    {EventName::host_power_restored, "host"},
    {EventName::store_recovery_started, "offset"},
    {EventName::store_recovery_finished, "end", "refused_bytes"},
    {EventName::store_file_created, "offset"},
    {EventName::store_file_deleted, "offset", "log_start"},
    {EventName::store_disk_full, "used_percent"},
    {EventName::store_disk_ok, "used_percent"},
    {EventName::store_appended, "offset", "bytes"},
    {EventName::store_flushed, "up_to"},
    {EventName::store_flush_failed, "offset", "errno"},
    {EventName::store_dispatched, "offset", "queue_offset"},
    {EventName::store_dispatch_skipped, "offset", "bytes"},
    {EventName::store_queue_file_created, "first_byte", "queue"},
    {EventName::store_queue_gap, "offset", "queue_offset"},
    {EventName::store_queue_flushed, "up_to_byte", "queue"},
    {EventName::store_queue_flush_failed, "byte", "errno"},
    {EventName::store_queue_write_failed, "offset", "queue_offset"},
    {EventName::ha_slave_connected, "address"},
    {EventName::ha_slave_disconnected, "address"},
    {EventName::ha_slave_acknowledged, "up_to", "address"},
    {EventName::ha_slave_stranded, "slave_end", "log_start"},
    {EventName::send_acknowledged, "key", "offset"},
    {EventName::serving_started, "pid"},
    {EventName::host_panicked, "host"},
    {EventName::broker_registered, "pid", "address"},
    {EventName::route_broker_added, "broker_id"},
    {EventName::route_broker_removed, "addresses"},
    {EventName::client_route_changed, "writable_queues"},
    {EventName::slave_metadata_pulled, "tables"},
    {EventName::store_committed, "up_to"},
    {EventName::fence_step, "step", "outcome"},
    {EventName::fence_shadow, "finding"},
    {EventName::fence_promoting, "finding"},
    {EventName::fence_master, "finding"},
    {EventName::fence_demoting, "finding"},
    {EventName::broker_loading, ""},
    {EventName::raft_role_changed, "role", "term"},
    {EventName::controller_broker_inactive, "address", "connection_closed"},
    {EventName::controller_master_elected, "epoch", "address"},
    {EventName::peer_refused, "address"},
    {EventName::broker_identified, "id"},
    {EventName::broker_role_changed, "epoch", "broker_id"},
    {EventName::ha_sync_state_set_changed, "set_epoch", "member_bits"},
    {EventName::ha_exclusion_proposed, "id", "reason"},
    {EventName::ha_log_truncated, "end", "old_end"},
});
static_assert(kEventFields.size() == static_cast<std::size_t>(EventName::count_));

std::string_view finding_name(FenceFinding finding) {
  switch (finding) {
    case FenceFinding::unannounced: return "unannounced";
    case FenceFinding::vacant: return "vacant";
    case FenceFinding::fenced: return "fenced";
    case FenceFinding::lapsed: return "lapsed";
    case FenceFinding::wanted_back: return "wanted-back";
    case FenceFinding::cut_off: return "cut-off";
    case FenceFinding::none: break;
  }
  return "none";
}

std::string value_of_field(std::string_view name, std::int64_t value) {
  if (name == "step") return std::string(name_of(static_cast<FenceStep>(value)));
  if (name == "outcome") return std::string(name_of(static_cast<StepOutcome>(value)));
  if (name == "finding") return std::string(finding_name(static_cast<FenceFinding>(value)));
  if (name != "address") return std::to_string(value);
  std::string address = std::to_string((value >> 24) & 255);
  for (const int shift : {16, 8, 0}) address += "." + std::to_string((value >> shift) & 255);
  return address;
}

std::string named_field(std::string_view name, std::int64_t value) {
  return name.empty() ? "" : " " + std::string(name) + "=" + value_of_field(name, value);
}

}  // namespace

std::string text_of(const TraceEvent& event) {
  const EventFields& fields = *std::ranges::find(kEventFields, event.name, &EventFields::event);
  return std::string(name_of(event.name)) + named_field(fields.a, event.a) +
         named_field(fields.b, event.b);
}

}  // namespace drydock::reports
