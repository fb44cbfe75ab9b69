// What the traced programs of one host have in common.
#pragma once

#include <memory>

namespace drydock::sim {

namespace traced {
struct HostTables;
}  // namespace traced

struct TracedState {
  int next_task_id = 100;  // No id of a process or a thread is used twice, even after a reboot.
  // sim/traced makes them for the first program. The host drops them when it goes down.
  std::shared_ptr<traced::HostTables> tables;
};

}  // namespace drydock::sim
