// Episodes that a nemesis can draw. A subsystem that brings faults of its own adds rows here, and
// says in the atlas what they suspend.
#pragma once

#include <span>
#include <string_view>

#include "faults/nemesis/drawing.hpp"

namespace drydock::faults {

// The kind of cluster that a generator needs.
enum class Brokers : std::uint8_t {
  unfenced,
  fenced,
  with_health_checks,   // Fenced.
  several_groups,       // Unfenced, in at least two groups.
  with_consumer_group,  // Unfenced, with consumers that share queues.
  with_controllers,     // Unfenced, in Controller mode.
  with_raft,            // Unfenced, in DLedger mode.
  in_pods,              // In Kubernetes pods.
  on_shared_fs,         // With the store on a network file system.
};

struct Generator {
  // The class of faults, or the two, as the catalogue of incidents tags them. A run that has
  // switched one of them off does not draw it.
  std::string_view first;
  std::string_view second;
  // Cases in that catalogue, part (b), with this class; of a pair three times those with both,
  // since one fault alone rarely loses anything.
  int weight;
  // Adds nothing if the arena lacks what it takes.
  void (*draw)(Drawing& drawing);
  Brokers of = Brokers::unfenced;  // Other arenas never draw it.
};

std::span<const Generator> generators();

}  // namespace drydock::faults
