// The triggers that aim at the user's programs. Each is stored as a crash point whose name begins
// with a control character, which no other point has.
#pragma once

#include <array>
#include <optional>

#include "faults/plan/fault.hpp"

namespace drydock::faults {

struct ProgramPoint {
  enum class Kind : char { fact = 1, message, effect };
  // The keys of the triggers in a scenario, in the order of the kinds.
  static constexpr auto kKeys = std::to_array<const char*>({"fact", "message", "effect"});
  static constexpr std::size_t kNameLengthMax = PointName::kLengthMax - 1;

  Kind kind = Kind::fact;
  std::string name = {};  // That of a fact, or one of kMessagePoints.

  const char* key() const { return kKeys.at(static_cast<std::size_t>(kind) - 1); }
  PointName stored() const { return PointName(static_cast<char>(kind) + name); }
  friend bool operator==(const ProgramPoint&, const ProgramPoint&) = default;
};

inline constexpr std::string_view kAfterDelivery = "after-delivery";
inline constexpr std::string_view kBeforeOffsetCommit = "before-offset-commit";
inline constexpr std::string_view kAfterOffsetCommit = "after-offset-commit";
inline constexpr std::string_view kBeforeAnswer = "before-answer";
inline constexpr std::string_view kBeforeTransactionEnd = "before-transaction-end";
inline constexpr std::array kMessagePoints = {
    kAfterDelivery, kBeforeOffsetCommit, kAfterOffsetCommit, kBeforeAnswer, kBeforeTransactionEnd};

inline std::optional<ProgramPoint> program_point_of(const Trigger& trigger) {
  const auto* const at = std::get_if<AtCrashPoint>(&trigger);
  const std::string name = at == nullptr ? "" : at->own_name.text();
  if (name.empty() || name[0] < 1 || name[0] > std::ssize(ProgramPoint::kKeys)) return std::nullopt;
  return ProgramPoint{static_cast<ProgramPoint::Kind>(name[0]), name.substr(1)};
}

}  // namespace drydock::faults
