#include "engine/types/run_properties.hpp"

#include <array>

namespace drydock {
namespace {

struct Row {
  PropertyKind kind;
  std::string_view name;
};

constexpr auto kRows = std::to_array<Row>({
    {PropertyKind::always, "copy.wait-lasts-to-deadline"},
    {PropertyKind::always, "pull.goes-on-inside-queue"},
    {PropertyKind::sometimes, "flush.overlaps-append"},
    {PropertyKind::sometimes, "flush.wait-fails"},
    {PropertyKind::sometimes, "recovery.cuts-torn-record"},
    {PropertyKind::reachable, "recovery.cuts-queues"},
    {PropertyKind::sometimes, "recovery.skips-files"},
    {PropertyKind::sometimes, "recovery.after-orderly-stop"},
    {PropertyKind::sometimes, "slave.resumes-inside-log"},
});
static_assert(kRows.size() == static_cast<std::size_t>(RunProperty::count_));

const Row& row_of(RunProperty property) { return kRows.at(static_cast<std::size_t>(property)); }

}  // namespace

std::string_view name_of(RunProperty property) { return row_of(property).name; }

PropertyKind kind_of(RunProperty property) { return row_of(property).kind; }

std::string_view name_of(PropertyKind kind) {
  switch (kind) {
    case PropertyKind::always: return "always";
    case PropertyKind::sometimes: return "sometimes";
    case PropertyKind::reachable: break;
  }
  return "reachable";
}

}  // namespace drydock
