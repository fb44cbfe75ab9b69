// What the modes have in common whose brokers or programs move between hosts together with their
// store.
#pragma once

#include <algorithm>
#include <utility>

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Moves the paths of a store under a mount point.
inline void put_store_under(const std::string& mount_point, StoreConfiguration& store) {
  store.store_path_root.insert(0, mount_point);
  if (!store.store_path_commit_log.empty()) store.store_path_commit_log.insert(0, mount_point);
}

inline bool destroys_disk(faults::FaultKind kind) {
  return kind == faults::FaultKind::disk_destroy;
}

// Applies that fault. It has no effect on a disk that is already destroyed.
inline faults::Undo destroy_disk(Volume& disk) {
  if (disk.destroyed()) return nullptr;
  disk.destroy();
  return faults::permanent(true);
}

// Makes this node the one that the broker's name means. It inherits the counters of the old one.
inline void make_current(NodeTable& nodes, Node& broker) {
  Node& listed = nodes.movable(broker.index);
  if (&listed == &broker) return;
  broker.stats = std::exchange(listed.stats, {});
  nodes.activate(broker);
}

// Records on which host each broker was started, for Deployment::place.
class BrokerStarts {
 public:
  void add(const Node& broker, std::int64_t time_ns) {
    starts_.push_back({broker.index, time_ns, broker.host.address()});
  }
  void place(std::vector<reports::MasterLife>& lives) const {
    for (reports::MasterLife& life : lives) {
      for (const Start& start : starts_) {
        if (std::cmp_equal(start.broker, life.broker) && start.time_ns <= life.began_ns)
          life.address = start.address;
      }
    }
  }

 private:
  struct Start {
    std::size_t broker;
    std::int64_t time_ns;
    std::uint32_t address;
  };
  std::vector<Start> starts_;
};

// Returns the last incarnation that began to serve in (fault_ns, served_ns], or null.
inline const reports::BrokerLife* last_to_serve(const Cluster& cluster, std::int64_t fault_ns,
                                                std::int64_t served_ns) {
  const reports::BrokerLife* last = nullptr;
  for (const reports::BrokerLife& life : cluster.events.way_back().lives) {
    if (life.serving_ns <= fault_ns || life.serving_ns > served_ns) continue;
    if (last == nullptr || life.serving_ns >= last->serving_ns) last = &life;
  }
  return last;
}

}  // namespace drydock::scenarios
