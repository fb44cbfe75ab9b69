// The known defects of RocketMQ that apply to a drill. scenarios/jobs/defects.json has all of them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace drydock::reports {

// A critical defect makes a result inconclusive, and a high one qualifies a pass.
enum class DefectSeverity : std::uint8_t { critical, high, medium, low };
inline constexpr auto kSeverityNames =
    std::to_array<std::string_view>({"critical", "high", "medium", "low"});

inline std::string_view name_of(DefectSeverity severity) {
  return kSeverityNames.at(static_cast<std::size_t>(severity));
}

struct KnownDefect {
  std::string id;
  DefectSeverity severity = DefectSeverity::low;
  std::string text;                   // Sentences on the effect, the fixed release and the remedy.
  std::vector<std::string> messages;  // The kinds that it affects. It is empty for all kinds.
  std::string fixed;                  // The first fixed release, or empty.
  std::string source;                 // The class and method in RocketMQ.
  int issue = 0;                      // Its number in apache/rocketmq, or 0.
  std::string evidence;               // "read", "simulated" or "run".
  std::vector<std::string> run_on;    // The releases on which it was seen.
  bool simulated = false;
  std::string run_in = {};  // Where it was seen: "linux" or "simulator". It is empty without a run.

  bool is_serious() const { return severity <= DefectSeverity::high; }
  // The adviser judges a change by simulating it, which cannot show such a defect.
  bool rules_out_a_fix() const { return is_serious() && !simulated && messages.empty(); }
};

// The later release in which the cluster has the fewest and least severe known defects.
struct Upgrade {
  std::string release;
  std::vector<KnownDefect> removes;
  std::vector<KnownDefect> adds;
};

// What the tables of keys and defects say about an upgrade in a drill.
struct ReleaseChange {
  struct Key {
    std::string name;
    std::string text;    // It completes a sentence that begins with the name.
    bool given = false;  // If false, the user relies on its default.
    friend bool operator==(const Key&, const Key&) = default;
  };
  std::string from;
  Upgrade to;
  std::vector<Key> keys = {};
};

}  // namespace drydock::reports
